// The recovery windows as the status shows them: one range, and what is missing in it. Pure.
import type { TimeSpan } from './names.ts';
import type { InterruptionCause } from '../protocol/record-task.ts';
import { recoveryWindows, type RecoveryWindow } from './recovery-windows.ts';
import { gapsBetween, spansOverlap, unionOfSpans, widenSpan } from './spans.ts';
import { earliestRestorableTime, type ContinuousRange } from './continuous-ranges.ts';

/**
 * The restorable time range of a continuous backup, and its gaps. The ends of interruptions and late spans are the
 * nearest times that can be restored.
 */
export interface RecoveryOverview {
  /** Absent if nothing can be restored. */
  readonly span?: TimeSpan;
  /** The last one has no end if the newest range has no base. */
  readonly interruptions: readonly {
    readonly from: number;
    readonly until?: number;
    readonly cause: InterruptionCause;
  }[];
  /** The store has the writes, but not their times. */
  readonly late: readonly TimeSpan[];
}

/** Merges recovery windows into one span with its gaps. `windows`: those of the ranges, or some of them. */
export function recoveryOverviewOf(
  ranges: readonly ContinuousRange[],
  windows = recoveryWindows(ranges),
): RecoveryOverview {
  const offered = unionOfSpans(windows);
  const [first] = offered;
  const last = offered.at(-1);
  if (first === undefined || last === undefined) return { interruptions: [], late: [] };
  const byStart = new Map(windows.map((window) => [window.from, window]));
  const gaps = gapsBetween(offered).map((gap) => {
    const next = byStart.get(gap.until + 1);
    return { span: widenSpan(gap, 1), cause: next && gapCauseOf(gap, next, ranges) };
  });
  const closed = gaps.flatMap(({ span, cause }) => (cause === undefined ? [] : [{ ...span, cause }]));
  const newest = ranges.at(-1);
  const isOpen = newest?.bases.length === 0;
  const open = isOpen ? [{ from: last.until, cause: firstCauseAfter(last.until, ranges) ?? newest.cause }] : [];
  return {
    span: { from: first.from, until: last.until },
    interruptions: [...closed, ...open],
    late: gaps.filter(({ cause }) => cause === undefined).map(({ span }) => span),
  };
}

/**
 * Why a continuous backup cannot be restored to the times in the gap before this recovery window. Undefined if the
 * backup has all writes of the gap, and only their times are uncertain.
 */
function gapCauseOf(
  gap: TimeSpan,
  { range, period }: RecoveryWindow,
  all: readonly ContinuousRange[],
): InterruptionCause | undefined {
  if (!range.bases.some((base) => earliestRestorableTime(base, period) < gap.from))
    return firstCauseAfter(gap.from - 1, all, gap.until + 1) ?? range.cause;
  return all.some(({ timeline }) => timeline !== range.timeline && spansOverlap(timeline, gap)) ? 'Overlap' : undefined;
}

/** The interruption cause of the first continuous range that begins after this time. */
const firstCauseAfter = (
  time: number,
  all: readonly ContinuousRange[],
  until = Infinity,
): InterruptionCause | undefined =>
  all.filter(({ since }) => time < since && since <= until).sort((a, b) => a.since - b.since)[0]?.cause;
