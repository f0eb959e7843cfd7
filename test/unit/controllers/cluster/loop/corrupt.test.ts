// The data of running members differs: the loop against fakes. Most voters decide, and the others are replaced. Without a majority a person decides.
import { describe, expect, test } from '@jest/globals';
import { ask, both, isDone, operationOf, Operations } from '../../../../support/loop/operations.ts';
import { compactTwice, damage, expectHealed, membersOf } from '../../../../support/loop/corrupt.ts';
import { edit, isSettled, settled } from '../../../../support/loop/lifecycle.ts';
import { leaving } from '../../../../support/loop/left.ts';
import { untilTrue } from '../../../../support/loop/loop-end.ts';
import { Ground, Operator } from '../../../../support/loop/loop.ts';

const planOf = async (ground: Ground) => (await ground.cluster()).status?.plan;
const reasonsOf = async (ground: Ground) => {
  const { history = [], plan } = (await ground.cluster()).status ?? {};
  return [plan, ...history].map((each) => each?.reason);
};

async function begun(size = 3): Promise<{ ground: Ground; leader: string; followers: readonly string[] }> {
  const ground = new Ground();
  await settled(ground, { size });
  const members = await membersOf(ground);
  const leader = members.find((m) => m.leader)?.name ?? '';
  return { ground, leader, followers: members.map(({ name }) => name).filter((name) => name !== leader) };
}

const isHealed =
  (ground: Ground, ...wrong: readonly string[]) =>
  async (): Promise<boolean> =>
    (await isSettled(ground)) && !(await membersOf(ground)).some(({ name }) => wrong.includes(name));

const idOf = async (ground: Ground) => (await ground.cluster()).status?.clusterID ?? '';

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
    const { ground, leader, followers } = await begun(size);
    const names = wrong(leader, followers);
    for (const name of names) await damage(ground, name);
    const operator = new Operator(ground);
    await compactTwice(ground, operator);
    await untilTrue(ground, operator, isHealed(ground, ...names));
    await expectHealed(ground, size, names);
    expect(operator.errors).toEqual([]);
    expect(await reasonsOf(ground)).toContain('RemovingVoter');
  });

  test('another operator continues after each write', async () => {
    const { ground: whole, leader } = await begun();
    await damage(whole, leader);
    await compactTwice(whole, new Operator(whole));
    // From here on, the note on the PVC has to do.
    const { operator, left } = leaving(whole, 'after');
    await compactTwice(whole, operator);
    await untilTrue(whole, operator, isHealed(whole, leader));
    for (const { ground } of left) {
      const second = new Operator(ground);
      await compactTwice(ground, second);
      await untilTrue(ground, second, isHealed(ground, leader));
      await expectHealed(ground, 3, [leader]);
    }
  }, 300_000);

  test('with onCorruption: Report, the user decides', async () => {
    const { ground, leader } = await begun();
    await edit(ground, { integrity: { onCorruption: 'Report' } });
    await damage(ground, leader);
    const operator = new Operator(ground);
    await compactTwice(ground, operator);
    await untilTrue(ground, operator, async () => (await planOf(ground))?.reason === 'Corrupt');
    expect((await membersOf(ground)).map(({ name }) => name)).toContain(leader);
    await edit(ground, { integrity: { onCorruption: 'Replace' } });
    await untilTrue(ground, operator, isHealed(ground, leader));
    await expectHealed(ground, 3, [leader]);
  });
});

describe('an alarm', () => {
  test('that is false ends', async () => {
    const { ground, followers } = await begun();
    ground.etcd.raiseAlarm(ground.kubelet.addressOf(followers[0] ?? ''), { type: 'CORRUPT' });
    const operator = new Operator(ground);
    await untilTrue(
      ground,
      operator,
      async () => (await reasonsOf(ground)).includes('FalseAlarm') && isSettled(ground),
    );
    expect((await ground.cluster()).status?.alarms).toBeUndefined();
  });

  test('that names the wrong member does no harm', async () => {
    const { ground, leader, followers } = await begun();
    await damage(ground, leader);
    const host = ground.kubelet.addressOf(followers[0] ?? '');
    const { memberID } = (await ground.etcd.status({ host, serverName: '' })).header;
    ground.etcd.raiseAlarm(host, { memberID, type: 'CORRUPT' });
    ground.etcd.raiseAlarm(host, { type: 'CORRUPT' });
    await untilTrue(ground, new Operator(ground), isHealed(ground, leader));
    await expectHealed(ground, 3, [leader]);
    expect(await reasonsOf(ground)).toContain('DisarmingAlarm');
  });
});

