// The states of this observation that the operator times. Pure.
import { parsed } from '../../agent-pod/answer.ts';
import type { EarlierObservation, Observed, Timer, Timers } from '../observed/observed.ts';
import { timedConnections } from './connections.ts';
import { isDown, isReturning, isSilent, isStuck } from './down.ts';
import { isNewMember } from './identity.ts';
import { isHealthy, isOnDeadNode, isStray, isVoter, leaderOf, raftIndexOf } from './members.ts';
import {
  divergedTimer,
  downTimer,
  isAnySeen,
  leadsTimer,
  quietTimer,
  silentTimer,
  strandedTimer,
  strayTimer,
  stuckTimer,
  unstartedTimer,
  unwellTimer,
} from './timers.ts';
import { volumeTimers } from './volumes.ts';
import { isPaused } from './wanted.ts';

/** The timers whose state this observation sees. Without quorum or while paused only those of volumes: then a member can be down because all members are. */
export function runningTimers(o: Observed): readonly Timer[] {
  if (!o.membership.known || isPaused(o)) return o.members.flatMap(volumeTimers);
  return [
    ...o.members.filter((m) => isDown(o, m)).map(downTimer),
    ...o.members.filter((m) => isStuck(o, m)).map(stuckTimer),
    ...o.members.filter(isSilent).flatMap((m) => [silentTimer(m), quietTimer(m, raftIndexOf(o))]),
    ...o.members.filter((m) => isNewMember(o, m) && isOnDeadNode(o, m)).map(strandedTimer),
    ...o.members.filter((m) => isReturning(o, m)).map(unstartedTimer),
    ...o.members.filter((m) => isVoter(m) && m.answer.reachable && !isHealthy(m)).map(unwellTimer),
    ...o.members.flatMap(volumeTimers),
    ...o.foreign.filter(isStray).map(strayTimer),
    ...(o.comparison === undefined ? [] : o.members.filter((m) => m === leaderOf(o)).map(leadsTimer)),
    ...timedConnections(o),
    ...(o.membership.disagreeing === undefined ? [] : [divergedTimer]),
  ];
}

// What a new operator process continues: the timers of clusters with a member that is down or stuck. Otherwise `recovery.replaceAfter` would
// begin again at each upgrade of the operator. The text has durations, because two processes have two clocks.
// A time in the status would not do: it stays while no operator sees the member. After a crash there is no note, and the time begins again.

/** By cluster (`namespace/name`): for how many seconds each timer has lasted. */
type Lasting = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** The handover note for the next operator process. `observations`: the last one of each cluster. Undefined if there is nothing to continue. */
export function noteOf(observations: ReadonlyMap<string, EarlierObservation>, now: number): string | undefined {
  const timed = [...observations].filter(([, earlier]) => now - earlier.now <= freshMs && isReplacedSoon(earlier));
  if (timed.length === 0) return undefined;
  const note = JSON.stringify(Object.fromEntries(timed.map(([key, earlier]) => [key, lasting(earlier)])));
  return note.length > mostCharacters ? undefined : note;
}

/** The observations in a note, as if this process had made them now. */
export function observationsIn(note: string | undefined, now: number): ReadonlyMap<string, EarlierObservation> {
  const clusters = Object.entries(parsed(note, isLasting) ?? {});
  return new Map(
    clusters.map(([key, timers]) => [key, { now, numbersAt: 0, learners: {}, since: since(timers, now) }]),
  );
}

/**
 * Only observations up to this age are handed over. Longer than the time between two observations. After an older observation, a member has possibly
 * worked.
 */
const freshMs = 15_000;

/** Kubernetes accepts 256 KiB. */
const mostCharacters = 200_000;

const isReplacedSoon = (earlier: EarlierObservation): boolean =>
  isAnySeen({ earlier }, 'down') || isAnySeen({ earlier }, 'stuck');

const lasting = ({ now, since }: EarlierObservation): Lasting[string] =>
  Object.fromEntries(Object.entries(since).map(([timer, at]) => [timer, Math.floor((now - at) / 1000)]));

const since = (timers: Lasting[string], now: number): Timers =>
  Object.fromEntries(Object.entries(timers).map(([timer, seconds]) => [timer, now - seconds * 1000]));

/** Validates a parsed note. Another version of the operator has possibly written something else. */
const isLasting = (value: object): value is Lasting =>
  Object.values(value).every((timers) => Object.values(Object(timers)).every((seconds) => typeof seconds === 'number'));
