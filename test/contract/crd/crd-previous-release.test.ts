/**
 * The previous release runs under the current CRDs: in an upgrade until its last replica has ended, and after a
 * rollback. Its code comes from its commit.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { modesToCommit } from '../../support/documents/rollback.ts';
import { openShell, type Shell } from '../../support/documents/shell.ts';
import { extractFromRelease } from '../../support/e2e/earlier-release.ts';
import { clustersPath, crdsPath, startCrdTestEnv, type CrdTestEnv } from '../../support/environments/crd.ts';
import { releasedLines } from '../../support/released.ts';

let env: CrdTestEnv;
let sources: string;
let shell: Shell;

beforeAll(async () => {
  sources = await mkdtemp(join(tmpdir(), 'previous-release-'));
  for (const path of ['src', 'package.json']) await extractFromRelease(path, sources);
  await symlink(join(checkout, 'node_modules'), join(sources, 'node_modules'));
  env = await startCrdTestEnv();
  const kubectl = (await ensureBinaries(['kubernetes'], (line) => console.log(line)))('kubernetes', 'kubectl');
  shell = await openShell({ kubectl, kubeconfig: await readFile(env.kubeconfig, 'utf8'), namespace: 'default' });
}, 600_000);
afterAll(async () => {
  await shell[Symbol.asyncDispose]();
  await env.stop();
  await rm(sources, { recursive: true });
});
beforeEach(() => env.clear());

/** Runs a script in the sources of the previous release. It reads JSON from its argument, and prints JSON. */
async function runInRelease(script: string, input: unknown): Promise<unknown> {
  const args = ['--input-type=module', '--eval', script, JSON.stringify(input)];
  return JSON.parse((await promisify(execFile)(process.execPath, args, { cwd: sources })).stdout);
}

const startCheckScript = `
  import { readFileSync } from 'node:fs';
  import { crdProblemOf, ourPlurals } from './src/crd/installed.ts';
  const { items } = JSON.parse(readFileSync(JSON.parse(process.argv[1]), 'utf8'));
  const versionsOf = (plural) => items.find(({ spec }) => spec.names.plural === plural)?.spec.versions;
  console.log(JSON.stringify(ourPlurals.flatMap((plural) => crdProblemOf(plural, versionsOf(plural)) ?? [])));`;

test('its check at the start misses no field', async () => {
  const file = join(sources, 'crds.json');
  await writeFile(file, JSON.stringify((await env.api.get(crdsPath)).object));
  expect(await runInRelease(startCheckScript, file)).toEqual([]);
});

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
    // Only a stored cluster can lack `auth.enabled` beside `requireCertificate: false`. No Pod hash has that field.
    const login = member.spec.tls?.client.requireCertificate === false ? { auth: { enabled: false } } : {};
    expect((await env.create({ ...login, ...member.spec }, name)).message).toBe('');
    stored.push({ ...member, spec: (await env.api.get(`${clustersPath}/${name}`)).object['spec'] });
  }
  // As server-side apply leaves these sections when it empties them.
  const emptied = stored.map((each) => ({ ...each, spec: { tls: null, auth: null, ...each.spec } }));
  const expected = [...members, ...members].map(({ hashes }) => hashes);
  expect(await runInRelease(hashScript, [...stored, ...emptied])).toEqual(expected);
}, 300_000);

const endpoint = 'https://etcd-client.default.svc:2379';
const withModes = (peerMode: string, clientMode: string, more = {}) => ({
  endpoint,
  tls: { peerMode, clientMode, ...more },
});
const peer = { mode: 'Require' };
const client = { mode: 'Require' };
const allow = { mode: 'Allow' };

test.each<[string, object | null | undefined, Record<string, unknown> | undefined, object | undefined]>([
  ['a default cluster', undefined, withModes('Require', 'Require'), { peer, client }],
  ['a cluster that no operator has seen', undefined, undefined, { peer, client }],
  ['a `tls` that server-side apply has emptied', null, withModes('Require', 'Require'), { peer, client }],
  ['a `tls` without modes', { minVersion: 'TLS1.3' }, withModes('Require', 'Allow'), { peer, client: allow }],
  ['a spec with only the client mode', { client }, withModes('Require', 'Require'), { peer }],
  ['a cluster with only client TLS', undefined, withModes('Disabled', 'Require'), { client }],
  ['a cluster with only peer TLS', undefined, withModes('Require', 'Disabled'), { peer }],
  [
    'the revert of a change to http',
    undefined,
    withModes('Changing', 'Changing', { previousPeerMode: 'Require', previousClientMode: 'Require' }),
    { peer, client },
  ],
  [
    'the revert of a change to TLS',
    undefined,
    withModes('Changing', 'Changing', { previousPeerMode: 'Disabled', previousClientMode: 'Disabled' }),
    undefined,
  ],
  [
    'a change that the previous release has reported',
    undefined,
    withModes('Changing', 'Changing'),
    { peer, client: allow },
  ],
  ['a cluster with http', undefined, { endpoint: 'http://etcd-client.default.svc:2379' }, undefined],
  ['a spec with both modes', { peer: { mode: 'Disabled' }, client: allow }, withModes('Require', 'Require'), undefined],
])('the rollback guide names the modes that it would turn off for %s', async (_, tls, status, expected) => {
  expect((await env.create({ tls })).message).toBe('');
  expect((await env.patchStatus(status ?? {})).message).toBe('');
  expect(await modesToCommit(shell)).toEqual({ 'default/etcd': expected });
  expect((await env.patchSpec(expected === undefined ? {} : { tls: expected })).message).toBe('');
  expect(await modesToCommit(shell)).toEqual({});
});
