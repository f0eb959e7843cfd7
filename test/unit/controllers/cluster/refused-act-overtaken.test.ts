// An act that Kubernetes refuses again and again does not stop other repairs.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../src/errors.ts';
import { configMapKind, podKind, serviceKind } from '../../../../src/kube/objects.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../support/loop/loop.ts';

/** As a quota or a policy does. */
const forbidding =
  (forbidden: string): WriteInterceptor =>
  (write, go) =>
    write === forbidden ? Promise.reject(new KubeError('Forbidden', `${write}: policy`)) : go();

async function settled(): Promise<TestEnv> {
  const ground = new TestEnv();
  await ground.create(3);
  await untilSettled(ground, new TestOperator(ground));
  return ground;
}

async function passes(ground: TestEnv, operator: TestOperator): Promise<void> {
  for (let i = 0; i < 10; i += 1) {
    await operator.pass();
    await ground.moves();
  }
}

const degraded = async (ground: TestEnv) =>
  (await ground.cluster()).status?.conditions?.find((c) => c.type === 'Degraded')?.reason;

test('if Kubernetes refuses a Service, the operator still creates missing Pods', async () => {
  const ground = await settled();
  ground.others.remove(serviceKind, { ...at, name: 'shop-client' });
  await ground.deletePods();
  await ground.moves();
  await passes(ground, new TestOperator(ground, forbidding('create Service')));
  const { status } = await ground.cluster();
  expect(status).toMatchObject({ readyMembers: 3, plan: { reason: 'ApplyingServices' } });
  expect(await degraded(ground)).toBe('Forbidden');
});

test('if Kubernetes refuses a Pod, the operator still writes the tickets of other members', async () => {
  const ground = await settled();
  const [gone, other] = (await ground.others.list(podKind, {})).items.map((pod) => pod.metadata?.name ?? '');
  ground.others.remove(podKind, { ...at, name: gone ?? '' });
  ground.others.remove(configMapKind, { ...at, name: `${other ?? ''}-ticket` });
  await passes(ground, new TestOperator(ground, forbidding('create Pod')));
  expect((await ground.others.list(configMapKind, {})).items).toHaveLength(3);
  expect(await degraded(ground)).toBe('Forbidden');
});
