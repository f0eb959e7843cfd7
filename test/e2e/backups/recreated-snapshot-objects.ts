// A backup tool brings EtcdSnapshots back without their status, beside a new and empty cluster with the old name.
import { plainTool, velero, withoutOriginAnnotation } from '../../support/builders/backup-tools.ts';
import { applyCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdSnapshots } from '../../support/e2e/kinds.ts';
import { createNamespace, removeNamespace } from '../../support/e2e/namespace.ts';
import { createS3Credentials, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, expectAllWrites, snapshotUnderLoad, createSnapshot } from '../../support/e2e/snapshots.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

export const snapshotsComeBack: Scenario = {
  name: 'snapshots-come-back',
  level: 'full',
  builds: ['versitygw'],
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    const { api } = run;
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 1 });
    const destination = await startS3(run);
    await createS3Credentials(run);
    const written = await snapshotUnderLoad(writer, run, 'first', { destination });
    await createSnapshot(run, 'second', { destination });
    const second = await waitForSnapshot(run, 'second');
    const first = await waitForSnapshot(run, 'first');

    const namespace = `${run.namespace}-other`;
    const other = { ...run, namespace };
    await createNamespace(api, namespace);
    run.atEnd(() => removeNamespace(api, namespace));
    await createS3Credentials(other);
    await applyCluster(other, 'etcd', { size: 1 });
    await applyCluster(other, 'again', {
      size: 1,
      bootstrap: { restore: { source: 'Snapshot', snapshotName: 'first' } },
    });
    await waitForPlan(other, 'again', 'SnapshotNotFound');
    await waitUntilSettled(other, 'etcd');

    await api.create(etcdSnapshots, plainTool(first, { namespace }));
    await api.create(etcdSnapshots, velero(withoutOriginAnnotation(second), { namespace }));
    await api.create(etcdSnapshots, velero(withoutOriginAnnotation(second), { namespace, name: 'gone' }));
    for (const { metadata, status } of [first, second]) {
      const { uri } = (await waitForSnapshot(other, metadata.name)).status ?? {};
      assertInvariant(uri === status?.uri, `${metadata.name} has other data than its original: ${uri ?? ''}`);
    }
    await until('the snapshot without data to fail', async () => {
      const { status } = await api.get(etcdSnapshots, { namespace, name: 'gone' });
      return status?.result === 'Failed' ? { is: true } : { seen: status?.message ?? 'no status yet' };
    });
    await waitUntilSettled(other, 'again');
    await expectAllWrites(other, 'again', written);
    await expectServedThroughout(writer, 1);
  },
};
