// What the agent stores, and what it never leaves behind. The snapshots are of real members, and store and member are
// fakes.
import { Readable } from 'node:stream';
import { zstdDecompressSync } from 'node:zlib';
import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { Decrypter, generateHybridIdentity, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { takeSnapshot, type SnapshotTools } from '../../../../src/agent/snapshot/take-snapshot.ts';
import type { AgentAnswer, SnapshotTask } from '../../../../src/agent/protocol/task.ts';
import { EtcdError, StoreError, type EtcdCode } from '../../../../src/errors.ts';
import type { DataHash, EtcdStatus } from '../../../../src/etcd/etcd.ts';
import type { Store } from '../../../../src/stores/store.ts';
import { databaseFile, snapshotChunks } from '../../../support/builders/databases.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import {
  dataObjectName,
  manifestObjectName,
  objectPrefix,
  followerStatus,
  task,
} from '../../../support/builders/snapshot-task.ts';

let store: MemoryStore;
let calls: string[];
let file: Buffer;
let pieces: () => AsyncIterable<Buffer> | Iterable<Buffer>;
/** Of the linearizable read before the stream. */
let revision: bigint;
let member: EtcdStatus;
let hashes: (revision: bigint) => Omit<DataHash, 'revision'>;
let tools: SnapshotTools;

beforeEach(() => {
  store = new MemoryStore();
  calls = [];
  file = databaseFile('3.6');
  pieces = () => snapshotChunks(file);
  revision = 243n;
  member = followerStatus;
  hashes = () => ({ hash: 7, compactRevision: 150n });
  tools = {
    store,
    etcd: {
      async status() {
        calls.push('status');
        return member;
      },
      async hashKV(_, revision) {
        calls.push(`hash ${String(revision)}`);
        return { ...hashes(revision), revision };
      },
    },
    async openSnapshot() {
      calls.push('open');
      return {
        revision,
        pieces: Readable.from(pieces()),
        cancel: () => void calls.push('cancel'),
      };
    },
    now: () => Date.parse('2026-12-18T03:04:05Z'),
    progress: () => undefined,
    stopping: new AbortController().signal,
    connectMs: 0,
    silenceMs: 60_000,
  };
});

const take = (changes: Partial<SnapshotTask> = {}): Promise<AgentAnswer> =>
  takeSnapshot({ ...task, ...changes }, tools).catch(failureAnswer);

/** Nothing that looks like a snapshot is there, and the member is released. */
function expectNothing(): void {
  expect([...store.objects.keys()]).toEqual([]);
  expect(calls.filter((call) => call === 'open')).toHaveLength(calls.filter((call) => call === 'cancel').length);
}

describe('a snapshot', () => {
  test('is what etcd sent, and its manifest says what is inside', async () => {
    const object = { size: expect.any(Number), sha256: expect.stringMatching(/^[0-9a-f]{64}$/) };
    const expected = {
      format: 1,
      snapshot: { name: 'nightly', uid: task.snapshot.uid },
      cluster: task.cluster,
      member: 'etcd-b',
      startTime: task.startTime,
      completionTime: '2026-12-18T03:04:05Z',
      etcdVersion: '3.6.16',
      storageVersion: '3.6.0',
      revision: '243',
      compactRevision: '150',
      hashKV: { hash: 7, revision: '240', compactRevision: '150' },
      contains: ['NoSpace', 'Corrupt', 'Downgrade'],
      database: { size: file.length - 32, sha256: file.subarray(-32).toString('hex') },
      object: { name: dataObjectName, compression: 'Zstd', recipients: [], ...object },
      verified: 'Checksum',
    };
    expect(await take()).toEqual({ ok: true, manifest: expected, manifestName: manifestObjectName });
    expect(JSON.parse(String(store.objects.get(manifestObjectName)))).toEqual(expected);
    expect(zstdDecompressSync(store.objects.get(dataObjectName) ?? Buffer.alloc(0)).equals(file)).toBe(true);
  });

  test('has its manifest last, and releases the member', async () => {
    await take();
    expect(store.changes).toEqual([`write ${dataObjectName}`, `write ${manifestObjectName}`]);
    expect(calls).toEqual(['status', 'hash 240', 'open', 'cancel']);
  });

  test('tells the store the size of the database, for the size of its parts', async () => {
    const write = jest.fn<Store['write']>(store.write.bind(store));
    store.write = write;
    await take();
    expect(write).toHaveBeenCalledWith(dataObjectName, expect.anything(), 573_440);
  });

  test('without compression is the file itself', async () => {
    await take({ compression: 'None', verify: 'None' });
    expect(store.objects.get(dataObjectName.replace('.zst', ''))?.equals(file)).toBe(true);
  });

  test.each([
    ['usual keys', generateX25519Identity],
    ['keys that resist quantum computers', generateHybridIdentity],
  ])('is encrypted for %s', async (_, generate) => {
    const identities = [await generate(), await generate()];
    const recipients = await Promise.all(identities.map((identity) => identityToRecipient(identity)));
    const answer = await take({ recipients, compression: 'None' });
    const object = store.objects.get(`${objectPrefix}20261218T030000Z.db.age`) ?? Buffer.alloc(0);
    for (const identity of identities) {
      const decrypter = new Decrypter();
      decrypter.addIdentity(identity);
      expect(file.equals(await decrypter.decrypt(new Uint8Array(object)))).toBe(true);
    }
    expect(JSON.stringify(answer).length).toBeLessThan(2_000);
    expect(answer).not.toHaveProperty('warning');
  });

  test('gives an answer that the kubelet keeps whole', async () => {
    const long = (size: number) => 'x'.repeat(size);
    const answer = await take({
      snapshot: { ...task.snapshot, name: long(253) },
      cluster: { ...task.cluster, name: long(63), namespace: long(63) },
      destination: { ...task.destination, prefix: long(256) },
    });
    expect(answer.ok).toBe(true);
    expect(JSON.stringify(answer).length).toBeLessThan(4_096);
  });
});

