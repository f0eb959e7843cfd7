/**
 * The operations that the plugin creates, and the files of `credentials`, with the real kubectl and a real
 * kube-apiserver.
 *
 * @level full
 * @builds kubernetes, etcd-3.6
 * @once
 */
import { chmod, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { apiVersion } from '../../../src/crd/kinds.ts';
import { startPluginTestEnv, type PluginTestEnv } from '../../support/tenants/plugin-test-env.ts';

const tls = { 'ca.crt': 'CA', 'tls.crt': 'certificate', 'tls.key': 'key' };
const login = { ...tls, username: 'app', password: 'first' };

let env: PluginTestEnv;
beforeAll(async () => {
  env = await startPluginTestEnv();
  await env.createNamespace('prod', { 'etcd-client-tls': tls, 'app-etcd': login });
  const members = ['etcd-a', 'etcd-b'].map((name) => ({
    name,
    role: 'voter',
    healthy: true,
    leader: name === 'etcd-a',
  }));
  const modes = { peerMode: 'Require', clientMode: 'Require' };
  await env.put(
    'EtcdCluster',
    'prod/etcd',
    {},
    { clusterID: 'cafe', members, endpoint: 'https://etcd-client:2379', tls: modes },
  );
  const status = { binding: { name: 'app-etcd' }, login: 'Password', certificateExpiryTime: '2030-01-01T00:00:00Z' };
  await env.put(
    'EtcdUser',
    'prod/app',
    { cluster: { name: 'etcd' }, permissions: [{ access: 'Read', prefix: '/' }] },
    status,
  );
}, 600_000);
afterAll(() => env.stop());

const etcdc = (line: string): Promise<string> => env.etcdc(...line.split(' '), '--namespace=prod');

test.each([
  ['defragment etcd etcd-a --compact --yes', { type: 'Defragment', member: 'etcd-a', compact: true }],
  ['move-leader etcd', { type: 'MoveLeader', member: 'etcd-b' }],
  ['replace-member etcd etcd-a --yes', { type: 'ReplaceMember', member: 'etcd-a', clusterID: 'cafe' }],
  [
    'recover-quorum etcd --survivor=a --give-up=b --give-up=c --yes',
    { type: 'RecoverQuorum', survivor: 'a', givenUp: ['b', 'c'] },
  ],
  ['rotate-ca etcd', { type: 'RotateCertificates' }],
])('Kubernetes accepts the operation of %s', async (line, spec) => {
  const [, name = ''] = (await etcdc(line)).split(' ');
  expect((await env.api.get(`/apis/${apiVersion}/namespaces/prod/etcdoperations/${name}`)).object).toMatchObject({
    spec,
  });
});

test('the shell completes members and users in the given namespace', async () => {
  expect(await env.etcdc('__complete', 'move-leader', '-n', 'prod', 'etcd', '')).toBe('etcd-a\netcd-b\n:4\n');
  expect(await env.etcdc('__complete', 'credentials', '-n', 'prod', 'a')).toBe('app\n:4\n');
});

/** The content of each file. Expects that only its owner can read it. */
async function filesIn(folder: string): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const name of await readdir(join(env.folder, folder))) {
    const path = join(env.folder, folder, name);
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    files[name] = await readFile(path, 'utf8');
  }
  return files;
}

test('credentials writes the client certificate of a cluster', async () => {
  await etcdc('credentials etcdcluster/etcd new/folder');
  expect(await filesIn('new/folder')).toEqual(tls);
});

test('credentials rewrites only what has changed, and nothing from an incomplete Secret', async () => {
  const edit = (stringData: object) => env.api.patch('/api/v1/namespaces/prod/secrets/app-etcd', { stringData });
  await etcdc('credentials app vm');
  await chmod(join(env.folder, 'vm/tls.key'), 0o644);
  expect(await etcdc('credentials app vm')).toBe('The files are up to date.\n');
  await edit({ password: 'second' });
  expect(await etcdc('credentials app vm')).toBe('vm/password\n');
  await edit({ 'tls.crt': 'renewed', 'tls.key': '' });
  await expect(etcdc('credentials app vm')).rejects.toThrow('has no tls.key');
  expect(await filesIn('vm')).toEqual({ ...login, password: 'second' });
});
