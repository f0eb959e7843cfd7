// The first line of `status` does not say WORKS while clients cannot use the cluster.
import { expect, test } from '@jest/globals';
import { serviceKind } from '../../../src/kube/objects.ts';
import { statusScreen } from '../../../src/plugin/status-screen.ts';
import { untilSettled } from '../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../support/loop/loop.ts';

test('healthy members without their client Service are unreachable', async () => {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(1);
  await untilSettled(env, operator);
  env.others.remove(serviceKind, { ...at, name: 'shop-client' });
  await operator.pass();
  expect(statusScreen(await env.cluster(), env)).toMatch(/^prod\/shop +UNREACHABLE/);
  await untilSettled(env, operator);
  expect(statusScreen(await env.cluster(), env)).toMatch(/^prod\/shop +WORKS/);
});
