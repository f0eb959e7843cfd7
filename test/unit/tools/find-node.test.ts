// Where Node comes from, and what a failed download says. Each case is a process with a PATH and a cache of its own.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { versions } from '../../../tools/build/catalog.mjs';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'downloads-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function program(path: string, script: string): string {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return file;
}

/** What a process finds whose own Node has this version. */
function findNode(version: string) {
  const code = `const { findNode } = await import('./tools/preflight/node.mjs');
    const { orRefuse } = await import('./tools/preflight/refusal.mjs');
    process.stdout.write(await orRefuse(() => findNode('${version}')));`;
  const PATH = ['first', 'second'].map((name) => join(folder, name)).join(delimiter);
  const env = { PATH, ETCD_OPERATOR_CACHE: join(folder, 'cache') };
  return spawnSync(process.execPath, ['--input-type=module', '--eval', code], { env, encoding: 'utf8' });
}

test.each(['v26.10.0', 'v27.0.0'])('Node %s is used as it is', (version) => {
  expect(findNode(version).stdout).toBe(process.execPath);
});

test('an older Node takes a new one from anywhere on the PATH, before any download', () => {
  program('first/node', 'echo v26.9.0');
  program('first/micromamba', 'exit 1');
  const newer = program('second/node', 'echo v26.11.0');
  expect(findNode('v20.20.2').stdout).toBe(newer);
});

test('a Node that was downloaded before needs no micromamba', () => {
  const cached = program(`cache/node/${versions.prebuilt.nodejs}/bin/node`, '');
  expect(findNode('v24.24.0').stdout).toBe(cached);
});

test('without any of them, one sentence says how to get Node', () => {
  const sentence = /^Node 26\.10 or newer is needed.*nodejs\.org.*micromamba.*\n$/;
  expect(findNode('v20.20.2')).toMatchObject({ status: 2, stderr: expect.stringMatching(sentence) });
});

test('a failed download has the words of micromamba, and leaves nothing', () => {
  program('first/micromamba', 'echo no route >&2; exit 1');
  const words = /no route\nThe download failed\. Node 26/;
  expect(findNode('v20.20.2')).toMatchObject({ status: 2, stderr: expect.stringMatching(words) });
  expect(readdirSync(join(folder, 'cache/node'))).toEqual([]);
});
