// The history of one EtcdCluster, and its keys at a recovery target.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { clockSlackMs, milliseconds } from '../../values/time.ts';
import { download, type FetchTools } from '../restore/download.ts';
import { correctedTime } from '../history/clock-periods.ts';
import { entriesOf } from '../history/reader.ts';
import { Shelf } from '../history/shelf.ts';
import { stretchesOf, type Listing } from '../history/stretches.ts';
import { choose, future, isLaterThanAsked } from '../replay/choose.ts';
import type { Target } from '../protocol/replay-task.ts';
import { withUsableBase } from '../replay/usable-base.ts';
import { changesInBase } from './base-changes.ts';
import type { KeyRange } from './key-range.ts';
import type { OfHistory, RestoreKeysTask } from '../protocol/keys-task.ts';
import type { OldKeys } from './old-keys.ts';

/** The dependencies of the tasks that read keys from a history. */
export interface KeysTools extends FetchTools {
  readonly now: () => number;
}

export const shelfOf = ({ destination, cluster }: OfHistory, { store }: KeysTools): Shelf =>
  new Shelf(store, destination, cluster);

/** Lists the history of the cluster IDs that this EtcdCluster has had. Danger avoided: the keys of an earlier EtcdCluster with the same name come back. */
export async function ownListing(shelf: Shelf, { cluster, earlierIDs }: OfHistory): Promise<Listing> {
  const listing = await shelf.listing();
  const own = [cluster.id, ...earlierIDs];
  return {
    ...listing,
    runs: listing.runs.filter(({ part }) => own.includes(part.clusterID)),
    snapshots: listing.snapshots.filter(({ manifest }) => own.includes(manifest.cluster.id)),
  };
}

/** The wait beyond the recorder's usual delay, by kind of target. The recorder of a cluster without writes stores only once a minute that time has passed. */
const longerMs = { Newest: 0, Revision: clockSlackMs, Time: 60_000 + clockSlackMs };

/** Lists the history once it has the last seconds, which are still on their way to the store. Does not wait for a recorder that lags. */
export async function listingWith(shelf: Shelf, task: OfHistory, moment: Target, tools: KeysTools): Promise<Listing> {
  const asked = milliseconds(task.askedTime);
  for (;;) {
    const isLast = tools.now() > asked + task.delayMs + longerMs[moment.target];
    const listing = await ownListing(shelf, task);
    const { until = 0, last = 0n } = stretchesOf(listing).at(-1) ?? {};
    // Kubernetes notes whole seconds.
    const time = moment.target === 'Time' ? milliseconds(moment.time) : asked + 1_000;
    if (isLast || until >= time || (moment.target === 'Revision' && last >= BigInt(moment.revision))) return listing;
    await delay(1_000, undefined, { signal: tools.stopping });
  }
}

/** Fills `old` with the keys of the range at the recovery target. Throws an `AgentError` for a target that the type Restore would refuse too. */
export async function readMoment(task: RestoreKeysTask, range: KeyRange, old: OldKeys, tools: KeysTools) {
  const { moment, askedTime, folder } = task;
  const shelf = shelfOf(task, tools);
  const { way } = choose(await listingWith(shelf, task, moment, tools), { ...moment, askedTime, copy: folder });
  if (way === undefined) throw new Error('a moment has no way');
  const path = join(folder, 'base');
  const { base } = await withUsableBase(way, async (each) => {
    await rm(path, { force: true });
    await download(each, path, tools);
  });
  for await (const changes of changesInBase(path, range)) old.apply(changes);
  await rm(path);
  let last = { revision: base.revision, time: 0 };
  for await (const entries of entriesOf(shelf, { ...way, after: base.revision, identities: tools.identities })) {
    tools.stopping.throwIfAborted();
    last = entries.findLast(({ kind }) => kind === 'Transaction') ?? last;
    old.apply(entries.flatMap((entry) => range.changesIn(entry)));
  }
  const written = correctedTime(way.stretch.periods, last.revision, last.time, tools.now());
  if (isLaterThanAsked(written, askedTime)) throw future([way.stretch]);
}
