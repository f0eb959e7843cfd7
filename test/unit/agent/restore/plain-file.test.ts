// Which files of other tools the agent takes for a restore, and what it says about the others.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { armor, Encrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { fetchSnapshot } from '../../../../src/agent/fetch-snapshot.ts';
import type { FetchTask } from '../../../../src/agent/protocol/task.ts';
import { databaseFile, databaseOf, databaseWithAuth } from '../../../support/builders/databases.ts';
import {
  k0sTar as tar,
  k3sZip as zip,
  snapshotForms,
  textForms,
  zipIndex,
} from '../../../support/builders/saved-forms.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';

let volume: string;
beforeEach(async () => {
  volume = await mkdtemp(join(tmpdir(), 'plain-file-'));
});
afterEach(() => rm(volume, { recursive: true }));

function fetched(content: Uint8Array, more: Partial<FetchTask> = {}) {
  const task: FetchTask = {
    kind: 'Fetch',
    destination: { type: 'S3', prefix: 'backups' },
    file: 'db-2026',
    version: '3.6.16',
    quota: 2 ** 30,
    acceptsAuth: false,
    folder: join(volume, '.restore'),
    dataDir: join(volume, '.data'),
    ...more,
  };
  const store = new MemoryStore(new Map([['backups/db-2026', Buffer.from(content)]]));
  const tools = {
    store,
    identities: join(volume, 'keys'),
    progress: () => undefined,
    stopping: new AbortController().signal,
  };
  return fetchSnapshot(task, tools).catch(failureAnswer);
}

const download = () => readFile(join(volume, '.restore/snapshot.db'));
const snapshot = databaseFile('3.6');
const changed = (at: number): Buffer => Buffer.from(snapshot).fill(~(snapshot[at] ?? 0) & 255, at, at + 1);

test.each(snapshotForms)('%s becomes a snapshot with a digest', async (_, content) => {
  expect(await fetched(content)).toMatchObject({ manifestName: 'backups/db-2026', reached: { revision: '243' } });
  expect((await download()).equals(snapshot)).toBe(true);
  expect(await readdir(join(volume, '.restore'))).toEqual(['manifest.json', 'snapshot.db']);
});

test.each<[string, (file: Uint8Array) => Uint8Array]>([
  ['binary', (file) => file],
  ...textForms.map(([name, save]): [string, (file: Uint8Array) => Buffer] => [
    `armored in ${name}`,
    (file) => save(armor.encode(file)),
  ]),
])('a file with age needs its key: %s', async (_, save) => {
  const identity = await generateX25519Identity();
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(identity));
  const content = save(await encrypter.encrypt(tar));
  expect(await fetched(content)).toMatchObject({ reason: 'DecryptionFailed' });
  await mkdir(join(volume, 'keys'));
  await writeFile(join(volume, 'keys/key'), identity);
  expect(await fetched(content)).toMatchObject({ ok: true });
  expect(await fetched(content.subarray(0, -200))).toMatchObject({ reason: 'SnapshotDamaged' });
});

test('the answer warns of a missing digest, and of the alarm CORRUPT', async () => {
  const warningOf = async (content: Buffer): Promise<unknown> => Object(await fetched(content)).reached.warning;
  expect(await warningOf(databaseFile('3.6-auth-was-on'))).toBeUndefined();
  expect(await warningOf(databaseOf('3.6-auth-was-on'))).toContain('last writes');
  expect(await warningOf(snapshot)).toContain('CORRUPT');
});

test.each<[string, Buffer, string]>([
  ['an empty file', Buffer.alloc(0), 'empty'],
  ['an archive with two snapshots', Buffer.concat([tar.subarray(0, -1024), tar]), 'several databases'],
  ['an archive without a snapshot', tar.subarray(0, 1024), 'no uncompressed database'],
  ['an archive with too many files', Buffer.concat(Array(10_001).fill(tar.subarray(0, 1024))), 'more than 10000'],
  ['a tar archive that is cut', tar.subarray(0, 20_000), 'damaged'],
  ['a compressed tar archive that is cut', gzipSync(tar).subarray(0, 4000), 'damaged'],
  ['a zip archive that is cut', zip.subarray(0, 4000), 'damaged'],
  ['a zip archive with a wrong CRC', Buffer.from(zip).fill(0, zipIndex + 16, zipIndex + 20), 'CRC'],
  ['a page of a proxy', Buffer.from('\n<!DOCTYPE html><title>403</title>'), 'HTML'],
  ['a manifest', Buffer.from('{"format":1}'), 'location.manifest'],
  ['the database of kine', Buffer.from('SQLite format 3\0'), 'SQLite'],
  ['text', Buffer.from('Error: context deadline exceeded'), 'no database of etcd'],
  ['a file that is cut at a page', snapshot.subarray(0, 5 * 4096), 'ends after'],
  ['a file that is cut in its digest', snapshot.subarray(0, -1), 'its end'],
  ['gzip that is cut', gzipSync(snapshot).subarray(0, 4000), 'damaged'],
  ['zstd that is cut', zstdCompressSync(snapshot).subarray(0, 100), 'unexpected end'],
  ['a zeroed first page', Buffer.from(snapshot).fill(0, 0, 4096), 'first page'],
  ['two snapshots in one file', Buffer.concat([snapshot, snapshot]), 'several databases'],
  ['a changed byte before padding', Buffer.concat([changed(snapshot.length - 100), Buffer.alloc(4096)]), 'digest'],
  ['a changed byte', changed(snapshot.length - 100), 'digest'],
  [
    'the database of another program',
    Buffer.from(databaseOf('3.6').toString('latin1').replaceAll('meta', 'mota'), 'latin1'),
    'another program',
  ],
])('%s is refused with its cause', async (_, content, words) => {
  expect(await fetched(content)).toEqual({
    ok: false,
    reason: 'SnapshotDamaged',
    message: expect.stringContaining(words),
  });
});

test.each<[string, Buffer, Partial<FetchTask>]>([
  ['SnapshotTooNew', databaseFile('3.7-new'), {}],
  ['SnapshotTooNew', databaseFile('3.5'), { version: '3.4.31' }],
  ['SnapshotHasAuth', databaseWithAuth(), {}],
  ['VolumeTooSmall', snapshot, { quota: 4096 }],
  ['VolumeTooSmall', Buffer.from(zip).fill(0x7f, zipIndex + 27, zipIndex + 28), {}],
  ['SnapshotNotFound', snapshot, { file: 'db-2025' }],
  ['SnapshotNotFound', snapshot, { file: '../backups/db-2026' }],
])('a whole file can still be refused: %s', async (reason, content, more) => {
  expect(await fetched(content, more)).toMatchObject({ reason });
});

test.each(['backups/db-2026', '/db-2026', './db-2026'])('the name can be written as %s', async (file) => {
  expect(await fetched(snapshot, { file })).toMatchObject({ ok: true });
});

test('a snapshot that is cut or changed anywhere is refused as damaged', async () => {
  const anyOffset = fc.oneof(fc.nat(4199), fc.nat(snapshot.length - 33));
  const property = fc.property(anyOffset, async (at) => {
    for (const content of [snapshot.subarray(0, at), changed(at)])
      expect(await fetched(content)).toMatchObject({ reason: 'SnapshotDamaged' });
  });
  await fc.assert(property, { seed: 33, numRuns: 40 });
}, 60_000);
