// Which snapshot of a cluster a restore takes if nobody names one: the newest one that has its data, and was not taken of a corrupt cluster.
// Danger avoided: a restore brings older data, or none, and nobody notices.
import { StoreError } from '../../errors.ts';
import type { Store } from '../../stores/store.ts';
import { Failure, refusal, wordsOf } from '../failure.ts';
import { readManifest, tryManifest, type Found } from '../formats/manifest.ts';
import { dataNames, dataOf, manifestsIn } from '../protocol/names.ts';
import type { Manifest } from '../protocol/task.ts';
import { isCorrupt, withMoreHistory } from '../protocol/wanted.ts';

/** A snapshot whose manifest cannot be read, for example because a lifecycle rule has moved it to an archive tier. */
interface Unread {
  readonly manifestName: string;
  readonly error: Error;
  /** Bytes of its data. */
  readonly size: number;
}

export async function newestSnapshot(folder: string, store: Store): Promise<Found> {
  const objects = await store.list(folder).catch(refusal);
  if (objects instanceof StoreError) {
    const advice = 'Without this right, set `location.manifest`.';
    throw new Failure('StoreRefused', `The store refuses to list the snapshots: ${wordsOf(objects)}. ${advice}`);
  }
  const candidates = candidatesIn(new Map(objects.map(({ name, size }) => [name, size])), store);
  const { value: newest } = await candidates.next();
  if (newest === undefined) {
    const hint = 'If the snapshots were saved with another `prefix`, set that one.';
    throw new Failure('SnapshotNotFound', `The store has no good snapshot under ${folder}. ${hint}`);
  }
  if ('error' in newest) throw whyUnread(newest);
  await refuseDoubtful(newest, candidates);
  return newest;
}

/** How many manifests are read at once. Each read needs a connection. */
const readsAtOnce = 8;

/** The good snapshots, and those that are possibly good, the newest first. A folder can have many thousands, so none is kept. */
async function* candidatesIn(
  sizes: ReadonlyMap<string, number>,
  store: Store,
): AsyncGenerator<Found | Unread, undefined> {
  const isGood = (name: string, manifest: Manifest): boolean =>
    sizes.get(dataOf(name, manifest)) === manifest.object.size && !isCorrupt(manifest.contains);
  const read = async (manifestName: string): Promise<readonly (Found | Unread)[]> => {
    const manifest = await tryManifest(manifestName, store, sizes.get(manifestName));
    const size = Math.max(...dataNames(manifestName).map((name) => sizes.get(name) ?? 0));
    if (manifest instanceof Error) return [{ manifestName, error: manifest, size }];
    return manifest !== undefined && isGood(manifestName, manifest) ? [{ manifest, manifestName }] : [];
  };
  const names = manifestsIn([...sizes.keys()]);
  let readable: string | undefined;
  for (let at = 0; at < names.length; at += readsAtOnce) {
    const readAll = async () => (await Promise.all(names.slice(at, at + readsAtOnce).map(read))).flat();
    const found = await readAll();
    readable ??= found.find((each) => 'manifest' in each)?.manifestName;
    if (readable === undefined || !found.some(isOutage)) yield* found;
    else {
      // Throws if the whole store is still away. If it is back, only what fails again has a fault of its own.
      await readManifest(readable, store);
      yield* await readAll();
    }
  }
}

const whyUnread = ({ manifestName, error }: Unread): Error =>
  error instanceof StoreError && error.code === 'Refused'
    ? new Failure('StoreRefused', `The store refuses the newest snapshot: ${wordsOf(error)}. It is ${manifestName}.`)
    : error;

/**
 * Throws SnapshotUnclear if an older snapshot possibly has more data: a lost cluster is often created again first, but empty. The status has room for 200
 * characters.
 */
async function refuseDoubtful(newest: Found, older: AsyncIterable<Found | Unread>): Promise<void> {
  const beginning = `The newest snapshot has revision ${newest.manifest.revision}, but`;
  let unread: Unread | undefined;
  for await (const each of older) {
    if ('error' in each) {
      unread ??= each;
    } else if (withMoreHistory([newest, each].map(historyOf)) !== undefined) {
      const other = `${each.manifestName} of another etcd cluster has revision ${each.manifest.revision}`;
      throw new Failure('SnapshotUnclear', `${beginning} ${other}.`);
    }
  }
  if (unread !== undefined && looksEmpty(newest.manifest, unread)) {
    throw new Failure('SnapshotUnclear', `${beginning} ${unread.manifestName} cannot be read, and possibly has more.`);
  }
}

const isOutage = (read: Found | Unread): boolean =>
  'error' in read && read.error instanceof StoreError && read.error.code === 'Unreachable';

const historyOf = ({ manifest: { cluster, revision } }: Found) => ({ clusterID: cluster.id, revision });

/**
 * Whether the newest snapshot looks empty beside an unreadable one, of which only the size is known. Revision 1 is that of a cluster before its first write.
 */
const looksEmpty = ({ revision, object }: Manifest, { size }: Unread): boolean =>
  revision === '1' || size > 10 * object.size;
