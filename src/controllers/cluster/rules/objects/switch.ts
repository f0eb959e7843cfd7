// The cutover, until the members elect their own leader: Following → Fencing → TakingOver → TakenOver, or Fencing → TakingBack → Following.
// The phase in the status decides, and is written before the feeder gets its order. The rule `takeover` does the rest.
// Why in this order: docs/decisions/0035-the-switch.md
import type { SwitchState } from '../../../../agent/protocol/feed-task.ts';
import { switchFinalizer } from '../../../../crd/labels.ts';
import { isOwnSwitch, noteFor } from '../../../../crd/helpers/operation-note.ts';
import type { StandbyPhase } from '../../../../crd/schema/phases.ts';
import type { SwitchStatus } from '../../../../crd/schema/switch.ts';
import { switchBeginsWithinMs } from '../../../../crd/helpers/switching.ts';
import { withFullStop } from '../../../../values/sentence.ts';
import { milliseconds, rfc3339 } from '../../../../values/time.ts';
import { latchedClusterID } from '../../assess/identity.ts';
import { copyMembers } from '../../assess/standby/standby.ts';
import { answeringPods, feederOn, lateRevision, openSwitch } from '../../assess/standby/switch.ts';
import { acceptedTasks, finalizersOf } from '../../assess/wanted.ts';
import { letClientsIn, moveServices, stopSource, tryTakeover } from '../../gates/standby/clients.ts';
import { endLateFence } from '../../gates/standby/late-fence.ts';
import { serviceObstacles, unpausedSource } from '../../gates/standby/source-objects.ts';
import { interruptions, obstaclesOf, unreadyMembers } from '../../gates/standby/ready-to-switch.ts';
import { act, actIfAny, waitUntil, type Rule, type Verdict } from '../../gates/rule.ts';
import { waitForFence, waitForSource, waitForTakeBack, waitForTakeover } from '../../gates/standby/switch-waits.ts';
import { afterLosses } from '../../gates/standby/takeover-losses.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Task } from '../../observed/operation.ts';
import { latchStep } from '../../steps/claim.ts';
import type { Step } from '../../steps/step.ts';
import { orderSwitch } from '../../steps/standby/switch.ts';

export const switching: Rule = {
  name: 'switch',
  does: 'Stops the writes of the source of a copy. Then lets the members take over, or lets the source accept writes again.',
  avoids: 'Both clusters accept writes, a write of the source is lost, or the source stays without writes.',
  decide(o) {
    const note = openSwitch(o);
    if (note === undefined) return endLateFence(o) ?? begin(o);
    const phase = o.standby?.phase;
    if (phase === 'Fencing') return fencing(o, note);
    if (phase === 'TakingBack') return takeBack(o, note);
    return phase === 'TakingOver' ? takeOver(o, note) : waitForSource(o, note);
  },
};

/** The deadline of the phase Fencing, after which the switch is rolled back. The source accepts no writes meanwhile. */
const longestFenceMs = 10_000;

/** The steps that write the phase and the switch to the status. */
const record = (phase: StandbyPhase, note: SwitchStatus): readonly [Step, Step] => [
  { kind: 'SetPhase', phase },
  { kind: 'RecordSwitch', note },
];

/** Sets the finalizer and then fences the source, if a Switch is due and nothing prevents it. Otherwise removes the finalizer. */
function begin(o: Observed): Verdict | undefined {
  const task = acceptedTasks(o, 'Switch').find((each) => isDue(o, each));
  const present = task !== undefined && obstaclesOf(o).length === 0;
  if (present !== finalizersOf(o).includes(switchFinalizer)) return setFinalizer(o, present);
  if (!present) return undefined;
  const note: SwitchStatus = {
    ...noteFor(task),
    operation: task.operation,
    askedTime: rfc3339(task.createdAt),
    startTime: rfc3339(o.now),
    pods: answeringPods(o).map(({ name, uid }) => ({ name, uid })),
    answered: (o.standby?.state?.answering ?? []).slice(0, 64).map(({ address, url }) => ({ address, url })),
  };
  return act('Fencing', stopsWrites, [...record('Fencing', note), ...orderSwitch(o, note, 'Fence')]);
}

const stopsWrites = 'The operator stops the writes of the source, and the members get the last ones.';

/** Whether this operation may begin a switch. One that has had its switch, or has waited behind one, never begins another. */
function isDue(o: Observed, { spec, createdAt, acceptedAt = 0 }: Task): boolean {
  const last = o.cluster.status?.switch;
  const isNew = last === undefined || createdAt > milliseconds(last.askedTime);
  return isNew && spec.clusterID === latchedClusterID(o) && o.now - acceptedAt < switchBeginsWithinMs;
}

/**
 * Sets or removes the finalizer. Dry runs come before it is set: a policy that protects a Service or a source Pod must refuse now, because after the
 * takeover its clients would have no cluster.
 */
function setFinalizer(o: Observed, present: boolean): Verdict {
  const step: Step = { kind: 'SetFinalizer', present, finalizer: switchFinalizer };
  if (!present) return act('RemovingFinalizer', 'The operator removes the finalizer of the switch.', [step]);
  const message = 'The operator sets its finalizer: a deletion of the cluster waits for the end of the switch.';
  const [first, ...rest] = [...tryTakeover(o), step];
  return act('SettingFinalizer', message, [first, ...rest]);
}

