// For how long the operator has seen a state at every look, and the key under which it remembers that. Pure.
import type { ListedMember } from '../observed/answer.ts';
import type { Member } from '../observed/member.ts';
import type { Observed, Streak, StreakKind } from '../observed/observed.ts';

/** When the streak began, in milliseconds since the epoch. Absent: the last look did not see this state. */
export const seenSince = (o: Observed, streak: Streak): number | undefined => o.earlier?.since[streak];

/** Whether every look has seen this state for so many milliseconds. */
export function seenFor(o: Observed, streak: Streak, ms: number): boolean {
  const since = seenSince(o, streak);
  return since !== undefined && o.now - since >= ms;
}

/** Whether the last look saw this kind of state for any member. */
export const isAnySeen = ({ earlier }: Pick<Observed, 'earlier'>, kind: StreakKind): boolean =>
  Object.keys(earlier?.since ?? {}).some((streak) => isOfKind(streak, kind));

export const isOfKind = (streak: string, kind: StreakKind): boolean => streak.startsWith(`${kind} `);

export const divergedStreak: Streak = 'diverged';
export const downStreak = (m: Member): Streak => `down ${idOf(m)}`;
export const unwellStreak = (m: Member): Streak => `unwell ${idOf(m)}`;
export const stuckStreak = (m: Member): Streak => `stuck ${idOf(m)}`;
export const silentStreak = (m: Member): Streak => `silent ${idOf(m)}`;
export const quietStreak = (m: Member, raftIndex: number): Streak => `quiet ${idOf(m)} ${String(raftIndex)}`;
export const strandedStreak = (m: Member): Streak => `stranded ${m.name}`;
export const unstartedStreak = (m: Member): Streak => `unstarted ${m.name}`;
export const strayStreak = ({ id }: ListedMember): Streak => `stray ${id}`;
export const growingStreak = (m: Member): Streak => `growing ${m.name}`;
export const fileSystemStreak = (m: Member): Streak => `file system ${m.name}`;
export const leadsStreak = (m: Member): Streak => `leads ${idOf(m)}`;
export const misjudgedStreak = (leader: Member, peer: Member): Streak => `apart ${idOf(leader)} ${idOf(peer)}`;
export const probesStreak = (m: Member, peer: Member, count: number): Streak =>
  `probes ${idOf(m)} ${idOf(peer)} ${String(count)}`;
export const unprovenStreak = (m: Member, peer: Member): Streak => `unproven ${idOf(m)} ${idOf(peer)}`;

export const idOf = (m: Member): string => m.listed?.id ?? '';
