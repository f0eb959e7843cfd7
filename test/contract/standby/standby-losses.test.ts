/**
 * The feeder as a process between real members: a takeover while members or the source are lost for good.
 *
 * @level full
 * @builds etcd-3.6
 */
import { expect, test } from '@jest/globals';
import { base64 } from '../../support/environments/gateway.ts';
import { MigrationWriters } from '../../support/environments/migration-clients.ts';
import { Migration } from '../../support/environments/migration.ts';

test.each(['before', 'after'])(
  'the feeder and a member are lost %s the promotion, and the others have each acknowledged write',
  async (when) => {
    await using move = await Migration.open({ from: '3.6', sizes: [1, 3] });
    await using writers = new MigrationWriters(move);
    await move.begin();
    const revision = await move.fence('go');
    if (when === 'after') await move.takeOver('go', revision).then(() => writers.waitForWrites('members'));
    await move.endFeeder();
    await Promise.all(move.members.slice(2).map((at) => move.env.stop(at)));
    const { members } = move.copy;
    move.copy = { ...move.copy, members: members.slice(0, 2), lostURLs: members.slice(2).map((m) => m.peerURL) };
    await move.startFeeder();
    await move.takeOver('go', revision);
    await writers.waitForWrites('members');
    expect(await writers.lostWritesAt(move.member)).toEqual([]);
    await expect(move.put('fenced')).rejects.toThrow('corrupt cluster');
  },
);

test.each(['the same', 'a new'])(
  'the source dies behind the fence, and %s feeder takes over without it',
  async (which) => {
    await using move = await Migration.open({ from: '3.6' });
    await move.begin();
    await move.put('last');
    const revision = await move.fence('go');
    await move.env.stop(move.source);
    if (which === 'a new') await move.startFeeder();
    expect((await move.takeOver('go', revision)).switch?.revision).toBe(revision);
    expect((await move.callAsRoot('kv/range', { key: base64('last') }, move.member)).count).toBe('1');
    await move.put('afterwards', {}, move.member);
  },
);

test('writes behind a fence that somebody has ended reach the members, also if the source dies before TakeOver', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await move.begin();
  const revision = await move.fence('go');
  await move.disarmAlarms();
  const { header } = await move.put('late');
  await move.waitForState(({ source }) => source?.revision === header.revision);
  await move.env.stop(move.source);
  expect((await move.takeOver('go', revision)).switch?.revision).toBe(header.revision);
  expect((await move.callAsRoot('kv/range', { key: base64('late') }, move.member)).count).toBe('1');
});

test('the switch is taken back by a new feeder whose order names no base, because all PVCs are lost', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await move.begin();
  await move.fence('go');
  await move.env.stop(move.member);
  await move.startFeeder();
  move.copy = { ...move.copy, base: '' };
  await move.takeBack('go');
  await move.put('open');
  await move.restore(await move.takeBase({ instead: '' }));
  await move.follow();
});
