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

export const divergedTimer: Timer = 'diverged';
export const downTimer = (m: Member): Timer => `down ${idOf(m)}`;
export const unwellTimer = (m: Member): Timer => `unwell ${idOf(m)}`;
export const stuckTimer = (m: Member): Timer => `stuck ${idOf(m)}`;
export const silentTimer = (m: Member): Timer => `silent ${idOf(m)}`;
export const quietTimer = (m: Member, raftIndex: number): Timer => `quiet ${idOf(m)} ${String(raftIndex)}`;
export const strandedTimer = (m: Member): Timer => `stranded ${m.name}`;
export const unstartedTimer = (m: Member): Timer => `unstarted ${m.name}`;
export const strayTimer = ({ id }: ListedMember): Timer => `stray ${id}`;
export const growingTimer = (m: Member): Timer => `growing ${m.name}`;
export const fileSystemTimer = (m: Member): Timer => `file system ${m.name}`;
export const leadsTimer = (m: Member): Timer => `leads ${idOf(m)}`;
export const misjudgedTimer = (leader: Member, peer: Member): Timer => `apart ${idOf(leader)} ${idOf(peer)}`;
export const probesTimer = (m: Member, peer: Member, count: number): Timer =>
  `probes ${idOf(m)} ${idOf(peer)} ${String(count)}`;
export const unprovenTimer = (m: Member, peer: Member): Timer => `unproven ${idOf(m)} ${idOf(peer)}`;

export const idOf = (m: Member): string => m.listed?.id ?? '';
