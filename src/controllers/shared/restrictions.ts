// Reads which restrictions of destinations apply to an EtcdSnapshot.
import { keptRestrictions, settingsAt } from '../../crd/helpers/agent-settings.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { orAbsent, orUnknown } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { configMaps, type ConfigMap } from '../../kube/objects.ts';
import { restrictionsOf, type Restriction } from '../../crd/helpers/destination-policy.ts';

export async function restrictionsFor(kube: Kube, snapshot: EtcdSnapshot): Promise<readonly Restriction[]> {
  const at = settingsAt(snapshot);
  const cluster = await orAbsent(kube.get(etcdClusters, { ...at, name: snapshot.spec.clusterName }));
  if (cluster !== undefined) return restrictionsOf(cluster);
  return restrictionsWithoutCluster(kube, at.namespace, await orUnknown(kube.get(configMaps, at)));
}

/**
 * The destination restrictions of the deleted cluster, and of all clusters in the namespace. Agents find and delete data without a cluster, so any unused name
 * in `clusterName` would otherwise open each Secret of the namespace.
 */
export async function restrictionsWithoutCluster(
  kube: Kube,
  namespace: string,
  kept: ConfigMap | undefined,
): Promise<readonly Restriction[]> {
  const { items } = await kube.list(etcdClusters, { namespace, where: (each) => restrictionsOf(each).length > 0 });
  return [...keptRestrictions(kept), ...items.flatMap(restrictionsOf)];
}
