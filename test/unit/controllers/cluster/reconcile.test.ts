// One pass: what ends it, how the status shows a failure, and what the operator remembers for the next pass.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { ClusterMemory } from '../../../../src/controllers/cluster/memory.ts';
import { planCluster } from '../../../../src/controllers/cluster/plan.ts';
import { EtcdError, KubeError } from '../../../../src/errors.ts';
import { claimKind, podKind } from '../../../../src/kube/objects.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../support/loop/loop.ts';
import { now, observed } from '../../../support/builders/observed.ts';

const statusOf = async (env: TestEnv) => (await env.cluster()).status;
const condition = async (env: TestEnv, type: string) =>
  (await statusOf(env))?.conditions?.find((each) => each.type === type);

/** The next `times` writes of this kind fail. */
function failing(write: string, error: Error, times = Infinity): WriteInterceptor {
  let failed = 0;
  return async (tried, go) => {
    if (tried !== write || failed >= times) return go();
    failed += 1;
    throw error;
  };
}

describe('a conflict', () => {
  test('at the write of the status ends the pass before any other write', async () => {
    const env = new TestEnv();
    await env.create(1);
    const conflict = new KubeError('Conflict', 'the object has been modified');
    const operator = new TestOperator(env, failing('apply EtcdCluster/status', conflict, 1));
    await operator.pass();
    expect([operator.writes, env.kube.writes, operator.errors]).toEqual([['apply EtcdCluster/status'], [], []]);
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 1);
  });
});

describe('a refusal', () => {
  test('of etcd that ends by itself is in `plan.next`, and the operator tries again', async () => {
    const env = new TestEnv();
    await env.create(1);
    await untilSettled(env, new TestOperator(env));
    await env.resize(3);
    const refusal = new EtcdError('UnhealthyCluster', 'etcdserver: unhealthy cluster');
    const operator = new TestOperator(env, failing('addLearner', refusal, 4));
    await reconcileUntil(env, operator, async () => {
      const { reason, next } = (await statusOf(env))?.plan ?? {};
      return reason === 'AddingLearner' && next?.includes('etcdserver: unhealthy cluster') === true;
    });
    expect(await condition(env, 'Degraded')).toMatchObject({ status: 'False' });
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 3);
  });

  test('of Kubernetes that does not end by itself is in Degraded, and the queue backs off', async () => {
    const env = new TestEnv();
    await env.create(1);
    const forbidden = new KubeError('Forbidden', 'create Pod: pods is forbidden: exceeded quota');
    const operator = new TestOperator(env, failing('create Pod', forbidden, 5));
    await reconcileUntil(env, operator, async () => (await condition(env, 'Degraded'))?.reason === 'Forbidden');
    expect(await condition(env, 'Degraded')).toMatchObject({
      status: 'True',
      message: expect.stringContaining('exceeded quota'),
    });
    expect(operator.errors).toContain(forbidden);
    await untilSettled(env, operator);
    expect(await condition(env, 'Degraded')).toMatchObject({ status: 'False' });
  });

  test('to connect to Kubernetes ends the pass, and changes nothing', async () => {
    const env = new TestEnv();
    await env.create(1);
    env.kube.fail({ error: new KubeError('Unavailable', 'connection refused'), verb: 'list' });
    const operator = new TestOperator(env);
    await operator.pass();
    expect([operator.errors.map(String), env.kube.writes]).toEqual([['KubeError: connection refused'], []]);
  });
});

test('before a step that cannot be undone, the operator reads consistent lists', async () => {
  const env = new TestEnv();
  const list = env.kube.list.bind(env.kube);
  let lists: string[] = [];
  env.kube.list = (kind, options) => {
    if (kind === claimKind) lists.push(options.cached === true ? 'cached' : 'consistent');
    return list(kind, options);
  };
  const operator = new TestOperator(env);
  const read: Record<string, string | undefined> = {};
  const passUntil = async (size: number) => {
    await reconcileUntil(env, operator, async () => {
      const { members = [], plan: decided } = (await statusOf(env)) ?? {};
      if (decided?.kind === 'Act') read[decided.reason] = lists.at(-1);
      lists = [];
      return decided?.reason === 'Settled' && members.length === size;
    });
  };
  await env.create(3);
  await passUntil(3);
  await env.resize(1);
  await passUntil(1);
  expect(read).toMatchObject({ RemovingVoter: 'consistent', DeletingPVC: 'consistent', UpdatingPods: 'cached' });
});

