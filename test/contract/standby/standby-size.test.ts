/**
 * The feeder between real members, with data that is large enough to change what it does.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.6
 */
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { memberReturnMs } from '../../../src/agent/history/follow/backlog-guard.ts';
import { MemberCall } from '../../../src/etcd/call.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { KV } from '../../../src/etcd/gen/rpc_pb.ts';
import { metricSamples } from '../../../src/values/prometheus.ts';
import type { MemberSite } from '../../support/environments/etcd.ts';
import { freeze } from '../../support/environments/freeze.ts';
import { base64 } from '../../support/environments/gateway.ts';
import { isWatch, startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { startServiceProxy } from '../../support/environments/migration-clients.ts';
import { Migration } from '../../support/environments/migration.ts';
import { startStandaloneEtcd } from '../../support/environments/restores.ts';

const oneMiB = 'x'.repeat(2 ** 20);
const halfMiB = oneMiB.slice(2 ** 19);

/**
 * Writes keys with this prefix over gRPC, which is much faster than the JSON gateway. By default, they make the source
 * large.
 */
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
  const { copy } = await move.waitForState(
    (state) => state.source?.findings?.length === 0 && state.copy?.compared !== undefined,
  );
  const { compared, leaderCheck = '' } = copy ?? {};
  move.copy = { ...move.copy, leaderCheck, ...(compared && { compared }) };
}

test('the only member of a large source is compared once, unless it could have been restored', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await fill(move, 'first');
  await move.begin();
  await finishChecks(move);
  await move.put('later');
  await move.follow();
  await move.startFeeder();
  expect((await move.follow()).copy?.compared).toEqual(move.copy.compared);
  await move.fence('first');
  await move.takeBack('first');
  expect(await callsOf(move.source, 'HashKV')).toBe(0);

  await move.endFeeder();
  await move.env.stop(move.source);
  await move.env.wipe(move.source);
  move.startSource(move.source);
  await move.until(() => fill(move, 'other', 67));
  await move.startFeeder();
  await move.order({ kind: 'Follow', copy: move.copy });
  const state = await move.waitForState(({ halt, copy }) => (halt ?? copy?.compared) !== undefined);
  expect(state).toMatchObject({ halt: { cause: 'OtherHistory' }, copy: { leaderCheck: '' } });
});

/** The HashKV and Compact calls that all members of the source have got. */
async function stallingCalls({ sources }: Migration): Promise<number> {
  const counts = await Promise.all(sources.flatMap((at) => [callsOf(at, 'HashKV'), callsOf(at, 'Compact')]));
  return counts.reduce((sum, count) => sum + count);
}

const markedValue = 'the value that gets damaged';

/** Makes the source large, with a value for `flipBit` in its last page. */
async function fillAndMark(move: Migration): Promise<void> {
  await fill(move, 'marked', 1, Buffer.from(markedValue));
  await fill(move, 'first');
}

/**
 * Flips a bit of the marked value in the database file. A running member has that file mapped, and serves the change.
 */
async function flipBit({ env }: Migration, { name }: MemberSite): Promise<void> {
  const path = join(env.folder, name, 'member/snap/db');
  const bytes = await readFile(path);
  expect(bytes.includes(markedValue)).toBe(true);
  await using file = await open(path, 'r+');
  for (let at = bytes.indexOf(markedValue); at >= 0; at = bytes.indexOf(markedValue, at + 1))
    await file.write(Buffer.of(bytes.readUInt8(at) ^ 1), 0, 1, at);
}

/** Orders a fence without waiting for the checks, and resolves to the state once it stands or has failed. */
const fenceAtOnce = (move: Migration) =>
  move.until(async () => {
    const state = await move.order({ kind: 'Fence', ...move.switchOrderFields('first'), clusterID: 'c0ffee' });
    return (state.switch?.phase !== 'Fencing' || state.source?.fencedFor.length === 1) && state;
  });

test.each([
  ['the only member', 1, 'OtherHistory'],
  ['the last member', 3, 'CopyDiffers'],
] as const)('a flipped bit in %s of a large standby is found before the fence', async (_, size, cause) => {
  await using move = await Migration.open({ from: '3.6', sizes: [1, size] });
  await fillAndMark(move);
  await move.begin();
  await flipBit(move, move.members.at(-1) ?? move.member);
  await move.startFeeder();
  expect(await fenceAtOnce(move)).toMatchObject({ switch: { phase: 'Failed' }, halt: { cause } });
  await move.put('not fenced');
  expect(await stallingCalls(move)).toBe(0);
});