test('without a majority nothing changes, until a person has named the wrong members', async () => {
  const { ground, leader, followers } = await begun();
  const [right = '', other = ''] = followers;
  await damage(ground, leader, 'a value');
  await damage(ground, other, 'another value');
  const controllers = both(new Operator(ground), new Operations(ground));
  await compactTwice(ground, controllers);
  await untilTrue(ground, controllers, async () => (await planOf(ground))?.reason === 'Corrupt');
  const { integrity, members = [] } = (await ground.cluster()).status ?? {};
  expect([members.length, new Set(integrity?.members?.map(({ hash }) => hash)).size]).toEqual([3, 3]);
  const clusterID = await idOf(ground);
  await ask(ground, 'first', { type: 'ReplaceMember', clusterID, member: leader });
  await ask(ground, 'second', { type: 'ReplaceMember', clusterID, member: other });
  await untilTrue(ground, controllers, async () => (await isDone(ground, 'first')) && isDone(ground, 'second'));
  await untilTrue(ground, controllers, isHealed(ground, leader, other));
  await expectHealed(ground, 3, [leader, other]);
  expect((await membersOf(ground)).map(({ name }) => name)).toContain(right);
});

describe('an EtcdOperation', () => {
  test('compares the data now, and has the hash of each member', async () => {
    const { ground, leader, followers } = await begun();
    const controllers = both(new Operator(ground), new Operations(ground));
    await ask(ground, 'now', { type: 'CheckIntegrity' });
    await untilTrue(ground, controllers, () => isDone(ground, 'now'));
    const { message = '' } = (await operationOf(ground, 'now'))?.status ?? {};
    expect(message).not.toContain('differ');
    expect(message).toMatch(/(shop-\w+ [0-9a-f]+.*){3}/);
    for (const name of [leader, ...followers]) expect(message).toContain(name);
  });

  test('that finds other data is enough: the member is replaced without a new compaction', async () => {
    const { ground, followers } = await begun();
    const [wrong = ''] = followers;
    await damage(ground, wrong);
    await ask(ground, 'now', { type: 'CheckIntegrity' });
    await untilTrue(ground, both(new Operator(ground), new Operations(ground)), isHealed(ground, wrong));
    expect((await operationOf(ground, 'now'))?.status?.message).toContain('differ');
    await expectHealed(ground, 3, [wrong]);
  });

  test.each([{ size: 1 }, { size: 3 }])('replaces a healthy member of $size', async ({ size }) => {
    const { ground, leader } = await begun(size);
    const controllers = both(new Operator(ground), new Operations(ground));
    await ask(ground, 'now', { type: 'ReplaceMember', clusterID: await idOf(ground), member: leader });
    await untilTrue(ground, controllers, async () => (await isDone(ground, 'now')) && isSettled(ground));
    expect((await membersOf(ground)).map(({ name }) => name)).not.toContain(leader);
    expect([(await membersOf(ground)).length, ground.etcd.violations, ground.etcd.missingWrites()]).toEqual([
      size,
      [],
      [],
    ]);
  });

  test('that cannot begin is refused for good', async () => {
    const { ground, leader } = await begun();
    const controllers = both(new Operator(ground), new Operations(ground));
    await ask(ground, 'now', { type: 'ReplaceMember', clusterID: 'beef', member: leader });
    await untilTrue(ground, controllers, async () => (await operationOf(ground, 'now'))?.status?.result === 'Refused');
    await untilTrue(ground, controllers, () => isSettled(ground));
    expect((await membersOf(ground)).map(({ name }) => name)).toContain(leader);
  });
});
