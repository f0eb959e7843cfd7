// The row `reads`: what the operator uses for the creation, the scaling and a rollout of a cluster with mutual TLS.
import { setTimeout as sleep } from 'node:timers/promises';
import { applyCluster, deleteCluster, waitUntilSettled } from '../../../test/support/e2e/etcdcluster.ts';
import { expectPodsRecreated, isReady, memberPods } from '../../../test/support/e2e/members.ts';
import { until } from '../../../test/support/e2e/wait.ts';
import { requireTLS } from '../../../test/support/tenants/scenario.ts';
import { totalOf } from '../counters.ts';
import { meterOperator } from '../idle.ts';
import { connectedMs } from '../steps.ts';
import type { ReleaseRun } from './table.ts';

const name = 'counted';

/** Counts from the creation to the end of the rollout, and then deletes the cluster. */
export async function measureReads(run: ReleaseRun): Promise<void> {
  const readUsage = await meterOperator(run);
  await change(run, 'create', { size: 3 });
  await change(run, '3 to 5', { size: 5 });
  await change(run, '5 to 3', { size: 3 });
  const old = await memberPods(run, name);
  await change(run, 'rollout', { size: 3, etcd: { snapshotCount: 20_000 } });
  const { reads, cpuSeconds, reconciles, etcdCalls } = await readUsage();
  await expectPodsRecreated(run, name, old);
  const title = 'with TLS, all four steps';
  run.note(`${title}: API reads`, totalOf(reads), '1.1 × previous');
  run.note(`${title}: operator CPU, s`, cpuSeconds, '1.1 × previous');
  for (const [kind, count] of reads) run.note(`${title}: reads of ${kind}`, count);
  for (const [controller, count] of reconciles) run.note(`${title}: reconciles of ${controller}`, count);
  run.note(`${title}: calls to etcd`, totalOf(etcdCalls));
  run.note(`${title}: of them metrics`, etcdCalls.get('metrics') ?? 0);
  await deleteCluster(run, name, 'Foreground');
}

/** Applies a spec, and counts until the members have been connected for as long as etcd demands before a change. */
async function change(run: ReleaseRun, title: string, spec: Parameters<typeof applyCluster>[2]): Promise<void> {
  const readUsage = await meterOperator(run);
  const startedAt = performance.now();
  await applyCluster(run, name, { ...spec, tls: requireTLS, storage: { retention: { whenDeleted: 'Delete' } } });
  await waitUntilSettled(run, name);
  await until(`${spec.size} Pods, all Ready`, async () => {
    const pods = await memberPods(run, name);
    return pods.length === spec.size && pods.every(isReady) ? { is: true } : { seen: `${pods.length} Pods` };
  });
  run.note(`with TLS, ${title}: until Settled, s`, (performance.now() - startedAt) / 1000);
  await sleep(connectedMs);
  run.note(`with TLS, ${title}: API reads`, totalOf((await readUsage()).reads));
}
