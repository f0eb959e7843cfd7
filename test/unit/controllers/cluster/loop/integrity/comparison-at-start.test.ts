// Each start is compared: the loop against fakes, whose check at boot passes as etcd's does when it compares nothing.
import { describe, expect, jest, test } from '@jest/globals';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { EtcdError } from '../../../../../../src/errors.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { bootChecks, corruptDisk, expectHealed, membersOf, served } from '../../../../../support/loop/corrupt.ts';
import { createSettled, editSpec, isSettled, listAll, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const hourMs = 3_600_000;
const newSpec = { etcd: { snapshotCount: 5_000 } };

/** Three members at revision 11, compacted at 5. */
async function begin(size: 'small' | 'large', spec: Parameters<typeof createSettled>[1] = {}) {
  const env = new TestEnv();
  await createSettled(env, { ...spec, size: 3 });
  const [host = ''] = env.etcd.truth().serving;
  const at = { host, serverName: '' };
  if (size === 'large') env.etcd.fill(host, { live: 2 ** 27, old: 0 });
  for (let key = 0; key < 10; key += 1) await env.etcd.write(at, String(key));
  await env.etcd.compact(at, 5n);
  const operator = new TestOperator(env);
  const { namespace = '' } = (await env.cluster()).metadata ?? {};
  const name = (await membersOf(env)).at(-1)?.name ?? '';
  const until = (isSo: () => Promise<boolean>) => reconcileUntil(env, operator, isSo);
  const passTime = async (ms: number) => {
    await operator.pass();
    env.now += ms;
    for (let times = 0; times < 4; times += 1) await operator.pass();
  };
  const deletePod = async () => {
    const pod = await env.kube.get(podKind, { namespace, name });
    await env.kube.delete(podKind, { namespace, name }, pod.metadata?.uid ?? '');
    await until(async () => !(await served(env)).includes(name));
  };
  const expectReplaced = async () => {
    await until(async () => !(await membersOf(env)).some((m) => m.name === name));
    await until(() => isSettled(env));
    await expectHealed(env, 3, [name]);
  };
  const hashes = jest.spyOn(env.etcd, 'hashKV');
  return { env, at, namespace, name, hashes, until, passTime, deletePod, expectReplaced };
}

const reasonOf = async (env: TestEnv) => (await env.cluster()).status?.plan?.reason;

/** Restarts a container while the operator does not look. */
async function restartUnseen(env: TestEnv, name: string): Promise<void> {
  env.kubelet.kill(name);
  for (let times = 0; times < 10; times += 1) await env.moves();
}

describe.each(['small', 'large'] as const)('a %s damaged member', (size) => {
  test('gets no clients in a new Pod', async () => {
    const { env, name, until, deletePod, expectReplaced } = await begin(size);
    await corruptDisk(env, name);
    await deletePod();
    await until(async () => {
      expect(await served(env)).not.toContain(name);
      if ((await reasonOf(env)) === 'ComparingData') expect((await env.cluster()).status?.phase).not.toBe('Healthy');
      return (await reasonOf(env)) === 'ReplacingCorrupt';
    });
    await expectReplaced();
  });

  test('is found after the kubelet has restarted its container', async () => {
    const { env, name, expectReplaced } = await begin(size);
    await corruptDisk(env, name);
    await restartUnseen(env, name);
    await expectReplaced();
    expect(await served(env)).not.toContain(name);
  });

  test('is found within a day if nobody writes', async () => {
    const { env, at, name, hashes, passTime, expectReplaced } = await begin(size);
    await env.etcd.compact(at, 11n);
    await corruptDisk(env, name);
    await passTime(23 * hourMs);
    expect(hashes).not.toHaveBeenCalled();
    await passTime(hourMs);
    await expectReplaced();
  });
});

test.each([
  ['new Pods', newSpec],
  ['a new image', { version: '3.6.17' }],
])('a rollout of %s compares large members by one compaction each, without a full hash', async (_, spec) => {
  const { env, hashes, until } = await begin('large');
  const compactions = jest.spyOn(env.etcd, 'compact');
  const withoutCheck = new Set<number>();
  await editSpec(env, spec);
  await until(async () => {
    withoutCheck.add((await bootChecks(env)).indexOf(false));
    return isSettled(env);
  });
  expect(compactions.mock.calls.map(([, revision]) => revision)).toEqual([6n, 7n, 8n]);
  expect(new Set(hashes.mock.calls.map(([, revision]) => revision))).toEqual(new Set([6n, 7n, 8n]));
  expect([withoutCheck, await bootChecks(env)]).toEqual([new Set([-1, 0, 1, 2]), [true, true, true]]);
});

test('a rollout stalls at a member that cannot be compared, and continues as the status advises', async () => {
  const { env, hashes, until } = await begin('small');
  hashes.mockImplementation(() => {
    env.now += 60_000;
    return Promise.reject(new EtcdError('DeadlineExceeded', 'no answer in time'));
  });
  const before = await uidsOf(env, podKind);
  await editSpec(env, newSpec);
  await until(async () => (await reasonOf(env)) === 'ComparisonStalled');
  const kept = (await uidsOf(env, podKind)).filter((uid) => before.includes(uid));
  expect([hashes.mock.calls.length, kept.length, (await served(env)).length]).toEqual([3, 2, 2]);
  await editSpec(env, { integrity: { checkAtBoot: false } });
  await until(() => isSettled(env));
  expect(await served(env)).toHaveLength(3);
});

test('an operator upgrade closes no gate and starts no hash, and the next restart is compared', async () => {
  const { env, namespace, name, hashes, passTime, expectReplaced } = await begin('large');
  const withoutNote = { metadata: { annotations: { [annotations.checkedContainer]: null } } };
  for (const { metadata } of await listAll(env, claimKind))
    await env.kube.patch(claimKind, { namespace, name: metadata?.name ?? '' }, withoutNote);
  env.now += 48 * hourMs;
  await passTime(60_000);
  expect([hashes.mock.calls, (await served(env)).length, await reasonOf(env)]).toEqual([[], 3, 'Settled']);
  await corruptDisk(env, name);
  await restartUnseen(env, name);
  await expectReplaced();
});

test.each([
  ['small', 3],
  ['large', 0],
] as const)(
  'outside maintenance windows, the daily comparison of a %s cluster asks %i members',
  async (size, count) => {
    const { env, hashes, passTime } = await begin(size);
    await editSpec(env, { maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } });
    await passTime(25 * hourMs);
    expect(hashes).toHaveBeenCalledTimes(count);
    await passTime(11 * hourMs);
    expect(hashes).toHaveBeenCalledTimes(3);
  },
);
