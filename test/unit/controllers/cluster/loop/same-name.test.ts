// An object is deleted, and applied again under the same name with another spec: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import type { EtcdClusterStatus } from '../../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../../../src/crd/schema/etcdoperation.ts';
import { etcdClusters, etcdOperations } from '../../../../../src/crd/kinds.ts';
import type { Restore } from '../../../../../src/crd/schema/restore.ts';
import { claims, pods } from '../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { settled } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';
import { ask, both, operationOf, Operations } from '../../../../support/loop/operations.ts';
import { addOperator, addSnapshot, failFetching } from '../../../../support/loop/restored.ts';

const corrected: Restore = { source: 'Snapshot', snapshotName: 'right' };
const slowMachine = 60_000;

const controllersOf = (ground: Ground) => both(new Operator(ground), new Operations(ground));
const statusOf = async (ground: Ground): Promise<Partial<EtcdClusterStatus>> => (await ground.cluster()).status ?? {};
const isReplaced = async (ground: Ground): Promise<boolean> => (await statusOf(ground)).recoveries !== undefined;

async function healthy(size: number) {
  const ground = new Ground();
  await addOperator(ground);
  await addSnapshot(ground);
  await addSnapshot(ground, 'right');
  await settled(ground, { size });
  const { clusterID = '', members = [] } = await statusOf(ground);
  return { ground, clusterID, names: members.map(({ name }) => name) };
}

async function restoring() {
  const { ground, clusterID } = await healthy(1);
  const spec = { type: 'Restore', clusterID, restore: fromSnapshot } as const;
  await ask(ground, 'back', spec);
  return { ground, spec };
}

async function applyAgain(ground: Ground, spec: Partial<EtcdOperationSpec>): Promise<void> {
  ground.others.remove(etcdOperations, { ...at, name: 'back' });
  await ask(ground, 'back', spec);
}

/** Resolves when the operation has ended, and the cluster has settled. */
async function resultOf(ground: Ground): Promise<string | undefined> {
  const result = async () => (await operationOf(ground, 'back'))?.status?.result;
  await untilTrue(ground, controllersOf(ground), async () => (await result()) !== undefined);
  await untilSettled(ground, new Operator(ground));
  return result();
}

const claimUIDs = async (ground: Ground) =>
  (await ground.others.list(claims, { namespace: at.namespace })).items.map(({ metadata }) => metadata?.uid);

/** Resolves to the UID of the PVC that gets the data. */
async function preparedClaim(ground: Ground): Promise<string | undefined> {
  const { restore, bootstrap } = await statusOf(ground);
  const [name = ''] = (restore?.bootstrap ?? bootstrap)?.members ?? [];
  return (await ground.others.get(claims, { ...at, name })).metadata?.uid;
}

/** Makes the notes those of an operator that wrote only names. */
async function withoutUIDs(ground: Ground): Promise<void> {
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
async function* eachPhase(ground: Ground, isOlder: boolean): AsyncGenerator<Ground> {
  const all = controllersOf(ground);
  for (await all.pass(); (await operationOf(ground, 'back'))?.status?.result === undefined; await all.pass()) {
    const copy = new Ground(ground);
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
    await failFetching(ground, new Operator(ground), 'StoreRefused');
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
  await failFetching(ground, new Operator(ground), 'StoreRefused');
  await applyAgain(ground, { ...spec, restore: corrected });
  await new Operations(ground).pass();
  const { conditions = [] } = (await operationOf(ground, 'back'))?.status ?? {};
  expect(conditions.map(({ reason }) => reason)).not.toContain('StoreRefused');
});

test.each([false, true])(
  'a RecoverQuorum does not claim the recovery of a deleted one. Noted by an older operator: %s',
  async (isOlder) => {
    const { ground, clusterID, names } = await healthy(3);
    const doomed = names.slice(0, 2);
    for (const name of doomed) {
      ground.others.remove(claims, { ...at, name });
      ground.others.remove(pods, { ...at, name });
    }
    await ask(ground, 'back', { type: 'RecoverQuorum', clusterID });
    await untilTrue(ground, controllersOf(ground), () => isReplaced(ground));
    if (isOlder) await withoutUIDs(ground);
    const untouched = new Ground(ground);
    await applyAgain(ground, { type: 'RecoverQuorum', clusterID, survivor: doomed[0] ?? '' });
    expect([await resultOf(untouched), await resultOf(ground)]).toEqual(['Succeeded', 'Refused']);
  },
);
