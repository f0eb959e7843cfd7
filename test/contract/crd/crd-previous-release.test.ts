/**
 * The previous release runs under the current CRDs: in an upgrade until its last replica has ended, and after a
 * rollback. Its code comes from its commit.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { checkout } from '../../../tools/build/catalog.mjs';
import { extractFromRelease } from '../../support/e2e/earlier-release.ts';
import { clustersPath, startCrdTestEnv, type CrdTestEnv } from '../../support/environments/crd.ts';
import { releasedLines } from '../../support/released.ts';

let env: CrdTestEnv;
let sources: string;

beforeAll(async () => {
  sources = await mkdtemp(join(tmpdir(), 'previous-release-'));
  for (const path of ['src', 'package.json']) await extractFromRelease(path, sources);
  await symlink(join(checkout, 'node_modules'), join(sources, 'node_modules'));
  env = await startCrdTestEnv();
}, 600_000);
afterAll(async () => {
  await env.stop();
  await rm(sources, { recursive: true });
});

/** Reads members as JSON from its argument, and prints their hashes. It runs in the sources of the previous release. */
const hashScript = `
  import { podHashesOf, storageHash } from './src/controllers/cluster/desired/pod.ts';
  import { withDefaults } from './src/crd/defaults.ts';
  const hashes = JSON.parse(process.argv[1]).map(({ spec: stored, settings, version, tls }) => {
    const spec = withDefaults(stored);
    return { ...podHashesOf(spec, settings, version, tls), storage: storageHash(spec) };
  });
  console.log(JSON.stringify(hashes));`;

test('it computes the same Pod hashes from its objects', async () => {
  const members = releasedLines('pod-hashes.jsonl').map((line) => JSON.parse(line));
  const stored = [];
  for (const [index, member] of members.entries()) {
    const name = `etcd-${String(index)}`;
    expect((await env.create(member.spec, name)).message).toBe('');
    stored.push({ ...member, spec: (await env.api.get(`${clustersPath}/${name}`)).object['spec'] });
  }
  // As server-side apply leaves these sections when it empties them.
  const emptied = stored.map((each) => ({ ...each, spec: { tls: null, auth: null, ...each.spec } }));
  const args = ['--input-type=module', '--eval', hashScript, JSON.stringify([...stored, ...emptied])];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: sources });
  expect(JSON.parse(stdout)).toEqual([...members, ...members].map(({ hashes }) => hashes));
}, 300_000);
