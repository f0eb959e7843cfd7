// What an agent downloads for a restore, what it refuses, and what it never touches. The store is a fake, and the
// volume a folder.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { DatabaseReader } from '../../../../src/agent/formats/database-reader.ts';
import { fetchSnapshot, type FetchTools } from '../../../../src/agent/fetch-snapshot.ts';
import { finishRestore } from '../../../../src/agent/restore/finish-restore.ts';
import { compressAndEncrypt } from '../../../../src/agent/snapshot/transfer.ts';
import type { AgentAnswer, FetchTask, SnapshotManifest } from '../../../../src/agent/protocol/task.ts';
import { StoreError } from '../../../../src/errors.ts';
import { databaseFile, databaseOf, snapshotChunks } from '../../../support/builders/databases.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import { withFaults, writeAndReadOnly } from '../../../support/fakes/store-faults.ts';
import { restoredLog } from '../../../support/builders/wal.ts';

const database = databaseFile('3.6');
const folderInStore = 'backups/prod/etcd/';
const newestName = `${folderInStore}nightly_1a2b3c4d_20261218T030000Z`;

let volume: string;
let store: MemoryStore;
let tools: FetchTools;
let task: FetchTask;
let identity: string;

beforeEach(async () => {
  volume = await mkdtemp(join(tmpdir(), 'restore-'));
  store = new MemoryStore();
  identity = await generateX25519Identity();
  const identities = join(volume, 'identities');
  await mkdir(identities);
  await writeFile(join(identities, 'key'), identity);
  tools = {
    store,
    identities,
    progress: () => undefined,
    stopping: new AbortController().signal,
  };
  task = {
    kind: 'Fetch',
    destination: { type: 'S3', prefix: 'backups', s3: { bucket: 'snapshots', pathStyle: false } },
    manifest: `${newestName}.json`,
    version: '3.6.16',
    quota: 1 << 30,
    acceptsAuth: false,
    folder: join(volume, 'restore-t'),
    dataDir: join(volume, 'data'),
  };
});

afterEach(() => rm(volume, { recursive: true }));

type Packing = Pick<SnapshotManifest['object'], 'compression' | 'recipients'>;

async function add(
  name: string,
  changes: Partial<SnapshotManifest> = {},
  packing: Packing = { compression: 'Zstd', recipients: [] },
): Promise<SnapshotManifest> {
  const pieces: Uint8Array[] = [];
  const source = async function* () {
    yield* snapshotChunks(database);
  };
  for await (const piece of compressAndEncrypt(source(), packing)) pieces.push(piece);
  const object = Buffer.concat(pieces);
  const dataName = `${name}.db`;
  store.objects.set(dataName, object);
  const manifest: SnapshotManifest = {
    format: 1,
    snapshot: { name: 'nightly', uid: '1a2b3c4d-0000' },
    cluster: { namespace: 'prod', name: 'etcd', id: 'cafe' },
    member: 'etcd-b',
    startTime: '2026-12-18T03:00:00Z',
    completionTime: '2026-12-18T03:00:09Z',
    etcdVersion: '3.6.16',
    storageVersion: '3.6.0',
    revision: '243',
    compactRevision: '150',
    contains: [],
    database: { size: database.length - 32, sha256: database.subarray(-32).toString('hex') },
    object: {
      name: dataName,
      size: object.length,
      sha256: createHash('sha256').update(object).digest('hex'),
      ...packing,
    },
    verified: 'Checksum',
    ...changes,
  };
  store.objects.set(`${name}.json`, Buffer.from(JSON.stringify(manifest)));
  return manifest;
}

const download = (changes: Partial<FetchTask> = {}): Promise<AgentAnswer> =>
  fetchSnapshot({ ...task, ...changes }, tools).catch(failureAnswer);

const downloaded = (): Promise<Buffer> => readFile(join(task.folder, 'snapshot.db'));

/** What etcd's own tool leaves. */
async function restoreData(): Promise<void> {
  for (const folder of ['wal', 'snap']) await mkdir(join(task.folder, 'data/member', folder), { recursive: true });
  await writeFile(join(task.folder, 'data/member/wal/0.wal'), restoredLog());
  await writeFile(join(task.folder, 'data/member/snap/db'), databaseOf('3.6'));
}

