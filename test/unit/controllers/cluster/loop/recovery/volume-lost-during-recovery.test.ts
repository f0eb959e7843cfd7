// A further volume is lost during a quorum recovery: the whole loop against fakes. The operator repeats the copy or
// abandons the recovery, and never ends the last copy of the data.
import { expect, test } from '@jest/globals';
import type { EtcdClusterStatus } from '../../../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../../../../src/crd/schema/etcdoperation.ts';
import { labels } from '../../../../../../src/crd/labels.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestOperator, type TestEnv } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addSnapshot, untilFirstMemberHasTicket } from '../../../../../support/loop/restored.ts';
import {
  expectKept,
  expectRecovered,
  failing,
  finish,
  lose,
  recover,
  removeObjects,
  type Lost,
} from '../../../../../support/loop/quorum-lost.ts';
import { namesIn } from '../../../../../support/loop/standbys.ts';

test('the new member gets another volume if it loses the first one before its start', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await recover(lost);
  const operator = new TestOperator(env);
  const all = withOperations(operator, new OperationControllerHarness(env));
  const firstOf = async () => (await env.cluster()).status?.bootstrap?.members[0] ?? '';
  await reconcileUntil(env, all, async () => {
    const { items } = await env.others.list(podKind, { namespace: at.namespace });
    return items.some(({ metadata }) => metadata?.labels?.[labels.restores] !== undefined);
  });
  const name = await firstOf();
  expect(lost.names).not.toContain(name);
  env.others.remove(podKind, { ...at, name: `${name}-restore` });
  env.others.remove(claimKind, { ...at, name });
  await finish(env, operator);
  await expectRecovered(lost, lost.names[2] ?? '');
});

test('the new member loses its volume at its start: one with another name gets the data', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await recover(lost);
  const name = await untilFirstMemberHasTicket(env);
  removeObjects(env, name);
  await finish(env);
  await expectRecovered(lost, lost.names[2] ?? '');
  expect((await env.cluster()).status?.members?.map((m) => m.name)).not.toContain(name);
});

async function loseVolumeOf(env: TestEnv, name: string): Promise<void> {
  const lost = { metadata: {}, status: { phase: 'Lost' } };
  await env.others.patch(claimKind, { ...at, name }, lost, 'status');
}

/** Until the recovery cannot be undone. No Pod has read a volume by then. */
async function beginRecovery(lost: Lost, changes: Partial<EtcdOperationSpec> = {}): Promise<void> {
  await recover(lost, changes);
  const all = withOperations(new TestOperator(lost.env), new OperationControllerHarness(lost.env));
  await reconcileUntil(lost.env, all, async () => (await lost.env.cluster()).status?.clusterID === undefined);
}

test('one of two survivors loses its volume during the recovery: the other one has the data', async () => {
  const lost = await lose(5, 3);
  const [, , , first = '', second = ''] = lost.names;
  await beginRecovery(lost);
  await loseVolumeOf(lost.env, first);
  await finish(lost.env);
  await expectRecovered(lost, second);
});

test.each([
  ['PVC', (env: TestEnv, name: string) => Promise.resolve(removeObjects(env, name))],
  ['volume', loseVolumeOf],
])('the last survivor loses its %s during the recovery: a backup can be restored in place', async (_, loseData) => {
  const lost = await lose(3, 2);
  const { env, clusterID } = lost;
  await addSnapshot(env);
  await beginRecovery(lost);
  await loseData(env, lost.names[2] ?? '');
  await finish(env);
  expect((await operationOf(env, 'go-on'))?.status).toMatchObject({
    result: 'Refused',
    message: expect.stringMatching(/^No member is left/),
  });
  expect((await env.cluster()).status).toMatchObject({
    clusterID,
    recoveries: [],
    members: [],
    plan: { kind: 'Stalled', reason: 'QuorumLost', message: expect.stringContaining('no member is left') },
  });
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
  const all = withOperations(new TestOperator(env), new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => (await operationOf(env, 'back'))?.status?.result === 'Succeeded');
  expect((await env.cluster()).status).toMatchObject({ size: 3, recoveries: [{ clusterID, operation: 'back' }] });
});

/**
 * Until the Pod that copies the data exists, with a container that stays in this state. Resolves to the name of the new
 * member.
 */
