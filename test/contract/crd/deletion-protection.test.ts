/**
 * The admission policy on a real kube-apiserver: a protected cluster can't be deleted, in words that say how it can,
 * and everything else can.
 *
 * @level core
 * @builds kubernetes, etcd-3.6
 */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { clustersPath, retryUntilStatus, startCrdTestEnv, type CrdTestEnv } from '../../support/environments/crd.ts';
import { buildKustomization } from '../../support/install-objects.ts';
import type { ApiResponse } from '../../support/environments/raw-api.ts';

const folder = fileURLToPath(new URL('../../../manifests/policy', import.meta.url));
const policies = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies';
const bindings = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings';
const configMaps = '/api/v1/namespaces/default/configmaps';

const sentence =
  'EtcdCluster etcd has spec.deletionProtection: true. To delete it, set that to false first: ' +
  `kubectl -n default patch etcdclusters.etcdoperator.dev etcd --type merge -p '{"spec":{"deletionProtection":false}}'`;

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
  for (const object of await buildKustomization(folder)) {
    const path = object.kind === 'ValidatingAdmissionPolicy' ? policies : bindings;
    expect((await env.api.create(path, object)).message).toBe('');
  }
  // A policy counts a moment after it was taken.
  await env.create({ deletionProtection: true });
  await retryUntilStatus(() => env.api.delete(`${clustersPath}/etcd?dryRun=All`), 403);
}, 600_000);
afterAll(() => env.stop());
beforeEach(async () => {
  await env.patchSpec({ deletionProtection: false });
  await env.clear();
});

const told = ({ status, message }: ApiResponse) => [status, message];
const refusal = [403, expect.stringContaining(sentence)];

describe('a protected cluster', () => {
  beforeEach(() => env.create({ deletionProtection: true }));

  test('is not deleted, and it is said how it can be', async () => {
    expect(told(await env.api.delete(`${clustersPath}/etcd`))).toEqual(refusal);
    const { metadata }: { metadata?: { deletionTimestamp?: string } } = await env.stored();
    expect(metadata?.deletionTimestamp).toBeUndefined();
  });

  test('is not deleted with all others either', async () => {
    await env.create({}, 'other');
    expect(told(await env.api.delete(clustersPath))).toEqual(refusal);
    expect((await env.api.get(`${clustersPath}/etcd`)).status).toBe(200);
  });

  test('can be changed', async () => {
    expect((await env.patchSpec({ size: 5 })).status).toBe(200);
  });

  test('is deleted once the protection is lifted', async () => {
    await env.patchSpec({ deletionProtection: false });
    expect((await env.api.delete(`${clustersPath}/etcd`)).status).toBe(200);
    expect((await env.api.get(`${clustersPath}/etcd`)).status).toBe(404);
  });
});

test.each([{}, { deletionProtection: false }])('a cluster with %j is deleted', async (spec) => {
  await env.create(spec);
  expect((await env.api.delete(`${clustersPath}/etcd`)).status).toBe(200);
});

test('other kinds are none of its business', async () => {
  const object = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'etcd' },
    spec: { deletionProtection: true },
  };
  expect((await env.api.create(configMaps, object)).status).toBe(201);
  expect((await env.api.delete(`${configMaps}/etcd`)).status).toBe(200);
});
