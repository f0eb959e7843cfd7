// Each missing permission in turn: the status has the words of the server, the operator destroys nothing, and it
// continues by itself when the permission is granted.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { claimKind, serviceKind, storageClassKind } from '../../../../../../src/kube/objects.ts';
import type { Verb } from '../../../../../support/fakes/kube.ts';
import { editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { volumesOf } from '../../../../../support/loop/volumes-of.ts';

const statusOf = async (env: TestEnv) => (await env.cluster()).status;

async function conditionsOf(env: TestEnv): Promise<Record<string, string>> {
  const found = (await statusOf(env))?.conditions ?? [];
  return Object.fromEntries(found.map(({ type, status, reason }) => [type, `${status} ${reason}`]));
}

async function settledAt(size: number): Promise<TestEnv> {
  const env = new TestEnv();
  await env.create(size);
  await untilSettled(env, new TestOperator(env));
  return env;
}

test('without the permission to list EtcdOperations, or without their CRD, the operator still repairs members', async () => {
  const env = await settledAt(3);
  env.kube.forbid('list', 'EtcdOperation');
  await env.deletePods();
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  env.kube.permit();
  await env.deletePods();
  for (let i = 0; i < 3; i += 1)
    env.kube.fail({ error: new KubeError('NotFound', 'no such kind'), verb: 'list', kind: 'EtcdOperation' });
  await untilSettled(env, operator);
  expect(operator.errors).toEqual([]);
  await expectCompleteCluster(env, 3);
});

describe('without a permission to read', () => {
  const needed: readonly [Verb, string][] = [
    ['list', 'Pod'],
    ['list', 'PersistentVolumeClaim'],
    ['list', 'ConfigMap'],
    ['list', 'Service'],
    ['get', 'PodDisruptionBudget'],
  ];

  test.each(needed)('%s %s, the status keeps the last state and says what is missing', async (verb, kind) => {
    const env = await settledAt(3);
    const before = await statusOf(env);
    env.kube.forbid(verb, kind);
    await env.deletePods();
    const operator = new TestOperator(env);
    await operator.pass();
    await env.moves();
    expect(await conditionsOf(env)).toEqual({
      Ready: 'False MissingPermission',
      Reconciling: 'False MissingPermission',
      Stalled: 'True MissingPermission',
      Available: 'Unknown MissingPermission',
      UpToDate: 'Unknown MissingPermission',
      Degraded: 'Unknown MissingPermission',
    });
    const { phase, plan, members, history } = (await statusOf(env)) ?? {};
    expect([phase, plan]).toMatchObject([
      'ActionNeeded',
      {
        kind: 'Stalled',
        reason: 'MissingPermission',
        message: expect.stringContaining(`User "etcd-operator" cannot ${verb} resource "${kind}"`),
        action: expect.stringContaining('kubectl apply --server-side -k manifests/rbac'),
      },
    ]);
    expect(members).toEqual(before?.members);
    expect(history?.[0]).toMatchObject({ reason: 'Settled' });
    expect(operator.errors).toMatchObject([{ code: 'Forbidden' }]);
    expect(operator.writes).toEqual(['apply EtcdCluster/status']);
    const written = await env.cluster();
    await operator.pass();
    expect((await env.cluster()).metadata?.resourceVersion).toBe(written.metadata?.resourceVersion);
    env.kube.permit();
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 3);
  });

  test('Stalled has all missing permissions, always in the same order', async () => {
    const env = await settledAt(1);
    for (const [verb, kind] of needed) env.kube.forbid(verb, kind);
    await new TestOperator(env).pass();
    const stalled = (await statusOf(env))?.conditions?.find(({ type }) => type === 'Stalled');
    const missing = [...(stalled?.message ?? '').matchAll(/cannot (\w+) resource "(\w+)"/g)];
    expect(missing.map(([, verb, kind]) => [verb, kind])).toEqual(needed);
  });

  test('a PVC by its name, the operator does not take a missing PVC for lost', async () => {
    const env = await settledAt(3);
    env.kube.forbid('get', 'PersistentVolumeClaim');
    const name = (await statusOf(env))?.members?.[0]?.name ?? '';
    const operator = new TestOperator(env);
    await operator.pass();
    expect(await conditionsOf(env)).toMatchObject({ Ready: 'True Settled' });
    const labels = { metadata: { labels: { 'etcdoperator.dev/cluster': 'taken-off' } } };
    await env.others.patch(claimKind, { ...at, name }, labels);
    await operator.pass();
    expect(await conditionsOf(env)).toMatchObject({ Stalled: 'True MissingPermission' });
  });

  test('the EtcdCluster, the operator reports that in the log, the metric and /readyz', async () => {
    const env = await settledAt(1);
    env.kube.forbid('get', 'EtcdCluster');
    const operator = new TestOperator(env);
    await operator.pass();
    expect(operator.errors).toMatchObject([{ code: 'Forbidden' }]);
    expect(operator.accessDenied).toContain('cannot get resource "EtcdCluster"');
    expect(operator.writes).toEqual([]);
    env.kube.permit();
    await operator.pass();
    expect(operator.accessDenied).toBeUndefined();
  });

  test('and with another error at the same time, the operator only tries again', async () => {
    const env = await settledAt(1);
    env.kube.forbid('list', 'Pod');
    env.kube.fail({ verb: 'list', kind: 'ConfigMap', error: new Error('connection reset') });
    const operator = new TestOperator(env);
    await operator.pass();
    expect(operator.errors).toMatchObject([{ message: 'connection reset' }]);
    expect(await conditionsOf(env)).toMatchObject({ Ready: 'True Settled' });
  });
});

