// Databases that reach their quota: the loop against fakes. The operator stops after each write, and another one
// continues. The end is always the same: etcd accepts writes again, no leader was defragmented, and never two members
// at once.
import { describe, expect, test } from '@jest/globals';
import { taskVariable } from '../../../../../../src/agent/protocol/task.ts';
import { labels, snapshotAppName } from '../../../../../../src/crd/labels.ts';
import { podKind, storageClassKind } from '../../../../../../src/kube/objects.ts';
import { editSpec, isSettled, createSettled, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectAnotherFinishes } from '../../../../../support/loop/interruptions.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { runningPodStatus } from '../../../../../support/loop/snapshots.ts';

const hostsOf = async (env: TestEnv): Promise<readonly string[]> =>
  (await env.others.list(podKind, { namespace: at.namespace })).items.map(({ status }) => status?.podIP ?? '');

const mebi = 1024 ** 2;

const alarmsOf = async (env: TestEnv) => (await env.cluster()).status?.alarms;
const reasonOf = async (env: TestEnv) => (await env.cluster()).status?.plan?.reason;

/** Clients write through all members in turn, until etcd refuses. */
async function filled(size: number, full: number): Promise<TestEnv> {
  const env = new TestEnv();
  await createSettled(env, { size });
  for (const host of (await hostsOf(env)).slice(0, full)) env.etcd.bloat(host);
  for (let i = 0; i <= size; i += 1) await env.moves();
  return env;
}

const isCured = async (env: TestEnv): Promise<boolean> => (await isSettled(env)) && (await alarmsOf(env)) === undefined;

async function accepts(env: TestEnv): Promise<void> {
  for (const host of await hostsOf(env)) await env.etcd.write({ host, serverName: host }, `after-${host}`);
}

/** `stride`: the operator stops after every so many writes. */
describe.each([
  { size: 1, full: 1, stride: 1 },
  { size: 3, full: 1, stride: 3 },
  { size: 3, full: 2, stride: 3 },
  { size: 3, full: 3, stride: 1 },
])('$full of $size members full', ({ size, full, stride }) => {
  test('etcd accepts writes again, and no Pod restarts', async () => {
    const env = await filled(size, full);
    const before = await uidsOf(env, podKind);
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, () => isCured(env));
    await accepts(env);
    await expectCompleteCluster(env, size);
    expect(operator.writes.filter((write) => write === 'defragment')).toHaveLength(full);
    expect([await uidsOf(env, podKind), operator.errors]).toEqual([before, []]);
  });

  test('also if the operator stops after any write', async () => {
    await expectAnotherFinishes(await filled(size, full), stride, {
      go: (env, operator) => reconcileUntil(env, operator, () => isCured(env)),
      async check(env, when) {
        await accepts(env);
        await expectCompleteCluster(env, size, when);
      },
    });
  });
});

test('a full database cancels the running snapshot of its member, and no other', async () => {
  const env = await filled(1, 1);
  const { namespace } = at;
  const saved = { own: (await env.cluster()).status?.members?.[0]?.name, other: 'of-another-cluster' };
  const ofAgents = { [labels.name]: snapshotAppName };
  for (const [name, member] of Object.entries(saved)) {
    const task = { name: taskVariable, value: JSON.stringify({ kind: 'Snapshot', member: { name: member } }) };
    const spec = { containers: [{ name: 'agent', env: [task] }] };
    await env.others.create(podKind, { metadata: { namespace, name, labels: ofAgents }, spec });
    const running = { metadata: {}, status: runningPodStatus };
    await env.others.patch(podKind, { namespace, name }, running, 'status');
  }
  const operator = new TestOperator(env);
  await operator.pass();
  const { items } = await env.others.list(podKind, { namespace, labels: ofAgents });
  expect(operator.writes).toContain('defragment');
  expect(items.filter(({ metadata }) => !metadata?.deletionTimestamp)).toMatchObject([{ metadata: { name: 'other' } }]);
});

