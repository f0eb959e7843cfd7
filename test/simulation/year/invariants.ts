// What must hold all year. Each invariant judges by true time, with no code of the operator, and returns what is wrong.
import { durationMs } from '../../../src/values/duration.ts';
import type { Leaf } from './certificates.ts';
import type { ContinuousBackup, StoredRun } from './history.ts';
import { begin, dayMs, endOf, hourMs, minuteMs, schedules, startOf, type Fault } from './story.ts';
import type { StoredSnapshot, Truth, World } from './world.ts';

/** How far both clocks of the operator are ahead. Nothing tells that from a pause. */
const commonLeadMs = (world: World): number =>
  Math.max(0, Math.min(world.errorOf('operator'), world.errorOf('API server')));

/**
 * Whether something is younger than a retention. A date of a clock that was behind makes it look older, and so do clocks
 * that are all ahead.
 */
const isWithin = (world: World, { trueTime, errorMs }: Truth, retentionMs: number): boolean =>
  world.trueTime - trueTime + Math.max(0, -errorMs) + commonLeadMs(world) < retentionMs;

const dayOf = ({ trueTime }: Truth): number => Math.floor(trueTime / dayMs);

/** Judges the snapshots whose data was just deleted. */
export function brokenRetention(world: World, deleted: readonly StoredSnapshot[]): string | undefined {
  const { last = 1, daily = 0, maxAge = '0s' } = world.story.retention;
  const scheduled = world.taken.filter(({ isScheduled }) => isScheduled);
  const own = deleted.filter(({ isScheduled }) => isScheduled);
  if (own.some((each) => scheduled.slice(-last).includes(each))) return 'one of the last snapshots is deleted';
  if (own.some((each) => isWithin(world, each, durationMs(maxAge)))) return 'a snapshot is deleted before maxAge';
  const days = new Set([...world.store.values()].filter(({ isScheduled }) => isScheduled).map(dayOf));
  // A day on which the clock jumps can have two dates.
  const dates = new Set(scheduled.slice(-daily).map(dayOf));
  return own.length > 0 && daily > 0 && days.size < dates.size ? 'too few daily snapshots are left' : undefined;
}

/** The runs that a stored snapshot and an unbroken chain lead to. */
export function restorableRuns({ store }: World, { runs }: ContinuousBackup): ReadonlySet<StoredRun> {
  const revisions = [...store.values()].map(({ manifest }) => BigInt(manifest.revision));
  const found = new Set<StoredRun>();
  for (const [index, run] of runs.entries()) {
    const before = runs[index - 1];
    const continues = before?.end.hash === run.before && found.has(before);
    if (continues || revisions.some((revision) => run.after <= revision && revision <= run.end.last)) found.add(run);
  }
  return found;
}

/** `lost`: the runs that could be restored until just now. */
export const brokenWindow = (world: World, { keepMs }: ContinuousBackup, lost: readonly StoredRun[]) =>
  lost.some((run) => isWithin(world, run, keepMs)) ? 'writes are lost before keep' : undefined;

/** What contradicts BackedUp=True. `newest`: the last run that can be restored, with a continuous backup. */
export function missingBackup(world: World, newest: StoredRun | undefined): string | undefined {
  const { trueTime, story, store } = world;
  const maxAgeMs = 2 * schedules[story.runs].intervalMs + hourMs;
  if (![...store.values()].some((each) => trueTime - each.trueTime <= maxAgeMs)) return 'no recent snapshot';
  const isComplete = story.keepDays === undefined || trueTime - (newest?.trueTime ?? 0) <= minuteMs;
  return isComplete ? undefined : 'the newest writes cannot be restored';
}

/** For how long there has been no fault. `lingerMs`: how long each one has an effect after its end. */
function quietMs({ story, trueTime }: World, lingerMs: (fault: Fault) => number = () => 0): number {
  const begun = story.faults.filter((fault) => startOf(fault) <= trueTime);
  return trueTime - Math.max(begin, ...begun.map((fault) => endOf(fault) + lingerMs(fault)));
}

export function notResumed(world: World, isBackedUp: boolean): string | undefined {
  const withinMs = schedules[world.story.runs].intervalMs + 15 * minuteMs;
  if (quietMs(world) <= withinMs) return undefined;
  const last = world.taken.findLast(({ isScheduled }) => isScheduled);
  if (world.trueTime - (last?.trueTime ?? 0) > withinMs) return 'a run is left out';
  return isBackedUp ? undefined : 'BackedUp stays False';
}

const isValid = ({ certificate, authorities }: Leaf, time: number): boolean =>
  [certificate, authorities.find(({ subject }) => subject === certificate.issuer)].every(
    (each) => each !== undefined && each.startsAt <= time && time < each.endsAt,
  );

type Leaves = ReadonlyMap<string, Leaf>;

/** While all clocks are ahead, so are those of members and clients, and a certificate must be valid for them. */
export function invalidReplacement(world: World, before: Leaves, after: Leaves): string | undefined {
  const time = world.trueTime + commonLeadMs(world);
  const [name] =
    [...after].find(([secret, leaf]) => {
      const old = before.get(secret);
      const isReplaced = old !== undefined && old.certificate.digest !== leaf.certificate.digest;
      return isReplaced && isValid(old, time) && !isValid(leaf, time);
    }) ?? [];
  return name && `${name} gets an invalid certificate`;
}

export function invalidCertificate(world: World, leaves: Leaves): string | undefined {
  const [name] = [...leaves].find(([, leaf]) => !isValid(leaf, world.trueTime)) ?? [];
  return quietMs(world) > dayMs && name !== undefined ? `${name} stays invalid` : undefined;
}

const storedHours = (history: ContinuousBackup | undefined): number =>
  new Set(history?.runs.map(({ hour }) => hour)).size;

const clockErrorMs = (fault: Fault): number => ('errorMs' in fault ? Math.abs(fault.errorMs) : 0);

/** What a fault leaves stays until its dates have passed, and the retention has counted on from there. */
export function unboundedGrowth(world: World, history: ContinuousBackup | undefined, leaves: Leaves) {
  const { story, snapshots, store, schedule } = world;
  const { last = 0, daily = 0, monthly = 0, maxAge = '0s' } = story.retention;
  const { intervalMs } = schedules[story.runs];
  const keepDays = story.keepDays ?? 0;
  const retentionMs = Math.max(durationMs(maxAge), Math.max(last, daily) * intervalMs, keepDays * dayMs);
  if (quietMs(world, clockErrorMs) < retentionMs + 2 * intervalMs) return undefined;
  const maxStored = Math.ceil(retentionMs / intervalMs) + monthly + (history === undefined ? 1 : keepDays + 4);
  const sizes: readonly (readonly [string, number, number])[] = [
    ['snapshots in the store', store.size, maxStored],
    ['EtcdSnapshots', snapshots.size, maxStored + schedule.spec.failedHistoryLimit],
    ['hours of writes', storedHours(history), (keepDays + 3) * 24],
    ['trusted CAs', Math.max(...[...leaves.values()].map(({ authorities }) => authorities.length)), 3],
  ];
  const [what, size] = sizes.find(([, count, limit]) => count > limit) ?? [];
  return what && `${String(size)} ${what}`;
}
