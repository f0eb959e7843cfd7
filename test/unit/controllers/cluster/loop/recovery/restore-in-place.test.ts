// An EtcdOperation replaces the data of a cluster with that of a snapshot: the whole loop against fakes. The old
// members serve until the new data is complete, and no old member serves beside the new ones. Whatever interrupts the
// operator, it ends there.
import { expect, test } from '@jest/globals';
import { etcdClusters, etcdOperations } from '../../../../../../src/crd/kinds.ts';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import { claimKind, configMapKind, podKind, type Kind, type KubeObject } from '../../../../../../src/kube/objects.ts';
import { snapshotEntries } from '../../../../../support/fakes/restore.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { editSpec, installClusterCRD } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import {
  addOperatorPod,
  addSnapshot,
  failFetching,
  untilFirstMemberHasTicket,
} from '../../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../../support/sampling.ts';

const slowMachine = 120_000;

interface Began {
  readonly env: TestEnv;
  readonly clusterID: string;
  readonly old: readonly string[];
}

/** A cluster with data, and an operation that asks for a restore. */
async function begin(size: number, clusterID?: string): Promise<Began> {
  const env = new TestEnv();
  await addOperatorPod(env);
  await addSnapshot(env);
  await env.create(size);
  await untilSettled(env, new TestOperator(env));
  const { status } = await env.cluster();
  const id = status?.clusterID ?? '';
  await createOperation(env, 'back', { type: 'Restore', clusterID: clusterID ?? id, restore: fromSnapshot });
  return { env, clusterID: id, old: (status?.members ?? []).map(({ name }) => name) };
}

const claimsOf = async (env: TestEnv) => (await env.others.list(claimKind, { namespace: at.namespace })).items;

async function finish(env: TestEnv, operator = new TestOperator(env)): Promise<void> {
  const all = withOperations(operator, new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => (await operationOf(env, 'back'))?.status?.completionTime !== undefined);
}

async function expectReplaced({ env, clusterID, old }: Began, when = ''): Promise<void> {
  const { status } = await env.cluster();
  expect({ when, id: status?.clusterID, size: status?.size, left: status?.restore }).toEqual({
    when,
    id: expect.not.stringMatching(clusterID),
    size: old.length,
    left: undefined,
  });
  const members = (status?.members ?? []).map(({ name }) => name);
  expect(members.filter((name) => old.includes(name))).toEqual([]);
  for (const name of members) {
    const { log } = await env.kubelet.diskOf(name);
    expect({ when, name, log }).toEqual({ when, name, log: expect.arrayContaining([...snapshotEntries]) });
  }
  const kept = (await claimsOf(env)).filter(({ metadata }) => old.includes(metadata?.name ?? ''));
  const notes = kept.map(({ metadata }) => metadata?.annotations?.[annotations.removed]);
  expect({ when, notes }).toEqual({ when, notes: old.map(() => 'Superseded') });
  expect(env.etcd.violations).toEqual([]);
}

test.each([1, 3])('the data of %s members is replaced', async (size) => {
  const began = await begin(size);
  const operator = new TestOperator(began.env);
  await finish(began.env, operator);
  expect(await hasOperationSucceeded(began.env, 'back')).toBe(true);
  await expectReplaced(began);
  expect(operator.errors).toEqual([]);
});

test('the restored volume is lost after the old members were stopped: the restore is repeated', async () => {
  const began = await begin(3);
  const name = await untilFirstMemberHasTicket(began.env);
  began.env.others.remove(claimKind, { ...at, name });
  began.env.others.remove(podKind, { ...at, name });
  await finish(began.env);
  expect(await hasOperationSucceeded(began.env, 'back')).toBe(true);
  await expectReplaced(began);
});

test('the cluster is not Available while the old members are being stopped, although they still answer', async () => {
  const { env } = await begin(3);
  const all = withOperations(new TestOperator(env), new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => (await env.cluster()).status?.clusterID === undefined);
  await all.pass();
  expect((await env.cluster()).status?.conditions).toContainEqual(
    expect.objectContaining({ type: 'Available', status: 'False', reason: 'Recovering' }),
  );
});

