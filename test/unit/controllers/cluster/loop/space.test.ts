// Databases that reach their quota: the loop against fakes. The operator stops after each write, and another one continues. The end is always the
// same: etcd accepts writes again, no leader was defragmented, and never two members at once.
import { describe, expect, test } from '@jest/globals';
import { podKind, storageClassKind } from '../../../../../src/kube/objects.ts';
import { editSpec, isSettled, createSettled, uidsOf } from '../../../../support/loop/lifecycle.ts';
import { expectAnotherFinishes } from '../../../../support/loop/interruptions.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  isDone,
  operationOf,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';

const hostsOf = async (ground: TestEnv): Promise<readonly string[]> =>
  (await ground.others.list(podKind, { namespace: at.namespace })).items.map(({ status }) => status?.podIP ?? '');

const mebi = 1024 ** 2;

const alarmsOf = async (ground: TestEnv) => (await ground.cluster()).status?.alarms;
const reasonOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan?.reason;

/** Clients write through all members in turn, until etcd refuses. */
async function filled(size: number, full: number): Promise<TestEnv> {
  const ground = new TestEnv();
  await createSettled(ground, { size });
  for (const host of (await hostsOf(ground)).slice(0, full)) ground.etcd.bloat(host);
  for (let i = 0; i <= size; i += 1) await ground.moves();
  return ground;
}

const isCured = async (ground: TestEnv): Promise<boolean> =>
  (await isSettled(ground)) && (await alarmsOf(ground)) === undefined;

async function accepts(ground: TestEnv): Promise<void> {
  for (const host of await hostsOf(ground)) await ground.etcd.write({ host, serverName: host }, `after-${host}`);
}

/** `stride`: the operator stops after every so many writes. */
describe.each([
  { size: 1, full: 1, stride: 1 },
  { size: 3, full: 1, stride: 3 },
  { size: 3, full: 2, stride: 3 },
  { size: 3, full: 3, stride: 1 },
])('$full of $size members full', ({ size, full, stride }) => {
  test('etcd accepts writes again, and no Pod restarts', async () => {
    const ground = await filled(size, full);
    const before = await uidsOf(ground, podKind);
    const operator = new TestOperator(ground);
    await reconcileUntil(ground, operator, () => isCured(ground));
    await accepts(ground);
    await expectCompleteCluster(ground, size);
    expect(operator.writes.filter((write) => write === 'defragment')).toHaveLength(full);
    expect([await uidsOf(ground, podKind), operator.errors]).toEqual([before, []]);
  });

  test('also if the operator stops after any write', async () => {
    await expectAnotherFinishes(await filled(size, full), stride, {
      go: (ground, operator) => reconcileUntil(ground, operator, () => isCured(ground)),
      async check(ground, when) {
        await accepts(ground);
        await expectCompleteCluster(ground, size, when);
      },
    });
  });
});

test('a member that is silent for long is neither replaced nor restarted', async () => {
  const ground = await filled(3, 3);
  const before = await uidsOf(ground, podKind);
  ground.etcd.space.ticks = 20;
  const reasons = new Set<string | undefined>();
  await reconcileUntil(ground, new TestOperator(ground), async () => {
    ground.now += 28_000;
    reasons.add(await reasonOf(ground));
    return isCured(ground);
  });
  expect(await uidsOf(ground, podKind)).toEqual(before);
  const repairs = ['MemberDown', 'CreatingMembers', 'RecreatingPods', 'RestartingMember', 'RemovingVoter'];
  expect(repairs.filter((reason) => reasons.has(reason))).toEqual([]);
});

test('live keys fill the database: after an edit of the size, etcd accepts writes again', async () => {
  const ground = new TestEnv();
  const metadata = { name: 'grows' };
  await ground.others.create(storageClassKind, { metadata, provisioner: 'test', allowVolumeExpansion: true });
  await createSettled(ground, { size: 3, storage: { storageClassName: 'grows', size: '8Gi' } });
  const [host = ''] = await hostsOf(ground);
  ground.etcd.fill(host, { live: 3300 * mebi, old: 200 * mebi });
  for (let i = 0; i < 4; i += 1) await ground.moves();
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => (await reasonOf(ground)) === 'NoSpace');
  const { status } = await ground.cluster();
  expect(status).toMatchObject({
    phase: 'ActionNeeded',
    neededStorageSize: '14Gi',
    plan: { action: expect.stringContaining('14Gi') },
  });
  await editSpec(ground, { storage: { size: status?.neededStorageSize } });
  await reconcileUntil(ground, operator, () => isCured(ground));
  await accepts(ground);
  await expectCompleteCluster(ground, 3);
  expect((await ground.cluster()).status).not.toHaveProperty('neededStorageSize');
});

describe('an EtcdOperation', () => {
  test('defragments all members, the leader last, and says so', async () => {
    const ground = new TestEnv();
    await createSettled(ground, { size: 3 });
    await createOperation(ground, 'now', { type: 'Defragment', compact: true });
    const operator = new TestOperator(ground);
    await reconcileUntil(ground, withOperations(operator, new OperationControllerHarness(ground)), () =>
      isDone(ground, 'now'),
    );
    expect((await operationOf(ground, 'now'))?.status?.message).toContain('3 of 3');
    expect(operator.writes.filter((write) => write === 'defragment')).toHaveLength(3);
    await expectCompleteCluster(ground, 3);
  });

  test('moves leadership', async () => {
    const ground = new TestEnv();
    await createSettled(ground, { size: 3 });
    const { members = [], leader } = (await ground.cluster()).status ?? {};
    const next = members.find(({ name }) => name !== leader)?.name ?? '';
    await createOperation(ground, 'now', { type: 'MoveLeader', member: next });
    await reconcileUntil(ground, withOperations(new TestOperator(ground), new OperationControllerHarness(ground)), () =>
      isDone(ground, 'now'),
    );
    expect((await ground.cluster()).status?.leader).toBe(next);
  });

  test('waits while the cluster is paused, and begins afterwards', async () => {
    const ground = new TestEnv();
    await createSettled(ground, { size: 3 });
    await editSpec(ground, { paused: true });
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await reconcileUntil(ground, controllers, async () => (await ground.cluster()).status?.phase === 'Paused');
    await createOperation(ground, 'now', { type: 'Defragment' });
    const result = async () => (await operationOf(ground, 'now'))?.status?.result;
    const defragmented = async () => (await ground.cluster()).status?.members?.[0]?.defragmentedTime;
    await reconcileUntil(ground, controllers, async () => (await operationOf(ground, 'now'))?.status !== undefined);
    expect([await result(), await defragmented()]).toEqual([undefined, undefined]);
    await editSpec(ground, { paused: false });
    await reconcileUntil(ground, controllers, async () => (await result()) === 'Succeeded');
    expect(await defragmented()).toBeDefined();
  });
});
