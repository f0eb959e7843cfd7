// Reads which restrictions of destinations apply to an EtcdSnapshot.
import { retainedRestrictionsOf, agentSettingsRefOf } from '../../crd/helpers/agent-settings.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { orAbsent, orAbsentOrForbidden } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { configMapKind, type ConfigMap } from '../../kube/objects.ts';
import { restrictionsOf, type DestinationRestriction } from '../../crd/helpers/destination-policy.ts';

/** Reads which backup destinations an EtcdSnapshot is restricted to, also if its cluster no longer exists. */
export async function readSnapshotRestrictions(
  kube: Kube,
  snapshot: EtcdSnapshot,
): Promise<readonly DestinationRestriction[]> {
  const at = agentSettingsRefOf(snapshot);
  const cluster = await orAbsent(kube.get(etcdClusters, { ...at, name: snapshot.spec.clusterName }));
  if (cluster !== undefined) return restrictionsOf(cluster);
  return readRestrictionsWithoutCluster(kube, at.namespace, await orAbsentOrForbidden(kube.get(configMapKind, at)));
}

/**
 * The destination restrictions of the deleted cluster, and of all clusters in the namespace. Agents find and delete
 * data without a cluster, so any unused name in `clusterName` would otherwise open each Secret of the namespace.
 */
export async function readRestrictionsWithoutCluster(
  kube: Kube,
  namespace: string,
  kept: ConfigMap | undefined,
): Promise<readonly DestinationRestriction[]> {
  const { items } = await kube.list(etcdClusters, { namespace, where: (each) => restrictionsOf(each).length > 0 });
  return [...retainedRestrictionsOf(kept), ...items.flatMap(restrictionsOf)];
}
