// After a change, the operator reads only the changed kind again. Before an act, it reads the other kinds too.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import {
  claimKind,
  nodeKind,
  podKind,
  serviceKind,
  type Kind,
  type KubeObject,
} from '../../../../../../src/kube/objects.ts';
import { mutating } from '../../../../../support/fakes/admission.ts';
import { createSettled, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const settled = new TestEnv();
await createSettled(settled, { size: 3 });

/** An operator that has just read all objects. */
async function start() {
  const env = new TestEnv(settled);
  const operator = new TestOperator(env, undefined, { hears: true });
  for (let n = 0; n < 3; n += 1) await operator.pass();
  /** Reconciles after watch events of only these kinds. Resolves to the requests, such as `list Pod`. */
  const passAfter = async (...kinds: Kind<KubeObject>[]): Promise<string[]> => {
    await env.hasChanged();
    env.kube.used.clear();
    for (const kind of kinds) operator.memory.recordChange('prod/shop', undefined, kind);
    await operator.pass();
    return [...env.kube.used];
  };
  const member = { ...at, name: (await env.cluster()).status?.leader ?? '' };
  const deleteService = () => env.others.deleteBy(serviceKind, member, 'Background');
  return { env, passAfter, deleteService };
}

const allReads = [
  'get EtcdCluster',
  'list Pod',
  'list PersistentVolumeClaim',
  'list ConfigMap',
  'list Service',
  'get PodDisruptionBudget',
];

test.each<[string, Kind<KubeObject>, number, string[]]>([
  ['a Pod', podKind, 0, ['list Pod']],
  ['the cluster', etcdClusters, 0, ['get EtcdCluster']],
  ['a PVC', claimKind, 0, ['list PersistentVolumeClaim']],
  ['a Node', nodeKind, 0, allReads],
  ['a Pod, 10 s later', podKind, 10_000, allReads],
])('what is read after a change of %s', async (_, kind, ms, expected) => {
  const { env, passAfter } = await start();
  env.now += ms;
  expect((await passAfter(kind)).filter((request) => allReads.includes(request))).toEqual(expected);
});

test('nothing is reused while a policy hides an object from the watch', async () => {
  const { env, passAfter, deleteService } = await start();
  env.policy = mutating(serviceKind, ({ metadata }) => {
    Object.assign(metadata?.labels ?? {}, { [labels.managedBy]: 'platform' });
  });
  for (const { metadata } of await listAll(env, serviceKind))
    await env.others.patch(serviceKind, { ...at, name: metadata?.name ?? '' }, { metadata: {} });
  for (let n = 0; n < 4; n += 1) await passAfter(serviceKind);
  deleteService();
  expect(await passAfter()).toContain('list Service');
  expect(await listAll(env, serviceKind)).toHaveLength(5);
});

test('an act follows a read of all kinds, and one observation of the members', async () => {
  const { env, passAfter, deleteService } = await start();
  const status = env.etcd.status.bind(env.etcd);
  const asked: string[] = [];
  env.etcd.status = (to) => status(to).finally(() => asked.push(to.host));
  deleteService();
  expect(await passAfter(serviceKind)).toEqual(expect.arrayContaining(allReads));
  expect((await env.cluster()).status?.plan?.kind).toBe('Act');
  expect(asked).toHaveLength(3);
});

test('after an act, the operator reads the Pods and the kinds that it has written, before any watch reports them', async () => {
  const { env, passAfter, deleteService } = await start();
  deleteService();
  await passAfter(serviceKind);
  expect((await passAfter()).filter((request) => allReads.includes(request))).toEqual(['list Pod', 'list Service']);
  expect((await env.cluster()).status?.plan?.kind).toBe('Settled');
});

test('an act after an act follows a read of all kinds', async () => {
  const { env, passAfter, deleteService } = await start();
  await editSpec(env, { size: 5 });
  deleteService();
  const plans: (string | undefined)[] = [];
  for (const kinds of [[etcdClusters, serviceKind], []]) {
    expect(await passAfter(...kinds)).toEqual(expect.arrayContaining(allReads));
    plans.push((await env.cluster()).status?.plan?.kind);
  }
  expect(plans).toEqual(['Act', 'Act']);
});

test.each([
  ['by a rollout', false, (env: TestEnv) => editSpec(env, { etcd: { snapshotCount: 20_000 } })],
  ['by a scale-down', false, (env: TestEnv) => env.resize(1)],
  ['by others', true, (env: TestEnv) => env.deletePods()],
])('Pods that are deleted %s lead to a read of the namespace: %s', async (_, isRead, change) => {
  const env = new TestEnv(settled);
  env.kube.used.clear();
  await change(env);
  await untilSettled(env, new TestOperator(env));
  expect(env.kube.used.has('get Namespace')).toBe(isRead);
});

test('a change that no watch has reported yet stops an act', async () => {
  const { env, passAfter, deleteService } = await start();
  deleteService();
  await editSpec(env, { paused: true });
  await passAfter(serviceKind);
  expect((await env.cluster()).status?.plan?.reason).toBe('Paused');
});

test('a change is not forgotten if its read fails', async () => {
  const { env, passAfter } = await start();
  env.kube.fail({ error: new KubeError('Unavailable', 'connection refused'), verb: 'list' });
  await passAfter(podKind);
  expect(await passAfter()).toContain('list Pod');
});
