// `storage.maxSize`: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { quotaForVolume } from '../../../../../../src/etcd/arguments.ts';
import { claimKind, podKind, storageClassKind } from '../../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { expectAnotherFinishes } from '../../../../../support/loop/interruptions.ts';
import { createSettled, editSpec, identityOf, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  OperationControllerHarness,
  withOperations,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../../../support/loop/restored.ts';
import { quotasOf, volumesOf } from '../../../../../support/loop/volumes-of.ts';
import { type SpecChanges, loopSpec } from '../../desired/example.ts';

const GiB = 2 ** 30;

/** Volumes of 2Gi have a quota of 0.67Gi. */
async function begin({ storage, ...more }: SpecChanges = {}, allowVolumeExpansion = true): Promise<TestEnv> {
  const env = new TestEnv();
  await env.others.create(storageClassKind, { metadata: { name: 'ssd' }, provisioner: 'test', allowVolumeExpansion });
  await createSettled(env, {
    size: 3,
    storage: { storageClassName: 'ssd', size: '2Gi', maxSize: '6Gi', ...storage },
    ...more,
  });
  return env;
}

async function fill(env: TestEnv, liveGiB: number): Promise<void> {
  const [pod] = await listAll(env, podKind);
  env.etcd.fill(pod?.status?.podIP ?? '', { live: Math.floor(liveGiB * GiB), old: 0 });
}

async function settle(env: TestEnv, operator = new TestOperator(env)): Promise<void> {
  await operator.pass();
  await untilSettled(env, operator);
}

async function expectSize(env: TestEnv, size: number, quota = quotaForVolume(size * GiB)): Promise<void> {
  expect(new Set((await volumesOf(env)).map(({ requested }) => requested))).toEqual(new Set([`${size}Gi`]));
  expect(new Set((await quotasOf(env)).values())).toEqual(new Set([quota]));
}

const warningOf = async (env: TestEnv) =>
  (await env.cluster()).status?.plan?.also?.find(({ reason }) => reason === 'StorageGrowthBlocked')?.message;

test.each([1, 3])('%s members grow at half of the quota, up to the limit, and the spec stays', async (size) => {
  const env = await begin({ size });
  for (const [live, expected] of [
    [0.3, 2],
    [0.35, 4],
    [0.8, 6],
    [1.3, 6],
  ] as const) {
    expect(await warningOf(env)).toBeUndefined();
    await fill(env, live);
    await settle(env);
    await expectSize(env, expected);
  }
  expect(await warningOf(env)).toContain('reached spec.storage.maxSize');
  expect(await env.cluster()).toMatchObject({ spec: { storage: { size: '2Gi' } }, status: { grownSize: '6Gi' } });
});

test('another operator finishes the growth after any write', async () => {
  const env = await begin();
  await fill(env, 0.4);
  await expectAnotherFinishes(env, 3, {
    go: settle,
    async check(each, when) {
      await expectCompleteCluster(each, 3, when);
      await expectSize(each, 4);
    },
  });
});

test('without the field and the status nothing shrinks or restarts, and new members get the size', async () => {
  const env = await begin();
  await fill(env, 0.4);
  await settle(env);
  const before = await identityOf(env);
  await editSpec(env, { storage: { maxSize: null } });
  const wiped: object = { status: null };
  await env.others.patch(etcdClusters, at, { metadata: {}, ...wiped }, 'status');
  await settle(env);
  expect(await identityOf(env)).toEqual(before);
  await env.resize(5);
  await settle(env);
  await expectSize(env, 4);
});

test('free space in the file is no reason to grow', async () => {
  const env = await begin();
  await fill(env, 0.6);
  await fill(env, 0.1);
  await settle(env);
  await expectSize(env, 2);
});

test.each([
  { storage: { size: '16Gi', maxSize: '100Gi' }, live: 4.1, size: 19, quota: 8 },
  { etcd: { ...loopSpec().etcd, backendQuota: '1Gi' }, live: 0.6, size: 3, quota: 1 },
])('growth stops at a quota of $quota Gi', async ({ live, size, quota, ...spec }) => {
  const env = await begin(spec);
  await fill(env, live);
  await settle(env);
  await expectSize(env, size, quota * GiB);
  expect(await warningOf(env)).toContain(`limit of ${quota}Gi`);
});

test('a class that cannot grow is named at once, and Replace gets past it', async () => {
  const env = await begin({}, false);
  expect(await warningOf(env)).toContain('StorageClass ssd');
  await fill(env, 0.4);
  await settle(env);
  await expectSize(env, 2);
  await editSpec(env, { storage: { updatePolicy: 'Replace' } });
  await settle(env);
  await expectSize(env, 4);
});

test('volumes that are larger than their request need no class that can grow, up to their capacity', async () => {
  const env = await begin({}, false);
  env.driver.manner = 'Never';
  const larger = { metadata: {}, status: { capacity: { storage: '5Gi' } } };
  for (const { metadata } of await listAll(env, claimKind))
    await env.others.patch(claimKind, { ...at, name: metadata?.name ?? '' }, larger, 'status');
  await settle(env);
  expect(await warningOf(env)).toBeUndefined();
  await fill(env, 0.4);
  await settle(env);
  await expectSize(env, 2, quotaForVolume(4 * GiB));
  expect(await warningOf(env)).toContain('StorageClass ssd');
});

test.each([
  { manner: { error: 'VolumeModificationRateExceeded' }, stepMs: 0 },
  { manner: 'Never', stepMs: 50_000 },
] as const)('a driver that does not expand is named, until it does: $manner', async ({ manner, stepMs }) => {
  const env = await begin();
  const operator = new TestOperator(env);
  env.driver.manner = manner;
  await fill(env, 0.4);
  for (let turn = 0; turn < 20; turn += 1) {
    await operator.pass();
    await env.moves();
    env.now += stepMs;
  }
  expect(await warningOf(env)).toEqual(expect.stringContaining('storage driver'));
  env.driver.manner = 'Online';
  await settle(env, operator);
  await expectSize(env, 4);
  expect(await warningOf(env)).toBeUndefined();
});

test('a closed maintenance window is named', async () => {
  const env = await begin();
  await editSpec(env, { maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } });
  await fill(env, 0.4);
  await reconcileUntil(env, new TestOperator(env), async () => (await env.cluster()).status?.volumeSize === '4Gi');
  expect(await warningOf(env)).toContain('maintenance window');
});

