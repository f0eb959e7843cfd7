// Running controllers of a replica whose shares of the namespaces come and go.
import { expect, test } from '@jest/globals';
import { createNamespaceBudgets } from '../../../../../src/controllers/runtime/budgets.ts';
import { startClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import { startHistoryController } from '../../../../../src/controllers/history/controller.ts';
import { ParkedKeys } from '../../../../../src/controllers/runtime/parked-keys.ts';
import { startUserController } from '../../../../../src/controllers/user/controller.ts';
import type { Phase } from '../../../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters, etcdUsers } from '../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../src/crd/labels.ts';
import { podKind } from '../../../../../src/kube/objects.ts';
import { OwnedShards } from '../../../../../src/kube/sharding/owned-shards.ts';
import { allShards, shardOf, type HandoverState } from '../../../../../src/kube/sharding/shard-table.ts';
import { createLog } from '../../../../../src/process/log.ts';
import { createMetrics } from '../../../../../src/process/metrics.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { FakeClock, flushTasks } from '../../../../support/fakes/clock.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { FakeKube } from '../../../../support/fakes/kube.ts';
import { historyJustEnabled } from '../../../../support/loop/history.ts';
import { loopSpec, settings } from '../desired/example.ts';

const turns = async (): Promise<void> => {
  for (let turn = 0; turn < 20; turn += 1) await flushTasks();
};

/** `answered`: each pass waits for it. */
async function replica(kube: FakeKube, answered = Promise.resolve(true)) {
  const clock = new FakeClock();
  const shards = new OwnedShards(clock);
  const metrics = createMetrics();
  const passes: string[] = [];
  shards.keepUntil(clock.now() + 12_000);
  const options = {
    kube,
    writer: kube,
    agents: agentSource,
    namespaces: [],
    shards,
    budgets: createNamespaceBudgets(),
    worksIn(namespace: string) {
      passes.push(namespace);
      return answered;
    },
    mayWrite: () => undefined,
    events: { record: () => undefined, flush: () => Promise.resolve() },
    log: createLog('silent'),
    metrics,
  };
  const clusters = startClusterController({ ...options, etcd: new FakeEtcd(), settings });
  const all = [clusters, startHistoryController(options), startUserController(options)];
  await turns();
  return {
    clusters,
    passes,
    async has(owned: readonly number[], notes: HandoverState = {}): Promise<void> {
      shards.applyTable(owned, () => true, notes);
      await turns();
    },
    series: async () => (await metrics.registry.metrics()).split('\n').filter((line) => line.includes('namespace="')),
    async [Symbol.asyncDispose]() {
      await Promise.all(all.map((controller) => controller.stop()));
    },
  };
}

async function withCluster(kube: FakeKube, namespace: string, phase?: Phase): Promise<FakeKube> {
  const at = { namespace, name: 'etcd' };
  await kube.asOther().create(etcdClusters, { metadata: at, spec: loopSpec({ paused: true }) });
  const patch = { metadata: {}, status: { phase } };
  if (phase !== undefined) await kube.asOther().patch(etcdClusters, at, patch, 'status');
  return kube;
}

test('a cluster of another replica costs no request, and has its pass as soon as its share arrives', async () => {
  const kube = await withCluster(new FakeKube(), 'prod');
  await using one = await replica(kube);
  await withCluster(kube, 'new');
  await one.has([]);
  expect([Object.keys(kube.calls), one.clusters.clustersIn(shardOf('new'))]).toEqual([['watch'], 1]);
  await one.has([shardOf('new')]);
  expect(new Set(kube.writes.map(({ name }) => name))).toEqual(new Set(['new/etcd']));
});

test('the metrics of clusters, histories and users go with the share, and come back with it', async () => {
  const { env } = await historyJustEnabled();
  const user: object = { metadata: { namespace: 'prod', name: 'app' }, spec: { cluster: { name: 'shop' } } };
  await env.others.create(etcdUsers, user);
  await using one = await replica(env.kube);
  const kinds = async () => {
    const text = (await one.series()).join();
    return ['cluster_status', 'cluster_history', 'user_ready'].filter((name) => text.includes(name));
  };
  await one.has(allShards);
  expect(await kinds()).toHaveLength(3);
  await one.has([]);
  expect([await one.series(), one.clusters.observed('prod/shop')]).toEqual([[], undefined]);
  await one.has(allShards);
  expect(await kinds()).toHaveLength(3);
});

test('of the clusters that a replica gets, those that were unwell wait for no others', async () => {
  const kube = new FakeKube();
  const { promise: answered, resolve } = Promise.withResolvers<boolean>();
  await using one = await replica(kube, answered);
  // Each status is a change that the other replica has made, and no sign of trouble.
  for (let n = 0; n < 40; n += 1) await withCluster(kube, `well-${String(n)}`, 'Healthy');
  await withCluster(kube, 'unwell', 'Degraded');
  await turns();
  await one.has(allShards);
  const begun = [...one.passes];
  resolve(false);
  expect([begun[0], begun.length]).toEqual(['unwell', 5]);
});

test('a replica is catching up until the clusters that it gets have had their first reconcile', async () => {
  const answered = Promise.withResolvers<boolean>();
  await using one = await replica(await withCluster(new FakeKube(), 'prod'), answered.promise);
  const before = one.clusters.isCatchingUp();
  await one.has(allShards);
  const meanwhile = one.clusters.isCatchingUp();
  answered.resolve(true);
  await turns();
  expect([before, meanwhile, one.clusters.isCatchingUp()]).toEqual([false, true, false]);
});

test('timers go on where the last replica has left them', async () => {
  await using one = await replica(await withCluster(new FakeKube(), 'prod'), Promise.resolve(false));
  const notes = { 'prod/etcd': { 'down b1': 70 } };
  await one.has(allShards, notes);
  expect(JSON.parse(one.clusters.handoverState() ?? '')).toEqual(notes);
});

test('a replica shows a cluster of another one without a write, and keeps nothing of it', async () => {
  const kube = await withCluster(new FakeKube(), 'prod');
  await using one = await replica(kube);
  expect((await one.clusters.visit('prod/etcd'))?.cluster.metadata?.name).toBe('etcd');
  expect(await one.clusters.visit('prod/other')).toBeUndefined();
  expect([kube.writes, one.clusters.observed('prod/etcd'), await one.series()]).toEqual([[], undefined, []]);
});

test('a key that is due after its share has gone gets no pass, and a pass holds its share', async () => {
  const clock = new FakeClock();
  const shards = new OwnedShards(clock);
  const parked = new ParkedKeys({ shards, clock, enqueue: () => undefined, isUrgent: () => false, onLeft: undefined });
  const quiet: boolean[] = [];
  const pass = () => Promise.resolve(void quiet.push(shards.isIdle(shardOf('a'))));
  shards.keepUntil(clock.now() + 1);
  for (const keeps of [true, false]) {
    shards.applyTable(allShards, () => keeps, {});
    await parked.run('a/etcd', pass);
  }
  expect(quiet).toEqual([false]);
});

test('the keys of objects that were deleted long ago, or never existed, are not parked for ever', () => {
  const clock = new FakeClock();
  const shards = new OwnedShards(clock);
  const enqueued: string[] = [];
  const parked = new ParkedKeys({
    shards,
    clock,
    enqueue: (key) => enqueued.push(key),
    isUrgent: () => false,
    onLeft: undefined,
  });
  for (const key of ['a/old', 'a/again', 'a/recent', 'a/only-named-by-a-label']) parked.admits(key);
  parked.onChange('a/old', 'DELETED');
  parked.onChange('a/again', 'DELETED');
  parked.onChange('a/again', 'ADDED');
  clock.jump(300_000);
  parked.onChange('a/recent', 'DELETED');
  shards.keepUntil(clock.now() + 1);
  shards.applyTable(allShards, () => true, {});
  expect(enqueued).toEqual(['a/again', 'a/recent']);
});

test('a new replica begins with the cluster that has lost its Pod since its last status', async () => {
  const kube = new FakeKube();
  const others = kube.asOther();
  const whole = Array.from({ length: 20 }, (_, n) => `kept-${String(n)}`);
  for (const namespace of [...whole, 'lost']) {
    await withCluster(kube, namespace, 'Healthy');
    const patch = { metadata: {}, status: { members: [{ name: 'a' }] } };
    await others.patch(etcdClusters, { namespace, name: 'etcd' }, patch, 'status');
  }
  const ours = { [labels.managedBy]: 'etcd-operator', [labels.cluster]: 'etcd', [labels.member]: 'a' };
  const ready = { metadata: {}, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  for (const namespace of whole) {
    await others.create(podKind, { metadata: { namespace, name: 'a', labels: ours } });
    await others.patch(podKind, { namespace, name: 'a' }, ready, 'status');
  }
  const answered = Promise.withResolvers<boolean>();
  await using one = await replica(kube, answered.promise);
  await one.has(allShards);
  const begun = [...one.passes];
  answered.resolve(false);
  expect(begun).toContain('lost');
});
