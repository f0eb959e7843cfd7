// Files that are packed in unusual ways, or damaged.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { elementOffset, keyOffsetOf, readMeta, readPageHeader } from '../../../../src/agent/formats/bbolt.ts';
import { usageOfFile } from '../../../../src/agent/usage/from-file.ts';
import { errorMessage } from '../../../../src/errors.ts';
import { databaseFile, databaseWithAuth } from '../../../support/builders/databases.ts';
import { snapshotForms } from '../../../support/builders/saved-forms.ts';
import { linuxTest } from '../../../support/skips.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'usage-file-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function usageOf(content: Buffer) {
  await writeFile(join(folder, 'db'), content);
  return usageOfFile(join(folder, 'db'), {});
}

const snapshot = databaseFile('3.6');

test.each(snapshotForms)('%s has the report of its database', async (_, content) => {
  const expected = await usageOf(snapshot);
  await expect(usageOf(content)).resolves.toEqual(expected);
});

linuxTest('unpacking writes no more than the database and its digest', async () => {
  const path = join(folder, 'padded.zst');
  await writeFile(path, zstdCompressSync(Buffer.concat([snapshot, Buffer.alloc(2 ** 26)])));
  const plugin = [process.execPath, 'src/plugin/main.ts', 'usage', `--file=${path}`];
  const { status, stderr } = spawnSync('prlimit', [`--fsize=${snapshot.length}`, ...plugin], { encoding: 'utf8' });
  expect({ status, stderr }).toMatchObject({ status: 0 });
});

test('unpacking verifies the digest', async () => {
  const file = Buffer.from(snapshot).fill(0, snapshot.length - 32);
  await expect(usageOf(zstdCompressSync(file))).rejects.toThrow('digest');
});

test('a file of zstd --long=31 does not count as damaged', async () => {
  await expect(usageOf(Buffer.from('28b52ffd00a8010000', 'hex'))).rejects.toThrow('--long');
});

const { pageSize, root } = readMeta(snapshot);
const pagesOf = (file: Buffer) =>
  Array.from({ length: readMeta(file).pages }, (_, n) => file.subarray(n * pageSize, (n + 1) * pageSize));

test.each([
  [0, 1, 'first page is damaged'],
  [0xab, 1, 'first page is damaged'],
  [0, 3, 'begins with zeros'],
])('the byte %i all over the first %i pages is named as damage', async (byte, pages, words) => {
  await expect(usageOf(Buffer.from(snapshot).fill(byte, 0, pages * pageSize))).rejects.toThrow(words);
});

test.each([
  ['is intact', 0],
  ['looks damaged', snapshot.length],
])('a file that etcd writes to meanwhile is named as in use, also if it %s', async (_, overwritten) => {
  const path = join(folder, 'db');
  await writeFile(path, snapshot);
  const written = Buffer.from(snapshot).fill(0, 2 * pageSize, Math.max(2 * pageSize, overwritten));
  written.writeUInt32LE(readMeta(snapshot).write + 2, 64);
  await expect(usageOfFile(path, {}, () => writeFileSync(path, written, { flag: 'r+' }))).rejects.toThrow('is in use');
});

const first = elementOffset(0);

test.each<[string, (page: Buffer) => unknown]>([
  ['too many elements', (page) => page.writeUInt16LE(0xffff, 10)],
  ['a key outside of the page', (page) => page.writeUInt32LE(1e9, first + 4)],
  ['a zeroed element', (page) => page.fill(0, first, elementOffset(1))],
  ['zeroed entries', (page) => page.fill(0, keyOffsetOf(page, first))],
  ['the number of another page', (page) => page.writeUInt32LE(root)],
])('leaf pages with %s are named as damage', async (_, damage) => {
  const file = Buffer.from(snapshot);
  for (const page of pagesOf(file).toSpliced(root, 1)) if (readPageHeader(page).kind === 'leaf') damage(page);
  await expect(usageOf(file)).rejects.toThrow('is damaged');
});

test('a cycle in the list of buckets is named as damage', async () => {
  const file = Buffer.from(snapshot);
  const page = file.subarray(root * pageSize);
  // A branch page with one element, which points to itself.
  page.set([1, 0, 1, 0], 8);
  page.writeBigUInt64LE(BigInt(root), first + 8);
  await expect(usageOf(file)).rejects.toThrow(`page ${root} `);
});

test.each([
  ['keys', snapshot],
  ['users', databaseWithAuth()],
])(
  'random damage to a file with %s gives a cause, or parts that fit the file',
  async (_, intact) => {
    const headed = pagesOf(intact).flatMap((page, n) => (readPageHeader(page).number === n ? n : []));
    const damage = fc.record({
      page: fc.oneof(fc.constantFrom(...headed), fc.constant(readMeta(intact).root)),
      offset: fc.oneof(fc.nat(80), fc.nat(1_500)),
      size: fc.constantFrom(1, 4, 512),
      bytes: fc.uint8Array({ minLength: 1 }),
    });
    const property = fc.property(damage, async ({ page, offset, size, bytes }) => {
      const at = page * pageSize + offset;
      const outcome = await usageOf(Buffer.from(intact).fill(bytes, at, at + size)).then(
        ({ freeBytes, overheadBytes }) => (Math.min(freeBytes, overheadBytes) >= 0 ? 'fits' : 'negative'),
        errorMessage,
      );
      expect(outcome).toMatch(/^fits$|is damaged|is truncated|another program/);
    });
    await fc.assert(property, { seed: 3, numRuns: 150 });
  },
  60_000,
);
