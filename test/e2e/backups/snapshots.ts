// Snapshots on a volume, of a cluster under a writer. The newest one stays in the store when its object is deleted, and
// the others do not.
import { statusOf } from '../../support/e2e/etcd.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdSnapshots, podKind } from '../../support/e2e/kinds.ts';
import { namesOf } from '../../support/e2e/members.ts';
import { createS3Credentials, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot } from '../../support/e2e/snapshots.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

export const snapshot: Scenario = {
  name: 'snapshot',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    await createBackupClaim(run);
    await writer.waitForWrites(50);
    const before = (await statusOf(run, names[0] ?? '')).revision;
    await createSnapshot(run, 'first');
    const { status } = await waitForSnapshot(run, 'first');
    assertInvariant(
      Number(status?.revision) >= before,
      `revision ${status?.revision ?? ''} is older than ${String(before)}`,
    );
    assertInvariant(status?.hash !== undefined, 'the snapshot has no hash');
    await createSnapshot(run, 'second');
    await waitForSnapshot(run, 'second');
    for (const name of ['first', 'second']) await remove(run, name);
    await expectServedThroughout(writer, 3);
  },
};

/**
 * The Secret comes later than the EtcdSnapshot: the status says what is missing, and the snapshot continues by itself.
 */
export const snapshotInS3: Scenario = {
  name: 'snapshot-in-s3',
  level: 'full',
  builds: ['versitygw'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['StoreRefused'], unstartablePods: true },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const destination = await startS3(run);
    await createSnapshot(run, 'first', { destination });
    await until('the snapshot to say that the credentials are missing', async () => {
      const { status } = await run.api.get(etcdSnapshots, { namespace: run.namespace, name: 'first' });
      const isRefused = status?.lastFailure?.reason === 'StoreRefused';
      return isRefused ? { is: true } : { seen: status?.message ?? 'no status yet' };
    });
    await createS3Credentials(run);
    await waitForSnapshot(run, 'first');
    await remove(run, 'first');
    await expectServedThroughout(writer, names.length);
  },
};

/** Neither the EtcdSnapshot nor a Pod stays. */
async function remove({ api, namespace }: ScenarioRun, name: string): Promise<void> {
  await api.delete(etcdSnapshots, { namespace, name });
  await until(`the snapshot ${name} and its Pods to be deleted`, async () => {
    const agents = await api.list(podKind, { namespace, labels: `etcdoperator.dev/snapshot=${name}` });
    const found = (await api.list(etcdSnapshots, { namespace })).find(({ metadata }) => metadata.name === name);
    if (found === undefined && agents.length === 0) return { is: true };
    return { seen: `${found?.status?.message ?? 'no EtcdSnapshot'} Pods: ${namesOf(agents).join()}` };
  });
}
