// Changed `resources` reach running Pods: the loop against fakes. Where that is impossible, members restart, and the status says why.
import { describe, expect, test } from '@jest/globals';
import type { Resources } from '../../../../../src/controllers/cluster/desired/amounts.ts';
import { annotations } from '../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../src/errors.ts';
import { podKind, type Pod } from '../../../../../src/kube/objects.ts';
import { jsonClone } from '../../../../support/fakes/fields.ts';
import { listAll, createCluster, editSpec, isSettled, uidsOf } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../../support/loop/loop.ts';
import type { SpecChanges } from '../desired/example.ts';

const first = { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '1Gi' } };
const cpu = (amount: string) => ({ resources: { requests: { cpu: amount } } });
const limit = (memory: string | null) => ({ resources: { limits: { memory } } });
const closed = { maintenance: { windows: [{ schedule: '0 2 * * *', duration: '1h' }] } };
const inMemory = { storage: { medium: 'Memory', size: '512Mi' } } as const;

async function running(spec: SpecChanges = {}, prepare: (ground: TestEnv) => unknown = () => undefined) {
  const ground = new TestEnv();
  prepare(ground);
  await createCluster(ground, { resources: first, ...spec });
  const operator = new TestOperator(ground);
  await untilSettled(ground, operator);
  const before = await uidsOf(ground, podKind);
  /** All messages of the condition UpToDate. */
  const said = new Set<string>();
  const until = (isSo: () => Promise<boolean>) =>
    reconcileUntil(ground, operator, async () => {
      const { status } = await ground.cluster();
      said.add(status?.conditions?.find(({ type }) => type === 'UpToDate')?.message ?? '');
      return isSo();
    });
  return {
    ground,
    operator,
    until,
    said: () => [...said].join('\n'),
    planned: (reason: string) => until(async () => (await ground.cluster()).status?.plan?.reason === reason),
    settle: () => until(() => isSettled(ground)),
    kept: async () => (await uidsOf(ground, podKind)).filter((uid) => before.includes(uid)).length,
    resources: async () => (await listAll(ground, podKind)).map(({ spec: made }) => made?.containers[0]?.resources),
  };
}

const thrice = (resources: Resources) => [resources, resources, resources];
const withCPU = (amount: string) => ({ ...first, requests: { ...first.requests, cpu: amount } });