describe('the memory', () => {
  test('is never the base of an act: before a step the operator reads everything again', async () => {
    const env = new TestEnv();
    const operator = new TestOperator(env, (_, go) => go(), { hears: true });
    await env.create(1);
    await untilSettled(env, operator);
    for (let i = 0; i < 3; i += 1) await operator.pass();
    // The cluster is paused, and the operator has missed the change: by its memory it would act.
    const patch = { metadata: {}, spec: { paused: true } };
    await env.others.patch(etcdClusters, at, patch);
    await env.hasChanged();
    const host = env.kubelet.addressOf((await statusOf(env))?.leader ?? '');
    await env.etcd.addLearner({ host, serverName: host }, 'http://shop-zzzzz.prod.svc.cluster.local:2380');
    const before = operator.writes.length;
    await operator.pass();
    expect(operator.writes.slice(before)).toEqual(['apply EtcdCluster/status']);
    expect((await statusOf(env))?.plan).toMatchObject({ reason: 'Paused' });
  });

  const look = { observed: observed(), reads: halfOf(), asked: [] };

  /** The calls of one pass. `meanwhile` runs in the middle. */
  function pass(memory: ClusterMemory, { observed: o, reads } = look, meanwhile: () => void = () => undefined): void {
    memory.beginObservation('k', now);
    memory.recordObservation('k', { observed: o, reads, asked: [] });
    meanwhile();
    memory.recordSuccess('k', { observed: o, reads, asked: [] }, planCluster(o));
  }

  test('is kept while nothing changes', () => {
    const memory = new ClusterMemory(() => true);
    pass(memory);
    expect(memory.beginObservation('k', now).reads).toBe(look.reads);
  });

  test('is dropped after a change during the pass', () => {
    const memory = new ClusterMemory(() => true);
    pass(memory, look, () => void memory.recordChange('k', undefined));
    expect(memory.beginObservation('k', now).reads).toBeUndefined();
  });

  test('is not used while watches are broken', () => {
    let alive = true;
    const memory = new ClusterMemory(() => alive);
    pass(memory);
    alive = false;
    expect(memory.beginObservation('k', now).reads).toBeUndefined();
  });

  test('is not used as a whole after an act', () => {
    const memory = new ClusterMemory(() => true);
    pass(memory, look, () => memory.recordAct('k', look.observed, []));
    expect(memory.beginObservation('k', now).reads).toBeUndefined();
  });

  test('of the last look ends after a minute', () => {
    const memory = new ClusterMemory(() => true);
    pass(memory);
    expect(memory.beginObservation('k', now + 59_999).earlier).toBeDefined();
    expect(memory.beginObservation('k', now + 60_000).earlier).toBeUndefined();
  });

  test('ignores the own write of the status', () => {
    const memory = new ClusterMemory(() => true);
    pass(memory, look, () =>
      memory.recordStatusWrite('k', look.reads, { ...look.reads.cluster, metadata: { resourceVersion: '7' } }),
    );
    expect([memory.recordChange('k', '7'), memory.recordChange('k', '8')]).toEqual([false, true]);
  });
});

function halfOf() {
  const { cluster } = observed();
  return {
    cluster,
    pods: [],
    imagePods: [],
    restorePods: [],
    claims: [],
    configMaps: [],
    services: [],
    budget: undefined,
    tasks: [],
    found: {},
    foundPods: {},
    logs: {},
    volumes: {},
    nodes: {},
    classes: {},
  };
}

test('a cluster that does not exist is no error', async () => {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await operator.pass();
  expect([operator.errors, operator.writes]).toEqual([[], []]);
});

test('for a cluster that is being deleted the operator creates nothing', async () => {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(1);
  await untilSettled(env, operator);
  const keep = { metadata: { finalizers: ['example.com/keep'] } };
  await env.others.patch(etcdClusters, at, keep);
  await env.others.delete(etcdClusters, at, '');
  await env.deletePods();
  for (let i = 0; i < 4; i += 1) {
    await operator.pass();
    await env.moves();
  }
  expect((await env.others.list(podKind, {})).items).toEqual([]);
  expect((await statusOf(env))?.plan).toMatchObject({ kind: 'Wait', reason: 'Deleting' });
});
