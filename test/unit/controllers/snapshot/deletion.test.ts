// What happens to the data in the store when an EtcdSnapshot is deleted.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { etcdClusters, etcdSnapshots } from '../../../../src/crd/kinds.ts';
import { snapshotFinalizer } from '../../../../src/crd/labels.ts';
import { crdKind, namespaceKind, podKind, type Kind, type KubeObject } from '../../../../src/kube/objects.ts';
import {
  at,
  createDestinationClaim,
  destination,
  failedAnswer,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  storedAnswer,
  taskOf,
} from '../../../support/loop/snapshots.ts';
import { loopSpec } from '../cluster/desired/example.ts';

let env: SnapshotTestEnv;
let operator: SnapshotControllerHarness;

async function passes(count: number): Promise<void> {
  for (let left = count; left > 0; left -= 1) {
    await operator.pass();
    await env.agentsAnswer(storedAnswer);
  }
}

/** A newer good snapshot is there, unless a test deletes it. */
beforeEach(async () => {
  env = new SnapshotTestEnv();
  operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await createDestinationClaim(env);
  await env.createCluster();
  await env.create({ deletionPolicy: 'Delete' });
  await env.create({}, 'second');
  await passes(4);
  expect((await env.snapshot())?.status?.result).toBe('Succeeded');
});

async function deleteSnapshot(name = at.name): Promise<void> {
  const found = await env.snapshot(name);
  await env.others.delete(etcdSnapshots, { ...at, name }, found?.metadata?.uid ?? '');
}

async function end<T extends KubeObject>(kind: Kind<T>, name: string): Promise<void> {
  const { metadata } = await env.others.get(kind, { name });
  await env.others.delete(kind, { name }, metadata?.uid ?? '');
}

const tasks = async () => (await env.agents()).map(taskOf);
const told = () => operator.events.map(({ reason, message }) => `${reason}: ${message}`).at(-1);

test('the finalizer is there before the agent', async () => {
  await env.create({ deletionPolicy: 'Delete' }, 'third');
  await operator.pass();
  expect([(await env.snapshot('third'))?.metadata?.finalizers, await env.agents()]).toEqual([[snapshotFinalizer], []]);
});

test('with the policy Delete an agent deletes the data first, also without the cluster', async () => {
  const cluster = await env.others.get(etcdClusters, { ...at, name: 'shop' });
  await env.others.delete(etcdClusters, { ...at, name: 'shop' }, cluster.metadata?.uid ?? '');
  await deleteSnapshot();
  await operator.pass();
  expect(await tasks()).toEqual([{ kind: 'Delete', destination, manifest: 'prod/shop/x.json' }]);
  expect((await env.agents())[0]?.metadata?.ownerReferences).toBeUndefined();
  await env.agentsAnswer({ ok: true });
  await operator.pass();
  await env.setAgentStatus({});
  expect([await env.snapshot(), await env.agents()]).toEqual([undefined, []]);
});

test('the status says what the agent could not look for', async () => {
  await env.others.patch(etcdSnapshots, at, { metadata: { finalizers: [snapshotFinalizer, 'example.com/other'] } });
  await deleteSnapshot();
  await operator.pass();
  await env.agentsAnswer({ ok: true, warning: 'Some data possibly stays.' });
  await operator.pass();
  expect((await env.snapshot())?.status?.message).toContain('Some data possibly stays.');
});

test('while the store refuses, the EtcdSnapshot stays and says why, until the policy is Retain', async () => {
  await deleteSnapshot();
  await operator.pass();
  await env.agentsAnswer(failedAnswer('StoreRefused', 'The object is locked.'));
  await operator.pass();
  const { status } = (await env.snapshot()) ?? {};
  expect([status?.result, status?.message]).toEqual(['Succeeded', expect.stringContaining('The object is locked.')]);
  await env.others.patch(etcdSnapshots, at, { spec: { deletionPolicy: 'Retain' } });
  await operator.pass();
  expect(await env.snapshot()).toBeUndefined();
});

test('the deletion waits for a restore that names the snapshot', async () => {
  const restored = { ...at, name: 'new' };
  const spec = loopSpec({ bootstrap: { restore: { source: 'Snapshot', snapshotName: at.name } } });
  await env.others.create(etcdClusters, { metadata: restored, spec });
  await deleteSnapshot();
  await operator.pass();
  expect(await tasks()).toEqual([]);
  expect(told()).toMatchSnapshot();
  env.others.remove(etcdClusters, restored);
  await operator.pass();
  expect(await tasks()).toMatchObject([{ kind: 'Delete' }]);
});

describe('after an agent has begun', () => {
  beforeEach(async () => {
    await deleteSnapshot();
    await operator.pass();
    await env.agentsAnswer(failedAnswer('StoreRefused'));
    await operator.pass();
    await env.setAgentStatus({});
  });

  test('the next attempt follows also if the newer EtcdSnapshot is gone', async () => {
    await deleteSnapshot('second');
    env.now += 10_000;
    await operator.pass();
    expect(await tasks()).toMatchObject([{ kind: 'Delete' }]);
  });

  test.each<[string, () => Promise<unknown>]>([
    ['the namespace is being deleted', () => end(namespaceKind, at.namespace)],
    ['the policy is Retain', () => env.others.patch(etcdSnapshots, at, { spec: { deletionPolicy: 'Retain' } })],
  ])('nothing says that the data stays if %s', async (_, stop) => {
    await stop();
    await operator.pass();
    expect([await env.snapshot(), await env.agents()]).toEqual([undefined, []]);
    expect(operator.events.at(-1)?.reason).toBe('DeletingSnapshot');
    expect(told()).toMatchSnapshot();
  });
});

