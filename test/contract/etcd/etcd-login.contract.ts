// Members that ask for no certificate, and a client that logs in with a password: one suite for every minor. The tests
// tell one story.
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { usageOfMember } from '../../../src/agent/usage/from-member.ts';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import type { EtcdOptions } from '../../../src/etcd/arguments.ts';
import { operatorUser, type AuthEntry } from '../../../src/etcd/auth.ts';
import { MemberCall } from '../../../src/etcd/call.ts';
import { createEtcd } from '../../../src/etcd/client.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import type { ClientIdentity, EtcdCredentials } from '../../../src/etcd/credentials.ts';
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';
import { AlarmRequest_AlarmAction, AlarmType, Maintenance } from '../../../src/etcd/gen/rpc_pb.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { writeAllEntries } from '../../support/environments/raft-entries.ts';
import { secureMember, type SecureMember } from '../../support/environments/secure-member.ts';
import { usageTaskFor, usageTools } from '../../support/environments/usage.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const user: AuthEntry = { kind: 'User', user: operatorUser };
const role: AuthEntry = { kind: 'UserRole', user: operatorUser, role: 'root' };
const on: AuthEntry = { kind: 'Enabled' };
const own = (password: string): EtcdCredentials => ({ user: operatorUser, password });
const root: EtcdCredentials = { user: 'root', password: 'of-root', isStandIn: true };
const names = { users: [operatorUser], roles: [] };

