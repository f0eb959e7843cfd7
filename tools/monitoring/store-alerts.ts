// The alerts about the stores of backups.
import type { Alert } from './alert.ts';

/** PromQL for the free fraction of each volume, of its bytes or of its inodes. */
const freeFraction = (free: string, all: string): string =>
  `min by (namespace, persistentvolumeclaim) (kubelet_volume_stats_${free} / kubelet_volume_stats_${all})`;

export const storeAlerts: readonly Alert[] = [
  {
    name: 'EtcdSnapshotDeletionFailing',
    severity: 'warning',
    expr: 'max by (namespace, name) (etcd_operator_cluster_failing_snapshot_deletions) > 0',
    for: '1h',
    summary:
      'Snapshots of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} that cannot be deleted: {{ $value }}',
    meaning: 'The store refuses to delete old snapshots, or the agents that delete them do not start.',
    impact: 'The store and the number of EtcdSnapshots grow. Near 10,000 in a namespace, snapshots stop.',
    diagnosis:
      '`kubectl -n NAMESPACE describe etcdsnapshotschedules.etcdoperator.dev` has the cause in the condition `DeletionFailing`. Each EtcdSnapshot that is being deleted has it too.',
    mitigation:
      'Allow the deletion, or set `deletionPolicy` to Retain. See [deletions that fail](snapshots.md#deletions-that-fail).',
  },
  {
    name: 'EtcdBackupVolumeAlmostFull',
    severity: 'warning',
    // Each segment of a continuous backup is a file, so the inodes can run out first.
    expr: `(${freeFraction('available_bytes', 'capacity_bytes')} < 0.15
  or ${freeFraction('inodes_free', 'inodes')} < 0.15)
  * on (namespace, persistentvolumeclaim) group_right ()
  group by (namespace, name, persistentvolumeclaim) (etcd_operator_cluster_backup_volume_writers)`,
    for: '2m',
    summary:
      'Backup volume {{ $labels.persistentvolumeclaim }} of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has {{ $value | humanizePercentage }} free',
    meaning:
      'The kubelet reports little free space, or few free inodes, on the PVC of a schedule or a continuous backup. It does so only while a Pod has the PVC mounted, and Prometheus must scrape the kubelets.',
    impact: 'On a full volume, snapshots fail, and the continuous backup stores no writes.',
    diagnosis: '`kubectl -n NAMESPACE get etcdsnapshots.etcdoperator.dev` shows the snapshots and their sizes.',
    mitigation: 'Expand the PVC, or keep less. See [a full backup volume](stores.md#a-full-backup-volume).',
  },
];
