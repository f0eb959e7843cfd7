// An EtcdOperation replaces the data of a cluster with that of a snapshot: the whole loop against fakes. The old members serve until the new
// data is complete, and no old member serves beside the new ones. Whatever interrupts the operator, it ends there.
import { expect, test } from '@jest/globals';
import { etcdClusters, etcdOperations } from '../../../../../src/crd/kinds.ts';
import { annotations, labels } from '../../../../../src/crd/labels.ts';
import { claimKind, podKind } from '../../../../../src/kube/objects.ts';
import { snapshotEntries } from '../../../../support/fakes/restore.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { editSpec } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  isDone,
  operationOf,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../support/sampling.ts';

const slowMachine = 120_000;

interface Began {
  readonly ground: TestEnv;
  readonly clusterID: string;
  readonly old: readonly string[];
}

/** A cluster with data, and an operation that asks for a restore. */
async function begin(size: number, clusterID?: string): Promise<Began> {
  const ground = new TestEnv();
  await addOperatorPod(ground);
  await addSnapshot(ground);
  await ground.create(size);
  await untilSettled(ground, new TestOperator(ground));
  const { status } = await ground.cluster();
  const id = status?.clusterID ?? '';
  await createOperation(ground, 'back', { type: 'Restore', clusterID: clusterID ?? id, restore: fromSnapshot });
  return { ground, clusterID: id, old: (status?.members ?? []).map(({ name }) => name) };
}

const claimsOf = async (ground: TestEnv) => (await ground.others.list(claimKind, { namespace: at.namespace })).items;

async function finish(ground: TestEnv, operator = new TestOperator(ground)): Promise<void> {
  const all = withOperations(operator, new OperationControllerHarness(ground));
  await reconcileUntil(
    ground,
    all,
    async () => (await operationOf(ground, 'back'))?.status?.completionTime !== undefined,
  );
}

async function expectReplaced({ ground, clusterID, old }: Began, when = ''): Promise<void> {
  const { status } = await ground.cluster();
  expect({ when, id: status?.clusterID, size: status?.size, left: status?.restore }).toEqual({
    when,
    id: expect.not.stringMatching(clusterID),
    size: old.length,
    left: undefined,
  });
  const members = (status?.members ?? []).map(({ name }) => name);
  expect(members.filter((name) => old.includes(name))).toEqual([]);
  for (const name of members) {
    const { log } = await ground.kubelet.diskOf(name);
    expect({ when, name, log }).toEqual({ when, name, log: expect.arrayContaining([...snapshotEntries]) });
  }
  const kept = (await claimsOf(ground)).filter(({ metadata }) => old.includes(metadata?.name ?? ''));
  const notes = kept.map(({ metadata }) => metadata?.annotations?.[annotations.removed]);
  expect({ when, notes }).toEqual({ when, notes: old.map(() => 'Superseded') });
  expect(ground.etcd.violations).toEqual([]);
}

test.each([1, 3])('the data of %s members is replaced', async (size) => {
  const began = await begin(size);
  const operator = new TestOperator(began.ground);
  await finish(began.ground, operator);
  expect(await isDone(began.ground, 'back')).toBe(true);
  await expectReplaced(began);
  expect(operator.errors).toEqual([]);
});

test('the cluster is not Available while the old members are being stopped, although they still answer', async () => {
  const { ground } = await begin(3);
  const all = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
  await reconcileUntil(ground, all, async () => (await ground.cluster()).status?.clusterID === undefined);
  await all.pass();
  expect((await ground.cluster()).status?.conditions).toContainEqual(
    expect.objectContaining({ type: 'Available', status: 'False', reason: 'Recovering' }),
  );
});

