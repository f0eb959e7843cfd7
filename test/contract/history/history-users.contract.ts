// The recorder beside a member with TLS and authentication. Users and roles belong to the history. The tests tell one
// story.
import { copyFile, mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import type { AuthEntry } from '../../../src/etcd/auth.ts';
import { createEtcd } from '../../../src/etcd/client.ts';
import type { ClientIdentity } from '../../../src/etcd/credentials.ts';
import { operatorUser } from '../../../src/etcd/auth.ts';
import type { Etcd } from '../../../src/etcd/etcd.ts';
import { restorePaths } from '../../../src/etcd/restore.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import type { MemberSite } from '../../support/environments/etcd.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { Recording } from '../../support/environments/recording.ts';
import { runRestore } from '../../support/environments/restores.ts';
import { secureMember, type SecureMember } from '../../support/environments/secure-member.ts';

const user = (name: string, role: string): readonly AuthEntry[] => [
  { kind: 'User', user: name },
  { kind: 'UserRole', user: name, role },
];
const allows = (role: string, key: string, access: 'Read' | 'ReadWrite'): AuthEntry => ({
  kind: 'Permission',
  role,
  key,
  rangeEnd: `${key}\u00ff`,
  access,
});
const names = { users: ['root', operatorUser, 'shop', 'gone', 'later'], roles: ['root', 'shop', 'gone', 'later'] };
const sorted = (entries: readonly AuthEntry[]) =>
  entries.map((entry) => JSON.stringify(entry, Object.keys(entry).sort())).sort();

async function startRestored({ env, minor }: Recording, snapshot: string, place: MemberSite): Promise<void> {
  const folder = join(env.folder, 'restoring');
  await mkdir(folder);
  await copyFile(snapshot, restorePaths(folder).snapshot);
  await runRestore(minor, { ...place, version: env.version, token: 'restored', folder, revisionJump: 0 });
  await rename(restorePaths(folder).data, join(env.folder, place.name));
  env.start(place, { state: 'new', members: [place], token: 'restored' });
}

export function usersContract(minor: Minor): void {
  describe(`a history with TLS and users, ${minor}`, () => {
    let recording: Recording;
    let secure: SecureMember;
    let root: ClientIdentity;
    let admin: Etcd;
    const at = () => ({ ...recording.first, tls: 'admin' });
    const logins = async () => [{ user: operatorUser, password: 'of-the-operator' }];

    async function change(isWanted: boolean, ...entries: readonly AuthEntry[]): Promise<void> {
      for (const entry of entries) await admin.changeAuthentication(at(), entry, isWanted);
    }
    async function restart(): Promise<void> {
      await recording.env.quit(recording.first);
      recording.startMember(recording.first);
      await recording.until(() => admin.members(at()));
    }
    async function write(key: string): Promise<void> {
      const { token } = await gateway(recording.first, 'auth/authenticate', { name: 'shop', password: 'of-shop' });
      await gateway(recording.first, 'kv/put', { key: base64(key), value: base64(key) }, token);
    }
    async function expectSame() {
      await recording.waitUntilStored();
      await recording.stop();
      const copy = await recording.replay();
      expect(sorted(copy.auth)).toEqual(sorted(await admin.authentication(at(), names)));
      expect(copy.hash).toMatchObject({ hash: (await admin.hashKV(at(), 0n)).hash });
      recording.record();
      return copy;
    }

    beforeAll(async () => {
      recording = await Recording.open(minor);
      secure = await secureMember(recording.first);
      recording.members = [secure.place];
      root = await secure.identityOf('root');
      recording.identity = async () => root;
      admin = createEtcd({ findIdentity: async () => ({ ...root, logins }) });
      await recording.startMembers();
      await change(true, ...rootEntries, ...user(operatorUser, 'root'));
      for (const name of ['shop', 'gone']) {
        await change(true, { kind: 'Role', role: name }, allows(name, `/${name}/`, 'ReadWrite'), ...user(name, name));
      }
      await change(true, allows('shop', '/prices/', 'ReadWrite'));
      await admin.setPassword(at(), 'shop', base64('of-shop'));
      await admin.setPassword(at(), operatorUser, base64('of-the-operator'));
      recording.record();
      await recording.takeBase();
    });

    afterAll(async () => {
      admin.close();
      await recording[Symbol.asyncDispose]();
      await secure.close();
    });

    test('a copy has the users and roles of the moment, and the passwords of its base', async () => {
      await change(false, { kind: 'User', user: 'gone' }, { kind: 'Role', role: 'gone' });
      await change(
        true,
        { kind: 'Role', role: 'later' },
        allows('later', '/later/', 'Read'),
        ...user('later', 'later'),
      );
      await change(true, allows('shop', '/prices/', 'Read'), { kind: 'Enabled' });
      await write('/shop/first');
      const { saved } = await expectSame();
      const place = recording.env.place('restored');
      await startRestored(recording, saved, place);
      await recording.until(() => gateway(place, 'auth/authenticate', { name: 'shop', password: 'of-shop' }));
      await expect(gateway(place, 'auth/authenticate', { name: 'later', password: '' })).rejects.toThrow();
    });

    test('the operator gets into a moment whose base has no user at all, and sets its password', async () => {
      await using other = await Recording.open(minor);
      const source = await secureMember(other.first);
      const copy = await secureMember(other.env.place('restored'));
      const identities = { source: await source.identityOf('root'), copy: await copy.identityOf('root') };
      const etcd = createEtcd({
        findIdentity: async (name) => (name === 'copy' ? identities.copy : identities.source),
      });
      try {
        other.members = [source.place];
        other.identity = async () => identities.source;
        await other.startMembers();
        other.record();
        await other.takeBase();
        for (const entry of [...rootEntries, ...user(operatorUser, 'root'), { kind: 'Enabled' } as const])
          await etcd.changeAuthentication({ ...source.place, tls: 'source' }, entry, true);
        await other.stop();
        await startRestored(other, (await other.replay()).saved, copy.place);
        // As the first member of a restore, which asks for certificates until the operator has a password.
        await other.until(() => etcd.setPassword({ ...copy.place, tls: 'copy' }, operatorUser, base64('new')));
        const { token } = await gateway(copy.place, 'auth/authenticate', { name: operatorUser, password: 'new' });
        expect((await gateway(copy.place, 'auth/user/list', {}, token)).users).toEqual([operatorUser, 'root']);
      } finally {
        etcd.close();
        await Promise.all([source.close(), copy.close()]);
      }
    });

    test('a recorder whose certificate is refused says so, and goes on with a renewed one', async () => {
      const stranger = await secureMember(recording.first);
      const refused = { ...(await stranger.identityOf('root')), authorities: root.authorities };
      await stranger.close();
      await recording.waitUntilStored();
      recording.identity = async () => refused;
      await restart();
      await write('/shop/second');
      await recording.until(() => recording.state?.trouble?.reason === 'SourceRefused');
      recording.identity = () => secure.identityOf('root');
      await expectSame();
    });

    test('where members ask for no certificate, the recorder logs in with a password', async () => {
      const { secured } = secure.place;
      if (secured !== undefined)
        recording.members = [{ ...secure.place, secured: { ...secured, requireCertificate: false } }];
      recording.identity = async () => ({ ...root, logins });
      await restart();
      await change(false, { kind: 'UserRole', user: 'later', role: 'later' });
      await write('/shop/third');
      await expectSame();
      await recording.waitUntilStored();
      expect(recording.state?.interruptions).toEqual([]);
    });
  });
}
