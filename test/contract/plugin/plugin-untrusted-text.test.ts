/**
 * Text of tenants that a real kube-apiserver accepts, on its way through the plugin to the real kubectl and the
 * terminal.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 * @once
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { namespaceLeaseName } from '../../../src/kube/sharding/namespace-leases.ts';
import { yamlComment, yamlDocument } from '../../../src/plugin/yaml.ts';
import { installation } from '../../support/move-in/installations.ts';
import { startPluginTestEnv, type PluginTestEnv } from '../../support/tenants/plugin-test-env.ts';
import { controlCharacter } from '../../support/builders/untrusted-text.ts';
import { yamlPairs as pairs, yamlTexts } from '../../support/builders/yaml-texts.ts';

let testEnv: PluginTestEnv;
let kubeconfig: string;

const text = 'a\u001B[31m\u009B\u202E\nFORGED';
const time = '2026-01-01T00:00:00Z';

async function create(path: string, object: object): Promise<void> {
  expect((await testEnv.api.create(path, object)).message).toBe('');
}

beforeAll(async () => {
  testEnv = await startPluginTestEnv();
  await testEnv.createNamespace('shop');
  kubeconfig = await testEnv.readerOf('shop', ['configmaps']);
  const plan = { kind: 'Wait', reason: 'WaitingForSnapshot', message: text, sinceTime: time };
  const conditions = [
    { type: 'Available', status: 'False', reason: 'NoQuorum', message: text, lastTransitionTime: time },
  ];
  await testEnv.put('EtcdCluster', 'shop/etcd', {}, { observedGeneration: 1, plan, conditions });
  await testEnv.put('EtcdUser', 'shop/api', { cluster: { name: 'etcd' } }, { observedGeneration: 1, username: text });
}, 600_000);
afterAll(() => testEnv.stop());

/** The objects that kubectl finds in this YAML. */
function readByKubectl(input: string): readonly Record<string, unknown>[] {
  const args = [`--kubeconfig=${kubeconfig}`, 'annotate', '--local', '--filename=-', 'read=yes', '--output=json'];
  const env = { PATH: testEnv.path, HOME: testEnv.folder };
  const output = execFileSync('kubectl', args, { input, env, encoding: 'utf8', maxBuffer: 2 ** 26 });
  return output.split(/^(?=\{)/m).map((object) => JSON.parse(object));
}

test('kubectl reads comments, and keys and values as they are', () => {
  const object = { apiVersion: 'example.com/v1', kind: 'Texts', metadata: { name: 'a' } };
  const read = readByKubectl(`${yamlComment(yamlTexts)}${yamlDocument({ ...object, pairs, strings: yamlTexts })}`);
  expect(read.map((each) => [each['pairs'], each['strings']])).toEqual([[pairs, yamlTexts]]);
});

test('the owner of a StatefulSet adds no object to the manifest of move-in', async () => {
  const marker = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'marker' } });
  const ownerReferences = [{ apiVersion: 'v1', kind: 'A', uid: '1', name: `a\u0085${marker}\u0085---\u0085#` }];
  const { set } = installation({ container: {} });
  await create('/apis/apps/v1/namespaces/shop/statefulsets', {
    ...set,
    metadata: { ...set.metadata, ownerReferences },
  });
  // The comment follows once more, from standard error.
  const printed = await testEnv.etcdc('move-in', 'etcd', '--namespace=shop');
  expect(readByKubectl(printed).map(({ kind }) => kind)).toEqual(['EtcdCluster']);
});

test('the holder of a Lease is no option of kubectl', async () => {
  await testEnv.createNamespace('blog');
  await testEnv.put('EtcdCluster', 'blog/etcd', {});
  const lease = { metadata: { name: namespaceLeaseName }, spec: { holderIdentity: 'x/--help' } };
  await create('/apis/coordination.k8s.io/v1/namespaces/blog/leases', lease);
  await expect(testEnv.etcdc('status', '-A')).resolves.toMatch(/^CLUSTER .*\nblog\/etcd .*\n( {4}.*\n)*shop\/etcd /);
});

test('a status has no effect on the terminal', async () => {
  const output = await testEnv.etcdc('status', 'etcd', '--namespace=shop');
  expect(output).toContain(String.raw`a\u{1b}[31m`);
  expect(output).not.toMatch(controlCharacter);
});

test('the files of a report have no effect on the terminal, and JSON keeps its data', async () => {
  await testEnv.etcdc('report', 'etcd', '--namespace=shop');
  execFileSync('tar', ['-xzf', 'etcdc-report-etcd.tgz'], { cwd: testEnv.folder });
  const read = (file: string) => readFileSync(join(testEnv.folder, 'etcdc-report-etcd', file), 'utf8');
  const files = readdirSync(join(testEnv.folder, 'etcdc-report-etcd')).filter((file) => !file.endsWith('.yaml'));
  expect(files.filter((file) => controlCharacter.test(read(file)))).toEqual([]);
  expect(read('status.txt')).not.toMatch(/^FORGED/m);
  expect(JSON.parse(read('etcdusers.json')).items[0].status.username).toBe(text);
});
