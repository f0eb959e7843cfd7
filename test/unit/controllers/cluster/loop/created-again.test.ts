// An object that the operator refers to is deleted and created again between two passes: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { etcdOperations, etcdSnapshots } from '../../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../../src/errors.ts';
import { claims, type Kind, type KubeObject } from '../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { all, apply, edit, remove, settled } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';
import { ask, both, isDone, Operations } from '../../../../support/loop/operations.ts';
import { addOperator, addSnapshot } from '../../../../support/loop/restored.ts';
import { snapshotSpec } from '../../../../support/loop/snapshots.ts';

const drop = (ground: Ground, kind: Kind<KubeObject>, name: string): void =>
  ground.others.remove(kind, { ...at, name });

test.each(['in place', 'for a new cluster'])(
  'a restore %s discards the data of an EtcdSnapshot that was created again',
  async (where) => {
    const ground = new Ground();
    await addOperator(ground);
    await addSnapshot(ground);
    if (where === 'in place') {
      await settled(ground, { size: 1 });
      const { clusterID = '' } = (await ground.cluster()).status ?? {};
      await ask(ground, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
    } else await apply(ground, { size: 1, bootstrap: { restore: fromSnapshot } });
    const operator = new Operator(ground);
    const filled = async () =>
      (await all(ground, claims)).find((claim) => JSON.stringify(claim).includes('nightly.json'));
    await untilTrue(ground, operator, async () => (await filled()) !== undefined);
    const uid = (await filled())?.metadata?.uid;
    drop(ground, etcdSnapshots, 'nightly');
    await addSnapshot(ground);
    await untilSettled(ground, operator);
    expect((await ground.cluster()).status?.bootstrap?.restoredSnapshot).toBeDefined();
    expect((await all(ground, claims)).map(({ metadata }) => metadata?.uid)).not.toContain(uid);
  },
);

test('the snapshot of another cluster does not stand for the one before an upgrade', async () => {
  const ground = new Ground();
  const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
  await settled(ground, { size: 1, version: '3.6.16', backup: { destination } });
  await edit(ground, { version: '3.7.3' });
  const operator = new Operator(ground);
  await untilTrue(ground, operator, async () => (await ground.cluster()).status?.plan?.reason === 'WaitingForBackup');
  const name = (await ground.cluster()).status?.rollout?.snapshot ?? '';
  drop(ground, etcdSnapshots, name);
  await ground.others.create(etcdSnapshots, {
    metadata: { ...at, name },
    spec: snapshotSpec({ clusterName: 'other' }),
  });
  await operator.pass();
  expect((await all(ground, etcdSnapshots)).map(({ spec }) => spec.clusterName)).toContain(at.name);
});

test('a CheckIntegrity gets a comparison of its own', async () => {
  const ground = new Ground();
  await settled(ground, { size: 3 });
  const [operator, operations] = [new Operator(ground), new Operations(ground)];
  await ask(ground, 'now', { type: 'CheckIntegrity' });
  await untilTrue(ground, both(operator, operations), () => isDone(ground, 'now'));
  drop(ground, etcdOperations, 'now');
  await ask(ground, 'now', { type: 'CheckIntegrity' });
  await operations.pass();
  await ground.moves();
  await both(operator, operations).pass();
  expect(await isDone(ground, 'now')).toBe(true);
});

test('a cluster does not inherit the refusal that the operator remembers of a deleted one', async () => {
  const ground = new Ground();
  ground.admit = (kind, object) => {
    if (kind.kind === 'Service') throw new KubeError('Forbidden', 'a policy refuses this type of Service');
    return object;
  };
  await apply(ground, { size: 1 });
  const operator = new Operator(ground);
  const isRefused = async () =>
    JSON.stringify((await ground.cluster()).status?.conditions).includes('a policy refuses');
  await untilTrue(ground, operator, isRefused);
  await remove(ground, 'Background');
  ground.admit = (_, object) => object;
  await apply(ground, { size: 1 });
  await operator.pass();
  expect(await isRefused()).toBe(false);
});
