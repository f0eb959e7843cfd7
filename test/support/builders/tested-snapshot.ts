import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import type { EtcdSnapshot, EtcdSnapshotStatus } from '../../../src/crd/schema/etcdsnapshot.ts';
import { withoutUndefined } from '../../../src/values/without-undefined.ts';

type StatusChanges = { readonly [K in keyof EtcdSnapshotStatus]?: EtcdSnapshotStatus[K] | undefined };

/** An encrypted snapshot of the cluster that has passed its restore test. */
export const testedSnapshot = ({ metadata }: EtcdCluster, changes: StatusChanges = {}): EtcdSnapshot => ({
  metadata: { namespace: metadata?.namespace ?? '', name: 'nightly-20260131-0100' },
  spec: {
    clusterName: metadata?.name ?? '',
    compression: 'Zstd',
    verify: 'Restore',
    timeout: '1h',
    ignoreAlarms: false,
  },
  status: withoutUndefined<EtcdSnapshotStatus>({
    result: 'Succeeded',
    startTime: '2026-01-31T01:00:00Z',
    completionTime: '2026-01-31T01:01:00Z',
    uri: 's3://backups/nightly.db.zst.age',
    verified: 'Restore',
    hashRevision: '911870',
    ...changes,
    observedGeneration: 1,
  }),
});
