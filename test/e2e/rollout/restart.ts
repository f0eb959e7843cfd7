// An EtcdOperation restarts three members one at a time, under a writer; one that is asked for outside of the windows
// waits, as a change of the spec does, until it is deleted, and one that ignores them does not; the only member is
// replaced.
import { checkMembers, checkSameMembers } from '../../support/e2e/check.ts';
import { applyCluster, conditionOf, getCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdOperations } from '../../support/e2e/kinds.ts';
import { expectPodsRecreated, memberPods, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

/** The first minute of next year: by the clocks of Berlin, so 23:00 by UTC. */
const maintenance = { windows: [{ schedule: '0 0 1 1 *', timeZone: 'Europe/Berlin', duration: '1m' }] };

export const restart: Scenario = {
  name: 'restart',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const before = uidsOf(await memberPods(run, 'etcd'));
    await applyCluster(run, 'etcd', { size: 3, maintenance, etcd: { snapshotCount: 20_000 } });
    const held = await waitForPlan(run, 'etcd', 'WaitingForWindow');
    const is = ['Ready', 'UpToDate'].map((type) => conditionOf(held, type)?.status).join();
    assertInvariant(is === 'True,False' && held.status?.plan?.untilTime !== undefined, `Ready,UpToDate is ${is}`);
    await ask(run, 'held', false);
    await said(run, 'held', (message) => message.includes('0 of 3') && message.includes('T23:00:00Z'));
    assertInvariant(uidsOf(await memberPods(run, 'etcd')).join() === before.join(), 'restarted outside of the windows');
    await run.api.delete(etcdOperations, { namespace: run.namespace, name: 'held' });
    await restarted(run, 'urgent', true);

    await checkSameMembers(run, 'etcd', names);
    const { status } = await getCluster(run, 'etcd');
    assertInvariant(
      status?.rollout === undefined,
      `the status still tells of a rollout: ${JSON.stringify(status?.rollout)}`,
    );
    await expectServedThroughout(writer, 3);
  },
};

export const restartOfOne: Scenario = {
  name: 'restart-of-one',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { names: before, writer } = await createClusterWithWriter(run, 'etcd', { size: 1 });
    await restarted(run, 'now', false);
    const after = await checkMembers(run, 'etcd', { size: 1 });
    assertInvariant(after.join() !== before.join(), 'the only member was restarted');
    await expectServedThroughout(writer, 1);
  },
};

/** Asks for it, and waits until it is done: every Pod is new then. */
async function restarted(run: ScenarioRun, name: string, ignoreWindow: boolean): Promise<void> {
  const before = await memberPods(run, 'etcd');
  const startedAt = performance.now();
  await ask(run, name, ignoreWindow);
  await until(`operation ${name} to be done`, async () => {
    const { status } = await run.api.get(etcdOperations, { namespace: run.namespace, name });
    return status?.result === 'Succeeded' ? { is: true } : { seen: status?.message ?? 'no status yet' };
  });
  run.logProgress(`operation ${name} took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  // Of a member that was replaced the Pod may be ending still.
  await waitUntilSettled(run, 'etcd');
  await expectPodsRecreated(run, 'etcd', before);
}

async function ask(run: ScenarioRun, name: string, ignoreWindow: boolean): Promise<void> {
  const metadata = { name, namespace: run.namespace };
  const spec = { clusterName: 'etcd', type: 'Restart', ignoreWindow } as const;
  await run.api.create(etcdOperations, { metadata, spec });
}

async function said(run: ScenarioRun, name: string, isIt: (message: string) => boolean): Promise<void> {
  const message = await until(`operation ${name} to say what it waits for`, async () => {
    const { status } = await run.api.get(etcdOperations, { namespace: run.namespace, name });
    const seen = status?.message ?? '';
    return isIt(seen) ? { is: seen } : { seen };
  });
  run.logProgress(message);
}
