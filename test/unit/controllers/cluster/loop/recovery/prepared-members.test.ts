// The Pods of a new etcd cluster start while its data is restored. No etcd runs in them before its turn, and the restore
// goes on without them if they find no room.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters, etcdOperations } from '../../../../../../src/crd/kinds.ts';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { claimKind, podKind, serviceKind, type Kind, type KubeObject } from '../../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { createSettled, editSpec, installClusterCRD } from '../../../../../support/loop/lifecycle.ts';
import {
  expectCompleteCluster,
  reconcileUntil,
  untilSettled,
  type Reconciler,
} from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { createOperation, OperationControllerHarness, withOperations } from '../../../../../support/loop/operations.ts';
import { expectRecovered, finish, lose, recover } from '../../../../../support/loop/quorum-lost.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../../support/sampling.ts';
import { loopSpec } from '../../desired/example.ts';

const list = async <T extends KubeObject>(env: TestEnv, kind: Kind<T>) =>
  (await env.others.list(kind, { namespace: at.namespace })).items;
const isPrepared = ({ metadata }: KubeObject): boolean => metadata?.labels?.[labels.preparedFor] !== undefined;
const preparedPods = async (env: TestEnv) => (await list(env, podKind)).filter(isPrepared);
const namesOf = (all: readonly KubeObject[]) => all.map(({ metadata }) => metadata?.name ?? '').sort();
const uidsOf = (all: readonly KubeObject[]) => all.map(({ metadata }) => metadata?.uid ?? '').sort();
const statusOf = async (env: TestEnv) => (await env.cluster()).status;

async function passes(env: TestEnv, operator: Reconciler, count = 15): Promise<void> {
  for (let pass = 0; pass < count; pass += 1) {
    await operator.pass();
    await env.moves();
  }
}

/** Restore Pods work until the test sets `brokenRestore` back. */
async function withSlowRestores(env = new TestEnv()): Promise<TestEnv> {
  env.kubelet.nodes = 9;
  await addOperatorPod(env);
  await addSnapshot(env);
  env.kubelet.brokenRestore = { phase: 'Pending' };
  return env;
}

async function newCluster(spec: object = {}) {
  const env = await withSlowRestores();
  const whole = loopSpec({ size: 3, bootstrap: { restore: fromSnapshot }, ...spec });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: whole });
  return { env, operator: new TestOperator(env) };
}

async function inPlace(spec: object = {}) {
  const env = await withSlowRestores();
  await createSettled(env, { size: 3, ...spec });
  const { clusterID = '', members = [] } = (await statusOf(env)) ?? {};
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
  return { env, operator: new TestOperator(env), clusterID, old: members.map(({ name }) => name) };
}

const firstNameOf = async (env: TestEnv) => (await statusOf(env))?.restore?.bootstrap.members[0] ?? '';

async function untilReplaced(env: TestEnv, operator: TestOperator, clusterID: string): Promise<void> {
  env.kubelet.brokenRestore = undefined;
  await reconcileUntil(env, operator, async () => {
    const status = await statusOf(env);
    return status?.plan?.kind === 'Settled' && status.clusterID !== clusterID;
  });
  expect((await statusOf(env))?.readyMembers).toBe(3);
  expect(env.etcd.violations).toEqual([]);
  expect([...(await list(env, podKind)), ...(await list(env, claimKind))].filter(isPrepared)).toEqual([]);
}

function refuse(env: TestEnv, isRefused: (object: KubeObject) => boolean): void {
  env.admit = (_, object) => {
    if (isRefused(object)) throw new KubeError('Forbidden', 'exceeded quota');
    return object;
  };
}

