/**
 * The npm package of the last commit, from a git URL and from a fresh clone. Each way installs all packages of the
 * lockfile first.
 *
 * @level full
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { operatorVersion } from '../../../src/version.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { npm } from '../../support/environments/npm.ts';

// Each test installs and compiles the whole project, which takes five minutes on a slow machine beside the other
// contract tests.
jest.setTimeout(900_000);

const run = promisify(execFile);
let folder = '';
let clone = '';

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'package-git-'));
  clone = join(folder, 'clone');
  await run('git', ['clone', checkout, clone]);
});
afterEach(() => rm(folder, { recursive: true }));

test.each([
  ['into a folder', [], 'node_modules/.bin'],
  ['globally', ['--global'], 'bin'],
])('a git URL installs both commands %s', async (_, flags, bin) => {
  await npm(folder, 'install', ...flags, '--prefix', folder, `git+${pathToFileURL(clone).href}`);
  for (const command of ['etcd-operator', 'kubectl-etcdc']) {
    expect((await run(join(folder, bin, command), ['--version'])).stdout).toBe(`${command} ${operatorVersion}\n`);
  }
});

test('npm ci compiles nothing, and npm pack installs the compiler where it is missing', async () => {
  await npm(clone, 'ci', '--omit=dev');
  expect(existsSync(join(clone, 'lib'))).toBe(false);
  await npm(clone, 'pack', '--dry-run');
  expect(existsSync(join(clone, 'lib/bin/etcd-operator.js'))).toBe(true);
});
