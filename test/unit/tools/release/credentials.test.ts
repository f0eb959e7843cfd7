// Credentials are read where `docker login` stores them.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { credentialsFor } from '../../../../tools/release/credentials.ts';
import { pullManifest } from '../../../../tools/release/pull.ts';
import { registryFiles, serveFiles } from '../../../support/environments/file-server.ts';
import { smallBaseImage } from '../../../support/environments/registry.ts';

const { DOCKER_CONFIG: config, PATH: path } = process.env;
let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'docker-config-'));
  process.env['DOCKER_CONFIG'] = folder;
  process.env['PATH'] = `${folder}${delimiter}${path ?? ''}`;
});
afterEach(() => {
  rmSync(folder, { recursive: true });
  if (config === undefined) delete process.env['DOCKER_CONFIG'];
  else process.env['DOCKER_CONFIG'] = config;
  process.env['PATH'] = path;
});

const write = (content: object) => writeFileSync(join(folder, 'config.json'), JSON.stringify(content));
const auth = Buffer.from('me:a:password').toString('base64');

test('there are none without a login', async () => {
  expect(await credentialsFor('registry.example.com')).toBeUndefined();
  write({ auths: { 'other.example.com': { auth } }, credsStore: 'missing' });
  expect(await credentialsFor('registry.example.com')).toBeUndefined();
});

test.each([
  ['registry.example.com:5000', 'registry.example.com:5000'],
  ['docker.io', 'https://index.docker.io/v1/'],
])('those of %s are in the file', async (registry, key) => {
  write({ auths: { [key]: { auth } } });
  expect(await credentialsFor(registry)).toEqual({ username: 'me', password: 'a:password' });
});

test.each([
  ['of this registry', { credHelpers: { 'registry.example.com': 'test' } }],
  ['of all registries', { auths: { 'registry.example.com': {} }, credsStore: 'test' }],
])('a helper %s is asked', async (_, content) => {
  write(content);
  const helper = '#!/bin/sh\necho "{\\"Username\\":\\"$1\\",\\"Secret\\":\\"$(cat)\\"}"\n';
  writeFileSync(join(folder, 'docker-credential-test'), helper, { mode: 0o755 });
  expect(await credentialsFor('registry.example.com')).toEqual({ username: 'get', password: 'registry.example.com' });
});

test('if the helper fails, a public image is pulled without a login, and a private one names the helper', async () => {
  const base = smallBaseImage();
  await using server = await serveFiles(registryFiles('public', '1', base), 401);
  const registry = `127.0.0.1:${server.port}`;
  write({ credHelpers: { [registry]: 'test' } });
  writeFileSync(join(folder, 'docker-credential-test'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const pull = (repository: string) => pullManifest({ registry, repository, version: '1' });
  await expect(pull('public')).resolves.toMatchObject({ manifest: { digest: base.index.digest } });
  await expect(pull('private')).rejects.toThrow(/wants a login.*docker-credential-test get: exit code 1/);
});
