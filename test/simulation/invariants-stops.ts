// Invariants on the stop of a healthy voter: each rule asks the one check first, and a stop before a removal is safe.
import { isHealthy, isVoter, memberNamed } from '../../src/controllers/cluster/assess/members.ts';
import { stopBlockerOf } from '../../src/controllers/cluster/assess/membership/stop.ts';
import { needsCorrection } from '../../src/controllers/cluster/assess/serving.ts';
import type { Observed } from '../../src/controllers/cluster/observed/observed.ts';
import type { Plan } from '../../src/controllers/cluster/plan.ts';
import { stepsOf } from '../../src/controllers/cluster/rules/shared/rule.ts';
import { stepTargetOf, type StepKind } from '../../src/controllers/cluster/steps/step.ts';
import type { Reason } from '../../src/crd/reasons.ts';
import { quorumSize } from '../../src/etcd/quorum.ts';
import type { StepInvariants } from './invariants-versions.ts';
import { isUp, upCount, voterCount, voters, type SimMember, type SimState } from './state.ts';

const endingSteps: readonly StepKind[] = ['DeletePod', 'EvictPod', 'StopVoter', 'KillPod', 'ChangeImage'];

/** The acts that end healthy voters without that check. */
const exceptions: readonly Reason[] = [
  // They stop all members.
  'Hibernating',
  'ReplacingData',
  // etcd refuses each change of the membership until the member has restarted, also if that costs the quorum briefly.
  'ReconnectingMember',
];

/** Unlike other invariants, this one judges by what the operator has observed. */
export function stopViolations(o: Observed, plan: Plan): readonly string[] {
  if (exceptions.includes(plan.reason)) return [];
  const steps = stepsOf(plan);
  // The removal of a voter has a check of its own, for the smaller quorum that follows.
  const removed = steps.filter(({ kind }) => kind === 'RemoveVoter').map(stepTargetOf);
  return steps.flatMap((step) => {
    const m = endingSteps.includes(step.kind) ? memberNamed(o, stepTargetOf(step)) : undefined;
    if (m === undefined || !isVoter(m) || !isHealthy(m) || removed.includes(m.name)) return [];
    const kind = step.kind === 'StopVoter' ? 'removal' : needsCorrection(o, m) ? 'repair' : 'planned';
    const blocker = stopBlockerOf(o, m, kind);
    return blocker === undefined || blocker.by === 'onlyVoter' ? [] : ['ends a healthy voter that cannot stop now'];
  });
}

export const isRecentlyStopped = ({ latch }: SimMember): boolean =>
  latch.removed !== undefined && latch.stopped === 'recent';

/** The time for the removal ends before any timer of the operator. */
export const withExpiredStops = (w: SimState): SimState => ({
  ...w,
  members: w.members.map((m) => (isRecentlyStopped(m) ? { ...m, latch: { ...m.latch, stopped: 'over' } } : m)),
});

/** Invariants on the stop of a voter before its removal. */
export const removalStopInvariants: StepInvariants = {
  'stops a voter for its removal so that quorum is lost': ({ after }) => upCount(after) < quorumSize(voterCount(after)),
  'stops a voter for its removal while another is down': ({ before }) => !voters(before).every(isUp),
  'stops a voter for its removal that could not restart': ({ m }) => m.claim !== 'bound' || m.node !== 'well',
  'stops a voter for its removal again, or without a note': ({ m }) => m.latch.stopped !== 'recent',
  'stops a voter that the cluster needs for its size': ({ before }) =>
    voterCount(before) <= (before.followed ?? before.size),
  'stops the leader for its removal': ({ m, before }) => before.leader === m.name,
  'stops a voter outside the budget': ({ m }) => m.role !== 'voter',
};