async function untilCopying(
  { env }: Lost,
  operator: TestOperator,
  copy: typeof runningCopy | typeof pullingImage = runningCopy,
): Promise<string> {
  let name = '';
  await reconcileUntil(env, operator, async () => {
    name = (await env.cluster()).status?.bootstrap?.members[0] ?? '';
    if (!(await namesIn(env, claimKind)).includes(name)) return false;
    env.kubelet.brokenRestore = { phase: 'Pending', initContainerStatuses: [copy] };
    return (await namesIn(env, podKind)).includes(`${name}-restore`);
  });
  await env.moves();
  return name;
}

const runningCopy = { name: 'copy', image: '', imageID: '', ready: false, restartCount: 0, state: { running: {} } };
const pullingImage = { ...runningCopy, state: { waiting: { reason: 'PodInitializing' } } };

/** The old PVC that the restore Pod of this new member mounts. */
async function sourceOf({ env, names }: Lost, member: string): Promise<string> {
  const { spec } = await env.others.get(podKind, { ...at, name: `${member}-restore` });
  const mounted = spec?.volumes?.map((volume) => volume.persistentVolumeClaim?.claimName);
  return names.find((each) => mounted?.includes(each)) ?? '';
}

async function reconcileTenTimes(env: TestEnv, operator: TestOperator): Promise<void> {
  for (let pass = 0; pass < 10; pass += 1) await operator.pass().then(() => env.moves());
}

test('a copy that runs goes on when its source is lost, and the new PVC stays when it fails', async () => {
  const lost = await lose(5, 3);
  const { env } = lost;
  await beginRecovery(lost);
  const operator = new TestOperator(env);
  const name = await untilCopying(lost, operator);
  const copyPod = () => env.others.get(podKind, { ...at, name: `${name}-restore` });
  const { metadata } = await copyPod();
  const source = await sourceOf(lost, name);
  await loseVolumeOf(env, source);
  await reconcileTenTimes(env, operator);
  expect((await copyPod()).metadata?.uid).toBe(metadata?.uid);

  env.others.remove(podKind, { ...at, name: `${name}-restore` });
  env.kubelet.brokenRestore = undefined;
  await finish(env, operator);
  await expectRecovered(lost, lost.names.slice(3).find((each) => each !== source) ?? '');
  await expectKept(env, name, 'the partial copy');
});

test('the Pod stays that keeps the last two PVCs from their deletion', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await beginRecovery(lost);
  const operator = new TestOperator(env);
  const name = await untilCopying(lost, operator);
  for (const claim of [lost.names[2] ?? '', name]) await env.others.delete(claimKind, { ...at, name: claim }, '');
  await reconcileTenTimes(env, operator);
  expect(await namesIn(env, claimKind)).toContain(name);
  expect((await env.cluster()).status?.plan?.action).toContain(`delete pod ${name}-restore`);
});

test('a failed copy is not retried while only its Pod keeps the deleted PVC of the survivor', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  const [, , survivor = ''] = lost.names;
  await recover(lost);
  const operator = new TestOperator(env);
  await failing(lost, operator, 'copy', 'VolumeTooSmall');
  const pods = await namesIn(env, podKind);
  await env.others.delete(claimKind, { ...at, name: survivor }, '');
  env.now += 120_000;
  await reconcileTenTimes(env, operator);
  expect([await namesIn(env, podKind), await namesIn(env, claimKind)]).toEqual([
    pods,
    expect.arrayContaining([survivor]),
  ]);
  expect((await env.cluster()).status?.plan?.action).toContain('Retain');
});

test('a Pod that has yet to begin the copy stays while it alone keeps the deleted PVC of the chosen survivor', async () => {
  const lost = await lose(5, 3);
  const { env } = lost;
  await beginRecovery(lost);
  const operator = new TestOperator(env);
  const name = await untilCopying(lost, operator, pullingImage);
  const source = await sourceOf(lost, name);
  await env.others.delete(claimKind, { ...at, name: source }, '');
  await loseVolumeOf(env, lost.names.slice(3).find((each) => each !== source) ?? '');
  await reconcileTenTimes(env, operator);
  expect(await namesIn(env)).toContain(source);
  expect((await env.cluster()).status?.plan?.action).toContain('Retain');
});

