// Each missing permission in turn: the status has the words of the server, the operator destroys nothing, and it continues by itself when the
// permission is granted.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../src/errors.ts';
import { claimKind, serviceKind, storageClassKind } from '../../../../src/kube/objects.ts';
import type { Verb } from '../../../support/fakes/kube.ts';
import { editSpec, createSettled } from '../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { volumesOf } from '../../../support/loop/volumes-of.ts';

const statusOf = async (ground: TestEnv) => (await ground.cluster()).status;

async function conditionsOf(ground: TestEnv): Promise<Record<string, string>> {
  const found = (await statusOf(ground))?.conditions ?? [];
  return Object.fromEntries(found.map(({ type, status, reason }) => [type, `${status} ${reason}`]));
}

async function settledAt(size: number): Promise<TestEnv> {
  const ground = new TestEnv();
  await ground.create(size);
  await untilSettled(ground, new TestOperator(ground));
  return ground;
}

test('without the permission to list EtcdOperations, or without their CRD, the operator still repairs members', async () => {
  const ground = await settledAt(3);
  ground.kube.forbid('list', 'EtcdOperation');
  await ground.deletePods();
  const operator = new TestOperator(ground);
  await untilSettled(ground, operator);
  ground.kube.permit();
  await ground.deletePods();
  for (let i = 0; i < 3; i += 1)
    ground.kube.fail({ error: new KubeError('NotFound', 'no such kind'), verb: 'list', kind: 'EtcdOperation' });
  await untilSettled(ground, operator);
  expect(operator.errors).toEqual([]);
  await expectCompleteCluster(ground, 3);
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
    const ground = await settledAt(3);
    const before = await statusOf(ground);
    ground.kube.forbid(verb, kind);
    await ground.deletePods();
    const operator = new TestOperator(ground);
    await operator.pass();
    await ground.moves();
    expect(await conditionsOf(ground)).toEqual({
      Ready: 'False MissingPermission',
      Reconciling: 'False MissingPermission',
      Stalled: 'True MissingPermission',
      Available: 'Unknown MissingPermission',
      UpToDate: 'Unknown MissingPermission',
      Degraded: 'Unknown MissingPermission',
    });
    const { phase, plan, members, history } = (await statusOf(ground)) ?? {};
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
    const written = await ground.cluster();
    await operator.pass();
    expect((await ground.cluster()).metadata?.resourceVersion).toBe(written.metadata?.resourceVersion);
    ground.kube.permit();
    await untilSettled(ground, operator);
    await expectCompleteCluster(ground, 3);
  });

  test('Stalled has all missing permissions, always in the same order', async () => {
    const ground = await settledAt(1);
    for (const [verb, kind] of needed) ground.kube.forbid(verb, kind);
    await new TestOperator(ground).pass();
    const stalled = (await statusOf(ground))?.conditions?.find(({ type }) => type === 'Stalled');
    const missing = [...(stalled?.message ?? '').matchAll(/cannot (\w+) resource "(\w+)"/g)];
    expect(missing.map(([, verb, kind]) => [verb, kind])).toEqual(needed);
  });

  test('a PVC by its name, the operator does not take a missing PVC for lost', async () => {
    const ground = await settledAt(3);
    ground.kube.forbid('get', 'PersistentVolumeClaim');
    const name = (await statusOf(ground))?.members?.[0]?.name ?? '';
    const operator = new TestOperator(ground);
    await operator.pass();
    expect(await conditionsOf(ground)).toMatchObject({ Ready: 'True Settled' });
    const labels = { metadata: { labels: { 'etcdoperator.dev/cluster': 'taken-off' } } };
    await ground.others.patch(claimKind, { ...at, name }, labels);
    await operator.pass();
    expect(await conditionsOf(ground)).toMatchObject({ Stalled: 'True MissingPermission' });
  });

  test('the EtcdCluster, the operator reports that in the log, the metric and /readyz', async () => {
    const ground = await settledAt(1);
    ground.kube.forbid('get', 'EtcdCluster');
    const operator = new TestOperator(ground);
    await operator.pass();
    expect(operator.errors).toMatchObject([{ code: 'Forbidden' }]);
    expect(operator.accessDenied).toContain('cannot get resource "EtcdCluster"');
    expect(operator.writes).toEqual([]);
    ground.kube.permit();
    await operator.pass();
    expect(operator.accessDenied).toBeUndefined();
  });

  test('and with another error at the same time, the operator only tries again', async () => {
    const ground = await settledAt(1);
    ground.kube.forbid('list', 'Pod');
    ground.kube.fail({ verb: 'list', kind: 'ConfigMap', error: new Error('connection reset') });
    const operator = new TestOperator(ground);
    await operator.pass();
    expect(operator.errors).toMatchObject([{ message: 'connection reset' }]);
    expect(await conditionsOf(ground)).toMatchObject({ Ready: 'True Settled' });
  });
});

