/**
 * The types RestoreKeys and ListChanges on a real kube-apiserver.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { messages } from '../../../src/crd/schema/messages.ts';
import type { RawSpec } from '../../support/builders/spec-types.ts';
import {
  operationsPath,
  startCrdTestEnv,
  strictValidation,
  validationMessages,
  type CrdTestEnv,
} from '../../support/environments/crd.ts';
import { keyChangesStatus, restoreKeysOutcome } from '../../support/builders/outcomes.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());
beforeEach(() => env.clear());

const restoring = (more: RawSpec = {}): RawSpec => ({
  type: 'RestoreKeys',
  clusterID: 'cafe',
  restoreKeys: { prefix: '/shop/', target: 'Time', time: '2026-01-31T10:14:59+01:00', ...more },
});

const namespaceRestore = (more: RawSpec = {}): RawSpec =>
  restoring({ prefix: undefined, target: undefined, time: undefined, kubernetesNamespace: 'web', ...more });

const create = (spec: RawSpec) =>
  env.api.create(`${operationsPath}?${strictValidation}`, {
    apiVersion: 'etcdoperator.dev/v1alpha1',
    kind: 'EtcdOperation',
    metadata: { name: 'now' },
    spec: { clusterName: 'etcd', ...spec },
  });

test.each<[string, RawSpec]>([
  ['a prefix', restoring({ overwrite: true, previewRevision: 2 ** 40 })],
  ['a key', restoring({ prefix: undefined, key: '/a', target: 'Revision', time: undefined, revision: 2 ** 40 })],
  ['a namespace', namespaceRestore()],
  ['a namespace with all fields', namespaceRestore({ etcdPrefix: '/a', target: 'Revision', revision: 5 })],
  ['a list for a namespace', { type: 'ListChanges', listChanges: { kubernetesNamespace: 'web', etcdPrefix: '/a' } }],
  ['a list', { type: 'ListChanges', listChanges: { key: '/a' } }],
])('%s is taken, with its status', async (_, spec) => {
  await create(spec);
  const status = {
    observedGeneration: 1,
    preview: restoreKeysOutcome,
    restored: restoreKeysOutcome,
    changes: keyChangesStatus,
  };
  await env.api.patch(`${operationsPath}/now/status?${strictValidation}`, { status });
  expect((await env.api.get(`${operationsPath}/now`)).object).toMatchObject({ status });
});

test.each<[string, RawSpec, string]>([
  ['an empty prefix', restoring({ prefix: '' }), messages.keysEmptyPrefix],
  ['no prefix', restoring({ prefix: undefined }), messages.keysChoice],
  ['a prefix and a key', restoring({ key: '/a' }), messages.keysChoice],
  ['a prefix and a namespace', restoring({ kubernetesNamespace: 'web' }), messages.keysChoice],
  ['a prefix without a target', restoring({ target: undefined, time: undefined }), messages.keysTarget],
  ['etcdPrefix without a namespace', restoring({ etcdPrefix: '/a' }), messages.keysEtcdPrefix],
  ['a namespace with a slash', namespaceRestore({ kubernetesNamespace: 'a/b' }), messages.keysNamespace],
  ['a revision without a target', namespaceRestore({ revision: 5 }), messages.restoreTarget],
  ['a list of nothing', { type: 'ListChanges', listChanges: {} }, messages.changesChoice],
  ['no moment', restoring({ time: undefined }), messages.restoreTarget],
  ['no cluster ID', { ...restoring(), clusterID: undefined }, messages.operationClusterID],
  ['keys for another type', { ...restoring(), type: 'Switch' }, messages.operationKeys],
  ['a list without its field', { type: 'ListChanges' }, messages.operationKeys],
])('%s is refused', async (_, spec, message) => {
  expect(validationMessages(await create(spec))).toContain(message);
});

test('a dry run cannot become a restore', async () => {
  await create(restoring({ dryRun: true }));
  const answer = await env.api.patch(`${operationsPath}/now?${strictValidation}`, {
    spec: { restoreKeys: { dryRun: false } },
  });
  expect(validationMessages(answer)).toContain(messages.operationTaskKept);
});
