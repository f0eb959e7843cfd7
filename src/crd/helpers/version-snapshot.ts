// The EtcdSnapshot that the operator takes before a version change. Pure.
import { labels } from '../labels.ts';
import type { EtcdCluster } from '../schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../schema/etcdsnapshot.ts';

/** The name prefix of the EtcdSnapshots that the operator takes before it changes a cluster's etcd version. */
export const versionSnapshotPrefix = (clusterName: string): string => `${clusterName}-before-`;

/**
 * Whether the snapshot is for a version change that no longer waits for it. The status names such a snapshot before it
 * is created.
 */
export function isAbandonedVersionSnapshot({ metadata, spec }: EtcdSnapshot, { status }: EtcdCluster): boolean {
  const { name = '', labels: own = {} } = metadata ?? {};
  const isOfOperator = labels.clusterUID in own && name.startsWith(versionSnapshotPrefix(spec.clusterName));
  return isOfOperator && status?.rollout?.snapshot !== name;
}
