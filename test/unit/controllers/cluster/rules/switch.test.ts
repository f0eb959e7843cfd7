// The rule switch: when a switch begins, when it is taken back, and in which order the members take over.
import { describe, expect, test } from '@jest/globals';
import { rulesWithout } from '../../../../../src/controllers/cluster/plan.ts';
import { switching } from '../../../../../src/controllers/cluster/rules/objects/switch.ts';
import { switchFinalizer } from '../../../../../src/crd/labels.ts';
import { attemptAlarm } from '../../../../../src/etcd/fence-alarms.ts';
import { nameOf, observed, pod, withSpec, withStatus, type Modifier } from '../../../../support/builders/observed.ts';
import { table } from '../../../../support/rule-table.ts';
import {
  after,
  asked,
  eachMember,
  feederSays,
  inPhase,
  moved,
  noFeeder,
  note,
  ofOurs,
  oldAre,
  oldPods,
  oldService,
  readyCopy,
  sourceIs,
  statefulSet,
  takenOver,
  withMetadata,
} from '../../../../support/builders/switching.ts';

const acts = (reason: string, ...steps: readonly string[]) => ({ kind: 'act', reason, steps }) as const;
const endFenceCommands = ['etcdctl alarm disarm', 'etcdctl role delete etcdoperator.dev/replaced-c1'];
const holds = ['deletion', 'pause'];
const waits = (reason: string) => ({ kind: 'wait', reason, holds }) as const;
const forAll = (step: string) => ['a', 'b', 'c'].map((short) => `${step} ${nameOf(short)}`);
const guarded = withMetadata({ finalizers: [switchFinalizer] });
const deleted = withMetadata({ deletionTimestamp: note.startTime });
const equal = inPhase('Fencing', { phase: 'Equal', revision: '70' });

describe('the beginning', () => {
  const removes = acts('RemovingFinalizer', 'SetFinalizer removed');
  const failed = withStatus({ switch: { ...note, cause: 'No.', completionTime: note.startTime } });
  table(switching, {
    'an ordinary cluster': { given: observed(asked()) },
    'a copy that nobody has asked': { given: readyCopy() },
    'the finalizer comes first': {
      given: readyCopy(asked()),
      says: acts('SettingFinalizer', 'MoveService old', 'DeleteOldPod old-0', 'DeleteOldPod old-1', 'SetFinalizer set'),
    },
    'then the note, then the fence': {
      given: readyCopy(asked(), guarded),
      says: acts('Fencing', 'SetPhase Fencing', 'RecordSwitch go', 'OrderFeeder Fence'),
    },
    'a copy that is not ready': { given: readyCopy(asked(), guarded, oldPods({ owner: statefulSet })), says: removes },
    'an operation for another cluster ID': { given: readyCopy(asked('beef')) },
    'an operation that has waited for a minute': { given: readyCopy(asked(), after(60)) },
    'an operation that was taken back': { given: readyCopy(asked(), guarded, failed), says: removes },
  });
});

describe('while the source is fenced', () => {
  const back = acts('TakingBack', 'SetPhase TakingBack', 'RecordSwitch go', 'OrderFeeder TakeBack');
  const failure = { cause: 'UsersDiffer', message: 'The users differ.' } as const;
  const reasons: Readonly<Record<string, Modifier>> = {
    '10 s have passed': after(10),
    'the operation is deleted': (o) => ({ ...o, tasks: [] }),
    'the operation is applied again in the second of its creation': withStatus({
      switch: { ...note, operationUID: 'deleted' },
    }),
    'the cluster is paused': withSpec({ paused: true }),
    'the size is 0': withSpec({ size: 0 }),
    'the cluster is deleted': deleted,
    'a Service is deleted': oldAre(() => ({ services: [] })),
    'the source is no longer paused': ofOurs({ isPaused: false }),
    'the members are not ready': eachMember(pod({ containersReady: false })),
    'the source has accepted another write': sourceIs({ revision: '71' }),
    'somebody has ended the alarm': inPhase('Fencing', { phase: 'Equal', revision: '70', raisedAgain: 1 }),
    'the feeder gives up': inPhase('Fencing', { phase: 'Failed', failure }),
  };
  table(switching, {
    'the feeder compares': { given: readyCopy(inPhase('Fencing', {})), says: waits('Fencing'), waitsMs: 10_000 },
    'a new feeder gets the order again': {
      given: readyCopy(inPhase('Fencing')),
      says: acts('Fencing', 'OrderFeeder Fence'),
    },
    'the result of an earlier operation with this name does not count': {
      given: readyCopy(inPhase('Fencing', { operation: 'go@earlier', phase: 'Equal', revision: '70' })),
      says: acts('Fencing', 'OrderFeeder Fence'),
    },
    'no feeder answers for 10 s': {
      given: readyCopy(inPhase('Fencing'), noFeeder, after(10)),
      says: acts('TakingBack', 'SetPhase TakingBack', 'RecordSwitch go'),
    },
    ...Object.fromEntries(
      Object.entries(reasons).map(([why, so]) => [`taken back: ${why}`, { given: readyCopy(equal, so), says: back }]),
    ),
  });
});

