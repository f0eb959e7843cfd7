// An object is deleted, and applied again under the same name with another spec: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import type { EtcdClusterStatus } from '../../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../../../src/crd/schema/etcdoperation.ts';
import { etcdClusters, etcdOperations } from '../../../../../src/crd/kinds.ts';
import type { Restore } from '../../../../../src/crd/schema/restore.ts';
import { claimKind, podKind } from '../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { createSettled } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../support/loop/restored.ts';

const corrected: Restore = { source: 'Snapshot', snapshotName: 'right' };
const slowMachine = 60_000;

const controllersOf = (ground: TestEnv) =>
  withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
const statusOf = async (ground: TestEnv): Promise<Partial<EtcdClusterStatus>> => (await ground.cluster()).status ?? {};
const isReplaced = async (ground: TestEnv): Promise<boolean> => (await statusOf(ground)).recoveries !== undefined;

async function healthy(size: number) {
  const ground = new TestEnv();
  await addOperatorPod(ground);
  await addSnapshot(ground);
  await addSnapshot(ground, 'right');
  await createSettled(ground, { size });
  const { clusterID = '', members = [] } = await statusOf(ground);
  return { ground, clusterID, names: members.map(({ name }) => name) };
}

async function restoring() {
  const { ground, clusterID } = await healthy(1);
  const spec = { type: 'Restore', clusterID, restore: fromSnapshot } as const;
  await createOperation(ground, 'back', spec);
  return { ground, spec };
}

async function applyAgain(ground: TestEnv, spec: Partial<EtcdOperationSpec>): Promise<void> {
  ground.others.remove(etcdOperations, { ...at, name: 'back' });
  await createOperation(ground, 'back', spec);
}

/** Resolves when the operation has ended, and the cluster has settled. */
async function resultOf(ground: TestEnv): Promise<string | undefined> {
  const result = async () => (await operationOf(ground, 'back'))?.status?.result;
  await reconcileUntil(ground, controllersOf(ground), async () => (await result()) !== undefined);
  await untilSettled(ground, new TestOperator(ground));
  return result();
}

const claimUIDs = async (ground: TestEnv) =>
  (await ground.others.list(claimKind, { namespace: at.namespace })).items.map(({ metadata }) => metadata?.uid);

/** Resolves to the UID of the PVC that gets the data. */
async function preparedClaim(ground: TestEnv): Promise<string | undefined> {
  const { restore, bootstrap } = await statusOf(ground);
  const [name = ''] = (restore?.bootstrap ?? bootstrap)?.members ?? [];
  return (await ground.others.get(claimKind, { ...at, name })).metadata?.uid;
}

/** Makes the notes those of an operator that wrote only names. */
async function withoutUIDs(ground: TestEnv): Promise<void> {
  const { restore, recoveries } = await statusOf(ground);
  const status = {
    ...(restore && { restore: { operationUID: null } }),
    ...(recoveries && { recoveries: recoveries.map((each) => ({ ...each, operationUID: undefined })) }),
  };
  const patch = { metadata: {}, status };
  await ground.others.patch(etcdClusters, at, patch, 'status');
  expect(JSON.stringify(await statusOf(ground))).not.toContain('operationUID');
}

/** A copy of the ground after each pass of the operation. */
async function* eachPhase(ground: TestEnv, isOlder: boolean): AsyncGenerator<TestEnv> {
  const all = controllersOf(ground);
  for (await all.pass(); (await operationOf(ground, 'back'))?.status?.result === undefined; await all.pass()) {
    const copy = new TestEnv(ground);
    if (isOlder) await withoutUIDs(copy);
    yield copy;
    await ground.moves();
  }
}

describe.each([
  ['this operator', false],
  ['an older operator', true],
])('a Restore that %s has begun', (_, isOlder) => {
  test(
    'gives way to a corrected one in each phase, and from the point of no return on, the corrected one is refused',
    async () => {
      const { ground, spec } = await restoring();
      const results = new Set<string | undefined>();
      for await (const copy of eachPhase(ground, isOlder)) {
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
      for await (const copy of eachPhase((await restoring()).ground, isOlder)) {
        const { restore, bootstrap } = await statusOf(copy);
        const { members } = restore?.bootstrap ?? bootstrap ?? {};
        expect([await resultOf(copy), (await statusOf(copy)).bootstrap?.members]).toEqual(['Succeeded', members]);
      }
    },
    slowMachine,
  );

  test('does not leave its PVC to a later one with the same spec', async () => {
    const { ground, spec } = await restoring();
    await failFetching(ground, new TestOperator(ground), 'StoreRefused');
    const prepared = await preparedClaim(ground);
    if (isOlder) await withoutUIDs(ground);
    await applyAgain(ground, spec);
    ground.kubelet.brokenRestore = undefined;
    expect(await resultOf(ground)).toBe('Succeeded');
    expect(await claimUIDs(ground)).not.toContain(prepared);
  });
});

test('a corrected Restore never reports the failure of the deleted one', async () => {
  const { ground, spec } = await restoring();
  await failFetching(ground, new TestOperator(ground), 'StoreRefused');
  await applyAgain(ground, { ...spec, restore: corrected });
  await new OperationControllerHarness(ground).pass();
  const { conditions = [] } = (await operationOf(ground, 'back'))?.status ?? {};
  expect(conditions.map(({ reason }) => reason)).not.toContain('StoreRefused');
});

test.each([false, true])(
  'a RecoverQuorum does not claim the recovery of a deleted one. Noted by an older operator: %s',
  async (isOlder) => {
    const { ground, clusterID, names } = await healthy(3);
    const doomed = names.slice(0, 2);
    for (const name of doomed) {
      ground.others.remove(claimKind, { ...at, name });
      ground.others.remove(podKind, { ...at, name });
    }
    await createOperation(ground, 'back', { type: 'RecoverQuorum', clusterID });
    await reconcileUntil(ground, controllersOf(ground), () => isReplaced(ground));
    if (isOlder) await withoutUIDs(ground);
    const untouched = new TestEnv(ground);
    await applyAgain(ground, { type: 'RecoverQuorum', clusterID, survivor: doomed[0] ?? '' });
    expect([await resultOf(untouched), await resultOf(ground)]).toEqual(['Succeeded', 'Refused']);
  },
);