test('the policy Retain for a moment is no decision to delete the newest snapshot', async () => {
  const setPolicy = (deletionPolicy: string) => env.others.patch(etcdSnapshots, at, { spec: { deletionPolicy } });
  for (const name of ['second', 'first']) await deleteSnapshot(name);
  await setPolicy('Retain');
  let writes = 0;
  await new SnapshotControllerHarness(env, (_, go) =>
    (writes += 1) > 1 ? Promise.reject(new Error('stopped')) : go(),
  ).pass();
  expect(await env.snapshot()).toBeDefined();
  await setPolicy('Delete');
  await operator.pass();
  expect([await env.snapshot(), await env.agents()]).toEqual([undefined, []]);
});

test('a snapshot from the future with older data does not end the protection of the newest one', async () => {
  const status = { observedGeneration: 1, completionTime: '2100-01-01T00:00:00Z', revision: '2' };
  const patch = { metadata: {}, status };
  await env.others.patch(etcdSnapshots, { ...at, name: 'second' }, patch, 'status');
  await deleteSnapshot();
  await operator.pass();
  await operator.pass();
  expect([await env.snapshot(), await env.agents()]).toEqual([undefined, []]);
});

describe('of a snapshot that is not complete', () => {
  beforeEach(async () => {
    await env.create({ deletionPolicy: 'Delete' }, 'third');
    await operator.pass();
    await operator.pass();
    expect(await tasks()).toMatchObject([{ kind: 'Snapshot' }]);
  });

  test('an agent deletes what is stored, after the first agent has ended', async () => {
    const [agent] = await env.agents();
    await env.others.patch(podKind, { ...at, name: agent?.metadata?.name ?? '' }, { spec: { nodeName: 'n1' } });
    await deleteSnapshot('third');
    for (const _ of [1, 2]) await operator.pass();
    expect(await tasks()).toMatchObject([{ kind: 'Snapshot' }]);
    await env.setAgentStatus({});
    await operator.pass();
    const manifest = 'prod/shop/third_00000000_20260101T000000Z.json';
    expect(await tasks()).toEqual([{ kind: 'Delete', destination, manifest }]);
    await env.agentsAnswer({ ok: true });
    await operator.pass();
    await env.setAgentStatus({});
    expect([await env.snapshot('third'), await env.agents()]).toEqual([undefined, []]);
  });

  async function afterRefusal(reason: 'StoreRefused' | 'StoreUnreachable'): Promise<void> {
    await env.agentsAnswer(failedAnswer(reason));
    await operator.pass();
    await env.setAgentStatus({});
    env.now += 1_000;
    await deleteSnapshot('third');
    await operator.pass();
    expect(await tasks()).toMatchObject([{ kind: 'Delete' }]);
    await env.agentsAnswer(failedAnswer(reason));
    await operator.pass();
  }

  test('the deletion does not wait for a store that never had any data', async () => {
    await afterRefusal('StoreRefused');
    expect(await env.snapshot('third')).toBeUndefined();
    expect(told()).toMatchSnapshot();
  });

  test('the deletion waits a minute for a store that does not answer', async () => {
    await afterRefusal('StoreUnreachable');
    expect(await env.snapshot('third')).toBeDefined();
    await env.setAgentStatus({});
    env.now += 60_000;
    await operator.pass();
    await env.agentsAnswer(failedAnswer('StoreUnreachable'));
    await operator.pass();
    expect(await env.snapshot('third')).toBeUndefined();
  });
});

describe('the data stays', () => {
  test.each<[string, () => Promise<unknown> | undefined]>([
    ['while the namespace is being deleted', () => end(namespaceKind, at.namespace)],
    ['while the CRD is being deleted', () => end(crdKind, 'etcdsnapshots.etcdoperator.dev')],
    ['of the newest good snapshot', () => deleteSnapshot('second')],
    ['if the operator cannot know better', async () => env.kube.forbid('get', 'Namespace')],
  ])('%s', async (_, prepare) => {
    await prepare();
    await deleteSnapshot();
    await operator.pass();
    expect([await env.snapshot(), await env.agents()]).toEqual([undefined, []]);
    expect(operator.events.at(-1)?.reason).toBe('KeepingData');
    expect(told()).toMatchSnapshot();
  });

  test('with the policy Retain, and then there is no finalizer', async () => {
    expect((await env.snapshot('second'))?.metadata?.finalizers ?? []).toEqual([]);
    await env.others.patch(etcdSnapshots, at, { spec: { deletionPolicy: 'Retain' } });
    await operator.pass();
    expect((await env.snapshot())?.metadata?.finalizers ?? []).toEqual([]);
  });

  test('of the newest good snapshot, if the data of a newer one is corrupt', async () => {
    const corrupt = { metadata: {}, status: { contains: ['Corrupt'] } };
    await env.others.patch(etcdSnapshots, { ...at, name: 'second' }, corrupt, 'status');
    await deleteSnapshot();
    await operator.pass();
    expect(told()).toMatch(/^KeepingData.*newest/);
  });

  test('of the newest snapshot of an earlier cluster with the same name', async () => {
    const other = { metadata: {}, status: { clusterID: 'beef' } };
    await env.others.patch(etcdSnapshots, { ...at, name: 'second' }, other, 'status');
    await deleteSnapshot();
    await operator.pass();
    expect(told()).toMatch(/^KeepingData.*newest/);
  });
});