describe('the takeover', () => {
  const promotion = [...forAll('Latch'), 'OrderFeeder TakeOver', 'MoveService old', ...forAll('SetInQuorum')];
  const first = ['SetPhase TakingOver', 'RecordSwitch go', ...promotion];
  const both = ['DeleteOldPod old-0', 'DeleteOldPod old-1'];
  const takingOver = (feeder?: Parameters<typeof inPhase>[1]) => inPhase('TakingOver', feeder, { revision: 70 });
  table(switching, {
    'phase, notes, promotion, selectors, gates, old Pods': {
      given: readyCopy(equal),
      says: acts('TakingOver', ...first, ...both),
    },
    'one of our clusters learns who takes over before its Pods go': {
      given: readyCopy(equal, ofOurs()),
      says: acts('TakingOver', ...first, 'NoteReplaced old', ...both),
    },
    'there is only forward, also late, paused, and without the operation': {
      given: readyCopy(takingOver(), after(600), withSpec({ paused: true }), (o) => ({ ...o, tasks: [] })),
      says: acts('TakingOver', ...promotion, ...both),
    },
    'no gate opens without a feeder': { given: readyCopy(takingOver(), noFeeder), says: waits('TakingOver') },
    'no gate opens before a member leads': {
      given: readyCopy(takingOver({ phase: 'TakingOver' })),
      says: waits('TakingOver'),
    },
    'a feeder that has given up says why': {
      given: readyCopy(
        takingOver({ phase: 'TakingOver' }),
        feederSays(() => ({ halt: { cause: 'CopyDiffers', message: 'A member lacks entries.' } })),
      ),
      says: waits('TakingOver'),
      mentions: ['A member lacks entries.'],
    },
    'gates that a crash has left closed': {
      given: readyCopy(takingOver({ phase: 'TakenOver' })),
      says: acts('TakingOver', ...forAll('SetInQuorum')),
    },
    'the members lead': {
      given: readyCopy(takingOver({ phase: 'TakenOver' }), eachMember(pod({ inQuorum: true }))),
      says: acts('MovingClients', 'SetPhase TakenOver', 'RecordSwitch go'),
    },
  });
});

describe('the way back', () => {
  table(switching, {
    'there is only back, also with equal data': {
      given: readyCopy(inPhase('TakingBack', { phase: 'Equal', revision: '70' })),
      says: acts('TakingBack', 'OrderFeeder TakeBack'),
    },
    'the feeder ends the fence': {
      given: readyCopy(inPhase('TakingBack', { phase: 'TakingBack' })),
      says: waits('TakingBack'),
    },
    'without a feeder, a person gets the commands': {
      given: readyCopy(inPhase('TakingBack'), noFeeder, deleted, after(20)),
      says: { kind: 'stalled', reason: 'TakingBack', holds },
      commands: endFenceCommands,
    },
    'the source accepts writes again': {
      given: readyCopy(inPhase('TakingBack', { phase: 'TakenBack' })),
      says: acts('FinishingSwitch', 'SetPhase Following', 'RecordSwitch go'),
    },
  });
});

