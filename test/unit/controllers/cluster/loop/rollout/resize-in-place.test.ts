// Changed `resources` reach running Pods: the loop against fakes. Where that is impossible, members restart, and the
// status says why.
import { describe, expect, test } from '@jest/globals';
import type { Resources } from '../../../../../../src/controllers/cluster/desired/amounts.ts';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { jsonClone } from '../../../../../support/fakes/fields.ts';
import { listAll, createCluster, editSpec, isSettled, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../../../support/loop/loop.ts';
import type { SpecChanges } from '../../desired/example.ts';

const first = { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '1Gi' } };
const cpu = (amount: string) => ({ resources: { requests: { cpu: amount } } });
const limit = (memory: string | null) => ({ resources: { limits: { memory } } });
const closed = { maintenance: { windows: [{ schedule: '0 2 * * *', duration: '1h' }] } };
const inMemory = { storage: { medium: 'Memory', size: '512Mi' } } as const;

async function running(spec: SpecChanges = {}, prepare: (env: TestEnv) => unknown = () => undefined) {
  const env = new TestEnv();
  prepare(env);
  await createCluster(env, { resources: first, ...spec });
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  const before = await uidsOf(env, podKind);
  /** All messages of the condition UpToDate. */
  const said = new Set<string>();
  const until = (isSo: () => Promise<boolean>) =>
    reconcileUntil(env, operator, async () => {
      const { status } = await env.cluster();
      said.add(status?.conditions?.find(({ type }) => type === 'UpToDate')?.message ?? '');
      return isSo();
    });
  return {
    env,
    operator,
    until,
    said: () => [...said].join('\n'),
    planned: (reason: string) => until(async () => (await env.cluster()).status?.plan?.reason === reason),
    settle: () => until(() => isSettled(env)),
    kept: async () => (await uidsOf(env, podKind)).filter((uid) => before.includes(uid)).length,
    resources: async () => (await listAll(env, podKind)).map(({ spec: made }) => made?.containers[0]?.resources),
  };
}

const thrice = (resources: Resources) => [resources, resources, resources];
const withCPU = (amount: string) => ({ ...first, requests: { ...first.requests, cpu: amount } });

async function autoscale(env: TestEnv, resources: Resources): Promise<void> {
  for (const { metadata: { name = '' } = {} } of await listAll(env, podKind)) {
    const spec = { containers: [{ name: 'etcd', resources }] };
    await env.others.apply(podKind, { metadata: { ...at, name }, spec }, 'resize');
  }
}

