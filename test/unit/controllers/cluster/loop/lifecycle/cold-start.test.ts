// All Pods are deleted at once: the loop against fakes. Members then start without etcd's check at boot, and the
// operator compares their data.
import { expect, jest, test } from '@jest/globals';
import { EtcdError } from '../../../../../../src/errors.ts';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { bootChecks, corruptDisk, expectHealed, membersOf, served } from '../../../../../support/loop/corrupt.ts';
import { listAll, isSettled, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

test('the check is back as soon as all members were compared, once', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const hashes = jest.spyOn(env.etcd, 'hashKV');
  await env.deletePods();
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await bootChecks(env)).includes(false));
  expect(await bootChecks(env)).toEqual([false, false, false]);
  expect(await served(env)).toEqual([]);
  await reconcileUntil(env, operator, () => isSettled(env));
  expect([await bootChecks(env), hashes.mock.calls.length, operator.errors]).toEqual([[true, true, true], 3, []]);
  await expectCompleteCluster(env, 3);
});

test('clients never use a member with other data, and another one takes its place', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const [{ name } = { name: '' }] = await membersOf(env);
  await corruptDisk(env, name);
  await env.deletePods();
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await bootChecks(env)).includes(false));
  await reconcileUntil(env, operator, async () => {
    expect(await served(env)).not.toContain(name);
    return !(await membersOf(env)).some((m) => m.name === name);
  });
  await reconcileUntil(env, operator, () => isSettled(env));
  await expectHealed(env, 3, [name]);
});

test('a member that is too slow for the comparison does not keep clients from the others', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const [{ name } = { name: '' }] = await membersOf(env);
  const hashKV = env.etcd.hashKV.bind(env.etcd);
  jest.spyOn(env.etcd, 'hashKV').mockImplementation(async (at, revision) => {
    if (at.host === env.kubelet.addressOf(name)) throw new EtcdError('DeadlineExceeded', 'no answer in time');
    return hashKV(at, revision);
  });
  await env.deletePods();
  await reconcileUntil(env, new TestOperator(env), async () => (await served(env)).length === 2);
  expect(await served(env)).not.toContain(name);
});

test('the status announces the comparison of large databases before it begins', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const [first] = await listAll(env, podKind);
  env.etcd.fill(first?.status?.podIP ?? '', { live: 2 ** 30, old: 0 });
  const hashes = jest.spyOn(env.etcd, 'hashKV');
  await env.deletePods();
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => {
    const { reason, also = [] } = (await env.cluster()).status?.plan ?? {};
    return [reason, ...also.map((each) => each.reason)].includes('ComparingData');
  });
  expect(hashes).not.toHaveBeenCalled();
  await reconcileUntil(env, operator, () => isSettled(env));
  expect(hashes).toHaveBeenCalled();
});
