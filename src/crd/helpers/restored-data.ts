// Which data a restore asks for, and which it has brought, in words. Pure.
import type { EtcdClusterStatus, RecoveryStatus } from '../schema/etcdcluster.ts';
import type { Restore } from '../schema/restore.ts';

/** Says in words which data a restore asks for: a snapshot, a file, a time, a revision, or the newest. */
export function describeRequestedData(restore: Restore | undefined): string {
  const { target = 'Snapshot', time = '', revision = 0, location } = restore ?? {};
  return {
    Snapshot: location?.file === undefined ? 'the data of the snapshot' : 'the data of the file',
    Newest: 'the newest data of the history',
    Time: `the data of ${time}`,
    Revision: `the data of revision ${String(revision)}`,
  }[target];
}

/**
 * Describes the data that a restore or a recovery has brought. The status knows the point in time only until the next
 * restore.
 */
export function describeRecoveredData(
  restore: Restore | undefined,
  { survivor, newClusterID, possiblyIncomplete }: RecoveryStatus,
  status: EtcdClusterStatus | undefined,
): string {
  if (survivor !== undefined)
    return possiblyIncomplete === true
      ? `the data of ${survivor}, possibly without the last writes (most volumes were lost or damaged meanwhile)`
      : `all writes of the old members, from ${survivor}`;
  const reached = status?.clusterID === newClusterID ? status?.bootstrap?.reached : undefined;
  if (reached === undefined) return describeRequestedData(restore);
  return `the data of ${reached.time ?? 'the file'} up to revision ${reached.revision}`;
}