async function autoscale(ground: TestEnv, resources: Resources): Promise<void> {
  for (const { metadata: { name = '' } = {} } of await listAll(ground, podKind)) {
    const spec = { containers: [{ name: 'etcd', resources }] };
    await ground.others.apply(podKind, { metadata: { ...at, name }, spec }, 'resize');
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
    const { ground, operator, settle, kept, resources } = await running(spec);
    const size = spec.size ?? 3;
    await editSpec(ground, change);
    await settle();
    expect([await kept(), operator.errors]).toEqual([size, []]);
    expect(await resources()).toMatchObject(thrice(wanted).slice(0, size));
    await expectCompleteCluster(ground, size);
  });

  test.each([1, 2, 3, 4, 5, 6])('if the operator is killed after write %i, and the spec is set back', async (n) => {
    const { ground, settle, kept, resources } = await running();
    await editSpec(ground, cpu('1'));
    await untilSettled(ground, new TestOperator(ground, stopAtWrite(n, 'after')));
    await editSpec(ground, cpu('100m'));
    await settle();
    expect([await kept(), await resources()]).toEqual([3, thrice(first)]);
  });

  test('if a node has room only after a minute', async () => {
    const { ground, planned, until, settle, kept } = await running();
    ground.kubelet.resizing = 'Deferred';
    await editSpec(ground, cpu('1'));
    await planned('WaitingForResize');
    const later = ground.now + 60_000;
    await until(async () => ground.now > later);
    expect((await ground.cluster()).status?.plan?.message).toContain('Deferred: no room');
    ground.kubelet.resizing = 'done';
    await settle();
    expect(await kept()).toBe(3);
  });

  test.each<[string, (ground: TestEnv) => void]>([
    ['is too large for the nodes', (ground) => (ground.kubelet.resizing = 'Infeasible')],
    ['is refused', (ground) => ground.kube.forbid('apply', 'Pod/resize')],
  ])('if an edit corrects a resize that %s, before the window opens', async (_, hinder) => {
    const { ground, planned, settle, kept, resources } = await running(closed);
    hinder(ground);
    await editSpec(ground, cpu('1000'));
    await planned('WaitingForWindow');
    await editSpec(ground, cpu('100m'));
    await settle();
    expect([await kept(), await resources()]).toEqual([3, thrice(first)]);
  });

  test.each([
    [3, 'exceeded quota: few, requested: requests.cpu=900m'],
    [1, 'maximum cpu usage per Container is 500m, but limit is 1'],
  ])('of %d, if a new Pod would be refused too: %s', async (size, words) => {
    const { ground, planned, settle, kept } = await running({ size });
    const error = new KubeError('Forbidden', words);
    [1, 2].forEach(() => ground.kube.fail({ error, verb: 'apply', kind: 'Pod', subresource: 'resize' }));
    await editSpec(ground, cpu('1'));
    await planned('RolloutStalled');
    expect((await ground.cluster()).status?.plan?.message).toContain(words);
    await settle();
    expect(await kept()).toBe(size);
  });

  test('if the permission comes before the window opens, and the spec is edited', async () => {
    const { ground, planned, settle, kept } = await running(closed);
    ground.kube.forbid('apply', 'Pod/resize');
    await editSpec(ground, cpu('1'));
    await planned('WaitingForWindow');
    ground.kube.permit();
    await editSpec(ground, { service: { type: 'NodePort' } });
    await settle();
    expect(await kept()).toBe(3);
  });
});

describe('an autoscaler', () => {
  const scaled = { requests: { cpu: '300m', memory: '700Mi' }, limits: { memory: '3Gi' } };
  const atAdmission = (ground: TestEnv): void => {
    ground.admit = (kind, object) => {
      if (kind.kind !== 'Pod') return object;
      const { spec }: Pod = jsonClone(object);
      return jsonClone({ ...object, spec: { ...spec, containers: [{ ...spec?.containers[0], resources: scaled }] } });
    };
  };

  test('resizes the Pods, and the operator writes to none', async () => {
    const { ground, operator, until, kept, resources } = await running();
    const writes = operator.writes.length;
    await autoscale(ground, scaled);
    const later = ground.now + 20_000;
    await until(async () => ground.now > later);
    expect([await kept(), await resources(), await isSettled(ground)]).toEqual([3, thrice(scaled), true]);
    expect(operator.writes.slice(writes).filter((write) => write.includes('Pod'))).toEqual([]);
  });

  test.each<[string, string | null]>([
    ['', JSON.stringify(first)],
    [', also in Pods of an older operator', null],
    [', also if somebody has spoilt the note', '{"requests":7'],
  ])('keeps the amounts that an edit does not change%s', async (_, note) => {
    const { ground, settle, kept, resources } = await running({}, atAdmission);
    for (const { metadata: { name = '' } = {} } of await listAll(ground, podKind))
      await ground.others.patch(
        podKind,
        { ...at, name },
        { metadata: { annotations: { [annotations.resources]: note } } },
      );
    await editSpec(ground, cpu('1'));
    await settle();
    const wanted = { ...scaled, requests: { ...scaled.requests, cpu: '1' } };
    expect([await kept(), await resources()]).toEqual([3, thrice(wanted)]);
  });

  test('loses a request that is above the new limit', async () => {
    const { ground, settle, kept, resources } = await running({}, atAdmission);
    await editSpec(ground, limit('512Mi'));
    await settle();
    expect([await kept(), await resources()]).toEqual([3, thrice({ ...first, limits: { memory: '512Mi' } })]);
  });
});

