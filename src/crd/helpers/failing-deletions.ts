// Which EtcdSnapshots cannot delete their data. Pure.
import { snapshotFinalizer } from '../labels.ts';
import type { EtcdSnapshot } from '../schema/etcdsnapshot.ts';

/**
 * The last failed attempt to delete the data of a complete snapshot, while its EtcdSnapshot waits for that. Failures of
 * the upload are not among them: its success has cleared them.
 */
export function deletionFailureOf({ metadata, status }: EtcdSnapshot) {
  const isWaiting = metadata?.deletionTimestamp !== undefined && metadata.finalizers?.includes(snapshotFinalizer);
  return isWaiting === true && status?.result === 'Succeeded' ? status.lastFailure : undefined;
}
