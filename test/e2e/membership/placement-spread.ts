// Members get a node each, although the scheduler prefers the emptiest node. The cluster then survives the loss of one.
import {
  expectPlacement,
  expectSurvivesNodeOff,
  onSafeNode,
  replaceMemberOn,
  useUnevenNodesWithoutZones,
} from '../../support/e2e/placement.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';

export const placementSpread: Scenario = {
  name: 'placement-spread',
  level: 'extended',
  group: 'nodes',
  run: async (run) => {
    await useUnevenNodesWithoutZones(run);
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, onSafeNode);
    await expectPlacement(run, '1/1/1');
    for (const node of ['node1', 'node2']) {
      await replaceMemberOn(run, node);
      await expectPlacement(run, '1/1/1');
    }
    await expectSurvivesNodeOff(run, writer);
  },
};
