// Users, roles and authentication, as the operator changes them: one suite for the fake and for every minor. The tests
// tell one story.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import {
  managedListChanges,
  managedListRole,
  readManagedList,
} from '../../../src/controllers/cluster/assess/auth/managed-list.ts';
import { fenceRolePrefix, rangeOfPrefix, type AuthEntry } from '../../../src/etcd/auth.ts';
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';
import { observed } from '../../support/builders/observed.ts';
import { fakeTestEnv, realEtcd, type TestEnv, type MemberSite } from '../../support/environments/etcd.ts';
import { secureMember } from '../../support/environments/secure-member.ts';
import type { Minor } from '../../../src/etcd/versions.ts';

interface AuthGround {
  readonly env: TestEnv;
  readonly place: MemberSite;
  /** With the certificate of the operator. */
  readonly etcd: Etcd;
  /** Undefined for the fake, which knows no certificates. */
  readonly clientOf?: (commonName: string) => Promise<Etcd>;
  /** Undefined for the fake, which checks no passwords. */
  readonly accepts?: (user: string, password: string) => Promise<boolean>;
  close(): Promise<void>;
}

export async function fakeAuth(version: string): Promise<AuthGround> {
  const env = fakeTestEnv(version);
  return { env, place: env.place('a'), etcd: env.etcd, close: () => env.close() };
}

