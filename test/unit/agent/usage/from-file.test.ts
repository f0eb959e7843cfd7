// Files that are packed in unusual ways, or damaged.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { usageOfFile } from '../../../../src/agent/usage/from-file.ts';
import { databaseFile } from '../../../support/builders/databases.ts';
import { inTwoFrames, skippableFrame } from '../../../support/builders/zstd.ts';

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

test.each([
  ['several frames of zstd', inTwoFrames(snapshot)],
  ['the skippable frames of pzstd', inTwoFrames(snapshot, skippableFrame(4))],
])('a file with %s has the same report', async (_, content) => {
  const expected = await usageOf(snapshot);
  await expect(usageOf(content)).resolves.toEqual(expected);
});

test('a file of zstd --long=31 does not count as damaged', async () => {
  await expect(usageOf(Buffer.from('28b52ffd00a8010000', 'hex'))).rejects.toThrow('--long');
});
