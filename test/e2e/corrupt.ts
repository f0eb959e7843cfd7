// The data of members is damaged for real, under a writer: while they run, and at a restart. Most voters decide, and the others are replaced.
import { checkMembers } from '../support/e2e/check.ts';
import { compactUntil, corruptValue, expectOriginalValue, putValue } from '../support/e2e/damage.ts';
import { followerOf, leaderOf } from '../support/e2e/etcd.ts';
import { getCluster, waitForPlan, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdOperations } from '../support/e2e/kinds.ts';
import { deletePods, memberPods, type MemberPod } from '../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';
import type { Writer } from '../support/e2e/writer.ts';

type Who = (trial: ScenarioRun, cluster: string) => Promise<MemberPod>;

const whileRunning = (name: string, level: Scenario['level'], who: Who): Scenario => ({
  name,
  level,
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    const writer = await begin(trial);
    const victim = await who(trial, 'etcd');
    await corruptValue(trial, victim);
    const startedAt = performance.now();
    await compactUntil(trial, `${victim.metadata.name} to be found`, async () => (await planOf(trial)) !== 'Settled');
    const foundAt = performance.now();
    await replaced(trial, victim);
    const seconds = (from: number, to: number) => ((to - from) / 1000).toFixed(1);
    trial.logProgress(
      `found after ${seconds(startedAt, foundAt)} s, healed ${seconds(foundAt, performance.now())} s later`,
    );
    await expectServedThroughout(writer, 3);
  },
});

export const corrupt: readonly Scenario[] = [
  whileRunning('corrupt-leader', 'core', leaderOf),
  whileRunning('corrupt-follower', 'full', followerOf),
  {
    name: 'corrupt-at-boot',
    level: 'full',
    lane: 'calm',
    onlyLocal: true,
    run: async (trial) => {
      const writer = await begin(trial);
      const victim = await followerOf(trial, 'etcd');
      await corruptValue(trial, victim);
      await deletePods(trial, [victim]);
      await compactUntil(trial, `${victim.metadata.name} to leave`, async () => !(await isMember(trial, victim)));
      await replaced(trial, victim);
      await expectServedThroughout(writer, 3);
    },
  },
  {
    name: 'corrupt-two-of-three',
    level: 'full',
    lane: 'calm',
    onlyLocal: true,
    run: async (trial) => {
      const writer = await begin(trial);
      const [right, ...wrong] = await memberPods(trial, 'etcd');
      assertInvariant(right !== undefined && wrong.length === 2, 'there are not three Pods');
      for (const [index, pod] of wrong.entries()) await corruptValue(trial, pod, index);
      await compactUntil(trial, 'no majority to be found', async () => (await planOf(trial)) === 'Corrupt');
      const { plan, integrity } = (await waitForPlan(trial, 'etcd', 'Corrupt')).status ?? {};
      assertInvariant(new Set(integrity?.members?.map(({ hash }) => hash)).size === 3, JSON.stringify(integrity));
      trial.logProgress(plan?.action ?? '');
      for (const pod of wrong) await replace(trial, pod);
      await waitUntilSettled(trial, 'etcd');
      const names = wrong.map(({ metadata }) => metadata.name);
      const now = await checkMembers(trial, 'etcd', { size: 3, kept: names });
      assertInvariant(now.includes(right.metadata.name), `${right.metadata.name} is no member any more`);
      await expectOriginalValue(trial);
      await expectServedThroughout(writer, 3);
    },
  },
];

/** The value is in a page that etcd does not write again. */
async function begin(trial: ScenarioRun): Promise<Writer> {
  const { names, writer } = await createClusterWithWriter(trial, 'etcd', { size: 3 });
  await putValue(trial, names[0] ?? '');
  await writer.waitForWrites(400);
  return writer;
}

const planOf = async (trial: ScenarioRun): Promise<string | undefined> =>
  (await getCluster(trial, 'etcd')).status?.plan?.reason;

const isMember = async (trial: ScenarioRun, { metadata: { name } }: MemberPod): Promise<boolean> =>
  (await getCluster(trial, 'etcd')).status?.members?.some((one) => one.name === name && one.role === 'voter') === true;

async function replaced(trial: ScenarioRun, victim: MemberPod): Promise<void> {
  const { name } = victim.metadata;
  await until(`${name} to leave`, async () => ((await isMember(trial, victim)) ? { seen: 'a member' } : { is: true }));
  const { status } = await waitUntilSettled(trial, 'etcd');
  assertInvariant(
    status?.integrity?.keptPVCs?.join() === name,
    `the status names ${JSON.stringify(status?.integrity)}`,
  );
  const now = await checkMembers(trial, 'etcd', { size: 3, kept: [name] });
  assertInvariant(!now.includes(name), `${name} is a member again`);
  await expectOriginalValue(trial);
}

/** As the status says. */
async function replace(trial: ScenarioRun, { metadata: { name } }: MemberPod): Promise<void> {
  const clusterID = (await getCluster(trial, 'etcd')).status?.clusterID ?? '';
  const spec = { clusterName: 'etcd', type: 'ReplaceMember', clusterID, member: name, ignoreWindow: false } as const;
  await trial.api.create(etcdOperations, { metadata: { name: `replace-${name}`, namespace: trial.namespace }, spec });
}
