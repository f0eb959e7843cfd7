// Three members with users are killed under writes, and two of their disks are lost. What the third one had comes back:
// through the agent, an etcd that starts alone on a copy, and etcd's own tool. The disk of the third one stays as it
// was.
import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { recoverAsPod } from '../../support/environments/recovered.ts';

const writes = 400;
const password = 'secret';
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** By the JSON gateway of etcd. */
async function call({ host }: MemberSite, path: string, body: object, token = '') {
  const headers = token === '' ? {} : { authorization: token };
  const answer = await fetch(`http://${host}:2379/v3/${path}`, { method: 'POST', body: JSON.stringify(body), headers });
  if (!answer.ok) throw new Error(await answer.text());
  return Object(await answer.json());
}

/** Resolves to the token of the user root. */
const logIn = async (place: MemberSite): Promise<string> =>
  (await call(place, 'auth/authenticate', { name: 'root', password })).token;

export function survivorContract(minor: Minor): void {
  describe(`the data that is left, ${minor}`, () => {
    let env: RealTestEnv;
    beforeAll(async () => {
      env = await realEtcd(minor);
    });
    afterAll(() => env.close());

    async function until(isSo: () => Promise<boolean>): Promise<void> {
      while (!(await isSo().catch(() => false))) await env.tick();
    }

    /** Resolves to the keys that were acknowledged before all members were killed at the same moment. */
    async function killUnderWrites(places: readonly MemberSite[]): Promise<readonly string[]> {
      for (const place of places) env.start(place, { state: 'new', members: places, token: 'old' });
      await until(async () => (await Promise.all(places.map((place) => env.etcd.members(place)))).length === 3);
      const [first] = places;
      if (first === undefined) throw new Error('no member');
      for (const entry of rootEntries) await env.etcd.changeAuthentication(first, entry, true);
      await env.etcd.setPassword(first, 'root', base64(password));
      await env.etcd.changeAuthentication(first, { kind: 'Enabled' }, true);
      const token = await logIn(first);
      const read = (place: MemberSite) => call(place, 'kv/range', { key: base64('any') }, token);
      await until(async () => (await Promise.all(places.map(read))).length === 3);
      const acknowledged: string[] = [];
      const { promise: enough, resolve } = Promise.withResolvers<void>();
      const writing = places.map(async (place, at) => {
        for (let n = 0; ; n += 1) {
          const key = `key-${String(at)}-${String(n).padStart(5, '0')}`;
          await call(place, 'kv/put', { key: base64(key), value: base64(`the value of ${key}`) }, token);
          if (acknowledged.push(key) === writes) resolve();
        }
      });
      const ended = Promise.allSettled(writing);
      await enough;
      await Promise.all(places.map((place) => env.stop(place)));
      await ended;
      return acknowledged;
    }

    const filesOf = async (folder: string): Promise<readonly (readonly [string, Buffer])[]> => {
      const entries = await readdir(folder, { recursive: true, withFileTypes: true });
      const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
      return Promise.all(paths.toSorted().map(async (path) => [path, await readFile(path)] as const));
    };

    async function digestOf(folder: string): Promise<string> {
      const hash = createHash('sha256');
      for (const [path, content] of await filesOf(folder)) hash.update(path).update(content);
      return hash.digest('hex');
    }

    test('no acknowledged write that the member had is missing, also if the first attempt was killed', async () => {
      const places = ['a', 'b', 'c'].map((name) => env.place(name));
      const acknowledged = await killUnderWrites(places);
      const from = join(env.folder, 'c');
      const before = await digestOf(from);
      const log = (await filesOf(join(from, 'member/wal'))).map(([, content]) => content.toString('latin1')).join('');
      const had = acknowledged.filter((key) => log.includes(`the value of ${key}`));
      expect(had.length).toBeGreaterThan(writes / 2);

      const place = await recoverAsPod(env, minor, from, 2);
      env.start(place, toVoidedTicket(place, { token: 'new' }));
      let token = '';
      await until(async () => (token = await logIn(place)) !== '');
      const missing: string[] = [];
      for (const key of had)
        if ((await call(place, 'kv/range', { key: base64(key) }, token)).count !== '1') missing.push(key);
      expect(missing).toEqual([]);
      await call(place, 'kv/put', { key: base64('another') }, token);
      await expect(call(place, 'kv/put', { key: base64('another') })).rejects.toThrow('user name is empty');
      expect(await digestOf(from)).toBe(before);
    });

    // With few entries, only a raft snapshot says that the member is a learner.
    test.each([10, 10_000])('a learner is enough, with a raft snapshot after %s entries', async (snapshotCount) => {
      const [voter, learner] = ['voter', 'learner'].map((name) => env.place(`${name}-${String(snapshotCount)}`));
      if (voter === undefined || learner === undefined) throw new Error('no member');
      env.start(voter, { state: 'new', members: [voter], token: 'old' });
      await until(async () => (await env.etcd.members(voter)).length === 1);
      await env.etcd.addLearner(voter, learner.peerURL);
      env.start(learner, { state: 'existing', members: [voter, learner], token: 'old' }, { snapshotCount });
      await until(async () => (await env.etcd.status(learner)).isLearner);
      for (let n = 0; n < 50; n += 1) await env.write(voter, `key-${String(n)}`);
      const { raftIndex } = await env.etcd.status(voter);
      await until(async () => (await env.etcd.status(learner)).raftAppliedIndex >= raftIndex);
      await Promise.all([voter, learner].map((place) => env.stop(place)));

      const place = await recoverAsPod(env, minor, join(env.folder, learner.name));
      env.start(place, toVoidedTicket(place, { token: 'new' }));
      await until(async () => (await env.etcd.members(place)).length === 1);
      expect(await call(place, 'kv/range', { key: base64('key-49') })).toMatchObject({ count: '1' });
      await env.write(place, 'another');
    });
  });
}
