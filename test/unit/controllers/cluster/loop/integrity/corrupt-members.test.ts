// The data of running members differs: the loop against fakes. Most voters decide, and the others are replaced. Without
// a majority a person decides.
import { describe, expect, test } from '@jest/globals';
import {
  createOperation,
  withOperations,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { compactTwice, corruptDisk, expectHealed, membersOf } from '../../../../../support/loop/corrupt.ts';
import { editSpec, isSettled, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const planOf = async (env: TestEnv) => (await env.cluster()).status?.plan;
const reasonsOf = async (env: TestEnv) => {
  const { history = [], plan } = (await env.cluster()).status ?? {};
  return [plan, ...history].map((each) => each?.reason);
};

async function begun(size = 3): Promise<{ env: TestEnv; leader: string; followers: readonly string[] }> {
  const env = new TestEnv();
  await createSettled(env, { size });
  const members = await membersOf(env);
  const leader = members.find((m) => m.leader)?.name ?? '';
  return { env, leader, followers: members.map(({ name }) => name).filter((name) => name !== leader) };
}

const isHealed =
  (env: TestEnv, ...wrong: readonly string[]) =>
  async (): Promise<boolean> =>
    (await isSettled(env)) && !(await membersOf(env)).some(({ name }) => wrong.includes(name));

const idOf = async (env: TestEnv) => (await env.cluster()).status?.clusterID ?? '';

describe('a compaction shows it', () => {
  test.each([
    { who: 'a follower', size: 3, wrong: (_: string, [first = '']: readonly string[]) => [first] },
    { who: 'the leader', size: 3, wrong: (leader: string) => [leader] },
    {
      who: 'the leader and another one of five',
      size: 5,
      wrong: (leader: string, [first = '']: readonly string[]) => [leader, first],
    },
  ])('$who has other data than most voters', async ({ size, wrong }) => {
    const { env, leader, followers } = await begun(size);
    const names = wrong(leader, followers);
    for (const name of names) await corruptDisk(env, name);
    const operator = new TestOperator(env);
    await compactTwice(env, operator);
    await reconcileUntil(env, operator, isHealed(env, ...names));
    await expectHealed(env, size, names);
    expect(operator.errors).toEqual([]);
    expect(await reasonsOf(env)).toContain('RemovingVoter');
  });

  test('another operator continues after each write', async () => {
    const { env: whole, leader } = await begun();
    await corruptDisk(whole, leader);
    await compactTwice(whole, new TestOperator(whole));
    // From here on, the note on the PVC has to do.
    const { operator, left } = captureInterruptions(whole, 'after');
    await compactTwice(whole, operator);
    await reconcileUntil(whole, operator, isHealed(whole, leader));
    for (const { env } of left) {
      const second = new TestOperator(env);
      await compactTwice(env, second);
      await reconcileUntil(env, second, isHealed(env, leader));
      await expectHealed(env, 3, [leader]);
    }
  }, 300_000);

  test('with onCorruption: Report, the user decides', async () => {
    const { env, leader } = await begun();
    await editSpec(env, { integrity: { onCorruption: 'Report' } });
    await corruptDisk(env, leader);
    const operator = new TestOperator(env);
    await compactTwice(env, operator);
    await reconcileUntil(env, operator, async () => (await planOf(env))?.reason === 'Corrupt');
    expect((await membersOf(env)).map(({ name }) => name)).toContain(leader);
    await editSpec(env, { integrity: { onCorruption: 'Replace' } });
    await reconcileUntil(env, operator, isHealed(env, leader));
    await expectHealed(env, 3, [leader]);
  });
});

describe('an alarm', () => {
  test('that is false ends', async () => {
    const { env, followers } = await begun();
    env.etcd.raiseAlarm(env.kubelet.addressOf(followers[0] ?? ''), { type: 'CORRUPT' });
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => (await reasonsOf(env)).includes('FalseAlarm') && isSettled(env));
    expect((await env.cluster()).status?.alarms).toBeUndefined();
  });

  test('that names the wrong member does no harm', async () => {
    const { env, leader, followers } = await begun();
    await corruptDisk(env, leader);
    const host = env.kubelet.addressOf(followers[0] ?? '');
    const { memberID } = (await env.etcd.status({ host, serverName: '' })).header;
    env.etcd.raiseAlarm(host, { memberID, type: 'CORRUPT' });
    env.etcd.raiseAlarm(host, { type: 'CORRUPT' });
    await reconcileUntil(env, new TestOperator(env), isHealed(env, leader));
    await expectHealed(env, 3, [leader]);
    expect(await reasonsOf(env)).toContain('DisarmingAlarm');
  });
});

test('without a majority nothing changes, until a person has named the wrong members', async () => {
  const { env, leader, followers } = await begun();
  const [right = '', other = ''] = followers;
  await corruptDisk(env, leader, 'a value');
  await corruptDisk(env, other, 'another value');
  const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
  await compactTwice(env, controllers);
  await reconcileUntil(env, controllers, async () => (await planOf(env))?.reason === 'Corrupt');
  const { integrity, members = [] } = (await env.cluster()).status ?? {};
  expect([members.length, new Set(integrity?.members?.map(({ hash }) => hash)).size]).toEqual([3, 3]);
  const clusterID = await idOf(env);
  await createOperation(env, 'first', { type: 'ReplaceMember', clusterID, member: leader });
  await createOperation(env, 'second', { type: 'ReplaceMember', clusterID, member: other });
  await reconcileUntil(
    env,
    controllers,
    async () => (await hasOperationSucceeded(env, 'first')) && hasOperationSucceeded(env, 'second'),
  );
  await reconcileUntil(env, controllers, isHealed(env, leader, other));
  await expectHealed(env, 3, [leader, other]);
  expect((await membersOf(env)).map(({ name }) => name)).toContain(right);
});

describe('an EtcdOperation', () => {
  test('compares the data now, and has the hash of each member', async () => {
    const { env, leader, followers } = await begun();
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await createOperation(env, 'now', { type: 'CheckIntegrity' });
    await reconcileUntil(env, controllers, () => hasOperationSucceeded(env, 'now'));
    const { message = '' } = (await operationOf(env, 'now'))?.status ?? {};
    expect(message).not.toContain('differ');
    expect(message).toMatch(/(shop-\w+ [0-9a-f]+.*){3}/);
    for (const name of [leader, ...followers]) expect(message).toContain(name);
  });

  test('that finds other data is enough: the member is replaced without a new compaction', async () => {
    const { env, followers } = await begun();
    const [wrong = ''] = followers;
    await corruptDisk(env, wrong);
    await createOperation(env, 'now', { type: 'CheckIntegrity' });
    await reconcileUntil(
      env,
      withOperations(new TestOperator(env), new OperationControllerHarness(env)),
      isHealed(env, wrong),
    );
    expect((await operationOf(env, 'now'))?.status?.message).toContain('differ');
    await expectHealed(env, 3, [wrong]);
  });

  test.each([{ size: 1 }, { size: 3 }])('replaces a healthy member of $size', async ({ size }) => {
    const { env, leader } = await begun(size);
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await createOperation(env, 'now', { type: 'ReplaceMember', clusterID: await idOf(env), member: leader });
    await reconcileUntil(env, controllers, async () => (await hasOperationSucceeded(env, 'now')) && isSettled(env));
    expect((await membersOf(env)).map(({ name }) => name)).not.toContain(leader);
    expect([(await membersOf(env)).length, env.etcd.violations, env.etcd.missingWrites()]).toEqual([size, [], []]);
  });

  test('that cannot begin is refused for good', async () => {
    const { env, leader } = await begun();
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await createOperation(env, 'now', { type: 'ReplaceMember', clusterID: 'beef', member: leader });
    await reconcileUntil(env, controllers, async () => (await operationOf(env, 'now'))?.status?.result === 'Refused');
    await reconcileUntil(env, controllers, () => isSettled(env));
    expect((await membersOf(env)).map(({ name }) => name)).toContain(leader);
  });
});
