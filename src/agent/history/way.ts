// Plans a point-in-time recovery: a base snapshot, and the continuous range to replay on it. Pure.
// Danger avoided: a restore brings another point in time than the one that was asked for, and nobody notices.
import type { Span } from './names.ts';
import { overviewOf } from './overview.ts';
import { recoveryWindows } from './recovery-windows.ts';
import { contains, overlap, widen } from './spans.ts';
import { firstTimeOf, type Base, type Stretch } from './stretches.ts';
import { recencyOf, type Timeline } from './timelines.ts';

export type Moment =
  | { readonly target: 'Newest' }
  /** Milliseconds since the epoch. */
  | { readonly target: 'Time'; readonly time: number }
  | { readonly target: 'Revision'; readonly revision: bigint };

export interface Way {
  readonly kind: 'Way';
  readonly base: Base;
  readonly stretch: Stretch;
  readonly moment: Moment;
}

export interface Nearest {
  readonly time: number;
  readonly revision: bigint;
}

export type NoWay =
  /** Before the history, in an interruption, or after the history. Without both sides, nothing can be restored. */
  | { readonly kind: 'Outside'; readonly before?: Nearest; readonly after?: Nearest }
  /** The recorder lagged, or its clock was wrong. So only a revision can name a point in this span. */
  | { readonly kind: 'Late'; readonly span: Span }
  /** Several timelines have this target. */
  | { readonly kind: 'Unclear'; readonly timelines: readonly Timeline[] };

/**
 * Chooses the base and range for a recovery target, or says why there are none. `Newest` is the end of the last range with a base. A snapshot can be newer than
 * that, and the cluster can be a new and empty one.
 */
export function wayTo(all: readonly Stretch[], moment: Moment): Way | NoWay {
  if (moment.target === 'Newest') return toNewest(all);
  return moment.target === 'Time' ? toTime(all, moment.time) : toRevision(all, moment.revision);
}

const timelinesOf = (stretches: readonly Stretch[]): readonly Timeline[] => [
  ...new Set(stretches.map(({ timeline }) => timeline)),
];

function toNewest(all: readonly Stretch[]): Way | NoWay {
  const stretch = all.findLast(({ bases }) => bases.length > 0);
  const base = stretch?.bases.at(-1);
  if (stretch === undefined || base === undefined) return { kind: 'Outside' };
  const rivals = all.filter((other) => isRival(other, stretch));
  if (rivals.length > 0) return { kind: 'Unclear', timelines: timelinesOf([...rivals, stretch]) };
  return { kind: 'Way', base, stretch, moment: { target: 'Newest' } };
}

/** Whether the other range is possibly the one with the newest data. */
function isRival(other: Stretch, newest: Stretch): boolean {
  const theirs = other.timeline;
  const ours = newest.timeline;
  // Revisions went back, and the segments that said so are gone.
  if (theirs === ours) return other.bases.length > 0 && other.since > newest.times.until;
  if (theirs.clusterID !== ours.clusterID) return overlap(widen(theirs, -1), ours) && !isSuccessor(ours, theirs);
  const endedMeanwhile = contains({ from: ours.begin, until: recencyOf(ours) }, recencyOf(theirs));
  return endedMeanwhile && (theirs.begin > ours.begin || theirs.last > ours.last);
}

/** The most that the timelines of a cluster and its successor can overlap. Clocks that differ by more make `BackedUp` False. */
const maxHandoverMs = 30_000;

/**
 * Whether `later` follows `earlier` despite a short overlap. After a restore in place, the new recorder can have a clock that is a little behind. The jump of
 * revisions tells which cluster came later.
 */
const isSuccessor = (later: Timeline, earlier: Timeline): boolean =>
  earlier.from < later.from &&
  earlier.until < later.until &&
  earlier.until - later.from <= maxHandoverMs &&
  earlier.last < later.last;

function toTime(all: readonly Stretch[], time: number): Way | NoWay {
  const windows = recoveryWindows(all);
  const window = windows.findLast((each) => contains(each, time));
  const base = window?.stretch.bases.findLast((each) => firstTimeOf(each, window.period) <= time);
  if (window !== undefined && base !== undefined)
    return { kind: 'Way', base, stretch: window.stretch, moment: { target: 'Time', time } };
  const timelines = timelinesOf(all).filter((timeline) => contains(timeline, time));
  if (timelines.length > 1) return { kind: 'Unclear', timelines };
  const span = overviewOf(all, windows).late.find((each) => contains(each, time));
  if (span !== undefined) return { kind: 'Late', span };
  const { starts, ends } = edgesOf(all);
  return outside(
    ends.findLast((end) => end.time < time),
    starts.find((start) => start.time > time),
  );
}

function toRevision(all: readonly Stretch[], revision: bigint): Way | NoWay {
  const isEarlyEnough = (base: Base): boolean => base.revision <= revision;
  const reaching = all.filter(({ last }) => last >= revision);
  const stretch = reaching.findLast(({ bases }) => bases.some(isEarlyEnough));
  const base = stretch?.bases.findLast(isEarlyEnough);
  if (stretch === undefined || base === undefined) {
    const { starts, ends } = edgesOf(all);
    return outside(
      ends.findLast((end) => end.revision < revision),
      starts.find((start) => start.revision > revision),
    );
  }
  const timelines = timelinesOf(reaching.filter(({ after, bases }) => after < revision || bases.some(isEarlyEnough)));
  if (timelines.length > 1) return { kind: 'Unclear', timelines };
  return { kind: 'Way', base, stretch, moment: { target: 'Revision', revision } };
}

/** The first and the last time and revision that each range can restore, the oldest first. */
export function edgesOf(all: readonly Stretch[]): Readonly<Record<'starts' | 'ends', readonly Nearest[]>> {
  const byStretch = [...Map.groupBy(recoveryWindows(all), ({ stretch }) => stretch)];
  const starts = byStretch.map(([{ bases, last }, windows]) => ({
    time: Math.min(...windows.map(({ from }) => from)),
    revision: bases[0]?.revision ?? last,
  }));
  const ends = byStretch.map(([{ last }, windows]) => ({
    time: Math.max(...windows.map(({ until }) => until)),
    revision: last,
  }));
  return { starts: starts.sort(byTime), ends: ends.sort(byTime) };
}

const byTime = (a: Nearest, b: Nearest): number => a.time - b.time;

const outside = (before: Nearest | undefined, after: Nearest | undefined): NoWay => ({
  kind: 'Outside',
  ...(before === undefined ? {} : { before }),
  ...(after === undefined ? {} : { after }),
});
