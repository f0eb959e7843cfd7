// How much of its data a learner has. Pure.
import type { Progress } from '../../../crd/schema/progress.ts';
import { caughtUpLagEntries, isReceivingSnapshot, learnerLagOf } from '../assess/down.ts';
import { leaderOf, raftIndexOf, reachableAnswerOf } from '../assess/members.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';

/**
 * The progress of a learner that catches up: bytes of the leader's raft snapshot, and afterwards entries of its log.
 * Undefined where etcd gives no amount, or nothing is left.
 */
export function learnerProgressOf(o: Observed, m: ObservedMember): Progress | undefined {
  if (isReceivingSnapshot(m)) return snapshotProgressOf(o, m);
  const lag = learnerLagOf(o, m) ?? 0;
  const total = raftIndexOf(o);
  return lag > caughtUpLagEntries ? { done: total - lag, total, unit: 'Entries' } : undefined;
}

/**
 * How many bytes of the leader's raft snapshot a learner has received.
 * Undefined once more has arrived than the file holds: the learner loads the file then, or gets it a second time.
 */
function snapshotProgressOf(o: Observed, { answer }: ObservedMember): Progress | undefined {
  const leader = leaderOf(o);
  const total = (leader && reachableAnswerOf(leader)?.dbSize) ?? 0;
  const done = answer.reachable ? undefined : answer.receivedBytes;
  return done === undefined || done === 0 || done > total ? undefined : { done, total, unit: 'Bytes' };
}
