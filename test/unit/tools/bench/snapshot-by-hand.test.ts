// The baseline of the benchmark `snapshot` does the work that its row claims.
import { hash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { afterAll, expect, test } from '@jest/globals';
import { compressAndVerify } from '../../../../tools/bench/snapshot-by-hand.ts';

const folder = await mkdtemp(join(tmpdir(), 'snapshot-by-hand-'));
const file = join(folder, 'snapshot.db');
const database = Buffer.alloc(1_500_000, 'a text ');
const snapshot = Buffer.concat([database, hash('sha256', database, 'buffer')]);

afterAll(() => rm(folder, { recursive: true }));

test('the compressed file has the whole snapshot', async () => {
  await writeFile(file, snapshot);
  expect(zstdDecompressSync(await readFile(await compressAndVerify(file))).equals(snapshot)).toBe(true);
});

test('a damaged snapshot is refused', async () => {
  await writeFile(file, snapshot.with(7, 0));
  await expect(compressAndVerify(file)).rejects.toThrow('does not match its checksum');
});
