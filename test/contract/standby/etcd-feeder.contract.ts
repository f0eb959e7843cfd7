// The agent leads a restored member through the protocol that members speak among themselves. A new minor of etcd must
// pass this.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { Metadata } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readClientIdentity, writeTemporaryIdentity } from '../../../src/agent/identity.ts';
import { ReplayEtcd } from '../../../src/agent/replay/replay-etcd.ts';
import { createEtcd } from '../../../src/etcd/client.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { KV } from '../../../src/etcd/gen/rpc_pb.ts';
import { InternalRaftRequestSchema } from '../../../src/etcd/gen/stream_pb.ts';
import { replayPrepareCommand, replayCommand } from '../../../src/etcd/replay.ts';
import { isolatedServerName, restorePaths } from '../../../src/etcd/restore.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { unaryCall } from '../../../src/etcd/wire.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { freeze } from '../../support/environments/freeze.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { runTool, startStandaloneEtcd } from '../../support/environments/restores.ts';

const entry = (request: MessageInitShape<typeof InternalRaftRequestSchema>): Uint8Array =>
  toBinary(InternalRaftRequestSchema, create(InternalRaftRequestSchema, request));

const put = (key: string, value = key, lease = 0n): Uint8Array =>
  entry({ txn: { success: [{ requestPut: { key: Buffer.from(key), value: Buffer.from(value), lease } }] } });

const MiB = 2 ** 20;

export function feederContract(minor: Minor): void {
  describe(`the feeder, ${minor}`, () => {
    let env: RealTestEnv;
    let source: MemberSite;
    let snapshot: Buffer;

    beforeAll(async () => {
      env = await realEtcd(minor);
      source = env.place('source');
      env.start(source, { state: 'new', members: [source], token: 'source' });
      await until(() => env.write(source, 'first'));
      const stream = await snapshotOpener()(source);
      snapshot = await buffer(stream.pieces);
      stream.cancel();
    });
    afterAll(() => env.close());

    async function until(works: () => Promise<unknown>): Promise<void> {
      const fails = () =>
        works().then(
          (result) => result === false,
          () => true,
        );
      while (await fails()) await env.tick();
    }

    /** The snapshot has revision 2. */
    async function restored(name: string) {
      const { host } = env.place(name);
      const folder = join(env.folder, `restore-${name}`);
      const copy = join(env.folder, `copy-${name}`);
      for (const own of [folder, copy]) await mkdir(own);
      await writeFile(restorePaths(folder).snapshot, snapshot);
      await writeTemporaryIdentity(copy, isolatedServerName);
      await runTool(minor, replayPrepareCommand({ version: env.version, folder, copy }), host);
      const tools = { host, stopping: new AbortController().signal, patienceMs: 60_000, silenceMs: 20_000 };
      return {
        folder,
        at: { host, serverName: isolatedServerName, tls: copy },
        start: () => startStandaloneEtcd(minor, replayCommand({ copy }), host),
        open: () => ReplayEtcd.open(copy, 0, tools),
      };
    }

    test('the same transactions and compactions give the same revision and hash', async () => {
      const member = await restored('same');
      await using _ = await member.start();
      using copy = await member.open();
      expect(copy.revision).toBe(2n);
      const keys = Array.from({ length: 50 }, (_, n) => `key-${n % 20}`);
      for (const key of keys) await gateway(source, 'kv/put', { key: base64(key), value: base64(key) });
      await env.compact(source, 30n);
      await copy.apply([...keys.map((key) => put(key)), entry({ compaction: { revision: 30n } })], 52n);
      expect(await copy.hash(52n)).toEqual(await env.etcd.hashKV(source, 52n));
      await copy.saveSnapshot(join(member.folder, 'saved.db'));
    });

    test('a client cannot write, and a lease does not end', async () => {
      const member = await restored('still');
      await using _ = await member.start();
      using copy = await member.open();
      await copy.apply([entry({ leaseGrant: { ID: 7n, TTL: 1n } }), put('leased', 'x', 7n)], 3n);
      const { client } = new EtcdConnection(member.at, await readClientIdentity(member.at.tls));
      // The key looks like the proposal with which a member publishes its name. The deadline is longer than the lease.
      const request = { key: Buffer.from('/0/members/1/attributes'), rangeEnd: Buffer.from([0]) };
      const options = { deadline: Date.now() + 4_000, metadata: new Metadata() };
      await expect(unaryCall(client, KV.method.deleteRange, request, options)).rejects.toThrow(/deadline|timed out/i);
      client.close();
      await copy.apply([put('next')], 4n);
    });

    test('an entry that fails without a word is noticed', async () => {
      const member = await restored('silent');
      await using _ = await member.start();
      using copy = await member.open();
      await expect(copy.apply([put('leased', 'x', 8n)], 3n)).rejects.toMatchObject({ reason: 'VerificationFailed' });
    });

    test('no entry is lost or doubled when the member is killed, or the feeder is replaced', async () => {
      const member = await restored('killed');
      const first = await member.start();
      {
        using copy = await member.open();
        await copy.apply([put('a')], 3n);
        await freeze(first.pid);
        const applied = copy.apply([put('b'), put('c')], 5n);
        await first[Symbol.asyncDispose]();
        await using _ = await member.start();
        await applied;
      }
      await using _ = await member.start();
      const etcd = createEtcd({ findIdentity: readClientIdentity });
      (await member.open())[Symbol.dispose]();
      await until(async () => (await etcd.status(member.at)).leader === 0n);
      etcd.close();
      using copy = await member.open();
      expect(copy.revision).toBe(5n);
      await copy.apply([put('d')], 6n);
    });

    test('with authentication, the feeder is root', async () => {
      const member = await restored('users');
      await using _ = await member.start();
      using copy = await member.open();
      const root = [{ authUserAdd: { name: 'root', password: 'x' } }, { authRoleAdd: { name: 'root' } }];
      const enable = [{ authUserGrantRole: { user: 'root', role: 'root' } }, { authEnable: {} }];
      await copy.apply([...[...root, ...enable].map(entry), put('a')], 3n);
      await copy.hash(3n);
    });

    test('old values do not count for the quota, the keys do, and an emptied copy gives its room back', async () => {
      const member = await restored('quota');
      await using _ = await member.start();
      using copy = await member.open();
      // Etcd counts its pages when it commits, which a snapshot makes it do.
      async function countPages(revision: bigint): Promise<void> {
        await copy.saveSnapshot(join(member.folder, `${revision}.db`));
        await copy.apply([], revision);
      }
      const large = (keyOf: (n: number) => string) =>
        Array.from({ length: 8 }, (_, n) => put(keyOf(n), 'x'.repeat(MiB)));
      await copy.apply([...large(() => 'one'), entry({ compaction: { revision: 10n } })], 10n);
      await countPages(10n);
      await copy.enforceSizeLimit(4 * MiB, 4 * MiB);
      await copy.apply(large(String), 18n);
      await countPages(18n);
      await expect(copy.enforceSizeLimit(4 * MiB, 4 * MiB)).rejects.toMatchObject({ reason: 'VolumeTooSmall' });
      await copy.freeDiskSpace();
      await copy.enforceSizeLimit(MiB, MiB);
    });
  });
}
