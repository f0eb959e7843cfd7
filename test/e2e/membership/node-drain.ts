// All nodes are drained in turn, under a writer, each as soon as the last is back; also while the cluster grows. The
// budget keeps quorum. A single voter, which no budget guards, is moved as soon as its node is cordoned.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { drain, nodeNames, setCordoned } from '../../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { expectNoOutage, startWriter } from '../../support/e2e/writer.ts';

export const drained: Scenario = {
  name: 'drain',
  level: 'extended',
  group: 'nodes',
  causes: { stalls: ['WaitingForNode', 'NewMemberStuck'] },
  run: async (run) => {
    await Promise.all([applyCluster(run, 'single', { size: 1 }), applyCluster(run, 'etcd', { size: 3 })]);
    await waitUntilSettled(run, 'etcd');
    await moved(run);
    const writer = await startWriter(run, 'etcd');
    for (const node of await nodeNames(run)) await drainAndBack(run, node);
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 3 });
    await expectServedThroughout(writer, 3);
  },
};

export const drainedAmidGrowth: Scenario = {
  name: 'drain-amid-growth',
  level: 'full',
  group: 'nodes',
  causes: { stalls: ['WaitingForNode', 'NewMemberStuck'] },
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const [first = '', ...others] = await nodeNames(run);
    await applyCluster(run, 'etcd', { size: 5 });
    await drainAndBack(run, first);
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 5 });
    for (const node of [...others, first]) await drainAndBack(run, node);
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 5 });
    await expectServedThroughout(writer, 5);
  },
};

async function drainAndBack(run: ScenarioRun, node: string): Promise<void> {
  await drain(run, node);
  await setCordoned(run, false, node);
}

async function moved(run: ScenarioRun): Promise<void> {
  await waitUntilSettled(run, 'single');
  const writer = await startWriter(run, 'single');
  const [before] = await memberPods(run, 'single');
  const node = before?.spec?.nodeName;
  assertInvariant(before !== undefined && node !== undefined, 'the single member is on no node');
  run.atEnd(() => setCordoned(run, false, node));
  await setCordoned(run, true, node);
  await until(`${before.metadata.name} to be replaced`, async () => {
    const names = (await memberPods(run, 'single')).map(({ metadata }) => metadata.name);
    return names.length > 0 && !names.includes(before.metadata.name) ? { is: true } : { seen: names.join() };
  });
  await waitUntilSettled(run, 'single');
  await checkMembers(run, 'single', { size: 1 });
  const [after] = await memberPods(run, 'single');
  assertInvariant(after?.spec?.nodeName !== node, `it is on ${node} again, which is cordoned`);
  await setCordoned(run, false, node);
  expectNoOutage(await writer.verify(1));
}
