// Finds the snapshot to restore in a store, and refuses it if the new member cannot use it.
import { Bug, StoreError } from '../../errors.ts';
import type { Store } from '../../stores/store.ts';
import { bytes } from '../../values/quantity.ts';
import { Failure, refusal, storeError, wordsOf } from '../failure.ts';
import { isReadableBy, writtenBy } from '../protocol/usable-bases.ts';
import { readManifest, type Found } from '../formats/manifest.ts';
import { dataOf, folderOf } from '../protocol/names.ts';
import { newestSnapshot } from './newest-snapshot.ts';
import type { FetchTask, Manifest } from '../protocol/task.ts';

export async function findSnapshot(task: FetchTask, store: Store): Promise<Found> {
  const found = task.manifest === undefined ? await newest(task, store) : await named(task.manifest, store);
  refuseUnfit(found.manifest, task);
  return found;
}

function newest({ destination, cluster }: FetchTask, store: Store): Promise<Found> {
  if (cluster === undefined) throw new Bug('a task that names neither a manifest nor a cluster');
  return newestSnapshot(folderOf(destination, cluster), store);
}

/** Reads this manifest and, if listing is allowed, checks the size of its data. Needs only the permission to read. */
export async function named(manifestName: string, store: Store): Promise<Found> {
  const manifest = await readManifest(manifestName, store).catch(refusal);
  if (manifest instanceof StoreError) throw await whyRefused('manifest', manifestName, manifest, store);
  const name = dataOf(manifestName, manifest);
  const listed = await store.list(name).catch(storeError);
  // The download then shows whether the data is whole.
  if (listed instanceof StoreError) return { manifest, manifestName };
  const data = listed.find((object) => object.name === name);
  if (data === undefined) throw noData(name);
  if (data.size === manifest.object.size) return { manifest, manifestName };
  const words = `${name} has ${data.size} bytes instead of ${manifest.object.size}`;
  throw new Failure('SnapshotDamaged', `The snapshot in the store is damaged: ${words}.`);
}

export const noData = (name: string): Failure => new Failure('SnapshotNotFound', `The store has no object ${name}.`);

/** The error for a refused read. To credentials that cannot list, S3 and Google also refuse an object that does not exist, so it then says that too. */
export async function whyRefused(
  what: 'manifest' | 'data',
  name: string,
  error: StoreError,
  store: Store,
): Promise<Failure> {
  const doubt = (await store.list(name).catch(storeError)) instanceof StoreError ? ', or does not have it' : '';
  const message = `The store refuses the ${what}${doubt}: ${wordsOf(error)}. Its name is ${name}.`;
  return new Failure('StoreRefused', message, { cause: error });
}

export type Database = Pick<Manifest, 'storageVersion' | 'etcdVersion' | 'contains'> & {
  readonly database: Pick<Manifest['database'], 'size'>;
};

/** Throws if the snapshot is too new, too large or has unwanted authentication. Called before the download if possible, which can take long. */
export function refuseUnfit(manifest: Database, task: Pick<FetchTask, 'version' | 'quota' | 'acceptsAuth'>): void {
  const { version, quota, acceptsAuth } = task;
  const { database, contains } = manifest;
  if (!isReadableBy(manifest, version)) {
    const words = `Etcd ${version} cannot read the snapshot: etcd ${writtenBy(manifest)} has written it.`;
    throw new Failure('SnapshotTooNew', words);
  }
  if (contains.includes('Auth') && !acceptsAuth) throw hasAuth();
  if (database.size >= quota) {
    const [size, room] = [bytes(database.size), bytes(quota)];
    throw new Failure('VolumeTooSmall', `The snapshot has ${size}, and the database quota of the member is ${room}.`);
  }
}

export const hasAuth = (): Failure =>
  new Failure(
    'SnapshotHasAuth',
    'Authentication is on in the snapshot. Set `tls.client.mode` to Allow, and without client certificates also `auth.enabled`. To start without it, set `auth` of the restore to TurnOff.',
  );
