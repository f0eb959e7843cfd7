// A moment of a history, and the plain file of another tool, come back: through the agent and the commands of the
// restore Pod, with a real etcd.
import { readFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { writeSuccessor } from '../../../src/agent/history/replaced.ts';
import { HistoryCatalog } from '../../../src/agent/history/catalog.ts';
import { readManifest } from '../../../src/agent/formats/manifest.ts';
import type { SnapshotManifest } from '../../../src/agent/protocol/task.ts';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { StoreError } from '../../../src/errors.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import type { Store } from '../../../src/stores/store.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { databaseFile } from '../../support/builders/databases.ts';
import { realEtcd, type RealTestEnv } from '../../support/environments/etcd.ts';
import { allKeys, base64, gateway } from '../../support/environments/gateway.ts';
import { atSecond } from '../../support/builders/histories.ts';
import { MemoryStore } from '../../support/fakes/memory-store.ts';
import { ManualHistory, restoreAsPod, type RestoreOptions } from '../../support/environments/manual-history.ts';
import { task } from '../../support/builders/snapshot-task.ts';

const newest = { replay: { target: 'Newest' } } as const;
const timeAt = (second: number) => ({ target: 'Time', time: rfc3339(atSecond(second)) }) as const;

const awayFor = ({ objects }: MemoryStore, object: string): Store =>
  new (class extends MemoryStore {
    override read(name: string) {
      if (name === object) throw new StoreError('Unreachable', 'no answer');
      return super.read(name);
    }
  })(objects);

export function momentsContract(minor: Minor): void {
  describe(`restores to a moment, ${minor}`, () => {
    let env: RealTestEnv;
    beforeAll(async () => {
      env = await realEtcd(minor);
    });
    afterAll(() => env.close());

    const restore = (store: Store, asked: RestoreOptions) => restoreAsPod(env, minor, store, asked);

    /** A base at revision 2. The clock is at second 20. */
    async function recorded(name: string, recipients: readonly string[] = []) {
      const source = new ManualHistory(env, name, recipients);
      await source.start();
      await source.put('in the snapshot');
      return { source, manifest: await source.snapshot() };
    }

    async function writeSegment(source: ManualHistory, ...keys: readonly string[]): Promise<void> {
      for (const key of keys) await source.put(key);
      await source.flushSegment();
    }

    test('a time in the middle has the keys, revisions, leases and hash that the cluster had then, also encrypted', async () => {
      const identity = await generateX25519Identity();
      const identities = join(env.folder, 'identities');
      await mkdir(identities);
      await writeFile(join(identities, 'key'), identity);
      const { source } = await recorded('middle', [await identityToRecipient(identity)]);
      await source.grant(7n, 600n);
      for (let n = 0; n < 30; n += 1) await source.put(`key-${n % 10}`, String(n), n % 3 === 0 ? 7n : 0n);
      await source.compact(20n);
      await source.hash();
      await source.put('last');
      const keys = await allKeys(source.place);
      const hash = await env.etcd.hashKV(source.place, 33n);
      source.second += 2;
      await writeSegment(source, 'key-1', 'mistake');
      await expect(restore(source.store, newest)).rejects.toMatchObject({ reason: 'DecryptionFailed' });
      const { place, answer } = await restore(source.store, { replay: timeAt(21), identities });
      expect(answer).toMatchObject({ reached: { revision: '33', time: timeAt(21).time, comparedRevision: '32' } });
      expect(await allKeys(place)).toEqual(keys);
      expect(await env.etcd.hashKV(place, 0n)).toEqual(hash);
      expect(await gateway(place, 'lease/timetolive', { ID: '7' })).toMatchObject({ grantedTTL: '600' });
    });

    test('the jump and its compaction come last, and other members can join', async () => {
      const { source, manifest } = await recorded('jump');
      await writeSegment(source, 'a', 'b');
      const keys = await allKeys(source.place);
      await writeSegment(source, 'c');
      const replay = { target: 'Revision', revision: '4' } as const;
      const { place, answer } = await restore(source.store, { manifest, replay, revisionJump: 1000 });
      expect(answer).toMatchObject({ reached: { revision: '4', time: timeAt(20).time } });
      expect(await allKeys(place)).toEqual(keys);
      expect((await env.etcd.status(place)).header.revision).toBe(1004n);
      await expect(gateway(place, 'kv/range', { key: base64('a'), revision: '5' })).rejects.toThrow('compacted');
      expect(await env.etcd.members(place)).toHaveLength(1);
      const joining = env.place('joining');
      const { member } = await env.etcd.addLearner(place, joining.peerURL);
      env.start(joining, { state: 'existing', members: [place, joining], token: place.name });
      while (!(await env.etcd.promote(place, member.id).catch(() => false))) {
        expect(env.exitMessage(joining)).toBeUndefined();
        await env.tick();
      }
    });

    test('users and roles are those of the moment, with the passwords of the snapshot', async () => {
      const source = new ManualHistory(env, 'users');
      await source.start();
      for (const entry of rootEntries) await env.etcd.changeAuthentication(source.place, entry, true);
      await env.etcd.setPassword(source.place, 'root', base64('secret'));
      await source.snapshot();
      const auth = [...rootEntries, { kind: 'Role', role: 'shop' }, { kind: 'Enabled' }] as const;
      source.appendEntry({ kind: 'Auth', auth });
      await writeSegment(source, 'a');
      source.appendEntry({ kind: 'Auth', auth: [...auth, { kind: 'Role', role: 'later' }] });
      await source.flushSegment();
      const asked = { replay: timeAt(25) };
      await expect(restore(source.store, { ...asked, acceptsAuth: false })).rejects.toMatchObject({
        reason: 'SnapshotHasAuth',
      });
      const { place } = await restore(source.store, asked);
      const { token } = await gateway(place, 'auth/authenticate', { name: 'root', password: 'secret' });
      expect((await gateway(place, 'auth/role/list', {}, token)).roles).toEqual(['root', 'shop']);
    });

    test.each([1, 60])(
      'passwords are those of the newest snapshot, also of %d users that the base lacks',
      async (count) => {
        const source = new ManualHistory(env, `passwords-${count}`);
        const users = Array.from({ length: count }, (_, n) => ({ kind: 'User', user: `user-${n}` }) as const);
        const gone = { kind: 'User', user: 'gone' } as const;
        await source.start();
        for (const entry of [...rootEntries, gone]) await env.etcd.changeAuthentication(source.place, entry, true);
        for (const user of ['root', 'gone']) await env.etcd.setPassword(source.place, user, base64('old'));
        await source.snapshot();
        source.appendEntry({ kind: 'Auth', auth: [...rootEntries, gone, ...users, { kind: 'Enabled' }] });
        await writeSegment(source, 'a');
        await writeSegment(source, 'b');
        await env.etcd.changeAuthentication(source.place, gone, false);
        for (const entry of users.slice(-1)) await env.etcd.changeAuthentication(source.place, entry, true);
        const last = `user-${count - 1}`;
        for (const user of ['root', last]) await env.etcd.setPassword(source.place, user, base64('new'));
        const data = (await source.snapshot()).replace('.json', '.db.zst');
        const restored = async (store: Store) => {
          const { place, answer } = await restore(store, { replay: timeAt(25) });
          const works = (name: string, password: string) =>
            gateway(place, 'auth/authenticate', { name, password }).then(
              () => [`${name}:${password}`],
              () => [],
            );
          const logins = await Promise.all(
            ['root', 'gone', last].flatMap((name) => [works(name, 'old'), works(name, 'new')]),
          );
          return { logins: logins.flat(), warning: answer.ok ? answer.reached?.warning : '' };
        };
        expect(await restored(source.store)).toEqual({ logins: ['root:new', 'gone:old', `${last}:new`] });
        if (count > 1) return;
        await expect(restored(awayFor(source.store, data))).rejects.toMatchObject({ code: 'Unreachable' });
        source.store.objects.get(data)?.fill(0, 20, 60);
        const warning = expect.stringContaining('Passwords are those of the base');
        expect(await restored(source.store)).toEqual({ logins: ['root:old', 'gone:old'], warning });
      },
    );

    test('an alarm in the snapshot stops no write of the history, and the quota holds', async () => {
      const source = new ManualHistory(env, 'alarmed');
      await source.start();
      await env.raiseAlarm(source.place, { type: 'NOSPACE', memberID: 1n });
      await source.snapshot();
      for (let n = 0; n < 40; n += 1) source.appendPut(`large-${n}`, 'x'.repeat(2 ** 20));
      await source.flushSegment();
      await expect(restore(source.store, { ...newest, quota: 2 ** 22 })).rejects.toMatchObject({
        reason: 'VolumeTooSmall',
      });
      expect((await restore(source.store, newest)).answer).toMatchObject({ reached: { revision: '41' } });
    });

    test('a hash that differs stops the restore, or leaves the snapshot if nobody can decide', async () => {
      const { source, manifest } = await recorded('differs');
      await source.put('a');
      await source.hash(1);
      await source.flushSegment();
      await expect(restore(source.store, newest)).rejects.toMatchObject({ reason: 'VerificationFailed' });
      const { place, answer } = await restore(source.store, { manifest, replay: { target: 'Newest', orLess: true } });
      expect(answer).toMatchObject({ reached: { revision: '2', warning: expect.stringContaining('hash') } });
      expect(await allKeys(place)).toHaveLength(1);
    });

    test('a damaged segment stops the restore, or ends it there if nobody can decide. An outage never does', async () => {
      const { source, manifest } = await recorded('damaged');
      await writeSegment(source, 'a');
      await writeSegment(source, 'b');
      const last = [...source.store.objects.keys()].findLast((name) => name.endsWith('.zst')) ?? '';
      const orLess = { manifest, replay: { target: 'Newest', orLess: true } } as const;
      await expect(restore(awayFor(source.store, last), orLess)).rejects.toMatchObject({ code: 'Unreachable' });
      source.store.objects.get(last)?.fill(0, 5, 9);
      await expect(restore(source.store, newest)).rejects.toMatchObject({ reason: 'SnapshotDamaged' });
      const { answer } = await restore(source.store, orLess);
      expect(answer).toMatchObject({ reached: { revision: '3', warning: expect.stringContaining('damaged') } });
    });

    test('after a takeover, the newest moment says where later writes are, and only a person can ask for it', async () => {
      const { source, manifest } = await recorded('replaced');
      await writeSegment(source, 'a');
      const id = toHex((await env.etcd.status(source.place)).header.clusterID);
      await writeSuccessor(new HistoryCatalog(source.store, task.destination, task.cluster), id, {
        clusterID: 'b',
        name: 'next',
      });
      const said = expect.stringContaining('EtcdCluster next');
      const byItself = restore(source.store, { manifest, replay: { target: 'Newest', orLess: true } });
      await expect(byItself).rejects.toMatchObject({ message: said });
      expect((await restore(source.store, newest)).answer).toMatchObject({ reached: { revision: '3', warning: said } });
    });

    test('an older snapshot takes the place of a damaged one', async () => {
      const { source, manifest } = await recorded('older');
      await writeSegment(source, 'a');
      const newer = await source.snapshot();
      await writeSegment(source, 'b');
      source.store.objects.get(newer.replace('.json', '.db.zst'))?.fill(0, 20, 60);
      const { answer } = await restore(source.store, newest);
      expect(answer).toMatchObject({ manifestName: manifest, reached: { revision: '4' } });
    });

    test.each<[string, (manifest: SnapshotManifest) => SnapshotManifest]>([
      ['of a newer etcd', (newer) => ({ ...newer, storageVersion: '3.99.0' })],
      ['for another key', (newer) => ({ ...newer, object: { ...newer.object, recipients: ['age1offline'] } })],
    ])('an older snapshot takes the place of one %s', async (what, change) => {
      const { source, manifest } = await recorded(what.replaceAll(' ', '-'));
      await writeSegment(source, 'a');
      const newer = await source.snapshot();
      await writeSegment(source, 'b');
      source.store.objects.set(newer, Buffer.from(JSON.stringify(change(await readManifest(newer, source.store)))));
      const restoring = restore(source.store, newest);
      await expect(restoring).resolves.toMatchObject({
        answer: { manifestName: manifest, reached: { revision: '4' } },
      });
    });

    test('a moment whose snapshots are all too new is refused with the version that it needs', async () => {
      const { source, manifest } = await recorded('too-new');
      await writeSegment(source, 'a');
      const changed = { ...(await readManifest(manifest, source.store)), storageVersion: '3.99.0' };
      source.store.objects.set(manifest, Buffer.from(JSON.stringify(changed)));
      const refusal = { reason: 'SnapshotTooNew', message: expect.stringContaining('spec.version to 3.99') };
      await expect(restore(source.store, { replay: { target: 'Revision', revision: '3' } })).rejects.toMatchObject(
        refusal,
      );
    });

    test('a revision that came after the operation never replaces the data', async () => {
      const { source } = await recorded('early');
      await writeSegment(source, 'a');
      const replay = { target: 'Revision', revision: '3', askedTime: rfc3339(atSecond(5)) } as const;
      await expect(restore(source.store, { replay })).rejects.toMatchObject({ reason: 'MomentNotCovered' });
    });

    test('a revision that a clock ahead has given a time after the operation is restored', async () => {
      const { source } = await recorded('ahead');
      source.second = Math.floor((Date.now() - atSecond(0)) / 1000) + 3600;
      await writeSegment(source, 'a');
      const replay = { target: 'Revision', revision: '3', askedTime: rfc3339(Date.now() + 60_000) } as const;
      await expect(restore(source.store, { replay })).resolves.toMatchObject({
        answer: { reached: { revision: '3' } },
      });
    });

    describe('plain files', () => {
      const restoreFile = (content: Buffer) =>
        restore(new MemoryStore(new Map([['file.db', content]])), {
          file: 'file.db',
          destination: { type: task.destination.type },
        });

      test('a snapshot of etcdctl, and the database of a data directory', async () => {
        const { source } = await recorded('plain');
        for (let n = 0; n < 200; n += 1) await source.put(`key-${n}`, 'x'.repeat(500));
        const keys = await allKeys(source.place);
        const stream = await snapshotOpener()(source.place);
        const saved = await buffer(stream.pieces);
        stream.cancel();
        await env.quit(source.place);
        const raw = await readFile(join(env.folder, 'plain/member/snap/db'));
        for (const content of [saved, gzipSync(raw)]) {
          const { place, answer } = await restoreFile(content);
          expect(answer).toMatchObject({ reached: { revision: '202' } });
          expect(await allKeys(place)).toEqual(keys);
        }
      });

      test('one of etcd 3.4 with alarms accepts writes', async () => {
        await env.write((await restoreFile(databaseFile('3.4'))).place, 'another');
      });
    });
  });
}
