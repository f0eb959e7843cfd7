// Clusters share their reads of a node. The running controller must still see each change of it.
import { expect, test } from '@jest/globals';
import { startClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import { nodeKind } from '../../../../../src/kube/objects.ts';
import { controllerOptions } from '../../../../support/loop/controller-options.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { flushTasks } from '../../../../support/fakes/clock.ts';
import { editSpec } from '../../../../support/loop/lifecycle.ts';
import { untilSettled } from '../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import { settings } from '../desired/example.ts';

test.each([
  ['cordoned', { metadata: {}, spec: { unschedulable: true } }, { cordoned: true }],
  ['labelled', { metadata: { labels: { disk: 'hdd' } } }, { labels: { disk: 'hdd' } }],
])('a node that is %s right after a read is in the next observation', async (_title, patch, facts) => {
  const env = new TestEnv();
  await env.create(3);
  await editSpec(env, { pod: { nodeSelector: { disk: 'ssd' } } });
  await untilSettled(env, new TestOperator(env));
  env.now = Date.now();
  const { kube, etcd } = env;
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
  await seen();
  // The first event of a node always counts as a change.
  await kube.asOther().patch(nodeKind, { name: 'node-1' }, { metadata: { annotations: { seen: 'once' } } });
  expect(await seen()).toMatchObject({ cordoned: false });
  await kube.asOther().patch(nodeKind, { name: 'node-1' }, patch);
  expect(await seen()).toMatchObject(facts);
});
