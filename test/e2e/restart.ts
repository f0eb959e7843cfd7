// An EtcdOperation restarts three members one at a time, under a writer; one that is asked for outside of the windows waits, as a change of
// the spec does, until it is deleted, and one that ignores them does not; the only member is replaced.
import { checkMembers, checkSameMembers } from '../support/e2e/check.ts';
import { applyCluster, conditionOf, getCluster, waitForPlan, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdOperations } from '../support/e2e/kinds.ts';
import { expectPodsRecreated, memberPods, uidsOf } from '../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';

/** The first minute of next year: by the clocks of Berlin, so 23:00 by UTC. */
const maintenance = { windows: [{ schedule: '0 0 1 1 *', timeZone: 'Europe/Berlin', duration: '1m' }] };

export const restart: Scenario = {
  name: 'restart',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { names, writer } = await createClusterWithWriter(trial, 'etcd', { size: 3 });
    const before = uidsOf(await memberPods(trial, 'etcd'));
    await applyCluster(trial, 'etcd', { size: 3, maintenance, etcd: { snapshotCount: 20_000 } });
    const held = await waitForPlan(trial, 'etcd', 'WaitingForWindow');
    const is = ['Ready', 'UpToDate'].map((type) => conditionOf(held, type)?.status).join();
    assertInvariant(is === 'True,False' && held.status?.plan?.untilTime !== undefined, `Ready,UpToDate is ${is}`);
    await ask(trial, 'held', false);
    await said(trial, 'held', (message) => message.includes('0 of 3') && message.includes('T23:00:00Z'));
    assertInvariant(
      uidsOf(await memberPods(trial, 'etcd')).join() === before.join(),
      'restarted outside of the windows',
    );
    await trial.api.delete(etcdOperations, { namespace: trial.namespace, name: 'held' });
    await restarted(trial, 'urgent', true);

    await checkSameMembers(trial, 'etcd', names);
    const { status } = await getCluster(trial, 'etcd');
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
  lane: 'calm',
  run: async (trial) => {
    const { names: before, writer } = await createClusterWithWriter(trial, 'etcd', { size: 1 });
    await restarted(trial, 'now', false);
    const after = await checkMembers(trial, 'etcd', { size: 1 });
    assertInvariant(after.join() !== before.join(), 'the only member was restarted');
    await expectServedThroughout(writer, 1);
  },
};

/** Asks for it, and waits until it is done: every Pod is new then. */
async function restarted(trial: ScenarioRun, name: string, ignoreWindow: boolean): Promise<void> {
  const before = await memberPods(trial, 'etcd');
  const startedAt = performance.now();
  await ask(trial, name, ignoreWindow);
  await until(`operation ${name} to be done`, async () => {
    const { status } = await trial.api.get(etcdOperations, { namespace: trial.namespace, name });
    return status?.result === 'Succeeded' ? { is: true } : { seen: status?.message ?? 'no status yet' };
  });
  trial.logProgress(`operation ${name} took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  // Of a member that was replaced the Pod may be ending still.
  await waitUntilSettled(trial, 'etcd');
  await expectPodsRecreated(trial, 'etcd', before);
}

async function ask(trial: ScenarioRun, name: string, ignoreWindow: boolean): Promise<void> {
  const metadata = { name, namespace: trial.namespace };
  const spec = { clusterName: 'etcd', type: 'Restart', ignoreWindow } as const;
  await trial.api.create(etcdOperations, { metadata, spec });
}

async function said(trial: ScenarioRun, name: string, isIt: (message: string) => boolean): Promise<void> {
  const message = await until(`operation ${name} to say what it waits for`, async () => {
    const { status } = await trial.api.get(etcdOperations, { namespace: trial.namespace, name });
    const seen = status?.message ?? '';
    return isIt(seen) ? { is: seen } : { seen };
  });
  trial.logProgress(message);
}
