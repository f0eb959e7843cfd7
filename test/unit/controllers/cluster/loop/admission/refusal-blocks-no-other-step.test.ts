// An act that Kubernetes refuses again and again does not stop other repairs.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../../../src/errors.ts';
import { configMapKind, podKind, serviceKind } from '../../../../../../src/kube/objects.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../../../support/loop/loop.ts';

/** As a quota or a policy does. */
const forbidding =
  (forbidden: string): WriteInterceptor =>
  (write, go) =>
    write === forbidden ? Promise.reject(new KubeError('Forbidden', `${write}: policy`)) : go();

async function settled(): Promise<TestEnv> {
  const env = new TestEnv();
  await env.create(3);
  await untilSettled(env, new TestOperator(env));
  return env;
}

async function passes(env: TestEnv, operator: TestOperator): Promise<void> {
  for (let i = 0; i < 10; i += 1) {
    await operator.pass();
    await env.moves();
  }
}

const degraded = async (env: TestEnv) =>
  (await env.cluster()).status?.conditions?.find((c) => c.type === 'Degraded')?.reason;

test('if Kubernetes refuses a Service, the operator still creates missing Pods', async () => {
  const env = await settled();
  env.others.remove(serviceKind, { ...at, name: 'shop-client' });
  await env.deletePods();
  await env.moves();
  await passes(env, new TestOperator(env, forbidding('create Service')));
  const { status } = await env.cluster();
  expect(status).toMatchObject({ readyMembers: 3, plan: { reason: 'ApplyingServices' } });
  expect(await degraded(env)).toBe('Forbidden');
});

test('a lasting refusal keeps the cluster Stalled while the operator repairs something else', async () => {
  const env = await settled();
  env.others.remove(serviceKind, { ...at, name: 'shop-client' });
  const operator = new TestOperator(env, forbidding('create Service'));
  await passes(env, operator);
  env.now += 60_000;
  const [pod] = (await env.others.list(podKind, {})).items;
  env.others.remove(podKind, { ...at, name: pod?.metadata?.name ?? '' });
  const seen = [];
  for (let i = 0; i < 10; i += 1) {
    await operator.pass();
    await env.moves();
    seen.push((await env.cluster()).status);
  }
  expect(seen.map((status) => status?.plan?.reason)).toContain('CreatingPods');
  expect(new Set(seen.map((status) => status?.phase))).toEqual(new Set(['ActionNeeded']));
});

test('if Kubernetes refuses a Pod, the operator still writes the tickets of other members', async () => {
  const env = await settled();
  const [gone, other] = (await env.others.list(podKind, {})).items.map((pod) => pod.metadata?.name ?? '');
  env.others.remove(podKind, { ...at, name: gone ?? '' });
  env.others.remove(configMapKind, { ...at, name: `${other ?? ''}-ticket` });
  await passes(env, new TestOperator(env, forbidding('create Pod')));
  const { items } = await env.others.list(configMapKind, {});
  expect(items.filter(({ metadata }) => metadata?.name?.endsWith('-ticket'))).toHaveLength(3);
  expect(await degraded(env)).toBe('Forbidden');
});

test.each([[['create Pod']], [['create Service']], [['create Pod', 'create Service']]])(
  'Degraded stays True while a quota refuses %j for new members',
  async (refused) => {
    const env = await settled();
    await env.resize(7);
    let isFull = true;
    const operator = new TestOperator(env, (write, go) =>
      isFull && refused.includes(write) ? forbidding(write)(write, go) : go(),
    );
    await operator.pass();
    const reasons = [];
    for (let i = 0; i < 20; i += 1) {
      await env.moves();
      await operator.pass();
      reasons.push(await degraded(env));
    }
    expect(new Set(reasons)).toEqual(new Set(['Forbidden']));
    isFull = false;
    await untilSettled(env, operator);
    expect(await degraded(env)).toBe('AllHealthy');
  },
);

test('one conflict between two refusals does not end Degraded', async () => {
  const env = await settled();
  await env.resize(5);
  let around = forbidding('create Pod');
  const operator = new TestOperator(env, (write, go) => around(write, go));
  await passes(env, operator);
  around = () => Promise.reject(new KubeError('Conflict', 'the object has been modified'));
  await operator.pass();
  around = forbidding('create Pod');
  await operator.pass();
  expect(await degraded(env)).toBe('Forbidden');
});
