// Starts at which etcd's own check compares nothing, or stops the wrong member. The operator finds the damage.
import type { Minor } from '../../../src/etcd/versions.ts';
import { metricValue } from '../../../src/values/prometheus.ts';
import { corruptValue, expectNeverReady, expectReplaced, putValue } from '../../support/e2e/damage.ts';
import { compact, followerOf, leaderOf, put, statusOf } from '../../support/e2e/etcd.ts';
import { applyCluster, waitForPlan, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { containerSignaller } from '../../support/e2e/histories.ts';
import { etcdClusters } from '../../support/e2e/kinds.ts';
import { deletePods, memberPods, namesOf, waitUntilPodsGone, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { v34, v35, v36, v37 } from '../../support/e2e/version-changes.ts';

const local = { group: 'namespace', onlyLocal: true } as const;

const quiet: Scenario = {
  ...local,
  name: 'boot-check-quiet',
  level: 'smoke',
  causes: { replacements: 1 },
  run: async (run) => {
    await createCompacted(run);
    const victim = await followerOf(run, 'etcd');
    await corruptValue(run, victim);
    await deletePods(run, [victim]);
    await expectReplacedUnused(run, victim);
  },
};

const compactedMeanwhile: Scenario = {
  ...local,
  name: 'boot-check-compacted-meanwhile',
  level: 'full',
  run: async (run) => {
    const leader = await createCompacted(run);
    const victim = await followerOf(run, 'etcd');
    await writeKeys(run, leader, 5);
    await setPaused(run, true);
    await waitForPlan(run, 'etcd', 'Paused');
    await corruptValue(run, victim);
    await deletePods(run, [victim]);
    await waitUntilPodsGone(run, 'etcd', [victim]);
    await writeKeys(run, leader, 5);
    await compactAtHead(run, leader);
    await writeKeys(run, leader, 5);
    await setPaused(run, false);
    await expectReplacedUnused(run, victim);
  },
};

/** etcd's check stops a healthy member, because a running peer is damaged. */
const besideDamaged: Scenario = {
  ...local,
  name: 'boot-check-beside-damaged',
  level: 'full',
  causes: { stalls: ['Corrupt'] },
  run: async (run) => {
    await writeKeys(run, await createCompacted(run), 5);
    const victim = await leaderOf(run, 'etcd');
    await corruptValue(run, victim);
    await deletePods(run, [await followerOf(run, 'etcd')]);
    await expectReplaced(run, victim);
  },
};

/** Above 64 MiB: a healthy restart, a damaged follower in a new Pod, and a damaged leader that the kubelet restarts. */
const large = (minor: Minor, version: string): Scenario => ({
  ...local,
  name: `boot-check-large-${minor.replace('.', '-')}`,
  level: 'full',
  builds: [`etcd-${minor}`],
  weight: 2,
  run: async (run) => {
    await writeKeys(run, await createCompacted(run, { version }, 1_000_000), 10);
    const healthy = await leaderOf(run, 'etcd');
    await deletePods(run, [healthy]);
    await waitUntilPodsGone(run, 'etcd', [healthy]);
    const { status } = await waitUntilSettled(run, 'etcd');
    assertInvariant(status?.integrity?.comparedTime !== undefined, 'the start was not compared');
    const fullHashes = await countFullHashes(run);
    assertInvariant(minor === '3.4' || fullHashes === 0, `the restart has caused ${fullHashes} full hashes`);

    const follower = await followerOf(run, 'etcd');
    await corruptValue(run, follower);
    await deletePods(run, [follower]);
    await expectReplacedUnused(run, follower);

    const leader = await leaderOf(run, 'etcd');
    await compactAtHead(run, leader.metadata.name);
    const signal = await containerSignaller(run, leader.metadata.name, 'etcd');
    await corruptValue(run, leader);
    signal('SIGKILL');
    await expectReplaced(run, leader, [follower]);
  },
});

export const bootCheck: readonly Scenario[] = [
  quiet,
  compactedMeanwhile,
  besideDamaged,
  large('3.4', v34),
  large('3.5', v35),
  large('3.6', v36),
  large('3.7', v37),
];

/** Creates three members with the test value and 70 more, compacted at the head. Resolves to the leader's name. */
async function createCompacted(run: ScenarioRun, spec: ClusterSpecInput = {}, valueBytes = 200): Promise<string> {
  await applyCluster(run, 'etcd', { ...spec, size: 3 });
  await waitUntilSettled(run, 'etcd');
  const { name } = (await leaderOf(run, 'etcd')).metadata;
  await putValue(run, name);
  await writeKeys(run, name, 70, valueBytes);
  await compactAtHead(run, name);
  return name;
}

async function writeKeys(run: ScenarioRun, member: string, count: number, bytes = 1): Promise<void> {
  for (let index = 0; index < count; index += 1) await put(run, member, `key-${bytes}-${index}`, 'x'.repeat(bytes));
}

const compactAtHead = async (run: ScenarioRun, member: string): Promise<void> =>
  compact(run, member, (await statusOf(run, member)).revision);

const setPaused = ({ api, namespace }: ScenarioRun, paused: boolean) =>
  api.patch(etcdClusters, { namespace, name: 'etcd' }, { spec: { paused } });

/** Asserts that the member is replaced, and that its new Pod is never Ready. */
const expectReplacedUnused = (run: ScenarioRun, victim: MemberPod): Promise<void> =>
  expectNeverReady(run, victim, expectReplaced(run, victim));

/** How often the running members have read all their data for HashKV. */
async function countFullHashes(run: ScenarioRun): Promise<number> {
  let count = 0;
  for (const name of namesOf(await memberPods(run, 'etcd'))) {
    const page = await run.api.raw('GET', `/api/v1/namespaces/${run.namespace}/pods/${name}:2381/proxy/metrics`);
    count += metricValue(page, 'etcd_mvcc_hash_rev_duration_seconds_count') ?? NaN;
  }
  return count;
}
