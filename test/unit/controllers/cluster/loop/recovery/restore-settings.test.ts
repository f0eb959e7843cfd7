// A restore in place stops serving members only for new ones that can start, and gives them the settings that are known
// to work. If the first one fails all the same, the status says so, and an edit corrects it.
import { beforeAll, describe, expect, test } from '@jest/globals';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { claimKind, podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { admitsAll, injectsSidecar, mutating } from '../../../../../support/fakes/admission.ts';
import type { PodFault } from '../../../../../support/fakes/pod-faults.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { createSettled, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, type Reconciler } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  operationOf,
  OperationControllerHarness,
  withOperations,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../../support/sampling.ts';
import { commandsIn, lintMessages } from '../../../../../support/wording.ts';
import { plainHTTP, type SpecChanges } from '../../desired/example.ts';

const closedWindow = { maintenance: { windows: [{ schedule: '0 2 * * *', duration: '1h' }] } };
const paused = { rollout: { paused: true } };
const edit = { etcd: { snapshotCount: 20_000 } };
const hasEdit = ({ spec }: Pod): boolean => spec?.containers[0]?.args?.includes('--snapshot-count=20000') === true;

let settled: TestEnv;
let clusterID: string;
let old: readonly string[];

const statusOf = async (env: TestEnv) => (await env.cluster()).status;
const isNew = ({ metadata }: Pod): boolean => !old.includes(metadata?.name ?? '');
const operatorOf = (env: TestEnv) => withOperations(new TestOperator(env), new OperationControllerHarness(env));
const askForRestore = (env: TestEnv, restore: object = fromSnapshot) =>
  createOperation(env, 'back', { type: 'Restore', clusterID, restore: { ...fromSnapshot, ...restore } });

async function settledEnv(changes: SpecChanges = {}): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 9;
  env.kubelet.faultOf = () => undefined;
  await addOperatorPod(env);
  await addSnapshot(env);
  await createSettled(env, { size: 3, ...changes });
  return env;
}

beforeAll(async () => {
  settled = await settledEnv();
  const status = await statusOf(settled);
  clusterID = status?.clusterID ?? '';
  old = (status?.members ?? []).map(({ name }) => name);
});

/** Reconciles until the condition holds. Each pass takes three more seconds. */
const until = (env: TestEnv, isSo: () => Promise<boolean>, operator: Reconciler = operatorOf(env)) =>
  reconcileUntil(env, operator, async () => {
    env.now += 3_000;
    return isSo();
  });

const untilRestored = (env: TestEnv, operator?: Reconciler) =>
  until(
    env,
    async () => {
      const status = await statusOf(env);
      const isNewCluster = status?.recoveries?.[0]?.newClusterID !== undefined;
      return isNewCluster && status.readyMembers === 3 && status.deferredSpecHash === undefined;
    },
    operator,
  );

/** The first stall, or else what the restore has come to. */
async function untilStalled(env: TestEnv, operator?: Reconciler) {
  await until(
    env,
    async () => {
      const { plan, recoveries } = { ...(await statusOf(env)) };
      return plan?.kind === 'Stalled' || recoveries?.[0]?.newClusterID !== undefined;
    },
    operator,
  );
  const status = await statusOf(env);
  expect(lintMessages(status?.plan)).toEqual([]);
  return status;
}

async function stallOfOperation(env: TestEnv) {
  await new OperationControllerHarness(env).pass();
  const { conditions = [] } = { ...(await operationOf(env, 'back'))?.status };
  return conditions.find(({ type, status }) => type === 'Stalled' && status === 'True');
}

test('another VolumeAttributesClass does not begin a restore again whose PVC is bound', async () => {
  const env = new TestEnv(settled);
  env.driver.attributesClasses = ['gold'];
  await askForRestore(env);
  const restoredMember = async () => (await statusOf(env))?.restore?.bootstrap.members[0];
  await until(env, async () => {
    const name = await restoredMember();
    return (await listAll(env, claimKind)).some(
      ({ metadata, status }) => metadata?.name === name && status?.phase === 'Bound',
    );
  });
  const first = await restoredMember();
  await editSpec(env, { storage: { volumeAttributesClassName: 'gold' } });
  await untilRestored(env);
  expect((await statusOf(env))?.members?.map(({ name }) => name)).toContain(first);
});