describe('the download', () => {
  test('reports its bytes', async () => {
    const { size } = (await add(newestName)).object;
    const lines: object[] = [];
    await fetchSnapshot(task, { ...tools, progress: (line) => lines.push(line) });
    expect(lines.at(-1)).toEqual({ done: size, total: size, unit: 'Bytes' });
  });

  test.each([
    ['None', false],
    ['Zstd', false],
    ['None', true],
    ['Zstd', true],
  ] as const)('is the file that etcd sent: compression %s, encrypted %s', async (compression, isEncrypted) => {
    const recipients = isEncrypted ? [await identityToRecipient(identity)] : [];
    const manifest = await add(newestName, {}, { compression, recipients });
    expect(await download()).toEqual({ ok: true, manifest, manifestName: task.manifest });
    expect((await downloaded()).equals(database)).toBe(true);
  });

  test('begins again after a Pod that was killed at any point', async () => {
    await add(newestName);
    await download();
    await writeFile(join(task.folder, 'snapshot.db'), 'half');
    await restoreData();
    expect(await download()).toMatchObject({ ok: true });
    expect((await readdir(task.folder)).sort()).toEqual(['manifest.json', 'snapshot.db']);
    expect((await downloaded()).equals(database)).toBe(true);
  });

  test('finds the data beside its manifest, also in another place', async () => {
    await add(newestName);
    for (const [name, object] of store.objects) store.objects.set(name.replace('backups/prod', 'copy'), object);
    store.objects.delete(`${newestName}.db`);
    expect(await download({ manifest: task.manifest?.replace('backups/prod', 'copy') ?? '' })).toMatchObject({
      ok: true,
    });
  });

  test('needs the volume', async () => {
    await add(newestName);
    expect(await download({ folder: join(volume, 'absent/restore-t') })).toMatchObject({ ok: false });
  });
});

describe('with credentials that cannot list', () => {
  beforeEach(async () => {
    await add(newestName);
    tools = { ...tools, store: withFaults(store, writeAndReadOnly(store.objects)) };
  });

  test('a snapshot is restored by the name of its manifest', async () => {
    expect(await download()).toMatchObject({ ok: true });
    expect((await downloaded()).equals(database)).toBe(true);
  });

  test.each(['.json', '.db'])('the refusal of %s says that the object is possibly missing', async (ending) => {
    store.objects.delete(`${newestName}${ending}`);
    const message = expect.stringMatching(`does not have it.*${newestName}${ending}`);
    expect(await download()).toMatchObject({ reason: 'StoreRefused', message });
  });

  test('data that is missing is not found, where the store says so', async () => {
    store.objects.delete(`${newestName}.db`);
    tools = { ...tools, store: withFaults(store, { list: 'Refused' }) };
    expect(await download()).toMatchObject({ reason: 'SnapshotNotFound' });
  });

  test('data that was cut short is damaged', async () => {
    store.objects.set(`${newestName}.db`, store.objects.get(`${newestName}.db`)?.subarray(0, 900) ?? Buffer.alloc(0));
    expect(await download()).toMatchObject({ reason: 'SnapshotDamaged' });
  });
});

describe('refused before the download', () => {
  afterEach(async () => expect(await readdir(volume)).toEqual(['identities']));

  test.each([
    ['SnapshotTooNew', { storageVersion: '3.7.0' }, 'Etcd 3.6.16 cannot read the snapshot: etcd 3.7.0 has written it.'],
    ['SnapshotHasAuth', { contains: ['Auth'] }, expect.any(String)],
    [
      'VolumeTooSmall',
      { database: { size: 3 * 2 ** 30, sha256: '' } },
      'The snapshot has 3Gi, and the database quota of the member is 1Gi.',
    ],
    ['SnapshotTooNew', JSON.parse('{"format": 2}'), expect.stringContaining('Upgrade this operator')],
  ] as const)('%s: %j', async (reason, changes, message) => {
    await add(newestName, changes);
    expect(await download()).toMatchObject({ ok: false, reason, message });
  });

  test('a snapshot that does not exist, or lost its data', async () => {
    expect(await download()).toMatchObject({ reason: 'SnapshotNotFound' });
    await add(newestName);
    store.objects.delete(`${newestName}.db`);
    expect(await download()).toMatchObject({ reason: 'SnapshotNotFound' });
  });

  test('a snapshot that was cut short, or whose manifest is damaged', async () => {
    await add(newestName);
    store.objects.set(`${newestName}.db`, Buffer.from('short'));
    expect(await download()).toMatchObject({ reason: 'SnapshotDamaged' });
    store.objects.set(`${newestName}.json`, Buffer.from('{"format'));
    expect(await download()).toMatchObject({ reason: 'SnapshotDamaged' });
  });
});

test('a snapshot of an older minor, or with authentication that is accepted, is restored', async () => {
  await add(newestName, { storageVersion: '3.5.0', contains: ['Auth'] });
  expect(await download({ acceptsAuth: true })).toMatchObject({ ok: true });
});

