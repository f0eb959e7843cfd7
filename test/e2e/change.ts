// A changed spec reaches three members, or five, one at a time, under a writer, and labels without a restart; changes that are wrong stop at the first member and are mended by
// changing the spec again; a single member is changed without an outage.
import { checkMembers, checkSameMembers } from '../support/e2e/check.ts';
import {
  applyCluster,
  getCluster,
  waitForPlan,
  waitUntilSettled,
  untilCluster,
  type ClusterSpecInput,
} from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { remainingPods, expectPodsRecreated, memberPods, uidsOf, watchMaxUnavailable } from '../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';

export const changeOfThree: Scenario = {
  name: 'change',
  level: 'core',
  lane: 'calm',
  run: async (trial) => {
    const { names, writer } = await createClusterWithWriter(trial, 'etcd', { size: 3 });
    const before = await memberPods(trial, 'etcd');

    await applyCluster(trial, 'etcd', { size: 3, pod: { labels: { team: 'shop' } } });
    await labelled(trial, 'shop');
    await applyCluster(trial, 'etcd', { size: 3 });
    await labelled(trial, undefined);
    await applyCluster(trial, 'etcd', { size: 3, etcd: { snapshotCount: 20_000 }, rollout: { paused: true } });
    await waitForPlan(trial, 'etcd', 'RolloutPaused');
    assertInvariant(
      uidsOf(await memberPods(trial, 'etcd')).join() === uidsOf(before).join(),
      'restarted though it is paused',
    );
    const startedAt = performance.now();
    await changed(trial, { etcd: { snapshotCount: 20_000 } });
    trial.logProgress(`the change took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
    await expectPodsRecreated(trial, 'etcd', before);
    await leaderLast(trial);

    // An image is tried before a member is stopped for it.
    await wrong(trial, { image: { repository: 'example.invalid/etcd' } }, { words: 'cannot be pulled', left: 3 });
    await checkSameMembers(trial, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

/** Each wrong spec stops at the first member, which is seen only when that member does not come back. */
export const changeThatFails: Scenario = {
  name: 'change-that-fails',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { names, writer } = await createClusterWithWriter(trial, 'etcd', { size: 3 });
    await wrong(
      trial,
      { etcd: { extraArgs: { 'no-such-flag': 'x' } } },
      { words: 'flag provided but not defined', left: 2 },
    );
    await wrong(trial, { resources: { requests: { cpu: '1000' } } }, { words: 'Insufficient cpu', left: 2 });
    await checkSameMembers(trial, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

/** One at a time, without a word of the operator; the leader last. */
export const changeOfFive: Scenario = {
  name: 'change-of-five',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { names, writer } = await createClusterWithWriter(trial, 'etcd', { size: 5 });
    const before = await memberPods(trial, 'etcd');
    const mostAway = watchMaxUnavailable(trial, 'etcd', 5);
    await applyCluster(trial, 'etcd', { size: 5, integrity: { checkInterval: '4h' } });
    await waitUntilSettled(trial, 'etcd');
    const away = await mostAway();
    assertInvariant(away === 1, `${away} members were away at once`);
    await expectPodsRecreated(trial, 'etcd', before);
    await leaderLast(trial);
    await checkSameMembers(trial, 'etcd', names);
    await expectServedThroughout(writer, 5);
  },
};

async function leaderLast(trial: ScenarioRun): Promise<void> {
  const last = [...(await memberPods(trial, 'etcd'))].sort((a, b) => born(a) - born(b)).at(-1)?.metadata.name;
  const { status } = await getCluster(trial, 'etcd');
  const handedOver = status?.history?.find(
    ({ reason, message }) => reason === 'MovingLeader' && message.includes('restart'),
  )?.message;
  // On a busy machine an election may have come before.
  const isLast = handedOver === undefined || /etcd-\w+/.exec(handedOver)?.[0] === last;
  assertInvariant(isLast, `${last} was restarted last: ${handedOver}`);
  trial.logProgress(handedOver ?? 'the leader had changed before');
}

async function labelled(trial: ScenarioRun, team: string | undefined): Promise<void> {
  await until(`all Pods to have the label ${team}`, async () => {
    const found = (await memberPods(trial, 'etcd')).map(({ metadata }) => metadata.labels?.['team']);
    return found.every((label) => label === team) ? { is: true } : { seen: found.join() };
  });
}

const born = ({ metadata }: { metadata: { creationTimestamp?: string | undefined } }): number =>
  Date.parse(metadata.creationTimestamp ?? '');

async function changed(trial: ScenarioRun, wish: ClusterSpecInput): Promise<void> {
  await applyCluster(trial, 'etcd', { size: 3, ...wish });
  await waitUntilSettled(trial, 'etcd');
}

/** It stops before the first member, or at it, in these words, and heals by itself when it is taken back. `left`: as they were, and serving. */
async function wrong(
  trial: ScenarioRun,
  wish: ClusterSpecInput,
  { words, left }: { words: string; left: number },
): Promise<void> {
  const before = await memberPods(trial, 'etcd');
  await applyCluster(trial, 'etcd', { size: 3, ...wish });
  await waitForPlan(trial, 'etcd', 'RolloutStalled');
  // A kubelet first tells that the old container has ended.
  const status = await untilCluster(trial, 'etcd', `to say "${words}"`, ({ status: seen }) => {
    const message = seen?.plan?.message ?? '';
    return message.includes(words) ? { is: seen } : { seen: message };
  });
  const same = await remainingPods(trial, 'etcd', before);
  assertInvariant(same.length === left && status?.readyMembers === left, `${same.length} Pods are as they were`);
  await changed(trial, {});
}

export const changeOfOne: Scenario = {
  name: 'change-of-one',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { names: before, writer } = await createClusterWithWriter(trial, 'etcd', { size: 1 });
    await applyCluster(trial, 'etcd', { size: 1, etcd: { snapshotCount: 20_000 } });
    await waitUntilSettled(trial, 'etcd');
    const after = await checkMembers(trial, 'etcd', { size: 1 });
    assertInvariant(after.join() !== before.join(), 'the only member was restarted');
    const { status } = await getCluster(trial, 'etcd');
    assertInvariant(
      status?.rollout === undefined,
      `the status still tells of a rollout: ${JSON.stringify(status?.rollout)}`,
    );
    await expectServedThroughout(writer, 1);
  },
};
