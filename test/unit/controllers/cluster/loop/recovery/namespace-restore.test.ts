// A backup tool has restored the namespace: the whole loop against fakes.
import { beforeAll, expect, test } from '@jest/globals';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { createSettled, deleteCluster, editSpec } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { restoreAll } from '../../../../../support/loop/namespace-restore.ts';
import { expectRecovered, type Lost } from '../../../../../support/loop/quorum-lost.ts';
import { sampleOf } from '../../../../../support/sampling.ts';
import { commandsIn, lintMessages } from '../../../../../support/wording.ts';

let original: Lost;

async function describeData(env: TestEnv): Promise<Lost> {
  for (let n = 0; n < 5; n += 1) await env.moves();
  const { clusterID = '', members = [] } = { ...(await env.cluster()).status };
  const names = members.map(({ name }) => name);
  const disks = await Promise.all(names.map((name) => env.kubelet.diskOf(name)));
  return { env, clusterID, names, writes: disks.map(({ log }) => log.filter(({ type }) => type === 'write')) };
}

beforeAll(async () => {
  const env = new TestEnv();
  env.kubelet.nodes = 9;
  await createSettled(env, { size: 3 });
  original = await describeData(env);
});

const choose = (env: TestEnv, retainedClaims?: string) => editSpec(env, { bootstrap: { retainedClaims } });

/** The plan once the operator has nothing left to do by itself. */
async function finalPlan(env: TestEnv) {
  const plan = async () => (await env.cluster()).status?.plan;
  await reconcileUntil(env, new TestOperator(env), async () =>
    ['Stalled', 'Settled'].includes((await plan())?.kind ?? ''),
  );
  expect(lintMessages(await plan())).toEqual([]);
  return plan();
}

const podsIn = async (env: TestEnv) => (await env.others.list(podKind, { namespace: at.namespace })).items;
const backup = { destination: { type: 'S3', s3: { bucket: 'backups' } } };

test.each([undefined, 'Adopt'])(
  'with retainedClaims %s, the cluster waits, and names the choice that works',
  async (choice) => {
    const env = await restoreAll(original.env);
    await choose(env, choice);
    expect(await finalPlan(env)).toMatchObject({
      reason: 'RetainedPVCs',
      action: expect.stringContaining('to Recover'),
    });
    expect(await podsIn(env)).toEqual([]);
  },
);

test('Recover takes the longest log, keeps the copies, and says what is lost and left', async () => {
  const env = await restoreAll(original.env);
  const [first = '', second = '', third = ''] = original.names;
  for (const name of [first, third]) {
    const disk = await env.kubelet.diskOf(name);
    disk.log = disk.log.slice(0, -2);
  }
  await choose(env, 'Recover');
  const [warning] = (await finalPlan(env))?.also ?? [];
  await expectRecovered({ ...original, env }, second);
  expect(warning).toMatchObject({ reason: 'LeftoverObjects', message: expect.stringContaining('lacks later writes') });
  expect(commandsIn(warning)).toEqual([
    `kubectl -n prod delete pods,services,configmaps,pvc -l 'etcdoperator.dev/cluster,etcdoperator.dev/member in (${original.names.join()})'`,
  ]);
});

test('also without Pods, and if the operator is stopped after a write', async () => {
  const start = await restoreAll(original.env, { without: [podKind] });
  await choose(start, 'Recover');
  const { operator, left } = captureInterruptions(start, 'after');
  await reconcileUntil(start, operator, async () => (await start.cluster()).status?.recoveries !== undefined);
  await untilSettled(start, new TestOperator(start));
  const [{ survivor = '' } = {}] = (await start.cluster()).status?.recoveries ?? [];
  for (const { env, at: write } of sampleOf(left)) {
    await finalPlan(env);
    await expectRecovered({ ...original, env }, survivor, write);
  }
}, 120_000);

test('a backup of the recovered namespace brings the newer data back, not the first copies', async () => {
  const once = await restoreAll(original.env);
  await choose(once, 'Recover');
  await finalPlan(once);
  const { clusterID } = await describeData(once);
  const twice = await restoreAll(once);
  expect((await finalPlan(twice))?.kind).toBe('Settled');
  expect((await twice.cluster()).status?.recoveries).toMatchObject([{ clusterID }]);
});

test('if etcd crashes on the best copy, the advice leads to the next one, on a new volume', async () => {
  const env = await restoreAll(original.env);
  await choose(env, 'Recover');
  await reconcileUntil(env, new TestOperator(env), async () => (await env.cluster()).status?.recoveries !== undefined);
  const container = { image: '', imageID: '', ready: false, restartCount: 2 };
  const terminated = { exitCode: 2, finishedAt: new Date(env.now).toISOString() };
  env.kubelet.brokenRestore = {
    initContainerStatuses: [
      { ...container, name: 'etcd', state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated } },
      { ...container, name: 'save', state: { running: {} } },
    ],
  };
  const [source = '', target = ''] = commandsIn(await finalPlan(env)).map((command) => /pvc (\S+)/.exec(command)?.[1]);
  env.kubelet.brokenRestore = undefined;
  const metadata = { annotations: { [annotations.lastEntry]: '0/0' } };
  await env.others.patch(claimKind, { ...at, name: source }, { metadata });
  env.others.deleteBy(claimKind, { ...at, name: target }, 'Background');
  await untilSettled(env, new TestOperator(env));
  const [{ survivor } = {}] = (await env.cluster()).status?.recoveries ?? [];
  expect(original.names.filter((name) => name !== source)).toContain(survivor);
});

