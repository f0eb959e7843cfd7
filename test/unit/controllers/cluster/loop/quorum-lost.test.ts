// So many volumes are lost that the others are no quorum: the whole loop against fakes. The cluster continues with all that is left, and the old
// PVCs stay. Members that can come back are given up only by a person. Whatever interrupts the operator, it ends there.
import { expect, test } from '@jest/globals';
import type { EtcdClusterStatus } from '../../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../../../src/crd/schema/etcdoperation.ts';
import { annotations, labels } from '../../../../../src/crd/labels.ts';
import { claimKind, podKind, storageClassKind, type Kind, type KubeObject } from '../../../../../src/kube/objects.ts';
import type { LogEntry } from '../../../../support/fakes/raft-log.ts';
import { agentExitStatus } from '../../../../support/fakes/restore.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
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
import { addOperatorPod, addSnapshot, untilFirstMemberHasTicket } from '../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../support/sampling.ts';

const slowMachine = 120_000;

interface Lost {
  readonly env: TestEnv;
  readonly clusterID: string;
  readonly names: readonly string[];
  /** What each member had on its disk. */
  readonly writes: readonly (readonly LogEntry[])[];
}

/** A cluster that has lost the volumes of its first members. `node`: also the node of the next one does not answer. */
async function lose(size: number, lost: number, node = 0): Promise<Lost> {
  const env = new TestEnv();
  // One for each member, and for the operator.
  env.kubelet.nodes = size + 1;
  await addOperatorPod(env);
  const storageClass = { metadata: { name: 'grows' }, provisioner: 'test', allowVolumeExpansion: true };
  await env.others.create(storageClassKind, storageClass);
  await createSettled(env, { size, storage: { storageClassName: 'grows' } });
  const operator = new TestOperator(env);
  for (let second = 0; second < 5; second += 1) await env.moves();
  const { status } = await env.cluster();
  const names = (status?.members ?? []).map(({ name }) => name);
  const disks = await Promise.all(names.map((name) => env.kubelet.diskOf(name)));
  const writes = disks.map(({ log }) => log.filter(({ type }) => type === 'write'));
  for (const name of names.slice(lost, lost + node)) await env.kubelet.loseNode(env.kubelet.nodeOf(name));
  for (const name of names.slice(0, lost)) removeObjects(env, name);
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.quorumLoss?.lost.length === lost);
  return { env, clusterID: status?.clusterID ?? '', names, writes };
}

function removeObjects(env: TestEnv, name: string): void {
  env.others.remove(claimKind, { ...at, name });
  env.others.remove(podKind, { ...at, name });
}

const recover = ({ env, clusterID }: Lost, changes: Partial<EtcdOperationSpec> = {}): Promise<void> =>
  createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID, ...changes });

async function finish(env: TestEnv, operator = new TestOperator(env)): Promise<void> {
  const all = withOperations(operator, new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => (await operationOf(env, 'go-on'))?.status?.completionTime !== undefined);
}

async function expectRecovered({ env, clusterID, names, writes }: Lost, survivor: string, when = ''): Promise<void> {
  const { status } = await env.cluster();
  const members = (status?.members ?? []).map(({ name }) => name);
  expect({ when, size: status?.size, old: members.filter((name) => names.includes(name)) }).toEqual({
    when,
    size: names.length,
    old: [],
  });
  expect(status?.recoveries).toEqual([
    expect.objectContaining({ clusterID, newClusterID: status?.clusterID, survivor, lastIndex: expect.any(Number) }),
  ]);
  expect(status?.clusterID).not.toBe(clusterID);
  const had = writes[names.indexOf(survivor)] ?? [];
  expect(had.length).toBeGreaterThan(3);
  for (const name of members) {
    const { log } = await env.kubelet.diskOf(name);
    expect({ when, name, log }).toEqual({ when, name, log: expect.arrayContaining([...had]) });
  }
  await expectKept(env, survivor, when);
  await expectNoOldEntry(env, members);
}

/** After the next loss of quorum, the operator reads how much data each member has then. */
async function expectNoOldEntry(env: TestEnv, members: readonly string[]): Promise<void> {
  const { items } = await env.others.list(claimKind, { namespace: at.namespace });
  const notes = items
    .filter(({ metadata }) => members.includes(metadata?.name ?? ''))
    .map(({ metadata }) => metadata?.annotations);
  expect(notes).toHaveLength(members.length);
  for (const each of notes) expect(each).not.toHaveProperty([annotations.lastEntry]);
}

