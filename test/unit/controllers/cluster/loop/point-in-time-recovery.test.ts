// Restores to a moment of a history: the whole loop against fakes. What the agents do with real data is in test/contract/history/etcd-recovery-targets.contract.ts.
import { expect, test } from '@jest/globals';
import { taskVariable } from '../../../../../src/agent/protocol/task.ts';
import { etcdClusters, etcdSnapshots } from '../../../../../src/crd/kinds.ts';
import { annotations, labels } from '../../../../../src/crd/labels.ts';
import type { Restore } from '../../../../../src/crd/schema/restore.ts';
import { claimKind, podKind } from '../../../../../src/kube/objects.ts';
import { parseTimeMs, rfc3339 } from '../../../../../src/values/time.ts';
import { snapshotEntries } from '../../../../support/fakes/restore.ts';
import { foundSnapshot, fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { editSpec, createSettled } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../support/sampling.ts';

const time = '2025-12-31T10:14:59Z';
const ofTime: Restore = { ...fromSnapshot, target: 'Time', time };
const newest: Restore = { ...fromSnapshot, target: 'Newest' };

/** A cluster whose snapshot and history are in the store. */
async function running(size: number) {
  const ground = new TestEnv();
  ground.kubelet.nodes = size + 1;
  await addOperatorPod(ground);
  await addSnapshot(ground);
  await createSettled(ground, { size });
  const { clusterID = '', members = [] } = (await ground.cluster()).status ?? {};
  const reported = { metadata: {}, status: { clusterID } };
  await ground.others.patch(etcdSnapshots, { ...at, name: 'nightly' }, reported, 'status');
  ground.kubelet.reached = { revision: '77', time, clusterID };
  return { ground, clusterID, old: members.map(({ name }) => name) };
}

async function finish(ground: TestEnv, operator = new TestOperator(ground)) {
  const all = withOperations(operator, new OperationControllerHarness(ground));
  await reconcileUntil(
    ground,
    all,
    async () => (await operationOf(ground, 'back'))?.status?.completionTime !== undefined,
  );
  return (await operationOf(ground, 'back'))?.status;
}

async function replayAsked(ground: TestEnv): Promise<unknown> {
  const { items } = await ground.others.list(podKind, { namespace: at.namespace });
  const pod = items.find(({ metadata }) => metadata?.labels?.[labels.restores] !== undefined);
  return JSON.parse(pod?.spec?.initContainers?.[0]?.env?.find(({ name }) => name === taskVariable)?.value ?? '').replay;
}

async function logOf(ground: TestEnv) {
  const [first] = (await ground.cluster()).status?.members ?? [];
  return (await ground.kubelet.diskOf(first?.name ?? '')).log;
}

function loseAll(ground: TestEnv, names: readonly string[]): void {
  for (const name of names) {
    ground.others.remove(claimKind, { ...at, name });
    ground.others.remove(podKind, { ...at, name });
  }
}

test.each<[Restore, string | undefined]>([
  [
    { ...ofTime, revisionJump: 0 },
    'Less. With `revisionJump` 0, clients that watched the saved cluster can miss changes. Restart them.',
  ],
  [ofTime, 'Less.'],
  [{ ...ofTime, revisionJump: 1_000_000_000 }, 'Less.'],
])('a new cluster with a short jump warns of watches that miss changes: %j', async (restore, warning) => {
  const ground = new TestEnv();
  await addOperatorPod(ground);
  await addSnapshot(ground);
  await ground.create(1);
  await editSpec(ground, { bootstrap: { restore } });
  ground.kubelet.reached = { revision: '77', time, warning: 'Less.' };
  await untilSettled(ground, new TestOperator(ground));
  expect((await ground.cluster()).status?.bootstrap?.reached?.warning).toBe(warning);
});

test('a new cluster waits for a moment that the history has, and then says what it has reached', async () => {
  const ground = new TestEnv();
  await addOperatorPod(ground);
  await addSnapshot(ground);
  await ground.create(1);
  await editSpec(ground, { bootstrap: { restore: { ...fromSnapshot, target: 'Revision', revision: 7_000_000_123 } } });
  const operator = new TestOperator(ground);
  await failFetching(ground, operator, 'MomentNotCovered');
  expect(await replayAsked(ground)).toEqual({ target: 'Revision', revision: '7000000123', copy: expect.any(String) });
  ground.kubelet.brokenRestore = undefined;
  ground.kubelet.reached = { revision: '77', time };
  await editSpec(ground, { bootstrap: { restore: { revision: 77 } } });
  await untilSettled(ground, operator);
  expect((await ground.cluster()).status?.bootstrap?.reached).toMatchObject({ revision: '77', time });
});

test('in place, no member stops for a moment that the history lacks', async () => {
  const { ground, clusterID, old } = await running(3);
  await createOperation(ground, 'back', { type: 'Restore', clusterID, restore: ofTime });
  const operator = new TestOperator(ground);
  await failFetching(ground, operator, 'MomentNotCovered');
  const askedTime = (await operationOf(ground, 'back'))?.metadata?.creationTimestamp;
  expect(await replayAsked(ground)).toMatchObject({ time, askedTime });
  expect((await ground.cluster()).status).toMatchObject({ clusterID, readyMembers: old.length });
  ground.kubelet.brokenRestore = undefined;
  expect((await finish(ground, operator))?.message).toContain(`${time} up to revision 77`);
  expect(await logOf(ground)).toEqual(expect.arrayContaining([...snapshotEntries]));
});

test('an operation for a time in the future is refused for good', async () => {
  const { ground, clusterID } = await running(1);
  const now = parseTimeMs((await ground.cluster()).status?.plan?.sinceTime ?? '');
  await createOperation(ground, 'back', {
    type: 'Restore',
    clusterID,
    restore: { ...ofTime, time: rfc3339(now + 3_600_000) },
  });
  expect((await finish(ground))?.message).toContain('in the future');
  await untilSettled(ground, new TestOperator(ground));
  expect((await ground.cluster()).status?.clusterID).toBe(clusterID);
});

async function expectAllWrites(ground: TestEnv, { clusterID, old }: Awaited<ReturnType<typeof running>>) {
  const { status } = await ground.cluster();
  expect(status?.recoveries).toMatchObject([{ clusterID, operation: 'back', survivor: expect.any(String) }]);
  const logs = await Promise.all(old.map(async (name) => (await ground.kubelet.diskOf(name)).log));
  const written = logs.flat().filter(({ type }) => type === 'write');
  expect(written.length).toBeGreaterThan(3);
  expect(await logOf(ground)).toEqual(expect.arrayContaining(written));
  const { items } = await ground.others.list(claimKind, { namespace: at.namespace });
  expect(items).toHaveLength(2 * old.length);
}

test('the newest moment in place has all writes up to the end of the old members', async () => {
  const before = await running(3);
  await createOperation(before.ground, 'back', { type: 'Restore', clusterID: before.clusterID, restore: newest });
  expect((await finish(before.ground))?.message).toContain('all writes');
  await expectAllWrites(before.ground, before);
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write',
  async (when) => {
    const before = await running(1);
    await createOperation(before.ground, 'back', { type: 'Restore', clusterID: before.clusterID, restore: newest });
    const { operator, left } = captureInterruptions(before.ground, when);
    await finish(before.ground, operator);
    for (const { ground } of sampleOf(left)) {
      ground.kubelet.reached = before.ground.kubelet.reached;
      await finish(ground);
      await expectAllWrites(ground, before);
    }
  },
  120_000,
);

test('the newest moment of another cluster comes from its history', async () => {
  const { ground, clusterID } = await running(1);
  ground.kubelet.reached = { revision: '77', time, clusterID: 'beef' };
  await createOperation(ground, 'back', { type: 'Restore', clusterID, restore: newest });
  await finish(ground);
  expect(await logOf(ground)).toEqual(expect.arrayContaining([...snapshotEntries]));
});

test('after the loss of all members, the history is read when it has their last writes', async () => {
  const { ground, clusterID, old } = await running(1);
  loseAll(ground, old);
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => (await ground.cluster()).status?.quorumLoss !== undefined);
  const lostAt = parseTimeMs((await ground.cluster()).status?.quorumLoss?.sinceTime ?? '');
  await editSpec(ground, { backup: { destination: foundSnapshot.location.destination, history: { interval: '30s' } } });
  await createOperation(ground, 'back', { type: 'Restore', clusterID, restore: newest });
  await finish(ground, operator);
  const { readTime = '' } = (await ground.cluster()).status?.bootstrap?.reached ?? {};
  expect(parseTimeMs(readTime)).toBeGreaterThan(lostAt + 30_000);
});

test('the policy Snapshot takes the newest moment, or less with a warning', async () => {
  const { ground, clusterID, old } = await running(1);
  const backup = { destination: foundSnapshot.location.destination, history: {} };
  await editSpec(ground, { backup, recovery: { quorumLoss: { policy: 'Snapshot', after: '1m' } } });
  loseAll(ground, old);
  const operator = new TestOperator(ground);
  ground.kubelet.reached = { revision: '2', time, clusterID, warning: 'Only the snapshot was restored.' };
  await reconcileUntil(ground, operator, () => replayAsked(ground).then(Boolean, () => false));
  expect(await replayAsked(ground)).toMatchObject({ target: 'Newest', orLess: true });
  await reconcileUntil(
    ground,
    operator,
    async () => (await ground.cluster()).status?.recoveries?.[0]?.newClusterID !== undefined,
  );
  expect((await ground.cluster()).status?.bootstrap?.reached).toMatchObject(ground.kubelet.reached);
});

test('after a takeover, the policy Snapshot restores nothing, and a person can', async () => {
  const { ground, clusterID, old } = await running(1);
  const backup = { destination: foundSnapshot.location.destination, history: {} };
  await editSpec(ground, { backup, recovery: { quorumLoss: { policy: 'Snapshot', after: '1m' } } });
  const metadata = { annotations: { [annotations.replacedBy]: `${clusterID}/beef/next` } };
  await ground.others.patch(etcdClusters, at, { metadata });
  loseAll(ground, old);
  const operator = new TestOperator(ground);
  const end = ground.now + 120_000;
  await reconcileUntil(ground, operator, async () => ground.now > end);
  const { plan, restore, recoveries } = (await ground.cluster()).status ?? {};
  expect([plan?.reason, restore, recoveries]).toEqual(['Replaced', undefined, undefined]);
  await createOperation(ground, 'back', { type: 'Restore', clusterID, restore: newest });
  expect(await finish(ground, operator)).toMatchObject({ result: 'Succeeded' });
  await untilSettled(ground, operator);
});
