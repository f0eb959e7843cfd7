// The EtcdSnapshot that a schedule creates when a run is due. Pure.
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from '../../crd/schema/etcdsnapshotschedule.ts';
import { labels } from '../../crd/labels.ts';
import { rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';

/** The EtcdSnapshot for the run at `due`. Without an owner: snapshots outlive their schedule. */
export function buildScheduledSnapshot({ metadata, spec }: EtcdSnapshotSchedule, due: number): EtcdSnapshot {
  const { clusterName, template } = spec;
  const { namespace, name = '' } = metadata ?? {};
  return {
    metadata: withoutUndefined<NonNullable<EtcdSnapshot['metadata']>>({
      namespace,
      name: scheduledSnapshotName(name, due),
      labels: {
        ...template.labels,
        [labels.name]: 'etcd',
        [labels.managedBy]: 'etcd-operator',
        [labels.partOf]: clusterName,
        [labels.schedule]: name,
      },
      annotations: template.annotations,
    }),
    spec: { ...template.spec, clusterName },
  };
}

/** The schedule's name and the time in UTC, such as nightly-20260103-0200. So there is one name for each run. */
export const scheduledSnapshotName = (schedule: string, due: number): string =>
  `${schedule}-${rfc3339(due).replaceAll(/[-:]/g, '').replace('T', '-').slice(0, 13)}`;