describe('an edit that no member has run', () => {
  test.each([
    ['WaitingForWindow', closedWindow],
    ['RolloutPaused', paused],
  ])('reaches no new member, and keeps waiting as %s', async (reason, brake) => {
    const env = new TestEnv(settled);
    await editSpec(env, { ...edit, ...brake, storage: { size: '20Gi' } });
    await askForRestore(env);
    await until(env, async () => {
      expect((await listAll(env, podKind)).filter(hasEdit)).toEqual([]);
      const status = await statusOf(env);
      return status?.clusterID !== clusterID && status?.plan?.reason === reason;
    });
    expect(await statusOf(env)).toMatchObject({ readyMembers: 3, volumeSize: '20Gi' });
    await operatorOf(env).pass();
    expect((await operationOf(env, 'back'))?.status?.result).toBe('Succeeded');
    await editSpec(env, { maintenance: null, rollout: { paused: false } });
    await until(env, async () => (await listAll(env, podKind)).filter(hasEdit).length === 3);
  });

  test('reaches no new member if the operator reuses its read of the EtcdCluster', async () => {
    const env = new TestEnv(settled);
    await editSpec(env, { ...edit, ...paused });
    await askForRestore(env);
    await until(env, async () => (await statusOf(env))?.recoveries !== undefined);
    const operator = new TestOperator(env, undefined, { hears: true });
    for (let pass = 0; pass < 6; pass += 1) {
      await operator.pass();
    }
    env.kube.used.clear();
    // The status changes twice, and the operator goes on waiting. Each pass reuses what the one before has written.
    for (const name of old.slice(0, 2)) {
      env.others.remove(podKind, { ...at, name });
      await env.hasChanged();
      operator.memory.recordChange('prod/shop', undefined, podKind);
      await operator.pass();
    }
    // Nothing has changed, so all reads are reused.
    await env.hasChanged();
    await operator.pass();
    expect(env.kube.used).not.toContain('get EtcdCluster');
    await untilRestored(env);
    expect((await listAll(env, podKind)).filter(hasEdit)).toEqual([]);
  });

  test('reaches no new member, wherever the operator is stopped', async () => {
    const whole = new TestEnv(settled);
    await editSpec(whole, { ...edit, ...paused });
    await askForRestore(whole);
    const { operator, left } = captureInterruptions(whole, 'after');
    await until(whole, async () => (await statusOf(whole))?.recoveries?.[0]?.newClusterID !== undefined, operator);
    for (const { env, at: write } of sampleOf(left)) {
      await untilRestored(env);
      expect({ write, edited: (await listAll(env, podKind)).filter(hasEdit) }).toEqual({ write, edited: [] });
    }
  }, 120_000);

  test.each([
    [{ version: '3.7.3' }, {}, 'https'],
    [{ tls: tlsSpec('Require', 'Require') }, { tls: plainHTTP }, 'http'],
  ])('keeps waiting: %j', async (spec, first, scheme) => {
    const env = await settledEnv(first);
    await editSpec(env, { ...spec, ...paused });
    await new TestOperator(env).pass();
    const ofCluster = { clusterID: (await statusOf(env))?.clusterID ?? '' };
    await createOperation(env, 'back', { type: 'Restore', ...ofCluster, restore: fromSnapshot });
    await untilRestored(env, new TestOperator(env));
    expect((await statusOf(env))?.version).toBe('3.6.16');
    const args = (await listAll(env, podKind)).flatMap((pod) => pod.spec?.containers[0]?.args ?? []);
    const urls = args.filter((arg) => !arg.startsWith('--listen-metrics-urls=')).join();
    expect(new Set(urls.match(/https?/g))).toEqual(new Set([scheme]));
  });

  test.each([
    ['SnapshotTooNew', { version: '3.7.3', ...closedWindow }, '"ignoreWindow":true'],
    ['VolumeTooSmall', { etcd: { backendQuota: '3Gi' }, ...paused }, '"paused":false'],
  ])('stalls a restore whose data needs it: %s', async (reason, spec, command) => {
    const env = new TestEnv(settled);
    await editSpec(env, spec);
    await askForRestore(env);
    await failFetching(env, new TestOperator(env), reason);
    const { plan } = { ...(await statusOf(env)) };
    expect([plan?.kind, commandsIn(plan)[0], lintMessages(plan)]).toEqual([
      'Stalled',
      expect.stringContaining(command),
      [],
    ]);
    await createOperation(env, 'now', { type: 'Restart', ignoreWindow: true });
    await editSpec(env, { rollout: { paused: false } });
    const { lastSettings } = { ...(await statusOf(env)) };
    await until(env, async () => (await statusOf(env))?.lastSettings !== lastSettings);
    env.kubelet.brokenRestore = undefined;
    await untilRestored(env);
    expect((await statusOf(env))?.version).toBe('version' in spec ? spec.version : '3.6.16');
  });

  test('counts if no client can write', async () => {
    const env = new TestEnv(settled);
    await editSpec(env, { ...edit, ...paused });
    env.kubelet.faultOf = (pod) => (hasEdit(pod) ? undefined : { kind: 'hangs' });
    await until(env, async () => (await statusOf(env))?.readyMembers === 0);
    await askForRestore(env);
    await until(env, async () => (await statusOf(env))?.recoveries !== undefined);
    expect((await statusOf(env))?.deferredSpecHash).toBeUndefined();
    await untilRestored(env);
  });

  test.each(['exits', 'hangs'] as const)('counts if the first member %s with the last settings', async (kind) => {
    const env = new TestEnv(settled);
    await editSpec(env, { ...edit, ...paused });
    env.kubelet.faultOf = (pod) => (isNew(pod) && !hasEdit(pod) ? { kind } : undefined);
    await askForRestore(env);
    await untilRestored(env);
    expect((await listAll(env, podKind)).filter(hasEdit)).toHaveLength(3);
  });
});

