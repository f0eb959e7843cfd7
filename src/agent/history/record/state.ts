// What the recorder says about the history in the store. Pure.
import { listedSpans } from '../../../crd/helpers/listed-spans.ts';
import { minorOf } from '../../../etcd/versions.ts';
import { milliseconds } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { hourFolder, type Span } from '../names.ts';
import { overviewOf } from '../overview.ts';
import type { HistoryState, Interruption } from '../../protocol/record-task.ts';
import { recoveryWindows, type RecoveryWindow } from '../recovery-windows.ts';
import { difference, intersection, union } from '../spans.ts';
import { stretchesOf, withBases, type Base, type Listing, type Stretch } from '../stretches.ts';
import { isReadableBy, isUsable, writtenBy, type Abilities } from '../../protocol/usable-bases.ts';

type Stored = Omit<HistoryState, 'time' | 'completeTime' | 'replacedBy' | 'trouble' | 'storedSnapshots'>;

export const exactly = (time: number): string => new Date(time).toISOString();

/**
 * The part of the recorder's report that follows from a listing. `clusterID`: of the cluster that runs. `expired`: folders of hours that are outside of the
 * reported range, but still need their base.
 */
export function storedStateOf(
  listing: Listing,
  clusterID: string,
  expired: ReadonlySet<string> = new Set(),
  abilities: Abilities = { keyChanges: [], version: undefined },
): Stored {
  const stored = stretchesOf(listing);
  const runs = listing.runs.filter((run) => !expired.has(hourFolder(run)));
  const kept = runs.length === listing.runs.length ? stored : stretchesOf({ ...listing, runs });
  const usable = (all: readonly Stretch[], version = abilities.version) =>
    withBases(all, ({ manifest }) => isUsable(manifest, { ...abilities, version }));
  const offeredWith = (version?: string) =>
    inBoth(kept === stored ? undefined : usable(kept, version), usable(stored, version));
  const stretches = usable(kept);
  const { span, interruptions, late } = overviewOf(stretches, offeredWith());
  const newest = stretches.findLast(({ part }) => part.clusterID === clusterID);
  const [oldest] = stored.flatMap(({ bases }) => bases).sort((a, b) => startOf(a) - startOf(b));
  return withoutUndefined<Stored>({
    from: span && exactly(span.from),
    until: span && exactly(span.until),
    interruptions: interruptions.slice(-listedSpans).map(({ from, until, cause }) =>
      withoutUndefined<Interruption>({
        from: exactly(from),
        until: until === undefined ? until : exactly(until),
        cause,
      }),
    ),
    late: late.slice(-listedSpans).map(exactSpan),
    newerVersions: newerVersionsOf(kept, abilities.version, offeredWith),
    bytes: listing.runs.reduce((sum, { bytes }) => sum + bytes, 0),
    oldestBase: oldest?.manifestName,
    ...(newest === undefined ? {} : ofNewest(newest)),
  });
}

const startOf = ({ manifest }: Base): number => milliseconds(manifest.startTime);

const exactSpan = ({ from, until }: Span) => ({ from: exactly(from), until: exactly(until) });

/**
 * The recovery windows that hold both with and without the expired hours. A restore sees those until they are deleted, and they can put a time in doubt.
 * Without `kept`, none has expired.
 */
function inBoth(kept: readonly Stretch[] | undefined, stored: readonly Stretch[]): readonly RecoveryWindow[] {
  const windows = recoveryWindows(stored);
  const all = union(windows);
  // The status has whole seconds. The last window is still growing.
  const accepted = all.filter((span) => span === all.at(-1) || Math.ceil(span.from / 1000) * 1000 <= span.until);
  return intersection(kept === undefined ? windows : recoveryWindows(kept), accepted);
}

/** After a downgrade: the times that only a newer minor version can restore. */
function newerVersionsOf(
  stretches: readonly Stretch[],
  own: string | undefined,
  offeredWith: (version: string) => readonly Span[],
): Stored['newerVersions'] {
  if (own === undefined) return undefined;
  const tooNew = stretches.flatMap(({ bases }) => bases).filter(({ manifest }) => !isReadableBy(manifest, own));
  const minors = [...new Set(tooNew.flatMap(({ manifest }) => minorOf(writtenBy(manifest)) ?? []))].sort();
  const found = minors.flatMap((version, at) => {
    const older = at === 0 ? own : `${minors[at - 1]}.0`;
    const added = difference(union(offeredWith(`${version}.0`)), offeredWith(older));
    return added.map((span) => ({ ...exactSpan(span), version }));
  });
  return found.length === 0 ? undefined : found.slice(-listedSpans);
}

function ofNewest({ bases, runs, last, times }: Stretch): Pick<Stored, 'revision' | 'newestBase' | 'needsBaseSince'> {
  const base = bases.at(-1);
  const revision = String(last);
  if (base === undefined) return { revision, needsBaseSince: exactly(times.from) };
  const bytes = runs.filter(({ end }) => end.last > base.revision).reduce((sum, run) => sum + run.bytes, 0);
  const transactions = Number(last - base.revision);
  const time = exactly(milliseconds(base.manifest.completionTime));
  return { revision, newestBase: { manifest: base.manifestName, time, transactions, bytes } };
}
