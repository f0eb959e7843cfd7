// The states of this look that the operator times. Pure.
import { parsed } from '../../agent-answer.ts';
import type { EarlierLook, Observed, Streak, Streaks } from '../observed/observed.ts';
import { timedConnections } from './connections.ts';
import { isDown, isReturning, isSilent, isStuck } from './down.ts';
import { isNewcomer } from './identity.ts';
import { isHealthy, isOnDeadNode, isStray, isVoter, leaderOf, raftIndexOf } from './members.ts';
import {
  divergedStreak,
  downStreak,
  isAnySeen,
  leadsStreak,
  quietStreak,
  silentStreak,
  strandedStreak,
  strayStreak,
  stuckStreak,
  unstartedStreak,
  unwellStreak,
} from './streaks.ts';
import { volumeStreaks } from './volumes.ts';
import { isPaused } from './wanted.ts';

/** Without quorum or while paused only those of volumes: then a member can be down because all members are. */
export function runningStreaks(o: Observed): readonly Streak[] {
  if (!o.membership.known || isPaused(o)) return o.members.flatMap(volumeStreaks);
  return [
    ...o.members.filter((m) => isDown(o, m)).map(downStreak),
    ...o.members.filter((m) => isStuck(o, m)).map(stuckStreak),
    ...o.members.filter(isSilent).flatMap((m) => [silentStreak(m), quietStreak(m, raftIndexOf(o))]),
    ...o.members.filter((m) => isNewcomer(o, m) && isOnDeadNode(o, m)).map(strandedStreak),
    ...o.members.filter((m) => isReturning(o, m)).map(unstartedStreak),
    ...o.members.filter((m) => isVoter(m) && m.answer.reachable && !isHealthy(m)).map(unwellStreak),
    ...o.members.flatMap(volumeStreaks),
    ...o.foreign.filter(isStray).map(strayStreak),
    ...(o.comparison === undefined ? [] : o.members.filter((m) => m === leaderOf(o)).map(leadsStreak)),
    ...timedConnections(o),
    ...(o.membership.disagreeing === undefined ? [] : [divergedStreak]),
  ];
}

// What a new operator process continues: the streaks of clusters with a member that is down or stuck. Otherwise `recovery.replaceAfter` would
// begin again at each upgrade of the operator. The text has durations, because two processes have two clocks.
// A time in the status would not do: it stays while no operator sees the member. After a crash there is no note, and the time begins again.

/** By cluster (`namespace/name`): for how many seconds each streak has lasted. */
type Lasting = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** `looks`: the last look at each cluster. Undefined if there is nothing to continue. */
export function noteOf(looks: ReadonlyMap<string, EarlierLook>, now: number): string | undefined {
  const timed = [...looks].filter(([, earlier]) => now - earlier.now <= freshMs && isReplacedSoon(earlier));
  if (timed.length === 0) return undefined;
  const note = JSON.stringify(Object.fromEntries(timed.map(([key, earlier]) => [key, lasting(earlier)])));
  return note.length > mostCharacters ? undefined : note;
}

/** The looks in a note, as if this process had made them now. */
export function looksIn(note: string | undefined, now: number): ReadonlyMap<string, EarlierLook> {
  const clusters = Object.entries(parsed(note, isLasting) ?? {});
  return new Map(
    clusters.map(([key, streaks]) => [key, { now, numbersAt: 0, learners: {}, since: since(streaks, now) }]),
  );
}

/** Longer than the time between two looks. After an older look, a member has possibly worked. */
const freshMs = 15_000;

/** Kubernetes accepts 256 KiB. */
const mostCharacters = 200_000;

const isReplacedSoon = (earlier: EarlierLook): boolean =>
  isAnySeen({ earlier }, 'down') || isAnySeen({ earlier }, 'stuck');

const lasting = ({ now, since }: EarlierLook): Lasting[string] =>
  Object.fromEntries(Object.entries(since).map(([streak, at]) => [streak, Math.floor((now - at) / 1000)]));

const since = (streaks: Lasting[string], now: number): Streaks =>
  Object.fromEntries(Object.entries(streaks).map(([streak, seconds]) => [streak, now - seconds * 1000]));

/** Another version of the operator has possibly written something else. */
const isLasting = (value: object): value is Lasting =>
  Object.values(value).every((streaks) =>
    Object.values(Object(streaks)).every((seconds) => typeof seconds === 'number'),
  );