describe('the hash', () => {
  test('is asked for again if a compaction came in between', async () => {
    hashes = (revision) => ({ hash: 8, compactRevision: revision === 243n ? 150n : 100n });
    expect(await take()).toMatchObject({ manifest: { hashKV: { hash: 8, revision: '243', compactRevision: '150' } } });
  });

  const failing = (code: EtcdCode) => () => {
    throw new EtcdError(code, 'connection lost');
  };

  test.each([
    ['another compaction follows', () => ({ hash: 9, compactRevision: 200n }), 'has compacted'],
    ['the revision is compacted', failing('Compacted'), 'has compacted'],
    ['the member does not answer', failing('Unavailable'), 'connection lost'],
    ['the member is too slow', failing('DeadlineExceeded'), 'within 120 s'],
  ])('is absent if %s, and the answer has this cause', async (_, answer, cause) => {
    hashes = answer;
    const words = expect.stringContaining(cause);
    const answered = await take({ verify: 'Restore' });
    expect(answered).toMatchObject({ ok: true, manifest: { revision: '243' }, warning: words });
    expect(answered).not.toHaveProperty('manifest.hashKV');
  });

  test('is asked for once if the member is too slow', async () => {
    hashes = failing('DeadlineExceeded');
    await take();
    expect(calls).toEqual(['status', 'hash 240', 'open', 'cancel']);
  });

  test('of a database without compactions has the compaction 0', async () => {
    file = databaseFile('3.7-new');
    revision = 1n;
    member = { ...followerStatus, header: { ...followerStatus.header, revision } };
    hashes = () => ({ hash: 9, compactRevision: -1n });
    expect(await take()).toMatchObject({ manifest: { hashKV: { compactRevision: '0' }, compactRevision: '0' } });
  });

  test('is absent if it covers writes that the snapshot does not have', async () => {
    file = databaseFile('3.7-new');
    revision = 1n;
    hashes = () => ({ hash: 9, compactRevision: -1n });
    expect(await take()).toMatchObject({ manifest: expect.not.objectContaining({ hashKV: expect.anything() }) });
  });

  test.each(['Checksum', 'Restore'] as const)('is not computed by a member above 64 MiB: %s', async (verify) => {
    member = { ...followerStatus, dbSize: (64n << 20n) + 1n };
    expect(await take({ verify })).toEqual({ ok: true, manifest: expect.anything(), manifestName: manifestObjectName });
    expect(calls).toEqual(['status', 'open', 'cancel']);
  });
});

describe('no snapshot is taken', () => {
  test.each([
    ['HeldByCorrupt', { alarms: [{ type: 'CORRUPT' }] }],
    ['WaitingForDowngrade', { downgradeTo: '3.5' }],
    ['MemberChanged', { isLearner: true }],
    ['MemberChanged', { leader: 0n }],
  ] as const)('%s: %j', async (reason, changes) => {
    member = { ...followerStatus, ...changes };
    expect(await take()).toMatchObject({ ok: false, reason });
    expect(calls).toEqual(['status']);
    expectNothing();
  });

  test('of a corrupt cluster, unless the task says so', async () => {
    member = { ...followerStatus, alarms: [{ type: 'CORRUPT' }] };
    expect(await take({ ignoreAlarms: true })).toMatchObject({ ok: true });
  });

  test('from a member that lacks acknowledged writes', async () => {
    revision = 244n;
    expect(await take()).toMatchObject({ reason: 'MemberChanged', message: expect.stringContaining('before 244') });
    expectNothing();
  });
});

