// How far the log of an old member goes, and the note that all of it is committed. test/contract has the same with real
// members.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { updateCrc32c } from '../../../../src/agent/formats/crc32c.ts';
import { commitAllEntries, readWal } from '../../../../src/agent/formats/raft-log.ts';
import {
  entryRecord,
  numbersIn,
  metadataRecord,
  promotionRecord,
  snapshotRecord,
  hardStateRecord,
  walFile,
  type WalRecord,
} from '../../../support/builders/wal.ts';

let folder: string;
const newest = (): string => join(folder, '0000000000000001-0000000000000003.wal');
const zeros = Buffer.alloc(4096);

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'log-'));
});
afterEach(() => rm(folder, { recursive: true }));

const write = (bytes: Buffer): Promise<void> => writeFile(newest(), Buffer.concat([bytes, zeros]));
const log = (...records: readonly WalRecord[]): Promise<void> => write(walFile(records).bytes);

test('the checksum is the one of etcd', () => {
  expect(updateCrc32c(0, Buffer.from('123456789'))).toBe(0xe3069283);
  expect(updateCrc32c(updateCrc32c(0, Buffer.from('1234')), Buffer.from('56789'))).toBe(0xe3069283);
});

test.each<[string, readonly WalRecord[], object]>([
  ['the last entry counts', [entryRecord(1, 1), entryRecord(1, 2), hardStateRecord(1, 5, 1)], { term: 1, index: 2 }],
  [
    'a new leader has replaced entries',
    [entryRecord(1, 1), entryRecord(1, 2), entryRecord(1, 3), entryRecord(2, 2)],
    { term: 2, index: 2 },
  ],
  ['the leader has sent a whole snapshot', [entryRecord(1, 1), snapshotRecord(90, 3)], { term: 3, index: 90 }],
  [
    'an older snapshot changes nothing',
    [entryRecord(1, 1), entryRecord(1, 2), snapshotRecord(1, 1)],
    { term: 1, index: 2 },
  ],
  [
    'an entry is larger than a piece that is read',
    [entryRecord(1, 1, 3_000_000), entryRecord(1, 2)],
    { term: 1, index: 2 },
  ],
])('%s', async (_, records, last) => {
  await log(...records);
  expect((await readWal(folder)).last).toEqual(last);
});

test('the log goes on in the next file', async () => {
  const first = walFile([entryRecord(1, 1), entryRecord(1, 2)]);
  await writeFile(join(folder, '0000000000000000-0000000000000000.wal'), first.bytes);
  await write(walFile([hardStateRecord(1, 5, 2)], first.checksum).bytes);
  expect((await readWal(folder)).last).toEqual({ term: 1, index: 2 });
  await write(walFile([entryRecord(1, 3)], first.checksum + 1).bytes);
  await expect(readWal(folder)).rejects.toMatchObject({ reason: 'DataDamaged' });
});

test('all entries are then committed, the member votes, and the log can be read again', async () => {
  const id = 2n ** 64n - 5n;
  const records = [metadataRecord(id), entryRecord(3, 8), entryRecord(3, 9), hardStateRecord(3, 77, 8)];
  await log(...records);
  expect(await commitAllEntries(folder)).toEqual({ term: 3, index: 9 });
  const { last, state: noted } = await readWal(folder);
  expect([last, noted]).toEqual([
    { term: 3, index: 10 },
    { 1: 3n, 2: 77n, 3: 10n },
  ]);
  const { bytes } = walFile([...records, promotionRecord(3, 10, id), hardStateRecord(3, 77, 10)]);
  expect(await readFile(newest())).toEqual(bytes);
  expect(numbersIn(bytes.subarray(-6))).toEqual([3, 77, 10]);
});

test('a write that was cut short by a power cut is left out, and does not stay behind the note', async () => {
  const whole = walFile([entryRecord(1, 1), hardStateRecord(1, 5, 1)]).bytes;
  const cut = walFile([entryRecord(1, 1), hardStateRecord(1, 5, 1), entryRecord(1, 2, 2_000)]).bytes;
  // The last sectors did not reach the disk.
  const kept = Math.ceil(whole.length / 512) * 512 + 512;
  await write(Buffer.concat([cut.subarray(0, kept), Buffer.alloc(cut.length - kept)]));
  expect(await commitAllEntries(folder)).toEqual({ term: 1, index: 1 });
  expect((await readWal(folder)).last).toEqual({ term: 1, index: 2 });
});

test('a damaged log is refused: entries behind the damage would be lost', async () => {
  const { bytes } = walFile([entryRecord(1, 1), entryRecord(1, 2)]);
  bytes[40] = (bytes[40] ?? 0) ^ 1;
  await write(bytes);
  await expect(readWal(folder)).rejects.toMatchObject({ reason: 'DataDamaged' });
  await write(Buffer.alloc(0));
  await expect(readWal(folder)).rejects.toMatchObject({ reason: 'DataDamaged' });
});
