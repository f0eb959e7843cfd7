// Every kind of replacement keeps one member on each node: the member that leaves does not count against its successor.
import { checkMembers } from '../../support/e2e/check.ts';
import {
  applyCluster,
  waitUntilSettled,
  waitUntilUnlisted,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import { fillNode } from '../../support/e2e/nodes.ts';
import {
  documentedConstraints,
  expectPlacement,
  expectSurvivesNodeOff,
  onSafeNode,
  replaceMemberOn,
  useUnevenNodesWithoutZones,
} from '../../support/e2e/placement.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { loseVolume } from '../../support/e2e/volumes.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const placementReplacements: Scenario = {
  name: 'placement-replacements',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await useUnevenNodesWithoutZones(run);
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, onSafeNode);
    await expectPlacement(run, '1/1/1');
    for (let count = 0; count < 10; count += 1) {
      await replaceMemberOn(run, `node${(count % 3) + 1}`);
      await expectPlacement(run, '1/1/1');
    }
    await loseVolumeOn(run, 'node2');
    await replaceAllBySpec(run, { storage: { storageClassName: 'zonal', updatePolicy: 'Replace' } });
    await expectSurvivesNodeOff(run, writer);
  },
};

/** With the required constraints of the docs, and no spare node or zone. */
export const placementRequired: Scenario = {
  name: 'placement-required',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await Promise.all(['node1', 'node2'].map((node) => fillNode(run, node, 0.4)));
    const pod = { topologySpreadConstraints: await documentedConstraints() };
    const inMemory = { size: 3, pod, storage: { medium: 'Memory' } } as const;
    await applyCluster(run, 'etcd', inMemory);
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd', onSafeNode);
    await expectPlacement(run, '1/1/1');
    await replaceAllBySpec(run, { ...inMemory, etcd: { snapshotCount: 20_000 } });
    await replaceAllBySpec(run, { pod, storage: { medium: 'Disk', updatePolicy: 'Replace' } });
    for (const node of ['node1', 'node2', 'node3']) {
      await replaceMemberOn(run, node);
      await expectPlacement(run, '1/1/1');
    }
    await loseVolumeOn(run, 'node2');
    await expectSurvivesNodeOff(run, writer);
  },
};

async function loseVolumeOn(run: ScenarioRun, node: string): Promise<void> {
  const pod = (await memberPods(run, 'etcd')).find(({ spec }) => spec?.nodeName === node);
  assertInvariant(pod !== undefined, `no member is on ${node}`);
  await loseVolume(run, pod);
  await waitUntilUnlisted(run, 'etcd', pod.metadata.name);
  await waitUntilSettled(run, 'etcd');
  await checkMembers(run, 'etcd', { size: 3 });
  await expectPlacement(run, '1/1/1');
}

/** Applies a spec that needs three new members, and expects each on its own node. */
async function replaceAllBySpec(run: ScenarioRun, spec: ClusterSpecInput): Promise<void> {
  const before = namesOf(await memberPods(run, 'etcd'));
  await applyCluster(run, 'etcd', { size: 3, ...spec });
  await waitUntilSettled(run, 'etcd');
  const now = await checkMembers(run, 'etcd', { size: 3, inMemory: spec.storage?.medium === 'Memory' });
  assertInvariant(!now.some((name) => before.includes(name)), `of ${before.join()} some are still among ${now.join()}`);
  await expectPlacement(run, '1/1/1');
}
