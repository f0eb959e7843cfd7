// A RecoverQuorum that comes too early: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../../src/errors.ts';
import { claimKind, podKind, volumeKind } from '../../../../../src/kube/objects.ts';
import { createSettled } from '../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  isDone,
  operationOf,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';
import { addOperatorPod } from '../../../../support/loop/restored.ts';

async function healthy() {
  const ground = new TestEnv();
  await addOperatorPod(ground);
  await createSettled(ground, { size: 3 });
  const { clusterID = '', members = [] } = (await ground.cluster()).status ?? {};
  const operator = new TestOperator(ground);
  const operations = new OperationControllerHarness(ground);
  const doomed = members.slice(0, 2).map(({ name }) => name);
  return { ground, clusterID, doomed, operator, operations, all: withOperations(operator, operations) };
}

function lose(ground: TestEnv, names: readonly string[]): void {
  for (const name of names) {
    ground.others.remove(claimKind, { ...at, name });
    ground.others.remove(podKind, { ...at, name });
  }
}

async function forAMinute(ground: TestEnv, controller: { readonly pass: () => Promise<void> }): Promise<void> {
  const end = ground.now + 60_000;
  while (ground.now < end) {
    await controller.pass();
    await ground.moves();
  }
}

test('an operation that is faster than the status recovers the cluster', async () => {
  const { ground, clusterID, doomed, operations, all } = await healthy();
  lose(ground, doomed);
  await createOperation(ground, 'go-on', { type: 'RecoverQuorum', clusterID });
  await operations.pass();
  await reconcileUntil(ground, all, () => isDone(ground, 'go-on'));
  expect((await ground.cluster()).status?.recoveries).toMatchObject([{ clusterID, operation: 'go-on' }]);
});

test('a policy that refuses requests of zero holds up no recovery', async () => {
  const { ground, clusterID, doomed, operator, all } = await healthy();
  ground.admit = (_, object) => {
    if (!JSON.stringify(object).includes('"memory":"0"')) return object;
    throw new KubeError('Forbidden', 'minimum memory usage per Container is 64Mi, but request is 0');
  };
  lose(ground, doomed);
  await createOperation(ground, 'go-on', { type: 'RecoverQuorum', clusterID });
  await reconcileUntil(ground, all, () => isDone(ground, 'go-on'));
  expect(operator.errors).toEqual([]);
});

test('a volume that still exists without its PVC is not lost, and the operation waits until it is', async () => {
  const { ground, clusterID, doomed, all } = await healthy();
  const left = await Promise.all(doomed.map((name) => ground.others.get(claimKind, { ...at, name })));
  ground.driver.reclaims = 'Retain';
  lose(ground, doomed);
  await createOperation(ground, 'go-on', { type: 'RecoverQuorum', clusterID });
  await forAMinute(ground, all);
  const { status } = (await operationOf(ground, 'go-on')) ?? {};
  expect([status?.result, status?.message]).toEqual([undefined, expect.stringContaining(doomed.join(' and '))]);
  expect((await ground.cluster()).status?.clusterID).toBe(clusterID);
  for (const { spec } of left) ground.others.remove(volumeKind, { name: spec?.volumeName ?? '' });
  await reconcileUntil(ground, all, () => isDone(ground, 'go-on'));
  expect(ground.etcd.violations).toEqual([]);
});

test('an operation from the time with a quorum never recovers, also if its controller has missed that time', async () => {
  const { ground, clusterID, doomed, operator, operations } = await healthy();
  await createOperation(ground, 'go-on', { type: 'RecoverQuorum', clusterID });
  await operations.pass();
  await forAMinute(ground, operator);
  lose(ground, doomed);
  await forAMinute(ground, operator);
  expect((await ground.cluster()).status).toMatchObject({ clusterID, quorumLoss: { lost: doomed } });
  await operations.pass();
  expect((await operationOf(ground, 'go-on'))?.status?.result).toBe('Refused');
});