describe('the Pods that were created beside the restore Pod become the members', () => {
  test('of a new cluster', async () => {
    const { env, operator } = await newCluster();
    await passes(env, operator);
    const prepared = await preparedPods(env);
    expect(prepared).toHaveLength(3);
    env.kubelet.brokenRestore = undefined;
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 3);
    expect(uidsOf(await list(env, podKind))).toEqual(uidsOf(prepared));
    expect(operator.errors).toEqual([]);
  });

  test('of a restore in place', async () => {
    const { env, operator, clusterID, old } = await inPlace();
    await passes(env, operator);
    const prepared = await preparedPods(env);
    expect(prepared).toHaveLength(3);
    expect((await statusOf(env))?.members?.map(({ name }) => name)).toEqual(old);
    await untilReplaced(env, operator, clusterID);
    expect(uidsOf(await list(env, podKind))).toEqual(uidsOf(prepared));
    expect(operator.errors).toEqual([]);
  });

  test('of a quorum recovery', async () => {
    const lost = await lose(3, 2);
    const { env, names } = lost;
    env.kubelet.brokenRestore = { phase: 'Pending' };
    await recover(lost);
    await passes(env, withOperations(new TestOperator(env), new OperationControllerHarness(env)), 25);
    const prepared = await preparedPods(env);
    expect(prepared).toHaveLength(3);
    env.kubelet.brokenRestore = undefined;
    await finish(env);
    await expectRecovered(lost, names[2] ?? '');
    expect(uidsOf(await list(env, podKind))).toEqual(uidsOf(prepared));
  });
});

test('no change of the first Pod delays its kubelet between the end of the restore and the ticket', async () => {
  const { env, operator } = await newCluster();
  await passes(env, operator);
  const before = operator.writes.length;
  env.kubelet.brokenRestore = undefined;
  await untilSettled(env, operator);
  const writes = operator.writes.slice(before).filter((write) => /patch Pod$|ConfigMap/.test(write));
  expect(writes.slice(0, 2)).toEqual([expect.stringContaining('ConfigMap'), 'patch Pod']);
  expect(await preparedPods(env)).toEqual([]);
});

test('the Pod that shares its PVC with the restore Pod can get only the node of that Pod', async () => {
  const { env, operator } = await inPlace();
  await passes(env, operator);
  const name = await firstNameOf(env);
  const { spec } = await env.others.get(podKind, { ...at, name });
  expect(spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution).toEqual({
    nodeSelectorTerms: [
      { matchFields: [{ key: 'metadata.name', operator: 'In', values: [env.kubelet.nodeOf(`${name}-restore`)] }] },
    ],
  });
});

test('the Pod on the restored PVC belongs to no member while old members serve', async () => {
  const { env, operator } = await inPlace();
  await passes(env, operator);
  const { metadata } = await env.others.get(podKind, { ...at, name: await firstNameOf(env) });
  expect(metadata?.labels).toHaveProperty([labels.preparedFor]);
  expect(metadata?.labels).not.toHaveProperty([labels.clusterUID]);
});

test('no Pod keeps the volume on its node after the restore Pod has failed, and none is prepared for the retry', async () => {
  const { env, operator } = await inPlace();
  await passes(env, operator);
  await failFetching(env, operator, 'StoreRefused');
  await passes(env, operator, 3);
  expect(await preparedPods(env)).toEqual([]);
  env.kubelet.brokenRestore = { phase: 'Pending' };
  env.now += 60_000;
  await passes(env, operator);
  expect(namesOf(await list(env, podKind))).toContain(`${await firstNameOf(env)}-restore`);
  expect(await preparedPods(env)).toEqual([]);
});