/** Only a person deletes the old PVC. */
async function expectKept(env: TestEnv, survivor: string, when: string): Promise<void> {
  const { items } = await env.others.list(claimKind, { namespace: at.namespace });
  const old = items.find(({ metadata }) => metadata?.name === survivor);
  expect({ when, note: old?.metadata?.annotations?.[annotations.removed] }).toEqual({ when, note: 'Superseded' });
  expect(env.etcd.violations).toEqual([]);
}

/** Until the status names this failure of the Pod that copies the data. Pods that read a log succeed. */
async function failing({ env, names }: Lost, operator: TestOperator, step: string, reason: string): Promise<void> {
  const all = withOperations(operator, new OperationControllerHarness(env));
  const survivors = names.slice(-Math.floor(names.length / 2));
  await reconcileUntil(env, all, async () => {
    const { items } = await env.others.list(claimKind, { namespace: at.namespace });
    const read = items.filter(({ metadata }) => metadata?.annotations?.[annotations.lastEntry] !== undefined);
    if (survivors.length === 1 || read.length === survivors.length)
      env.kubelet.brokenRestore = agentExitStatus(step, { ok: false, reason, message: 'No.' }, 'Failed');
    return (await env.cluster()).status?.plan?.reason === reason;
  });
}

test('two of three volumes are lost: the cluster continues with the data of the third member', async () => {
  const lost = await lose(3, 2);
  const { plan, quorumLoss } = (await lost.env.cluster()).status ?? {};
  const [, , survivor = ''] = lost.names;
  expect(quorumLoss).toMatchObject({ survivors: [{ name: survivor, lastIndex: expect.any(Number) }], away: [] });
  expect(plan?.next).toContain(survivor);
  expect(plan?.action).toContain(`"type":"RecoverQuorum","clusterID":"${lost.clusterID}"`);
  await recover(lost);
  const operator = new TestOperator(lost.env);
  await finish(lost.env, operator);
  expect((await operationOf(lost.env, 'go-on'))?.status).toMatchObject({ result: 'Succeeded' });
  await expectRecovered(lost, survivor);
  expect(operator.errors).toEqual([]);
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write, and another one continues',
  async (when) => {
    const lost = await lose(3, 2);
    await recover(lost);
    const { operator, left } = captureInterruptions(lost.env, when);
    await finish(lost.env, operator);
    expect(left.length).toBeGreaterThan(20);
    for (const { env, at: write } of sampleOf(left)) {
      await finish(env);
      await expectRecovered({ ...lost, env }, lost.names[2] ?? '', `stopped ${when} write ${write}`);
    }
  },
  slowMachine,
);

test('of several members that are left, the one with the longest log decides', async () => {
  const lost = await lose(5, 3);
  const [, , , behind = '', ahead = ''] = lost.names;
  const disk = await lost.env.kubelet.diskOf(behind);
  // As if the last entries had not reached it: its Pod ends before etcd starts again.
  disk.log = disk.log.slice(0, -2);
  await recover(lost);
  await finish(lost.env);
  await expectRecovered(lost, ahead);
});

test('the data needs more room: the new volume grows after an edit of storage.size', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await recover(lost);
  const operator = new TestOperator(env);
  await failing(lost, operator, 'copy', 'VolumeTooSmall');
  await editSpec(env, { storage: { size: '64Gi' } });
  const sizeOfFirst = async (): Promise<unknown> => {
    const [name = ''] = (await env.cluster()).status?.bootstrap?.members ?? [];
    return (await env.others.get(claimKind, { ...at, name })).status?.capacity?.['storage'];
  };
  await reconcileUntil(env, operator, async () => (await sizeOfFirst()) === '64Gi');
  env.kubelet.brokenRestore = undefined;
  await finish(env, operator);
  await expectRecovered(lost, lost.names[2] ?? '');
});

test('the last error stays in the status while the recovery is tried again', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await recover(lost);
  const operator = new TestOperator(env);
  await failing(lost, operator, 'copy', 'VolumeTooSmall');
  env.kubelet.brokenRestore = { phase: 'Pending' };
  env.now += 60_000;
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.kind === 'Wait');
  expect((await env.cluster()).status?.plan?.next).toMatch(/failed.*: No\.$/);
});

