// With which destinations a cluster can read the stored data of an EtcdSnapshot. Pure.
import type { EtcdCluster } from '../../../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../../../crd/schema/etcdsnapshot.ts';
import { alternativeDestination } from '../../../../crd/helpers/same-store.ts';
import { parseTimeMs } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { isStoredFor, restrictionsOf, violationOf } from '../../../../crd/helpers/destination-policy.ts';
import type { SnapshotLocation } from '../../desired/restore-pod.ts';

/**
 * The locations to read a snapshot from: the destination that stored it, then the cluster's current one if that is the
 * same store with other settings. Only the first has the ServiceAccount that took the snapshot.
 */
export function storedSnapshotLocations({ spec }: EtcdCluster, { status }: EtcdSnapshot): readonly SnapshotLocation[] {
  if (status?.location === undefined) return [];
  const { destination: known, manifest } = status.location;
  const destination = alternativeDestination(known, spec.backup?.destination);
  return destination === undefined ? [status.location] : [status.location, { destination, manifest }];
}

/**
 * The access paths that the cluster is allowed to use. With `restrictDestination`, a cluster reads the snapshot of
 * another one only with its own destination and ServiceAccount.
 */
export function allowedSnapshotLocations(cluster: EtcdCluster, snapshot: EtcdSnapshot): readonly SnapshotLocation[] {
  const ways = storedSnapshotLocations(cluster, snapshot);
  const restrictions = restrictionsOf(cluster);
  if (restrictions.length === 0 || isStoredFor(cluster.metadata?.name ?? '', snapshot)) return ways;
  return ways
    .filter(({ destination }) => violationOf(restrictions, { destination }) === undefined)
    .map((way) => withoutUndefined<SnapshotLocation>({ ...way, serviceAccountName: undefined }));
}

/**
 * Whether the operator may pick this snapshot for an automatic restore after all data is lost. With
 * `restrictDestination`, it must be at an allowed location, because a foreign store can claim any cluster ID, or
 * predate the cluster's start, because the cluster has possibly started from it.
 */
export function isLastResortCandidate(cluster: EtcdCluster, snapshot: EtcdSnapshot): boolean {
  const startedAt = parseTimeMs(cluster.status?.bootstrap?.startTime ?? '');
  const isOlder = parseTimeMs(snapshot.metadata?.creationTimestamp ?? '') <= startedAt;
  return restrictionsOf(cluster).length === 0 || isOlder || allowedSnapshotLocations(cluster, snapshot).length > 0;
}
