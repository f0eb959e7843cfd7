// Deletes what the store has of a snapshot, as far as the credentials allow.
import { Bug, StoreError } from '../../errors.ts';
import type { Store } from '../../stores/store.ts';
import { AgentError, catchStoreRefusal, catchStoreError, errorClause } from '../failure.ts';
import { readManifest } from '../formats/manifest.ts';
import { possibleDataNames, isManifestName, snapshotPrefixOf, rejectedManifestName } from '../protocol/names.ts';
import type { AgentAnswer, DeletionTask } from '../protocol/task.ts';

/** Deletes a snapshot's manifest, data and unfinished uploads from the store, as far as the credentials allow. */
export async function removeSnapshot({ manifest, mustExist }: DeletionTask, store: Store): Promise<AgentAnswer> {
  const own = snapshotPrefixOf(manifest);
  if (own === undefined) throw new Bug(`"${manifest}" is not the name of a manifest`);
  const listed = await store.list(own).catch(catchStoreRefusal);
  if (mustExist === true && (listed instanceof StoreError || listed.length === 0)) await readManifest(manifest, store);
  const byName = [manifest, rejectedManifestName(manifest), ...possibleDataNames(manifest)];
  const kept = await removeObjects(store, listed instanceof StoreError ? byName : listed.map(({ name }) => name));
  const uncleaned = await store.clean(own).catch(catchStoreError);
  if (kept !== undefined)
    throw new AgentError('StoreRefused', `The store refuses the deletion, so data stays: ${errorClause(kept)}.`);
  const unseen = listed instanceof StoreError ? listed : uncleaned;
  if (unseen === undefined) return { ok: true };
  return { ok: true, warning: `If an attempt was interrupted, its data possibly stays: ${errorClause(unseen)}.` };
}

/**
 * Deletes snapshot objects from the backup store, and resolves to the first refusal. Manifests go first, so
 * half-deleted data never looks like a snapshot. Data stays if its manifest cannot be deleted.
 */
export async function removeObjects(store: Store, names: readonly string[]): Promise<StoreError | undefined> {
  const kept = new Map<string, StoreError>();
  const remove = async (name: string): Promise<void> => {
    const refused = await store.delete(name).catch(catchStoreRefusal);
    if (refused !== undefined) kept.set(name, refused);
  };
  for (const name of names.filter(isManifestName)) await remove(name);
  const needed = [...kept.keys()].flatMap(possibleDataNames);
  for (const name of names) if (!isManifestName(name) && !needed.includes(name)) await remove(name);
  return kept.values().next().value;
}
