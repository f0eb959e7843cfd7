// The name of the EtcdSnapshot for a run. Pure.
// Danger avoided: a wrong clock has used the names of later runs, so those are left out as already taken.
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { clockSkewToleranceMs, parseTimeMs } from '../../values/time.ts';
import type { ObservedSchedule } from './observed.ts';
import { scheduledSnapshotName } from './snapshot-of.ts';
import { hasUnreliableDate } from './snapshots.ts';

export const minuteMs = 60_000;

/** The time in the name of the run at `due`: the first minute from then on that no other run has used. */
export function nameTimeOf({ schedule, snapshots, deleting = [], now }: ObservedSchedule, due: number): number {
  const isOfOtherRun = (snapshot: EtcdSnapshot): boolean =>
    hasUnreliableDate(snapshot, now) ||
    parseTimeMs(snapshot.metadata?.creationTimestamp ?? '') < Math.min(due, now) - clockSkewToleranceMs;
  const taken = new Set([...snapshots, ...deleting].filter(isOfOtherRun).map(({ metadata }) => metadata?.name));
  let time = due;
  while (taken.has(scheduledSnapshotName(schedule.metadata?.name ?? '', time))) time += minuteMs;
  return time;
}
