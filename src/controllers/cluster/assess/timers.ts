// For how long the operator has seen a state at every observation, and the key under which it remembers that. Pure.
import type { ListedMember } from '../observed/answer.ts';
import type { Member } from '../observed/member.ts';
import type { Observed, Timer, TimerKind } from '../observed/observed.ts';

/** When the timer began, in milliseconds since the epoch. Absent: the last observation did not see this state. */
export const seenSince = (o: Observed, timer: Timer): number | undefined => o.earlier?.since[timer];

/** Whether every observation has seen this state for so many milliseconds. */
export function seenFor(o: Observed, timer: Timer, ms: number): boolean {
  const since = seenSince(o, timer);
  return since !== undefined && o.now - since >= ms;
}

/** Whether the last observation saw this kind of state for any member. */
export const isAnySeen = ({ earlier }: Pick<Observed, 'earlier'>, kind: TimerKind): boolean =>
  Object.keys(earlier?.since ?? {}).some((timer) => isOfKind(timer, kind));

export const isOfKind = (timer: string, kind: TimerKind): boolean => timer.startsWith(`${kind} `);

/** Voters answer different membership lists. */
export const divergedTimer: Timer = 'diverged';
export const downTimer = (m: Member): Timer => `down ${idOf(m)}`;
/** A voter answers, but serves no clients. */
export const unwellTimer = (m: Member): Timer => `unwell ${idOf(m)}`;
/** A learner does not catch up with the leader. */
export const stuckTimer = (m: Member): Timer => `stuck ${idOf(m)}`;
/** A learner has joined, and serves no clients. */
export const silentTimer = (m: Member): Timer => `silent ${idOf(m)}`;
/** The raft log does not grow while a learner is silent. Restarts with each new index. */
export const quietTimer = (m: Member, raftIndex: number): Timer => `quiet ${idOf(m)} ${String(raftIndex)}`;
/** A member that etcd does not know yet is on a node that is down. */
export const strandedTimer = (m: Member): Timer => `stranded ${m.name}`;
/** A voter is not back after a restart for a new spec. */
export const unstartedTimer = (m: Member): Timer => `unstarted ${m.name}`;
/** A learner that somebody else added has never started. */
export const strayTimer = ({ id }: ListedMember): Timer => `stray ${id}`;
/** A volume is smaller than its PVC requests. */
export const growingTimer = (m: Member): Timer => `growing ${m.name}`;
/** A volume waits for its kubelet to grow the file system. */
export const fileSystemTimer = (m: Member): Timer => `file system ${m.name}`;
/** The same member leads, while the data of the voters is compared. */
export const leadsTimer = (m: Member): Timer => `leads ${idOf(m)}`;
/** The leader reports no connection to a healthy voter. */
export const misjudgedTimer = (leader: Member, peer: Member): Timer => `apart ${idOf(leader)} ${idOf(peer)}`;
/** A member has got no new probe result of a peer. Restarts with each new count. */
export const probesTimer = (m: Member, peer: Member, count: number): Timer =>
  `probes ${idOf(m)} ${idOf(peer)} ${String(count)}`;
/** No probe result proves that a member is connected to a peer. */
export const unprovenTimer = (m: Member, peer: Member): Timer => `unproven ${idOf(m)} ${idOf(peer)}`;

/** The hex ID of the member in the membership list. Empty if it is not listed. */
export const idOf = (m: Member): string => m.listed?.id ?? '';
