// Transfers leadership away from unsuitable members. A transfer takes milliseconds, and an election stops writes for about a second.
// Why a leader that is mistaken about a voter hands over: docs/decisions/0006-when-a-member-is-connected.md
import { votersWithRightData } from '../../assess/comparison.ts';
import { leaderMisjudges, reportsConnection } from '../../assess/connections.ts';
import { isInMemory } from '../../assess/medium.ts';
import {
  canHandOver,
  healthyVoters,
  isLearner,
  isOnCordonedNode,
  leaderOf,
  namesOf,
  voterCount,
} from '../../assess/members.ts';
import { acceptedTasks } from '../../assess/wanted.ts';
import { corruptVoters } from '../../gates/corrupt.ts';
import { leaderCandidates } from '../../gates/handover.ts';
import { act, actIfAny, yielding, type Rule } from '../../gates/rule.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { moveLeaderTo } from '../../steps/etcd.ts';
import { deletePod } from '../../steps/pod.ts';

export const leadership: Rule = {
  name: 'leadership',
  does: 'Moves leadership away from wrong data, from cordoned nodes, and from a leader that takes healthy members for disconnected. Moves it as an EtcdOperation asks.',
  avoids: 'A drain causes an election, or etcd accepts no new members.',
  decide(o) {
    const leader = leaderOf(o);
    if (leader === undefined || leader.pod?.deleting === true || !canHandOver(o, leader)) return undefined;
    // A voter that has just started is possibly connected to this leader only.
    if (healthyVoters(o).length < voterCount(o)) return undefined;
    return (
      move(o, leader, whyCorruptLeader(o, leader), hasRightData) ??
      moveAsAsked(o, leader) ??
      move(o, leader, whyCordoned(o, leader), isOnOpenNode) ??
      move(o, leader, whyMisjudging(o, leader), isConnectedToAll) ??
      reconnect(o, leader)
    );
  },
};

/** Carries out the oldest MoveLeader operation. The operation controller completes it when the member leads. */
function moveAsAsked(o: Observed, leader: Member) {
  const task = acceptedTasks(o, 'MoveLeader')[0];
  const next = leaderCandidates(o, leader).find((m) => m.name === task?.spec.member && m.pod?.inQuorum === true);
  if (task === undefined || next === undefined || !isOnOpenNode(o, next)) return undefined;
  const message = `The operator moves leadership from ${leader.name} to ${next.name}, as EtcdOperation ${task.operation} asks.`;
  return yielding(act('MovingLeader', message, [moveLeaderTo(next, leader)]));
}

/** Whether a member is suitable as the next leader. */
type Fitness = (o: Observed, next: Member) => boolean;

/** Transfers leadership to the best suitable candidate, if `why` is set. The act yields: a transfer that fails must not stop a repair. */
function move(o: Observed, leader: Member, why: string | undefined, isFit: Fitness) {
  const [next] =
    why === undefined ? [] : leaderCandidates(o, leader).filter((m) => m.pod?.inQuorum === true && isFit(o, m));
  if (why === undefined || next === undefined) return undefined;
  const message = `The operator moves leadership from ${leader.name} to ${next.name}, because ${why}.`;
  return yielding(act('MovingLeader', message, [moveLeaderTo(next, leader)]));
}

const whyCordoned = (o: Observed, leader: Member): string | undefined =>
  isOnCordonedNode(o, leader) ? `${leader.name} is on the cordoned node ${leader.pod?.node ?? ''}` : undefined;

const isOnOpenNode: Fitness = (o, next) => !isOnCordonedNode(o, next);

/** The cause for a transfer if the leader has wrong data. Not while there is a learner: it has possibly received that data, and leaves first. */
const whyCorruptLeader = (o: Observed, leader: Member): string | undefined =>
  corruptVoters(o).includes(leader) && !o.members.some(isLearner) ? 'most voters have other data' : undefined;

const hasRightData: Fitness = (o, next) => votersWithRightData(o).includes(next);

/**
 * The cause for a transfer if the leader wrongly reports healthy voters as disconnected. It cannot hand over to them when it stops, and etcd refuses to
 * add members meanwhile.
 */
function whyMisjudging(o: Observed, leader: Member): string | undefined {
  const peers = healthyVoters(o).filter((m) => leaderMisjudges(o, leader, m));
  return peers.length === 0 ? undefined : `${leader.name} wrongly reports ${namesOf(peers)} as disconnected`;
}

/**
 * Restarts a voter that the leader wrongly reports as disconnected. If no voter sees all others as connected, another leader does not help, and etcd
 * refuses new members for ever. Only a restart makes new connections. With two voters it costs quorum for some seconds, which no PodDisruptionBudget
 * allows: so this is a deletion, not an eviction.
 */
function reconnect(o: Observed, leader: Member) {
  if (o.refused?.plan !== 'AddingLearner') return undefined;
  const peer = healthyVoters(o).find((m) => !isInMemory(o, m) && leaderMisjudges(o, leader, m, hopelessMs));
  if (peer === undefined || leaderCandidates(o, leader).some((m) => isConnectedToAll(o, m))) return undefined;
  const message =
    `The operator restarts ${peer.name} for new connections: no member reports all others as connected, ` +
    'so etcd accepts no new members.';
  const outage = voterCount(o) === 2 ? { next: 'The cluster accepts no writes for some seconds.' } : {};
  return actIfAny('ReconnectingMember', message, deletePod(peer), outage);
}

/** How long the leader must wrongly report a voter as disconnected before that voter is restarted. */
const hopelessMs = 30_000;

const isConnectedToAll: Fitness = (o, next) => healthyVoters(o).every((m) => m === next || reportsConnection(next, m));
