// The history of each cluster as metrics. They are more exact than the status, which is written once a minute.
import { Gauge, type Registry } from 'prom-client';
import { splitKey } from '../values/object-key.ts';

/** The values behind the continuous backup metrics of one cluster. Times are milliseconds since the epoch. */
export interface HistoryMetricValues {
  readonly delayMs?: number;
  readonly intervalMs: number;
  readonly from?: number;
  readonly until?: number;
  readonly interruptions: number;
  readonly bytes?: number;
  readonly restoreTestFailed?: 0 | 1;
  readonly restoreTestSucceededAt?: number;
  /** The PVC that is the store. */
  readonly claim?: string | undefined;
}

/**
 * The definitions of the gauges for continuous backup.
 * Each has the name after `etcd_operator_cluster_history_`, the field with its value, the divisor for the metric's
 * unit, and the help.
 */
const historyMetrics: readonly (readonly [string, Exclude<keyof HistoryMetricValues, 'claim'>, number, string])[] = [
  [
    'delay_seconds',
    'delayMs',
    1000,
    'Age of the oldest write that the store can lack. Absent until the recorder has read the store, and while the cluster is hibernated.',
  ],
  ['interval_seconds', 'intervalMs', 1000, 'How often writes are to be stored. Absent without backup.history.'],
  ['from_timestamp_seconds', 'from', 1000, 'The oldest point in time to which the cluster can be restored.'],
  ['until_timestamp_seconds', 'until', 1000, 'The newest point in time to which the cluster can be restored.'],
  ['interruptions', 'interruptions', 1, 'Number of gaps in the continuous backup. At most 16.'],
  ['size_bytes', 'bytes', 1, 'Size of the writes in the store, without the snapshots.'],
  [
    'trial_failed',
    'restoreTestFailed',
    1,
    '1 if the last restore test of the continuous backup has failed. Absent until a schedule with verify: Restore had one.',
  ],
  [
    'trial_success_timestamp_seconds',
    'restoreTestSucceededAt',
    1000,
    'When a restore test of the continuous backup last worked.',
  ],
];

export function historyGauges(registers: Registry[]) {
  const labelNames = ['namespace', 'name'];
  const gauges = historyMetrics.map(([name, figure, unit, help]) => ({
    figure,
    unit,
    gauge: new Gauge({ name: `etcd_operator_cluster_history_${name}`, help, labelNames, registers }),
  }));
  return {
    /** Sets the gauges of one cluster (`namespace/name`). Without figures: removes them. */
    set: (key: string, values: HistoryMetricValues | undefined): void => {
      const { namespace, name } = splitKey(key);
      for (const { figure, unit, gauge } of gauges) {
        const value = values?.[figure];
        if (value === undefined) gauge.remove({ namespace, name });
        else gauge.set({ namespace, name }, value / unit);
      }
    },
  };
}
