// A cluster that is the copy of another etcd: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { annotations, inQuorumGate } from '../../../../../src/crd/labels.ts';
import { claimKind, podKind, secretKind, serviceKind } from '../../../../../src/kube/objects.ts';
import { isFeederPod } from '../../../../support/fakes/feeder-pod.ts';
import {
  allIn,
  createStandby,
  deleteNamed,
  followingStandby,
  memberPods,
  namesIn,
  runReconciles,
  promoteStandby,
  statusIn,
  untilReason,
} from '../../../../support/loop/standbys.ts';
import { captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { editSpec, deleteCluster } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import { sampleOf } from '../../../../support/sampling.ts';

const conditionsIn = async (ground: TestEnv) =>
  Object.fromEntries(((await statusIn(ground)).conditions ?? []).map(({ type, status }) => [type, status]));

const feederNames = async (ground: TestEnv) =>
  (await allIn(ground, podKind)).filter(isFeederPod).map(({ metadata }) => metadata?.name);

const readyPods = async (ground: TestEnv) =>
  (await memberPods(ground)).filter(({ status }) =>
    status?.conditions?.some((c) => c.type === 'Ready' && c.status === 'True'),
  );

async function expectFollowing(ground: TestEnv, size: number, when = ''): Promise<void> {
  const { phase, standby, members = [], plan, leader } = await statusIn(ground);
  const notes = (await allIn(ground, claimKind)).map(({ metadata }) => metadata?.annotations?.[annotations.standby]);
  expect({ when, phase, standby, plan, notes, leader, ready: await readyPods(ground) }).toMatchObject({
    when,
    phase: 'Standby',
    standby: { phase: 'Following', behind: 0, revision: Number(ground.feeders.source.revision) },
    plan: { kind: 'Settled', reason: 'Following' },
    notes: Array.from({ length: size }, () => 'Follows'),
    leader: undefined,
    ready: [],
  });
  expect(await namesIn(ground)).toEqual(members.map(({ name }) => name));
  expect(ground.etcd.violations).toEqual([]);
}

async function untilOthers(ground: TestEnv, operator: TestOperator, before: readonly string[]): Promise<void> {
  await reconcileUntil(ground, operator, async () => !(await namesIn(ground)).some((name) => before.includes(name)));
  await untilSettled(ground, operator);
}

test.each([1, 3])('a copy of %s members follows, elects no leader, and is in no Service for clients', async (size) => {
  const { ground, operator } = await followingStandby({ size });
  await runReconciles(ground, operator, 10);
  await expectFollowing(ground, size);
  expect(await conditionsIn(ground)).toMatchObject({
    Ready: 'True',
    Reconciling: 'False',
    Stalled: 'False',
    Available: 'False',
    UpToDate: 'True',
    Degraded: 'False',
  });
  const status = await statusIn(ground);
  expect(status).toMatchObject({ clusterID: expect.any(String), membersReady: `${size}/${size}` });
  expect(status.standby).toMatchObject({ sourceClusterID: 'abc', comparedTime: expect.any(String), feeder: 1 });
  expect(JSON.stringify(status)).not.toContain('RecoverQuorum');
  expect([ground.feeders.orders, operator.errors]).toEqual([['Begin', 'Follow'], []]);
  const { log } = await ground.kubelet.diskOf(status.members?.[0]?.name ?? '');
  expect(log[0]).toMatchObject({ type: 'bootstrap', members: { length: 2 * size } });
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write, and another one continues',
  async (when) => {
    const whole = await createStandby();
    const { operator, left } = captureInterruptions(whole, when);
    await untilSettled(whole, operator);
    for (const { ground, at: write } of sampleOf(left)) {
      await untilSettled(ground, new TestOperator(ground));
      await expectFollowing(ground, 3, `stopped ${when} write ${write}`);
    }
  },
  60_000,
);

test('a gate that somebody has opened is closed again', async () => {
  const { ground, operator } = await followingStandby();
  const [name = ''] = await namesIn(ground);
  const opened = { metadata: {}, status: { conditions: [{ type: inQuorumGate, status: 'True' }] } };
  await ground.others.patch(podKind, { ...at, name }, opened, 'status');
  await runReconciles(ground, operator, 3);
  await expectFollowing(ground, 3);
});

test('each feeder has a higher number, and goes on with the same members', async () => {
  const { ground, operator } = await followingStandby();
  const before = await namesIn(ground);
  await deleteNamed(ground, podKind, 'shop-feeder-1');
  await ground.moves();
  await runReconciles(ground, operator, 8);
  await ground.kubelet.loseNode(ground.kubelet.nodeOf('shop-feeder-2'));
  await runReconciles(ground, operator, 8);
  expect(await feederNames(ground)).toEqual(['shop-feeder-2', 'shop-feeder-3']);
  const service = await ground.others.get(serviceKind, { ...at, name: 'shop-feeder' });
  expect(service.spec?.selector).toMatchObject({ 'etcdoperator.dev/feeder': '3' });
  expect([await namesIn(ground), ground.feeders.orders]).toEqual([before, ['Begin', 'Follow', 'Follow', 'Follow']]);
});

test('an edit corrects the URLs, and restarts no member', async () => {
  const { ground, operator } = await followingStandby();
  const before = await memberPods(ground);
  await editSpec(ground, { standby: { endpoints: { urls: ['http://other:2379'] } } });
  await runReconciles(ground, operator, 10);
  await expectFollowing(ground, 3);
  expect([await feederNames(ground), await memberPods(ground)]).toEqual([['shop-feeder-2'], before]);
});

type Event = (ground: TestEnv, first: string) => unknown;

test.each<[string, Event, number]>([
  ['the source has compacted', (ground) => ground.feeders.halt('Compacted'), 3],
  ['a PVC is deleted', (ground, first) => deleteNamed(ground, claimKind, first), 3],
  ['a disk is empty', async (ground, first) => [await ground.kubelet.wipe(first), ground.kubelet.kill(first)], 3],
  ['the size changes', (ground) => editSpec(ground, { size: 1 }), 1],
  ['the version changes, also down by two minors', (ground) => editSpec(ground, { version: '3.5.35' }), 3],
])('a copy begins again on new PVCs if %s', async (_, happen, size) => {
  const { ground, operator } = await followingStandby({ version: '3.7.3' });
  const before = await namesIn(ground);
  const { clusterID } = await statusIn(ground);
  ground.feeders.source = { ...ground.feeders.source, revision: '200' };
  await happen(ground, before[0] ?? '');
  await untilOthers(ground, operator, before);
  await expectFollowing(ground, size);
  expect((await statusIn(ground)).clusterID).not.toBe(clusterID);
  expect(operator.errors).toEqual([]);
});

test('also if a node is lost for recovery.replaceAfter', async () => {
  const { ground, operator } = await followingStandby({ recovery: { replaceAfter: '40s' } });
  const before = await namesIn(ground);
  await ground.kubelet.loseNode(ground.kubelet.nodeOf(before[0] ?? ''));
  await runReconciles(ground, operator, 10);
  expect([await namesIn(ground), (await statusIn(ground)).phase]).toEqual([before, 'Degraded']);
  await reconcileUntil(ground, operator, async () => (await namesIn(ground)).length > 3);
  await untilSettled(ground, operator);
  expect((await statusIn(ground)).members?.filter(({ name }) => !before.includes(name))).toHaveLength(3);
});

test('the old PVCs stay until the new copy has their revision', async () => {
  const { ground, operator } = await followingStandby();
  const before = await namesIn(ground);
  ground.kubelet.breakNew({ unschedulable: 'no room' });
  ground.feeders.halt('Compacted');
  await runReconciles(ground, operator, 40);
  expect(await namesIn(ground)).toEqual(expect.arrayContaining([...before]));
  expect(await namesIn(ground)).toHaveLength(6);
});

test.each([{ clusterID: 'def' }, { revision: '99' }, { term: '1' }])(
  'the copy keeps its data, and asks a person, if the source has %j',
  async (change) => {
    const { ground, operator } = await followingStandby();
    const before = await namesIn(ground);
    const source = ground.feeders.source;
    ground.feeders.source = { ...source, ...change };
    await editSpec(ground, { size: 5 });
    await runReconciles(ground, operator, 30);
    expect((await statusIn(ground)).plan).toMatchObject({ kind: 'Stalled', reason: 'SourceChanged' });
    expect([await namesIn(ground), ground.feeders.orders]).toEqual([before, ['Begin', 'Follow']]);
    expect(await memberPods(ground)).toHaveLength(3);
    ground.feeders.source = source;
    await untilOthers(ground, operator, before);
    await expectFollowing(ground, 5);
  },
);

test('the person can give the data up, by deleting the PVCs', async () => {
  const { ground, operator } = await followingStandby();
  const before = await namesIn(ground);
  ground.feeders.source = { ...ground.feeders.source, clusterID: 'def', revision: '5' };
  await untilReason(ground, operator, 'SourceChanged');
  for (const name of before) await deleteNamed(ground, claimKind, name);
  await untilOthers(ground, operator, before);
  await expectFollowing(ground, 3);
});

test('a PVC without the note Follows is never given up', async () => {
  const { ground, operator } = await followingStandby();
  const before = await namesIn(ground);
  const patch = { metadata: { annotations: { [annotations.standby]: '' } } };
  await ground.others.patch(claimKind, { ...at, name: before[0] ?? '' }, patch);
  ground.feeders.halt('Compacted');
  await runReconciles(ground, operator, 40);
  expect([await namesIn(ground), (await statusIn(ground)).plan?.reason]).toEqual([before, 'NotOnlyCopy']);
});

test('a change of the spec reaches the members before the takeover, on the same PVCs', async () => {
  const { ground, operator } = await followingStandby();
  const before = await namesIn(ground);
  await editSpec(ground, { resources: { requests: { memory: '1Gi' } } });
  await runReconciles(ground, operator, 12);
  await expectFollowing(ground, 3);
  const memory = (await memberPods(ground)).map(({ spec }) => spec?.containers[0]?.resources?.requests?.['memory']);
  expect([await namesIn(ground), memory]).toEqual([before, ['1Gi', '1Gi', '1Gi']]);
});

test('pause, size 0 and deletion give the feeder no order that changes the source', async () => {
  const { ground, operator } = await followingStandby();
  const before = await namesIn(ground);
  await editSpec(ground, { paused: true });
  await untilReason(ground, operator, 'Paused');
  expect(await conditionsIn(ground)).toMatchObject({ Ready: 'True', Available: 'False' });
  await editSpec(ground, { paused: false, size: 0 });
  await untilReason(ground, operator, 'Hibernated');
  expect(await namesIn(ground, podKind)).toEqual([]);
  await editSpec(ground, { size: 3 });
  await untilSettled(ground, operator);
  await expectFollowing(ground, 3);
  expect(await namesIn(ground)).toEqual(before);
  await deleteNamed(ground, etcdClusters, at.name);
  await operator.pass();
  expect(ground.feeders.orders).toEqual(['Begin', 'Follow', 'Follow']);
});

const uids = async (ground: TestEnv) => (await memberPods(ground)).map(({ metadata }) => metadata?.uid);

test('PVCs with the note TakenOver are an ordinary cluster, whatever spec and status say, and no member restarts', async () => {
  const { ground, operator } = await followingStandby();
  const before = await uids(ground);
  await promoteStandby(ground);
  ground.feeders.halt('Compacted');
  await untilReason(ground, operator, 'Settled');
  await expectCompleteCluster(ground, 3);
  expect([await uids(ground), (await readyPods(ground)).length]).toEqual([before, 3]);
  expect(await statusIn(ground)).toMatchObject({ phase: 'Healthy', standby: { phase: 'TakenOver' } });
  expect([...(await namesIn(ground, serviceKind)), ...(await namesIn(ground, secretKind))]).not.toContain(
    'shop-feeder',
  );
  await editSpec(ground, { standby: null });
  await runReconciles(ground, operator, 2);
  expect(await statusIn(ground)).not.toHaveProperty('standby');
  expect(await uids(ground)).toEqual(before);
});

test.each([
  ['TakenOver', promoteStandby, 'Settled', true],
  ['Follows', () => Promise.resolve(), 'Following', false],
])('Git brings the old spec back beside PVCs with the note %s', async (_, prepare, reason, isKept) => {
  const { ground, operator } = await followingStandby({ bootstrap: { retainedClaims: 'Adopt' } });
  await prepare(ground);
  const before = await namesIn(ground);
  const { spec } = await ground.cluster();
  await deleteCluster(ground, 'Background');
  await ground.others.create(etcdClusters, { metadata: { ...at }, spec });
  await untilReason(ground, operator, reason);
  await runReconciles(ground, operator, 5);
  expect((await namesIn(ground)).map((name) => before.includes(name))).toEqual([isKept, isKept, isKept]);
});

test('a copy that was deleted with cascade=orphan gets one feeder again', async () => {
  const { ground, operator } = await followingStandby();
  const before = await namesIn(ground);
  const { spec } = await ground.cluster();
  await deleteCluster(ground, 'Orphan');
  await ground.others.create(etcdClusters, { metadata: { ...at }, spec });
  await untilOthers(ground, operator, before);
  await expectFollowing(ground, 3);
  expect(await feederNames(ground)).toEqual(['shop-feeder-2']);
});

test('a cluster without standby has no feeder, and nobody asks for one', async () => {
  const ground = new TestEnv();
  await ground.create(1);
  await untilSettled(ground, new TestOperator(ground));
  expect(await statusIn(ground)).not.toHaveProperty('standby');
  expect(await conditionsIn(ground)).not.toHaveProperty('ReadyToSwitch');
  expect(await namesIn(ground, secretKind)).toEqual([]);
});
