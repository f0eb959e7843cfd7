// Notices that a cluster stores its snapshots beside those of an earlier cluster with the same name.
import { defaultRevisionJump } from '../../crd/helpers/recovery.ts';
import type { Store } from '../../stores/store.ts';
import { catchStoreError } from '../failure.ts';
import { tryReadManifest, type FoundSnapshot } from '../formats/manifest.ts';
import { manifestsNewestFirst } from '../protocol/names.ts';
import { earlierClusterIDOf } from '../protocol/snapshot-match.ts';
import type { SnapshotManifest } from '../protocol/task.ts';

/** The most snapshot manifests that are read in the search for an earlier etcd cluster in the same folder. */
const maxManifestReads = 200;

/**
 * Finds the ID of an earlier etcd cluster with snapshots in the same folder, for a warning. Reads only the oldest
 * manifest, unless that is of another cluster. Only for a cluster that no restore has made skip revisions.
 */
export async function findEarlierClusterID(
  { manifest, manifestName }: FoundSnapshot,
  store: Store,
): Promise<string | undefined> {
  if (BigInt(manifest.revision) > defaultRevisionJump) return undefined;
  // This only leads to a warning, and credentials that can only write are allowed.
  const objects = await store.list(manifestName.replace(/[^/]*$/, '')).catch(catchStoreError);
  const names = objects instanceof Error ? [] : manifestsNewestFirst(objects.map(({ name }) => name));
  const others = names.filter((name) => name !== manifestName);
  const oldest = await readManifests(others.slice(-1), store);
  if (earlierClusterIDOf(oldest, manifest.cluster.id) === undefined) return undefined;
  const newer = await readManifests(others.slice(0, -1).slice(0, maxManifestReads), store);
  return earlierClusterIDOf([...newer, ...oldest], manifest.cluster.id);
}

/** Reads these snapshot manifests from the store one by one, and skips those that are damaged or unreadable. */
async function readManifests(names: readonly string[], store: Store): Promise<readonly SnapshotManifest[]> {
  const manifests = [];
  for (const name of names) {
    const manifest = await tryReadManifest(name, store);
    if (manifest !== undefined && !(manifest instanceof Error)) manifests.push(manifest);
  }
  return manifests;
}
