/**
 * The feeder between real members, with data that is large enough to change what it does.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.6
 */
import { create, toBinary } from '@bufbuild/protobuf';
import { expect, test } from '@jest/globals';
import { HashComparer } from '../../../src/agent/standby/comparer.ts';
import { hashAtRevision } from '../../../src/agent/standby/hash.ts';
import { LeaderHashes } from '../../../src/agent/standby/leader-hashes.ts';
import { SourceClient } from '../../../src/agent/standby/source-client.ts';
import { Mutex } from '../../../src/agent/waiting.ts';
import { MemberCall } from '../../../src/etcd/call.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { HashKVResponseSchema, KV } from '../../../src/etcd/gen/rpc_pb.ts';
import { metricSamples } from '../../../src/values/prometheus.ts';
import type { MemberSite } from '../../support/environments/etcd.ts';
import { freeze } from '../../support/environments/freeze.ts';
import { base64 } from '../../support/environments/gateway.ts';
import { startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { Migration } from '../../support/environments/migration.ts';

const oneMiB = 'x'.repeat(2 ** 20);
const halfMiB = oneMiB.slice(2 ** 19);

/** Writes keys with this prefix over gRPC, which is much faster than the JSON gateway. By default, they make the source large. */
async function fill({ source }: Migration, prefix: string, count = 66, value = Buffer.from(oneMiB)): Promise<void> {
  const connection = new EtcdConnection(source, undefined);
  using _ = { [Symbol.dispose]: () => connection.client.close() };
  const call = new MemberCall(source, connection, Date.now() + 120_000);
  for (let n = 0; n < count; n += 1)
    await call.sendUnary(KV.method.txn, { success: [{ requestPut: { key: Buffer.from(`${prefix}-${n}`), value } }] });
}

const deleteOf = (key: string, end: string) => ({ request_delete_range: { key: base64(key), range_end: base64(end) } });

/** Each deletes 22 keys of 512 KiB below `key/` in one revision. */
const largeDeletes = {
  'a whole range': [deleteOf('key/', 'key0')],
  'keys around another one': [deleteOf('key/a', 'key/b'), deleteOf('key/c', 'key/d')],
};

test.each([
  ['3.6', 'keys around another one', undefined],
  ['3.4', 'keys around another one', 'RevisionTooLarge'],
  ['3.4', 'a whole range', undefined],
] as const)('a member with etcd %s can restart after a large delete of %s', async (from, what, cause) => {
  await using move = await Migration.open({ from, copyTLS: { peer: 'On' } });
  await fill(move, `key/a${halfMiB}`, 11, Buffer.alloc(0));
  await fill(move, 'key/b', 1, Buffer.alloc(0));
  await fill(move, `key/c${halfMiB}`, 11, Buffer.alloc(0));
  await move.begin();
  const { header } = await move.callAsRoot('kv/txn', { success: largeDeletes[what] });
  const state = await move.waitForState(({ halt, copy }) => halt !== undefined || copy?.revision === header.revision);
  expect(state.halt?.cause).toBe(cause);
  await move.killMembers(move.member);
  await move.until(() => move.callAsRoot('maintenance/status', {}, move.member));
});

/** How many calls of this gRPC method a member has got since its start. */
async function callsOf({ host }: MemberSite, method: string): Promise<number> {
  const page = await (await fetch(`http://${host}:2379/metrics`)).text();
  return (
    metricSamples(page, 'grpc_server_started_total').find(({ labels }) => labels['grpc_method'] === method)?.value ?? 0
  );
}

/** Waits for all checks, and keeps their result for the next feeder, as the operator does. */
async function finishChecks(move: Migration): Promise<void> {
  const { copy } = await move.waitForState(({ source }) => source?.findings?.length === 0);
  const { compared, leaderCheck = '' } = copy ?? {};
  move.copy = { ...move.copy, leaderCheck, ...(compared && { compared }) };
}

test('the only member of a large source is hashed once, unless it could have been restored', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await fill(move, 'first');
  await move.begin();
  await finishChecks(move);
  await move.startFeeder();
  await move.follow();
  await move.fence('first');
  await move.takeBack('first');
  expect(await callsOf(move.source, 'HashKV')).toBe(1);

  await move.endFeeder();
  await move.env.stop(move.source);
  await move.env.wipe(move.source);
  move.startSource(move.source);
  await move.until(() => fill(move, 'other'));
  await move.startFeeder();
  await move.order({ kind: 'Follow', copy: move.copy });
  const state = await move.waitForState(({ halt, copy }) => (halt ?? copy?.compared) !== undefined);
  expect(state).toMatchObject({ halt: { cause: 'OtherHistory' }, copy: { leaderCheck: '' } });
});

