// The data of members is damaged for real, under a writer: while they run, and at a restart. Most voters decide, and
// the others are replaced.
import { checkMembers } from '../../support/e2e/check.ts';
import {
  compactUntil,
  corruptValue,
  expectOriginalValue,
  expectReplaced,
  isMember,
  putValue,
} from '../../support/e2e/damage.ts';
import { followerOf, leaderOf } from '../../support/e2e/etcd.ts';
import { getCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdOperations } from '../../support/e2e/kinds.ts';
import { deletePods, memberPods, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import type { Writer } from '../../support/e2e/writer.ts';

type Who = (run: ScenarioRun, cluster: string) => Promise<MemberPod>;

const whileRunning = (name: string, level: Scenario['level'], who: Who): Scenario => ({
  name,
  level,
  group: 'namespace',
  onlyLocal: true,
  causes: { replacements: 1 },
  run: async (run) => {
    const writer = await begin(run);
    const victim = await who(run, 'etcd');
    await corruptValue(run, victim);
    const startedAt = performance.now();
    await compactUntil(run, `${victim.metadata.name} to be found`, async () => (await planOf(run)) !== 'Settled');
    const foundAt = performance.now();
    await expectReplaced(run, victim);
    const seconds = (from: number, to: number) => ((to - from) / 1000).toFixed(1);
    run.logProgress(
      `found after ${seconds(startedAt, foundAt)} s, healed ${seconds(foundAt, performance.now())} s later`,
    );
    await expectServedThroughout(writer, 3);
  },
});

export const corrupt: readonly Scenario[] = [
  whileRunning('corrupt-leader', 'smoke', leaderOf),
  whileRunning('corrupt-follower', 'full', followerOf),
  {
    name: 'corrupt-at-boot',
    level: 'full',
    group: 'namespace',
    onlyLocal: true,
    run: async (run) => {
      const writer = await begin(run);
      const victim = await followerOf(run, 'etcd');
      await corruptValue(run, victim);
      await deletePods(run, [victim]);
      await compactUntil(run, `${victim.metadata.name} to leave`, async () => !(await isMember(run, victim)));
      await expectReplaced(run, victim);
      await expectServedThroughout(writer, 3);
    },
  },
  {
    name: 'corrupt-two-of-three',
    level: 'full',
    group: 'namespace',
    onlyLocal: true,
    causes: { stalls: ['Corrupt'] },
    run: async (run) => {
      const writer = await begin(run);
      const [right, ...wrong] = await memberPods(run, 'etcd');
      assertInvariant(right !== undefined && wrong.length === 2, 'there are not three Pods');
      for (const [index, pod] of wrong.entries()) await corruptValue(run, pod, index);
      await compactUntil(run, 'no majority to be found', async () => (await planOf(run)) === 'Corrupt');
      const { plan, integrity } = (await waitForPlan(run, 'etcd', 'Corrupt')).status ?? {};
      assertInvariant(new Set(integrity?.members?.map(({ hash }) => hash)).size === 3, JSON.stringify(integrity));
      run.logProgress(plan?.action ?? '');
      for (const pod of wrong) await replace(run, pod);
      await waitUntilSettled(run, 'etcd');
      const names = wrong.map(({ metadata }) => metadata.name);
      const now = await checkMembers(run, 'etcd', { size: 3, kept: names });
      assertInvariant(now.includes(right.metadata.name), `${right.metadata.name} is no member any more`);
      await expectOriginalValue(run);
      await expectServedThroughout(writer, 3);
    },
  },
];

/** The value is in a page that etcd does not write again. */
async function begin(run: ScenarioRun): Promise<Writer> {
  const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
  await putValue(run, names[0] ?? '');
  await writer.waitForWrites(400);
  return writer;
}

const planOf = async (run: ScenarioRun): Promise<string | undefined> =>
  (await getCluster(run, 'etcd')).status?.plan?.reason;

/** As the status says. */
async function replace(run: ScenarioRun, { metadata: { name } }: MemberPod): Promise<void> {
  const clusterID = (await getCluster(run, 'etcd')).status?.clusterID ?? '';
  const spec = { clusterName: 'etcd', type: 'ReplaceMember', clusterID, member: name, ignoreWindow: false } as const;
  await run.api.create(etcdOperations, { metadata: { name: `replace-${name}`, namespace: run.namespace }, spec });
}
