// For how long the operator has seen a state at every observation, and the key under which it remembers that. Pure.
import type { ListedMember } from '../observed/answer.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed, Timer, TimerKind } from '../observed/observed.ts';

/** When the timer began, in milliseconds since the epoch. Absent: the last observation did not see this state. */
export const timerStartedAt = (o: Observed, timer: Timer): number | undefined => o.earlier?.since[timer];

/** Whether every observation has seen this state for so many milliseconds. */
export function hasTimerLasted(o: Observed, timer: Timer, ms: number): boolean {
  const since = timerStartedAt(o, timer);
  return since !== undefined && o.now - since >= ms;
}

/** Whether the last observation saw one of these kinds of state for any member. */
export const hasTimerOfKind = ({ earlier }: Pick<Observed, 'earlier'>, ...kinds: readonly TimerKind[]): boolean =>
  Object.keys(earlier?.since ?? {}).some((timer) => kinds.some((kind) => isTimerOfKind(timer, kind)));

/** Whether the key of a timer is for this kind of state, such as a voter being down. */
export const isTimerOfKind = (timer: string, kind: TimerKind): boolean => timer.startsWith(`${kind} `);

/** The key of the timer that runs while voters answer different membership lists. */
export const divergedTimer: Timer = 'diverged';
/** The key of the timer that measures how long a voter has been down. */
export const downTimer = (m: ObservedMember): Timer => `down ${listedMemberID(m)}`;
/** The key of the timer that runs while a voter answers, but serves no clients. */
export const unhealthyTimer = (m: ObservedMember): Timer => `unwell ${listedMemberID(m)}`;
/** The key of the timer that runs while the Pod of a healthy voter is not Ready. */
export const unreadyTimer = (m: ObservedMember): Timer => `unready ${listedMemberID(m)}`;
/** The key of the timer that runs while a voter fails reads, and applies no entry. Restarts with each new index. */
export const unappliedTimer = (m: ObservedMember): Timer =>
  `unapplied ${listedMemberID(m)} ${String(m.answer.raft?.applied)}`;
/** The key of the timer that runs while a voter is stuck or partitioned. */
export const failingTimer = (m: ObservedMember): Timer => `failing ${listedMemberID(m)}`;
/** The key of the timer that runs while a degraded voter works well. */
export const recoveringTimer = (m: ObservedMember): Timer => `recovering ${listedMemberID(m)}`;
/** The key of the timer that runs while no quorum answers, and connections to a ready container are refused. */
export const refusingTimer = (m: ObservedMember): Timer => `refusing ${m.name}`;
/** The key of the timer that runs while no quorum answers, and a member is slow. Restarts with each fsync. */
export const unsyncedTimer = (m: ObservedMember): Timer => `unsynced ${m.name} ${String(m.answer.raft?.fsyncs)}`;
/** The key of the timer that runs while a learner does not catch up with the leader. */
export const stuckTimer = (m: ObservedMember): Timer => `stuck ${listedMemberID(m)}`;
/** The key of the timer that runs while a new member has joined, and serves no clients. */
export const silentTimer = (m: ObservedMember): Timer => `silent ${listedMemberID(m)}`;
/**
 * The key of the timer that runs as long as the raft log does not grow while a learner is silent. Restarts with each
 * new index.
 */
export const quietTimer = (m: ObservedMember, raftIndex: number): Timer =>
  `quiet ${listedMemberID(m)} ${String(raftIndex)}`;
/** The key of the timer that runs while a member that etcd does not know yet is on a node that is down. */
export const strandedTimer = (m: ObservedMember): Timer => `stranded ${m.name}`;
export const podlessTimer = (m: ObservedMember): Timer => `podless ${m.name}`;
/** The key of the timer that runs while a voter is not back after a restart for a new spec. */
export const unstartedTimer = (m: ObservedMember): Timer => `unstarted ${m.name}`;
/** The key of the timer that runs while a learner that somebody else added has never started. */
export const strayTimer = ({ id }: ListedMember): Timer => `stray ${id}`;
/** The key of the timer that runs while a volume is smaller than its PVC requests. */
export const growingTimer = (m: ObservedMember): Timer => `growing ${m.name}`;
/** The key of the timer that runs while a volume waits for its kubelet to grow the file system. */
export const fileSystemTimer = (m: ObservedMember): Timer => `file system ${m.name}`;
/** The key of the timer that runs while a healthy voter waits for the comparison of its start. */
export const uncomparedTimer = (m: ObservedMember): Timer => `uncompared ${listedMemberID(m)}`;
/** The key of the timer that measures how long the same member leads while the data of the voters is compared. */
export const leadsTimer = (m: ObservedMember): Timer => `leads ${listedMemberID(m)}`;
/** The key of the timer that runs while the leader reports no connection to a healthy voter. */
export const misjudgedTimer = (leader: ObservedMember, peer: ObservedMember): Timer =>
  `apart ${listedMemberID(leader)} ${listedMemberID(peer)}`;
/** The key of the timer that runs while a member gets no new probe result of a peer. Restarts with each new count. */
export const probesTimer = (m: ObservedMember, peer: ObservedMember, count: number): Timer =>
  `probes ${listedMemberID(m)} ${listedMemberID(peer)} ${String(count)}`;
/** The key of the timer that runs while no probe result proves that a member is connected to a peer. */
export const unprovenTimer = (m: ObservedMember, peer: ObservedMember): Timer =>
  `unproven ${listedMemberID(m)} ${listedMemberID(peer)}`;

/** The hex ID of the member in the membership list. Empty if it is not listed. */
export const listedMemberID = (m: ObservedMember): string => m.listed?.id ?? '';
