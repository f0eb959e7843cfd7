// Thousands of EtcdSnapshots: what the operator reads and creates does not grow with their number.
import { beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { createNamespaceBudgets } from '../../../../src/controllers/runtime/budgets.ts';
import { observeRestore } from '../../../../src/controllers/cluster/observe/by-name.ts';
import { startSnapshotController } from '../../../../src/controllers/snapshot/controller.ts';
import { pacedRequeueMs } from '../../../../src/controllers/snapshot/plan.ts';
import { etcdClusters, etcdSnapshots } from '../../../../src/crd/kinds.ts';
import { labels, snapshotFinalizer } from '../../../../src/crd/labels.ts';
import type { Restore } from '../../../../src/crd/schema/restore.ts';
import type { Kube } from '../../../../src/kube/kube.ts';
import type { ObjectMeta } from '../../../../src/kube/objects.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import {
  at,
  createDestinationClaim,
  destination,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  snapshotSpec,
  storedAnswer,
  taskOf,
} from '../../../support/loop/snapshots.ts';
import { loopSpec } from '../cluster/desired/example.ts';

let env: SnapshotTestEnv;
let operator: SnapshotControllerHarness;
/** How often the operator has listed EtcdSnapshots, and which ones it has read by name. */
let lists: number;
let read: string[];

beforeEach(async () => {
  env = new SnapshotTestEnv();
  await env.createSurroundings();
  await createDestinationClaim(env);
  await env.createCluster();
  lists = 0;
  read = [];
  const { kube, others } = env;
  const counted: Pick<Kube, 'list' | 'get'> = {
    list(kind, scope) {
      if (kind.kind === etcdSnapshots.kind) lists += 1;
      return others.list(kind, scope);
    },
    get(kind, name) {
      if (kind.kind === etcdSnapshots.kind) read.push(name.name);
      return others.get(kind, name);
    },
  };
  Object.assign(kube, counted);
  operator = new SnapshotControllerHarness(env);
});

/** Returns their names, the oldest first if `stepMs` is positive. */
async function createComplete(count: number, more: ObjectMeta = {}, stepMs = 1_000): Promise<readonly string[]> {
  const names = Array.from({ length: count }, (_, index) => `n${String(1000 + index)}`);
  for (const [index, name] of names.entries()) {
    const metadata = { ...at, name, finalizers: [snapshotFinalizer], ...more };
    await env.others.create(etcdSnapshots, { metadata, spec: snapshotSpec({ deletionPolicy: 'Delete' }) });
    const time = rfc3339(env.now + index * stepMs);
    const content = {
      clusterID: 'cafe',
      location: { destination, manifest: name },
      startTime: time,
      completionTime: time,
    };
    const patch = { metadata: {}, status: { observedGeneration: 1, result: 'Succeeded', ...content } };
    await env.others.patch(etcdSnapshots, metadata, patch, 'status');
  }
  return names;
}

test('many deletions need one list and a few Pods at a time, and hold up no new snapshot', async () => {
  const [newest, ...others] = (await createComplete(25)).toReversed();
  for (const name of others) env.others.deleteBy(etcdSnapshots, { ...at, name }, 'Background');
  await operator.pass();
  await env.create({}, 'today');
  await operator.pass();
  const kinds = (await env.agents()).map((pod) => Object(taskOf(pod)).kind);
  expect(kinds).toEqual([...Array.from({ length: 8 }, () => 'Delete'), 'Snapshot']);
  for (let round = 0; round < 8; round += 1) {
    await env.agentsAnswer(storedAnswer);
    await operator.pass();
  }
  const { items } = await env.others.list(etcdSnapshots, {});
  expect([items.map(({ metadata }) => metadata?.name), lists]).toEqual([[newest, 'today'], 1]);
});

test.each([
  ['last', 1_000],
  ['first', -1_000],
])('of all that are deleted at once, only the newest keeps its data, if its pass is the %s', async (_, stepMs) => {
  const names = await createComplete(12, {}, stepMs);
  for (const name of names) env.others.deleteBy(etcdSnapshots, { ...at, name }, 'Background');
  const deleted = new Set<string>();
  const reasons: string[] = [];
  for (let round = 0; round < 6; round += 1) {
    const restarted = new SnapshotControllerHarness(env);
    await restarted.pass();
    reasons.push(...restarted.events.map(({ reason }) => reason));
    for (const pod of await env.agents()) deleted.add(Object(taskOf(pod)).manifest);
    await env.agentsAnswer({ ok: true });
  }
  expect(names.filter((name) => !deleted.has(name))).toEqual([stepMs > 0 ? names.at(-1) : names[0]]);
  expect(reasons.filter((reason) => reason === 'KeepingData')).toHaveLength(1);
  expect((await env.others.list(etcdSnapshots, {})).items).toEqual([]);
});