test.each([false, true])(
  'a member that differs from a large snapshot starts over (compacted: %s)',
  async (compacts) => {
    await using move = await Migration.open({ from: '3.6' });
    await fillAndMark(move);
    const { revision } = (await move.put('first-0')).header;
    if (compacts) await move.callAsRoot('kv/compaction', { revision, physical: true });
    await move.startFeeder();
    const base = await move.takeBase();
    await move.restore(base);
    await flipBit(move, move.member);
    await move.order({ kind: 'Follow', copy: move.copy });
    const state = await move.waitForState(({ halt, copy }) => (halt ?? copy?.revision) !== undefined);
    expect(state.halt?.cause).toBe('CopyDiffers');
    await move.restore(await move.takeBase({ instead: base.id, origin: base.origin }));
    await move.follow();
    expect(await callsOf(move.source, 'HashKV')).toBe(0);
  },
);

test('the hash of the snapshot does not replace the comparison with the live source', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await fillAndMark(move);
  await move.startFeeder();
  await move.restore(await move.takeBase());
  await flipBit(move, move.source);
  expect(await fenceAtOnce(move)).toMatchObject({ switch: { phase: 'Failed' }, halt: { cause: 'OtherHistory' } });
  await expect(move.put('not fenced')).resolves.toBeDefined();
});

test('a damaged leader of a large source is named, and no member is hashed', async () => {
  await using move = await Migration.open({ from: '3.6', sizes: [3, 1] });
  await fillAndMark(move);
  await move.startFeeder();
  await move.restore(await move.takeBase());
  const statuses = await Promise.all(move.sources.map((at) => move.env.etcd.status(at)));
  const at = statuses.findIndex(({ leader, header }) => leader === header.memberID);
  const leader = move.sources[at] ?? move.source;
  await flipBit(move, leader);
  await move.order({ kind: 'Follow', copy: move.copy });
  const state = await move.waitForState(({ source, copy }) => (source?.findings?.[0] ?? copy?.compared) !== undefined);
  const message = expect.stringContaining(statuses[at]?.leader?.toString(16) ?? 'no leader');
  expect(state.source?.findings).toEqual([{ cause: 'MembersDiffer', message }]);
  expect(state.copy?.compared).toBeUndefined();
  expect(await stallingCalls(move)).toBe(0);
  await move.env.stop(leader);
  await finishChecks(move);
});

test('a damaged member of a large source is also named if the standby has its snapshot', async () => {
  await using move = await Migration.open({ from: '3.6', sizes: [3, 1] });
  await fillAndMark(move);
  await flipBit(move, move.source);
  move.sourceSettings = { urls: move.sourceSettings.urls.slice(0, 1) };
  await move.startFeeder();
  await move.restore(await move.takeBase());
  await move.waitForState(({ answering }) => answering?.length === 3);
  await move.order({ kind: 'Follow', copy: move.copy });
  const { source } = await move.waitForState((state) => state.source?.findings?.[0]?.cause === 'MembersDiffer');
  const named = source?.members.filter(({ id }) => source.findings?.[0]?.message.includes(id));
  expect(named?.map(({ name }) => name)).toEqual([move.source.name]);
});