describe('the member gets no data', () => {
  /** The next container does not begin, and a later Pod does not believe that the restore is done. */
  afterEach(async () => expect(await readdir(task.folder)).not.toContain('manifest.json'));

  test('with the wrong key, no key, or a line that is none', async () => {
    await add(newestName, {}, { compression: 'Zstd', recipients: [await identityToRecipient(identity)] });
    const key = join(tools.identities, 'key');
    await writeFile(key, await generateX25519Identity());
    expect(await download()).toMatchObject({
      reason: 'DecryptionFailed',
      message: expect.stringContaining('No identity'),
    });
    // One character is wrong: the words of the library contain the whole key.
    await writeFile(key, `${identity.slice(0, -1)}${identity.endsWith('Q') ? 'P' : 'Q'}`);
    const answer = await download();
    expect(answer).toMatchObject({ reason: 'DecryptionFailed' });
    expect(JSON.stringify(answer)).not.toContain(identity.slice(20, 40));
    await rm(key);
    expect(await download()).toMatchObject({
      reason: 'DecryptionFailed',
      message: expect.stringContaining('Set `decryptionSecret`'),
    });
  });

  test.each([
    ['None', false],
    ['Zstd', false],
    ['Zstd', true],
  ] as const)('from a damaged object: compression %s, encrypted %s', async (compression, isEncrypted) => {
    const recipients = isEncrypted ? [await identityToRecipient(identity)] : [];
    await add(newestName, {}, { compression, recipients });
    const object = store.objects.get(`${newestName}.db`) ?? Buffer.alloc(0);
    const middle = Math.floor(object.length / 2);
    object[middle] = (object[middle] ?? 0) ^ 1;
    expect(await download()).toMatchObject({ ok: false, reason: 'SnapshotDamaged' });
  });

  test.each([
    ['None', false],
    ['Zstd', false],
    ['Zstd', true],
  ] as const)(
    'if the store ends early without an error: compression %s, encrypted %s',
    async (compression, isEncrypted) => {
      const recipients = isEncrypted ? [await identityToRecipient(identity)] : [];
      await add(newestName, {}, { compression, recipients });
      const read = store.read.bind(store);
      store.read = async function* (name) {
        let left = name.endsWith('.json') ? Infinity : 10;
        for await (const piece of read(name)) if ((left -= 1) >= 0) yield piece;
      };
      expect(await download()).toMatchObject({ ok: false, reason: 'SnapshotDamaged' });
    },
  );

  test('and the volume no more than the manifest says, if the object has more', async () => {
    await add(newestName, { database: { size: 4096, sha256: 'ff' } });
    expect(await download()).toMatchObject({ ok: false, reason: 'SnapshotDamaged' });
    expect((await readFile(join(task.folder, 'snapshot.db'))).length).toBeLessThanOrEqual(4096 + 32);
  });

  test('if the digest in the manifest is another one', async () => {
    await add(newestName, { database: { size: database.length - 32, sha256: 'ff' } });
    expect(await download()).toMatchObject({ ok: false, reason: 'SnapshotDamaged' });
  });

  test.each([false, true])('if the store fails in the middle: encrypted %s', async (isEncrypted) => {
    const recipients = isEncrypted ? [await identityToRecipient(identity)] : [];
    await add(newestName, {}, { compression: 'Zstd', recipients });
    const read = store.read.bind(store);
    store.read = async function* (name) {
      let left = name.endsWith('.json') ? Infinity : 10;
      for await (const piece of read(name)) {
        if ((left -= 1) < 0) throw new StoreError('Unreachable', 'socket hang up');
        yield piece;
      }
    };
    expect(await download()).toMatchObject({ ok: false, reason: 'StoreUnreachable' });
  });
});

describe('the end of a restore', () => {
  const finish = (): Promise<AgentAnswer> =>
    finishRestore({ ...task, kind: 'Finish', auth: 'Keep' }).catch(failureAnswer);

  test('moves the data, deletes the download, and is done once', async () => {
    const manifest = await add(newestName);
    await download();
    await restoreData();
    const done = { ok: true, isRestored: true, manifest, manifestName: task.manifest };
    expect(await finish()).toEqual(done);
    expect(await readdir(task.dataDir)).toEqual(['member']);
    expect(await readdir(task.folder)).toEqual(['manifest.json']);
    expect(await finish()).toEqual(done);
    store.objects.clear();
    expect(await download()).toEqual(done);
  });

  test('leaves no alarm in the data', async () => {
    await add(newestName);
    await download();
    await restoreData();
    await finish();
    const reader = new DatabaseReader();
    reader.add(await readFile(join(task.dataDir, 'member/snap/db')));
    expect(reader.contents().contains).toEqual([]);
  });

  test('needs data with its log', async () => {
    await add(newestName);
    await download();
    expect(await finish()).toMatchObject({ reason: 'SnapshotInterrupted' });
    await restoreData();
    await rm(join(task.folder, 'data/member/wal'), { recursive: true });
    expect(await finish()).toMatchObject({ reason: 'SnapshotInterrupted' });
    expect(await readdir(volume)).not.toContain('data');
  });

  test.each(['before', 'after'])('never replaces other data: %s the download', async (when) => {
    await add(newestName);
    if (when === 'after') {
      await download();
      await restoreData();
    }
    await mkdir(task.dataDir);
    await writeFile(join(task.dataDir, 'member'), 'of another cluster');
    expect(await finish()).toMatchObject({ reason: 'VolumeInUse' });
    expect(await download()).toMatchObject({ reason: 'VolumeInUse' });
    expect(await readFile(join(task.dataDir, 'member'), 'utf8')).toBe('of another cluster');
  });
});
