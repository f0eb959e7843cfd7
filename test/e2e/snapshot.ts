// Snapshots on a volume, of a cluster under a writer. The newest one stays in the store when its object is deleted, and the others do not.
import { statusOf } from '../support/e2e/etcd.ts';
import { promise } from '../support/e2e/failures.ts';
import { etcdSnapshots, pods } from '../support/e2e/kinds.ts';
import { namesOf } from '../support/e2e/members.ts';
import { createKeys, startS3 } from '../support/e2e/s3.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { complete, createClaim, take } from '../support/e2e/snapshots.ts';
import { servedThroughout, underWriter } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';

export const snapshot: Scenario = {
  name: 'snapshot',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { names, writer } = await underWriter(trial, 'etcd', { size: 3 });
    await createClaim(trial);
    await writer.writes(50);
    const before = (await statusOf(trial, names[0] ?? '')).revision;
    await take(trial, 'first');
    const { status } = await complete(trial, 'first');
    promise(Number(status?.revision) >= before, `revision ${status?.revision ?? ''} is older than ${String(before)}`);
    promise(status?.hash !== undefined, 'the snapshot has no hash');
    await take(trial, 'second');
    await complete(trial, 'second');
    for (const name of ['first', 'second']) await remove(trial, name);
    await servedThroughout(writer, 3);
  },
};

/** The Secret comes later than the EtcdSnapshot: the status says what is missing, and the snapshot continues by itself. */
export const snapshotInS3: Scenario = {
  name: 'snapshot-in-s3',
  level: 'full',
  builds: ['versitygw'],
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    const { names, writer } = await underWriter(trial, 'etcd', { size: 3 });
    const destination = await startS3(trial);
    await take(trial, 'first', { destination });
    await until('the snapshot to say that the credentials are missing', async () => {
      const { status } = await trial.api.get(etcdSnapshots, { namespace: trial.namespace, name: 'first' });
      const isRefused = status?.lastFailure?.reason === 'StoreRefused';
      return isRefused ? { is: true } : { seen: status?.message ?? 'no status yet' };
    });
    await createKeys(trial);
    await complete(trial, 'first');
    await remove(trial, 'first');
    await servedThroughout(writer, names.length);
  },
};

/** Neither the EtcdSnapshot nor a Pod stays. */
async function remove({ api, namespace }: Trial, name: string): Promise<void> {
  await api.delete(etcdSnapshots, { namespace, name });
  await until(`the snapshot ${name} and its Pods to be deleted`, async () => {
    const agents = await api.list(pods, { namespace, labels: `etcdoperator.dev/snapshot=${name}` });
    const found = (await api.list(etcdSnapshots, { namespace })).find(({ metadata }) => metadata.name === name);
    if (found === undefined && agents.length === 0) return { is: true };
    return { seen: `${found?.status?.message ?? 'no EtcdSnapshot'} Pods: ${namesOf(agents).join()}` };
  });
}
