// Keys of a moment go back into a real etcd that others write to, from the history of a real recorder. Each test has
// its own prefix.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import type { RestoreKeysTask } from '../../../src/agent/protocol/keys-task.ts';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { operatorUser } from '../../../src/etcd/auth.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { allKeys, base64, gateway } from '../../support/environments/gateway.ts';
import {
  changesOf,
  compareKeys,
  keysTask,
  disturbed,
  withPreviewRevision,
  deletePrefix,
  valuesOf,
} from '../../support/environments/keys.ts';
import { Recording } from '../../support/environments/recording.ts';
import { secureMember } from '../../support/environments/secure-member.ts';

const named = (...names: readonly string[]) => ({ count: names.length, names });

/** Resolves to the revision of the last one. */
async function putMany(recording: Recording, prefix: string, count: number, value = 'old'): Promise<bigint> {
  let revision = 0n;
  for (let n = 0; n < count; n += 1) revision = await recording.put(`${prefix}${String(n).padStart(3, '0')}`, value);
  return revision;
}

export function keysContract(minor: Minor): void {
  describe(`keys from a history, ${minor}`, () => {
    let recording: Recording;
    beforeAll(async () => {
      recording = await Recording.startWithBase(minor);
    });
    afterAll(() => recording[Symbol.asyncDispose]());

    const restored = async (task: RestoreKeysTask) =>
      compareKeys(recording, await withPreviewRevision(recording, task));
    /** The task that brings back this many keys, which were all deleted. */
    async function deleted(prefix: string, count: number): Promise<RestoreKeysTask> {
      const moment = await putMany(recording, prefix, count);
      await deletePrefix(recording, prefix);
      return withPreviewRevision(recording, keysTask(recording, prefix, moment));
    }

    test('missing keys come back from the base and the segments, and all other keys stay', async () => {
      await putMany(recording, '/other/', 100, 'x'.repeat(5_000));
      for (const key of ['/shop', '/shop0', '/shop/base', '/shop/changed', '/shop/same', '/shop/gone', '/x/shop/a'])
        await recording.put(key, 'old');
      await deletePrefix(recording, '/shop/gone');
      const base = await recording.snapshot();
      await recording.until(() => recording.state?.newestBase?.manifest === base);
      await recording.put('/shop/empty', '');
      await recording.put('', 'old', { key: Buffer.from('/shop/\xff\x1b', 'latin1').toString('base64') });
      const task = keysTask(recording, '/shop/', await recording.put('/shop/later', 'old'));
      await deletePrefix(recording, '/x/');
      await gateway(recording.first, 'kv/deleterange', { key: base64('/shop'), range_end: base64('/shop1') });
      const since = { '/shop/added': 'new', '/shop/changed': 'new', '/shop/same': 'old' };
      for (const [key, value] of Object.entries(since)) await recording.put(key, value);
      const before = await allKeys(recording.first);

      const preview = await compareKeys(recording, task);
      expect(await allKeys(recording.first)).toEqual(before);
      const missing = named('/shop/base', '/shop/empty', '/shop/later', String.raw`"/shop/\xff\x1b"`);
      expect(preview).toMatchObject({ missing, changed: named('/shop/changed'), unchanged: 1, added: 1 });
      expect(await compareKeys(recording, { ...task, previewRevision: preview.comparedRevision })).toEqual(preview);
      const after = await allKeys(recording.first);
      expect(after).toEqual(expect.arrayContaining([...before]));
      expect(after).toHaveLength(before.length + 4);
      const back = { '/shop/base': 'old', '/shop/empty': '', '/shop/later': 'old', '/shop/\xff\x1b': 'old' };
      expect(await valuesOf(recording, '/shop')).toEqual({ ...since, ...back });
    });

    test('overwrite sets values back, of a prefix or of one key', async () => {
      const task = { ...keysTask(recording, '/set/', await putMany(recording, '/set/0', 2)), overwrite: true };
      for (const key of ['/set/0000', '/set/0001', '/set/new']) await recording.put(key, 'new');
      expect((await restored({ ...task, keys: { key: '/set/000' } })).changed).toEqual(named());
      expect((await restored({ ...task, keys: { key: '/set/0001' } })).changed).toEqual(named('/set/0001'));
      expect(await restored(task)).toMatchObject({ changed: named('/set/0000'), unchanged: 1, added: 1 });
      expect(await valuesOf(recording, '/set/')).toEqual({ '/set/0000': 'old', '/set/0001': 'old', '/set/new': 'new' });
    });

    test.each(['has', 'has compacted'])('writes and deletions since the preview stay, if etcd %s them', async (how) => {
      const prefix = `/since/${String(how.length)}/`;
      const moment = await putMany(recording, prefix, 4);
      await deletePrefix(recording, `${prefix}000`);
      await deletePrefix(recording, `${prefix}001`);
      const task = await withPreviewRevision(recording, { ...keysTask(recording, prefix, moment), overwrite: true });
      await recording.put(`${prefix}001`, 'theirs');
      await recording.put(`${prefix}002`, 'theirs');
      const last = await deletePrefix(recording, `${prefix}003`);
      await recording.waitUntilStored();
      if (how !== 'has') await recording.env.compact(recording.first, last);
      expect(await compareKeys(recording, task)).toMatchObject({ missing: { count: 1 }, writtenSince: { count: 3 } });
      expect(Object.values(await valuesOf(recording, prefix))).toEqual(['old', 'theirs', 'theirs']);
    });

    test('a write between the read and the write of the agent stays', async () => {
      const writes = ['/race/001'];
      const outcome = await disturbed(recording, await deleted('/race/', 3), () =>
        Promise.all(writes.splice(0).map((key) => recording.put(key, 'theirs'))),
      );
      expect(outcome).toMatchObject({ missing: { count: 2 }, writtenSince: named('/race/001') });
      expect(Object.values(await valuesOf(recording, '/race/'))).toEqual(['old', 'theirs', 'old']);
    });

    test('the next agent goes on, and no agent brings a key back twice', async () => {
      const task = await deleted('/twice/', 70);
      let steps = 0;
      const killed = () => ((steps += 1) > 1 ? Promise.reject(new Error('killed')) : Promise.resolve());
      await expect(disturbed(recording, task, killed)).rejects.toThrow('killed');
      expect(Object.keys(await valuesOf(recording, '/twice/'))).toHaveLength(8);
      expect(await compareKeys(recording, task)).toMatchObject({ missing: { count: 70 }, added: 0 });
      await deletePrefix(recording, '/twice/00');
      expect(await compareKeys(recording, task)).toMatchObject({ writtenSince: { count: 10 } });
      expect(Object.keys(await valuesOf(recording, '/twice/'))).toHaveLength(60);
    });

    test('an agent goes on after a restart of the member', async () => {
      const task = await deleted('/restart/', 200);
      let restart: Promise<unknown> | undefined;
      const progress = (line: object): void => {
        if ('unit' in line && line.unit === 'Keys')
          restart ??= recording.env.quit(recording.first).then(() => recording.startMembers());
      };
      const outcome = await compareKeys(recording, task, { progress }).catch(String);
      await restart;
      expect(outcome).toMatchObject({ missing: { count: 200 } });
      expect(Object.keys(await valuesOf(recording, '/restart/'))).toHaveLength(200);
    });

    test('an agent whose first connection is refused tries again', async () => {
      const task = await deleted('/refused/', 3);
      await recording.env.quit(recording.first);
      let start: Promise<unknown> | undefined;
      // The agent reads its endpoints right before it connects.
      const endpoints = Object.assign([...task.endpoints], {
        *[Symbol.iterator]() {
          start ??= recording.startMembers();
          yield* task.endpoints;
        },
      });
      const outcome = await compareKeys(recording, { ...task, endpoints }).catch(String);
      await start;
      expect(outcome).toMatchObject({ missing: { count: 3 } });
    });

    test('a key gets its lease again, and is left out if that has ended, also in the last moment', async () => {
      let moment = 0n;
      for (const ID of ['1', '2', '9223372036854775807']) {
        await gateway(recording.first, 'lease/grant', { ID, TTL: '600' });
        moment = await recording.put(`/lease/${ID[0] ?? ''}`, 'old', { lease: ID });
      }
      await recording.waitUntilStored();
      await deletePrefix(recording, '/lease/');
      await gateway(recording.first, 'lease/revoke', { ID: '1' });
      const task = await withPreviewRevision(recording, keysTask(recording, '/lease/', moment));
      const ending = ['2'];
      const outcome = await disturbed(recording, task, () =>
        Promise.all(ending.splice(0).map((ID) => gateway(recording.first, 'lease/revoke', { ID }))),
      );
      expect(outcome).toMatchObject({ missing: named('/lease/9'), leaseEnded: named('/lease/1', '/lease/2') });
      const { kvs } = await gateway(recording.first, 'kv/range', { key: base64('/lease/9') });
      expect(kvs).toMatchObject([{ lease: '9223372036854775807' }]);
    });

    test('a quota that is too small and an alarm hold the keys back, and the preview warns', async () => {
      const { previewRevision = 0, ...task } = await deleted('/room/', 2);
      const held = { reason: 'KeysHeldBack' };
      expect((await compareKeys(recording, { ...task, quota: 2 ** 12 })).warning).toContain('quota');
      await expect(compareKeys(recording, { ...task, previewRevision, quota: 2 ** 12 })).rejects.toMatchObject(held);
      const alarm = { type: 'NOSPACE', memberID: 1n } as const;
      await recording.env.raiseAlarm(recording.first, alarm);
      await expect(compareKeys(recording, { ...task, previewRevision })).rejects.toMatchObject(held);
      await gateway(recording.first, 'maintenance/alarm', { action: 'DEACTIVATE', memberID: '1', alarm: 'NOSPACE' });
      expect(await valuesOf(recording, '/room/')).toEqual({});
    });

    test('a moment that the history lacks, a preview of the future, and another cluster get no write', async () => {
      const task = await deleted('/never/', 1);
      const ends = (changes: Partial<RestoreKeysTask>, reason: string) =>
        expect(compareKeys(recording, { ...task, ...changes }, { now: () => Infinity })).rejects.toMatchObject({
          reason,
        });
      const other = { ...task.cluster, id: 'beef' };
      await ends({ moment: { target: 'Time', time: '2020-01-01T00:00:00Z' } }, 'MomentNotCovered');
      await ends({ askedTime: '2020-01-01T00:00:00Z' }, 'MomentNotCovered');
      await ends({ previewRevision: 1e9 }, 'KeysHeldBack');
      await ends({ cluster: other }, 'MomentNotCovered');
      await ends({ cluster: other, earlierIDs: [task.cluster.id] }, 'KeysInterrupted');
      expect(await valuesOf(recording, '/never/')).toEqual({});
    });

    test('the changes of a key come newest first, without values, and the older ones on request', async () => {
      await gateway(recording.first, 'lease/grant', { ID: '255', TTL: '600' });
      const first = Number(await recording.put('/log', 'first'));
      for (let n = 0; n < 24; n += 1) await recording.put('/log', 'secret', { lease: '255' });
      await recording.put('/logs');
      await deletePrefix(recording, '/log');
      const { items, hasOlder } = await changesOf(recording, { key: '/log' });
      expect([items.length, hasOlder]).toEqual([25, true]);
      expect(items.slice(0, 2)).toEqual([
        { time: expect.any(String), revision: first + 26, type: 'Delete' },
        { time: expect.any(String), revision: first + 24, type: 'Put', size: 6, lease: '00000000000000ff' },
      ]);
      expect((await changesOf(recording, { key: '/log', revision: first })).items).toMatchObject([{ size: 5 }]);
      expect((await changesOf(recording, { key: '/log', time: '2020-01-01T00:00:00Z' })).items).toEqual([]);
    });

    test('transactions shrink to the limits of the member', async () => {
      await putMany(recording, '/limits/a', 20, 'x'.repeat(1_500));
      await recording.put('/limits/huge', 'x'.repeat(900_000));
      await recording.put('/limits/large', 'x'.repeat(5_000));
      const task = await deleted('/limits/', 20);
      await recording.env.quit(recording.first);
      const ticket = { state: 'new', members: recording.members, token: 'source' } as const;
      recording.env.start(recording.first, ticket, { maxRequestSize: 4_096, extraArgs: { 'max-txn-ops': '5' } });
      await recording.until(() => recording.put('/up'));
      const tooLarge = named('/limits/huge', '/limits/large');
      expect(await compareKeys(recording, task)).toMatchObject({ missing: { count: 40 }, tooLarge });
      expect(Object.keys(await valuesOf(recording, '/limits/'))).toHaveLength(40);
    });

    test('without the writes since the preview, nothing is written', async () => {
      const task = await deleted('/unknown/', 1);
      await recording.stop();
      await recording.put('/unknown/000');
      await recording.env.compact(recording.first, await deletePrefix(recording, '/unknown/'));
      await expect(compareKeys(recording, task)).rejects.toMatchObject({ reason: 'KeysHeldBack' });
      expect(await valuesOf(recording, '/unknown/')).toEqual({});
    });
  });

  test(`keys come back with TLS, encryption, and a certificate or a password, ${minor}`, async () => {
    await using recording = await Recording.open(minor);
    const secure = await secureMember(recording.first);
    const identity = await generateX25519Identity();
    const identities = join(recording.env.folder, 'identities');
    await mkdir(identities);
    await writeFile(join(identities, 'key'), identity);
    const root = await secure.identityOf('root');
    recording.members = [secure.place];
    recording.identity = () => Promise.resolve(root);
    await recording.startMembers();
    recording.record({ recipients: [await identityToRecipient(identity)] });
    await recording.takeBase();
    const moment = await putMany(recording, '/shop/', 2);
    const previewRevision = Number(await deletePrefix(recording, '/shop/'));
    const { etcd } = recording.env;
    const user = [
      { kind: 'User', user: operatorUser } as const,
      { kind: 'UserRole', user: operatorUser, role: 'root' } as const,
    ];
    for (const entry of [...rootEntries, ...user]) await etcd.changeAuthentication(recording.first, entry, true);
    await etcd.setPassword(recording.first, operatorUser, base64('secret'));
    await etcd.changeAuthentication(recording.first, { kind: 'Enabled' }, true);
    const taskFor = (key: string) => ({ ...keysTask(recording, key, moment), previewRevision });
    await expect(compareKeys(recording, taskFor('/shop/'))).rejects.toMatchObject({ reason: 'DecryptionFailed' });
    expect((await compareKeys(recording, taskFor('/shop/000'), { identities })).missing.count).toBe(1);

    await recording.env.quit(recording.first);
    const { secured } = secure.place;
    if (secured !== undefined)
      recording.startMember({ ...secure.place, secured: { ...secured, requireCertificate: false } });
    const login = () => gateway(recording.first, 'auth/authenticate', { name: operatorUser, password: 'secret' });
    await recording.until(login);
    const logins = () => Promise.resolve([{ user: operatorUser, password: 'secret' }]);
    recording.identity = () => Promise.resolve({ ...root, logins });
    await compareKeys(recording, taskFor('/shop/'), { identities });
    expect(await valuesOf(recording, '/shop/', (await login()).token)).toEqual({
      '/shop/000': 'old',
      '/shop/001': 'old',
    });
    await secure.close();
  }, 120_000);
}