describe('nothing is left when', () => {
  test('the digest is wrong', async () => {
    file = databaseFile('3.6');
    file[file.length - 1000] = 1;
    expect(await take()).toMatchObject({ ok: false, reason: 'DigestMismatch' });
    expectNothing();
  });

  test('etcd ends the stream early, without an error', async () => {
    pieces = () => [...snapshotChunks(file)].slice(0, 5);
    expect(await take()).toMatchObject({ reason: 'SnapshotInterrupted', message: expect.stringContaining('573440') });
    expectNothing();
  });

  test('etcd sends nothing', async () => {
    pieces = () => [];
    expect(await take()).toMatchObject({ reason: 'SnapshotInterrupted' });
    expectNothing();
  });

  test('the member ends', async () => {
    pieces = async function* () {
      yield* [...snapshotChunks(file)].slice(0, 5);
      throw new EtcdError('Unavailable', 'snapshot at 10.0.0.2: Connection dropped');
    };
    expect(await take()).toEqual({
      ok: false,
      reason: 'SnapshotInterrupted',
      message: 'The stream ended: snapshot at 10.0.0.2: Connection dropped.',
    });
    expectNothing();
  });

  test('etcd is silent', async () => {
    tools = { ...tools, silenceMs: 50 };
    pieces = async function* () {
      yield* [...snapshotChunks(file)].slice(0, 5);
      await new Promise(() => undefined);
    };
    expect(await take()).toMatchObject({ reason: 'SnapshotInterrupted', message: 'Etcd sent nothing for 0.05 s.' });
    expectNothing();
  });

  test.each([
    ['StoreRefused', 'Refused'],
    ['StoreUnreachable', 'Unreachable'],
  ] as const)('%s: the store fails in the middle', async (reason, code) => {
    store.write = async (_, body) => {
      if (Symbol.asyncIterator in body) await body[Symbol.asyncIterator]().next();
      throw new StoreError(code, 'AccessDenied: no');
    };
    expect(await take()).toEqual({ ok: false, reason, message: 'The store cannot be used: AccessDenied: no.' });
    expectNothing();
  });

  test('the store returns other data', async () => {
    store.read = async function* () {
      yield Buffer.from('other');
    };
    expect(await take()).toMatchObject({ ok: false, reason: 'DigestMismatch' });
    expectNothing();
  });
});

describe('the next attempt', () => {
  const later = { startTime: '2026-12-18T03:10:00Z' };

  test('finds what an earlier one has finished', async () => {
    const first = await take();
    calls = [];
    expect(await take(later)).toEqual(first);
    expect(calls).toEqual([]);
  });

  test.each([
    { recipients: ['age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p'] },
    { earliestTime: '2026-12-18T03:09:00Z' },
  ])('takes another one if an edit now asks for %j', async (changes) => {
    await take();
    expect(await take({ ...later, ...changes })).toMatchObject({
      manifestName: `${objectPrefix}20261218T031000Z.json`,
    });
    expect([...store.objects.keys()].filter((name) => !name.includes('T031000Z'))).toEqual([]);
  });

  test('removes what an earlier one has left, and nothing of others', async () => {
    const others = ['backups/eu/prod/etcd/nightly_ffffffff_20261218T020000Z.db.zst', `x/${dataObjectName}`];
    for (const name of [dataObjectName, ...others]) store.objects.set(name, Buffer.from('old'));
    store.parts.add(dataObjectName).add(others[0] ?? '');
    expect(await take(later)).toMatchObject({ ok: true });
    expect(store.changes[0]).toBe(`delete ${dataObjectName}`);
    expect([...store.objects.keys()]).toEqual(expect.arrayContaining(others));
    expect([...store.parts]).toEqual([others[0]]);
  });

  test('does not believe a manifest without its data', async () => {
    await take();
    store.objects.delete(dataObjectName);
    expect(await take(later)).toMatchObject({ manifestName: `${objectPrefix}20261218T031000Z.json` });
    expect(store.objects.has(manifestObjectName)).toBe(false);
  });

  test('keeps the data if only the answer to the manifest was lost', async () => {
    const write = store.write.bind(store);
    store.write = async (name, body) => {
      await write(name, body);
      if (name === manifestObjectName) throw new StoreError('Unreachable', 'socket hang up');
    };
    expect(await take()).toMatchObject({ reason: 'StoreUnreachable' });
    expect(await take(later)).toMatchObject({ ok: true, manifestName: manifestObjectName });
  });
});
