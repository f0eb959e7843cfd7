// What earlier attempts of the same snapshot have left in the store. Each attempt has its own names, so nothing here is necessary for a snapshot,
// and no error of the store stops one.
// Danger avoided: a snapshot is deleted as rubbish because its manifest could not be read.
import { StoreError } from '../../errors.ts';
import type { Store, StoredObject } from '../../stores/store.ts';
import { milliseconds } from '../../values/time.ts';
import { storeError, wordsOf } from '../failure.ts';
import { tryManifest, type Found } from '../formats/manifest.ts';
import { manifestsIn, namesOf } from '../protocol/names.ts';
import { removeObjects } from './remove-snapshot.ts';
import type { Manifest, SnapshotTask } from '../protocol/task.ts';
import { isWanted } from '../protocol/wanted.ts';

interface Earlier {
  /** The complete snapshot of an agent that was stopped after it had written the manifest. */
  readonly finished?: Found;
  /** Says that useless data stays in the store. */
  readonly warning?: string;
}

export async function afterEarlierAttempts(task: SnapshotTask, store: Store): Promise<Earlier> {
  const { own } = namesOf(task);
  // A snapshot needs no right to list, and an outage of the store fails the upload.
  const listed = await store.list(own).catch(storeError);
  const objects = listed instanceof StoreError ? [] : listed;
  const names = objects.map(({ name }) => name);
  let unread: Error | undefined;
  for (const manifestName of manifestsIn(names)) {
    const manifest = await tryManifest(manifestName, store, objects.find(({ name }) => name === manifestName)?.size);
    if (manifest instanceof Error) unread = manifest;
    else if (manifest !== undefined && isUsable(manifest, objects, task))
      return { finished: { manifest, manifestName } };
  }
  const kept = unread ?? (await removeObjects(store, names).catch(storeError));
  // An unfinished upload is in no snapshot. The deletion of this snapshot tries again, and warns.
  await store.clean(own).catch(storeError);
  return kept === undefined ? {} : { warning: `Data of an earlier attempt stays in the store: ${wordsOf(kept)}.` };
}

const isUsable = (manifest: Manifest, objects: readonly StoredObject[], task: SnapshotTask): boolean =>
  objects.some(({ name, size }) => name === manifest.object.name && size === manifest.object.size) &&
  milliseconds(manifest.startTime) >= milliseconds(task.earliestTime) &&
  isWanted(manifest, task);
