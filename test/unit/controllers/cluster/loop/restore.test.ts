// A new cluster starts with a snapshot: the whole loop against fakes. Whatever interrupts the operator, the cluster has the data of the snapshot.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import type { Restore } from '../../../../../src/crd/schema/restore.ts';
import { claimKind, podKind } from '../../../../../src/kube/objects.ts';
import { exampleSpec } from '../desired/example.ts';
import { snapshotEntries } from '../../../../support/fakes/restore.ts';
import { foundSnapshot, fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../support/sampling.ts';
import { textOf } from '../../../../support/wording.ts';

async function begin(restore: Restore = fromSnapshot, size = 3): Promise<TestEnv> {
  const ground = new TestEnv();
  await addOperatorPod(ground);
  await addSnapshot(ground);
  await ground.others.create(etcdClusters, {
    metadata: { ...at },
    spec: exampleSpec({ size, bootstrap: { restore } }),
  });
  return ground;
}

async function expectRestored(ground: TestEnv, size: number, when = ''): Promise<void> {
  await expectCompleteCluster(ground, size, when);
  const { status } = await ground.cluster();
  expect(status?.bootstrap).toMatchObject({ restore: fromSnapshot, restoredSnapshot: foundSnapshot.location.manifest });
  for (const { name } of status?.members ?? []) {
    const { log } = await ground.kubelet.diskOf(name);
    expect({ when, name, log }).toEqual({ when, name, log: expect.arrayContaining([...snapshotEntries]) });
  }
}

const planOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan;
const slowMachine = 60_000;

test.each([1, 3])('a cluster of %s members has the data of the snapshot', async (size) => {
  const ground = await begin(fromSnapshot, size);
  const operator = new TestOperator(ground);
  await untilSettled(ground, operator);
  await expectRestored(ground, size);
  expect(operator.errors).toEqual([]);
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write, and another one continues',
  async (when) => {
    const whole = await begin();
    const { operator, left } = captureInterruptions(whole, when);
    await untilSettled(whole, operator);
    for (const { ground, at: write } of sampleOf(left)) {
      await untilSettled(ground, new TestOperator(ground));
      await expectRestored(ground, 3, `stopped ${when} write ${write}`);
    }
  },
  slowMachine,
);

test('nothing starts without the snapshot, and an edit corrects its name', async () => {
  const ground = await begin({ source: 'Snapshot', snapshotName: 'nightyl' });
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => (await planOf(ground))?.reason === 'SnapshotNotFound');
  for (let pass = 0; pass < 5; pass += 1) await operator.pass();
  expect((await ground.others.list(claimKind, {})).items).toEqual([]);
  const edit = { metadata: {}, spec: { bootstrap: { restore: fromSnapshot } } };
  await ground.others.patch(etcdClusters, at, edit);
  await untilSettled(ground, operator);
  await expectRestored(ground, 3);
});

test('a restore that fails is repeated, and no member starts before', async () => {
  const ground = await begin();
  const operator = new TestOperator(ground);
  const message = 'No identity of the Secret opens the snapshot.';
  await failFetching(ground, operator, 'DecryptionFailed', message);
  expect((await planOf(ground))?.message).toContain('No identity of the Secret opens the snapshot');
  ground.kubelet.brokenRestore = undefined;
  await untilSettled(ground, operator);
  await expectRestored(ground, 3);
});

test('a person names the snapshot, if the store has those of two etcd clusters', async () => {
  const ground = await begin();
  const operator = new TestOperator(ground);
  const message = 'The newest snapshot has revision 1.';
  await failFetching(ground, operator, 'SnapshotUnclear', message);
  expect((await planOf(ground))?.action).toContain('set `location.manifest`');
});

test('the last error stays in the status while the restore is tried again', async () => {
  const ground = await begin();
  const operator = new TestOperator(ground);
  await failFetching(ground, operator, 'StoreRefused', 'The key has ended.');
  ground.kubelet.brokenRestore = { phase: 'Pending' };
  ground.now += 60_000;
  for (let pass = 0; pass < 6; pass += 1) {
    await operator.pass();
    await ground.moves();
    expect(textOf(await planOf(ground))).toContain('The key has ended');
  }
  expect(await planOf(ground)).toMatchObject({ kind: 'Wait', reason: 'RestoringSnapshot' });
  const spec = { bootstrap: { restore: { ...fromSnapshot, revisionJump: 5 } } };
  await ground.others.patch(etcdClusters, at, { metadata: {}, spec });
  await operator.pass();
  expect(textOf(await planOf(ground))).not.toContain('The key has ended');
});

const container = { image: '', imageID: '', ready: false, restartCount: 0 };
const restorePodOf = async ({ others }: TestEnv) => (await others.list(podKind, { namespace: at.namespace })).items[0];

test('the status has the progress of a download, and a log that cannot be read stops nothing', async () => {
  const ground = await begin();
  const operator = new TestOperator(ground);
  ground.kubelet.brokenRestore = { initContainerStatuses: [{ ...container, name: 'fetch', state: { running: {} } }] };
  await reconcileUntil(
    ground,
    operator,
    async () => (await restorePodOf(ground))?.status?.initContainerStatuses !== undefined,
  );
  const pod = { ...at, name: (await restorePodOf(ground))?.metadata?.name ?? '' };
  for (const done of [100, 200]) {
    ground.now += 10_000;
    ground.others.writeLog(pod, 'fetch', `${JSON.stringify({ done, total: 500, unit: 'Bytes' })}\n`);
    await operator.pass();
  }
  expect((await planOf(ground))?.progress).toMatchObject({ done: 200, total: 500, secondsLeft: expect.any(Number) });
  ground.kube.forbid('log', 'Pod');
  ground.now += 10_000;
  await operator.pass();
  expect([(await planOf(ground))?.reason, operator.errors]).toEqual(['RestoringSnapshot', []]);
});

test.each([
  ['fetch', 'spec.backup.agent.resources', { backup: { agent: { resources: { limits: { memory: '1Gi' } } } } }],
  ['restore', 'spec.resources', { resources: { limits: { memory: '1Gi' } } }],
])('a restore whose container %s runs out of memory twice waits for an edit of %s', async (name, setting, spec) => {
  const ground = await begin();
  const operator = new TestOperator(ground);
  const state = { terminated: { exitCode: 137, reason: 'OOMKilled' } };
  ground.kubelet.brokenRestore = { phase: 'Failed', initContainerStatuses: [{ ...container, name, state }] };
  const pods = new Set<string>();
  const end = ground.now + 600_000;
  await reconcileUntil(ground, operator, async () => {
    const uid = (await restorePodOf(ground))?.metadata?.uid;
    if (uid !== undefined) pods.add(uid);
    ground.now += 20_000;
    return ground.now > end;
  });
  expect(pods.size).toBe(2);
  expect(await planOf(ground)).toMatchObject({ reason: 'OutOfMemory', message: expect.stringContaining(setting) });
  ground.kubelet.brokenRestore = undefined;
  await ground.others.patch(etcdClusters, at, { spec });
  for (let pass = 0; pass < 3; pass += 1) await operator.pass();
  expect((await planOf(ground))?.reason).toBe('RestoringSnapshot');
  await untilSettled(ground, operator);
});

test('the tool of etcd knows the memory limit of the members', async () => {
  const ground = await begin();
  await ground.others.patch(etcdClusters, at, { spec: { resources: { limits: { memory: '1Gi' } } } });
  await reconcileUntil(ground, new TestOperator(ground), async () => (await restorePodOf(ground)) !== undefined);
  const tool = (await restorePodOf(ground))?.spec?.initContainers?.at(-1);
  expect(tool?.env?.map(({ name }) => name)).toContain('GOMEMLIMIT');
});
