// Which members have the same data, and which ones have to be compared before clients use them. Pure.
// Why an alarm is no proof: docs/decisions/0018-members-with-wrong-data.md
import { hasInitialCorruptCheck } from '../../../etcd/arguments.ts';
import { quorumSize } from '../../../etcd/quorum.ts';
import { memoizeByObject } from '../../../values/memo.ts';
import { versionVariables } from '../desired/arguments.ts';
import { hasSuspectData } from '../observed/latch.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { isAlarmRaised } from './alarms.ts';
import { exitedOnInconsistentData } from './data.ts';
import { latchedVersion } from './identity.ts';
import {
  reachableAnswerOf,
  healthyVoters,
  isHealthy,
  isVoter,
  leaderOf,
  presumedVoters,
  voterCount,
  voters,
} from './members.ts';
import { tasksOfEarlierSeconds } from './wanted.ts';
import { largestDatabaseBytes } from './space.ts';

/**
 * Whether the member starts without etcd's corruption check at boot. The check at boot runs before a member serves. Members that start together wait 7 s
 * for each other member, and compare nothing. So a member starts without the check while the others are no quorum, and the operator compares them
 * afterwards.
 */
export function startsUnchecked(o: Observed, m: ObservedMember): boolean {
  const voters = presumedVoters(o);
  const others = voters.filter(({ name }) => name !== m.name);
  return others.length > 0 && others.filter(isRunning).length < minQuorumSize(voters) && !voters.some(hasOtherData);
}

/** The quorum size of these voters without those that the operator was about to remove: etcd has possibly removed them already. */
const minQuorumSize = (voters: readonly ObservedMember[]): number =>
  quorumSize(voters.filter(({ latch }) => latch.removed === undefined).length);

/**
 * Whether the container runs, and the Pod is not terminating. A terminating leader tries for up to 7 s to move leadership to the others, which have ended
 * already.
 */
const isRunning = ({ pod }: ObservedMember): boolean => pod?.container.state === 'running' && !pod.deleting;

/** Whether the member's data possibly differs from that of the others, by the annotation on its PVC or by etcd's corruption check at boot. */
const hasOtherData = (m: ObservedMember): boolean => hasSuspectData(m.latch) || hasFailedBootCheck(m);

/**
 * Whether etcd's corruption check at boot has found other data on this member, and the operator has not noted that yet. The kubelet reports the last end also
 * after a restart.
 */
export const hasFailedBootCheck = ({ pod, latch }: ObservedMember): boolean =>
  pod?.container.end?.cause === 'DataDiffers' &&
  (latch.data === undefined || (latch.data === 'Same' && pod.container.state === 'exited'));

/** Whether the spec asks for etcd's corruption check at boot, but a started member's startup ConfigMap lacks it. Only a hash comparison restores the check. */
export const lacksBootCheck = (o: Observed, { ticket, latch }: ObservedMember): boolean =>
  ticket?.voided === true &&
  !hasInitialCorruptCheck(ticket.data) &&
  hasInitialCorruptCheck(versionVariables(o.cluster.spec, latch.version ?? latchedVersion(o) ?? ''));

/**
 * Whether the member needs a HashKV comparison: it started without etcd's corruption check at boot, or its data is recorded as different.
 * That check cannot clear such a record: after a compaction, a member with other data passes it.
 */
export const awaitsComparison = (o: Observed, m: ObservedMember): boolean =>
  lacksBootCheck(o, m) || m.latch.data === 'Differs';

/** Why the data of the voters possibly differs. The only voter has nothing to compare. */
export function integrityDoubts(o: Observed): readonly string[] {
  if (voterCount(o) === 1) return [];
  const stopped = o.members.filter((m) => isVoter(m) && isStoppedByBootCheck(m));
  return [
    ...(healthyVoters(o).some((m) => awaitsComparison(o, m)) ? ['start'] : []),
    ...stopped.map(({ name }) => `check at boot of ${name}`),
    ...(isAlarmRaised(o, 'CORRUPT') ? ['alarm'] : []),
    ...(o.compaction?.differs === true ? [`compaction ${String(o.compaction.revision)}`] : []),
    ...(hasFoundDifference(o) ? ['last comparison'] : []),
  ];
}

/**
 * Whether `status.integrity` has different hashes for the voters. Only another comparison ends this doubt. The EtcdOperation that asked for the last one
 * is complete as soon as the status has the hashes.
 */
function hasFoundDifference(o: Observed): boolean {
  const { members = [] } = o.cluster.status?.integrity ?? {};
  const ofVoters = members.filter(({ name }) => o.members.some((m) => m.name === name && isVoter(m)));
  return new Set(ofVoters.map(({ hash }) => hash)).size > 1;
}

/** Why the operator compares the data of the voters now. Each new reason needs a new comparison. */
export function reasonsToCompare(o: Observed): readonly string[] {
  const asked = tasksOfEarlierSeconds(o, 'CheckIntegrity');
  return [...integrityDoubts(o), ...asked.map(({ operation, uid }) => `EtcdOperation ${uid ?? operation}`)];
}