export function loginContract(minor: Minor): void {
  describe(`a login with a password, ${minor}`, () => {
    let env: RealTestEnv;
    let secure: SecureMember;
    let certificate: ClientIdentity;
    let a: MemberSite;
    let b: MemberSite;
    let etcd: Etcd;
    let admin: Etcd;
    let ids: Pick<Endpoint, 'clusterID'> = {};
    let logins: readonly EtcdCredentials[] = [own('first')];
    const clients: Etcd[] = [];

    const at = ({ host }: MemberSite): Endpoint => ({ host, serverName: 'a', tls: 'operator', ...ids });
    const identityWith = (find: () => readonly EtcdCredentials[]): ClientIdentity => ({
      ...certificate,
      logins: async () => find(),
    });
    function clientWith(find: () => readonly EtcdCredentials[]): Etcd {
      const client = createEtcd({ findIdentity: async () => identityWith(find) });
      clients.push(client);
      return client;
    }
    function secured(place: MemberSite, requireCertificate = false): MemberSite {
      const { secured: tls } = secure.place;
      return tls === undefined ? place : { ...place, secured: { ...tls, requireCertificate } };
    }
    async function until<T>(ask: () => Promise<T>): Promise<T> {
      for (;;) {
        const answer = await ask().catch(() => undefined);
        if (answer !== undefined && answer !== false) return answer;
        await env.tick();
      }
    }
    async function restart(place: MemberSite, options: Partial<EtcdOptions> = {}): Promise<void> {
      await env.quit(place);
      env.start(place, toVoidedTicket(place, { token: 't' }), options);
      await until(() => etcd.members(at(place)));
    }
    async function loginsAt({ host }: MemberSite): Promise<number> {
      const metrics = await (await fetch(`http://${host}:2381/metrics`)).text();
      return Number(/^grpc_server_started_total\{grpc_method="Authenticate".*\} (\S+)$/m.exec(metrics)?.[1] ?? 0);
    }
    /** On 3.4, only the second call needs a user. */
    const look = (client: Etcd, place: MemberSite) => client.members(at(place)).then(() => client.status(at(place)));

    beforeAll(async () => {
      env = await realEtcd(minor);
      secure = await secureMember(env.place('a'));
      certificate = await secure.identityOf('root');
      a = secured(secure.place);
      b = secured(env.place('b'));
      etcd = clientWith(() => logins);
      admin = clientWith(() => [root]);
      env.start(a, { state: 'new', members: [a], token: 't' }, { snapshotCount: 100 });
      await until(() => etcd.members(at(a)));
      ids = { clusterID: (await etcd.status(at(a))).header.clusterID };
    });

    afterAll(async () => {
      for (const client of clients) client.close();
      await secure.close();
      await env.close();
    });

    test('nobody logs in while authentication is off, and the role root can be granted before it exists', async () => {
      for (const entry of [user, role, ...rootEntries]) await etcd.changeAuthentication(at(a), entry, true);
      await etcd.setPassword(at(a), operatorUser, base64('first'));
      await etcd.setPassword(at(a), 'root', base64(root.password));
      expect(await loginsAt(a)).toBe(0);
    });

    test('with authentication, one login serves all calls', async () => {
      await etcd.changeAuthentication(at(a), on, true);
      await Promise.all(Array.from({ length: 20 }, () => look(etcd, a)));
      await etcd.hashKV(at(a), 0n);
      await etcd.defragment(at(a));
      for (let n = 0; n < 2; n += 1) await etcd.members({ ...at(a), isProbe: true });
      expect(await loginsAt(a)).toBe(1);
      expect(await etcd.authentication(at(a), names)).toEqual([on, user, role]);
    });

    test('no password is sent without TLS', async () => {
      const before = await loginsAt(a);
      await expect(etcd.members({ host: a.host, serverName: 'a' })).rejects.toMatchObject({ code: 'UserRequired' });
      expect(await loginsAt(a)).toBe(before);
    });

    test('a wrong password is sent once', async () => {
      const before = await loginsAt(a);
      const wrong = clientWith(() => [own('wrong')]);
      for (let n = 0; n < 5; n += 1) await expect(look(wrong, a)).rejects.toMatchObject({ code: 'UserRequired' });
      expect(await loginsAt(a)).toBe(before + 1);
    });

    test('the stream of a snapshot has the token', async () => {
      const stream = await snapshotOpener(async () => identityWith(() => logins))(at(a));
      const bytes = await buffer(stream.pieces).finally(() => stream.cancel());
      expect(bytes.length).toBeGreaterThan(4096);
    });

    test('the client logs in again after a restart, and after its token has expired', async () => {
      await restart(a, { snapshotCount: 100, logLevel: 'debug', extraArgs: { 'auth-token-ttl': '1' } });
      const before = await loginsAt(a);
      const probe = new EtcdConnection(
        at(a),
        identityWith(() => logins),
      );
      await new MemberCall(at(a), probe, Date.now() + 5000).linearizableRead();
      // Each use would renew the token. etcd has no page that tells its end.
      await until(async () => env.logTail(a).split('deleted a simple token').length > 2);
      probe.client.close();
      await look(etcd, a);
      expect(await loginsAt(a)).toBe(before + 2);
      await restart(a, { snapshotCount: 100 });
    });

    test('the watch and the snapshot of a usage analysis have the token', async () => {
      const task = await usageTaskFor({ etcd, folder: env.folder }, at(a));
      const report = await usageOfMember(task, { ...usageTools, identity: async () => identityWith(() => logins) });
      expect(report.sample).toMatchObject({ writes: 0 });
    });

    test('a password that Kubernetes hands over after the deadline still serves the next call', async () => {
      const late = async () => once(AbortSignal.timeout(3_100), 'abort').then(() => logins);
      const slow = createEtcd({ findIdentity: async () => ({ ...certificate, logins: late }) });
      clients.push(slow);
      await expect(look(slow, a)).rejects.toMatchObject({ code: 'DeadlineExceeded' });
      await look(slow, a);
    });

    test('the last password stands in until the new one is set', async () => {
      logins = [own('second')];
      // This ends the token.
      await admin.setPassword(at(a), operatorUser, base64('first'));
      expect(await look(etcd, a)).toMatchObject({ isStandIn: true });
      await etcd.setPassword(at(a), operatorUser, base64('second'));
      expect(await look(etcd, a)).not.toHaveProperty('isStandIn');
    });

    test.each([
      ['has another password', () => admin.setPassword(at(a), operatorUser, base64('by hand'))],
      ['lacks its role', () => admin.changeAuthentication(at(a), role, false)],
      ['is deleted', () => admin.changeAuthentication(at(a), user, false)],
    ])('root stands in for a user that %s', async (_, byHand) => {
      logins = [own('second'), root];
      await byHand();
      const found = await etcd.authentication(at(a), names);
      expect(await look(etcd, a)).toMatchObject({ isStandIn: true });
      if (found.length === 1) await etcd.changeAuthentication(at(a), user, true);
      await etcd.setPassword(at(a), operatorUser, base64('second'));
      await etcd.changeAuthentication(at(a), role, true);
      expect(await look(etcd, a)).not.toHaveProperty('isStandIn');
    });

    test.each(['NOSPACE', 'CORRUPT'] as const)('a new client logs in under the alarm %s, and ends it', async (type) => {
      const connection = new EtcdConnection(
        at(a),
        identityWith(() => logins),
      );
      const alarm = { action: AlarmRequest_AlarmAction.ACTIVATE, alarm: AlarmType[type] };
      await new MemberCall(at(a), connection, Date.now() + 5000).sendUnary(Maintenance.method.alarm, alarm);
      connection.client.close();
      const fresh = clientWith(() => logins);
      expect((await look(fresh, a)).alarms).toEqual([{ type }]);
      await fresh.disarm(at(a), { type });
      expect((await look(fresh, a)).alarms).toEqual([]);
    });

    test('a learner that has got a raft snapshot takes the token of a login at a voter', async () => {
      await writeAllEntries(etcd, at(a), 5300);
      const { member } = await until(() => etcd.addLearner(at(a), b.peerURL));
      env.start(b, { state: 'existing', members: [a, b], token: 't' });
      const answer = await until(() => etcd.writeEntries(at(a), 1).then(() => etcd.status(at(b))));
      expect(answer.isLearner).toBe(true);
      await until(() => etcd.promote(at(a), member.id));
      await until(() => look(etcd, b));
    });

    test('a member that asks for certificates needs no login beside one that does', async () => {
      await restart(secured(b, true));
      await Promise.all([look(etcd, a), look(etcd, b)]);
      const locked = clientWith(() => [own('wrong')]);
      await expect(look(locked, a)).rejects.toMatchObject({ code: 'UserRequired' });
      await look(locked, b);
      expect(await loginsAt(b)).toBe(0);
    });

    test('without a leader, a client without a token still learns how the member is', async () => {
      const { memberID } = (await etcd.status(at(a))).header;
      await env.stop(b);
      await until(async () => (await etcd.status(at(a))).leader === 0n);
      const { raftIndex } = await etcd.status(at(a));
      const fresh = clientWith(() => logins);
      expect(await fresh.status({ ...at(a), memberID })).toMatchObject({
        header: { memberID },
        leader: 0n,
        raftIndex,
        version: env.version,
      });
      await expect(fresh.members(at(a))).rejects.toMatchObject({ code: expect.stringMatching(/NoLeader/) });
      env.start(b, toVoidedTicket(b, { token: 't' }));
      await until(() => look(fresh, a));
    });

    test('with JWT, the client goes on after each change of users', async () => {
      const key = join(env.folder, 'jwt.key');
      const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      await writeFile(key, privateKey.export({ type: 'sec1', format: 'pem' }));
      const jwt = { extraArgs: { 'auth-token': `jwt,priv-key=${key},sign-method=ES256` } };
      for (const place of [a, b]) await restart(place, jwt);
      await until(() => look(etcd, a));
      await etcd.changeAuthentication(at(a), { kind: 'User', user: 'app' }, true);
      await etcd.writeEntries(at(a), 1);
      await look(etcd, b);
    });

    test('after authentication is off, the client goes on', async () => {
      await etcd.changeAuthentication(at(a), on, false);
      await etcd.changeAuthentication(at(a), user, false);
      await Promise.all([look(etcd, a), look(etcd, b)]);
    });
  });
}
