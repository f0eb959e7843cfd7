/**
 * The controller of EtcdUsers with its watches, at a real kube-apiserver that checks owner references, and with the
 * role of the operator. The test writes the status and the notes of the cluster. The tests tell one story.
 *
 * @level full
 * @builds kubernetes, etcd-3.6
 */
import { readFile, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { createNamespaceBudgets } from '../../../src/controllers/runtime/budgets.ts';
import type { Controller } from '../../../src/controllers/runtime/loop.ts';
import { startUserController } from '../../../src/controllers/user/controller.ts';
import type { EtcdUser } from '../../../src/crd/schema/etcduser.ts';
import { etcdClusters, etcdUsers } from '../../../src/crd/kinds.ts';
import { createKube, type KubeClient } from '../../../src/kube/client.ts';
import { monotonicClock } from '../../../src/kube/clock.ts';
import { createEventRecorder } from '../../../src/kube/events.ts';
import { secretKind } from '../../../src/kube/objects.ts';
import { encodeSecretData } from '../../../src/pki/secret-data.ts';
import { createLog } from '../../../src/process/log.ts';
import { createMetrics } from '../../../src/process/metrics.ts';
import { etcdClusterCrd, etcdUserCrd } from '../../../tools/generate/crds.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { plainUser, startApiserverOver, type Apiserver } from '../../support/environments/apiserver.ts';
import { delegatingAuth } from '../../support/loop/accounts.ts';
import { grantFor, tenantSecret, putGrants, servingStatus, tenant, valuesOf } from '../../support/loop/bindings.ts';
import { CertificateControllerHarness, tlsSpec } from '../../support/loop/certificates.ts';
import { crdsPath, retryUntilStatus } from '../../support/environments/crd.ts';
import { until } from '../../support/e2e/wait.ts';
import { startLocalEtcd, type LocalEtcd } from '../../support/environments/local-etcd.ts';
import { at } from '../../support/loop/loop.ts';
import { rawApi, type RawApi } from '../../support/environments/raw-api.ts';

let etcd: LocalEtcd;
let server: Apiserver;
let api: RawApi;
let kube: KubeClient;
let operator: KubeClient;
let controller: Controller | undefined;
let requests = 0;
const metrics = createMetrics();
const ours = '/apis/etcdoperator.dev/v1alpha1';
const rbac = '/apis/rbac.authorization.k8s.io/v1';

async function asOperator(): Promise<KubeClient> {
  const roles = parseAllDocuments(await readFile('manifests/rbac/clusterrole.yaml', 'utf8')).map((each) => each.toJS());
  const rules = roles.flatMap((role) => role?.rules ?? []);
  const metadata = { name: 'operator' };
  await api.create(`${rbac}/clusterroles`, { metadata, rules });
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', ...metadata };
  await api.create(`${rbac}/clusterrolebindings`, {
    metadata,
    roleRef,
    subjects: [{ kind: 'User', name: plainUser.name }],
  });
  const config = JSON.parse(await readFile(server.kubeconfig, 'utf8'));
  const kubeConfig = `${server.kubeconfig}-operator`;
  await writeFile(
    kubeConfig,
    JSON.stringify({ ...config, users: [{ name: 'admin', user: { token: plainUser.token } }] }),
  );
  return createKube({ userAgent: 'test', kubeConfig, observeCall: () => (requests += 1) });
}

async function createCluster(): Promise<void> {
  const spec = { tls: tlsSpec('Require', 'Disabled'), auth: delegatingAuth };
  const cluster = { apiVersion: etcdClusters.apiVersion, kind: 'EtcdCluster', metadata: at, spec };
  await retryUntilStatus(() => api.create(`${ours}/namespaces/prod/etcdclusters`, cluster), 201);
  expect((await api.patch(`${ours}/namespaces/prod/etcdclusters/shop/status`, { status: servingStatus })).message).toBe(
    '',
  );
  await reconcileCertificates();
}

async function reconcileCertificates(): Promise<void> {
  const certificates = new CertificateControllerHarness({ kube, now: Date.now() });
  do await certificates.pass();
  while (certificates.nextMs === 0);
}

beforeAll(async () => {
  etcd = await startLocalEtcd((await ensureBinaries(['etcd-3.6'], () => undefined))('etcd-3.6', 'etcd'), 1);
  const strict = '--enable-admission-plugins=OwnerReferencesPermissionEnforcement';
  server = await startApiserverOver([`--etcd-servers=${etcd.clientURLs.join()}`, strict]);
  api = await rawApi(server.kubeconfig);
  kube = await createKube({ userAgent: 'test', kubeConfig: server.kubeconfig });
  for (const crd of [etcdUserCrd, etcdClusterCrd]) await api.create(crdsPath, crd());
  for (const name of ['prod', 'team-a', 'team-b']) await api.create('/api/v1/namespaces', { metadata: { name } });
  operator = await asOperator();
  await createCluster();
  controller = startUserController({
    kube: operator,
    writer: operator,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: createEventRecorder({ kube: operator, clock: monotonicClock, instance: 'test' }),
    log: createLog('error'),
    metrics,
  });
}, 600_000);

afterAll(async () => {
  await controller?.stop();
  for (const client of [kube, operator, api]) client.close();
  await server.stop();
  await etcd[Symbol.asyncDispose]();
});

const create = (where: typeof tenant): Promise<EtcdUser> =>
  kube.create(etcdUsers, {
    apiVersion: etcdUsers.apiVersion,
    kind: 'EtcdUser',
    metadata: where,
    spec: { cluster: at },
  });
const reasonOf = ({ status }: EtcdUser) => status?.conditions?.find(({ type }) => type === 'Ready')?.reason ?? '';

/** Without a watch, the next pass would be up to 45 s away. */
const says = (reason: string): Promise<EtcdUser> =>
  until(
    reason,
    async () => {
      const user = await kube.get(etcdUsers, tenant);
      return reasonOf(user) === reason ? { is: user } : { seen: JSON.stringify(user.status) };
    },
    20,
  );
const delegate = (delegations: readonly object[]) => kube.patch(etcdClusters, at, { spec: { auth: { delegations } } });

test('a user follows the notes and the spec of its cluster at once', async () => {
  const user = await create(tenant);
  await says('WaitingForCluster');
  await putGrants(kube, [grantFor(user)]);
  expect((await says('LoginWorks')).status).toMatchObject({ binding: { name: 'app-etcd' }, observedGeneration: 1 });
  await delegate([]);
  await says('NotDelegated');
  await delegate(delegatingAuth.delegations);
  await says('LoginWorks');
});

test('a secretTemplate reaches only its own Secret, and so does its removal', async () => {
  const marked = async () =>
    (await kube.list(secretKind, {})).items.flatMap(({ metadata: { name, labels = {}, annotations = {} } = {} }) =>
      'copy' in labels || 'example.com/copy' in annotations ? [`${name} ${annotations['example.com/copy']}`] : [],
    );
  const setBoth = async (secretTemplate: object | null) => {
    await kube.patch(etcdClusters, at, { spec: { tls: { client: { secretTemplate } } } });
    await reconcileCertificates();
    await kube.patch(etcdUsers, tenant, { spec: { secretTemplate } });
    await putGrants(kube, [grantFor(await kube.get(etcdUsers, tenant))]);
  };
  const shows = (expected: readonly string[]) =>
    until(
      'the template',
      async () => {
        const seen = (await marked()).sort().join();
        return seen === expected.join() ? { is: true } : { seen };
      },
      20,
    );
  await setBoth({ labels: { copy: 'yes' }, annotations: { 'example.com/copy': 'a,b' } });
  await shows(['app-etcd a,b', 'shop-client-tls a,b']);
  await setBoth(null);
  await shows([]);
  const reserved = { spec: { secretTemplate: { labels: { 'etcdoperator.dev/user': 'other' } } } };
  await expect(kube.patch(etcdUsers, tenant, reserved)).rejects.toThrow('secretTemplate.labels must not contain');
});

test('an edited Secret without its owner comes back within a minute', async () => {
  await kube.patch(secretKind, tenantSecret, {
    metadata: { ownerReferences: [] },
    data: encodeSecretData({ port: '1' }),
  });
  const found = await until(
    'the port',
    async () => {
      const secret = await kube.get(secretKind, tenantSecret);
      return valuesOf(secret)['port'] === '2379' ? { is: secret } : { seen: 'the edit' };
    },
    60,
  );
  expect(found.metadata?.ownerReferences).toEqual([expect.objectContaining({ kind: 'EtcdUser', controller: true })]);
});

test('a Secret that is immutable has the words of Kubernetes, and its deletion helps', async () => {
  await api.patch('/api/v1/namespaces/team-a/secrets/app-etcd', { immutable: true });
  await kube.patch(etcdUsers, tenant, { metadata: { annotations: { 'etcdoperator.dev/replace-login': 'now' } } });
  await putGrants(kube, [grantFor(await says('ReplacingLogin'), { replacements: 1 })]);
  expect((await says('SecretRefused')).status?.conditions?.[0]?.message).toContain('immutable');
  await api.delete('/api/v1/namespaces/team-a/secrets/app-etcd');
  await putGrants(kube, [grantFor(await says('ReplacingLogin'), { replacements: 2 })]);
  expect((await says('LoginWorks')).status).toMatchObject({ replacements: 2, formerLoginEndTime: expect.any(String) });
});

test('the metrics have the user while it exists', async () => {
  const series = async () => (await metrics.registry.metrics()).match(/^etcd_operator_user_\w+\{.*/gm) ?? [];
  expect(await series()).toEqual([
    'etcd_operator_user_ready{namespace="team-a",name="app"} 1',
    expect.stringContaining('certificate_expiry_timestamp_seconds'),
  ]);
  await api.delete(`${ours}/namespaces/team-a/etcdusers/app`);
  await until('no series', async () => ((await series()).length === 0 ? { is: true } : { seen: 'some' }), 20);
});

test('200 users become Ready with few requests each, although the notes change for each one', async () => {
  const before = requests;
  const users: EtcdUser[] = [];
  for (let n = 0; n < 200; n += 1) {
    users.push(await create({ namespace: 'team-b', name: `app-${String(n)}` }));
    await putGrants(
      kube,
      users.map((user) => grantFor(user)),
    );
  }
  await until('all users', async () => {
    const ready = (await kube.list(etcdUsers, {})).items.filter((user) => reasonOf(user) === 'LoginWorks');
    return ready.length === 200 ? { is: true } : { seen: String(ready.length) };
  });
  expect((requests - before) / 200).toBeLessThan(25);
});