export async function realAuth(minor: Minor): Promise<AuthGround> {
  const env = await realEtcd(minor);
  const member = await secureMember(env.place('a'));
  const { place } = member;
  return {
    env,
    place,
    etcd: await member.clientOf('root'),
    clientOf: (commonName) => member.clientOf(commonName),
    async accepts(name, password) {
      const url = `http://${place.host}:2379/v3/auth/authenticate`;
      return (await fetch(url, { method: 'POST', body: JSON.stringify({ name, password }) })).ok;
    },
    async close() {
      await member.close();
      await env.close();
    },
  };
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const names = { users: ['root', 'app', 'nobody'], roles: ['root', 'writer', 'none'] };
const on: AuthEntry = { kind: 'Enabled' };
const user: AuthEntry = { kind: 'User', user: 'app' };
const role: AuthEntry = { kind: 'Role', role: 'writer' };
const userRole: AuthEntry = { kind: 'UserRole', user: 'app', role: 'writer' };
const reads: AuthEntry = { kind: 'Permission', role: 'writer', access: 'Read', ...rangeOfPrefix('/app/') };
const writes: AuthEntry = { ...reads, access: 'ReadWrite' };
const everything: AuthEntry = { kind: 'Permission', role: 'writer', access: 'Read', ...rangeOfPrefix('') };

export function authContract(name: string, prepare: () => Promise<AuthGround>): void {
  describe(`authentication, ${name}`, () => {
    let all: AuthGround;
    let at: Endpoint;

    beforeAll(async () => {
      all = await prepare();
      const { env, place, etcd } = all;
      env.start(place, { state: 'new', members: [place], token: 't' });
      at = { host: place.host, serverName: place.name, tls: 'operator' };
      while ((await etcd.members(at).catch(() => undefined)) === undefined) await env.tick();
    });

    afterAll(() => all.close());

    const found = async () => new Set(await all.etcd.authentication(at, names));
    const add = async (...entries: readonly AuthEntry[]) => {
      for (const entry of entries) await all.etcd.changeAuthentication(at, entry, true);
    };

    test('a new member has no users', async () => {
      expect(await found()).toEqual(new Set());
    });

    test('the roles of fences are listed for who asks for them', async () => {
      const fence = { kind: 'Role', role: `${fenceRolePrefix}beef` } as const;
      await add(fence);
      const asked = await all.etcd.authentication(at, { users: [], roles: [fenceRolePrefix] });
      expect([asked, await found()]).toEqual([[fence], new Set()]);
      await all.etcd.changeAuthentication(at, fence, false);
    });

    test('a role keeps the list of managed entries', async () => {
      const managed = [{ kind: 'User', user: 'Jürgen 日本' }, everything] as const;
      await add(...managedListChanges(observed(), managed).map(({ entry }) => entry));
      const entries = await all.etcd.authentication(at, { users: [], roles: [managedListRole] });
      const o = { ...observed(), auth: { at: 0, entries, passwords: {} } };
      expect([new Set(readManagedList(o)), managedListChanges(o, managed)]).toEqual([new Set(managed), []]);
      await all.etcd.changeAuthentication(at, { kind: 'Role', role: managedListRole }, false);
    });

    test('the metrics count watch streams, and a member has none of its own', async () => {
      const streams = async () => (await all.etcd.metrics(at)).watchStreams;
      expect(await streams()).toBe(0);
      if (all.accepts === undefined) return;
      const closing = new AbortController();
      const body = JSON.stringify({ create_request: { key: base64('a') } });
      await fetch(`http://${at.host}:2379/v3/watch`, { method: 'POST', body, signal: closing.signal });
      expect(await streams()).toBe(1);
      closing.abort();
      while ((await streams()) !== 0) await all.env.tick();
    });

    test('each entry is there after it was added', async () => {
      await add(...rootEntries, role, reads, everything, user, userRole);
      expect(await found()).toEqual(new Set([...rootEntries, role, reads, everything, user, userRole]));
    });

    test('a permission replaces that for the same keys, and is removed alone', async () => {
      await add(writes);
      await all.etcd.changeAuthentication(at, everything, false);
      expect(await found()).toEqual(new Set([...rootEntries, role, writes, user, userRole]));
    });

    test('a password is set before authentication is on', async () => {
      await all.etcd.setPassword(at, 'app', base64('secret'));
      await add(on);
      expect(await found()).toContainEqual(on);
      if (all.accepts === undefined) return;
      expect(await all.accepts('app', 'secret')).toBe(true);
      expect(await all.accepts('app', '')).toBe(false);
      expect(await all.accepts('root', '')).toBe(false);
    });

    test.each(['secret\n', 'secret\r\n', '\uFEFFsecret', ' secret ', 'ä'.repeat(36)])(
      'the password %j is all its bytes',
      async (password) => {
        await all.etcd.setPassword(at, 'app', base64(password));
        if (all.accepts === undefined) return;
        expect([await all.accepts('app', password), await all.accepts('app', 'secret')]).toEqual([true, false]);
      },
    );

    test('a password of 73 bytes is refused, and the old one stays', async () => {
      await all.etcd.setPassword(at, 'app', base64('secret'));
      await expect(all.etcd.setPassword(at, 'app', base64('x'.repeat(73)))).rejects.toMatchObject({
        code: 'Refused',
        message: expect.stringContaining('exceeds 72 bytes'),
      });
      if (all.accepts !== undefined) expect(await all.accepts('app', 'secret')).toBe(true);
    });

    test.each(['shop_rw', 'Admin', 'a@b.c', 'Jürgen 日本', 'system:x', ' a,b.\n', '\uFEFFa', 'n'.repeat(253)])(
      '%j is a name for a user and a role',
      async (odd) => {
        const entries = [
          { kind: 'Role', role: odd },
          { kind: 'User', user: odd },
          { kind: 'UserRole', user: odd, role: odd },
        ] as const;
        await add(...entries);
        await all.etcd.setPassword(at, odd, base64('secret'));
        expect(await all.etcd.authentication(at, { users: [odd], roles: [odd] })).toEqual(
          expect.arrayContaining([...entries]),
        );
        if (all.accepts !== undefined) expect(await all.accepts(odd, 'secret')).toBe(true);
      },
    );

    test('a random password replaces one that is no longer wanted', async () => {
      await all.etcd.setPassword(at, 'app');
      if (all.accepts !== undefined) expect(await all.accepts('app', 'secret')).toBe(false);
    });

    test('a client without a user is refused, and still learns how the member is', async () => {
      const open = { host: at.host, serverName: at.serverName };
      await expect(all.env.etcd.members(open)).rejects.toMatchObject({ code: 'UserRequired' });
      const { clusterID } = (await all.etcd.status(at)).header;
      const { status, members } = await all.env.etcd.withoutUser({ ...open, clusterID });
      expect(members).toEqual(await all.etcd.members(at));
      const known = await all.etcd.status(at);
      expect(status).toMatchObject({ version: known.version, leader: known.leader, isLearner: false });
      expect(status.header.memberID).toBe(known.header.memberID);
      expect(status.raftIndex - status.raftAppliedIndex).toBeLessThan(10n);
    });

    test('a certificate is its user, with the rights of this user', async () => {
      if (all.clientOf === undefined) return;
      for (const name of ['app', 'stranger'])
        await expect((await all.clientOf(name)).authentication(at, names)).rejects.toMatchObject({ code: 'Refused' });
    });

    test('the user root stays while authentication is on', async () => {
      await expect(all.etcd.changeAuthentication(at, { kind: 'User', user: 'root' }, false)).rejects.toMatchObject({
        code: 'Refused',
      });
    });

    test('after authentication is off, no client needs a user', async () => {
      await all.etcd.changeAuthentication(at, on, false);
      expect(await all.env.etcd.members({ host: at.host, serverName: at.serverName })).toHaveLength(1);
      await all.etcd.changeAuthentication(at, user, false);
      await all.etcd.changeAuthentication(at, role, false);
      expect(await found()).toEqual(new Set(rootEntries));
    });
  });
}