test('without a version in the spec, the cluster keeps its version under an operator with another default', async () => {
  const { env } = await begin(1);
  await editSpec(env, { version: null });
  await finish(env, new TestOperator(env, undefined, { defaultVersion: '3.6.17' }));
  expect(await hasOperationSucceeded(env, 'back')).toBe(true);
  expect((await env.cluster()).status?.version).toBe('3.6.16');
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write, and another one continues',
  async (when) => {
    const began = await begin(3);
    const { operator, left } = captureInterruptions(began.env, when);
    await finish(began.env, operator);
    for (const { env, at: write } of sampleOf(left)) {
      await finish(env);
      await expectReplaced({ ...began, env }, `stopped ${when} write ${write}`);
    }
  },
  slowMachine,
);

test('the old members serve until the new data is complete', async () => {
  const { env, clusterID, old } = await begin(3);
  const operator = new TestOperator(env);
  await failFetching(env, operator, 'StoreRefused');
  for (let pass = 0; pass < 40; pass += 1) {
    await operator.pass();
    await env.moves();
    const { status } = await env.cluster();
    expect([status?.clusterID, status?.readyMembers]).toEqual([clusterID, old.length]);
  }
  expect(env.etcd.missingWrites()).toEqual([]);
});

test('with an invalid spec, the old members keep serving until somebody corrects it', async () => {
  const began = await begin(1);
  const { env, clusterID } = began;
  // The CRD accepts such a size once it is stored.
  await editSpec(env, { size: 2 });
  const operator = new TestOperator(env);
  for (let pass = 0; pass < 20; pass += 1) {
    await operator.pass();
    await env.moves();
  }
  const { status } = await env.cluster();
  expect([status?.clusterID, status?.readyMembers, status?.plan?.reason]).toEqual([clusterID, 1, 'InvalidSpec']);
  await editSpec(env, { size: 1 });
  await finish(env, operator);
  await expectReplaced(began);
});

test.each([{ version: '3.7.3' }, { storage: { size: '20Gi' } }])(
  'if the snapshot does not fit, the spec can be corrected: %j',
  async (spec) => {
    const began = await begin(1);
    const { env } = began;
    const operator = new TestOperator(env);
    await failFetching(env, operator, 'SnapshotTooNew');
    await editSpec(env, spec);
    await reconcileUntil(env, operator, async () => {
      const { version, storage } = (await env.cluster()).status?.restore?.bootstrap ?? {};
      return version === spec.version || (storage !== undefined && storage.size === spec.storage?.size);
    });
    // The rollout of a version replaces the only member.
    const old = ((await env.cluster()).status?.members ?? []).map(({ name }) => name);
    env.kubelet.brokenRestore = undefined;
    await finish(env, operator);
    await expectReplaced({ ...began, old });
  },
);

test('the operation keeps the last error while the restore is tried again', async () => {
  const { env } = await begin(1);
  const operator = new TestOperator(env);
  await failFetching(env, operator, 'StoreRefused', 'The key has ended.');
  env.kubelet.brokenRestore = { phase: 'Pending' };
  env.now += 60_000;
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.kind === 'Wait');
  await new OperationControllerHarness(env).pass();
  const { items } = await env.others.list(etcdOperations, {});
  expect(items[0]?.status?.message).toContain('The key has ended');
});

test('without the operation, what was prepared is deleted', async () => {
  const { env, clusterID, old } = await begin(1);
  const operator = new TestOperator(env);
  await failFetching(env, operator, 'StoreRefused');
  const { metadata } = await env.others.get(etcdOperations, { ...at, name: 'back' });
  await env.others.delete(etcdOperations, { ...at, name: 'back' }, metadata?.uid ?? '');
  await untilSettled(env, operator);
  const { status } = await env.cluster();
  expect([status?.clusterID, status?.restore]).toEqual([clusterID, undefined]);
  expect((await claimsOf(env)).map((claim) => claim.metadata?.name)).toEqual(old);
  expect((await env.others.list(podKind, { namespace: at.namespace })).items).toHaveLength(1);
});

test('no new member has a ticket while an old member has a Pod', async () => {
  const { env, old } = await begin(3);
  const all = withOperations(new TestOperator(env), new OperationControllerHarness(env));
  const membersWith = async (kind: Kind<KubeObject>) =>
    (await env.others.list(kind, { namespace: at.namespace })).items.flatMap(
      ({ metadata }) => metadata?.labels?.[labels.member] ?? [],
    );
  await reconcileUntil(env, all, async () => {
    const hasOldPod = (await membersWith(podKind)).some((name) => old.includes(name));
    const hasNewTicket = (await membersWith(configMapKind)).some((name) => !old.includes(name));
    expect(hasOldPod && hasNewTicket).toBe(false);
    return hasOperationSucceeded(env, 'back');
  });
});

test('an operation for another etcd cluster is refused for good', async () => {
  const { env, clusterID } = await begin(1, 'cafe');
  const operator = new TestOperator(env);
  for (let pass = 0; pass < 5; pass += 1) await operator.pass();
  expect((await env.cluster()).status?.restore).toBeUndefined();
  await finish(env);
  expect((await operationOf(env, 'back'))?.status).toMatchObject({ result: 'Refused' });
  expect((await env.cluster()).status?.clusterID).toBe(clusterID);
});

test('the old PVCs stay when the cluster is deleted with its PVCs', async () => {
  const { env, old } = await begin(1);
  await finish(env);
  const operator = new TestOperator(env);
  const retention = { whenDeleted: 'Delete', whenScaled: 'Delete', whenReplaced: 'Delete' };
  await env.others.patch(etcdClusters, at, { metadata: {}, spec: { storage: { retention } } });
  await untilSettled(env, operator);
  const { metadata } = await env.cluster();
  await installClusterCRD(env);
  await env.others.delete(etcdClusters, at, metadata?.uid ?? '');
  for (let pass = 0; pass < 10; pass += 1) {
    await operator.pass();
    await env.moves();
  }
  expect((await claimsOf(env)).map((claim) => claim.metadata?.name)).toEqual(old);
});

test('a restore that works has no Warning Event', async () => {
  const { env } = await begin(3);
  env.kubelet.nodes = 9;
  const operator = new TestOperator(env);
  await finish(env, operator);
  expect(operator.events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason)).toEqual([]);
});
