// A snapshot before a change of the version: the loop against fakes. No member changes before the snapshot is complete, and there is one
// snapshot for each change, also if the operator stops after any write.
import { expect, test } from '@jest/globals';
import { etcdSnapshots } from '../../../../../src/crd/kinds.ts';
import { expectAnotherFinishes } from '../../../../support/loop/interruptions.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;

async function begun(): Promise<TestEnv> {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3, version: '3.5.35', backup: { destination } });
  ground.etcd.tick(3);
  await editSpec(ground, { version: '3.6.16' });
  return ground;
}

/** What the controller of snapshots reports. */
async function report(ground: TestEnv, status: object): Promise<void> {
  const reported = { metadata: {}, status };
  for (const { metadata } of await listAll(ground, etcdSnapshots)) {
    const name = { namespace: at.namespace, name: metadata?.name ?? '' };
    await ground.others.patch(etcdSnapshots, name, reported, 'status');
  }
}

const complete = (ground: TestEnv): Promise<void> =>
  report(ground, { observedGeneration: 1, result: 'Succeeded', completionTime: new Date(ground.now).toISOString() });

const planOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan;
const isAt = async (ground: TestEnv, version: string): Promise<boolean> =>
  (await isSettled(ground)) && (await ground.cluster()).status?.version === version;
const isWaiting = async (ground: TestEnv): Promise<boolean> => (await planOf(ground))?.reason === 'WaitingForBackup';

const upgraded = (ground: TestEnv, operator: TestOperator): Promise<void> =>
  reconcileUntil(ground, operator, async () => {
    if (await isWaiting(ground)) await complete(ground);
    return isAt(ground, '3.6.16');
  });

test('an upgrade over several minor versions takes one snapshot, and the next change another one', async () => {
  const ground = await begun();
  await editSpec(ground, { version: '3.7.3' });
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, () => isWaiting(ground));
  expect((await ground.cluster()).status?.members?.map((m) => m.version)).toEqual(['3.5.35', '3.5.35', '3.5.35']);
  const [snapshot] = await listAll(ground, etcdSnapshots);
  expect((await ground.cluster()).status?.rollout?.snapshot).toBe(snapshot?.metadata?.name);
  expect(snapshot?.spec).toMatchObject({ clusterName: at.name, deletionPolicy: 'Retain' });
  expect(snapshot?.metadata?.ownerReferences).toBeUndefined();
  await complete(ground);
  await reconcileUntil(ground, operator, () => isAt(ground, '3.7.3'));
  expect(await listAll(ground, etcdSnapshots)).toHaveLength(1);
  await editSpec(ground, { version: '3.6.16' });
  await reconcileUntil(ground, operator, () => isWaiting(ground));
  expect(await listAll(ground, etcdSnapshots)).toHaveLength(2);
  expect(operator.errors).toEqual([]);
});

test('an operator that stops after any write leaves one snapshot', async () => {
  await expectAnotherFinishes(await begun(), 3, {
    go: upgraded,
    check: async (ground, when) =>
      expect([when, await listAll(ground, etcdSnapshots)]).toEqual([when, [expect.anything()]]),
  });
}, 120_000);

test.each([
  ['the change is taken back', { version: '3.5.35' }, '3.5.35'],
  ['the spec asks for no snapshot any more', { rollout: { snapshotBefore: 'Never' } }, '3.6.16'],
])('a store that is down holds nothing when %s', async (_, spec, version) => {
  const ground = await begun();
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, () => isWaiting(ground));
  const lastFailure = { attempt: 1, reason: 'StoreRefused', message: 'Access denied.', time: '2026-01-01T00:00:00Z' };
  await report(ground, { observedGeneration: 1, lastFailure });
  await reconcileUntil(ground, operator, async () => (await planOf(ground))?.reason === 'BackupFailed');
  expect((await planOf(ground))?.message).toContain('Access denied.');
  await editSpec(ground, spec);
  await reconcileUntil(ground, operator, () => isAt(ground, version));
});

test('without the permission to read snapshots, the operator still repairs the cluster', async () => {
  const ground = await begun();
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, () => isWaiting(ground));
  ground.kube.forbid('get', 'EtcdSnapshot');
  await ground.deletePods();
  await reconcileUntil(ground, operator, async () => (await ground.cluster()).status?.readyMembers === 3);
  expect((await ground.cluster()).status?.version).toBe('3.5.35');
});
