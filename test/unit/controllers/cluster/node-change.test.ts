// Clusters share their reads of a node for a moment. The running controller must still see each change of it.
import { expect, test } from '@jest/globals';
import { startClusters } from '../../../../src/controllers/cluster/controller.ts';
import { nodes } from '../../../../src/kube/objects.ts';
import { controllerOptions } from '../../../support/loop/controller-options.ts';
import { agents } from '../../../support/builders/agents.ts';
import { settle } from '../../../support/fakes/clock.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { Ground, Operator } from '../../../support/loop/loop.ts';
import { settings } from './desired/example.ts';

test('a node that is cordoned right after a read is in the next observation', async () => {
  const ground = new Ground();
  await ground.create(3);
  await untilSettled(ground, new Operator(ground));
  ground.now = Date.now();
  const { kube, etcd } = ground;
  const controller = startClusters({
    ...controllerOptions(kube),
    etcd,
    settings,
    agents,
  });
  await using _ = { [Symbol.asyncDispose]: () => controller.stop() };
  const seen = async () => {
    for (let turn = 0; turn < 50; turn += 1) await settle();
    return controller.observed('prod/shop')?.nodes['node-1'];
  };
  expect(await seen()).toMatchObject({ cordoned: false });
  const patch = { metadata: {}, spec: { unschedulable: true } };
  await kube.asOther().patch(nodes, { name: 'node-1' }, patch);
  expect(await seen()).toMatchObject({ cordoned: true });
});
