// Trims EtcdSnapshots in lists. A namespace can have 10,000, and several reconciles list them at once. Whole, they do
// not fit into the memory. Pure.
import type { EtcdSnapshot } from '../schema/etcdsnapshot.ts';

/**
 * Strips a successful EtcdSnapshot to the fields that are needed to choose among many. Other snapshots are few, and
 * stay whole.
 */
export function trimSnapshotForList(snapshot: EtcdSnapshot): EtcdSnapshot {
  if (snapshot.status?.result !== 'Succeeded') return snapshot;
  const { managedFields: _, ...metadata } = snapshot.metadata ?? {};
  const { conditions = [], message: __, uri: ___, sha256: ____, ...status } = snapshot.status;
  if (metadata.deletionTimestamp === undefined) return { metadata, spec: snapshot.spec, status };
  // Its reason says whether the deletion of the data has begun.
  const complete = conditions.filter(({ type }) => type === 'Complete');
  return { metadata, spec: snapshot.spec, status: { ...status, conditions: complete } };
}
