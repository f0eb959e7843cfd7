// What people do with etcdctl. A member that was removed is replaced, and its claim is left to whoever removed it. A
// learner that was added and never started holds nothing but the one place that etcd has for learners: it is taken out
// after a while.
import { checkMembers } from '../../support/e2e/check.ts';
import { addLearnerByHand, leaderOf, listMembers, removeByHand, statusOf } from '../../support/e2e/etcd.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

/** TEST-NET-1: nobody is there. */
const strayURL = 'https://192.0.2.1:2380';

export const byHand: Scenario = {
  name: 'by-hand',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['ForeignMember'] },
  run: async (run) => {
    await Promise.all(['removed', 'added'].map((name) => applyCluster(run, name, { size: 3 })));
    await Promise.all([removed(run), added(run)]);
  },
};

async function removed(run: ScenarioRun): Promise<void> {
  await waitUntilSettled(run, 'removed');
  const writer = await startWriter(run, 'removed');
  const leader = (await leaderOf(run, 'removed')).metadata.name;
  const names = (await memberPods(run, 'removed')).map(({ metadata }) => metadata.name);
  const victim = names.find((name) => name !== leader);
  assertInvariant(victim !== undefined, 'there is only one member');
  const { id } = await statusOf(run, victim);
  // For 5 s after an election etcd lets nobody go.
  await until('etcd to remove the member', async () => ({ is: await removeByHand(run, leader, id) }));
  run.logProgress(`removed ${victim} by hand`);
  await until(`the Pod of ${victim} to be gone`, async () => {
    const left = (await memberPods(run, 'removed')).some(({ metadata }) => metadata.name === victim);
    return left ? { seen: 'it is still there' } : { is: true };
  });
  await waitUntilSettled(run, 'removed');
  const now = await checkMembers(run, 'removed', { size: 3, kept: [victim] });
  assertInvariant(!now.includes(victim), `${victim} was removed by hand and is a member again`);
  await expectServedThroughout(writer, 3);
}

async function added(run: ScenarioRun): Promise<void> {
  await waitUntilSettled(run, 'added');
  const leader = (await leaderOf(run, 'added')).metadata.name;
  // For 5 s after an election etcd lets nobody in.
  const stray = await until('etcd to add the learner', async () => ({
    is: await addLearnerByHand(run, leader, strayURL),
  }));
  const startedAt = performance.now();
  run.logProgress(`added a learner at ${strayURL} by hand`);
  await until('the stray learner to be taken out', async () => {
    const listed = await listMembers(run, leader);
    return listed.some(({ id }) => id === stray) ? { seen: 'it is still listed' } : { is: true };
  });
  run.logProgress(`taken out after ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  await waitUntilSettled(run, 'added');
  await checkMembers(run, 'added', { size: 3 });
}
