// New members: members that the operator created and that etcd does not know yet. And whether one can join or vote now.
// Pure.
import { mayAddLearner, mayPromote } from '../../../etcd/quorum.ts';
import { connectionRule } from '../../../etcd/versions.ts';
import { storageHash } from '../desired/pod.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { isNewMember } from './identity.ts';
import { mediumOf, mediumOfNew } from './medium.ts';
import {
  answerOf,
  healthyVoters,
  isHealthy,
  isLearner,
  isOnDeadNode,
  isReadyToStart,
  isVoter,
  neverJoined,
  voterCount,
} from './members.ts';
import { seenFor, strandedTimer } from './timers.ts';
import { specProblems } from './wanted.ts';

const counts = (o: Observed) => ({ voters: voterCount(o), healthy: healthyVoters(o).length });

/**
 * How long a new member can be on a dead node before it is deleted. A node that is back within this time starts its new members. The delay also limits how
 * often new members are created and deleted.
 */
const strandedMs = 30_000;

/** The members that etcd does not know yet. Without those that can never start, or whose storage is not what the spec asks for: the operator deletes them. */
export const newMembers = (o: Observed): readonly Member[] =>
  o.members.filter(
    (m) => isNewMember(o, m) && !losesVolume(m) && !hasOtherStorage(o, m) && !seenFor(o, strandedTimer(m), strandedMs),
  );

/** Whether the medium or the PVC of a new member differs from the spec. The member has no data yet, so another one with the right storage costs nothing. */
export const hasOtherStorage = (o: Observed, m: Member): boolean =>
  mediumOf(o, m) !== mediumOfNew(o) || hasOtherClaim(o, m);

/** Whether the PVC was created for another size or class than the (valid) spec has now. */
export function hasOtherClaim(o: Observed, { claim }: Member): boolean {
  if (claim?.storageHash === undefined || specProblems(o).length > 0) return false;
  return claim.storageHash !== storageHash(o.cluster.spec);
}

/** The time for a new member to get ready to start: longer than scheduling, binding a volume and pulling an image usually take. */
const readyMs = 300_000;

/**
 * Whether a new member is still not ready to start after `readyTimeoutMs`. A person must act: no node, volume or image comes by itself. After a correction
 * there is a new Pod, and the time starts again.
 */
export const isOverdue = (o: Observed, m: Member): boolean =>
  !isReadyToStart(m) && o.now - (m.pod?.createdAt ?? o.now) >= readyMs;

/** Whether the Pod has been unschedulable for 30 s. The scheduler sometimes needs a moment, for example for Pods that are still terminating. */
export const isWithoutNode = (o: Observed, { pod }: Member): boolean =>
  pod?.unschedulableSince !== undefined && o.now - pod.unschedulableSince >= 30_000;

/** Its Pod gets no node, or the kubelet reports an error. Only a person or an autoscaler can change that. */
export const isBlocked = (o: Observed, m: Member): boolean => isWithoutNode(o, m) || m.pod?.container.blocked === true;

/** The PVC is being deleted, or has lost its volume. */
const losesVolume = ({ claim }: Member): boolean =>
  claim?.deleting === true || claim?.phase === 'Lost' || claim?.volumeGone === true;

/** New members on working nodes that wait only for their tickets. */
export const heldNewMembers = (o: Observed): readonly Member[] =>
  newMembers(o).filter((m) => isReadyToStart(m) && !isOnDeadNode(o, m));

export const learnerOf = (o: Observed): Member | undefined => o.members.find(isLearner);

/** Members that can replace a voter now. A learner that knows no leader is cut off from the others. */
export const replacements = (o: Observed): readonly Member[] => [
  ...heldNewMembers(o),
  ...o.members.filter((m) => isLearner(m) && !neverJoined(m) && isHealthy(m)),
];

/** Whether etcd accepts a learner now. Versions have different rules, so the strictest rule of all members counts. */
export function mayAdd(o: Observed): boolean {
  const versions = o.members.filter(isVoter).flatMap((m) => answerOf(m)?.version ?? m.latch.version ?? []);
  const isKnown = versions.length > 0 && versions.every((version) => connectionRule(version) === 'quorum');
  return mayAddLearner(counts(o), isKnown ? 'quorum' : 'all');
}

/** Whether the number of healthy voters allows the promotion of a learner now. */
export const mayVote = (o: Observed): boolean => mayPromote(counts(o));