describe('a fence that arrives after the take-back', () => {
  const takenBack = withStatus({ switch: { ...note, cause: 'No.', completionTime: note.startTime } });
  const alarm = attemptAlarm('c1', 'earlier');
  const ends = acts('TakingBack', 'OrderFeeder EndFence');
  const fenced = sourceIs({ corruptAlarms: ['c1', 'beef', alarm] });
  table(switching, {
    'its alarms': { given: readyCopy(takenBack, fenced), says: ends, commands: endFenceCommands },
    'only its role': {
      given: readyCopy(takenBack, sourceIs({ corruptAlarms: [], fencedFor: ['c1'] })),
      says: ends,
      commands: endFenceCommands,
    },
    'alarms of others stay': {
      given: readyCopy(takenBack, sourceIs({ corruptAlarms: ['0', 'beef', attemptAlarm('beef', 'earlier')] })),
    },
    'a feeder of an earlier release gets no order': { given: readyCopy(takenBack, sourceIs({ fencedFor: ['c1'] })) },
    'nor one that has lost the source': {
      given: readyCopy(takenBack, fenced, sourceIs({ time: '2020-01-01T00:00:00Z' })),
    },
    'the fence of a takeover stays': {
      given: readyCopy(takenOver({ completionTime: note.startTime }), withMetadata({ finalizers: [] }), fenced),
    },
  });
  test('the order names only the alarms of attempts of this copy, and the time of the state', () => {
    const order = { alarms: [alarm], stateTime: note.startTime };
    expect(switching.decide(readyCopy(takenBack, fenced))).toMatchObject({ steps: [{ order }] });
  });
});

describe('until the source is silent', () => {
  const says = { kind: 'stalled', reason: 'SourceStillAnswers', holds } as const;
  const failure = { cause: 'SourceFailed', message: 'The source refuses the password.' } as const;
  const outside = [takenOver({ pods: [] }), moved, oldAre(() => ({ pods: [] }))];
  table(switching, {
    'the old Pods end': {
      given: readyCopy(takenOver(), oldPods({ deleting: true })),
      says: waits('WaitingForOldMembers'),
    },
    'an old Pod without a PVC': {
      given: readyCopy(takenOver(), oldPods({ hasPVC: false }, 'old-1')),
      says,
      commands: ['kubectl -n prod delete pod old-1 --grace-period=1'],
    },
    'old Pods that the operator could not delete': {
      given: readyCopy(takenOver(), after(20)),
      says,
      commands: ['kubectl -n prod delete pod old-0 old-1 --grace-period=1'],
    },
    'a StatefulSet has taken its Pods back': {
      given: readyCopy(takenOver(), oldPods({ owner: statefulSet })),
      says,
      commands: [
        'kubectl -n prod delete statefulset/old --cascade=orphan',
        'kubectl -n prod delete pod old-0 old-1 --grace-period=1',
      ],
    },
    'a source outside of Kubernetes': { given: readyCopy(...outside), says, mentions: ['10.9.0.0 and 10.9.0.1'] },
    'a fence that the feeder cannot keep': {
      given: readyCopy(
        ...outside,
        feederSays((state) => (state.switch ? { switch: { ...state.switch, failure } } : {})),
      ),
      says,
      mentions: [failure.message],
    },
    'one of our clusters in another namespace first gets the annotation': {
      given: readyCopy(ofOurs({ namespace: 'other' }), ...outside),
      says,
      commands: [
        'kubectl -n other annotate --overwrite etcdclusters.etcdoperator.dev/old etcdoperator.dev/replaced-by=a0/c1/shop',
      ],
    },
    'and then loses its Pods': {
      given: readyCopy(ofOurs({ namespace: 'other', isNoted: true }), ...outside),
      says,
      commands: ['kubectl -n other delete pod -l etcdoperator.dev/cluster=old --grace-period=1'],
    },
    'a deletion waits for it, and nothing else changes': {
      given: readyCopy(...outside, deleted),
      says: { ...says, holds: rulesWithout('everything') },
    },
    'a deletion does not keep a Service from moving': {
      given: readyCopy(...outside, oldService({ selector: {} }), deleted),
      says,
    },
    'a deletion does not keep the switch from its end': {
      given: readyCopy(
        ...outside,
        feederSays(() => ({ answering: [] })),
        deleted,
      ),
      says: waits('WaitingForOldMembers'),
    },
    'the finalizer goes last': {
      given: readyCopy(takenOver({ completionTime: note.startTime })),
      says: acts('RemovingFinalizer', 'SetFinalizer removed'),
    },
  });
});
