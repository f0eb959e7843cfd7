// One feeder at a time, each with a higher number.
import { expect, test } from '@jest/globals';
import type { FeederState } from '../../../../../../src/agent/protocol/feed-task.ts';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { feederRule } from '../../../../../../src/controllers/cluster/rules/standby/feeder.rule.ts';
import { rfc3339 } from '../../../../../../src/values/time.ts';
import {
  advancedBy,
  bootstrapObservations,
  standbySpec,
  withFeederPod,
  withStandby,
  withFeederState,
} from '../../../../../support/loop/standbys.ts';
import { observed, withSpec, withStatus } from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { withSourceState } from '../../../../../support/builders/switching.ts';

const follows = (await bootstrapObservations())('Following');
const large = withSourceState({ size: 7.5 * 2 ** 30 })(follows);
const idle = withFeederState(large, { base: undefined, copy: undefined });
const starts = (...steps: string[]) => ({ kind: 'act', reason: 'StartingFeeder', steps }) as const;
const replaced = starts('DeleteFeeder shop-feeder-1', 'CreateFeeder feeder');
const steps = ['DeleteFeeder shop-feeder-1', 'DeleteService shop-feeder', 'DeleteFeederKey feeder'];
const deletes = { kind: 'act', reason: 'DeletingFeeder', steps } as const;
const waits = { kind: 'wait', reason: 'WaitingForFeeder', holds: [] } as const;
const stalls = (reason: string) => ({ kind: 'stalled', reason, holds: [] }) as const;
const silent = withStandby(follows, { state: undefined, silence: 'the feeder at 10.1.0.1: ETIMEDOUT' });
const justEnded = withFeederPod(follows, { end: 'OOMKilled, exit code 137', createdAt: follows.now - 4_000 });
const outOfMemory = { reason: 'OutOfMemory', message: 'Raise the limit.', at: follows.now } as const;
const killed = advancedBy(withFeederPod(justEnded, { outOfMemory }), 600_000);
const wait = { since: follows.now, hasBegun: false, words: '0/3 nodes are available', settings: '' };
const pending = withFeederPod(silent, { running: undefined, wait });
const takenOver = withStandby(follows, { phase: 'TakenOver' });
const switchRecord = { operation: 'go', askedTime: '', startTime: '' };

/** The operator has another image than the feeder, which says this. */
function upgraded(expected: Partial<FeederState>): Observed {
  const { program, state } = follows.standby ?? {};
  return withStandby(follows, {
    program: program && { ...program, image: 'next' },
    state: state && { ...state, ...expected },
  });
}

/** The feeder has accepted connections and not answered for so long. */
const busyFor = (o: Observed, ms: number): Observed =>
  withStatus({ plan: { kind: 'Wait', reason: 'WaitingForFeeder', message: '', sinceTime: rfc3339(o.now) } })(
    advancedBy(withStandby(o, { state: undefined, isBusy: true }), ms),
  );

const base = { progressPercent: 50 };
const failure = { cause: 'SourceFailed', message: 'No answer.' } as const;
const takingBack = { operation: 'go', phase: 'TakingBack', raisedAgain: 0 } as const;

