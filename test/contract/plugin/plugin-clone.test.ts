/**
 * The clone of the production sample that `restore` prints for another namespace, with the real kubectl and a real
 * kube-apiserver.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 * @once
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { apiVersion } from '../../../src/crd/kinds.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { expectExample } from '../../support/documents/examples.ts';
import { startPluginTestEnv, type PluginTestEnv } from '../../support/tenants/plugin-test-env.ts';

let env: PluginTestEnv;

/** Runs a command line as a user types it. */
function shell(line: string): Promise<{ stdout: string; stderr: string }> {
  const plugin = `"${process.execPath}" --disable-warning=ExperimentalWarning "${join(checkout, 'src/plugin/main.ts')}"`;
  const { path: PATH, kubeconfig: KUBECONFIG, folder: HOME } = env;
  const options = { cwd: HOME, env: { PATH, KUBECONFIG, HOME, NODE_COMPILE_CACHE: join(HOME, 'compiled') } };
  return promisify(execFile)('bash', ['-o', 'pipefail', '-c', line.replace('kubectl etcdc', plugin)], options);
}
const read = async (line: string) => JSON.parse((await shell(`${line} -o json`)).stdout);

const destination = {
  type: 'S3',
  prefix: 'production',
  s3: { bucket: 'etcd-backups', credentialsSecret: 'backup-keys' },
};
const manifest = 'production/prod/production/first_1a2b3c4d_20260103T020000Z.json';

beforeAll(async () => {
  env = await startPluginTestEnv();
  await env.createNamespace('prod', { 'backup-keys': { accessKeyID: 'id', secretAccessKey: 'key' } });
  await env.createNamespace('staging');
  await shell(`kubectl -n prod apply -f ${join(checkout, 'manifests/samples/production.yaml')}`);
  const all = `/apis/${apiVersion}/namespaces/prod`;
  const backup = { from: '2026-01-01T00:00:00Z', until: '2026-01-03T00:00:00Z' };
  await env.api.patch(`${all}/etcdclusters/production/status`, { status: { clusterID: 'cafe', backup } });
  const spec = { clusterName: 'production' };
  await env.api.create(`${all}/etcdsnapshots`, { apiVersion, kind: 'EtcdSnapshot', metadata: { name: 'first' }, spec });
  const status = { result: 'Succeeded', location: { destination, manifest } };
  expect((await env.api.patch(`${all}/etcdsnapshots/first/status`, { status })).message).toBe('');
}, 600_000);
afterAll(() => env.stop());

test('the printed clone can be applied, and the printed command brings its Secrets', async () => {
  const line = 'kubectl etcdc restore production -n prod --at newest --to-namespace staging --dry-run > clone.yaml';
  const { stderr } = await shell(line);
  expectExample('docs/restore.md', line, stderr);
  expect((await read('kubectl -n staging get etcdclusters')).items).toEqual([]);
  await shell(/^ {2}(kubectl .*)$/m.exec(stderr)?.[1] ?? 'false');
  const { spec } = await read('kubectl apply -f clone.yaml');
  const location = { destination, cluster: { namespace: 'prod', name: 'production' } };
  expect(spec).toMatchObject({ size: 5, deletionProtection: false, auth: { enabled: true } });
  expect(spec.bootstrap).toMatchObject({ restore: { source: 'Location', location, target: 'Newest' } });
  expect(spec.backup).toEqual({});
  const [copy, original] = await Promise.all(
    ['staging', 'prod'].map((namespace) => read(`kubectl -n ${namespace} get secret backup-keys`)),
  );
  expect(copy.data).toEqual(original.data);
});

test('the clone of an EtcdSnapshot names its place in the store', async () => {
  const { metadata, spec } = await read('kubectl etcdc restore first small -n prod --to-namespace staging --size 1');
  expect([metadata.namespace, spec.size]).toEqual(['staging', 1]);
  expect(spec.bootstrap.restore).toMatchObject({ source: 'Location', location: { destination, manifest } });
});

test('the name of a cluster without --at gets the advice', async () => {
  await expect(shell('kubectl etcdc restore production staging -n prod')).rejects.toThrow('add `--at newest`');
});

test('a dry run in place prints the operation, and creates none', async () => {
  const printed = await read('kubectl etcdc restore production -n prod --at newest --in-place --dry-run');
  expect(printed).toMatchObject({ kind: 'EtcdOperation', spec: { type: 'Restore', clusterID: 'cafe' } });
  expect((await read('kubectl -n prod get etcdoperations')).items).toEqual([]);
});

test('the label finds what the plugin creates, and an operation has the UID of its cluster', async () => {
  await shell('kubectl etcdc restart production -n prod');
  await shell('kubectl etcdc snapshot production -n prod');
  const { items } = await read('kubectl -n prod get etcdop,etcdsnap -l etcdoperator.dev/part-of=production');
  const { uid } = (await read('kubectl -n prod get etcdclusters production')).metadata;
  expect(items).toMatchObject([
    { kind: 'EtcdOperation', metadata: { labels: { 'etcdoperator.dev/cluster-uid': uid } } },
    { kind: 'EtcdSnapshot' },
  ]);
});
