// Reads why a cluster is being deleted: Kubernetes deletes all of them with their CRD, and asks no admission policy.
import { etcdClusters, group } from '../../../crd/kinds.ts';
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import { orAbsentOrForbidden } from '../../../kube/absent.ts';
import type { Kube } from '../../../kube/kube.ts';
import { crdKind } from '../../../kube/objects.ts';
import type { Observed } from '../observed/observed.ts';

/**
 * Reads the state of the CRD for a deleted cluster with `whenDeleted: Delete`. Kubernetes marks the CRD before it deletes
 * any cluster, so a read after that of the cluster cannot miss the mark.
 */
export async function observeCRD(kube: Kube, { metadata, spec }: EtcdCluster): Promise<Pick<Observed, 'crd'>> {
  if (metadata?.deletionTimestamp === undefined || spec.storage.retention.whenDeleted !== 'Delete') return {};
  const found = await orAbsentOrForbidden(kube.get(crdKind, { name: `${etcdClusters.plural}.${group}` }));
  if (found === undefined) return { crd: 'unknown' };
  return found.metadata?.deletionTimestamp === undefined ? {} : { crd: 'deleting' };
}