describe('the old members keep serving', () => {
  const injectsSecret = mutating(podKind, ({ spec }, request) => {
    const token = { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'tokens', key: 'token' } } };
    if (request.old === undefined) spec?.containers[0]?.env?.push(token);
  });
  const uncreated: PodFault = { kind: 'containerNotCreated', container: 'proxy' };

  test.each([
    ['an added container cannot be created', injectsSidecar('proxy', 'ordinary'), uncreated, 'proxy'],
    ['an added init container cannot be created', injectsSidecar('proxy'), uncreated, 'proxy'],
    ['a variable of etcd has no source', injectsSecret, undefined, 'Secret tokens'],
    ['no node fits, however much room it has', admitsAll, { kind: 'noNode' } as const, 'selector'],
  ])('while %s', async (_, policy, fault, cause) => {
    const env = new TestEnv(settled);
    env.policy = policy;
    env.kubelet.faultOf = (pod) => (pod.metadata?.labels?.[labels.preparedFor] === undefined ? undefined : fault);
    await askForRestore(env);
    const status = await untilStalled(env);
    const stall = { reason: 'NewMemberStuck', message: expect.stringContaining(cause) };
    expect(status).toMatchObject({ clusterID, readyMembers: 3, plan: stall });
    expect(await stallOfOperation(env)).toMatchObject(stall);
    env.policy = admitsAll;
    env.kubelet.faultOf = () => undefined;
    env.others.deleteBy(
      podKind,
      { ...at, name: commandsIn(status?.plan).at(-1)?.split(' ').at(-1) ?? '' },
      'Background',
    );
    await untilRestored(env);
  });

  test('while a container of a joining member cannot be created', async () => {
    const env = new TestEnv(settled);
    env.policy = injectsSidecar('proxy', 'ordinary');
    env.kubelet.faultOf = ({ metadata }) =>
      metadata?.annotations?.[annotations.pinnedTo] === undefined ? uncreated : undefined;
    env.kubelet.brokenRestore = { phase: 'Pending' };
    await askForRestore(env);
    await until(env, async () => (await listAll(env, podKind)).filter(({ status }) => status?.podIP).length === 6);
    env.kubelet.brokenRestore = undefined;
    expect(await untilStalled(env)).toMatchObject({ clusterID, plan: { reason: 'NewMemberStuck' } });
  });

  test('while no scheduler looks at the Pod of a joining member', async () => {
    const env = new TestEnv(settled);
    const isJoining = ({ metadata }: Pod) =>
      metadata?.labels?.[labels.preparedFor] !== undefined &&
      metadata.annotations?.[annotations.pinnedTo] === undefined;
    env.kubelet.faultOf = (pod) => (isJoining(pod) ? { kind: 'notScheduled' } : undefined);
    env.kubelet.brokenRestore = { phase: 'Pending' };
    await askForRestore(env);
    await until(env, async () => (await listAll(env, podKind)).filter(isJoining).length === 2);
    env.kubelet.brokenRestore = undefined;
    const stall = { reason: 'NewMemberStuck', message: expect.stringContaining('scheduler') };
    expect(await untilStalled(env)).toMatchObject({ clusterID, readyMembers: 3, plan: stall });
    env.kubelet.faultOf = () => undefined;
    await untilRestored(env);
  });

  test('while Kubernetes refuses the last settings, until the edit is rolled out as the action says', async () => {
    const env = new TestEnv(settled);
    await editSpec(env, { ...closedWindow, pod: { serviceAccountName: 'renamed' } });
    env.policy = mutating(podKind, ({ spec }, { old: before }) => {
      if (before === undefined && spec?.serviceAccountName !== 'renamed')
        throw new KubeError('Forbidden', 'error looking up service account');
    });
    await askForRestore(env);
    await until(env, async () => (await statusOf(env))?.plan?.message.includes('service account') === true);
    const status = await statusOf(env);
    expect(status).toMatchObject({ clusterID, readyMembers: 3 });
    expect(status?.plan?.action).toContain('`spec.pod` after its rollout. To roll it out now, run');
    await editSpec(env, { maintenance: null });
    await untilRestored(env);
  });

  test.each([
    ['delete', 'Pod'],
    ['apply', 'Pod'],
    ['delete', 'Service'],
    ['delete', 'ConfigMap'],
    ['patch', 'PersistentVolumeClaim'],
  ] as const)('while Kubernetes refuses a write that stops them: %s %s', async (verb, refused) => {
    const env = new TestEnv(settled);
    const write = env.kube[verb].bind(env.kube);
    const refusing = (kind: { kind: string }, target: object, ...rest: unknown[]) =>
      kind.kind === refused && old.some((name) => JSON.stringify(target).includes(name))
        ? Promise.reject(new KubeError('Forbidden', 'members are protected'))
        : Reflect.apply(write, undefined, [kind, target, ...rest]);
    Object.assign(env.kube, { [verb]: refusing });
    await askForRestore(env);
    await until(env, async () => (await statusOf(env))?.plan?.message.includes('members are protected') === true);
    expect(await statusOf(env)).toMatchObject({ clusterID, readyMembers: 3 });
    Object.assign(env.kube, { [verb]: write });
    await untilRestored(env);
  });

  test('also for the newest data, which comes from their volumes', async () => {
    const env = new TestEnv(settled);
    env.policy = injectsSidecar('proxy', 'ordinary');
    env.kubelet.faultOf = () => uncreated;
    env.kubelet.reached = { revision: '4', clusterID };
    await askForRestore(env, { target: 'Newest' });
    expect(await untilStalled(env)).toMatchObject({ clusterID, plan: { reason: 'NewMemberStuck' } });
  });

  test('until an expired certificate is renewed', async () => {
    const env = new TestEnv(settled);
    env.now = Date.parse((await statusOf(env))?.certificateExpiryTime ?? '');
    await askForRestore(env);
    const status = await untilStalled(env, new TestOperator(env).withoutCertificateController());
    expect(status).toMatchObject({ clusterID, readyMembers: 3, plan: { reason: 'WrongSecret' } });
    await until(env, async () => (await statusOf(env))?.recoveries !== undefined, new TestOperator(env));
  });

  test('with an invalid spec, which the operation names', async () => {
    const env = new TestEnv(settled);
    await editSpec(env, { size: 2 });
    await askForRestore(env);
    await untilStalled(env);
    expect((await stallOfOperation(env))?.reason).toBe('InvalidSpec');
  });
});