describe('a restore in place whose data is complete', () => {
  async function withFirstPod(blocker?: Parameters<TestEnv['kubelet']['break']>[1]) {
    const began = await inPlace();
    const { env, operator } = began;
    await reconcileUntil(env, operator, async () => (await firstNameOf(env)) !== '');
    const first = await firstNameOf(env);
    env.kubelet.break(first, blocker);
    await passes(env, operator, 6);
    env.kubelet.brokenRestore = undefined;
    await passes(env, operator);
    return { ...began, first };
  }

  test('stops no old member while the new Pod starts', async () => {
    const { env, operator, clusterID, first } = await withFirstPod({ reason: 'ContainerCreating', message: '' });
    expect(await statusOf(env)).toMatchObject({ clusterID, readyMembers: 3, plan: { kind: 'Wait' } });
    env.kubelet.mend(first);
    await untilReplaced(env, operator, clusterID);
  });

  test('stops no old member for a Pod that cannot start, and says why', async () => {
    const message = 'secret "tokens" not found';
    const { env, clusterID } = await withFirstPod({ reason: 'CreateContainerConfigError', message });
    const plan = { kind: 'Stalled', reason: 'NewMemberStuck', message: expect.stringContaining(message) };
    expect(await statusOf(env)).toMatchObject({ clusterID, readyMembers: 3, plan });
  });

  test('stops no old member for a Pod that makes no progress, and stalls after five minutes', async () => {
    const { env, operator, clusterID } = await withFirstPod({ reason: 'ContainerCreating', message: '' });
    env.now += 300_000;
    await passes(env, operator, 2);
    expect(await statusOf(env)).toMatchObject({ clusterID, plan: { kind: 'Stalled', reason: 'NewMemberStuck' } });
  });

  test('stops no old member while a change fails on its canary, and goes on when that is reverted', async () => {
    const { env, operator, clusterID } = await inPlace();
    await editSpec(env, { etcd: { snapshotCount: 20_000 } });
    await reconcileUntil(env, operator, async () => (await statusOf(env))?.trial !== undefined);
    const canary = (await statusOf(env))?.trial?.member ?? '';
    env.kubelet.crash(canary, { message: 'invalid value for flag' });
    env.kubelet.brokenRestore = undefined;
    await passes(env, operator, 40);
    expect(await statusOf(env)).toMatchObject({ clusterID, readyMembers: 2 });
    env.kubelet.mend(canary);
    await editSpec(env, { etcd: { snapshotCount: null } });
    await untilReplaced(env, operator, clusterID);
  });

  test('goes on if the Pod finds no node, and prepares no other member, which could take that node', async () => {
    const { env, operator, clusterID, first } = await withFirstPod({ unschedulable: 'Insufficient cpu' });
    expect((await statusOf(env))?.clusterID).toBeUndefined();
    expect((await list(env, claimKind)).filter(isPrepared)).toEqual([]);
    const { metadata } = await env.others.get(podKind, { ...at, name: first });
    expect(metadata?.annotations).not.toHaveProperty([annotations.pinnedTo]);
    env.kubelet.mend(first);
    await untilReplaced(env, operator, clusterID);
  });
});

test.each([
  ['everything', isPrepared],
  ['PVCs', (object: KubeObject) => isPrepared(object) && object.kind === 'PersistentVolumeClaim'],
])('a quota that refuses %s of prepared members stalls nothing, and is not asked again and again', async (_, is) => {
  const { env, operator, clusterID } = await inPlace();
  let refusals = 0;
  refuse(env, (object) => is(object) && (refusals += 1) > 0);
  await passes(env, operator);
  await untilReplaced(env, operator, clusterID);
  expect(operator.events.filter(({ type }) => type === 'Warning')).toEqual([]);
  expect(refusals).toBeGreaterThan(0);
  expect(refusals).toBeLessThan(5);
});

test('with quota for one more Pod, the first member starts after the restore Pod, and before the outage', async () => {
  const { env, operator, clusterID } = await inPlace();
  refuse(env, isPrepared);
  await passes(env, operator, 6);
  refuse(env, () => false);
  env.kubelet.brokenRestore = undefined;
  const first = await firstNameOf(env);
  await reconcileUntil(env, operator, async () => (await statusOf(env))?.clusterID !== clusterID);
  expect(namesOf(await preparedPods(env))).toContain(first);
});

test.each([
  new KubeError('Unavailable', 'failed calling webhook'),
  new KubeError('Forbidden', 'minimum cpu usage per Container is 5m'),
])('the old members keep serving while Kubernetes creates no Pod for another cause: %s', async (error) => {
  const { env, operator, clusterID } = await inPlace();
  env.admit = (_, object) => {
    if (isPrepared(object)) throw error;
    return object;
  };
  env.kubelet.brokenRestore = undefined;
  await passes(env, operator, 30);
  expect(await statusOf(env)).toMatchObject({ clusterID, readyMembers: 3 });
  expect(JSON.stringify(await statusOf(env))).toContain(error.message);
  refuse(env, () => false);
  await untilReplaced(env, operator, clusterID);
});

