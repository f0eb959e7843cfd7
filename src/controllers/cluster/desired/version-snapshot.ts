// The EtcdSnapshot that the operator creates before the version changes. Pure.
import type { EtcdSnapshot } from '../../../crd/etcdsnapshot.ts';
import { isReservedLabelOnClaims } from '../../../crd/patterns.ts';
import { hash } from '../../../values/hash.ts';
import { clusterLabels, type ClusterName } from './names.ts';
import { withInherited } from './user-fields.ts';

/** The name follows from the change. So an operator that stopped and the next one create the same snapshot. */
export const versionSnapshotName = ({ name, uid }: ClusterName, change: readonly unknown[]): string =>
  `${name}-before-${hash([uid, ...change]).slice(0, 5)}`;

/**
 * Without an owner: the snapshot outlives its cluster. So it has no label by which another tool would delete it. The destination and the
 * recipients are those of the cluster.
 */
export function desiredVersionSnapshot(cluster: ClusterName, name: string): EtcdSnapshot {
  const { labels, annotations } = withInherited(cluster);
  const kept = Object.entries(labels).filter(([label]) => !isReservedLabelOnClaims(label));
  return {
    metadata: {
      name,
      namespace: cluster.namespace,
      labels: { ...Object.fromEntries(kept), ...clusterLabels(cluster) },
      annotations: { ...annotations },
    },
    spec: {
      clusterName: cluster.name,
      compression: 'Zstd',
      verify: 'Checksum',
      timeout: '24h',
      ignoreAlarms: false,
      deletionPolicy: 'Retain',
    },
  };
}
