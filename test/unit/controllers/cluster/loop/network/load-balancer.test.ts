// A client Service of the type LoadBalancer, behind a model of a load balancer that lags and ignores readiness gates.
import { expect, test } from '@jest/globals';
import { labels } from '../../../../../../src/crd/labels.ts';
import { findPodCondition, podKind, serviceKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { rfc3339 } from '../../../../../../src/values/time.ts';
import { LaggingLoadBalancer } from '../../../../../support/load-balancer.ts';
import { createSettled, editSpec, isSettled, listAll } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const clientService = { ...at, name: `${at.name}-client` };
const selectorOf = async (env: TestEnv) => (await env.others.get(serviceKind, clientService)).spec?.selector ?? {};

async function endpointsOf(env: TestEnv): Promise<readonly Pod[]> {
  const selector = Object.entries(await selectorOf(env));
  const pods = await listAll(env, podKind);
  return pods.filter(({ metadata }) => selector.every(([name, value]) => metadata?.labels?.[name] === value));
}

/** The fake kubelet has no clock, and leaves the time of the condition Ready out. */
async function stampReadiness(env: TestEnv): Promise<void> {
  for (const { metadata, status } of await listAll(env, podKind)) {
    const conditions = (status?.conditions ?? []).map((each) =>
      each.type === 'Ready' ? { lastTransitionTime: rfc3339(env.now), ...each } : each,
    );
    const patch = { metadata: {}, status: { conditions } };
    await env.others.patch(podKind, { ...at, name: metadata?.name ?? '' }, patch, 'status');
  }
}

async function faultsOf(size: number, service: object, change: object): Promise<readonly string[]> {
  const env = new TestEnv();
  await createSettled(env, { size, service: { type: 'LoadBalancer', ...service } });
  await env.moves();
  const balancer = new LaggingLoadBalancer();
  const operator = new TestOperator(env);
  await editSpec(env, change);
  for (let passes = 0; passes === 0 || !(await isSettled(env)); passes += 1) {
    expect(passes).toBeLessThan(250);
    const endpoints = (await endpointsOf(env)).map(({ metadata }) => metadata?.uid);
    balancer.observe(env.now, await listAll(env, podKind), ({ metadata }) => endpoints.includes(metadata?.uid));
    await operator.pass();
    await env.moves();
    await stampReadiness(env);
  }
  return [...balancer.faults].toSorted();
}

const newPods = { etcd: { snapshotCount: 20_000 } };

test.each([
  ['new Pods', 3, newPods],
  ['a new image', 3, { version: '3.6.17' }],
  ['fewer members', 5, { size: 3 }],
])('with the default delay, clients notice nothing of %s', async (_, size, change) => {
  expect(await faultsOf(size, {}, change)).toEqual([]);
});

test('with too short a delay, the model finds both faults', async () => {
  expect(await faultsOf(3, { propagationDelay: '1s' }, newPods)).toEqual([
    'a stopped member gets clients',
    'fewer than two members get clients',
  ]);
});

test('the selector never empties the Service, when it gets the label and when it loses it', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const counts = new Set<number>();
  const operator = new TestOperator(env, async (_, go) => {
    const result = await go();
    counts.add((await endpointsOf(env)).length);
    return result;
  });
  const selected: unknown[] = [];
  for (const type of ['LoadBalancer', 'ClusterIP']) {
    await editSpec(env, { service: { type } });
    await untilSettled(env, operator);
    selected.push((await selectorOf(env))[labels.serving]);
  }
  expect([selected, [...counts]]).toEqual([['true', undefined], [3]]);
});

test.each([
  ['is reverted', { etcd: { snapshotCount: null } }],
  ['is paused with its cluster', { paused: true }],
])('a member whose gate is closed is no endpoint, and returns if the rollout %s', async (_, edit) => {
  const env = new TestEnv();
  await createSettled(env, { size: 3, service: { type: 'LoadBalancer' } });
  await env.moves();
  const operator = new TestOperator(env);
  await editSpec(env, newPods);
  await reconcileUntil(env, operator, async () => (await endpointsOf(env)).length < 3);
  expect((await endpointsOf(env)).map((pod) => findPodCondition(pod, 'Ready')?.status)).toEqual(['True', 'True']);
  await editSpec(env, edit);
  for (let passes = 0; passes < 3; passes += 1) await operator.pass();
  expect(await endpointsOf(env)).toHaveLength(3);
});
