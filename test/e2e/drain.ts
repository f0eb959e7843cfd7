// All nodes are drained in turn, under a writer, each as soon as the last is back; also while the cluster grows. The budget keeps quorum.
// A single voter, which no budget guards, is moved as soon as its node is cordoned.
import { checkMembers } from '../support/e2e/check.ts';
import { applyCluster, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { memberPods } from '../support/e2e/members.ts';
import { drain, nodeNames, setCordoned } from '../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';
import { expectNoOutage, startWriter } from '../support/e2e/writer.ts';

export const drained: Scenario = {
  name: 'drain',
  level: 'core',
  lane: 'nodes',
  run: async (trial) => {
    await Promise.all([applyCluster(trial, 'single', { size: 1 }), applyCluster(trial, 'etcd', { size: 3 })]);
    await waitUntilSettled(trial, 'etcd');
    await moved(trial);
    const writer = await startWriter(trial, 'etcd');
    for (const node of await nodeNames(trial)) await drainAndBack(trial, node);
    await waitUntilSettled(trial, 'etcd');
    await checkMembers(trial, 'etcd', { size: 3 });
    await expectServedThroughout(writer, 3);
  },
};

export const drainedAmidGrowth: Scenario = {
  name: 'drain-amid-growth',
  level: 'full',
  lane: 'nodes',
  run: async (trial) => {
    const { writer } = await createClusterWithWriter(trial, 'etcd', { size: 3 });
    const [first = '', ...others] = await nodeNames(trial);
    await applyCluster(trial, 'etcd', { size: 5 });
    await drainAndBack(trial, first);
    await waitUntilSettled(trial, 'etcd');
    await checkMembers(trial, 'etcd', { size: 5 });
    for (const node of [...others, first]) await drainAndBack(trial, node);
    await waitUntilSettled(trial, 'etcd');
    await checkMembers(trial, 'etcd', { size: 5 });
    await expectServedThroughout(writer, 5);
  },
};

async function drainAndBack(trial: ScenarioRun, node: string): Promise<void> {
  await drain(trial, node);
  await setCordoned(trial, false, node);
}

async function moved(trial: ScenarioRun): Promise<void> {
  await waitUntilSettled(trial, 'single');
  const writer = await startWriter(trial, 'single');
  const [before] = await memberPods(trial, 'single');
  const node = before?.spec?.nodeName;
  assertInvariant(before !== undefined && node !== undefined, 'the single member is on no node');
  trial.atEnd(() => setCordoned(trial, false, node));
  await setCordoned(trial, true, node);
  await until(`${before.metadata.name} to be replaced`, async () => {
    const names = (await memberPods(trial, 'single')).map(({ metadata }) => metadata.name);
    return names.length > 0 && !names.includes(before.metadata.name) ? { is: true } : { seen: names.join() };
  });
  await waitUntilSettled(trial, 'single');
  await checkMembers(trial, 'single', { size: 1 });
  const [after] = await memberPods(trial, 'single');
  assertInvariant(after?.spec?.nodeName !== node, `it is on ${node} again, which is cordoned`);
  await setCordoned(trial, false, node);
  expectNoOutage(await writer.verify(1));
}