testRuleTable(feederRule, {
  'a cluster without standby': { given: observed() },
  'a feeder that answers': { given: follows },
  'the first feeder is replaced when it finds a large source': { given: idle, expected: replaced },
  'but not after it has begun': { given: large },
  'the key comes first': {
    given: withStandby(follows, { secret: undefined }),
    expected: starts('CreateFeederKey feeder'),
  },
  'a Secret of others is not used': {
    given: withStandby(follows, { secret: { uid: 'u', isOurs: false, isUsable: true } }),
    expected: stalls('NameTaken'),
  },
  'a new key needs a new Pod': {
    given: withStandby(follows, { secret: { uid: 'u', isOurs: true, isUsable: true } }),
    expected: replaced,
  },
  'an upgrade replaces a feeder whose members follow': { given: upgraded({}), expected: replaced },
  'an upgrade keeps a feeder that has the snapshot': { given: upgraded({ base }) },
  'and one whose members still catch up': {
    given: upgraded({
      copy: { base: 'base', members: [], leaderCheck: '', hasUsers: true, completeTime: '2000-01-01T00:00:00Z' },
    }),
  },
  'but not one whose disk is full': {
    given: upgraded({ base, trouble: { cause: 'DiskFull', message: 'Full.' } }),
    expected: replaced,
  },
  'nor one with another key': {
    given: withStandby(upgraded({ base }), { secret: { uid: 'u', isOurs: true, isUsable: true } }),
    expected: replaced,
  },
  'an upgrade keeps the feeder of a switch': {
    given: withStatus({ switch: switchRecord })(upgraded({ switch: takingBack })),
  },
  'unless that feeder fails': {
    given: withStatus({ switch: switchRecord })(upgraded({ switch: { ...takingBack, failure } })),
    expected: replaced,
  },
  'a Pod that is being deleted is not waited for': {
    given: withFeederPod(follows, { deleting: true }),
    expected: starts('CreateFeeder feeder'),
  },
  'a feeder that ends at once gets a pause': {
    given: justEnded,
    expected: waits,
    mentions: ['OOMKilled'],
    waitsMs: 6_000,
  },
  'and then another Pod': { given: advancedBy(justEnded, 6_000), expected: replaced, mentions: ['OOMKilled'] },
  'at once during a switch': { given: withStandby(justEnded, { phase: 'Fencing' }), expected: replaced },
  'a feeder that ran out of memory gets no successor': {
    given: killed,
    expected: stalls('OutOfMemory'),
    waitsMs: 1_200_000,
  },
  'until its settings change': { given: withFeederPod(killed, { madeFrom: 'other' }), expected: replaced },
  'or a long time has passed': { given: advancedBy(killed, 3_600_000), expected: replaced },
  'or the clock has gone back, so that its end is in the future': {
    given: advancedBy(killed, -86_400_000),
    expected: replaced,
  },
  'unless it had run for long': { given: withFeederPod(killed, { createdAt: 0 }), expected: replaced },
  'or a fence has to be lifted': { given: withStandby(killed, { phase: 'TakingBack' }), expected: replaced },
  'a Pod without a node': { given: pending, expected: waits, mentions: ['0/3 nodes'] },
  'for five minutes': {
    given: advancedBy(pending, 300_000),
    expected: stalls('FeederStuck'),
    mentions: ['spec.backup.agent'],
  },
  'one answer that is late': { given: advancedBy(silent, 600_000), expected: waits },
  'a feeder that is silent for a minute': {
    given: withStatus({
      plan: { kind: 'Wait', reason: 'WaitingForFeeder', message: '', sinceTime: rfc3339(silent.now) },
    })(advancedBy(silent, 60_000)),
    expected: stalls('FeederStuck'),
    mentions: ['2390'],
  },
  'a busy feeder is not stuck': { given: busyFor(follows, 60_000), expected: waits },
  'until it has hung for long': {
    given: busyFor(follows, 600_000),
    expected: stalls('FeederStuck'),
    mentions: ['CPU'],
  },
  'an upgrade keeps a busy feeder': { given: busyFor(upgraded({}), 0), expected: waits },
  'and one with a busy source': { given: upgraded({ base, trouble: { cause: 'SourceBusy', message: 'Late.' } }) },
  'an operator that does not know its image': {
    given: withStandby(follows, { pods: [], program: undefined }),
    expected: stalls('UnknownImage'),
  },
  'size 0': { given: withSpec({ size: 0, standby: standbySpec })(follows), expected: deletes },
  'after the takeover it watches the source': { given: withStatus({ switch: switchRecord })(takenOver) },
  'until the switch is complete': {
    given: withStatus({ switch: { ...switchRecord, completionTime: '' } })(takenOver),
    expected: deletes,
  },
});

function created(o: Observed) {
  const verdict = feederRule.decide(withStandby(o, { pods: [] }));
  return verdict?.kind === 'act' ? verdict.steps.find((step) => step.kind === 'CreateFeeder') : undefined;
}

test('the number rises also if the Pod is gone, and no container restarts with it', () => {
  const pod = { metadata: { name: 'shop-feeder-2' }, spec: { restartPolicy: 'Never' } };
  expect(created(follows)).toMatchObject({ number: 2, pods: { pod } });
});

test('the feeder of a large source requests room for the snapshot and the spool, unless the spec does', () => {
  const requests = { 'ephemeral-storage': '13Gi' };
  expect(created(large)?.pods.larger?.spec?.containers).toMatchObject([{ resources: { requests } }]);
  const own = withSpec({ standby: standbySpec, backup: { agent: { resources: { requests } } } })(large);
  for (const o of [follows, own]) expect(created(o)?.pods).not.toHaveProperty('larger');
});

test('only the feeder has the Secrets of the source, and only the key that the spec names', async () => {
  const secured = { urls: ['https://old:2379'], username: 'root', tlsSecret: 'old-tls' };
  const endpoints = { ...secured, passwordSecret: { name: 'old', key: 'root-password' } };
  const birth = await bootstrapObservations({ standby: { ...standbySpec, endpoints } });
  const { spec } = created(birth('Following'))?.pods.pod ?? {};
  expect(spec?.automountServiceAccountToken).toBe(false);
  expect(spec?.volumes?.flatMap(({ secret }) => secret ?? [])).toMatchObject([
    { secretName: 'shop-feeder' },
    { secretName: 'old', optional: true, items: [{ key: 'root-password', path: 'password' }] },
    { secretName: 'old-tls', optional: true },
    { secretName: 'shop-peer-tls' },
    { secretName: 'shop-operator-tls' },
  ]);
});