/** A source of three members that advertise only a proxy each. The feeder cannot connect to those in `hidden`. */
async function behindProxies() {
  const stack = new AsyncDisposableStack();
  const move = stack.use(await Migration.open({ from: '3.6', sizes: [3, 1] }));
  const { env, sources } = move;
  const hidden = new Set<MemberSite>();
  const urls = [];
  await Promise.all(sources.map((at) => env.stop(at)));
  for (const at of sources) {
    const { host } = env.place(`${at.name}-proxy`);
    const admits = () => !hidden.has(at);
    const { url } = stack.use(await startServiceProxy(host, () => [at], admits));
    const args = [
      `--name=${at.name}`,
      `--data-dir=${join(env.folder, at.name)}`,
      `--listen-peer-urls=${at.peerURL}`,
      `--listen-client-urls=http://${at.host}:2379`,
      `--advertise-client-urls=${url}`,
      // The tests choose the leader, even on a busy machine.
      '--election-timeout=3000',
    ];
    stack.use(await startStandaloneEtcd('3.6', { args, variables: {} }, at.host));
    urls.push(url);
  }
  for (const at of sources) await move.until(() => move.put('first', {}, at));
  move.sourceSettings = { urls };
  return { move, hidden, last: sources[2] ?? move.source, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/** Makes this member the leader of the source. */
const elect = (move: Migration, target: MemberSite) =>
  move.until(async () => {
    const { etcd } = move.env;
    const { header, leader } = await etcd.status(target);
    if (leader === header.memberID) return true;
    await Promise.any(move.sources.map((at) => etcd.moveLeader(at, header.memberID)));
    return false;
  });

/** Waits until the feeder either allows a cutover or reports this finding, and resolves to its findings. */
async function findingsOnceDecided(move: Migration, cause: string) {
  await move.nextSourceState();
  const { source } = await move.waitForState(({ source, copy }) =>
    source?.findings?.length === 0 ? copy?.compared !== undefined : source?.findings?.[0]?.cause === cause,
  );
  return source?.findings;
}

test('the hash of a follower does not count for a leader that returns with a large database', async () => {
  await using source = await behindProxies();
  const { move, hidden, last } = source;
  await elect(move, last);
  hidden.add(last);
  await move.startFeeder();
  await move.restore(await move.takeBase());
  await move.order({ kind: 'Follow', copy: move.copy });
  await move.waitForState(({ copy }) => copy?.revision !== undefined);
  await fillAndMark(move);
  const { header } = await move.put('last');
  await move.waitForState(({ copy }) => copy?.revision === header.revision);
  await flipBit(move, last);
  hidden.clear();
  expect(await findingsOnceDecided(move, 'MembersDiffer')).toMatchObject([{ cause: 'MembersDiffer' }]);
});

test('a new leader that the pages have left out is reported while unreachable, and then compared', async () => {
  await using source = await behindProxies();
  const { move, hidden, last } = source;
  await fillAndMark(move);
  // The file stays large, and the pages are quick.
  await move.callAsRoot('kv/txn', { success: [deleteOf('first-', 'first.')] });
  await elect(move, move.source);
  hidden.add(last);
  await move.begin();
  await finishChecks(move);
  await elect(move, move.sources[1] ?? last);
  await move.nextSourceState();
  expect((await move.state()).copy?.compared).toEqual(move.copy.compared);
  await elect(move, last);
  expect(await findingsOnceDecided(move, 'CheckFailed')).toMatchObject([{ cause: 'CheckFailed' }]);
  hidden.clear();
  await finishChecks(move);
  await move.takeOver('first', await move.fence('first'));
  expect(await stallingCalls(move)).toBe(0);
});

test('a new leader with other data is not fenced, even right after its election', async () => {
  await using move = await Migration.open({ from: '3.6', sizes: [3, 1] });
  const last = move.sources[2] ?? move.source;
  await fill(move, 'marked', 1, Buffer.from(markedValue));
  // Too much for a hash behind the fence, and too little for pages.
  await fill(move, 'first', 17);
  await elect(move, move.source);
  await move.begin();
  await finishChecks(move);
  await flipBit(move, last);
  await elect(move, last);
  expect(await fenceAtOnce(move)).toMatchObject({ switch: { phase: 'Failed' }, halt: { cause: 'OtherHistory' } });
  await expect(move.put('not fenced')).resolves.toBeDefined();
});

test('a large source with users is compared across versions, under writes and compactions', async () => {
  await using move = await Migration.open({ from: '3.4', to: '3.6', copyTLS: { client: 'Allow' } });
  await fill(move, 'first');
  await move.enableAuth();
  await move.startFeeder();
  await move.restore(await move.takeBase());
  await move.order({ kind: 'Follow', copy: move.copy });
  let writes = 0;
  let compacted: string | undefined;
  const state = await move.until(async () => {
    writes += 1;
    await move.put(`first-${writes % 66}-new`);
    const now = await move.state();
    const revision = now.copy?.revision;
    if (revision !== compacted && revision !== undefined) await move.callAsRoot('kv/compaction', { revision });
    compacted = revision;
    return (now.halt ?? now.copy?.compared) !== undefined && now;
  });
  expect([state.halt, await callsOf(move.source, 'HashKV')]).toEqual([undefined, 0]);
  await move.follow();
  await move.takeOver('first', await move.fence('first'));
});

test('a backlog beyond the limits starts the standby over, and as many writes during its restore do not', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await move.begin();
  await move.endFeeder();
  await fill(move, 'missed', 70);
  await move.startFeeder();
  await move.order({ kind: 'Follow', copy: move.copy });
  const state = await move.waitForState(({ halt, copy }) => (halt ?? copy?.completeTime) !== undefined);
  expect(state.halt?.cause).toBe('Backlog');
  const base = await move.takeBase({ instead: move.copy.base, origin: move.copy.origin });
  await fill(move, 'missed', 70);
  await move.restore(base);
  expect((await move.follow()).copy?.revision).toBe('141');
});

test.each(['restarts', 'only loses the connection'])(
  'a catch-up goes on once a member serves that %s',
  async (fault) => {
    await using move = await Migration.open({ from: '3.6' });
    await fill(move, 'first', 17);
    await move.begin();
    await move.endFeeder();
    const { header } = await move.put('missed');
    const held = Promise.withResolvers<() => void>();
    let watches = 0;
    using proxy = await startGrpcProxy(move.source.host, (stream, headers) => {
      // The watch that only asks for the cluster ID needs no leader.
      if (!isWatch(headers) || !('hasleader' in headers) || ++watches > 1) return false;
      held.resolve(() => stream.session?.destroy());
      return true;
    });
    move.sourceSettings = { urls: [proxy.url] };
    await move.startFeeder();
    await move.order({ kind: 'Follow', copy: move.copy });
    const cut = await held.promise;
    const cutAt = performance.now();
    await (fault === 'restarts' ? move.killLeader() : cut());
    await move.until(async () => expect((await move.state()).copy?.revision).toBe(header.revision));
    expect(performance.now() - cutAt).toBeLessThan(memberReturnMs);
  },
);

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
