// What becomes of the data of a deleted cluster, and of a new one of its name: kept and taken over, kept and left
// alone, deleted. The fourth, kept and asked about, is delete.ts. However it is deleted, claims go only where the spec
// says so.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, deleteCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberClaims, memberPods, namesOf, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const retention: Scenario = {
  name: 'retention',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    await Promise.all([adopted(run), ignored(run), deleted(run), inForeground(run)]);
  },
};

/** The same members, under an object that is new. */
async function adopted(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'adopted', { size: 3 });
  const before = await waitUntilSettled(run, 'adopted');
  const names = namesOf(await memberPods(run, 'adopted'));
  const writer = await startWriter(run, 'adopted');
  await writer.waitForWrites(100);
  await deleteCluster(run, 'adopted');
  await podsGone(run, 'adopted');
  await applyCluster(run, 'adopted', { size: 3, bootstrap: { retainedClaims: 'Adopt' } });
  const after = await waitUntilSettled(run, 'adopted');
  const now = await checkMembers(run, 'adopted', { size: 3 });
  assertInvariant(
    now.join() === names.join(),
    `the members ${names.join()} were to be adopted, there are ${now.join()}`,
  );
  assertInvariant(after.status?.clusterID === before.status?.clusterID, 'what was adopted is another etcd cluster');
  await writer.waitForWrites(50);
  await writer.verify(3);
}

/** An empty cluster beside the claims of the old one. */
async function ignored(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'ignored', { size: 1 });
  const before = await waitUntilSettled(run, 'ignored');
  const kept = namesOf(await memberClaims(run, 'ignored'));
  await deleteCluster(run, 'ignored');
  await applyCluster(run, 'ignored', { size: 1, bootstrap: { retainedClaims: 'Ignore' } });
  await waitUntilSettled(run, 'ignored');
  const now = await checkMembers(run, 'ignored', { size: 1, kept });
  assertInvariant(!kept.some((name) => now.includes(name)), `the name ${kept.join()} was used again`);
  const { status } = await getCluster(run, 'ignored');
  assertInvariant(status?.clusterID !== before.status?.clusterID, 'the new cluster has the ID of the old one');
}

/** Only here does the data go. */
async function deleted(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'deleted', { size: 3, storage: { retention: { whenDeleted: 'Delete' } } });
  await waitUntilSettled(run, 'deleted');
  await deleteCluster(run, 'deleted');
  await until('the claims and Pods of deleted to be gone', async () => {
    const left = [...(await memberClaims(run, 'deleted')), ...(await memberPods(run, 'deleted'))];
    return left.length === 0 ? { is: true } : { seen: namesOf(left).join() };
  });
}

/** As Argo CD prunes: the object goes last, after all that it owns. A claim is owned by nobody. */
async function inForeground(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'foreground', { size: 1 });
  await waitUntilSettled(run, 'foreground');
  const kept = uidsOf(await memberClaims(run, 'foreground'));
  await deleteCluster(run, 'foreground', 'Foreground');
  await podsGone(run, 'foreground');
  await expectStays('the claims', 3, async () => {
    const now = uidsOf(await memberClaims(run, 'foreground'));
    return kept.length === 1 && now.join() === kept.join() ? { is: true } : { seen: `claims ${now.join()}` };
  });
}

async function podsGone(run: ScenarioRun, cluster: string): Promise<void> {
  await until(`the Pods of ${cluster} to be gone`, async () => {
    const left = await memberPods(run, cluster);
    return left.length === 0 ? { is: true } : { seen: namesOf(left).join() };
  });
}
