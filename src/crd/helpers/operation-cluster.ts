// Which EtcdCluster an EtcdOperation is for. Its spec has only a name, and a later cluster can have the same one. Pure.
// Danger avoided: an operation that a deleted cluster has left restarts, rotates or restores its successor.
import type { KubeObject } from '../../kube/objects.ts';
import { isCreatedAfter, parseTimeMs } from '../../values/time.ts';
import { labels } from '../labels.ts';
import type { EtcdOperation } from '../schema/etcdoperation.ts';

/** How long an operation waits for its cluster to be created. One commit can have both, in any order. */
const maxWaitForClusterMs = 3_600_000;

/**
 * The UID of the operation's cluster: the one that the operator has first seen it with, or else the one that the plugin
 * has created it for.
 */
export const clusterUIDOf = ({ metadata, status }: EtcdOperation): string | undefined =>
  status?.clusterUID ?? metadata?.labels?.[labels.clusterUID];

/** Whether the operation is for a cluster that is gone. `cluster`: the one that has its `spec.clusterName` now. */
export function isLeftoverOperation(operation: EtcdOperation, cluster: KubeObject | undefined): boolean {
  const uid = clusterUIDOf(operation);
  if (uid !== undefined) return uid !== cluster?.metadata?.uid;
  if (cluster === undefined) return false;
  const latestCreation = parseTimeMs(operation.metadata?.creationTimestamp ?? '') + maxWaitForClusterMs;
  return isCreatedAfter(parseTimeMs(cluster.metadata?.creationTimestamp ?? ''), latestCreation);
}

/** The labels that find the operations of the cluster with this name. */
export const operationLabels = (clusterName: string): Record<string, string> => ({
  [labels.partOf]: clusterName,
  [labels.cluster]: clusterName,
});
