// Finds the segment that a new recorder continues.
// Danger avoided: it continues what a stale recorder has written last, and finds that etcd has compacted the writes since.
import { hourAt, type Hour } from '../names.ts';
import type { Run } from '../runs.ts';
import type { Shelf } from '../shelf.ts';
import { stretchesOf } from '../stretches.ts';

/** `hours`: those of one cluster ID. Lists only the last hour with segments, and later ones that a wrong clock has named. */
export async function resumePoint(shelf: Shelf, hours: readonly Hour[]): Promise<Run | undefined> {
  const now = shelf.now();
  const runs: Run[] = [];
  const newestFirst = [...Map.groupBy(hours, ({ hour }) => hour)].sort(([a], [b]) => (a < b ? 1 : -1));
  for (const [name, ofParts] of newestFirst) {
    const found = await shelf.runs(ofParts, []);
    runs.push(...found);
    if (found.length > 0 && name <= hourAt(now)) break;
  }
  return stretchesOf({ runs, voids: [], snapshots: [], now }).at(-1)?.runs.at(-1);
}