describe('no member restarts', () => {
  test.each<[string, SpecChanges, object, Resources]>([
    ['for more CPU', {}, cpu('1'), withCPU('1')],
    ['for a higher memory limit', {}, limit('2Gi'), { limits: { memory: '2Gi' } }],
    ['for a lower memory limit', {}, limit('512Mi'), { limits: { memory: '512Mi' } }],
    ['for a first CPU limit', {}, { resources: { limits: { cpu: 2 } } }, { limits: { cpu: '2' } }],
    ['outside maintenance windows', closed, cpu('1'), withCPU('1')],
    ['if it is the only one', { size: 1 }, cpu('1'), withCPU('1')],
    ['with data in memory', inMemory, limit('2Gi'), { limits: { memory: '2Gi' } }],
    [
      'if the limit is also the request',
      { resources: { requests: {}, limits: { memory: '1Gi' } } },
      limit('2Gi'),
      { requests: { memory: '2Gi' }, limits: { memory: '2Gi' } },
    ],
  ])('%s', async (_, spec, change, wanted) => {
    const { env, operator, settle, kept, resources } = await running(spec);
    const size = spec.size ?? 3;
    await editSpec(env, change);
    await settle();
    expect([await kept(), operator.errors]).toEqual([size, []]);
    expect(await resources()).toMatchObject(thrice(wanted).slice(0, size));
    await expectCompleteCluster(env, size);
  });

  test.each([1, 2, 3, 4, 5, 6])('if the operator is killed after write %i, and the spec is set back', async (n) => {
    const { env, settle, kept, resources } = await running();
    await editSpec(env, cpu('1'));
    await untilSettled(env, new TestOperator(env, stopAtWrite(n, 'after')));
    await editSpec(env, cpu('100m'));
    await settle();
    expect([await kept(), await resources()]).toEqual([3, thrice(first)]);
  });

  test('if a node has room only after a minute', async () => {
    const { env, planned, until, settle, kept } = await running();
    env.kubelet.resizing = 'Deferred';
    await editSpec(env, cpu('1'));
    await planned('WaitingForResize');
    const later = env.now + 60_000;
    await until(async () => env.now > later);
    expect((await env.cluster()).status?.plan?.message).toContain('Deferred: no room');
    env.kubelet.resizing = 'done';
    await settle();
    expect(await kept()).toBe(3);
  });

  test.each<[string, (env: TestEnv) => void]>([
    ['is too large for the nodes', (env) => (env.kubelet.resizing = 'Infeasible')],
    ['is refused', (env) => env.kube.forbid('apply', 'Pod/resize')],
  ])('if an edit corrects a resize that %s, before the window opens', async (_, hinder) => {
    const { env, planned, settle, kept, resources } = await running(closed);
    hinder(env);
    await editSpec(env, cpu('1000'));
    await planned('WaitingForWindow');
    await editSpec(env, cpu('100m'));
    await settle();
    expect([await kept(), await resources()]).toEqual([3, thrice(first)]);
  });

  test.each([
    [3, 'exceeded quota: few, requested: requests.cpu=900m'],
    [1, 'maximum cpu usage per Container is 500m, but limit is 1'],
  ])('of %d, if a new Pod would be refused too: %s', async (size, words) => {
    const { env, planned, settle, kept } = await running({ size });
    const error = new KubeError('Forbidden', words);
    [1, 2].forEach(() => env.kube.fail({ error, verb: 'apply', kind: 'Pod', subresource: 'resize' }));
    await editSpec(env, cpu('1'));
    await planned('RolloutStalled');
    expect((await env.cluster()).status?.plan?.message).toContain(words);
    await settle();
    expect(await kept()).toBe(size);
  });

  test('if the permission comes before the window opens, and the spec is edited', async () => {
    const { env, planned, settle, kept } = await running(closed);
    env.kube.forbid('apply', 'Pod/resize');
    await editSpec(env, cpu('1'));
    await planned('WaitingForWindow');
    env.kube.permit();
    await editSpec(env, { service: { type: 'NodePort' } });
    await settle();
    expect(await kept()).toBe(3);
  });
});

describe('an autoscaler', () => {
  const scaled = { requests: { cpu: '300m', memory: '700Mi' }, limits: { memory: '3Gi' } };
  const atAdmission = (env: TestEnv): void => {
    env.admit = (kind, object) => {
      if (kind.kind !== 'Pod') return object;
      const { spec }: Pod = jsonClone(object);
      return jsonClone({ ...object, spec: { ...spec, containers: [{ ...spec?.containers[0], resources: scaled }] } });
    };
  };

  test('resizes the Pods, and the operator writes to none', async () => {
    const { env, operator, until, kept, resources } = await running();
    const writes = operator.writes.length;
    await autoscale(env, scaled);
    const later = env.now + 20_000;
    await until(async () => env.now > later);
    expect([await kept(), await resources(), await isSettled(env)]).toEqual([3, thrice(scaled), true]);
    expect(operator.writes.slice(writes).filter((write) => write.includes('Pod'))).toEqual([]);
  });

  test.each<[string, string | null]>([
    ['', JSON.stringify(first)],
    [', also in Pods without a note of their resources', null],
    [', also if somebody has spoilt the note', '{"requests":7'],
  ])('keeps the amounts that an edit does not change%s', async (_, note) => {
    const { env, settle, kept, resources } = await running({}, atAdmission);
    for (const { metadata: { name = '' } = {} } of await listAll(env, podKind))
      await env.others.patch(
        podKind,
        { ...at, name },
        { metadata: { annotations: { [annotations.resources]: note } } },
      );
    await editSpec(env, cpu('1'));
    await settle();
    const wanted = { ...scaled, requests: { ...scaled.requests, cpu: '1' } };
    expect([await kept(), await resources()]).toEqual([3, thrice(wanted)]);
  });

  test('loses a request that is above the new limit', async () => {
    const { env, settle, kept, resources } = await running({}, atAdmission);
    await editSpec(env, limit('512Mi'));
    await settle();
    expect([await kept(), await resources()]).toEqual([3, thrice({ ...first, limits: { memory: '512Mi' } })]);
  });
});

