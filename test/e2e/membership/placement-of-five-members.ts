// Five members on three nodes survive the loss of a node only as 2/2/1: after growth, replacements, and a drain with
// rebalancing.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import {
  drainMembers,
  expectPlacement,
  expectSurvivesNodeOff,
  onSafeNode,
  replaceMemberOn,
  shortenRebalanceDelay,
  useUnevenNodesWithoutZones,
  waitForRebalance,
  zonalVolumes,
} from '../../support/e2e/placement.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const placementFive: Scenario = {
  name: 'placement-five',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await shortenRebalanceDelay(run);
    await useUnevenNodesWithoutZones(run);
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3, ...zonalVolumes }, onSafeNode);
    await applyCluster(run, 'etcd', { size: 5, ...zonalVolumes });
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 5 });
    await expectPlacement(run, '2/2/1');
    for (const node of ['node1', 'node2', 'node3']) {
      await replaceMemberOn(run, node);
      await expectPlacement(run, '2/2/1');
    }
    await expectSurvivesNodeOff(run, writer);

    const second = await startWriter(run, 'etcd', { ...onSafeNode, name: 'second-writer' });
    await drainMembers(run, 'node3');
    await expectPlacement(run, '3/2');
    await applyCluster(run, 'etcd', { size: 5, ...zonalVolumes, placement: { rebalance: 'Automatic' } });
    await waitForRebalance(run, '2/2/1');
    await expectSurvivesNodeOff(run, second);
  },
};