describe('without a permission to read classes', () => {
  const onClass = async (allowVolumeExpansion: boolean, updatePolicy: 'InPlace' | 'Replace') => {
    const env = new TestEnv();
    await env.others.create(storageClassKind, {
      metadata: { name: 'some' },
      provisioner: 'test',
      allowVolumeExpansion,
    });
    await createSettled(env, { size: 3, storage: { storageClassName: 'some' } });
    env.kube.forbid('get', 'StorageClass');
    await editSpec(env, { storage: { size: '16Gi', updatePolicy } });
    return env;
  };
  const capacities = async (env: TestEnv) => (await volumesOf(env)).map(({ capacity }) => capacity);

  test('volumes still grow', async () => {
    const env = await onClass(true, 'InPlace');
    await untilSettled(env, new TestOperator(env));
    await expectCompleteCluster(env, 3);
    expect(await capacities(env)).toEqual(['16Gi', '16Gi', '16Gi']);
  });

  test('the status has the refusal and what to do, and the operator continues after that', async () => {
    const env = await onClass(false, 'InPlace');
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => (await conditionsOf(env))['Degraded'] === 'True Forbidden');
    const { plan, conditions } = (await statusOf(env)) ?? {};
    expect(`${plan?.message ?? ''} ${plan?.action ?? ''}`).toContain('storage.updatePolicy: Replace');
    const degraded = conditions?.find(({ type }) => type === 'Degraded');
    expect(degraded?.message).toContain('the storageclass that provisions the pvc must support resize');
    await editSpec(env, { storage: { updatePolicy: 'Replace' } });
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 3);
    expect(await capacities(env)).toEqual(['16Gi', '16Gi', '16Gi']);
  });

  test('another change continues in spite of the refusal', async () => {
    const env = await onClass(false, 'InPlace');
    await editSpec(env, { etcd: { snapshotCount: 5_000 } });
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => {
      const { readyMembers } = (await statusOf(env)) ?? {};
      return readyMembers === 3 && (await conditionsOf(env))['UpToDate'] === 'False EarlierVolume';
    });
  });
});