describe('members get new Pods, and the status says why', () => {
  const refuse = (error: KubeError) => (env: TestEnv) =>
    [1, 2, 3].forEach(() => env.kube.fail({ error, verb: 'apply', kind: 'Pod', subresource: 'resize' }));
  const guaranteed = { cpu: '1', memory: '1Gi' };
  const nothing = () => undefined;

  test.each<[string, SpecChanges, (env: TestEnv) => void, object]>([
    ['1.33', {}, (env) => (env.kubelet.resizing = 'never'), cpu('1')],
    ['cannot apply resource "Pod/resize"', {}, (env) => env.kube.forbid('apply', 'Pod/resize'), cpu('1')],
    ['cannot be decreased', {}, refuse(new KubeError('Invalid', 'memory limits cannot be decreased')), limit('512Mi')],
    ['could not find', {}, refuse(new KubeError('NotFound', 'the server could not find it')), cpu('1')],
    ['Infeasible: no room', {}, (env) => (env.kubelet.resizing = 'Infeasible'), cpu('1')],
    ['Deferred: no room', { size: 1 }, (env) => (env.kubelet.resizing = 'Deferred'), cpu('1')],
    ['Burstable to Guaranteed', {}, nothing, { resources: { requests: guaranteed, limits: guaranteed } }],
    ['remove `resources.limits.memory`', {}, nothing, limit(null)],
    ['ephemeral-storage', {}, nothing, { resources: { requests: { 'ephemeral-storage': '1Gi' } } }],
    ['the only member', { size: 1 }, nothing, limit('512Mi')],
    ['data in memory', inMemory, nothing, limit('900Mi')],
    ['data in memory', { storage: { medium: 'Memory', size: '2Gi' } }, nothing, limit('4Gi')],
  ])('%s', async (words, spec, hinder, change) => {
    const { env, operator, settle, kept, said } = await running(spec);
    hinder(env);
    await env.moves();
    await editSpec(env, change);
    await settle();
    expect([await kept(), operator.errors]).toEqual([0, []]);
    expect(said()).toContain(words);
    await expectCompleteCluster(env, spec.size ?? 3);
  });
});

test.each<[string, object]>([
  ['Paused', { paused: true }],
  ['RolloutPaused', { rollout: { paused: true } }],
])('no Pod is resized while the plan is %s', async (reason, pause) => {
  const { env, planned, resources } = await running();
  await editSpec(env, { ...cpu('1'), ...pause });
  await planned(reason);
  expect(await resources()).toEqual(thrice(first));
});

test('the status names members whose Go limit is old, until their container restarts', async () => {
  const { env, settle, until, said } = await running({ size: 1 });
  await editSpec(env, limit('2Gi'));
  await settle();
  expect(said()).toContain('GOMEMLIMIT');
  env.kubelet.kill((await env.cluster()).status?.leader ?? '');
  await until(async () => !JSON.stringify((await env.cluster()).status).includes('GOMEMLIMIT'));
});

test('a member that a lower limit kills again and again stops the change, and an edit repairs it', async () => {
  const { env, planned, settle, resources } = await running();
  await editSpec(env, limit('300Mi'));
  await planned('WaitingForResize');
  const lowered = (await listAll(env, podKind)).find(({ spec }) => JSON.stringify(spec).includes('300Mi'));
  const name = lowered?.metadata?.name ?? '';
  env.kubelet.crash(name, { message: '', exitCode: 137, reason: 'OOMKilled' });
  await planned('RolloutStalled');
  expect((await resources()).filter((each) => each?.limits?.['memory'] === '1Gi')).toHaveLength(2);
  await editSpec(env, limit('1Gi'));
  await planned('RecreatingPods');
  env.kubelet.mend(name);
  await settle();
  expect(await resources()).toEqual(thrice(first));
  await expectCompleteCluster(env, 3);
});