test('the newest snapshot says that it waits for the older ones, and still keeps its data', async () => {
  const names = await createComplete(2, {}, -1_000);
  for (const name of names) env.others.deleteBy(etcdSnapshots, { ...at, name }, 'Background');
  await operator.pass();
  const ready = (await env.snapshot(names[0]))?.status?.conditions?.find(({ type }) => type === 'Ready');
  expect(ready).toMatchObject({ reason: 'KeepingData', message: expect.stringContaining('older') });
});

test('Pods that stay after somebody has removed finalizers hold up no deletion for ever', async () => {
  const [, last = '', ...others] = (await createComplete(10)).toReversed();
  for (const name of others) env.others.deleteBy(etcdSnapshots, { ...at, name }, 'Background');
  await operator.pass();
  for (const name of others) env.others.remove(etcdSnapshots, { ...at, name });
  env.others.deleteBy(etcdSnapshots, { ...at, name: last }, 'Background');
  env.now += 15 * 60_000;
  await operator.pass();
  expect((await env.agents()).map((pod) => Object(taskOf(pod)).manifest)).toContain(last);
});

test.each<[Restore, string]>([
  [{ source: 'Snapshot', snapshotName: 'n22' }, 'n22'],
  [{ source: 'Schedule', scheduleName: 'hourly' }, 'n29'],
])('of many that come back, the one for %j does not wait for the others', async (restore, needed) => {
  await env.others.create(etcdClusters, {
    metadata: { ...at, name: 'new' },
    spec: loopSpec({ bootstrap: { restore } }),
  });
  const its = { [labels.schedule]: 'hourly', 'velero.io/restore-name': 'all' };
  for (let index = 10; index < 30; index += 1) {
    const metadata = { ...at, name: `n${String(index)}`, labels: its };
    await env.others.create(etcdSnapshots, { metadata, spec: snapshotSpec() });
    await operator.pass();
  }
  env.now += 60_000;
  await operator.pass();
  const sought = (await env.agents()).map(({ metadata }) => metadata?.labels?.[labels.snapshot]);
  expect(sought.slice(8)).toEqual([needed]);
  expect(lists).toBeLessThanOrEqual(2);
});

test('the newest snapshot stays, also if a newer one was there at the last deletion', async () => {
  const [first = '', second = '', third = ''] = await createComplete(3);
  env.others.deleteBy(etcdSnapshots, { ...at, name: first }, 'Background');
  await operator.pass();
  env.others.remove(etcdSnapshots, { ...at, name: third });
  env.others.deleteBy(etcdSnapshots, { ...at, name: second }, 'Background');
  await operator.pass();
  expect([await env.snapshot(second), (await env.agents()).map(taskOf)]).toMatchObject([
    undefined,
    [{ manifest: first }],
  ]);
});

test('an operator that starts reads no snapshot of a schedule that is over', async () => {
  await createComplete(5, { labels: { [labels.schedule]: 'hourly' } });
  await operator.pass();
  await env.create({}, 'today');
  read = [];
  const begun = Promise.withResolvers<void>();
  const controller = startSnapshotController({
    kube: env.kube,
    writer: env.kube,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: { record: () => begun.resolve(), flush: () => Promise.resolve() },
    log: pino({ level: 'silent' }),
    metrics: createMetrics(),
    agents: agentSource,
  });
  await begun.promise;
  await controller.stop();
  expect(new Set(read)).toEqual(new Set(['today']));
});

test.each([
  ['a few wait as usual', 5_000, 100, 5_000],
  ['many wait longer', 5_000, 10_000, 200_000],
  ['one with an agent never does', 2_000, 10_000, 2_000],
])('%s', (_, ms, open, expected) => {
  expect(pacedRequeueMs(ms, open)).toBe(expected);
});

test('a cluster that waits for a restore reads a long list rarely', async () => {
  const names = await createComplete(600, { labels: { [labels.schedule]: 'hourly' } });
  const cluster = {
    metadata: at,
    spec: loopSpec({ bootstrap: { restore: { source: 'Schedule', scheduleName: 'hourly' } } }),
  };
  const chosenAfter = async (ms: number) =>
    (await observeRestore(env.kube, agentSource, cluster, env.now + ms))?.location?.manifest;
  expect([await chosenAfter(0), await chosenAfter(250), lists]).toEqual([names.at(-1), names.at(-1), 1]);
  env.others.remove(etcdSnapshots, { ...at, name: names.at(-1) ?? '' });
  expect(await chosenAfter(2_000)).toBe(names.at(-2));
});