test.each<PodFault>([{ kind: 'exits' }, { kind: 'hangs' }, { kind: 'containerNotCreated', container: 'etcd' }])(
  'a first member that fails with %j stalls with the field, and the revert reaches it',
  async (fault) => {
    const env = new TestEnv(settled);
    env.kubelet.faultOf = (pod) => (hasEdit(pod) ? fault : undefined);
    await askForRestore(env);
    await until(env, async () => (await statusOf(env))?.recoveries !== undefined);
    await editSpec(env, edit);
    expect((await untilStalled(env))?.plan).toMatchObject({
      kind: 'Stalled',
      reason: 'NewMemberStuck',
      action: expect.stringContaining('spec.etcd'),
    });
    await editSpec(env, { etcd: { snapshotCount: null } });
    await untilRestored(env);
    expect(env.etcd.violations).toEqual([]);
  },
);

test('if a refusal begins after the dry runs, the status does not say that writes have stopped', async () => {
  const env = new TestEnv(settled);
  const apply = env.kube.apply.bind(env.kube);
  env.kube.apply = (kind, object, subresource) =>
    kind.kind === 'Pod' && object.dryRun !== true
      ? Promise.reject(new KubeError('Forbidden', 'members are protected'))
      : apply(kind, object, subresource);
  await askForRestore(env);
  await until(env, async () => (await statusOf(env))?.plan?.message.includes('members are protected') === true);
  const { plan, conditions = [] } = (await statusOf(env)) ?? {};
  expect(plan?.reason).toBe('ReplacingData');
  expect(conditions.map(({ type }) => type)).not.toContain('WritesStopped');
  env.kube.apply = apply;
  await untilRestored(env);
});
