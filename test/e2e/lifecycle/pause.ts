// Paused: nothing is done and the status says so, before the first member and with members that run; then it goes on.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, conditionOf, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, memberClaims, memberPods } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';

export const paused: Scenario = {
  name: 'paused',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 1, paused: true });
    await saysPaused(run);
    await expectStays('the absence of members', 3, () => nothingThere(run));
    await applyCluster(run, 'etcd', { size: 1, paused: false });
    await waitUntilSettled(run, 'etcd');

    await applyCluster(run, 'etcd', { size: 3, paused: true });
    await saysPaused(run);
    await deletePods(run, await memberPods(run, 'etcd'));
    await until('the Pod to be gone', async () => podsAre(run, 0));
    await expectStays('the absence of Pods', 3, () => podsAre(run, 0));
    await applyCluster(run, 'etcd', { size: 3, paused: false });
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 3 });
  },
};

async function saysPaused(run: ScenarioRun): Promise<void> {
  const cluster = await waitForPlan(run, 'etcd', 'Paused');
  const reconciling = conditionOf(cluster, 'Reconciling')?.status;
  assertInvariant(reconciling === 'False', `it is paused and says Reconciling=${reconciling}`);
}

async function nothingThere(run: ScenarioRun) {
  const count = (await memberClaims(run, 'etcd')).length + (await memberPods(run, 'etcd')).length;
  return count === 0 ? { is: true } : { seen: `${count} claims and Pods` };
}

async function podsAre(run: ScenarioRun, wanted: number) {
  const { length } = await memberPods(run, 'etcd');
  return length === wanted ? { is: true } : { seen: `${length} Pods` };
}
