// Transfers leadership away from unsuitable members. A transfer takes milliseconds, and an election stops writes for about a second.
// Why a leader that is mistaken about a voter hands over: docs/decisions/0006-when-a-member-is-connected.md
import { unhealthyClusterMessage } from '../../../../etcd/quorum.ts';
import { isDataSuspect, votersWithRightData } from '../../assess/comparison.ts';
import { leaderSeesAsInactive, reportsConnection } from '../../assess/connections.ts';
import { isInMemory } from '../../assess/medium.ts';
import {
  canTransferLeadership,
  healthyVoters,
  isLearner,
  isOnCordonedNode,
  leaderOf,
  formatMemberNames,
  voterCount,
} from '../../assess/members.ts';
import { acceptedTasks } from '../../assess/wanted.ts';
import { corruptVoters } from '../../gates/corrupt.ts';
import { leaderCandidates } from '../../gates/leader-transfer.ts';
import { act, actIfAny, withLowPriority, type Rule } from '../../gates/rule.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { moveLeaderTo } from '../../steps/etcd.ts';
import { deletePod, setRole } from '../../steps/pod.ts';
import { isWithoutAnyCheck } from '../../assess/starts.ts';

/** The rule that transfers raft leadership away from an unsuitable member, or as an EtcdOperation asks. */
export const leadershipRule: Rule = {
  name: 'leadership',
  does: 'Moves leadership away from wrong or unchecked data, from cordoned nodes, and from a leader that takes healthy members for disconnected. Moves it as an EtcdOperation asks.',
  avoids: 'A drain causes an election, or etcd refuses to add or remove members.',
  decide(o) {
    const leader = leaderOf(o);
    if (leader === undefined || leader.pod?.deleting === true || !canTransferLeadership(o, leader)) return undefined;
    if (isWithoutAnyCheck(o, leader) && !isDataSuspect(o))
      return moveLeaderIfNeeded(o, leader, `the data of ${leader.name} is not compared yet`, () => true);
    // A voter that has just started is possibly connected to this leader only.
    return healthyVoters(o).length < voterCount(o) ? undefined : moveAmongHealthyVoters(o, leader);
  },
};

/** The transfers that wait until all voters are healthy, the most urgent first. */
const moveAmongHealthyVoters = (o: Observed, leader: ObservedMember) =>
  moveLeaderIfNeeded(o, leader, corruptLeaderCause(o, leader), hasMajorityData) ??
  moveLeaderOnRequest(o, leader) ??
  moveLeaderIfNeeded(o, leader, cordonedLeaderCause(o, leader), isOnSchedulableNode) ??
  moveLeaderIfNeeded(o, leader, falseDisconnectCause(o, leader), isConnectedToAll) ??
  restartToReconnect(o, leader);

/** Carries out the oldest MoveLeader operation. The operation controller completes it when the member leads. */
function moveLeaderOnRequest(o: Observed, leader: ObservedMember) {
  const task = acceptedTasks(o, 'MoveLeader')[0];
  const next = leaderCandidates(o, leader).find((m) => m.name === task?.spec.member && m.pod?.inQuorum === true);
  if (task === undefined || next === undefined || !isOnSchedulableNode(o, next)) return undefined;
  const message = `The operator moves leadership from ${leader.name} to ${next.name}, as EtcdOperation ${task.operation} asks.`;
  return withLowPriority(act('MovingLeader', message, [moveLeaderTo(next, leader)]));
}

/** Whether a member is suitable as the next leader. */
type CandidateFilter = (o: Observed, next: ObservedMember) => boolean;

/** Transfers leadership to the best suitable candidate, if a cause (`why`) is given. It has low priority: a transfer that fails must not stop a repair. */
function moveLeaderIfNeeded(o: Observed, leader: ObservedMember, why: string | undefined, isFit: CandidateFilter) {
  const [next] =
    why === undefined ? [] : leaderCandidates(o, leader).filter((m) => m.pod?.inQuorum === true && isFit(o, m));
  if (why === undefined || next === undefined) return undefined;
  const message = `The operator moves leadership from ${leader.name} to ${next.name}, because ${why}.`;
  return withLowPriority(act('MovingLeader', message, [moveLeaderTo(next, leader)]));
}

