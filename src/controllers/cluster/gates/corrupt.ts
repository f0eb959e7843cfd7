// Which voters are removed because their data is corrupt, and whether a new member may join meanwhile. The membership rules share these conditions. Pure.
// Why the order depends on the size of the data: docs/decisions/0018-members-with-wrong-data.md
import { oncePerObject } from '../../../values/memo.ts';
import { isDatabaseSmall, isLedWrongly, isUndecided, outvoted, unwellBeside } from '../assess/comparison.ts';
import { canHandOver, isHealthy, isVoter, leaderOf } from '../assess/members.ts';
import { newMembers } from '../assess/new-members.ts';
import { acceptedTasks } from '../assess/wanted.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';

/** The name of the EtcdOperation that requests the replacement of this member. It names the etcd cluster, so it never counts for another one. */
export const replacementAsked = (o: Observed, m: Member): string | undefined =>
  acceptedTasks(o, 'ReplaceMember').find(
    ({ spec }) => spec.member === m.name && spec.clusterID === o.cluster.status?.clusterID,
  )?.operation;

/** Why a voter is removed as corrupt; undefined if it is not. If no majority has the same data, a person decides whose data is wrong. */
export function whyCorrupt(o: Observed, m: Member): string | undefined {
  if (!isVoter(m)) return undefined;
  const operation = replacementAsked(o, m);
  if (isUndecided(o)) return operation && `EtcdOperation ${operation} says that its data is wrong`;
  const isAllowed = o.cluster.spec.integrity.onCorruption === 'Replace' || operation !== undefined;
  return isAllowed && m.latch.data === 'Differs' && outvoted(o).includes(m) ? 'most voters have other data' : undefined;
}

/** The voters that must be removed because their data is wrong. */
export const corruptVoters: (o: Observed) => readonly Member[] = oncePerObject((o) =>
  o.members.filter((m) => whyCorrupt(o, m) !== undefined),
);

/**
 * Whether a corrupt voter leaves before its successor joins. With a small database, the cluster is without a third voter for a second or two only.
 * A voter that is down costs nothing. In the other cases no successor could join before: no majority has the same data, the nodes have no room
 * for both Pods, or a corrupt leader does not give up leadership.
 */
export const leavesFirst = (o: Observed, m: Member): boolean =>
  isDatabaseSmall(o) || !isHealthy(m) || isUndecided(o) || isWithoutRoom(o) || isStuckWithLeader(o);

/** Whether the leader has wrong data and cannot transfer leadership. */
function isStuckWithLeader(o: Observed): boolean {
  const leader = leaderOf(o);
  return leader !== undefined && isLedWrongly(o) && !canHandOver(o, leader);
}

export const isWithoutRoom = (o: Observed): boolean =>
  newMembers(o).length > 0 && newMembers(o).every(({ pod }) => pod?.unschedulableSince !== undefined);

/** Whether a new member may join now: it would get the right data, and the others can afford the time that this takes. */
export function mayJoin(o: Observed): boolean {
  const corrupt = corruptVoters(o);
  if (corrupt.length === 0) return true;
  return !isLedWrongly(o) && unwellBeside(o, corrupt).length === 0 && !corrupt.some((m) => leavesFirst(o, m));
}

/** Whether the learner has possibly received wrong data. A small database is transferred again quickly, so there any corrupt voter is reason enough. */
export const isCopyInDoubt = (o: Observed): boolean =>
  corruptVoters(o).length > 0 && (isDatabaseSmall(o) || isLedWrongly(o));
