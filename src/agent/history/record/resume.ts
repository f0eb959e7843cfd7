// Finds the segment that a new recorder continues.
// Danger avoided: it continues what a stale recorder has written last. Then it finds that etcd has compacted the writes
// since, or misses that volumes went back in time.
import type { HourPartition } from '../names.ts';
import type { SegmentRun } from '../runs.ts';
import type { HistoryCatalog } from '../catalog.ts';
import { continuousRangesOf } from '../continuous-ranges.ts';

/**
 * How many past hours of backup segments are searched for the point to resume at. Two, because the clock of a stale
 * recorder can be in the next hour already.
 */
const pastHoursToList = 2;

/**
 * Finds the run of backup segments that a starting recorder continues, in the `hours` of one cluster ID. Lists only the
 * last hours with segments, and later ones that a wrong clock has named.
 */
export async function findResumePoint(
  catalog: HistoryCatalog,
  hours: readonly HourPartition[],
): Promise<SegmentRun | undefined> {
  const now = catalog.now();
  const runs: SegmentRun[] = [];
  const newestFirst = [...Map.groupBy(hours, ({ hour }) => hour)].sort(([a], [b]) => (a < b ? 1 : -1));
  let pastHours = 0;
  for (const [, ofParts] of newestFirst) {
    const found = await catalog.listRuns(ofParts, { revisions: [] });
    runs.push(...found);
    if (found.some(({ since }) => since <= now)) pastHours += 1;
    if (pastHours === pastHoursToList) break;
  }
  return continuousRangesOf({ runs, voids: [], snapshots: [], now }).at(-1)?.runs.at(-1);
}
