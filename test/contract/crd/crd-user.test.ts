/**
 * The CRD of EtcdUsers and the delegations of a cluster on a real kube-apiserver: what is refused with which sentence.
 *
 * @level core
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { messages } from '../../../src/crd/schema/messages.ts';
import type { Written } from '../../support/builders/cluster-specs.ts';
import { startCrdGround, strict, told, users, type CrdGround } from '../../support/environments/crd.ts';

let ground: CrdGround;

beforeAll(async () => {
  ground = await startCrdGround();
}, 600_000);
afterAll(() => ground.stop());
beforeEach(() => ground.clear());

const create = (spec: Written, name = 'web') =>
  ground.api.create(`${users}?${strict}`, {
    apiVersion: 'etcdoperator.dev/v1alpha1',
    kind: 'EtcdUser',
    metadata: { name },
    spec: { cluster: { name: 'etcd' }, ...spec },
  });
const change = (spec: Written) => ground.api.patch(`${users}/web?${strict}`, { spec });

test.each<[Written, string]>([
  [{ cluster: { name: 'db/etcd' } }, messages.userCluster],
  [{ cluster: { name: 'etcd', namespace: '' } }, messages.userNamespace],
  [{ name: 'root' }, messages.reservedUser],
  [{ name: '_operator' }, messages.reservedUser],
  [{ permissions: [{ access: 'Read' }] }, messages.userPermission],
  [{ permissions: [{ access: 'Read', key: 'b', rangeEnd: 'a' }] }, messages.userPermission],
  [{ secretName: 'Web_etcd' }, messages.userSecret],
])('the EtcdUser %j is refused', async (spec, message) => {
  expect(told(await create(spec))).toEqual([message]);
});

test('the name of an EtcdUser has at most 63 characters', async () => {
  expect(told(await create({}, 'a'.repeat(64)))).toEqual([messages.userObjectName]);
});

test('the login can change until the status has it', async () => {
  await create({ login: 'Certificate' });
  expect(told(await change({ login: 'Password' }))).toEqual([]);
  await ground.api.patch(`${users}/web/status?${strict}`, { status: { login: 'Password' } });
  expect(told(await change({ login: 'Certificate' }))).toEqual([messages.loginKept]);
  expect(told(await change({ login: null }))).toEqual([]);
});

const delegating = (delegation: Written, enabled = true): Written => ({
  tls: { client: { mode: 'Require' } },
  auth: { enabled, delegations: [{ namespaces: ['shop', 'team-*', '*'], prefix: '/{namespace}/', ...delegation }] },
});

test.each<[Written, string]>([
  [delegating({ prefix: '' }), messages.delegatedEverything],
  [delegating({ prefix: '/{Namespace}/' }), messages.delegatedPlaceholder],
  [delegating({ prefix: '/{{ namespace }}/' }), messages.delegatedPlaceholder],
  [delegating({ namespaces: ['shop, blog'] }), messages.delegatedNamespace],
  [delegating({}, false), messages.delegationsNeedAuth],
  [
    {
      ...delegating({}),
      auth: { enabled: true, delegations: [{ namespaces: ['a'], prefix: '/a/' }], users: [{ name: 'server' }] },
    },
    messages.serverUser,
  ],
  [{ auth: { users: [{ name: '_operator' }] } }, messages.operatorUser],
])('the cluster %j is refused', async (spec, message) => {
  expect(told(await ground.create(spec))).toEqual([message]);
});

test('while delegations exist, authentication stays on', async () => {
  expect(told(await ground.create(delegating({})))).toEqual([]);
  expect(told(await ground.change({ auth: { enabled: false } }))).toEqual([messages.delegationsNeedAuth]);
});