test('an edit of the spec does not replace the Pod that copies from a deleted PVC', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await beginRecovery(lost);
  const operator = new TestOperator(env);
  const source = await sourceOf(lost, await untilCopying(lost, operator));
  await env.others.delete(claimKind, { ...at, name: source }, '');
  await editSpec(env, { pod: { tolerations: [{ key: 'spare', operator: 'Exists' }] } });
  await reconcileTenTimes(env, operator);
  expect(await namesIn(env)).toContain(source);
});

test('the advised command abandons a recovery that always fails, and keeps the PVC of the survivor', async () => {
  const lost = await lose(3, 2);
  const { env, clusterID } = lost;
  const [, , survivor = ''] = lost.names;
  await recover(lost);
  const operator = new TestOperator(env);
  await failing(lost, operator, 'copy', 'VolumeTooSmall');
  expect((await env.cluster()).status?.plan?.action).toContain(`label pvc ${survivor} ${labels.cluster}-`);
  await env.others.patch(claimKind, { ...at, name: survivor }, { metadata: { labels: { [labels.cluster]: null } } });
  await finish(env, operator);
  expect((await env.cluster()).status).toMatchObject({ clusterID, plan: { reason: 'QuorumLost' } });
  await expectKept(env, survivor, 'after the command');
});

test('the chosen survivor is lost during the recovery: the status offers the PVC of the other one', async () => {
  const lost = await lose(5, 3);
  const { env, clusterID } = lost;
  const [, , , chosen = '', other = ''] = lost.names;
  await beginRecovery(lost, { survivor: chosen });
  await loseVolumeOf(env, chosen);
  await finish(env);
  expect((await env.cluster()).status?.plan?.action).toContain(`"survivor":"${other}"`);
  await createOperation(env, 'again', { type: 'RecoverQuorum', clusterID, survivor: other });
  const all = withOperations(new TestOperator(env), new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => (await operationOf(env, 'again'))?.status?.result === 'Succeeded');
  await expectRecovered(lost, other);
});

test('the operator stops after three new members have lost their volumes', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await recover(lost);
  let before = '';
  for (let attempt = 0; attempt < 4; attempt += 1) {
    before = await untilFirstMemberHasTicket(env, before);
    env.others.remove(podKind, { ...at, name: before });
    await loseVolumeOf(env, before);
  }
  await reconcileTenTimes(env, new TestOperator(env));
  expect((await env.cluster()).status).toMatchObject({
    bootstrap: { members: [before] },
    plan: { kind: 'Stalled', action: expect.stringContaining('delete pvc') },
  });
});

test('the first new member loses its data before another one has a copy: the old PVC still has everything', async () => {
  const lost = await lose(3, 2);
  const { env, clusterID } = lost;
  await recover(lost);
  const operator = new TestOperator(env);
  const all = withOperations(operator, new OperationControllerHarness(env));
  const statusNow = async (): Promise<Partial<EtcdClusterStatus>> => (await env.cluster()).status ?? {};
  await reconcileUntil(env, all, async () => ![undefined, clusterID].includes((await statusNow()).clusterID));
  const { members: [first = { name: '' }] = [], clusterID: second = '' } = await statusNow();
  removeObjects(env, first.name);

  const [, , survivor = ''] = lost.names;
  const command = `"type":"RecoverQuorum","clusterID":"${second}","survivor":"${survivor}"`;
  await reconcileUntil(env, operator, async () => JSON.stringify((await statusNow()).plan).includes(survivor));
  const { quorumLoss, plan } = await statusNow();
  expect({ ...quorumLoss, action: plan?.action }).toMatchObject({
    survivors: [],
    away: [],
    oldPVC: survivor,
    action: expect.stringContaining(command),
  });

  await createOperation(env, 'again', { type: 'RecoverQuorum', clusterID: second, survivor });
  await reconcileUntil(env, all, async () => (await operationOf(env, 'again'))?.status?.result === 'Succeeded');
  const { recoveries = [], members = [] } = await statusNow();
  expect(recoveries.map((each) => each.survivor)).toEqual([survivor, survivor]);
  expect(members).toHaveLength(3);
  for (const { name } of members) {
    const { log } = await env.kubelet.diskOf(name);
    expect(log).toEqual(expect.arrayContaining([...(lost.writes[2] ?? [])]));
  }
  await expectKept(env, survivor, 'after the second recovery');
});