/** The cause for a leadership transfer if the leader's node is cordoned. */
const cordonedLeaderCause = (o: Observed, leader: ObservedMember): string | undefined =>
  isOnCordonedNode(o, leader) ? `${leader.name} is on the cordoned node ${leader.pod?.node ?? ''}` : undefined;

/** Whether a candidate for a leadership transfer is on a node that is not cordoned. */
const isOnSchedulableNode: CandidateFilter = (o, next) => !isOnCordonedNode(o, next);

/** The cause for a transfer if the leader has wrong data. Not while there is a learner: it has possibly received that data, and leaves first. */
const corruptLeaderCause = (o: Observed, leader: ObservedMember): string | undefined =>
  corruptVoters(o).includes(leader) && !o.members.some(isLearner) ? 'most voters have other data' : undefined;

/** Whether a candidate for leadership has the same data as most voters. */
const hasMajorityData: CandidateFilter = (o, next) => votersWithRightData(o).includes(next);

/**
 * The cause for a transfer if the leader wrongly reports healthy voters as disconnected. It cannot hand over to them when it stops, and etcd refuses to
 * add members meanwhile.
 */
function falseDisconnectCause(o: Observed, leader: ObservedMember): string | undefined {
  const peers = healthyVoters(o).filter((m) => leaderSeesAsInactive(o, leader, m));
  return peers.length === 0 ? undefined : `${leader.name} wrongly reports ${formatMemberNames(peers)} as disconnected`;
}

/**
 * Restarts a voter that the leader wrongly reports as disconnected. If no candidate sees all others as connected, another leader does not help, and etcd
 * refuses to add or remove members for ever. Only a restart makes new connections. With two voters it costs quorum for some seconds, which no PodDisruptionBudget
 * allows: so this is a deletion, not an eviction.
 */
function restartToReconnect(o: Observed, leader: ObservedMember) {
  if (!isMembershipChangeRefused(o)) return undefined;
  const peer = healthyVoters(o).find(
    (m) => m.pod?.deleting === false && !isInMemory(o, m) && leaderSeesAsInactive(o, leader, m, reconnectAfterMs),
  );
  if (peer === undefined || leaderCandidates(o, leader).some((m) => isConnectedToAll(o, m))) return undefined;
  const message =
    `The operator restarts ${peer.name} for new connections: ${leader.name} wrongly reports it as disconnected, ` +
    'so etcd refuses to change the membership.';
  const outage = voterCount(o) === 2 ? { next: 'The cluster accepts no writes for some seconds.' } : {};
  // A refused removal has left its voter outside the PodDisruptionBudget, and quorum needs that voter during the restart.
  // The deletion comes first: otherwise the budget would allow an eviction in between.
  const relabel = healthyVoters(o).flatMap((m) => (m === peer ? [] : setRole(m, 'voter')));
  return actIfAny('ReconnectingMember', message, [...deletePod(peer), ...relabel], outage);
}

/**
 * Whether etcd has refused the last membership change because the leader lacks connections. It removes a disconnected voter without
 * counting them, so a restart does not help to remove one of two.
 */
const isMembershipChangeRefused = (o: Observed): boolean =>
  o.refused?.message.includes(unhealthyClusterMessage) === true &&
  (o.refused.plan === 'AddingLearner' || (o.refused.plan === 'RemovingVoter' && voterCount(o) > 2));

/** How long the leader must wrongly report a voter as disconnected before that voter is restarted. */
const reconnectAfterMs = 30_000;

/** Whether a candidate for leadership reports a connection to every other healthy voter. */
const isConnectedToAll: CandidateFilter = (o, next) =>
  healthyVoters(o).every((m) => m === next || reportsConnection(next, m));
