// A changed spec reaches three members, or five, one at a time, under a writer, and labels without a restart. A missing
// image stops no member. A single member is changed without an outage.
import { checkMembers, checkSameMembers } from '../../support/e2e/check.ts';
import {
  applyCluster,
  getCluster,
  waitForPlan,
  waitUntilSettled,
  untilCluster,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  remainingPods,
  expectPodsRecreated,
  memberPods,
  uidsOf,
  watchMaxUnavailable,
  type MemberPod,
} from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

export const changeOfThree: Scenario = {
  name: 'change',
  level: 'core',
  group: 'namespace',
  causes: { stalls: ['RolloutStalled'], unstartablePods: true },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const before = await memberPods(run, 'etcd');

    await applyCluster(run, 'etcd', { size: 3, pod: { labels: { team: 'shop' } } });
    await labelled(run, 'shop');
    await applyCluster(run, 'etcd', { size: 3 });
    await labelled(run, undefined);
    await applyCluster(run, 'etcd', { size: 3, etcd: { snapshotCount: 20_000 }, rollout: { paused: true } });
    await waitForPlan(run, 'etcd', 'RolloutPaused');
    assertInvariant(
      uidsOf(await memberPods(run, 'etcd')).join() === uidsOf(before).join(),
      'restarted though it is paused',
    );
    const startedAt = performance.now();
    await changed(run, { etcd: { snapshotCount: 20_000 } });
    run.logProgress(`the change took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
    await expectPodsRecreated(run, 'etcd', before);
    await leaderLast(run);

    await changeToMissingImage(run);
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

/** One at a time, without a word of the operator; the leader last. */
export const changeOfFive: Scenario = {
  name: 'change-of-five',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 5 });
    const before = await memberPods(run, 'etcd');
    const mostAway = watchMaxUnavailable(run, 'etcd', 5);
    await applyCluster(run, 'etcd', { size: 5, integrity: { checkInterval: '4h' } });
    await waitUntilSettled(run, 'etcd');
    const away = await mostAway();
    assertInvariant(away === 1, `${away} members were away at once`);
    await expectPodsRecreated(run, 'etcd', before);
    await leaderLast(run);
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 5);
  },
};

async function leaderLast(run: ScenarioRun): Promise<void> {
  const last = [...(await memberPods(run, 'etcd'))].sort((a, b) => born(a) - born(b)).at(-1)?.metadata.name;
  const { status } = await getCluster(run, 'etcd');
  const handedOver = status?.history?.find(
    ({ reason, message }) => reason === 'MovingLeader' && message.includes('restart'),
  )?.message;
  // On a busy machine an election may have come before.
  const isLast = handedOver === undefined || /etcd-\w+/.exec(handedOver)?.[0] === last;
  assertInvariant(isLast, `${last} was restarted last: ${handedOver}`);
  run.logProgress(handedOver ?? 'the leader had changed before');
}

async function labelled(run: ScenarioRun, team: string | undefined): Promise<void> {
  await until(`all Pods to have the label ${team}`, async () => {
    const found = (await memberPods(run, 'etcd')).map(({ metadata }) => metadata.labels?.['team']);
    return found.every((label) => label === team) ? { is: true } : { seen: found.join() };
  });
}

const born = ({ metadata }: { metadata: { creationTimestamp?: string | undefined } }): number =>
  Date.parse(metadata.creationTimestamp ?? '');

async function changed(run: ScenarioRun, spec: ClusterSpecInput): Promise<void> {
  await applyCluster(run, 'etcd', { size: 3, ...spec });
  await waitUntilSettled(run, 'etcd');
}

/** An image is tried before a member is stopped for it. The rollout heals by itself when the edit is taken back. */
async function changeToMissingImage(run: ScenarioRun): Promise<void> {
  const before = await memberPods(run, 'etcd');
  await applyCluster(run, 'etcd', { size: 3, image: { repository: 'example.invalid/etcd' } });
  await waitForPlan(run, 'etcd', 'RolloutStalled');
  await expectRolloutStopped(run, before, { words: 'cannot be pulled', left: 3 });
}

/** Waits for these words in the plan, and then takes the edit back. `left` of the Pods `before` are kept, and serve. */
export async function expectRolloutStopped(
  run: ScenarioRun,
  before: readonly MemberPod[],
  { words, left }: { words: string; left: number },
): Promise<void> {
  // A kubelet first tells that the old container has ended.
  const status = await untilCluster(run, 'etcd', `to say "${words}"`, ({ status: seen }) => {
    const message = seen?.plan?.message ?? '';
    return message.includes(words) ? { is: seen } : { seen: message };
  });
  const same = await remainingPods(run, 'etcd', before);
  assertInvariant(same.length === left && status?.readyMembers === left, `${same.length} Pods are as they were`);
  await changed(run, {});
}

export const changeOfOne: Scenario = {
  name: 'change-of-one',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { names: before, writer } = await createClusterWithWriter(run, 'etcd', { size: 1 });
    await applyCluster(run, 'etcd', { size: 1, etcd: { snapshotCount: 20_000 } });
    await waitUntilSettled(run, 'etcd');
    const after = await checkMembers(run, 'etcd', { size: 1 });
    assertInvariant(after.join() !== before.join(), 'the only member was restarted');
    const { status } = await getCluster(run, 'etcd');
    assertInvariant(
      status?.rollout === undefined,
      `the status still tells of a rollout: ${JSON.stringify(status?.rollout)}`,
    );
    await expectServedThroughout(writer, 1);
  },
};