describe('without a permission to read classes', () => {
  const onClass = async (allowVolumeExpansion: boolean, updatePolicy: 'InPlace' | 'Replace') => {
    const ground = new TestEnv();
    await ground.others.create(storageClassKind, {
      metadata: { name: 'some' },
      provisioner: 'test',
      allowVolumeExpansion,
    });
    await createSettled(ground, { size: 3, storage: { storageClassName: 'some' } });
    ground.kube.forbid('get', 'StorageClass');
    await editSpec(ground, { storage: { size: '16Gi', updatePolicy } });
    return ground;
  };
  const capacities = async (ground: TestEnv) => (await volumesOf(ground)).map(({ capacity }) => capacity);

  test('volumes still grow', async () => {
    const ground = await onClass(true, 'InPlace');
    await untilSettled(ground, new TestOperator(ground));
    await expectCompleteCluster(ground, 3);
    expect(await capacities(ground)).toEqual(['16Gi', '16Gi', '16Gi']);
  });

  test('the status has the refusal and what to do, and the operator continues after that', async () => {
    const ground = await onClass(false, 'InPlace');
    const operator = new TestOperator(ground);
    await reconcileUntil(ground, operator, async () => (await conditionsOf(ground))['Degraded'] === 'True Forbidden');
    const { plan, conditions } = (await statusOf(ground)) ?? {};
    expect(`${plan?.message ?? ''} ${plan?.action ?? ''}`).toContain('storage.updatePolicy: Replace');
    const degraded = conditions?.find(({ type }) => type === 'Degraded');
    expect(degraded?.message).toContain('the storageclass that provisions the pvc must support resize');
    await editSpec(ground, { storage: { updatePolicy: 'Replace' } });
    await untilSettled(ground, operator);
    await expectCompleteCluster(ground, 3);
    expect(await capacities(ground)).toEqual(['16Gi', '16Gi', '16Gi']);
  });

  test('another change continues in spite of the refusal', async () => {
    const ground = await onClass(false, 'InPlace');
    await editSpec(ground, { etcd: { snapshotCount: 5_000 } });
    const operator = new TestOperator(ground);
    await reconcileUntil(ground, operator, async () => {
      const { readyMembers } = (await statusOf(ground)) ?? {};
      return readyMembers === 3 && (await conditionsOf(ground))['UpToDate'] === 'False EarlierVolume';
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
    readonly change?: (ground: TestEnv) => Promise<void>;
  }

  const spoil = async (ground: TestEnv): Promise<void> => {
    const spoilt = { metadata: {}, spec: { publishNotReadyAddresses: false } };
    await ground.others.patch(serviceKind, { ...at, name: 'shop-peers' }, spoilt);
  };
  const letGo = async (ground: TestEnv): Promise<void> => {
    const retention = { metadata: {}, spec: { storage: { retention: { whenDeleted: 'Delete' } } } };
    await ground.others.patch(etcdClusters, at, retention);
  };

  const change = async (ground: TestEnv): Promise<void> => {
    const patch = { metadata: {}, spec: { etcd: { snapshotCount: 20_000 } } };
    await ground.others.patch(etcdClusters, at, patch);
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
      const ground = before === 0 ? new TestEnv() : await settledAt(before);
      ground.kube.forbid(verb, kind);
      if (before === 0) await ground.create(size);
      else if (before !== size) await ground.resize(size);
      await change?.(ground);
      const operator = new TestOperator(ground);
      const words = `User "etcd-operator" cannot ${verb} resource "${kind}"`;
      await reconcileUntil(ground, operator, async () => (await conditionsOf(ground))['Degraded'] === 'True Forbidden');
      const degraded = (await statusOf(ground))?.conditions?.find(({ type }) => type === 'Degraded');
      expect(degraded?.message).toContain(words);
      expect((await conditionsOf(ground))['Ready']).toMatch(/^False /);
      expect(operator.errors.map((error) => error.message).filter((message) => !message.includes(words))).toEqual([]);
      ground.kube.permit();
      await untilSettled(ground, operator);
      await expectCompleteCluster(ground, size);
      expect((await conditionsOf(ground))['Degraded']).toBe('False AllHealthy');
    },
  );

  test('the status, the operator reports that elsewhere, and makes no other write', async () => {
    const ground = await settledAt(1);
    ground.kube.forbid('apply', 'EtcdCluster/status');
    await ground.resize(3);
    const operator = new TestOperator(ground);
    for (let i = 0; i < 3; i += 1) await operator.pass();
    expect(operator.accessDenied).toContain('cannot apply resource "EtcdCluster/status"');
    expect(new Set(operator.writes)).toEqual(new Set(['apply EtcdCluster/status']));
    ground.kube.permit();
    await untilSettled(ground, operator);
    await expectCompleteCluster(ground, 3);
    expect(operator.accessDenied).toBeUndefined();
  });
});
