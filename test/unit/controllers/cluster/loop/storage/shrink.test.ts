// A lower `storage.size`: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { quotaForVolume } from '../../../../../../src/etcd/arguments.ts';
import { claimKind, podKind, storageClassKind } from '../../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { expectAnotherFinishes } from '../../../../../support/loop/interruptions.ts';
import { createSettled, editSpec, identityOf, listAll, uidsOf } from '../../../../../support/loop/lifecycle.ts';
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
import { lintMessages } from '../../../../../support/wording.ts';
import { loopSpec, type SpecChanges } from '../../desired/example.ts';

const GiB = 2 ** 30;

async function begin({ storage, ...more }: SpecChanges = {}): Promise<TestEnv> {
  const env = new TestEnv();
  const ssd = { metadata: { name: 'ssd' }, provisioner: 'test', allowVolumeExpansion: true };
  await env.others.create(storageClassKind, ssd);
  await createSettled(env, {
    size: 3,
    storage: { storageClassName: 'ssd', size: '8Gi', updatePolicy: 'Replace', ...storage },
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

/** Reconciles long enough for a replacement. */
async function goOn(env: TestEnv): Promise<void> {
  const operator = new TestOperator(env);
  for (let turn = 0; turn < 40; turn += 1) {
    await operator.pass();
    await env.moves();
    env.now += 1000;
  }
}

async function expectSize(env: TestEnv, size: number, quota = quotaForVolume(size * GiB)): Promise<void> {
  expect(new Set((await volumesOf(env)).map(({ requested }) => requested))).toEqual(new Set([`${size}Gi`]));
  expect(new Set((await quotasOf(env)).values())).toEqual(new Set([quota]));
}

const objectsOf = async (env: TestEnv) => [await uidsOf(env, podKind), await uidsOf(env, claimKind)];

async function expectBlocked(env: TestEnv, before: unknown): Promise<string> {
  await goOn(env);
  expect(await objectsOf(env)).toEqual(before);
  const { plan } = (await env.cluster()).status ?? {};
  expect(plan).toMatchObject({ kind: 'Stalled', reason: 'VolumesCannotChange' });
  expect(lintMessages(plan)).toEqual([]);
  return plan?.action ?? '';
}

const withQuota = (backendQuota: string) => ({ etcd: { ...loopSpec().etcd, backendQuota } });

describe('a size that fits', () => {
  test.each([1, 3])('replaces %s members, and restarts none', async (size) => {
    const env = await begin({ size });
    await fill(env, 0.3);
    const old = new Map((await listAll(env, podKind)).map(({ metadata }) => [metadata?.name, metadata?.uid]));
    await editSpec(env, { storage: { size: '2Gi' } });
    await reconcileUntil(env, new TestOperator(env), async () => {
      const left = (await listAll(env, podKind)).filter(({ metadata }) => old.has(metadata?.name));
      expect(left.map(({ metadata }) => metadata?.uid)).toEqual(left.map(({ metadata }) => old.get(metadata?.name)));
      return left.length === 0;
    });
    await settle(env);
    await expectSize(env, 2);
    expect((await env.cluster()).status?.recordedStorage).toEqual({ specSize: '2Gi', size: '2Gi' });
  });

  test('is reached by another operator after any write', async () => {
    const env = await begin({ size: 1 });
    await editSpec(env, { storage: { size: '2Gi' } });
    await expectAnotherFinishes(env, 3, {
      go: settle,
      async check(each, when) {
        await expectCompleteCluster(each, 1, when);
        await expectSize(each, 2);
      },
    });
  });

  test('goes by requests, so a provisioner that gives more causes no second replacement', async () => {
    const env = await begin();
    await editSpec(env, { storage: { size: '2Gi' } });
    const larger = { metadata: {}, status: { capacity: { storage: '100Gi' } } };
    const names = new Set<string>();
    await reconcileUntil(env, new TestOperator(env), async () => {
      for (const { metadata: { name = '' } = {}, status } of await listAll(env, claimKind)) {
        names.add(name);
        if (status?.phase === 'Bound') await env.others.patch(claimKind, { ...at, name }, larger, 'status');
      }
      return (await volumesOf(env)).every(({ requested }) => requested === '2Gi');
    });
    await settle(env);
    await expectSize(env, 2);
    expect(names.size).toBe(6);
  });

  test('can be reverted halfway', async () => {
    const env = await begin();
    await editSpec(env, { storage: { size: '2Gi' } });
    await reconcileUntil(env, new TestOperator(env), async () => (await env.cluster()).status?.volumeSize === '2Gi');
    await editSpec(env, { storage: { size: '8Gi', updatePolicy: 'InPlace' } });
    await settle(env);
    await expectSize(env, 8);
  });

  test('replaces no further member when the data has outgrown it', async () => {
    const env = await begin();
    await editSpec(env, { storage: { size: '2Gi' } });
    await reconcileUntil(env, new TestOperator(env), async () => (await env.cluster()).status?.volumeSize === '2Gi');
    await fill(env, 0.4);
    await goOn(env);
    await expectBlocked(env, await objectsOf(env));
    expect((await volumesOf(env)).filter(({ requested }) => requested === '8Gi').length).toBeGreaterThanOrEqual(2);
  });
});

describe('a size that is too small', () => {
  test.each(
    Object.entries({
      'for the data': [{}, 0.4, { storage: { size: '2Gi' } }],
      'for the WAL': [{}, 0, { storage: { size: '100Mi' } }],
      'with another class': [{}, 0.4, { storage: { size: '2Gi', storageClassName: 'other' } }],
      'with automatic growth': [{ storage: { maxSize: '16Gi' } }, 0.4, { storage: { size: '2Gi' } }],
      'with a lower quota': [withQuota('3Gi'), 0.4, { storage: { size: '2Gi' }, etcd: { backendQuota: '512Mi' } }],
    } as const),
  )('%s changes no member, and its revert neither', async (_, [spec, live, edit]) => {
    const env = await begin(spec);
    await fill(env, live);
    const before = await objectsOf(env);
    const { storage, etcd } = (await env.cluster()).spec;
    await editSpec(env, edit);
    await expectBlocked(env, before);
    await editSpec(env, { storage: { updatePolicy: 'InPlace' } });
    await expectBlocked(env, before);
    await editSpec(env, { storage, etcd });
    await settle(env);
    expect(await objectsOf(env)).toEqual(before);
  });

  test('has advice that works', async () => {
    const env = await begin();
    await fill(env, 0.4);
    await editSpec(env, { storage: { size: '2Gi' } });
    expect(await expectBlocked(env, await objectsOf(env))).toContain('`spec.storage.size` to 3Gi');
    await editSpec(env, { storage: { size: '3Gi' } });
    await settle(env);
    await expectSize(env, 3);
  });

  test('does not reach the members of a restore in place', async () => {
    const env = await begin();
    await addOperatorPod(env);
    await addSnapshot(env);
    await fill(env, 0.4);
    await editSpec(env, { storage: { size: '2Gi' } });
    await goOn(env);
    const { clusterID = '' } = await identityOf(env);
    await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
    const all = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await reconcileUntil(env, all, async () => {
      const now = (await env.cluster()).status?.clusterID;
      return now !== undefined && now !== clusterID;
    });
    expect((await volumesOf(env)).length).toBeGreaterThan(3);
    await expectSize(env, 8);
    await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'back'));
  });

  test('reaches no member that joins for another reason', async () => {
    const env = await begin();
    await fill(env, 0.4);
    await editSpec(env, { size: 5, storage: { size: '2Gi' } });
    await reconcileUntil(env, new TestOperator(env), async () => (await env.cluster()).status?.readyMembers === 5);
    await expectSize(env, 8);
  });
});

describe('no member is replaced', () => {
  test('by an operator upgrade, although the PVCs are larger than the spec', async () => {
    const env = await begin();
    const before = await objectsOf(env);
    const byHand = { metadata: {}, spec: { resources: { requests: { storage: '16Gi' } } } };
    for (const { metadata: { name = '' } = {} } of await listAll(env, claimKind))
      await env.others.patch(claimKind, { ...at, name }, byHand);
    await env.moves();
    const ofEarlierRelease: object = { status: { recordedStorage: null, volumeSize: '16Gi' } };
    await env.others.patch(etcdClusters, at, { metadata: {}, ...ofEarlierRelease }, 'status');
    await goOn(env);
    expect(await objectsOf(env)).toEqual(before);
    expect((await env.cluster()).status).toMatchObject({ volumeSize: '16Gi', recordedStorage: { size: '8Gi' } });
  });

  test('by the revert of an expansion that not all volumes have got', async () => {
    const env = await begin();
    const claims = await uidsOf(env, claimKind);
    await editSpec(env, { storage: { size: '16Gi' } });
    const hasBegun = async () => (await volumesOf(env)).some(({ requested }) => requested === '16Gi');
    await reconcileUntil(env, new TestOperator(env), hasBegun);
    await editSpec(env, { storage: { size: '8Gi' } });
    await settle(env);
    expect(await uidsOf(env, claimKind)).toEqual(claims);
  });
});

describe('volumes that have grown by themselves', () => {
  async function grown(size: number, whenReplaced: 'Retain' | 'Delete' = 'Delete'): Promise<TestEnv> {
    const retention = { ...loopSpec().storage.retention, whenReplaced };
    const env = await begin({ size, storage: { size: '2Gi', maxSize: '16Gi', retention } });
    await fill(env, 0.35);
    await settle(env);
    await expectSize(env, 4);
    return env;
  }

  test.each([
    [{ size: '1Gi' }, { maxSize: '3Gi' }],
    [{ maxSize: '3Gi' }, { size: '1Gi' }],
  ])('stay with %j, and shrink with %j too', async (first, second) => {
    const env = await grown(3, 'Retain');
    const before = await identityOf(env);
    await editSpec(env, { storage: first });
    await settle(env);
    expect(await identityOf(env)).toEqual(before);
    await editSpec(env, { storage: second });
    await settle(env);
    await goOn(env);
    expect(new Set((await quotasOf(env)).values())).toEqual(new Set([quotaForVolume(3 * GiB)]));
    expect((await env.cluster()).status).toMatchObject({ volumeSize: '3Gi', grownSize: '3Gi', phase: 'Healthy' });
  });

  test('stay with a lower maxSize if the operator has reused its read of the EtcdCluster', async () => {
    const env = await grown(3);
    const before = await identityOf(env);
    const operator = new TestOperator(env, undefined, { hears: true });
    await operator.pass();
    operator.memory.recordChange('prod/shop', undefined, podKind);
    await operator.pass();
    await editSpec(env, { storage: { maxSize: '3Gi' } });
    await goOn(env);
    expect(await identityOf(env)).toEqual(before);
  });

  test('keep their size through a replacement while the shrink waits, and through its revert', async () => {
    const env = await grown(1);
    const [old] = await uidsOf(env, claimKind);
    await editSpec(env, { storage: { size: '1Gi', maxSize: null }, etcd: { logLevel: 'Warn' } });
    await reconcileUntil(env, new TestOperator(env), async () => !(await uidsOf(env, claimKind)).includes(old ?? ''));
    await expectSize(env, 4);
    await editSpec(env, { storage: { size: '2Gi' } });
    await settle(env);
    await expectSize(env, 4);
  });
});
