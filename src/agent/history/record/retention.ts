// Which hours of a history can go. Pure.
// Danger avoided: a wrong clock or a missing snapshot makes the recorder delete the only way back.
import { parseTimeMs } from '../../../values/time.ts';
import { hourAt, hourFolder, generationName, type HourPartition } from '../names.ts';
import { maxSegmentDistanceMs, type SegmentRun } from '../runs.ts';
import { spanContains, intersectSpans, unionOfSpans, widenSpan } from '../spans.ts';
import { filterBases, type BaseSnapshot, type ContinuousRange } from '../continuous-ranges.ts';

/**
 * The hours of backup segments that retention can delete, in the order of writing, whatever their names say. None while
 * no base snapshot exists: one possibly comes back. `isUsable`: the bases that the status counts. Hours that other
 * bases need stay too, because another etcd version or key can open those.
 */
export function expiredHours(
  hours: readonly HourPartition[],
  ranges: readonly ContinuousRange[],
  keepMs: number,
  isUsable: (base: BaseSnapshot) => boolean = () => true,
): readonly HourPartition[] {
  const horizon = confirmedTime(ranges) - keepMs;
  if (ranges.every(({ bases }) => bases.length === 0) || horizon <= 0) return [];
  const views = [ranges, filterBases(ranges, isUsable)];
  const needed = new Set(views.flatMap((view) => neededRuns(view, horizon, keepMs)).map(hourFolder));
  const runs = ranges.flatMap((range) => range.runs);
  const lastNumber = new Map(runs.toSorted((a, b) => a.number - b.number).map((run) => [hourFolder(run), run.number]));
  const numberOf = (hour: HourPartition): number => lastNumber.get(hourFolder(hour)) ?? -1;
  return hours
    .filter((hour) => !needed.has(hourFolder(hour)) && isBeforeHorizon(hour, ranges, horizon))
    .sort((a, b) => a.part.begin - b.part.begin || numberOf(a) - numberOf(b));
}

/**
 * The longest pause between two backup segments that retention counts as elapsed time. A longer one counts only once a
 * snapshot confirms it.
 */
const maxPauseMs = 30 * 60_000;

/**
 * The time from which backup retention measures ages: that of the newest segment, less the long pauses in recording
 * since the newest snapshot began. Such a pause can be a hibernation or a forward clock jump, and only a later
 * snapshot, which has its time from the operator, confirms it.
 */
function confirmedTime(ranges: readonly ContinuousRange[]): number {
  const until = ranges.at(-1)?.until ?? 0;
  const starts = ranges.flatMap(({ bases }) => bases.map(({ manifest }) => parseTimeMs(manifest.startTime)));
  const from = Math.min(Math.max(0, ...starts), until);
  const recorded = ranges.flatMap(({ part, since, runs }) => [
    // Hours that are deleted were no pause.
    { from: part.begin, until: since },
    ...runs.map((run) => ({ from: run.since, until: run.end.time })),
  ]);
  const confirmed = intersectSpans(unionOfSpans(recorded, maxPauseMs), [{ from, until }]);
  return confirmed.reduce((time, span) => time + span.until - span.from, from);
}

/**
 * Whether an hour of backup segments is older than the retention cutoff, `horizon`. An hour that a fast clock has named
 * too late counts as older once a segment written after the last clock correction is.
 */
function isBeforeHorizon(hour: HourPartition, ranges: readonly ContinuousRange[], horizon: number): boolean {
  if (hour.hour < hourAt(horizon)) return true;
  const isOfHour = (run: SegmentRun): boolean => run.hour === hour.hour;
  const owners = ranges.filter(
    ({ part, runs }) => generationName(part) === generationName(hour.part) && runs.some(isOfHour),
  );
  const goesOnBeforeHorizon = ({ periods }: ContinuousRange): boolean => {
    const { runs = [] } = periods.at(-1) ?? {};
    return !runs.some(isOfHour) && runs.some(({ since }) => since < horizon);
  };
  return owners.length > 0 && owners.every(goesOnBeforeHorizon);
}

/** The runs of segments that retention must keep, so that each time after the horizon stays restorable. */
function neededRuns(ranges: readonly ContinuousRange[], horizon: number, keepMs: number): readonly SegmentRun[] {
  const restorable = ranges.filter(({ bases }) => bases.length > 0);
  const kept = restorable.filter((range) => range.times.until >= horizon || range === restorable.at(-1));
  // Without its first generation, a timeline would count as a continuation of the one before.
  const firstParts = ranges.filter(
    ({ part, timeline }) =>
      part.begin === timeline.begin &&
      kept.some((each) => each.timeline.clusterID === timeline.clusterID && each.timeline.begin < timeline.begin),
  );
  return [
    ...kept.flatMap((range) => runsFromOldestBase(range, horizon, keepMs)),
    ...firstParts.flatMap(({ runs }) => runs.slice(-1)),
  ];
}

/**
 * Whether a base is older than `keep`. After a clock went back from a time within `keep`, its date does not tell: the
 * clock was ahead before, or it was behind then. So only the time counts that was recorded since.
 */
function isOlderThanKeep(base: BaseSnapshot, { periods }: ContinuousRange, horizon: number, keepMs: number): boolean {
  if (base.from > horizon) return false;
  if (periods.slice(0, base.period).every(({ runs }) => runs.every(({ end }) => end.time <= horizon))) return true;
  const recorded = periods.slice(base.period).flatMap(({ observed }, index) => {
    const spans = unionOfSpans(observed, maxPauseMs);
    return index === 0 ? intersectSpans(spans, [{ from: base.from, until: Infinity }]) : spans;
  });
  return recorded.reduce((ms, { from, until }) => ms + until - from, 0) >= keepMs;
}

/** The runs of backup segments from the base snapshot of the oldest point in time that retention keeps. */
function runsFromOldestBase(range: ContinuousRange, horizon: number, keepMs: number): readonly SegmentRun[] {
  const { bases, runs, periods } = range;
  const base = bases.findLast((each) => isOlderThanKeep(each, range, horizon, keepMs)) ?? bases[0];
  if (base === undefined) return runs;
  const began = parseTimeMs(base.manifest.startTime);
  // The times of a clock that was behind are before the snapshot, although its segments came later.
  const possible = periods.slice(base.period);
  const period =
    possible.find(({ observed }) =>
      observed.some((span) => spanContains(widenSpan(span, maxSegmentDistanceMs), began)),
    ) ?? possible.find((each) => each.runs.some(({ end }) => end.time >= began));
  const first = period?.runs.findLast(({ after, since }) => after <= base.revision && since <= began);
  return runs.slice(first === undefined ? 0 : runs.indexOf(first));
}
