// The fake keeps the contract, and stops, fails and collects where a test asks it to.
import { describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../src/errors.ts';
import { claimKind, configMapKind, podKind } from '../../../src/kube/objects.ts';
import { kubeContract } from '../../contract/kube/kube.contract.ts';
import { namespace, podNamed, widgets } from '../../contract/kube/client/environment.ts';
import { flushTasks } from '../../support/fakes/clock.ts';
import { FakeKube } from '../../support/fakes/kube.ts';

const at = (name: string) => ({ namespace, name });

kubeContract('the contract, kept by the fake', async () => {
  const kube = new FakeKube();
  return { kube, other: kube.asOther(), stop: async () => undefined };
});

describe('the fake', () => {
  test('stops the operator before or after any single write', async () => {
    const crash = new Error('crash');
    const before = new FakeKube({ beforeWrite: ({ n }) => stopAt(n, 2, crash) });
    await before.create(configMapKind, { metadata: at('a') });
    await expect(before.create(configMapKind, { metadata: at('b') })).rejects.toBe(crash);
    await expect(before.get(configMapKind, at('b'))).rejects.toMatchObject({ code: 'NotFound' });
    const after = before.again({ afterWrite: ({ n }) => stopAt(n, 1, crash) });
    await expect(after.create(configMapKind, { metadata: at('b') })).rejects.toBe(crash);
    expect(await after.get(configMapKind, at('b'))).toBeDefined();
  });

  test('lists the operator’s writes and not those of others', async () => {
    const kube = new FakeKube();
    await kube.asOther().create(configMapKind, { metadata: at('theirs') });
    const made = await kube.create(configMapKind, { metadata: at('ours') });
    await kube.delete(configMapKind, at('ours'), made.metadata?.uid ?? '');
    expect(kube.writes).toEqual([
      { verb: 'create', kind: 'ConfigMap', name: 'contract/ours', subresource: undefined, n: 1 },
      { verb: 'delete', kind: 'ConfigMap', name: 'contract/ours', subresource: undefined, n: 2 },
    ]);
    expect(kube.calls).toEqual({ create: 1, delete: 1 });
  });

  test('makes the next fitting call fail once, before the write or after it', async () => {
    const kube = new FakeKube();
    const error = new KubeError('Timeout', 'no answer');
    kube.fail({ error, verb: 'create' });
    expect((await kube.list(configMapKind, {})).items).toEqual([]);
    await expect(kube.create(configMapKind, { metadata: at('a') })).rejects.toBe(error);
    await kube.create(configMapKind, { metadata: at('a') });
    kube.fail({ error, kind: 'ConfigMap', happens: true });
    await expect(kube.create(configMapKind, { metadata: at('b') })).rejects.toBe(error);
    expect((await kube.list(configMapKind, {})).items).toHaveLength(2);
  });

  test('collects what has lost its last owner, and keeps what has another', async () => {
    const kube = new FakeKube();
    const a = await makeWidget(kube, 'a');
    const b = await makeWidget(kube, 'b');
    await kube.create(podKind, podNamed({ ...at('one'), ownerReferences: [ownerOf(a)] }));
    await kube.create(podKind, podNamed({ ...at('both'), ownerReferences: [ownerOf(a), ownerOf(b)] }));
    await kube.delete(widgets, at('a'), a.metadata?.uid ?? '');
    await flushTasks();
    expect((await kube.list(podKind, {})).items.map((pod) => pod.metadata?.name)).toEqual(['both']);
  });

  test('in the foreground an owner stays until what blocks it is gone', async () => {
    const kube = new FakeKube();
    const owner = await makeWidget(kube, 'a');
    const owned = { ownerReferences: [{ ...ownerOf(owner), blockOwnerDeletion: true }] };
    const held = { ...owned, finalizers: ['test/hold'] };
    await kube.create(configMapKind, { metadata: { ...at('one'), ...owned } });
    await kube.create(configMapKind, { metadata: { ...at('held'), ...held } });
    kube.asOther().deleteBy(widgets, at('a'), 'Foreground');
    await flushTasks();
    expect((await kube.list(configMapKind, {})).items.map(({ metadata }) => metadata?.name)).toEqual(['held']);
    expect((await kube.get(widgets, at('a'))).metadata).toMatchObject({ finalizers: ['foregroundDeletion'] });
    await kube.patch(configMapKind, at('held'), { metadata: { finalizers: [] } });
    await flushTasks();
    await expect(kube.get(widgets, at('a'))).rejects.toMatchObject({ code: 'NotFound' });
  });

  test('with cascade=orphan what was owned stays, without an owner, before the owner goes', async () => {
    const kube = new FakeKube();
    const a = await makeWidget(kube, 'a');
    const b = await makeWidget(kube, 'b');
    const ownerReferences = [ownerOf(a), ownerOf(b)];
    await kube.create(podKind, podNamed({ ...at('one'), ownerReferences }));
    kube.holdCollector();
    kube.asOther().deleteBy(widgets, at('a'), 'Orphan');
    await flushTasks();
    expect((await kube.get(widgets, at('a'))).metadata).toMatchObject({ finalizers: ['orphan'] });
    kube.letCollectorGo();
    await flushTasks();
    await expect(kube.get(widgets, at('a'))).rejects.toMatchObject({ code: 'NotFound' });
    expect((await kube.get(podKind, at('one'))).metadata?.ownerReferences).toEqual([ownerOf(b)]);
  });

  test('keeps a claim Terminating while a Pod uses it, and a Pod until its kubelet is done', async () => {
    const kube = new FakeKube();
    const claim = await kube.create(claimKind, { metadata: at('data'), spec: {} });
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const spec = { containers: [{ name: 'etcd' }], nodeName: 'node', volumes };
    const pod = await kube.create(podKind, { metadata: at('pod'), spec });
    await kube.delete(claimKind, at('data'), claim.metadata?.uid ?? '');
    expect((await kube.get(claimKind, at('data'))).metadata?.deletionTimestamp).toBeDefined();
    await kube.delete(podKind, at('pod'), pod.metadata?.uid ?? '');
    expect((await kube.get(claimKind, at('data'))).metadata?.finalizers).toEqual(['kubernetes.io/pvc-protection']);
    kube.asOther().remove(podKind, at('pod'));
    await expect(kube.get(claimKind, at('data'))).rejects.toMatchObject({ code: 'NotFound' });
  });

  test('a watch from before the history is Expired; bookmarks and ends reach every watch', async () => {
    const kube = new FakeKube();
    const { signal } = new AbortController();
    const { resourceVersion } = await kube.list(configMapKind, {});
    const events = kube.watch(configMapKind, { resourceVersion, signal })[Symbol.asyncIterator]();
    expect(await events.next()).toMatchObject({ value: { type: 'OPEN' } });
    kube.compact();
    kube.bookmark();
    expect(await events.next()).toMatchObject({ value: { type: 'BOOKMARK', resourceVersion: '101' } });
    kube.endWatches();
    expect(await events.next()).toMatchObject({ done: true });
    expect(kube.openWatches).toBe(0);
    const late = kube.watch(configMapKind, { resourceVersion, signal })[Symbol.asyncIterator]();
    await late.next().catch((error: unknown) => expect(error).toMatchObject({ code: 'Expired' }));
    await expect(Promise.resolve(late.next())).resolves.toMatchObject({ done: true });
  });
});

function stopAt(n: number, at: number, crash: Error): void {
  if (n === at) throw crash;
}

async function makeWidget(kube: FakeKube, name: string) {
  return kube.create(widgets, { metadata: at(name), spec: {} });
}

function ownerOf({ apiVersion = '', kind = '', metadata = {} }: Awaited<ReturnType<typeof makeWidget>>) {
  return { apiVersion, kind, name: metadata.name ?? '', uid: metadata.uid ?? '' };
}
