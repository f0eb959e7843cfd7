// Decides which times can be restored, for the status and for each restore. Retention starts from the same continuous
// ranges, and also keeps what only a revision can name. Pure.
// Danger avoided: after a wrong clock or a second recorder, a restore to a time brings the data of another time, and
// nobody notices.
import { clockSkewToleranceMs, parseTimeMs } from '../../values/time.ts';
import { observedSpansOf, type ClockPeriod } from './clock-periods.ts';
import type { TimeSpan } from './names.ts';
import { maxSegmentDistanceMs } from './runs.ts';
import {
  subtractSpans,
  gapsBetween,
  intersectSpans,
  overlappingSpans,
  spanContains,
  unionOfSpans,
  widenSpan,
} from './spans.ts';
import { earliestRestorableTime, type ContinuousRange } from './continuous-ranges.ts';

/** A time span in which each point can be restored from one continuous range. */
export interface RecoveryWindow extends TimeSpan {
  readonly range: ContinuousRange;
  /** The index of the clock period that has these times. */
  readonly period: number;
}

/**
 * The time spans to which a continuous backup can restore. Overlapping ones are of one timeline, and the last one
 * counts. `all`: as `continuousRangesOf` orders them.
 */
export function recoveryWindows(all: readonly ContinuousRange[]): readonly RecoveryWindow[] {
  const observedByAny = unionOfSpans(all.flatMap(({ periods }) => observedSpansOf(periods)));
  const timelines = [...new Set(all.map(({ timeline }) => timeline))];
  return all.flatMap((range, at) => {
    if (range.bases.length === 0) return [];
    const further = all.slice(at + 1).filter(({ timeline }) => timeline === range.timeline);
    if (further.some((other) => isClockBehind(range, other))) return [];
    const siblings = all.filter((other) => other !== range && other.timeline === range.timeline);
    const otherTimelines = timelines.filter((timeline) => timeline !== range.timeline);
    const observedFurther = further.flatMap(({ periods }) => observedSpansOf(periods));
    return range.periods.flatMap((own, period) => {
      const bounds = {
        from: Math.min(...range.bases.map((base) => earliestRestorableTime(base, period))),
        until: Math.min(range.until, range.timeline.until),
      };
      const observedLater = unionOfSpans([...observedSpansOf(range.periods.slice(period + 1)), ...observedFurther]);
      const covered = intersectSpans(coveredSpans(own, observedLater, observedByAny), [bounds]);
      const doubtful = [
        ...own.late,
        ...repeatedClockSpans(own, range.periods),
        ...spansAfterClockJump(own, siblings),
        ...gapsAfterClockBehind(own, range),
        ...observedFurther,
        ...otherTimelines,
      ];
      return subtractSpans(covered, doubtful).map((span) => ({ ...span, range, period }));
    });
  });
}

/**
 * The time spans that a continuous backup covers: those that a recorder observed, and the gaps between them in which no
 * recorder ran. If a later recorder ran in a gap, the clock has jumped ahead there, and all times behind the gap are
 * wrong.
 */
function coveredSpans(
  { observed }: ClockPeriod,
  later: readonly TimeSpan[],
  byAny: readonly TimeSpan[],
): readonly TimeSpan[] {
  const gaps = gapsBetween(observed);
  const jump = gaps.find((gap) => overlappingSpans(later, gap).length > 0);
  const idle = gaps.filter((gap) => overlappingSpans(byAny, gap).length === 0);
  return unionOfSpans([...observed, ...idle].filter(({ from }) => from < (jump?.from ?? Infinity)));
}

/**
 * The time spans that are ambiguous for a restore, because the recorders' clocks have shown them twice. A short jump
 * ahead looks like a quiet minute, so the margin is that long.
 */
const repeatedClockSpans = (own: ClockPeriod, all: readonly ClockPeriod[]): readonly TimeSpan[] =>
  intersectSpans(own.observed, observedSpansOf(all.filter((other) => other !== own))).map((span) =>
    widenSpan(span, maxSegmentDistanceMs),
  );

/**
 * The time spans of a continuous backup whose timestamps are unreliable after a forward clock jump. The evidence:
 * another recorder ended during a gap of this clock period, at a revision that this period reaches only later.
 */
function spansAfterClockJump({ observed, runs }: ClockPeriod, others: readonly ContinuousRange[]): readonly TimeSpan[] {
  const gaps = gapsBetween(observed);
  return others.flatMap(({ until, last }) => {
    if (overlappingSpans(gaps, { from: until, until }).length === 0) return [];
    const reached = runs.find(({ end }) => end.last >= last);
    if (reached === undefined || reached.after >= last) return [];
    return [{ from: until + 1, until: Math.max(reached.end.time, reached.late?.until ?? 0) - 1 }];
  });
}

/**
 * The gaps that only look idle, because the clock before them was behind. The evidence: a snapshot that began in the
 * gap lacks a write that is dated before it.
 */
const gapsAfterClockBehind = ({ observed, runs }: ClockPeriod, { bases }: ContinuousRange): readonly TimeSpan[] =>
  gapsBetween(observed).filter((gap) =>
    bases.some(
      ({ manifest, revision }) =>
        spanContains(gap, parseTimeMs(manifest.startTime)) &&
        runs.some(({ end }) => end.time < gap.from && end.last > revision),
    ),
  );

/**
 * Whether a recorder's clock was behind: its range has a revision before another recorder saw it, as after the pause of
 * a machine.
 */
function isClockBehind({ runs, last, until }: ContinuousRange, other: ContinuousRange): boolean {
  const reachedAt = Math.max(until, runs.at(-1)?.late?.until ?? 0);
  return (
    other.after < last && other.runs.some(({ end }) => end.last < last && end.time > reachedAt + clockSkewToleranceMs)
  );
}
