/**
 * The feeder as a process between real members: kills in each phase, late orders, and sources that are not what they
 * were.
 *
 * @level full
 * @builds etcd-3.6
 */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { base64 } from '../../support/environments/gateway.ts';
import { startServiceProxy, MigrationWriters } from '../../support/environments/migration-clients.ts';
import { Migration } from '../../support/environments/migration.ts';

async function following(sizes: readonly [number, number] = [1, 1]): Promise<Migration> {
  const move = await Migration.open({ from: '3.6', sizes });
  await move.put('first');
  await move.begin();
  return move;
}

test('the feeder, the leader of the source and the copy are killed in each phase, and no acknowledged write is lost', async () => {
  await using move = await Migration.open({ from: '3.6', sizes: [3, 3] });
  using front = await startServiceProxy(move.env.place('service').host, () => move.sources);
  move.sourceSettings = { urls: [front.url] };
  await using writers = new MigrationWriters(move);
  const killAll = async () => {
    await Promise.all([move.killLeader(), move.killMembers(...move.members), move.startFeeder()]);
  };
  await move.startFeeder();
  const lost = await move.takeBase();
  await killAll();
  await move.takeBase().then((base) => move.restore(base));
  await expect(move.restoreMember(move.env.place('late'), lost.id)).rejects.toMatchObject({
    reason: 'SnapshotNotFound',
  });
  await move.follow();

  await Promise.all([move.killLeader(), move.killMembers(move.member)]);
  await move.follow();
  await killAll();
  await move.follow();

  await move.fence('first');
  await killAll();
  await move.takeBack('first');
  await writers.waitForWrites('sources');

  await Promise.all([move.order({ kind: 'Fence', ...move.switchOrderFields('second') }), move.killLeader()]);
  await killAll();
  const revision = await move.fence('second');
  expect(writers.acknowledged.members.size).toBe(0);
  await killAll();
  await move.takeOver('second', revision);
  await killAll();
  await move.takeOver('second', revision);
  await writers.waitForWrites('members');
  expect(await writers.lostWritesAt(move.member)).toEqual([]);
});

