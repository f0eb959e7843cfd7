// Many new clusters at once, and no kubelet: the whole controller, with its requests counted.
import { expect, test } from '@jest/globals';
import { createNamespaceBudgets } from '../../../../../src/controllers/runtime/budgets.ts';
import { startClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../src/crd/labels.ts';
import { claimKind, serviceKind } from '../../../../../src/kube/objects.ts';
import { createLog } from '../../../../../src/process/log.ts';
import { createMetrics } from '../../../../../src/process/metrics.ts';
import { loopSpec, plainHTTP, settings } from '../desired/example.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { flushTasks } from '../../../../support/fakes/clock.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { FakeKube } from '../../../../support/fakes/kube.ts';
import { interceptedKube } from '../../../../support/loop/loop.ts';

async function crowdOf(size: number) {
  const server = new FakeKube();
  const others = server.asOther();
  // No certificate controller runs here, so a cluster with TLS would get no Pods.
  const create = (name: string, size = 3) =>
    others.create(etcdClusters, { metadata: { namespace: 'prod', name }, spec: loopSpec({ size, tls: plainHTTP }) });
  for (let n = 0; n < size; n += 1) await create(`c-${String(n)}`);
  const writes: string[] = [];
  let written = Promise.withResolvers<void>();
  const kube = interceptedKube(
    () => server,
    async (write, go) => {
      const result = await go();
      writes.push(write);
      written.resolve();
      written = Promise.withResolvers();
      return result;
    },
  );
  const metrics = createMetrics();
  const told: string[] = [];
  const controller = startClusterController({
    kube,
    writer: kube,
    etcd: new FakeEtcd(),
    settings,
    agents: agentSource,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: { record: (_, { reason }) => told.push(reason), flush: () => Promise.resolve() },
    log: createLog('silent'),
    metrics,
  });
  const clusters = async () => (await others.list(etcdClusters, {})).items;
  return {
    others,
    create,
    metrics,
    told,
    observed: controller.observed,
    clusters,
    waiting: async () => (await clusters()).filter(({ status }) => status?.plan?.reason === 'WaitingForTurn'),
    count: (write: string) => writes.filter((each) => each === write).length,
    /** Asks again after each write of the operator. */
    async until(is: () => Promise<boolean>): Promise<void> {
      for (let next = written.promise; !(await is()); next = written.promise) await next;
    },
    [Symbol.asyncDispose]: () => controller.stop(),
  };
}

test('16 of 20 clusters get their objects, the others say that they wait, and a deletion lets the next one begin', async () => {
  await using crowd = await crowdOf(20);
  await crowd.until(
    async () => crowd.count('create Pod') >= 48 && (await crowd.clusters()).every(({ status }) => status),
  );
  const waiting = await crowd.waiting();
  expect([waiting.map(({ status }) => status?.phase), crowd.count('create Service')]).toEqual([
    Array(4).fill('Creating'),
    80,
  ]);
  expect(await crowd.metrics.registry.metrics()).toContain('etcd_operator_waiting_creations 4');
  const { name = '', uid = '' } = (await crowd.clusters()).find(({ status }) => status?.bootstrap)?.metadata ?? {};
  await crowd.others.delete(etcdClusters, { namespace: 'prod', name }, uid);
  await crowd.until(async () => crowd.count('create Pod') >= 51);
  expect(await crowd.waiting()).toHaveLength(3);
}, 60_000);

test.each([
  { clusters: 16, waiting: 0, events: 16 },
  { clusters: 17, waiting: 1, events: 0 },
])('the steps of $clusters creations have Events only if none waits', async ({ clusters, waiting, events }) => {
  await using crowd = await crowdOf(clusters);
  const planned = async () => (await crowd.clusters()).map(({ status }) => status?.plan?.reason);
  await crowd.until(async () => (await planned()).filter((reason) => reason === 'WaitingForMembers').length === 16);
  await flushTasks();
  const count = (reason: string) => crowd.told.filter((each) => each === reason).length;
  expect([count('WaitingForTurn'), count('WaitingForMembers')]).toEqual([waiting, events]);
});

test.each([
  [3, 'WaitingForTurn'],
  [0, 'NameTaken'],
])('while others wait, a cluster of size %d whose Service has a taken name says %s', async (size, reason) => {
  await using crowd = await crowdOf(17);
  await crowd.until(async () => (await crowd.waiting()).length === 1);
  await crowd.others.create(serviceKind, { metadata: { namespace: 'prod', name: 'late-client' } });
  await crowd.create('late', size);
  const plan = async () => (await crowd.others.get(etcdClusters, { namespace: 'prod', name: 'late' })).status?.plan;
  await crowd.until(async () => (await plan()) !== undefined);
  expect((await plan())?.reason).toBe(reason);
});

test('a cluster that finds the PVC of an earlier one waits for no turn', async () => {
  await using crowd = await crowdOf(17);
  await crowd.until(async () => (await crowd.waiting()).length === 1);
  const metadata = { namespace: 'prod', name: 'back-bcdfg', labels: { [labels.cluster]: 'back' } };
  await crowd.others.create(claimKind, { metadata });
  await crowd.create('back');
  await crowd.until(async () => (await crowd.clusters()).every(({ status }) => status));
  expect(crowd.observed('prod/back')).not.toHaveProperty('waitsForTurn');
}, 60_000);
