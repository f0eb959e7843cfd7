// With which Secrets a restore reads the data of an EtcdSnapshot. Those that have stored it can be gone.
import type { Destination } from '../../../crd/destination.ts';
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { isRefusal } from '../../../errors.ts';
import { orAbsent } from '../../../kube/absent.ts';
import type { Kube } from '../../../kube/kube.ts';
import { secrets } from '../../../kube/objects.ts';
import { mountsOf } from '../../agent-container.ts';
import { otherWay } from '../../../crd/same-store.ts';
import type { SnapshotLocation } from '../desired/restore-pod.ts';
import type { Source } from '../observed/restore.ts';

/** The first way whose Secrets exist. Only the way that has stored the data has the ServiceAccount of that time. */
export async function withUsableWay(kube: Kube, cluster: EtcdCluster, { edited, ...source }: Source): Promise<Source> {
  if (source.location === undefined) return source;
  const { serviceAccountName: _, ...place } = source.location;
  const by = (destination: Destination | undefined): SnapshotLocation[] =>
    destination === undefined ? [] : [{ ...place, destination }];
  const ways = [...by(edited), source.location, ...by(otherWay(place.destination, cluster.spec.backup?.destination))];
  if (ways.length === 1) return source;
  const lacks = await Promise.all(ways.map((way) => lacksSecret(kube, cluster.metadata?.namespace ?? '', way)));
  return { location: ways[Math.max(0, lacks.indexOf(false))] ?? source.location };
}

/** False also if the operator is not allowed to read Secrets. */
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
