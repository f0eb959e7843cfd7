// An object is deleted, and applied again under the same name with another spec: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import type { EtcdClusterStatus } from '../../../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../../../../src/crd/schema/etcdoperation.ts';
import { etcdOperations } from '../../../../../../src/crd/kinds.ts';
import type { Restore } from '../../../../../../src/crd/schema/restore.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { createSettled } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../../support/loop/restored.ts';

const corrected: Restore = { source: 'Snapshot', snapshotName: 'right' };
const slowMachine = 60_000;

const controllersOf = (env: TestEnv) => withOperations(new TestOperator(env), new OperationControllerHarness(env));
const statusOf = async (env: TestEnv): Promise<Partial<EtcdClusterStatus>> => (await env.cluster()).status ?? {};
const isReplaced = async (env: TestEnv): Promise<boolean> => (await statusOf(env)).recoveries !== undefined;

async function healthy(size: number) {
  const env = new TestEnv();
  await addOperatorPod(env);
  await addSnapshot(env);
  await addSnapshot(env, 'right');
  await createSettled(env, { size });
  const { clusterID = '', members = [] } = await statusOf(env);
  return { env, clusterID, names: members.map(({ name }) => name) };
}

async function restoring() {
  const { env, clusterID } = await healthy(1);
  const spec = { type: 'Restore', clusterID, restore: fromSnapshot } as const;
  await createOperation(env, 'back', spec);
  return { env, spec };
}

async function applyAgain(env: TestEnv, spec: Partial<EtcdOperationSpec>): Promise<void> {
  env.others.remove(etcdOperations, { ...at, name: 'back' });
  await createOperation(env, 'back', spec);
}

/** Resolves when the operation has ended, and the cluster has settled. */
async function resultOf(env: TestEnv): Promise<string | undefined> {
  const result = async () => (await operationOf(env, 'back'))?.status?.result;
  await reconcileUntil(env, controllersOf(env), async () => (await result()) !== undefined);
  await untilSettled(env, new TestOperator(env));
  return result();
}

const claimUIDs = async (env: TestEnv) =>
  (await env.others.list(claimKind, { namespace: at.namespace })).items.map(({ metadata }) => metadata?.uid);

/** Resolves to the UID of the PVC that gets the data. */
async function preparedClaim(env: TestEnv): Promise<string | undefined> {
  const { restore, bootstrap } = await statusOf(env);
  const [name = ''] = (restore?.bootstrap ?? bootstrap)?.members ?? [];
  return (await env.others.get(claimKind, { ...at, name })).metadata?.uid;
}

/** A copy of the environment after each pass of the operation. */
async function* eachPhase(env: TestEnv): AsyncGenerator<TestEnv> {
  const all = controllersOf(env);
  for (await all.pass(); (await operationOf(env, 'back'))?.status?.result === undefined; await all.pass()) {
    yield new TestEnv(env);
    await env.moves();
  }
}

describe('a Restore that has begun', () => {
  test(
    'gives way to a corrected one in each phase, and from the point of no return on, the corrected one is refused',
    async () => {
      const { env, spec } = await restoring();
      const results = new Set<string | undefined>();
      for await (const copy of eachPhase(env)) {
        const wanted = (await isReplaced(copy)) ? ['Refused', fromSnapshot] : ['Succeeded', corrected];
        await applyAgain(copy, { ...spec, restore: corrected });
        const result = await resultOf(copy);
        expect([result, (await statusOf(copy)).bootstrap?.restore]).toEqual(wanted);
        results.add(result);
      }
      expect(results).toEqual(new Set(['Succeeded', 'Refused']));
    },
    slowMachine,
  );

  test(
    'finishes from each phase, on the PVC that it began with',
    async () => {
      for await (const copy of eachPhase((await restoring()).env)) {
        const { restore, bootstrap } = await statusOf(copy);
        const { members } = restore?.bootstrap ?? bootstrap ?? {};
        expect([await resultOf(copy), (await statusOf(copy)).bootstrap?.members]).toEqual(['Succeeded', members]);
      }
    },
    slowMachine,
  );

  test('does not leave its PVC to a later one with the same spec', async () => {
    const { env, spec } = await restoring();
    await failFetching(env, new TestOperator(env), 'StoreRefused');
    const prepared = await preparedClaim(env);
    await applyAgain(env, spec);
    env.kubelet.brokenRestore = undefined;
    expect(await resultOf(env)).toBe('Succeeded');
    expect(await claimUIDs(env)).not.toContain(prepared);
  });
});

test('a corrected Restore never reports the failure of the deleted one', async () => {
  const { env, spec } = await restoring();
  await failFetching(env, new TestOperator(env), 'StoreRefused');
  await applyAgain(env, { ...spec, restore: corrected });
  await new OperationControllerHarness(env).pass();
  const { conditions = [] } = (await operationOf(env, 'back'))?.status ?? {};
  expect(conditions.map(({ reason }) => reason)).not.toContain('StoreRefused');
});

test('a RecoverQuorum does not claim the recovery of a deleted one', async () => {
  const { env, clusterID, names } = await healthy(3);
  const doomed = names.slice(0, 2);
  for (const name of doomed) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
  await createOperation(env, 'back', { type: 'RecoverQuorum', clusterID });
  await reconcileUntil(env, controllersOf(env), () => isReplaced(env));
  const untouched = new TestEnv(env);
  await applyAgain(env, { type: 'RecoverQuorum', clusterID, survivor: doomed[0] ?? '' });
  expect([await resultOf(untouched), await resultOf(env)]).toEqual(['Succeeded', 'Refused']);
});