test.each([null, '3Gi'])('with maxSize %s, a restore after the loss of all PVCs keeps the size', async (maxSize) => {
  const env = await begin();
  await addOperatorPod(env);
  await addSnapshot(env);
  await fill(env, 0.4);
  await settle(env);
  const { clusterID = '' } = await identityOf(env);
  await editSpec(env, { storage: { maxSize } });
  await env.deletePods();
  await env.moves();
  for (const { metadata } of await listAll(env, claimKind))
    env.others.remove(claimKind, { ...at, name: metadata?.name ?? '' });
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
  const operator = new TestOperator(env);
  const all = withOperations(operator, new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => {
    // Reconciles are faster than the provisioner, so they see a new PVC unbound.
    for (let i = 0; i < 5; i += 1) {
      await operator.pass();
      expect((await env.cluster()).status?.grownSize).toBe('4Gi');
    }
    return hasOperationSucceeded(env, 'back');
  });
  await expectSize(env, 4);
});

test('a cluster is idle again after its volumes have grown', async () => {
  const env = await begin();
  await fill(env, 0.35);
  await settle(env);
  await expectSize(env, 4);
  const operator = new TestOperator(env, undefined, { hears: true });
  for (let n = 0; n < 3; n += 1) await operator.pass();
  expect(operator.memory.beginHealthProbe('prod/shop', env.now)?.observed.grownSize).toBe('4Gi');
});
