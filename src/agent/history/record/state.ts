// What the recorder says about the history in the store. Pure.
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { hourFolder } from '../names.ts';
import type { HistoryState, Interruption } from '../record-task.ts';
import { overviewOf, stretchesOf, type Listing, type Stretch } from '../stretches.ts';

type Stored = Omit<HistoryState, 'time' | 'completeTime' | 'replacedBy' | 'trouble'>;

export const exactly = (time: number): string => new Date(time).toISOString();

const most = 16;

/** `clusterID`: of the cluster that runs. `expired`: folders of hours that are outside of the range, but still need their base. */
export function storedStateOf(listing: Listing, clusterID: string, expired: ReadonlySet<string> = new Set()): Stored {
  const stored = stretchesOf(listing);
  const runs = listing.runs.filter((run) => !expired.has(hourFolder(run)));
  const stretches = runs.length === listing.runs.length ? stored : stretchesOf({ ...listing, runs });
  const { span, interruptions, late } = overviewOf(stretches);
  const newest = stretches.findLast(({ part }) => part.clusterID === clusterID);
  const oldest = stored.flatMap(({ bases }) => bases).toSorted((a, b) => a.from - b.from)[0];
  return withoutUndefined<Stored>({
    from: span && exactly(span.from),
    until: span && exactly(span.until),
    interruptions: interruptions.slice(-most).map(({ from, until, cause }) =>
      withoutUndefined<Interruption>({
        from: exactly(from),
        until: until === undefined ? until : exactly(until),
        cause,
      }),
    ),
    late: late.slice(-most).map(({ from, until }) => ({ from: exactly(from), until: exactly(until) })),
    bytes: listing.runs.reduce((sum, { bytes }) => sum + bytes, 0),
    oldestBase: oldest?.manifestName,
    ...(newest === undefined ? {} : ofNewest(newest)),
  });
}

function ofNewest({
  bases,
  runs,
  last,
  basesSince,
}: Stretch): Pick<Stored, 'revision' | 'newestBase' | 'needsBaseSince'> {
  const [base, revision] = [bases.at(-1), String(last)];
  if (base === undefined) return { revision, needsBaseSince: exactly(basesSince) };
  const bytes = runs.filter(({ end }) => end.last > base.revision).reduce((sum, run) => sum + run.bytes, 0);
  const transactions = Number(last - base.revision);
  return { revision, newestBase: { manifest: base.manifestName, time: exactly(base.from), transactions, bytes } };
}
