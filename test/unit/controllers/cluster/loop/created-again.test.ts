// An object that the operator refers to is deleted and created again between two passes: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { etcdOperations, etcdSnapshots } from '../../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../../src/errors.ts';
import { claimKind, type Kind, type KubeObject } from '../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { listAll, createCluster, editSpec, deleteCluster, createSettled } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  isDone,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../../support/loop/restored.ts';
import { snapshotSpec } from '../../../../support/loop/snapshots.ts';

const drop = (ground: TestEnv, kind: Kind<KubeObject>, name: string): void =>
  ground.others.remove(kind, { ...at, name });

test.each(['in place', 'for a new cluster'])(
  'a restore %s discards the data of an EtcdSnapshot that was created again',
  async (where) => {
    const ground = new TestEnv();
    await addOperatorPod(ground);
    await addSnapshot(ground);
    if (where === 'in place') {
      await createSettled(ground, { size: 1 });
      const { clusterID = '' } = (await ground.cluster()).status ?? {};
      await createOperation(ground, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
    } else await createCluster(ground, { size: 1, bootstrap: { restore: fromSnapshot } });
    const operator = new TestOperator(ground);
    const filled = async () =>
      (await listAll(ground, claimKind)).find((claim) => JSON.stringify(claim).includes('nightly.json'));
    await reconcileUntil(ground, operator, async () => (await filled()) !== undefined);
    const uid = (await filled())?.metadata?.uid;
    drop(ground, etcdSnapshots, 'nightly');
    await addSnapshot(ground);
    await untilSettled(ground, operator);
    expect((await ground.cluster()).status?.bootstrap?.restoredSnapshot).toBeDefined();
    expect((await listAll(ground, claimKind)).map(({ metadata }) => metadata?.uid)).not.toContain(uid);
  },
);

test('the snapshot of another cluster does not stand for the one before an upgrade', async () => {
  const ground = new TestEnv();
  const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
  await createSettled(ground, { size: 1, version: '3.6.16', backup: { destination } });
  await editSpec(ground, { version: '3.7.3' });
  const operator = new TestOperator(ground);
  await reconcileUntil(
    ground,
    operator,
    async () => (await ground.cluster()).status?.plan?.reason === 'WaitingForBackup',
  );
  const name = (await ground.cluster()).status?.rollout?.snapshot ?? '';
  drop(ground, etcdSnapshots, name);
  await ground.others.create(etcdSnapshots, {
    metadata: { ...at, name },
    spec: snapshotSpec({ clusterName: 'other' }),
  });
  await operator.pass();
  expect((await listAll(ground, etcdSnapshots)).map(({ spec }) => spec.clusterName)).toContain(at.name);
});

test('a CheckIntegrity gets a comparison of its own', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  const operator = new TestOperator(ground);
  const operations = new OperationControllerHarness(ground);
  await createOperation(ground, 'now', { type: 'CheckIntegrity' });
  await reconcileUntil(ground, withOperations(operator, operations), () => isDone(ground, 'now'));
  drop(ground, etcdOperations, 'now');
  await createOperation(ground, 'now', { type: 'CheckIntegrity' });
  await operations.pass();
  await ground.moves();
  await withOperations(operator, operations).pass();
  expect(await isDone(ground, 'now')).toBe(true);
});

test('a cluster does not inherit the refusal that the operator remembers of a deleted one', async () => {
  const ground = new TestEnv();
  ground.admit = (kind, object) => {
    if (kind.kind === 'Service') throw new KubeError('Forbidden', 'a policy refuses this type of Service');
    return object;
  };
  await createCluster(ground, { size: 1 });
  const operator = new TestOperator(ground);
  const isRefused = async () =>
    JSON.stringify((await ground.cluster()).status?.conditions).includes('a policy refuses');
  await reconcileUntil(ground, operator, isRefused);
  await deleteCluster(ground, 'Background');
  ground.admit = (_, object) => object;
  await createCluster(ground, { size: 1 });
  await operator.pass();
  expect(await isRefused()).toBe(false);
});
