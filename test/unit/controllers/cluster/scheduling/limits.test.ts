// The running controller of clusters at the limits of a namespace.
import { afterEach, expect, test } from '@jest/globals';
import { createNamespaceBudgets } from '../../../../../src/controllers/runtime/budgets.ts';
import { startClusterController, type ClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../../src/errors.ts';
import { unlimited, type NamespaceLimits } from '../../../../../src/kube/limits.ts';
import { nameOf } from '../../../../support/loop/accounts.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { controllerOptions } from '../../../../support/loop/controller-options.ts';
import { until } from '../../../../support/e2e/wait.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { FakeKube } from '../../../../support/fakes/kube.ts';
import { loopSpec, settings, type SpecChanges } from '../desired/example.ts';

let controller: ClusterController;

afterEach(() => controller.stop());

function start(kube: FakeKube, limits: Partial<NamespaceLimits>): void {
  const budgets = createNamespaceBudgets({ ...unlimited, ...limits });
  controller = startClusterController({
    ...controllerOptions(kube),
    budgets,
    etcd: new FakeEtcd(),
    settings,
    agents: agentSource,
  });
}

/** Creates a cluster. Resolves to the reason of its first plan. */
async function create(kube: FakeKube, key: string, changes: SpecChanges = {}): Promise<string> {
  await kube.asOther().create(etcdClusters, { metadata: nameOf(key), spec: loopSpec({ paused: true, ...changes }) });
  return (await statusOf(kube, key)).plan?.reason ?? '';
}

const statusOf = (kube: FakeKube, key: string) =>
  until(`the status of ${key}`, async () => {
    const { status, metadata } = await kube.asOther().get(etcdClusters, nameOf(key));
    return status !== undefined && status.observedGeneration === metadata?.generation
      ? { is: status }
      : { seen: 'none' };
  });

const edit = (kube: FakeKube, key: string) => kube.asOther().patch(etcdClusters, nameOf(key), { spec: { size: 5 } });

test('a new cluster beyond the limit is refused, and another namespace has a limit of its own', async () => {
  const kube = new FakeKube();
  start(kube, { clusters: 1 });
  const reasons = [await create(kube, 'a/1'), await create(kube, 'a/2'), await create(kube, 'b/1')];
  expect(reasons).toEqual(['Paused', 'TooManyClusters', 'Paused']);
  expect((await statusOf(kube, 'a/2')).conditions).toContainEqual(
    expect.objectContaining({ type: 'Stalled', status: 'True', message: expect.stringContaining('limit of 1 ') }),
  );
});

test('a refused cluster gets the room of a deleted one', async () => {
  const kube = new FakeKube();
  start(kube, { clusters: 1 });
  for (const key of ['a/1', 'a/2']) await create(kube, key);
  kube.asOther().remove(etcdClusters, nameOf('a/1'));
  await edit(kube, 'a/2');
  expect((await statusOf(kube, 'a/2')).plan?.reason).toBe('Paused');
});

test('a cluster that the operator has worked on is never refused, also under a lower limit', async () => {
  const kube = new FakeKube();
  const keys = ['a/1', 'a/2', 'a/3'];
  start(kube, {});
  for (const key of keys) await create(kube, key);
  await controller.stop();
  for (const key of keys) await edit(kube, key);
  start(kube, { clusters: 1 });
  for (const key of keys) expect((await statusOf(kube, key)).plan?.reason).toBe('Paused');
});

test('very large clusters use up their room, and an ordinary one beside them always has room', async () => {
  const kube = new FakeKube();
  const large = { pod: { annotations: { note: 'x'.repeat(250_000) } } };
  start(kube, { observationBytes: 200_000 });
  const reasons = [await create(kube, 'a/1', large), await create(kube, 'a/2', large), await create(kube, 'a/3')];
  expect([...reasons, await create(kube, 'b/1', large)]).toEqual(['Paused', 'TooManyObjects', 'Paused', 'Paused']);
});

test('the status names a list that is too large', async () => {
  const kube = new FakeKube();
  const error = new KubeError('TooLarge', 'the pods take more than 4 MiB');
  for (let n = 0; n < 10; n += 1) kube.fail({ verb: 'list', kind: 'Pod', error });
  start(kube, {});
  expect(await create(kube, 'a/1')).toBe('TooManyObjects');
  expect((await statusOf(kube, 'a/1')).plan?.message).toContain('because the pods take more than 4 MiB.');
});