/** The phase Fencing: takes over once the data is equal, and rolls back on a failure, an obstacle or the deadline. */
function fencing(o: Observed, note: SwitchStatus): Verdict {
  const state = feederOn(o, note);
  const cause = whyFailed(o, state) ?? whyUnwanted(o, note) ?? whyLate(o, note, state);
  if (cause !== undefined) {
    const failed = { ...note, cause: cause.slice(0, 1024) };
    const steps = [...record('TakingBack', failed), ...orderSwitch(o, note, 'TakeBack')] as const;
    return act('TakingBack', endsFence, steps);
  }
  if (state?.phase === 'Equal' && state.revision !== undefined) {
    const equal = { ...note, revision: Number(state.revision) };
    return act('TakingOver', takesOver(equal), [...record('TakingOver', equal), ...promote(o, equal)]);
  }
  const again = state === undefined ? orderSwitch(o, note, 'Fence') : [];
  return actIfAny('Fencing', stopsWrites, again) ?? waitUntil(deadlineOf(note), waitForFence);
}

const deadlineOf = ({ startTime }: SwitchStatus): number => milliseconds(startTime) + longestFenceMs;

/** Why the fence has failed: the feeder gave up, or somebody disarmed its alarm. */
function whyFailed(o: Observed, state: SwitchState | undefined): string | undefined {
  if (state === undefined) return undefined;
  if (state.phase === 'Failed') return withFullStop(state.failure?.message ?? 'The feeder has given up');
  const last = state.revision === undefined ? undefined : Number(state.revision);
  return state.raisedAgain > 0 || lateRevision(o, last) !== undefined
    ? 'Somebody has ended the alarm that stops the writes of the source.'
    : undefined;
}

/** Why the switch is aborted: its EtcdOperation was deleted, or an obstacle has appeared. */
function whyUnwanted(o: Observed, note: SwitchStatus): string | undefined {
  const isAsked = acceptedTasks(o, 'Switch').some((task) => isOwnSwitch(note, task));
  const [obstacle] = [...interruptions(o), ...serviceObstacles(o), ...unpausedSource(o), ...unreadyMembers(o)];
  return isAsked ? obstacle?.message : `EtcdOperation ${note.operation} was deleted.`;
}

/** The cause of the rollback once the deadline has passed. */
function whyLate(o: Observed, note: SwitchStatus, state: SwitchState | undefined): string | undefined {
  if (o.now < deadlineOf(note)) return undefined;
  const feeder = o.standby?.state;
  const last = (state?.failure ?? feeder?.trouble)?.message;
  const why = feeder === undefined ? 'The feeder did not answer' : last;
  return `The switch was not complete within 10 s.${why === undefined ? '' : ` ${withFullStop(why)}`}`;
}

const endsFence = 'The switch has failed, and the source accepts no writes. The operator ends its fence.';

/** The phase TakingBack: has the feeder lift the fence, and then returns to Following. */
function takeBack(o: Observed, note: SwitchStatus): Verdict {
  const state = feederOn(o, note);
  if (state?.phase === 'TakenBack') {
    const done = record('Following', { ...note, completionTime: rfc3339(o.now) });
    return act('FinishingSwitch', 'The source accepts writes again, and the members follow it.', done);
  }
  const again = state?.phase === 'TakingBack' ? [] : orderSwitch(o, note, 'TakeBack');
  return actIfAny('TakingBack', endsFence, again) ?? waitForTakeBack(o, note);
}

const takesOver = ({ revision }: SwitchStatus): string =>
  `The members have all data of the source, and take over at revision ${String(revision)}.`;

/** The phase TakingOver: waits for the feeder's promotion of the members, opens their readiness gates, and records the takeover. */
function takeOver(o: Observed, note: SwitchStatus): Verdict {
  const state = feederOn(o, note);
  if (state?.phase !== 'TakenOver')
    return (
      afterLosses(o, note) ??
      actIfAny('TakingOver', takesOver(note), state?.phase === 'TakingOver' ? [] : promote(o, note)) ??
      waitForTakeover(o, note)
    );
  // The gates come before the note: after it, the rule `roles` would first wait for answers of the members.
  // If somebody has ended the alarm meanwhile, the feeder has copied further writes.
  const revision = Number(state.revision ?? note.revision);
  const done = record('TakenOver', { ...note, revision, takeoverTime: rfc3339(o.now) });
  const gates = o.refused === undefined ? letClientsIn(o) : [];
  return actIfAny('TakingOver', takesOver(note), gates) ?? act('MovingClients', 'The members accept writes.', done);
}

/**
 * The steps that promote the standby, move the clients and stop the source. All in one act, because clients wait. The Services come before the gates:
 * kube-proxy applies a second change a second after the first.
 */
function promote(o: Observed, note: SwitchStatus): readonly Step[] {
  const order = orderSwitch(o, note, 'TakeOver');
  if (order.length === 0) return [];
  const notes = copyMembers(o)
    .filter(({ latch }) => latch.standby !== 'TakenOver')
    .flatMap((m) => latchStep(m, { standby: 'TakenOver' }));
  return [...notes, ...order, ...moveServices(o, 'Early'), ...letClientsIn(o), ...stopSource(o, note)];
}