test('the leader of a large source is hashed once', async () => {
  await using move = await Migration.open({ from: '3.6', sizes: [3, 1] });
  await fill(move, 'first');
  await move.begin();
  await finishChecks(move);
  const hashes = () => Promise.all(move.sources.map((at) => callsOf(at, 'HashKV')));
  const before = await hashes();
  await move.startFeeder();
  await move.follow();
  await finishChecks(move);
  const statuses = await Promise.all(move.sources.map((at) => move.env.etcd.status(at)));
  expect(before).not.toContain(0);
  expect((await hashes()).map((count, at) => count === before[at])).toEqual(
    statuses.map(({ leader, header }) => leader === header.memberID),
  );
});

test('a large leader is hashed again before a difference halts the standby', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await fill(move, 'first');
  using direct = await new SourceClient(move.sourceSettings, move.env.folder).connect();
  const revision = await direct.call().linearizableRead();
  const right = await hashAtRevision(direct, revision);
  const wrong = toBinary(HashKVResponseSchema, create(HashKVResponseSchema, { ...right, hash: 1 }));
  let hashes = 0;
  using proxy = await startGrpcProxy(move.source.host, (stream, headers) => {
    if (headers[':path']?.endsWith('/HashKV') !== true || ++hashes > 1) return false;
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.end(Buffer.from([0, 0, 0, 0, wrong.length, ...wrong]));
    return true;
  });
  const members = { revision, hashes: () => Promise.resolve([right]), apply: () => Promise.resolve() };
  const leaderHashes = new LeaderHashes(move.copy, new AbortController().signal);
  const source = new SourceClient({ urls: [proxy.url] }, move.env.folder);
  const comparer = new HashComparer({ members, leaderHashes, comparedBefore: undefined }, source, new Mutex());
  await expect(comparer.compare()).resolves.toBeUndefined();
  expect([comparer.compared?.revision, hashes]).toEqual([String(revision), 2]);
});

test('the first feeder takes one snapshot, and knows the leases in it', async () => {
  await using move = await Migration.open({ from: '3.6' });
  for (const ID of [1, 2]) await move.callAsRoot('lease/grant', { ID, TTL: 600 });
  await move.startFeeder();
  const base = await move.takeBase();
  await move.callAsRoot('lease/revoke', { ID: 1 });
  await move.restore(base);
  await move.follow();
  await move.takeOver('first', await move.fence('first'));
  expect([await callsOf(move.source, 'Snapshot'), await callsOf(move.member, 'Snapshot')]).toEqual([1, 0]);
  expect((await move.callAsRoot('lease/leases', {}, move.member)).leases).toEqual([{ ID: '2' }]);
});

test('a source or a feeder that answers too late is told from one that is not there', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await move.env.freeze(move.source);
  await move.startFeeder();
  expect((await move.waitForState(({ trouble }) => trouble !== undefined)).trouble?.cause).toBe('SourceBusy');
  await move.env.stop(move.source);
  await move.waitForState(({ trouble }) => trouble?.cause === 'SourceUnreachable');
  await freeze(move.pid);
  await expect(move.state()).rejects.toMatchObject({ code: 'DeadlineExceeded' });
  await move.endFeeder();
  await expect(move.state()).rejects.toMatchObject({ code: 'Unavailable' });
});

test('a burst of leases right before the fence arrives', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await move.begin();
  const ids = Array.from({ length: 600 }, (_, n) => n + 1);
  await freeze(move.pid);
  await Promise.all(ids.map((ID) => move.callAsRoot('lease/grant', { ID, TTL: 600 })));
  process.kill(move.pid, 'SIGCONT');
  await move.takeOver('first', await move.fence('first'));
  expect((await move.callAsRoot('lease/leases', {}, move.member)).leases).toHaveLength(ids.length);
});
