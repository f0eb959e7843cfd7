// A whole move from one minor of etcd to another one, under writes, with users.
import { expect, test } from '@jest/globals';
import type { Minor } from '../../../src/etcd/versions.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { withTimeout, MigrationWriters } from '../../support/environments/migration-clients.ts';
import { Migration } from '../../support/environments/migration.ts';

export function moveContract(from: Minor, to: Minor): void {
  test(`from ${from} to ${to}: no acknowledged write is lost, and leases, a lock, passwords and tokens go on`, async () => {
    await using move = await Migration.open({
      from,
      to,
      sizes: [1, 3],
      copyTLS: { client: 'Allow', peer: 'On', requireCertificate: true },
    });
    await move.enableAuth();
    await move.callAsRoot('auth/user/add', { name: 'person', password: 'old' });
    await using writers = new MigrationWriters(move);
    const lease = async () => (await move.callAsRoot('lease/grant', { TTL: 600 })).ID;
    const held = await lease();
    const ended = await lease();
    const { key: lock } = await move.callAsRoot('lock/lock', { name: base64('lock'), lease: held });
    await move.put('ended', { lease: ended });
    await move.startFeeder();
    const base = await move.takeBase();
    // The watch has begun before the snapshot, so this costs nothing.
    await writers.waitForWrites('sources');
    await move.waitForState(({ source }) => BigInt(source?.revision ?? 0) > BigInt(base.origin.revision) + 2n);
    await move.callAsRoot('kv/compaction', { revision: String(BigInt(base.origin.revision) + 2n) });
    await move.restore(base);
    const { source } = await move.follow();
    expect(source).toMatchObject({ hasAuth: true, isPasswordPlain: true, quota: 2 ** 31, alarms: [], fencedFor: [] });

    // The last moment: no look of the feeder has seen these.
    const password = to === '3.4' ? 'old' : 'new';
    if (password === 'new') await move.callAsRoot('auth/user/changepw', { name: 'person', password });
    const { token } = await gateway(move.source, 'auth/authenticate', { name: 'app', password: 'app' });
    const [unused] = await Promise.all([lease(), move.callAsRoot('lease/revoke', { ID: ended })]);
    const revision = await move.fence('first');
    expect(writers.acknowledged.members.size).toBe(0);
    await move.takeOver('first', revision);
    await writers.waitForWrites('members');

    const { member } = move;
    expect(await writers.lostWritesAt(member)).toEqual([]);
    const { leases } = await move.callAsRoot('lease/leases', {}, member);
    expect(new Set(leases.map(({ ID }: { ID: string }) => ID))).toEqual(new Set([held, unused]));
    expect((await move.callAsRoot('kv/range', { key: lock }, member)).kvs).toMatchObject([{ lease: held }]);
    await gateway(member, 'auth/authenticate', { name: 'person', password });
    expect((await move.callAsRoot('auth/role/list', {}, member)).roles).toEqual(['app', 'root']);
    // After this answer, a client logs in again.
    await expect(withTimeout(gateway(member, 'kv/range', { key: base64('app/1') }, token), 5_000)).rejects.toThrow(
      'invalid auth token',
    );
    expect((await move.callAsRoot('cluster/member/list', {}, member)).members).toHaveLength(3);
    await expect(move.put('late')).rejects.toThrow('corrupt cluster');
  }, 180_000);
}