describe('orders', () => {
  test('an order that arrives late never fences after a TakeBack, and never ends a later fence', async () => {
    await using move = await following();
    const { run } = await move.state();
    await move.takeBack('first');
    expect(await move.order({ kind: 'Fence', ...move.switchOrderFields('first') })).toMatchObject({
      refused: 'TakenBack',
    });
    expect(await move.order({ kind: 'TakeOver', ...move.switchOrderFields('first'), revision: '2' })).toMatchObject({
      refused: 'TakenBack',
    });
    await move.fence('second');
    expect(await move.order({ kind: 'TakeBack', ...move.switchOrderFields('first') })).toMatchObject({
      refused: 'TakenBack',
    });
    expect(await move.order({ kind: 'Begin', instead: move.copy.base })).toMatchObject({ refused: 'Fenced' });
    await expect(move.put('fenced')).rejects.toThrow('corrupt cluster');
    await move.takeBack('second');
    expect(await move.nextSourceState()).toMatchObject({ fencedFor: [], alarms: [] });
    await move.startFeeder();
    expect(await move.order({ kind: 'Fence', ...move.switchOrderFields('second') }, run)).toMatchObject({
      refused: 'OtherRun',
    });
    await move.put('open');
  });

  test('with a member away, nothing is fenced, and the switch is taken back without the members', async () => {
    await using move = await following();
    await move.env.stop(move.member);
    await move.put('behind');
    expect((await move.order({ kind: 'Fence', ...move.switchOrderFields('first') })).switch?.phase).toBe('Fencing');
    await move.waitForState(({ trouble }) => trouble?.cause === 'MembersUnreachable');
    await move.put('still open');
    await move.takeBack('first');
    move.startMember(move.member);
    await move.follow();
    await move.put('open');
  });

  test('a source with an alarm of others is not fenced, and keeps its alarm', async () => {
    await using move = await following();
    await move.env.raiseAlarm(move.source, { type: 'CORRUPT', memberID: 0n });
    const { switch: failed } = await move.orderUntilPhase('Failed', {
      kind: 'Fence',
      ...move.switchOrderFields('first'),
    });
    expect(failed?.failure?.cause).toBe('SourceHasAlarm');
    await move.takeBack('first');
    expect((await move.callAsRoot('maintenance/alarm', { action: 'GET' })).alarms).toEqual([{ alarm: 'CORRUPT' }]);
    expect(await move.nextSourceState()).toMatchObject({ alarms: ['Corrupt'], fencedFor: [] });
  });

  test('a copy with other data than its source is not equal', async () => {
    await using move = await Migration.open({ from: '3.6' });
    await move.env.write(move.source, 'damaged');
    await move.begin();
    await move.env.damage(move.member, 'damaged');
    const { switch: failed } = await move.orderUntilPhase('Failed', {
      kind: 'Fence',
      ...move.switchOrderFields('first'),
    });
    expect(failed?.failure?.cause).toBe('DataDiffers');
    await move.takeBack('first');
    await move.put('open');
  });

  test('much data is not read while the source accepts no writes', async () => {
    await using move = await Migration.open({ from: '3.6' });
    const value = Buffer.alloc(2 ** 20).toString('base64');
    for (let count = 0; count < 17; count += 1) await move.put(`large-${count}`, { value });
    await move.begin();
    await move.put('last');
    const revision = await move.fence('first');
    const { copy } = await move.state();
    expect([copy?.compared?.revision, copy?.revision, revision]).toEqual(['18', '19', '19']);
    await move.takeOver('first', revision);
    expect((await move.callAsRoot('kv/range', { key: base64('last') }, move.member)).count).toBe('1');
  });

  test('what the source accepts between the comparison and the takeover is copied', async () => {
    await using move = await following();
    const revision = await move.fence('first');
    await move.disarmAlarms();
    await move.put('between');
    expect((await move.takeOver('first', revision)).switch).toMatchObject({
      raisedAgain: 1,
      revision: String(Number(revision) + 1),
    });
    expect((await move.callAsRoot('kv/range', { key: base64('between') }, move.member)).count).toBe('1');
  });

  test('a lease that was granted or ended in the last moment is so at the copy', async () => {
    await using move = await Migration.open({ from: '3.6' });
    await move.callAsRoot('lease/grant', { ID: 1, TTL: 600 });
    await move.begin();
    const revision = await move.fence('first');
    const { run } = await move.state();
    await move.disarmAlarms();
    // Neither makes a revision, so the watch says nothing.
    await Promise.all([
      move.callAsRoot('lease/grant', { ID: 2, TTL: 600 }),
      move.callAsRoot('lease/revoke', { ID: 1 }),
    ]);
    await move.order({ kind: 'TakeOver', ...move.switchOrderFields('first'), revision }, run);
    await move.takeOver('first', revision);
    expect((await move.callAsRoot('lease/leases', {}, move.member)).leases).toEqual([{ ID: '2' }]);
  });

  test('a feeder that could not reach the source for 10 s does not fence it afterwards', async () => {
    await using move = await following();
    await move.env.stop(move.source);
    await move.order({ kind: 'Fence', ...move.switchOrderFields('first') });
    const orderedAt = Date.now();
    await move.waitForState(({ time }) => Date.parse(time) > orderedAt + 10_000);
    move.startSource(move.source);
    await move.waitForState((state) => state.switch?.phase !== 'Fencing');
    await move.put('open');
  });

  test('a new feeder takes over without the source, and obeys nothing else then', async () => {
    await using move = await following();
    const revision = await move.fence('first');
    await move.env.stop(move.source);
    await move.startFeeder();
    await move.takeOver('first', revision);
    await move.put('after', {}, move.member);
    expect(await move.order({ kind: 'TakeBack', ...move.switchOrderFields('first') })).toMatchObject({
      refused: 'TakingOver',
    });
    expect(await move.endFeeder('SIGTERM')).toEqual([0, null]);
  });

  test('after the takeover, the alarm is raised again at the source, and never at the copy behind the same Service', async () => {
    await using move = await Migration.open({ from: '3.6' });
    let targets = move.sources;
    using front = await startServiceProxy(move.env.place('service').host, () => targets);
    move.sourceSettings = { urls: [front.url] };
    await move.begin();
    const { answering: answered = [] } = await move.waitForState(({ answering }) => answering?.length === 2);
    await move.takeOver('first', await move.fence('first'));
    targets = move.members;
    front.cut();
    await move.waitForState(({ answering }) => answering?.map(({ address }) => address).join() === move.source.host);
    await move.startFeeder();
    expect((await move.waitForState(({ source }) => source !== undefined)).answering).toBeUndefined();
    await move.order({ kind: 'TakeOver', ...move.switchOrderFields('first'), revision: '1', answered });
    await move.waitForState(({ answering }) => answering?.map(({ address }) => address).join() === move.source.host);
    await move.disarmAlarms();
    await move.waitForState((state) => state.switch?.raisedAgain === 1);
    await expect(move.put('late')).rejects.toThrow('corrupt cluster');
    await move.env.stop(move.source);
    await move.waitForState(({ answering }) => answering?.length === 0);
    await move.put('after', {}, move.member);
    expect((await move.callAsRoot('auth/role/list', {}, move.member)).roles).toBeUndefined();
  });
});

