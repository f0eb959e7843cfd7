/**
 * The CRD of operations on a real kube-apiserver: what is taken, what is refused with which sentence, and that what was
 * asked for, and what was done, can't be changed.
 *
 * @level core
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { messages } from '../../../src/crd/schema/messages.ts';
import type { RawSpec } from '../../support/builders/spec-types.ts';
import {
  crdsPath,
  operationsPath,
  startCrdTestEnv,
  strictValidation,
  validationMessages,
  type CrdTestEnv,
} from '../../support/environments/crd.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());
beforeEach(() => env.clear());

const restart: RawSpec = { clusterName: 'etcd', type: 'Restart' };

const restore: RawSpec = {
  clusterName: 'etcd',
  type: 'Restore',
  clusterID: 'cafe',
  restore: { source: 'Snapshot', snapshotName: 'nightly' },
};

const replacement: RawSpec = { clusterName: 'etcd', type: 'ReplaceMember', clusterID: 'cafe', member: 'etcd-abcde' };

const create = (spec: RawSpec, name = 'now') =>
  env.api.create(`${operationsPath}?${strictValidation}`, {
    apiVersion: 'etcdoperator.dev/v1alpha1',
    kind: 'EtcdOperation',
    metadata: { name },
    spec,
  });
const change = (spec: RawSpec) => env.api.patch(`${operationsPath}/now?${strictValidation}`, { spec });
const report = (status: RawSpec) => env.api.patch(`${operationsPath}/now/status?${strictValidation}`, { status });
const stored = async () => (await env.api.get(`${operationsPath}/now`)).object;

test('the definition is established with nothing to complain of', async () => {
  const { object } = await env.api.get(`${crdsPath}/etcdoperations.etcdoperator.dev`);
  const { status }: { status: { conditions: { type: string; status: string }[]; acceptedNames: object } } = JSON.parse(
    JSON.stringify(object),
  );
  expect(status.acceptedNames).toMatchObject({ shortNames: ['etcdop'], categories: ['etcdoperator'] });
  expect(status.conditions.map((condition) => `${condition.type} ${condition.status}`)).toEqual([
    'NamesAccepted True',
    'Established True',
  ]);
});

describe('taken', () => {
  test.each<[string, RawSpec]>([
    ['a restart', restart],
    ['one that ignores windows', { ...restart, ignoreWindow: true }],
    ['a restore in place', restore],
    ['a comparison', { clusterName: 'etcd', type: 'CheckIntegrity' }],
    ['a replacement', replacement],
    ...['1s', '90m', '24h'].map((ttl): [string, RawSpec] => [`kept for ${ttl}`, { ...restart, ttlAfterFinished: ttl }]),
  ])('%s, with its defaults', async (_, spec) => {
    const answer = await create(spec);
    expect([answer.status, answer.message]).toEqual([201, '']);
    expect(await stored()).toMatchObject({
      spec: { ignoreWindow: false, ...spec },
      status: { observedGeneration: -1 },
    });
  });

  test('is a name of 63 characters', async () => {
    expect((await create(restart, 'a'.repeat(63))).status).toBe(201);
  });
});

describe('refused', () => {
  test.each<[string, RawSpec, readonly string[]]>([
    ['no cluster', { type: 'Restart' }, []],
    ['no type', { clusterName: 'etcd' }, []],
    ['a type that is not there yet', { ...restart, type: 'Compact' }, []],
    ['another leader without its name', { ...restart, type: 'MoveLeader' }, [messages.operationMember]],
    ['a restart that deletes old values', { ...restart, compact: true }, [messages.operationCompact]],
    ['a restart with a survivor', { ...restart, survivor: 'etcd-abcde' }, [messages.operationRecovery]],
    ['a restore that names no etcd cluster', { ...restore, clusterID: null }, [messages.operationClusterID]],
    ['a replacement that names no etcd cluster', { ...replacement, clusterID: null }, [messages.operationClusterID]],
    ['a replacement without a member', { ...replacement, member: null }, [messages.operationMember]],
    ['a restart of one member', { ...restart, member: 'etcd-abcde' }, [messages.operationMember]],
    [
      'a restart with a snapshot',
      { ...restore, type: 'Restart' },
      [messages.operationRestore, messages.operationClusterID],
    ],
    ['a name that no cluster can have', { ...restart, clusterName: 'Etcd' }, [messages.operationCluster]],
    ['the cluster of another namespace', { ...restart, clusterName: 'other/etcd' }, [messages.operationCluster]],
    ...['', '0s', '10'].map((ttl): [string, RawSpec, readonly string[]] => [
      `kept for "${ttl}"`,
      { ...restart, ttlAfterFinished: ttl },
      [messages.operationTtl],
    ]),
  ])('%s', async (_, spec, says) => {
    const answer = await create(spec);
    expect(answer.status).toBe(422);
    if (says.length > 0) expect(validationMessages(answer)).toEqual(says);
    expect((await env.api.get(`${operationsPath}/now`)).status).toBe(404);
  });

  test('an unknown field', async () => {
    expect((await create({ ...restart, node: 'a' })).message).toContain('unknown field');
  });

  test('a longer name', async () => {
    expect(validationMessages(await create(restart, 'a'.repeat(64)))).toEqual([messages.operationName]);
  });
});

describe('what was asked for', () => {
  test.each<[string, RawSpec]>([
    ['cluster', { clusterName: 'other' }],
    ['windows', { ignoreWindow: true }],
    ['windows, left out', { ignoreWindow: null, clusterName: 'other' }],
  ])('is kept: %s', async (_, spec) => {
    await create(restart);
    expect(validationMessages(await change(spec))).toEqual([messages.operationKept]);
  });

  test.each<[string, RawSpec]>([
    ['cluster ID', { clusterID: 'beef' }],
    ['snapshot', { restore: { snapshotName: 'other' } }],
  ])('is kept in a restore: %s', async (_, spec) => {
    await create(restore);
    expect(validationMessages(await change(spec))).toEqual([messages.operationTaskKept]);
  });

  test('is kept in a replacement: member', async () => {
    await create(replacement);
    expect(validationMessages(await change({ member: 'etcd-other' }))).toEqual([messages.operationTaskKept]);
  });

  test('but for how long it is kept', async () => {
    await create(restart);
    expect((await change({ ttlAfterFinished: '1h' })).status).toBe(200);
    expect((await change({ ttlAfterFinished: null })).status).toBe(200);
  });
});

describe('what was done', () => {
  const done = { observedGeneration: 1, completionTime: '2026-01-01T00:00:00Z', result: 'Succeeded' };

  test('stays done', async () => {
    await create(restart);
    expect((await report({ observedGeneration: 1 })).status).toBe(200);
    expect((await report(done)).status).toBe(200);
    for (const completionTime of [null, '2026-01-01T00:00:01Z'])
      expect(validationMessages(await report({ completionTime }))).toEqual([messages.completionKept]);
    expect((await report({ observedGeneration: 2 })).status).toBe(200);
    expect((await stored())['status']).toEqual({ ...done, observedGeneration: 2 });
  });
});
