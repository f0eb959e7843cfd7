// With which destinations a cluster can read the stored data of an EtcdSnapshot. Pure.
import type { EtcdCluster } from '../../../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../../../crd/schema/etcdsnapshot.ts';
import { alternativeDestination } from '../../../../crd/helpers/same-store.ts';
import { parseTimeMs } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { isStoredFor, restrictionsOf, violationOf } from '../../../../crd/helpers/destination-policy.ts';
import type { SnapshotLocation } from '../../desired/restore-pod.ts';

/** The access paths to a snapshot: the destination that stored it, then that of the cluster. Only the first has the ServiceAccount of that time. */
export function storedSnapshotLocations({ spec }: EtcdCluster, { status }: EtcdSnapshot): readonly SnapshotLocation[] {
  if (status?.location === undefined) return [];
  const { destination: known, manifest } = status.location;
  const destination = alternativeDestination(known, spec.backup?.destination);
  return destination === undefined ? [status.location] : [status.location, { destination, manifest }];
}

/**
 * The access paths that the cluster is allowed to use. With `restrictDestination`, a cluster reads the snapshot of another one only with its own
 * destination and ServiceAccount.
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
 * Whether the operator can choose this snapshot by itself when all data is lost. A foreign store can claim any cluster ID. The cluster has
 * possibly started from an EtcdSnapshot that is older than its data.
 */
export function isLastResortCandidate(cluster: EtcdCluster, snapshot: EtcdSnapshot): boolean {
  const startedAt = parseTimeMs(cluster.status?.bootstrap?.startTime ?? '');
  const isOlder = parseTimeMs(snapshot.metadata?.creationTimestamp ?? '') <= startedAt;
  return restrictionsOf(cluster).length === 0 || isOlder || allowedSnapshotLocations(cluster, snapshot).length > 0;
}
