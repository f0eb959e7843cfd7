// A backup tool brings EtcdSnapshots back without their status, beside a new and empty cluster with the old name.
import { plainTool, velero, withoutNote } from '../support/builders/backup-tools.ts';
import { applyCluster, planned, settled } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import { etcdSnapshots } from '../support/e2e/kinds.ts';
import { makeNamespace, removeNamespace } from '../support/e2e/namespace.ts';
import { createKeys, startS3 } from '../support/e2e/s3.ts';
import type { Scenario } from '../support/e2e/scenario.ts';
import { complete, hasAll, savedUnder, take } from '../support/e2e/snapshots.ts';
import { servedThroughout, underWriter } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';

export const snapshotsComeBack: Scenario = {
  name: 'snapshots-come-back',
  level: 'full',
  builds: ['versitygw'],
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    const { api } = trial;
    const { writer } = await underWriter(trial, 'etcd', { size: 1 });
    const destination = await startS3(trial);
    await createKeys(trial);
    const written = await savedUnder(writer, trial, 'first', { destination });
    await take(trial, 'second', { destination });
    const second = await complete(trial, 'second');
    const first = await complete(trial, 'first');

    const namespace = `${trial.namespace}-other`;
    const other = { ...trial, namespace };
    await makeNamespace(api, namespace);
    trial.atEnd(() => removeNamespace(api, namespace));
    await createKeys(other);
    await applyCluster(other, 'etcd', { size: 1 });
    await applyCluster(other, 'again', {
      size: 1,
      bootstrap: { restore: { source: 'Snapshot', snapshotName: 'first' } },
    });
    await planned(other, 'again', 'SnapshotNotFound');
    await settled(other, 'etcd');

    await api.create(etcdSnapshots, plainTool(first, { namespace }));
    await api.create(etcdSnapshots, velero(withoutNote(second), { namespace }));
    await api.create(etcdSnapshots, velero(withoutNote(second), { namespace, name: 'gone' }));
    for (const { metadata, status } of [first, second]) {
      const { uri } = (await complete(other, metadata.name)).status ?? {};
      promise(uri === status?.uri, `${metadata.name} has other data than its original: ${uri ?? ''}`);
    }
    await until('the snapshot without data to fail', async () => {
      const { status } = await api.get(etcdSnapshots, { namespace, name: 'gone' });
      return status?.result === 'Failed' ? { is: true } : { seen: status?.message ?? 'no status yet' };
    });
    await settled(other, 'again');
    await hasAll(other, 'again', written);
    await servedThroughout(writer, 1);
  },
};
