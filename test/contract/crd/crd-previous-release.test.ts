/**
 * The previous release runs under the current CRDs: in an upgrade until its last replica has ended, and after a
 * rollback. Its code comes from its commit.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { taskVariable, volumeFolder, type CheckStoreTask } from '../../../src/agent/protocol/task.ts';
import { fields } from '../../../src/crd/gen/fields.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { linesToCommit, modesToCommit } from '../../support/documents/rollback.ts';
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

const unknownFieldsScript = `
  import { fields } from './src/crd/gen/fields.ts';
  const added = Object.entries(JSON.parse(process.argv[1])).flatMap(([plural, paths]) =>
    paths.filter((path) => !fields[plural].includes(path)));
  const outermost = added.filter((path) => !added.some((parent) => path.startsWith(parent + '.')));
  console.log(JSON.stringify(outermost.map((path) => path.slice('spec.'.length))));`;

test('the rollback guide names each field and value of a spec that it does not know', async () => {
  const ofSpecs = Object.entries(fields).map(([plural, all]) => [
    plural,
    all.filter((path) => path.startsWith('spec.')),
  ]);
  const unknown = [await runInRelease(unknownFieldsScript, Object.fromEntries(ofSpecs))].flat().map(String);
  const guide = await readFile('docs/upgrade.md', 'utf8');
  const [, step = ''] = /Remove the fields that .* does not know([^]*?)^\*\*\d/m.exec(guide) ?? [];
  expect(unknown).not.toEqual([]);
  expect(unknown.filter((path) => !step.includes(`\`${path}\``))).toEqual([]);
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

const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
const backup = { destination };
const saved = { namespace: 'default', name: 'etcd' };
const restore = { source: 'Location', location: { destination, cluster: saved } };
const chosen = {
  token: 't',
  version: '3.6.18',
  size: 1,
  members: ['etcd-bcdfg'],
  storage: { medium: 'Disk', size: '8Gi' },
};
const started = { bootstrap: { ...chosen, startTime: '2026-01-01T00:00:00Z' } };
const addPolicy = { bootstrap: { fromBackup: { policy: 'IfPresent' } } };
const addTarget = { bootstrap: { restore: { target: 'Newest' } } };

test.each<[string, object, Record<string, unknown>, Record<string, unknown> | undefined]>([
  ['waits for its store', { backup }, { bootstrap: chosen }, addPolicy],
  ['no operator has seen', { backup, tls: null }, {}, { tls: { peer, client }, ...addPolicy }],
  ['has an emptied `bootstrap`', { backup, bootstrap: null }, {}, addPolicy],
  ['has a key and no policy', { backup, bootstrap: { fromBackup: { decryptionSecret: 'key' } } }, {}, addPolicy],
  ['has started', { backup }, started, undefined],
  ['has adopted PVCs', { backup }, { clusterID: 'cafe' }, undefined],
  ['has the policy Never', { backup, bootstrap: { fromBackup: { policy: 'Never' } } }, {}, undefined],
  ['is in memory', { backup, storage: { medium: 'Memory' } }, {}, undefined],
  ['restores a cluster without a target', { backup, bootstrap: { restore } }, { bootstrap: chosen }, addTarget],
  ['has restored a cluster without a target', { bootstrap: { restore } }, started, undefined],
  [
    'restores a named snapshot',
    { backup, bootstrap: { restore: { source: 'Snapshot', snapshotName: 'a' } } },
    {},
    undefined,
  ],
])('the rollback guide names the lines for a cluster that %s', async (_, spec, status, expected) => {
  expect((await env.create({ tls: { peer, client }, ...spec })).message).toBe('');
  expect((await env.patchStatus(status)).message).toBe('');
  expect(await linesToCommit(shell)).toEqual({ 'default/etcd': expected });
  expect((await env.patchSpec(expected ?? {})).message).toBe('');
  expect(await linesToCommit(shell)).toEqual({});
});

test('its agent neither restores nor reports an empty store when it is asked to check one', async () => {
  const root = join(sources, 'pod');
  await mkdir(join(root, volumeFolder, 'default/etcd'), { recursive: true });
  await writeFile(join(root, volumeFolder, 'default/etcd/nightly.json'), '{}');
  const before = await readdir(root, { recursive: true });
  const task: CheckStoreTask = { kind: 'CheckStore', destination, cluster: saved };
  async function answerOfAgentIn(cwd: string): Promise<unknown> {
    const file = join(sources, 'answer.json');
    const options = { cwd, env: { [taskVariable]: JSON.stringify(task) } };
    await new Promise((resolve) => execFile(process.execPath, ['src/agent/main.ts', file, root], options, resolve));
    return JSON.parse(await readFile(file, 'utf8'));
  }
  expect(await answerOfAgentIn(checkout)).toEqual({ ok: true, hasBackups: true });
  expect(await answerOfAgentIn(sources)).toMatchObject({ ok: false });
  expect(await readdir(root, { recursive: true })).toEqual(before);
});
