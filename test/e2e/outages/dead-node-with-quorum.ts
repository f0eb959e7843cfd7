// A node dies with two of three members, whose volumes are intact. The status first advises the out-of-service taint,
// which brings the quorum back without a lost write.
import { checkSameMembers } from '../../support/e2e/check.ts';
import { untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { setZones, switchOffNode } from '../../support/e2e/nodes.ts';
import {
  drainMembers,
  expectPlacement,
  moveOperatorToSafeNode,
  onSafeNode,
  twoZones,
  zonalVolumes,
} from '../../support/e2e/placement.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';

const taint = 'taint node node2 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute';

export const nodeDead: Scenario = {
  name: 'node-dead',
  level: 'full',
  group: 'nodes',
  causes: { stalls: ['QuorumLost'] },
  run: async (run) => {
    await moveOperatorToSafeNode(run);
    await setZones(run, twoZones);
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, ...zonalVolumes }, onSafeNode);
    await drainMembers(run, 'node3');
    await expectPlacement(run, '2/1');
    await switchOffNode(run, 'node2');
    const action = await untilCluster(run, 'etcd', 'to advise the taint', ({ status }) => {
      const { reason, action: advice = '' } = status?.plan ?? {};
      const isAdvised = reason === 'QuorumLost' && advice.includes(`kubectl ${taint}`);
      return isAdvised ? { is: advice } : { seen: `${reason}: ${advice}` };
    });
    run.logProgress(action);
    const before = action.slice(0, action.indexOf(taint));
    assertInvariant(!/recover-?quorum/i.test(before), `the action names the recovery first: ${action}`);

    await run.kubectl(taint.split(' '));
    run.atEnd(async () => {
      await run.kubectl(`${taint}-`.split(' '));
    });
    const taintedAt = performance.now();
    await writer.waitForWrites(20);
    run.logProgress(`writes are back ${((performance.now() - taintedAt) / 1000).toFixed(1)} s after the taint`);
    await waitUntilSettled(run, 'etcd');
    await checkSameMembers(run, 'etcd', names);
    await writer.verify(3);
  },
};