test('a restore in place begins again when its PVC is deleted', async () => {
  const { env, operator } = await inPlace();
  await passes(env, operator);
  const name = await firstNameOf(env);
  const before = (await list(env, podKind)).filter(({ metadata }) => metadata?.name?.startsWith(name));
  const { metadata } = await env.others.get(claimKind, { ...at, name });
  await env.others.delete(claimKind, { ...at, name }, metadata?.uid ?? '');
  await passes(env, operator);
  const now = uidsOf(await list(env, podKind));
  expect(namesOf(before)).toEqual([name, `${name}-image`, `${name}-restore`]);
  expect(uidsOf(before).filter((uid) => now.includes(uid))).toEqual([]);
  expect(namesOf(await list(env, podKind))).toContain(`${name}-restore`);
});

test('prepared members give their quota to the Pod of an old member', async () => {
  const { env, operator, old } = await inPlace();
  await passes(env, operator);
  const [name = ''] = old;
  refuse(env, ({ metadata }) => metadata?.name === name);
  env.others.remove(podKind, { ...at, name });
  await passes(env, operator, 5);
  expect(await preparedPods(env)).toEqual([]);
});

test('members that had to share a node beside the old ones are created again when those are gone', async () => {
  const { env, operator, clusterID } = await inPlace();
  env.kubelet.nodes = 1;
  await passes(env, operator);
  const crowded = namesOf(await preparedPods(env));
  const first = await firstNameOf(env);
  env.kubelet.nodes = 9;
  await untilReplaced(env, operator, clusterID);
  expect(crowded).toHaveLength(3);
  expect(namesOf(await list(env, podKind)).filter((name) => crowded.includes(name))).toEqual([first]);
});

test('an edit of the spec reaches the prepared Pods before the old members stop', async () => {
  const { env, operator } = await inPlace();
  await passes(env, operator);
  await editSpec(env, { pod: { env: [{ name: 'TZ', value: 'UTC' }] } });
  await passes(env, operator, 40);
  const variables = (await preparedPods(env)).map(
    ({ spec }) => spec?.containers[0]?.env?.find(({ value }) => value === 'UTC')?.name,
  );
  expect(variables).toEqual(['TZ', 'TZ', 'TZ']);
});

describe('nothing that was prepared is left', () => {
  const leftOf = async (env: TestEnv) => ({
    pods: namesOf(await list(env, podKind)),
    claims: namesOf(await list(env, claimKind)),
    services: namesOf(await list(env, serviceKind)),
  });

  test('after a cancellation, wherever the operator is stopped', async () => {
    const { env: whole, old } = await inPlace();
    const expected = await leftOf(whole);
    const { operator, left } = captureInterruptions(whole, 'after');
    await passes(whole, operator);
    expect(expected.pods).toEqual(old);
    for (const { env, at: write } of sampleOf(left)) {
      env.others.remove(etcdOperations, { ...at, name: 'back' });
      await passes(env, new TestOperator(env), 10);
      expect({ write, ...(await leftOf(env)) }).toEqual({ write, ...expected });
    }
  }, 120_000);

  test('at size 0', async () => {
    const { env, operator } = await newCluster();
    await passes(env, operator);
    await env.resize(0);
    await passes(env, operator, 5);
    expect([...(await list(env, podKind)), ...(await list(env, claimKind))].filter(isPrepared)).toEqual([]);
  });

  test('when the cluster is deleted with its PVCs', async () => {
    const { env, operator } = await inPlace({ storage: { retention: { whenDeleted: 'Delete' } } });
    await passes(env, operator);
    await installClusterCRD(env);
    await env.others.delete(etcdClusters, at, (await env.cluster()).metadata?.uid ?? '');
    await passes(env, operator, 5);
    expect((await list(env, claimKind)).filter(({ metadata }) => !metadata?.deletionTimestamp)).toEqual([]);
  });
});

test('a member that has started with the label is an ordinary member', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const before = await list(env, podKind);
  const patch = { metadata: { labels: { [labels.preparedFor]: 'earlier' } } };
  for (const name of namesOf(before)) {
    await env.others.patch(podKind, { ...at, name }, patch);
    await env.others.patch(claimKind, { ...at, name }, patch);
  }
  await passes(env, new TestOperator(env), 5);
  await expectCompleteCluster(env, 3);
  expect(uidsOf(await list(env, podKind))).toEqual(uidsOf(before));
});
