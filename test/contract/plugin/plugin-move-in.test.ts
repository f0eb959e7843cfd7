/**
 * `kubectl etcdc move-in` and `switch` with a real kube-apiserver: the CRD accepts each manifest, and the printed
 * commands work.
 *
 * @level full
 * @builds kubernetes, etcd-3.6
 * @once
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { apiVersion } from '../../../src/crd/kinds.ts';
import { validateSpec } from '../../../src/crd/validate.ts';
import {
  sourceCA,
  installation,
  password,
  service,
  installationShapes,
  type InstallationShape,
} from '../../support/move-in/installations.ts';
import { startPluginTestEnv, type PluginTestEnv } from '../../support/tenants/plugin-test-env.ts';

let testEnv: PluginTestEnv;

async function create(path: string, object: object) {
  const answer = await testEnv.api.create(`${path}?fieldValidation=Strict`, object);
  expect(answer.message).toBe('');
  return answer.object;
}

async function install(namespace: string, shape: InstallationShape): Promise<void> {
  const { set, services, held } = installation(shape);
  await testEnv.createNamespace(namespace);
  await create(`/apis/apps/v1/namespaces/${namespace}/statefulsets`, {
    ...set,
    metadata: { ...set.metadata, namespace },
  });
  for (const each of services) await create(`/api/v1/namespaces/${namespace}/services`, each);
  for (const { kind, name, annotations, data } of held) {
    const content = kind === 'Secret' ? { stringData: data } : { data };
    await create(`/api/v1/namespaces/${namespace}/${kind.toLowerCase()}s`, {
      metadata: { name, annotations },
      ...content,
    });
  }
}

beforeAll(async () => {
  testEnv = await startPluginTestEnv();
  for (const [name, shape] of Object.entries<InstallationShape>(installationShapes)) await install(name, shape);
}, 600_000);
afterAll(() => testEnv.stop());

const all = (namespace: string, plural: string) => `/apis/${apiVersion}/namespaces/${namespace}/${plural}`;

test.each(Object.keys(installationShapes))('Kubernetes and the operator accept the manifest for %s', async (name) => {
  const text = await testEnv.etcdc('move-in', 'sts/etcd', '-n', name);
  expect(text).not.toContain(password);
  expect((await testEnv.api.get(all(name, 'etcdclusters'))).object['items']).toEqual([]);
  const { spec } = await create(all(name, 'etcdclusters'), parse(text));
  expect(validateSpec(Object(spec))).toEqual([]);
});

/** Runs the first command in the comments of the manifest. */
async function runPrintedCommand(namespace: string): Promise<void> {
  const [, command = ''] = /`(kubectl .*)`/.exec(await testEnv.etcdc('move-in', 'etcd', '-n', namespace)) ?? [];
  const env = { PATH: testEnv.path, KUBECONFIG: join(testEnv.folder, 'kubeconfig'), HOME: testEnv.folder };
  await promisify(execFile)('bash', ['-c', command], { env });
}

test('the printed command makes a headless Service for members that advertise only their Service', async () => {
  await runPrintedCommand('only-service');
  const { object } = await testEnv.api.get('/api/v1/namespaces/only-service/services/etcd-new-source');
  expect(object['spec']).toMatchObject({
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    selector: { app: 'etcd' },
  });
});

