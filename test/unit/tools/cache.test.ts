// What stays in the cache when something new is built.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { moveIntoCache, touchAndPrune } from '../../../tools/build/cache.ts';

const [first, second, third] = ['a', 'b', 'c'].map((letter) => `kubernetes-${letter.repeat(12)}`);
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'cache-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test('the two builds that were used last stay, and builds with another name', async () => {
  await used(first, second, 'helm-aaaaaaaaaaaa', third);
  expect(readdirSync(folder).sort()).toEqual(['helm-aaaaaaaaaaaa', second, third]);
});

test('a build that still runs pushes nothing out: a running cluster can need the one before', async () => {
  await used(first, `${second}.123.tmp`, third);
  expect(readdirSync(folder).sort()).toEqual([first, `${second}.123.tmp`, third]);
});

test('two installs of the same entry both succeed, and the first one stays', async () => {
  const entry = join(folder, 'entry');
  for (const name of ['fast', 'slow']) {
    mkdirSync(join(folder, name, `from-${name}`), { recursive: true });
    await expect(moveIntoCache(join(folder, name), entry)).resolves.toBeUndefined();
  }
  expect(readdirSync(entry)).toEqual(['from-fast']);
});

test('a move that leaves no entry fails', async () => {
  await expect(moveIntoCache(join(folder, 'missing'), join(folder, 'entry'))).rejects.toThrow('ENOENT');
});

/** One after another, and the cache is pruned for the last. */
async function used(...names: readonly (string | undefined)[]): Promise<void> {
  const paths = names.map((name) => join(folder, name ?? ''));
  for (const [minute, path] of paths.entries()) {
    mkdirSync(path);
    utimesSync(path, minute * 60, minute * 60);
  }
  await touchAndPrune(paths.at(-1) ?? '');
}
