// Invariants on the time in which a new member waits for etcd's publish timeout.
import type { Plan } from '../../src/controllers/cluster/plan.ts';
import { answersOperator, isListed, isUp, voterCount, type SimMember, type SimState } from './state.ts';

export const isAnnouncing = (m: SimMember): boolean => m.fault === 'waits';

const isWell = (m: SimMember): boolean =>
  isUp(m) && m.latch.data === undefined && (isAnnouncing(m) || answersOperator(m));

/** What is wrong with a plan that only the publish timeout ends, in a cluster without another fault. */
export function publishTimeoutViolations(w: SimState, { reason }: Plan): string[] {
  if (!w.members.filter(isListed).every(isWell) || w.members.some((m) => isAnnouncing(m) && m.name === w.leader))
    return [];
  if (reason === 'MemberDown') return ['reports a new voter as down'];
  const waits = reason === 'WaitingForLearner' || (reason === 'WaitingForVoters' && voterCount(w) < w.size);
  return waits && voterCount(w) > 1 && w.foreign === 'none' ? ['a promotion waits for the publish timeout'] : [];
}
