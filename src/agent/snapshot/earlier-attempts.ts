// What earlier attempts of the same snapshot have left in the store. Each attempt has its own names, so nothing here is
// necessary for a snapshot, and no error of the store stops one.
// Danger avoided: a snapshot is deleted as rubbish because its manifest could not be read.
import { StoreError } from '../../errors.ts';
import type { Store, StoredObject } from '../../stores/store.ts';
import { parseTimeMs } from '../../values/time.ts';
import { catchStoreError, errorClause } from '../failure.ts';
import { tryReadManifest, type FoundSnapshot } from '../formats/manifest.ts';
import { manifestsNewestFirst, snapshotObjectNames } from '../protocol/names.ts';
import { removeObjects } from './remove-snapshot.ts';
import type { SnapshotManifest, SnapshotTask } from '../protocol/task.ts';
import { matchesSnapshotSettings } from '../protocol/snapshot-match.ts';

/**
 * What earlier attempts of a snapshot have left in the store: a complete snapshot, or data that could not be deleted.
 */
interface EarlierAttempts {
  /** The complete snapshot of an agent that was stopped after it had written the manifest. */
  readonly finished?: FoundSnapshot;
  /** Says that useless data stays in the store. */
  readonly warning?: string;
}

/**
 * Returns the complete snapshot of an earlier attempt if there is one. Otherwise deletes what those attempts have left.
 */
export async function reuseOrCleanEarlierAttempts(task: SnapshotTask, store: Store): Promise<EarlierAttempts> {
  const { own } = snapshotObjectNames(task);
  // A snapshot needs no right to list, and an outage of the store fails the upload.
  const listed = await store.list(own).catch(catchStoreError);
  const objects = listed instanceof StoreError ? [] : listed;
  const names = objects.map(({ name }) => name);
  let unread: Error | undefined;
  for (const manifestName of manifestsNewestFirst(names)) {
    const manifest = await tryReadManifest(
      manifestName,
      store,
      objects.find(({ name }) => name === manifestName)?.size,
    );
    if (manifest instanceof Error) unread = manifest;
    else if (manifest !== undefined && isReusable(manifest, objects, task))
      return { finished: { manifest, manifestName } };
  }
  const kept = unread ?? (await removeObjects(store, names).catch(catchStoreError));
  // An unfinished upload is in no snapshot. The deletion of this snapshot tries again, and warns.
  await store.clean(own).catch(catchStoreError);
  return kept === undefined ? {} : { warning: `Data of an earlier attempt stays in the store: ${errorClause(kept)}.` };
}

/** Whether an earlier attempt's snapshot is complete, recent enough, and has the requested settings. */
const isReusable = (manifest: SnapshotManifest, objects: readonly StoredObject[], task: SnapshotTask): boolean =>
  objects.some(({ name, size }) => name === manifest.object.name && size === manifest.object.size) &&
  parseTimeMs(manifest.startTime) >= parseTimeMs(task.earliestTime) &&
  matchesSnapshotSettings(manifest, task);