test('empty volumes stall a recovery, and the advice leads to the store', async () => {
  const env = await restoreAll(original.env, { isEmpty: true });
  await editSpec(env, { backup, bootstrap: { retainedClaims: 'Recover' } });
  const { message, action } = { ...(await finalPlan(env)) };
  expect([message, action]).toEqual([
    expect.stringContaining('empty'),
    expect.stringMatching(/last-entry-.*fromBackup/),
  ]);
  await editSpec(env, { bootstrap: { retainedClaims: 'Ignore', fromBackup: { policy: 'Required' } } });
  expect(await finalPlan(env)).toMatchObject({ kind: 'Settled', also: [{ reason: 'LeftoverObjects' }] });
  expect((await env.cluster()).status?.bootstrap?.restore).toBeDefined();
});

test('beside older PVCs, the stall is still about the empty copies', async () => {
  const once = await restoreAll(original.env);
  await choose(once, 'Recover');
  await finalPlan(once);
  const { names } = await describeData(once);
  const plan = await finalPlan(await restoreAll(once, { isEmpty: true }));
  expect(plan?.message).toContain('empty');
  expect(commandsIn(plan)).toEqual([expect.stringContaining(`pvc ${names.join(' ')} ${annotations.lastEntry}-`)]);
});

test('with a store and without fromBackup, the choice names the store, and that way works', async () => {
  const env = await restoreAll(original.env);
  await editSpec(env, { backup });
  expect((await finalPlan(env))?.action).toMatch(/Recover.*newer.*Ignore.*fromBackup.policy to Required/);
  await editSpec(env, { bootstrap: { retainedClaims: 'Ignore', fromBackup: { policy: 'Required' } } });
  await finalPlan(env);
  expect((await env.cluster()).status?.bootstrap?.restore).toBeDefined();
});

test('copies go before fromBackup, and a wrong choice can be corrected until a member starts', async () => {
  const env = await restoreAll(original.env);
  await editSpec(env, { backup, bootstrap: { fromBackup: { policy: 'IfPresent' } } });
  expect((await finalPlan(env))?.action).toMatch(/Recover.*store, which can be newer.*Ignore/);
  await choose(env, 'Ignore');
  await reconcileUntil(env, new TestOperator(env), async () => (await podsIn(env)).length > 0);
  await choose(env, 'Recover');
  await untilSettled(env, new TestOperator(env));
  expect((await env.cluster()).status?.recoveries).toMatchObject([{ clusterID: original.clusterID }]);
});

test('after Ignore, the warning says that the cluster lacks the data of the copies', async () => {
  const env = await restoreAll(original.env);
  await choose(env, 'Ignore');
  expect((await finalPlan(env))?.also).toMatchObject([{ message: expect.stringContaining('without their data') }]);
});

test('a restored Pod without its PVC does not hold up the recovery from the others', async () => {
  const env = await restoreAll(original.env);
  env.others.remove(claimKind, { ...at, name: original.names[0] ?? '' });
  await choose(env, 'Recover');
  expect((await finalPlan(env))?.kind).toBe('Settled');
  expect((await env.cluster()).status?.recoveries).toMatchObject([{ clusterID: original.clusterID }]);
});

test('Recover does not override a restore in the spec', async () => {
  const env = await restoreAll(original.env);
  await editSpec(env, { bootstrap: { retainedClaims: 'Recover', restore: { source: 'Snapshot', snapshotName: 'a' } } });
  expect((await finalPlan(env))?.action).toContain('remove spec.bootstrap.restore');
});

test('recovered data keeps the size to which its volumes had grown', async () => {
  const env = await restoreAll(original.env);
  const metadata = { annotations: { [annotations.grownSize]: '8Gi' } };
  for (const name of original.names) await env.others.patch(claimKind, { ...at, name }, { metadata });
  await editSpec(env, { storage: { size: '2Gi' }, bootstrap: { retainedClaims: 'Recover' } });
  await finalPlan(env);
  expect((await env.cluster()).status).toMatchObject({ grownSize: '8Gi', volumeSize: '8Gi' });
});

test('copies of Pods with data in memory are not adopted', async () => {
  const from = new TestEnv();
  await createSettled(from, { size: 3, storage: { medium: 'Memory', size: '1Gi' } });
  const env = await restoreAll(from);
  expect(await finalPlan(env)).toMatchObject({ reason: 'RetainedPVCs', message: expect.stringContaining('in memory') });
  await choose(env, 'Ignore');
  expect(await finalPlan(env)).toMatchObject({ kind: 'Settled', also: [{ reason: 'LeftoverObjects' }] });
});

test('Recover adopts original PVCs, and the first UID stays with the data', async () => {
  const env = new TestEnv(original.env);
  const { uid } = { ...(await env.cluster()).metadata };
  for (const size of [5, 5]) {
    await deleteCluster(env, 'Background');
    await createSettled(env, { size, bootstrap: { retainedClaims: 'Recover' } });
    expect((await env.cluster()).status).toMatchObject({ clusterID: original.clusterID, originalUID: uid });
  }
  const { items } = await env.others.list(claimKind, {});
  expect(items.map(({ metadata }) => metadata?.annotations?.[annotations.originalUID])).toEqual(Array(5).fill(uid));
});
