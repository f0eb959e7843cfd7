// The Secret and the ServiceAccount that stored three snapshots are replaced by others. Restores and the deletion of
// all three go on.
import { serviceAccountKind } from '../../../src/kube/objects.ts';
import { applyCluster, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdSnapshots, secretKind } from '../../support/e2e/kinds.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import { createS3Credentials, startS3, listStoredObjects } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createSnapshot } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { createSettledCluster } from '../../support/e2e/version-changes.ts';

const names = ['first', 'second', 'third'];

export const snapshotsAfterRotation: Scenario = {
  name: 'snapshots-after-rotation',
  level: 'full',
  builds: ['versitygw'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['StoreRefused', 'RestoreFailed'], unstartablePods: true },
  run: async (run) => {
    const { api, namespace } = run;
    const { s3 } = await startS3(run);
    const withIdentity = async (name: string): Promise<ClusterSpecInput> => {
      await createS3Credentials(run, name);
      await api.create(serviceAccountKind, { metadata: { namespace, name } });
      const destination = { type: 'S3', s3: { ...s3, credentialsSecret: name } };
      return { size: 1, backup: { destination, agent: { serviceAccountName: name } } };
    };
    await createSettledCluster(run, 'etcd', await withIdentity('old'));
    await etcdctl(run, await memberOf(run, 'etcd'), 'put', 'saved', 'before-the-rotation');
    for (const name of names) {
      await createSnapshot(run, name, { destination: undefined });
      await waitForSnapshot(run, name);
    }

    const today = await withIdentity('new');
    await applyCluster(run, 'etcd', today);
    await api.delete(serviceAccountKind, { namespace, name: 'old' });
    await restore(run, 'without-account', today);
    await api.delete(secretKind, { namespace, name: 'old' });
    await restore(run, 'without-secret', today);
    await deleteAll(run);
  },
};

async function restore(run: ScenarioRun, cluster: string, spec: ClusterSpecInput): Promise<void> {
  await createSettledCluster(run, cluster, {
    ...spec,
    bootstrap: { restore: { source: 'Snapshot', snapshotName: 'first' } },
  });
  const found = await etcdctl(run, await memberOf(run, cluster), 'get', 'saved');
  assertInvariant(found.includes('before-the-rotation'), `the restored cluster ${cluster} has ${found}`);
}

const memberOf = async (run: ScenarioRun, cluster: string): Promise<string> =>
  namesOf(await memberPods(run, cluster))[0] ?? '';

/** Only the newest snapshot keeps its data and its manifest. */
async function deleteAll(run: ScenarioRun): Promise<void> {
  const { api, namespace } = run;
  await run.kubectl(['delete', 'etcdsnapshots', '--all', '--wait=false', '--namespace', namespace]);
  await until('all EtcdSnapshots to be deleted', async () => {
    const left = await api.list(etcdSnapshots, { namespace });
    return left.length === 0 ? { is: true } : { seen: left.map(({ status }) => status?.message).join(' ') };
  });
  const stored = await listStoredObjects(run, `${namespace}/etcd`);
  const owners = stored.map((name) => name.split('_')[0]);
  assertInvariant(owners.join() === 'third,third', `the store has ${stored.join()}`);
}
