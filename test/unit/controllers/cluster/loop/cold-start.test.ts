// All Pods are deleted at once: the loop against fakes. Members then start without etcd's check at boot, and the operator compares their data.
import { expect, jest, test } from '@jest/globals';
import { hasInitialCorruptCheck } from '../../../../../src/etcd/arguments.ts';
import { inQuorumGate } from '../../../../../src/crd/labels.ts';
import { EtcdError } from '../../../../../src/errors.ts';
import { findPodCondition, configMapKind, podKind } from '../../../../../src/kube/objects.ts';
import { corruptDisk, expectHealed, membersOf } from '../../../../support/loop/corrupt.ts';
import { listAll, isSettled, createSettled } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const checks = async (ground: TestEnv) =>
  (await listAll(ground, configMapKind)).map(({ data }) => hasInitialCorruptCheck(data ?? {}));

/** The members that clients can use. */
const served = async (ground: TestEnv): Promise<readonly string[]> =>
  (await listAll(ground, podKind))
    .filter((pod) => findPodCondition(pod, inQuorumGate)?.status === 'True')
    .map(({ metadata }) => metadata?.name ?? '');

test('the check is back as soon as all members were compared, once', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  const hashes = jest.spyOn(ground.etcd, 'hashKV');
  await ground.deletePods();
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => (await checks(ground)).includes(false));
  expect(await checks(ground)).toEqual([false, false, false]);
  expect(await served(ground)).toEqual([]);
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect([await checks(ground), hashes.mock.calls.length, operator.errors]).toEqual([[true, true, true], 3, []]);
  await expectCompleteCluster(ground, 3);
});

test('clients never use a member with other data, and another one takes its place', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  const [{ name } = { name: '' }] = await membersOf(ground);
  await corruptDisk(ground, name);
  await ground.deletePods();
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => (await checks(ground)).includes(false));
  await reconcileUntil(ground, operator, async () => {
    expect(await served(ground)).not.toContain(name);
    return !(await membersOf(ground)).some((m) => m.name === name);
  });
  await reconcileUntil(ground, operator, () => isSettled(ground));
  await expectHealed(ground, 3, [name]);
});

test('a member that is too slow for the comparison does not keep clients from the others', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  const [{ name } = { name: '' }] = await membersOf(ground);
  const hashKV = ground.etcd.hashKV.bind(ground.etcd);
  jest.spyOn(ground.etcd, 'hashKV').mockImplementation(async (at, revision) => {
    if (at.serverName.startsWith(name)) throw new EtcdError('DeadlineExceeded', 'no answer in time');
    return hashKV(at, revision);
  });
  await ground.deletePods();
  await reconcileUntil(ground, new TestOperator(ground), async () => (await served(ground)).length === 2);
  expect(await served(ground)).not.toContain(name);
});

test('the status announces the comparison of large databases before it begins', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  const [first] = await listAll(ground, podKind);
  ground.etcd.fill(first?.status?.podIP ?? '', { live: 2 ** 30, old: 0 });
  const hashes = jest.spyOn(ground.etcd, 'hashKV');
  await ground.deletePods();
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => {
    const { reason, also = [] } = (await ground.cluster()).status?.plan ?? {};
    return [reason, ...also.map((each) => each.reason)].includes('ComparingData');
  });
  expect(hashes).not.toHaveBeenCalled();
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect(hashes).toHaveBeenCalled();
});