describe('members get new Pods, and the status says why', () => {
  const refuse = (error: KubeError) => (ground: TestEnv) =>
    [1, 2, 3].forEach(() => ground.kube.fail({ error, verb: 'apply', kind: 'Pod', subresource: 'resize' }));
  const guaranteed = { cpu: '1', memory: '1Gi' };
  const nothing = () => undefined;

  test.each<[string, SpecChanges, (ground: TestEnv) => void, object]>([
    ['1.33', {}, (ground) => (ground.kubelet.resizing = 'never'), cpu('1')],
    ['cannot apply resource "Pod/resize"', {}, (ground) => ground.kube.forbid('apply', 'Pod/resize'), cpu('1')],
    ['cannot be decreased', {}, refuse(new KubeError('Invalid', 'memory limits cannot be decreased')), limit('512Mi')],
    ['could not find', {}, refuse(new KubeError('NotFound', 'the server could not find it')), cpu('1')],
    ['Infeasible: no room', {}, (ground) => (ground.kubelet.resizing = 'Infeasible'), cpu('1')],
    ['Deferred: no room', { size: 1 }, (ground) => (ground.kubelet.resizing = 'Deferred'), cpu('1')],
    ['Burstable to Guaranteed', {}, nothing, { resources: { requests: guaranteed, limits: guaranteed } }],
    ['remove `resources.limits.memory`', {}, nothing, limit(null)],
    ['ephemeral-storage', {}, nothing, { resources: { requests: { 'ephemeral-storage': '1Gi' } } }],
    ['the only member', { size: 1 }, nothing, limit('512Mi')],
    ['data in memory', inMemory, nothing, limit('900Mi')],
    ['data in memory', { storage: { medium: 'Memory', size: '2Gi' } }, nothing, limit('4Gi')],
  ])('%s', async (words, spec, hinder, change) => {
    const { ground, operator, settle, kept, said } = await running(spec);
    hinder(ground);
    await ground.moves();
    await editSpec(ground, change);
    await settle();
    expect([await kept(), operator.errors]).toEqual([0, []]);
    expect(said()).toContain(words);
    await expectCompleteCluster(ground, spec.size ?? 3);
  });
});

test.each<[string, object]>([
  ['Paused', { paused: true }],
  ['RolloutPaused', { rollout: { paused: true } }],
])('no Pod is resized while the plan is %s', async (reason, pause) => {
  const { ground, planned, resources } = await running();
  await editSpec(ground, { ...cpu('1'), ...pause });
  await planned(reason);
  expect(await resources()).toEqual(thrice(first));
});

test('the status names members whose Go limit is old, until their container restarts', async () => {
  const { ground, settle, until, said } = await running({ size: 1 });
  await editSpec(ground, limit('2Gi'));
  await settle();
  expect(said()).toContain('GOMEMLIMIT');
  ground.kubelet.kill((await ground.cluster()).status?.leader ?? '');
  await until(async () => !JSON.stringify((await ground.cluster()).status).includes('GOMEMLIMIT'));
});

test('a member that a lower limit kills again and again stops the change, and an edit repairs it', async () => {
  const { ground, planned, settle, resources } = await running();
  await editSpec(ground, limit('300Mi'));
  await planned('WaitingForResize');
  const lowered = (await listAll(ground, podKind)).find(({ spec }) => JSON.stringify(spec).includes('300Mi'));
  const name = lowered?.metadata?.name ?? '';
  ground.kubelet.crash(name, { message: '', exitCode: 137, reason: 'OOMKilled' });
  await planned('RolloutStalled');
  expect((await resources()).filter((each) => each?.limits?.['memory'] === '1Gi')).toHaveLength(2);
  await editSpec(ground, limit('1Gi'));
  await planned('RecreatingPods');
  ground.kubelet.mend(name);
  await settle();
  expect(await resources()).toEqual(thrice(first));
  await expectCompleteCluster(ground, 3);
});
