// A RecoverQuorum that comes too early: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../../../src/errors.ts';
import { claimKind, podKind, volumeKind } from '../../../../../../src/kube/objects.ts';
import { createSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod } from '../../../../../support/loop/restored.ts';

async function healthy() {
  const env = new TestEnv();
  await addOperatorPod(env);
  await createSettled(env, { size: 3 });
  const { clusterID = '', members = [] } = (await env.cluster()).status ?? {};
  const operator = new TestOperator(env);
  const operations = new OperationControllerHarness(env);
  const doomed = members.slice(0, 2).map(({ name }) => name);
  return { env, clusterID, doomed, operator, operations, all: withOperations(operator, operations) };
}

function lose(env: TestEnv, names: readonly string[]): void {
  for (const name of names) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
}

async function forAMinute(env: TestEnv, controller: { readonly pass: () => Promise<void> }): Promise<void> {
  const end = env.now + 60_000;
  while (env.now < end) {
    await controller.pass();
    await env.moves();
  }
}

test('an operation that is faster than the status recovers the cluster', async () => {
  const { env, clusterID, doomed, operations, all } = await healthy();
  lose(env, doomed);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  await operations.pass();
  await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'go-on'));
  expect((await env.cluster()).status?.recoveries).toMatchObject([{ clusterID, operation: 'go-on' }]);
});

test('a recovery that has begun does not offer the command for another one', async () => {
  const { env, clusterID, doomed, all } = await healthy();
  lose(env, doomed);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  const offers: string[] = [];
  await reconcileUntil(env, all, async () => {
    const { recoveries, plan } = (await env.cluster()).status ?? {};
    if (recoveries !== undefined && JSON.stringify(plan).includes('RecoverQuorum')) offers.push(JSON.stringify(plan));
    return hasOperationSucceeded(env, 'go-on');
  });
  expect(offers).toEqual([]);
});

test('a policy that refuses requests of zero holds up no recovery', async () => {
  const { env, clusterID, doomed, operator, all } = await healthy();
  env.admit = (_, object) => {
    if (!JSON.stringify(object).includes('"memory":"0"')) return object;
    throw new KubeError('Forbidden', 'minimum memory usage per Container is 64Mi, but request is 0');
  };
  lose(env, doomed);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'go-on'));
  expect(operator.errors).toEqual([]);
});

test('a volume that still exists without its PVC is not lost, and the operation waits until it is', async () => {
  const { env, clusterID, doomed, all } = await healthy();
  const left = await Promise.all(doomed.map((name) => env.others.get(claimKind, { ...at, name })));
  env.driver.reclaims = 'Retain';
  lose(env, doomed);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  await forAMinute(env, all);
  const { status } = (await operationOf(env, 'go-on')) ?? {};
  expect([status?.result, status?.message]).toEqual([undefined, expect.stringContaining(doomed.join(' and '))]);
  expect((await env.cluster()).status?.clusterID).toBe(clusterID);
  for (const { spec } of left) env.others.remove(volumeKind, { name: spec?.volumeName ?? '' });
  await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'go-on'));
  expect(env.etcd.violations).toEqual([]);
});

test('an operation from the time with a quorum never recovers, also if its controller has missed that time', async () => {
  const { env, clusterID, doomed, operator, operations } = await healthy();
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  await operations.pass();
  await forAMinute(env, operator);
  lose(env, doomed);
  await forAMinute(env, operator);
  expect((await env.cluster()).status).toMatchObject({ clusterID, quorumLoss: { lost: doomed } });
  await operations.pass();
  expect((await operationOf(env, 'go-on'))?.status?.result).toBe('Refused');
});

test('the status says at once that the last survivor is lost during the recovery', async () => {
  const { env, clusterID, doomed, all } = await healthy();
  lose(env, doomed);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  const survivors = async () => (await env.cluster()).status?.bootstrap?.survivors ?? [];
  await reconcileUntil(env, all, async () => (await survivors()).length > 0);
  lose(env, await survivors());
  await forAMinute(env, all);
  expect((await env.cluster()).status?.plan).toMatchObject({
    kind: 'Stalled',
    message: expect.stringContaining('no member is left'),
  });
});
