// Clusters share their reads of a node for a moment. The running controller must still see each change of it.
import { expect, test } from '@jest/globals';
import { startClusterController } from '../../../../src/controllers/cluster/controller.ts';
import { nodeKind } from '../../../../src/kube/objects.ts';
import { controllerOptions } from '../../../support/loop/controller-options.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { flushTasks } from '../../../support/fakes/clock.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { settings } from './desired/example.ts';

test('a node that is cordoned right after a read is in the next observation', async () => {
  const ground = new TestEnv();
  await ground.create(3);
  await untilSettled(ground, new TestOperator(ground));
  ground.now = Date.now();
  const { kube, etcd } = ground;
  const controller = startClusterController({
    ...controllerOptions(kube),
    etcd,
    settings,
    agents: agentSource,
  });
  await using _ = { [Symbol.asyncDispose]: () => controller.stop() };
  const seen = async () => {
    for (let turn = 0; turn < 50; turn += 1) await flushTasks();
    return controller.observed('prod/shop')?.nodes['node-1'];
  };
  expect(await seen()).toMatchObject({ cordoned: false });
  const patch = { metadata: {}, spec: { unschedulable: true } };
  await kube.asOther().patch(nodeKind, { name: 'node-1' }, patch);
  expect(await seen()).toMatchObject({ cordoned: true });
});
