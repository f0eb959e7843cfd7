/**
 * `kubectl etcdc clients` with a real kube-apiserver: it pages through the Pods, and names what a reader cannot read.
 * Without a kubelet, there is no log.
 *
 * @level full
 * @builds kubernetes, etcd-3.6
 * @once
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { limits } from '../../../src/plugin/clients/read.ts';
import type { ClientsReport } from '../../../src/plugin/clients/report.ts';
import { startPluginTestEnv, type PluginTestEnv } from '../../support/tenants/plugin-test-env.ts';

let env: PluginTestEnv;

async function createPod(namespace: string, name: string, secret: string): Promise<void> {
  const spec = { containers: [{ name: 'app', image: 'app', envFrom: [{ secretRef: { name: secret } }] }] };
  expect((await env.api.create(`/api/v1/namespaces/${namespace}/pods`, { metadata: { name }, spec })).message).toBe('');
}

beforeAll(async () => {
  env = await startPluginTestEnv();
  for (const name of ['platform', 'shop']) {
    await env.createNamespace(name);
    await env.api.create(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: 'default' } });
  }
  const tls = { peerMode: 'Require', clientMode: 'Require', clientSecret: 'etcd-client-tls' };
  await env.put('EtcdCluster', 'platform/etcd', { tls: {} }, { endpoint: 'https://etcd-client:2379', tls });
  const bound = { login: 'Certificate', binding: { name: 'api-etcd' } };
  await env.put('EtcdUser', 'shop/api', { cluster: { name: 'etcd', namespace: 'platform' } }, bound);
  for (let n = 0; n < limits.podsPerPage; n++) await createPod('platform', `other-${String(n)}`, 'other');
  await createPod('platform', 'web', 'etcd-client-tls');
  await createPod('shop', 'api', 'api-etcd');
}, 600_000);
afterAll(() => env.stop());

async function clientsFor(...resources: readonly string[]) {
  const reader = resources.length === 0 ? [] : [`--kubeconfig=${await env.readerOf('platform', resources)}`];
  const { pods, unread }: ClientsReport = JSON.parse(await env.etcdc('clients', 'platform/etcd', '-ojson', ...reader));
  return { pods: pods.map(({ name }) => name).toSorted(), unread: unread.join('\n') };
}

test('finds a Pod on the second page, and one in the namespace of an EtcdUser', async () => {
  expect(await clientsFor()).toEqual({ pods: ['api', 'web'], unread: expect.not.stringMatching(/Pods|EtcdUsers/) });
});

test('names the EtcdUsers that a reader of one namespace cannot list', async () => {
  expect(await clientsFor('etcdclusters', 'etcdusers', 'pods')).toEqual({
    pods: ['web'],
    unread: expect.stringContaining('The EtcdUsers of other namespaces: you cannot list them.'),
  });
});

test('needs only the EtcdCluster', async () => {
  expect(await clientsFor('etcdclusters')).toEqual({
    pods: [],
    unread: expect.stringMatching(/The Pods of the namespace platform: you cannot[^]*EtcdUsers: you cannot/),
  });
});
