// A restore in place from a foreign store, with and without `backup.restrictDestination`: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import type { Restore } from '../../../../src/crd/schema/restore.ts';
import { podKind } from '../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../support/builders/from-snapshot.ts';
import { untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../support/loop/restored.ts';

const destination = { type: 'Azure', azure: { serviceURL: 'https://foreign.test', container: 'backups' } } as const;
const fromLocation: Restore = { source: 'Location', location: { destination, manifest: 'a/b/c.json' } };

async function running() {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  const operations = new OperationControllerHarness(env);
  await addOperatorPod(env);
  await env.create(1);
  await untilSettled(env, operator);
  const { clusterID = '' } = (await env.cluster()).status ?? {};
  return {
    env,
    operator,
    operations,
    restrict: (restrictDestination: boolean) =>
      env.others.patch(etcdClusters, at, { spec: { backup: { restrictDestination } } }),
    restore: (restore: Restore) => createOperation(env, 'back', { type: 'Restore', clusterID, restore }),
    podUIDs: async () =>
      (await env.others.list(podKind, { namespace: at.namespace })).items.map(({ metadata }) => metadata?.uid),
    reasonOf: async (wanted: string) =>
      (await operationOf(env, 'back'))?.status?.conditions?.find(({ type }) => type === wanted)?.reason,
  };
}

test('the restriction restarts no member, and a restore from a foreign location never begins', async () => {
  const { env, operator, operations, restrict, restore, podUIDs, reasonOf } = await running();
  const before = await podUIDs();
  await restrict(true);
  await restore(fromLocation);
  // The controller of clusters does not wait until an operation is accepted.
  for (const _ of [1, 2, 3, 4]) await operator.pass();
  expect([(await env.cluster()).status?.restore, await podUIDs()]).toEqual([undefined, before]);
  await operations.pass();
  const { result } = (await operationOf(env, 'back'))?.status ?? {};
  expect([result, await reasonOf('Stalled')]).toEqual(['Refused', 'DestinationRestricted']);
}, 120_000);

test('the snapshot of another cluster in a foreign store waits until the restriction is lifted', async () => {
  const { env, operator, operations, restrict, restore, podUIDs, reasonOf } = await running();
  const before = await podUIDs();
  const all = withOperations(operator, operations);
  await addSnapshot(env, fromSnapshot.snapshotName, {}, 'other');
  await restrict(true);
  await restore(fromSnapshot);
  for (const _ of [1, 2, 3, 4]) await all.pass();
  expect([await reasonOf('Stalled'), await podUIDs()]).toEqual(['DestinationRestricted', before]);
  await restrict(false);
  await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'back'));
}, 120_000);

test('without the restriction, the restore works, has one Warning, and keeps its condition', async () => {
  const { env, operator, operations, restore, reasonOf } = await running();
  await restore(fromLocation);
  await reconcileUntil(env, withOperations(operator, operations), () => hasOperationSucceeded(env, 'back'));
  await operations.pass();
  const warnings = operations.events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason);
  expect([warnings, await reasonOf('ForeignEndpoint')]).toEqual([['ForeignEndpoint'], 'ForeignEndpoint']);
}, 120_000);
