// Chooses the destination and the Secrets with which a restore reads the data of an EtcdSnapshot. Those that stored it can be gone.
import type { EtcdCluster } from '../../../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../../../crd/schema/etcdsnapshot.ts';
import { editedWay } from '../../../../crd/helpers/same-store.ts';
import { isRefusal } from '../../../../errors.ts';
import { orAbsent } from '../../../../kube/absent.ts';
import type { Kube } from '../../../../kube/kube.ts';
import { secrets } from '../../../../kube/objects.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { mountsOf } from '../../../agent-pod/container.ts';
import { restrictionsOf, violationOf } from '../../../../crd/helpers/destination-policy.ts';
import { restrictionsFor } from '../../../shared/restrictions.ts';
import type { SnapshotLocation } from '../../desired/restore-pod.ts';
import type { RestoreSource, Source } from '../../observed/restore/restore.ts';
import { allowedWays, storedWays } from '../../observed/restore/snapshot-ways.ts';

/** Sets the location to the first allowed access path whose Secrets exist. */
export async function withUsableWay(kube: Kube, cluster: EtcdCluster, source: Source): Promise<RestoreSource> {
  const { snapshot, location } = source;
  if (snapshot === undefined || location === undefined) return source;
  const { edited, restricted } = await editOf(kube, cluster, snapshot, location);
  // The author of the EtcdCluster has chosen the snapshot of any other restore.
  const isOfOperation = cluster.status?.restore?.operation !== undefined;
  const ways = [...edited, ...(isOfOperation ? allowedWays : storedWays)(cluster, snapshot)];
  if (ways.length === 0) return { restricted: whyNoWay(cluster, snapshot, location) };
  return withoutUndefined<RestoreSource>({ location: await firstWithSecrets(kube, cluster, ways), restricted });
}

/** The message for a snapshot to which `restrictDestination` allows no access path. */
function whyNoWay(cluster: EtcdCluster, { metadata }: EtcdSnapshot, { destination }: SnapshotLocation): string {
  const { cause = '' } = violationOf(restrictionsOf(cluster), { destination }) ?? {};
  return `EtcdSnapshot ${metadata?.name ?? ''} is of another cluster, and ${cause}`;
}

/** The destination that a person has set in the EtcdSnapshot since then. Its cluster can restrict that, and so can the restored one. */
async function editOf(
  kube: Kube,
  cluster: EtcdCluster,
  snapshot: EtcdSnapshot,
  location: SnapshotLocation,
): Promise<{ readonly edited: readonly SnapshotLocation[]; readonly restricted?: string }> {
  const { serviceAccountName: _, ...place } = location;
  const destination = editedWay(place.destination, snapshot);
  if (destination === undefined) return { edited: [] };
  const restrictions = [...restrictionsOf(cluster), ...(await restrictionsFor(kube, snapshot))];
  const violation = violationOf(restrictions, { destination: snapshot.spec.destination });
  return violation === undefined
    ? { edited: [{ ...place, destination }] }
    : { edited: [], restricted: violation.cause };
}

/** The first location whose Secrets exist, else the first one. */
async function firstWithSecrets(kube: Kube, { metadata }: EtcdCluster, ways: readonly SnapshotLocation[]) {
  if (ways.length === 1) return ways[0];
  const lacks = await Promise.all(ways.map((way) => lacksSecret(kube, metadata?.namespace ?? '', way)));
  return ways[Math.max(0, lacks.indexOf(false))];
}

/** Whether a Secret of the destination is missing. False also if the operator is not allowed to read Secrets. */
async function lacksSecret(kube: Kube, namespace: string, { destination }: SnapshotLocation): Promise<boolean> {
  const names = mountsOf(destination).flatMap(({ volume }) => volume.secret?.secretName ?? []);
  try {
    return (await Promise.all(names.map((name) => orAbsent(kube.get(secrets, { namespace, name }))))).includes(
      undefined,
    );
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}