test('a Deployment gives the size of its PVC, and gets a headless Service because its Pod has no name', async () => {
  const namespace = 'deployed';
  const args = ['--listen-client-urls=http://0.0.0.0:2379', '--advertise-client-urls=http://0.0.0.0:2379'];
  const { set, services } = installation({
    replicas: 1,
    container: { args },
    pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'old' } }] },
    services: [service('etcd')],
  });
  const { replicas, selector, template } = { ...set.spec };
  await testEnv.createNamespace(namespace);
  await create(`/apis/apps/v1/namespaces/${namespace}/deployments`, {
    metadata: { name: 'etcd' },
    spec: { replicas, selector, template },
  });
  await create(`/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
    metadata: { name: 'old' },
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'fast', resources: { requests: { storage: '20Gi' } } },
  });
  for (const each of services) await create(`/api/v1/namespaces/${namespace}/services`, each);

  const text = await testEnv.etcdc('move-in', 'deployment/etcd', '-n', namespace);
  expect(await testEnv.etcdc('move-in', 'etcd', '-n', namespace)).toBe(text);
  expect(text).toContain('the etcd of the Deployment etcd');
  expect(text).not.toMatch(/no PVC|Left out of the PVCs|the volume data/);
  expect((await create(all(namespace, 'etcdclusters'), parse(text)))['spec']).toMatchObject({
    size: 1,
    storage: { size: '20Gi', storageClassName: 'fast' },
    standby: { services: ['etcd'], endpoints: { urls: ['http://etcd-new-source.deployed.svc:2379'] } },
  });
  await runPrintedCommand(namespace);
  const { object } = await testEnv.api.get(`/api/v1/namespaces/${namespace}/services/etcd-new-source`);
  expect(object['spec']).toMatchObject({ clusterIP: 'None', selector: { app: 'etcd' } });
});

test('the defaults that Kubernetes adds to a StatefulSet are no differences', async () => {
  const text = await testEnv.etcdc('move-in', 'etcd', '-n', 'bitnami');
  expect(new Set(text.match(/(?<=Left out of the )[^.]*/g))).toEqual(new Set(['Pods: image and labels']));
  expect(text).not.toContain('cannot list');
});

test('users of the names of Pods are named, and so are the kinds that cannot be listed', async () => {
  const data = { endpoints: 'etcd-0.etcd-headless:2379' };
  await create('/api/v1/namespaces/bitnami/configmaps', { metadata: { name: 'milvus' }, data });
  const kubeconfig = await testEnv.readerOf('bitnami', ['statefulsets', 'services', 'configmaps']);
  const text = await testEnv.etcdc('move-in', 'etcd', '-n', 'bitnami', `--kubeconfig=${kubeconfig}`);
  expect(text).toMatch(/WHO CAN CONNECT\n.*ConfigMap\/milvus:/);
  expect(text).toMatch(/cannot list:[^.]*NetworkPolicy[^.]*Deployment/);
});

test('the printed command makes the Secret of the feeder from Secrets with other keys', async () => {
  await runPrintedCommand('druid');
  const dataOf = async (name: string) =>
    Object((await testEnv.api.get(`/api/v1/namespaces/druid/secrets/${name}`)).object['data']);
  expect(await dataOf('etcd-new-source')).toEqual({ 'ca.crt': btoa(sourceCA.pem), ...(await dataOf('etcd-client')) });
});

test.each([
  [['absent'], 'no StatefulSet or Deployment absent'],
  [['deployment/etcd'], 'no StatefulSet or Deployment deployment/etcd'],
  [['etcd', '--name=etcd'], 'Choose another name'],
  [['etcd', '--name=Store'], 'lower case letters'],
])('move-in %j says what is wrong', async (words, says) => {
  await expect(testEnv.etcdc('move-in', ...words, '-n', 'bitnami')).rejects.toThrow(says);
});

test('switch creates the operation only for a copy that is ready', async () => {
  const spec = { standby: { endpoints: { urls: ['http://old:2379'] } } };
  const condition = {
    type: 'ReadyToSwitch',
    reason: 'Any',
    message: 'A name is missing.',
    lastTransitionTime: '2026-01-01T00:00:00Z',
  };
  const status = (is: string) => ({
    clusterID: 'cafe',
    standby: { phase: 'Following' },
    conditions: [{ ...condition, status: is }],
  });
  await testEnv.put('EtcdCluster', 'default/plain', {});
  await testEnv.put('EtcdCluster', 'default/early', spec, status('False'));
  await testEnv.put('EtcdCluster', 'default/ready', spec, status('True'));
  await expect(testEnv.etcdc('switch', 'plain')).rejects.toThrow('is not a standby');
  await expect(testEnv.etcdc('switch', 'early')).rejects.toThrow('not ready to switch. A name is missing.');
  expect(await testEnv.etcdc('switch', 'ready')).toContain('kubectl etcdc status ready -n default -w');
  const { items } = (await testEnv.api.get(all('default', 'etcdoperations'))).object;
  expect(items).toMatchObject([{ spec: { type: 'Switch', clusterName: 'ready', clusterID: 'cafe' } }]);
});
