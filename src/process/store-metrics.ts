// Metrics about the stores of backups. Their names are a contract: alerts depend on them.
import { Gauge, type Registry } from 'prom-client';
import { namespaceOfKey } from '../values/object-key.ts';

/** Registers a gauge that counts objects by their labels. Its setter takes undefined for one that no longer counts. */
function countingGauge<L extends string>(registers: Registry[], name: string, help: string, labelNames: readonly L[]) {
  const objects = new Map<string, Record<L, string>>();
  const gauge: Gauge<L> = new Gauge({
    name: `etcd_operator_cluster_${name}`,
    help,
    labelNames,
    registers,
    collect() {
      gauge.reset();
      for (const labels of objects.values()) gauge.inc(labels);
    },
  });
  return (id: string, labels: Record<L, string> | undefined): void => {
    if (labels === undefined) objects.delete(id);
    else objects.set(id, labels);
  };
}

/** Registers the gauges, and returns their setters. Each `key` is `namespace/name`. */
export function storeGauges(registers: Registry[]) {
  const deletions = countingGauge(
    registers,
    'failing_snapshot_deletions',
    'Number of EtcdSnapshots that cannot delete their data. Absent if there is none.',
    ['namespace', 'name'],
  );
  const volumes = countingGauge(
    registers,
    'backup_volume_writers',
    'Number of schedules and continuous backups that write to this PVC.',
    ['namespace', 'name', 'persistentvolumeclaim'],
  );
  return {
    /** `cluster`: of the EtcdSnapshot, while its deletion fails. */
    failingDeletion: (key: string, cluster: string | undefined): void =>
      deletions(key, cluster === undefined ? undefined : { namespace: namespaceOfKey(key), name: cluster }),
    /** `claim`: the PVC that this schedule or continuous backup writes to, if any. */
    backupVolume(writer: 'schedule' | 'history', key: string, cluster = '', claim?: string): void {
      const labels = { namespace: namespaceOfKey(key), name: cluster };
      volumes(`${writer} ${key}`, claim === undefined ? undefined : { ...labels, persistentvolumeclaim: claim });
    },
  };
}
