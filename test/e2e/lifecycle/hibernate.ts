// Size 0: no member runs, every claim stays. Woken at the same size it is the same members; at another size those come
// back first and others join or leave then. What was acknowledged before is there after.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, conditionOf, getCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberClaims, memberPods, namesOf, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const hibernate: Scenario = {
  name: 'hibernate',
  level: 'extended',
  group: 'namespace',
  run: (run) => sleepAndWake(run, 'same', { before: 3, after: 3 }),
};

export const hibernateAndResize: Scenario = {
  name: 'hibernate-and-resize',
  level: 'full',
  group: 'namespace',
  run: (run) =>
    Promise.all([
      sleepAndWake(run, 'larger', { before: 1, after: 3 }),
      sleepAndWake(run, 'smaller', { before: 3, after: 1 }),
    ]).then(() => undefined),
};

async function sleepAndWake(run: ScenarioRun, name: string, { before, after }: { before: number; after: number }) {
  await applyCluster(run, name, { size: before });
  const { status } = await waitUntilSettled(run, name);
  const writer = await startWriter(run, name);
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