test('data that etcd cannot use: a person chooses another member', async () => {
  const lost = await lose(5, 3);
  const [, , , first = '', second = ''] = lost.names;
  await recover(lost);
  const operator = new TestOperator(lost.env);
  await failing(lost, operator, 'save', 'SnapshotInterrupted');
  const { action = '' } = (await lost.env.cluster()).status?.plan ?? {};
  const [, chosen = ''] = /annotate pvc (\S+) --overwrite etcdoperator[.]dev\/last-entry=0\/0/.exec(action) ?? [];
  expect([first, second]).toContain(chosen);
  const metadata = { annotations: { [annotations.lastEntry]: '0/0' } };
  await lost.env.others.patch(claimKind, { ...at, name: chosen }, { metadata });
  lost.env.kubelet.brokenRestore = undefined;
  await finish(lost.env, operator);
  await expectRecovered(lost, chosen === first ? second : first);
});

test('no old member has a Pod beside that of the new one', async () => {
  const lost = await lose(5, 3);
  await recover(lost);
  const all = withOperations(new TestOperator(lost.env), new OperationControllerHarness(lost.env));
  const podsNow = async (): Promise<readonly (string | undefined)[]> => {
    const { items } = await lost.env.others.list(podKind, { namespace: at.namespace });
    return items.filter(({ metadata }) => metadata?.labels?.[labels.role]).map(({ metadata }) => metadata?.name);
  };
  const old = await podsNow();
  await reconcileUntil(lost.env, all, async () => {
    const areOld = (await podsNow()).map((name) => old.includes(name));
    expect(new Set(areOld).size).toBeLessThan(2);
    return (await operationOf(lost.env, 'go-on'))?.status?.completionTime !== undefined;
  });
});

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

/** Until the Pod that copies the data runs, which it then does for ever. Resolves to the name of the new member. */
async function untilCopying({ env }: Lost, operator: TestOperator): Promise<string> {
  let name = '';
  await reconcileUntil(env, operator, async () => {
    name = (await env.cluster()).status?.bootstrap?.members[0] ?? '';
    if (!(await namesOf(env, claimKind)).includes(name)) return false;
    env.kubelet.brokenRestore = { phase: 'Pending', initContainerStatuses: [runningCopy] };
    return (await namesOf(env, podKind)).includes(`${name}-restore`);
  });
  await env.moves();
  return name;
}

const runningCopy = { name: 'copy', image: '', imageID: '', ready: false, restartCount: 0, state: { running: {} } };

const namesOf = async <T extends KubeObject>(env: TestEnv, kind: Kind<T>) =>
  (await env.others.list(kind, { namespace: at.namespace })).items.map(({ metadata }) => metadata?.name);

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
  const { metadata, spec } = await copyPod();
  const mounted = spec?.volumes?.map((volume) => volume.persistentVolumeClaim?.claimName);
  const source = lost.names.find((each) => mounted?.includes(each)) ?? '';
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
  expect(await namesOf(env, claimKind)).toContain(name);
  expect((await env.cluster()).status?.plan?.action).toContain(`delete pod ${name}-restore`);
});

test('a failed copy is not retried while only its Pod keeps the deleted PVC of the survivor', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  const [, , survivor = ''] = lost.names;
  await recover(lost);
  const operator = new TestOperator(env);
  await failing(lost, operator, 'copy', 'VolumeTooSmall');
  const pods = await namesOf(env, podKind);
  await env.others.delete(claimKind, { ...at, name: survivor }, '');
  env.now += 120_000;
  await reconcileTenTimes(env, operator);
  expect([await namesOf(env, podKind), await namesOf(env, claimKind)]).toEqual([
    pods,
    expect.arrayContaining([survivor]),
  ]);
  expect((await env.cluster()).status?.plan?.action).toContain('Retain');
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

test('a node that does not answer is waited for, however long it takes, until a person gives its member up', async () => {
  const lost = await lose(3, 1, 1);
  const [, away = '', survivor = ''] = lost.names;
  const { env } = lost;
  await editSpec(env, { recovery: { quorumLoss: { policy: 'Survivor', after: '1m' } } });
  const operator = new TestOperator(env);
  for (let pass = 0; pass < 100; pass += 1) {
    await operator.pass();
    await env.moves();
  }
  expect((await env.cluster()).status).toMatchObject({ clusterID: lost.clusterID, quorumLoss: { away: [away] } });
  await recover(lost, { givenUp: [away] });
  await finish(env, operator);
  await expectRecovered(lost, survivor);
});

test('the spec decides after its time', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await editSpec(env, { recovery: { quorumLoss: { policy: 'Survivor', after: '1m' } } });
  const operator = new TestOperator(env);
  const began = env.now;
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.recoveries !== undefined);
  expect(env.now - began).toBeGreaterThan(40_000);
  await untilSettled(env, operator);
  await expectRecovered(lost, lost.names[2] ?? '');
});