describe('without a permission to write', () => {
  interface Story {
    readonly verb: Verb;
    readonly kind: string;
    /** The size before the change. Zero: the operator creates the cluster without the permission. */
    readonly before: number;
    readonly size: number;
    readonly change?: (env: TestEnv) => Promise<void>;
  }

  const spoil = async (env: TestEnv): Promise<void> => {
    const spoilt = { metadata: {}, spec: { publishNotReadyAddresses: false } };
    await env.others.patch(serviceKind, { ...at, name: 'shop-peers' }, spoilt);
  };
  const letGo = async (env: TestEnv): Promise<void> => {
    const retention = { metadata: {}, spec: { storage: { retention: { whenDeleted: 'Delete' } } } };
    await env.others.patch(etcdClusters, at, retention);
  };

  const change = async (env: TestEnv): Promise<void> => {
    const patch = { metadata: {}, spec: { etcd: { snapshotCount: 20_000 } } };
    await env.others.patch(etcdClusters, at, patch);
  };

  const born = { before: 0, size: 1 };
  const stories: readonly Story[] = [
    { verb: 'create', kind: 'Service', ...born },
    { verb: 'create', kind: 'PersistentVolumeClaim', ...born },
    { verb: 'create', kind: 'Pod', ...born },
    { verb: 'create', kind: 'ConfigMap', ...born },
    { verb: 'patch', kind: 'PersistentVolumeClaim', ...born },
    { verb: 'patch', kind: 'ConfigMap', ...born },
    { verb: 'patch', kind: 'Pod', ...born },
    { verb: 'apply', kind: 'Pod/status', ...born },
    { verb: 'create', kind: 'PodDisruptionBudget', before: 0, size: 3 },
    { verb: 'apply', kind: 'PodDisruptionBudget', before: 3, size: 5 },
    { verb: 'delete', kind: 'PodDisruptionBudget', before: 3, size: 1 },
    { verb: 'patch', kind: 'Service', before: 1, size: 1, change: spoil },
    { verb: 'delete', kind: 'Pod', before: 3, size: 1 },
    { verb: 'evict', kind: 'Pod', before: 3, size: 3, change },
    { verb: 'delete', kind: 'ConfigMap', before: 3, size: 1 },
    { verb: 'delete', kind: 'PersistentVolumeClaim', before: 3, size: 1 },
    { verb: 'patch', kind: 'EtcdCluster', before: 1, size: 1, change: letGo },
  ];

  test.each(stories)(
    '$verb $kind, Degraded says so until the permission is granted',
    async ({ verb, kind, before, size, change }) => {
      const env = before === 0 ? new TestEnv() : await settledAt(before);
      env.kube.forbid(verb, kind);
      if (before === 0) await env.create(size);
      else if (before !== size) await env.resize(size);
      await change?.(env);
      const operator = new TestOperator(env);
      const text = `User "etcd-operator" cannot ${verb} resource "${kind}"`;
      await reconcileUntil(env, operator, async () => (await conditionsOf(env))['Degraded'] === 'True Forbidden');
      const degraded = (await statusOf(env))?.conditions?.find(({ type }) => type === 'Degraded');
      expect(degraded?.message).toContain(text);
      expect((await conditionsOf(env))['Ready']).toMatch(/^False /);
      expect(operator.errors.map((error) => error.message).filter((message) => !message.includes(text))).toEqual([]);
      env.kube.permit();
      await untilSettled(env, operator);
      await expectCompleteCluster(env, size);
      expect((await conditionsOf(env))['Degraded']).toBe('False AllHealthy');
    },
  );

  test('the status, the operator reports that elsewhere, and makes no other write', async () => {
    const env = await settledAt(1);
    env.kube.forbid('apply', 'EtcdCluster/status');
    await env.resize(3);
    const operator = new TestOperator(env);
    for (let i = 0; i < 3; i += 1) await operator.pass();
    expect(operator.accessDenied).toContain('cannot apply resource "EtcdCluster/status"');
    expect(new Set(operator.writes)).toEqual(new Set(['apply EtcdCluster/status']));
    env.kube.permit();
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 3);
    expect(operator.accessDenied).toBeUndefined();
  });
});