describe('a source that does not continue the copy', () => {
  const halted = async (move: Migration, cause: string) => {
    await move.order({ kind: 'Follow', copy: move.copy });
    await move.waitForState(({ halt }) => halt?.cause === cause);
  };

  test('compacted: the copy begins again, and the old one is not fed again', async () => {
    await using move = await following();
    const old = move.copy;
    await move.endFeeder();
    await move.put('second');
    await move.env.compact(move.source, BigInt((await move.put('third')).header.revision));
    await move.startFeeder();
    await halted(move, 'Compacted');
    const base = await move.takeBase({ instead: old.base, origin: old.origin });
    expect((await move.order({ kind: 'Begin', instead: old.base, origin: old.origin })).base).toEqual(base);
    expect(await move.order({ kind: 'Follow', copy: old })).toMatchObject({ refused: 'OldBase' });
    await move.restore(base);
    expect((await move.follow()).copy?.revision).toBe('4');
  });

  test('another cluster ID: the copy keeps its data until a person decides', async () => {
    await using move = await following();
    await move.env.stop(move.source);
    await move.env.wipe(move.source);
    move.startSource(move.source, 'another');
    for (const name of ['a', 'b', 'c']) await move.until(() => move.put(name));
    await halted(move, 'OtherCluster');
    expect((await move.state()).copy?.revision).toBe('2');
    await move.order({ kind: 'Begin', instead: move.copy.base, origin: move.copy.origin });
    await move.waitForState(
      ({ halt, base }) => halt?.cause === 'OtherCluster' && base !== undefined && !('id' in base),
    );
    expect((await move.takeBase()).origin.revision).toBe('4');
  });

  test('a lower revision, and then another history with the same revisions, also for a new feeder', async () => {
    await using move = await following();
    await move.env.stop(move.source);
    await move.env.wipe(move.source);
    move.startSource(move.source);
    await halted(move, 'LowerRevision');
    for (const name of ['a', 'b', 'c']) await move.put(name);
    await halted(move, 'OtherHistory');
    await move.startFeeder();
    await halted(move, 'OtherHistory');
    await move.env.compact(move.source, 4n);
    const { halt, copy } = await move.waitForState((state) => state.halt?.message.includes('compacted') === true);
    expect([halt?.cause, copy?.members[0]?.revision]).toEqual(['OtherHistory', '2']);
  });

  test('a lower term: the feeder goes on when the right source is back', async () => {
    await using move = await following();
    const data = join(move.env.folder, move.source.name);
    const kept = (name: string) => join(move.env.folder, name);
    const restart = async (meanwhile: () => Promise<unknown>) => {
      await move.env.quit(move.source);
      await meanwhile();
      move.startSource(move.source);
      return (await move.until(() => move.callAsRoot('kv/range', { key: 'AA==' }))).header.raft_term;
    };
    const from = (name: string) => move.env.wipe(move.source).then(() => cp(kept(name), data, { recursive: true }));
    await restart(() => cp(data, kept('early'), { recursive: true }));
    const term = await restart(() => Promise.resolve());
    await move.waitForState(({ source }) => source?.term === term);
    await restart(() => cp(data, kept('late'), { recursive: true }).then(() => from('early')));
    await move.put('wrong');
    await halted(move, 'LowerTerm');
    expect((await move.state()).copy?.revision).toBe('2');
    await restart(() => from('late'));
    await move.put('right');
    await move.waitForState(({ halt, copy }) => halt === undefined && copy?.revision === '3');
  });

  test('members with different data get no entry', async () => {
    await using move = await Migration.open({ from: '3.6', sizes: [1, 2] });
    await move.env.write(move.source, 'damaged');
    await move.startFeeder();
    await move.restore(await move.takeBase());
    await move.env.damage(move.member, 'damaged');
    await move.put('later');
    await halted(move, 'CopyDiffers');
    expect((await move.state()).copy?.members).toMatchObject([{ revision: '2' }, { revision: '2' }]);
  });
});