/** Whether a HashKV call takes so long that clients notice it. */
const isHashDisruptive = (o: Observed): boolean => largestDatabaseBytes(o) > 64 * 2 ** 20;

/**
 * Whether the HashKV comparison of the voters waits for the next observation, so that the status announces the pause first. `last`: the previous observation.
 */
export const isComparisonUnannounced = (o: Observed, last: Observed | undefined): boolean =>
  isHashDisruptive(o) && integrityDoubts(o).length > 0 && (last === undefined || reasonsToCompare(last).length === 0);

/**
 * Whether a data comparison may omit the leader's HashKV call, which clients of a large database would notice.
 * True if the only reason to compare is that followers started without etcd's corruption check at boot, and no member's data is suspect.
 * The caller checks that the followers agree and are a majority.
 */
export function canSkipLeaderHash(o: Observed): boolean {
  const leader = leaderOf(o);
  const isRoutine = reasonsToCompare(o).every((reason) => reason === 'start') && !o.members.some(hasOtherData);
  return isHashDisruptive(o) && isRoutine && leader !== undefined && !awaitsComparison(o, leader);
}

/** Whether etcd's corruption check at boot keeps this member from starting, and the operator has noted that. */
export const isStoppedByBootCheck = (m: ObservedMember): boolean =>
  m.latch.data === 'Differs' && exitedOnInconsistentData(m);

/** Groups the healthy voters by the hash of their data. The largest group comes first. */
export function groupsByData(o: Observed): readonly (readonly ObservedMember[])[] {
  const groups = new Map<string, readonly ObservedMember[]>();
  for (const m of healthyVoters(o)) {
    const hash = o.comparison?.hashes[m.pod?.containerID ?? ''] ?? '';
    if (hash !== '') groups.set(hash, [...(groups.get(hash) ?? []), m]);
  }
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** The voters whose hash a majority of all voters has: different hashes alone do not say which data is right. The only voter has nothing to compare. */
export function votersWithRightData(o: Observed): readonly ObservedMember[] {
  const count = voterCount(o);
  return count === 1 ? healthyVoters(o) : (groupsByData(o).find((group) => group.length >= quorumSize(count)) ?? []);
}

// Which voters have other data than most voters. Different hashes say only that members differ: more than half of all voters decide.

/**
 * How long a difference between the voters' hashes must last to count as corruption. While etcd compacts a database without any key, hashes differ for a
 * second. Damage stays.
 */
const falseAlarmMs = 3_000;

/** How long the voters' hashes must differ without a majority to count. A person must act then, so the operator waits longer for a false alarm to end. */
const noMajorityGraceMs = 30_000;

/** Whether the HashKV comparisons of the voters have had the same result for at least this long. */
const hasComparisonLasted = ({ comparison }: Observed, ms: number): boolean =>
  comparison !== undefined && comparison.at - comparison.since >= ms;

/**
 * Voters with other data than most voters. Empty while it is unknown whose data is right.
 * The check at boot compares a member with each other one. If all others have the same data, the stopped member is the wrong one.
 */
export const outvotedVoters: (o: Observed) => readonly ObservedMember[] = memoizeByObject((o) => {
  const right = votersWithRightData(o);
  if (right.length === 0) return [];
  const different = groupsByData(o)
    .flat()
    .filter((m) => !right.includes(m));
  if (different.length === 0) return voters(o).filter(isStoppedByBootCheck);
  return hasComparisonLasted(o, falseAlarmMs) ? different : [];
});

/** All healthy voters have the same data, and they are a majority. */
export function haveAllSameData(o: Observed): boolean {
  const right = votersWithRightData(o).length;
  return right > 0 && right === healthyVoters(o).length;
}

/** Voters have different data, and no majority has the same. A person must say whose data is wrong. */
export const hasNoDataMajority = (o: Observed): boolean =>
  votersWithRightData(o).length === 0 && groupsByData(o).length > 1 && hasComparisonLasted(o, noMajorityGraceMs);

/** Whether the leader is not among the voters with the right data, or is unknown. The leader gives its data to each new member, right or wrong. */
export function isLeaderDataUnconfirmed(o: Observed): boolean {
  const leader = leaderOf(o);
  return leader === undefined || !votersWithRightData(o).includes(leader);
}

/** The size up to which an etcd database counts as small: a new member copies it in a second or two. */
const smallDatabaseBytes = 100 * 1024 * 1024;

/** Whether the database of each healthy voter is so small that a new member copies it in a second or two. */
export const isDatabaseSmall = (o: Observed): boolean =>
  healthyVoters(o).every((m) => (reachableAnswerOf(m)?.dbSize ?? 0) <= smallDatabaseBytes);

/** Voters that are not healthy, except these. */
export const otherUnhealthyVoters = (o: Observed, members: readonly ObservedMember[]): readonly ObservedMember[] =>
  voters(o).filter((m) => !isHealthy(m) && !members.includes(m));