test('a member that is silent for long is neither replaced nor restarted', async () => {
  const env = await filled(3, 3);
  const before = await uidsOf(env, podKind);
  env.etcd.space.ticks = 20;
  const reasons = new Set<string | undefined>();
  await reconcileUntil(env, new TestOperator(env), async () => {
    env.now += 28_000;
    reasons.add(await reasonOf(env));
    return isCured(env);
  });
  expect(await uidsOf(env, podKind)).toEqual(before);
  const repairs = ['MemberDown', 'CreatingMembers', 'RecreatingPods', 'RestartingMember', 'RemovingVoter'];
  expect(repairs.filter((reason) => reasons.has(reason))).toEqual([]);
});

test('live keys fill the database: after an edit of the size, etcd accepts writes again', async () => {
  const env = new TestEnv();
  const metadata = { name: 'grows' };
  await env.others.create(storageClassKind, { metadata, provisioner: 'test', allowVolumeExpansion: true });
  await createSettled(env, { size: 3, storage: { storageClassName: 'grows', size: '8Gi' } });
  const [host = ''] = await hostsOf(env);
  env.etcd.fill(host, { live: 3300 * mebi, old: 200 * mebi });
  for (let i = 0; i < 4; i += 1) await env.moves();
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await reasonOf(env)) === 'NoSpace');
  const { status } = await env.cluster();
  expect(status).toMatchObject({
    phase: 'ActionNeeded',
    neededStorageSize: '14Gi',
    plan: { action: expect.stringContaining('14Gi') },
  });
  await editSpec(env, { storage: { size: status?.neededStorageSize } });
  await reconcileUntil(env, operator, () => isCured(env));
  await accepts(env);
  await expectCompleteCluster(env, 3);
  expect((await env.cluster()).status).not.toHaveProperty('neededStorageSize');
});

describe('an EtcdOperation', () => {
  test('defragments all members, the leader last, and says so', async () => {
    const env = new TestEnv();
    await createSettled(env, { size: 3 });
    await createOperation(env, 'now', { type: 'Defragment', compact: true });
    const operator = new TestOperator(env);
    await reconcileUntil(env, withOperations(operator, new OperationControllerHarness(env)), () =>
      hasOperationSucceeded(env, 'now'),
    );
    expect((await operationOf(env, 'now'))?.status?.message).toContain('3 of 3');
    expect(operator.writes.filter((write) => write === 'defragment')).toHaveLength(3);
    await expectCompleteCluster(env, 3);
  });

  test('moves leadership', async () => {
    const env = new TestEnv();
    await createSettled(env, { size: 3 });
    const { members = [], leader } = (await env.cluster()).status ?? {};
    const next = members.find(({ name }) => name !== leader)?.name ?? '';
    await createOperation(env, 'now', { type: 'MoveLeader', member: next });
    await reconcileUntil(env, withOperations(new TestOperator(env), new OperationControllerHarness(env)), () =>
      hasOperationSucceeded(env, 'now'),
    );
    expect((await env.cluster()).status?.leader).toBe(next);
  });

  test('waits while the cluster is paused, and begins afterwards', async () => {
    const env = new TestEnv();
    await createSettled(env, { size: 3 });
    await editSpec(env, { paused: true });
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await reconcileUntil(env, controllers, async () => (await env.cluster()).status?.phase === 'Paused');
    await createOperation(env, 'now', { type: 'Defragment' });
    const result = async () => (await operationOf(env, 'now'))?.status?.result;
    const defragmented = async () => (await env.cluster()).status?.members?.[0]?.defragmentedTime;
    await reconcileUntil(env, controllers, async () => (await operationOf(env, 'now'))?.status !== undefined);
    expect([await result(), await defragmented()]).toEqual([undefined, undefined]);
    await editSpec(env, { paused: false });
    await reconcileUntil(env, controllers, async () => (await result()) === 'Succeeded');
    expect(await defragmented()).toBeDefined();
  });
});