test('without a version in the spec, the cluster keeps its version under an operator with another default', async () => {
  const { ground } = await begin(1);
  await editSpec(ground, { version: null });
  await finish(ground, new TestOperator(ground, undefined, { defaultVersion: '3.6.17' }));
  expect(await isDone(ground, 'back')).toBe(true);
  expect((await ground.cluster()).status?.version).toBe('3.6.16');
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write, and another one continues',
  async (when) => {
    const began = await begin(1);
    const { operator, left } = captureInterruptions(began.ground, when);
    await finish(began.ground, operator);
    for (const { ground, at: write } of sampleOf(left)) {
      await finish(ground);
      await expectReplaced({ ...began, ground }, `stopped ${when} write ${write}`);
    }
  },
  slowMachine,
);

test('the old members serve until the new data is complete', async () => {
  const { ground, clusterID, old } = await begin(3);
  const operator = new TestOperator(ground);
  await failFetching(ground, operator, 'StoreRefused');
  for (let pass = 0; pass < 40; pass += 1) {
    await operator.pass();
    await ground.moves();
    const { status } = await ground.cluster();
    expect([status?.clusterID, status?.readyMembers]).toEqual([clusterID, old.length]);
  }
  expect(ground.etcd.missingWrites()).toEqual([]);
});

test('with an invalid spec, the old members keep serving until somebody corrects it', async () => {
  const began = await begin(1);
  const { ground, clusterID } = began;
  // The CRD accepts such a size once it is stored.
  await editSpec(ground, { size: 2 });
  const operator = new TestOperator(ground);
  for (let pass = 0; pass < 20; pass += 1) {
    await operator.pass();
    await ground.moves();
  }
  const { status } = await ground.cluster();
  expect([status?.clusterID, status?.readyMembers, status?.plan?.reason]).toEqual([clusterID, 1, 'InvalidSpec']);
  await editSpec(ground, { size: 1 });
  await finish(ground, operator);
  await expectReplaced(began);
});

test.each([{ version: '3.7.3' }, { storage: { size: '20Gi' } }])(
  'if the snapshot does not fit, the spec can be corrected: %j',
  async (spec) => {
    const began = await begin(1);
    const { ground } = began;
    const operator = new TestOperator(ground);
    await failFetching(ground, operator, 'SnapshotTooNew');
    await editSpec(ground, spec);
    await reconcileUntil(ground, operator, async () => {
      const { version, storage } = (await ground.cluster()).status?.restore?.bootstrap ?? {};
      return version === spec.version || (storage !== undefined && storage.size === spec.storage?.size);
    });
    ground.kubelet.brokenRestore = undefined;
    await finish(ground, operator);
    await expectReplaced(began);
  },
);

test('the operation keeps the last error while the restore is tried again', async () => {
  const { ground } = await begin(1);
  const operator = new TestOperator(ground);
  await failFetching(ground, operator, 'StoreRefused', 'The key has ended.');
  ground.kubelet.brokenRestore = { phase: 'Pending' };
  ground.now += 60_000;
  await reconcileUntil(ground, operator, async () => (await ground.cluster()).status?.plan?.kind === 'Wait');
  await new OperationControllerHarness(ground).pass();
  const { items } = await ground.others.list(etcdOperations, {});
  expect(items[0]?.status?.message).toContain('The key has ended');
});

test('without the operation, what was prepared is deleted', async () => {
  const { ground, clusterID, old } = await begin(1);
  const operator = new TestOperator(ground);
  await failFetching(ground, operator, 'StoreRefused');
  const { metadata } = await ground.others.get(etcdOperations, { ...at, name: 'back' });
  await ground.others.delete(etcdOperations, { ...at, name: 'back' }, metadata?.uid ?? '');
  await untilSettled(ground, operator);
  const { status } = await ground.cluster();
  expect([status?.clusterID, status?.restore]).toEqual([clusterID, undefined]);
  expect((await claimsOf(ground)).map((claim) => claim.metadata?.name)).toEqual(old);
  expect((await ground.others.list(podKind, { namespace: at.namespace })).items).toHaveLength(1);
});

test('no old member has a Pod beside that of the restored one', async () => {
  const { ground, old } = await begin(3);
  const all = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
  await reconcileUntil(ground, all, async () => {
    const { items } = await ground.others.list(podKind, { namespace: at.namespace });
    const names = items
      .filter(({ metadata }) => metadata?.labels?.[labels.role])
      .map(({ metadata }) => metadata?.name ?? '');
    expect(names.some((name) => old.includes(name)) && names.some((name) => !old.includes(name))).toBe(false);
    return isDone(ground, 'back');
  });
});

test('an operation for another etcd cluster is refused for good', async () => {
  const { ground, clusterID } = await begin(1, 'cafe');
  const operator = new TestOperator(ground);
  for (let pass = 0; pass < 5; pass += 1) await operator.pass();
  expect((await ground.cluster()).status?.restore).toBeUndefined();
  await finish(ground);
  expect((await operationOf(ground, 'back'))?.status).toMatchObject({ result: 'Refused' });
  expect((await ground.cluster()).status?.clusterID).toBe(clusterID);
});

test('the old PVCs stay when the cluster is deleted with its PVCs', async () => {
  const { ground, old } = await begin(1);
  await finish(ground);
  const operator = new TestOperator(ground);
  const retention = { whenDeleted: 'Delete', whenScaled: 'Delete', whenReplaced: 'Delete' };
  await ground.others.patch(etcdClusters, at, { metadata: {}, spec: { storage: { retention } } });
  await untilSettled(ground, operator);
  const { metadata } = await ground.cluster();
  await ground.others.delete(etcdClusters, at, metadata?.uid ?? '');
  for (let pass = 0; pass < 10; pass += 1) {
    await operator.pass();
    await ground.moves();
  }
  expect((await claimsOf(ground)).map((claim) => claim.metadata?.name)).toEqual(old);
});
