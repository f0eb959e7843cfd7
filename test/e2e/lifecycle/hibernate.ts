// A pause, and size 0. While a cluster is paused, nothing is done. At size 0 no member runs, and every claim stays.
// Woken at the same size it has the same members. At another size those come back first, and others then join or leave.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, conditionOf, getCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, memberClaims, memberPods, namesOf, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const hibernate: Scenario = {
  name: 'hibernate',
  level: 'extended',
  group: 'namespace',
  run: async (run) => {
    await createWithPauses(run);
    await sleepAndWake(run, 'etcd', { before: 3, after: 3 });
    await sleepAndWake(run, 'etcd', { before: 3, after: 1 });
    await sleepAndWake(run, 'etcd', { before: 1, after: 3 });
  },
};

/** Pauses before the first member, and with a member that runs. Ends with three members. */
async function createWithPauses(run: ScenarioRun): Promise<void> {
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
}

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

async function sleepAndWake(run: ScenarioRun, name: string, { before, after }: { before: number; after: number }) {
  const { status } = await getCluster(run, name);
  const writer = await startWriter(run, name, { name: `writer-${before}-to-${after}` });
  await writer.waitForWrites(100);
  const claims = uidsOf(await memberClaims(run, name));
  const names = namesOf(await memberPods(run, name));

  await applyCluster(run, name, { size: 0 });
  await asleep(run, name, claims);

  await applyCluster(run, name, { size: after });
  await waitUntilSettled(run, name);
  const now = await checkMembers(run, name, { size: after });
  const stayed = names.filter((one) => now.includes(one)).length;
  assertInvariant(stayed === Math.min(before, after), `of ${names.join()} only ${stayed} are among ${now.join()}`);
  const woken = await getCluster(run, name);
  assertInvariant(woken.status?.clusterID === status?.clusterID, `${name} woke as another etcd cluster`);
  await writer.waitForWrites(50);
  await writer.verify(after);
}

async function asleep(run: ScenarioRun, name: string, claims: readonly string[]): Promise<void> {
  const { status } = await waitForPlan(run, name, 'Hibernated');
  const said = ['Ready', 'Available', 'Stalled'].map((type) => conditionOf({ status }, type)?.status);
  assertInvariant(said.join() === 'True,False,False', `hibernated: Ready, Available, Stalled are ${said.join()}`);
  await until(`the Pods of ${name} to be gone`, async () => {
    const left = await memberPods(run, name);
    return left.length === 0 ? { is: true } : { seen: namesOf(left).join() };
  });
  const kept = uidsOf(await memberClaims(run, name));
  assertInvariant(kept.join() === claims.join(), `asleep, ${name} has other claims than before`);
}
