/**
 * The CRD of snapshots on a real kube-apiserver: what is taken, what is refused with which sentence, and that a
 * complete snapshot stays complete.
 *
 * @level core
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { messages } from '../../../src/crd/schema/messages.ts';
import type { RawSpec } from '../../support/builders/spec-types.ts';
import {
  clustersPath,
  snapshotsPath,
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

const create = (spec: RawSpec, name = 'now') =>
  env.api.create(`${snapshotsPath}?${strictValidation}`, {
    apiVersion: 'etcdoperator.dev/v1alpha1',
    kind: 'EtcdSnapshot',
    metadata: { name },
    spec: { clusterName: 'etcd', ...spec },
  });
const change = (spec: RawSpec) => env.api.patch(`${snapshotsPath}/now?${strictValidation}`, { spec });
const report = (status: RawSpec) => env.api.patch(`${snapshotsPath}/now/status?${strictValidation}`, { status });
const stored = async () => (await env.api.get(`${snapshotsPath}/now`)).object;

const volume = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } };
const s3 = { type: 'S3', prefix: 'production/etcd', s3: { bucket: 'backups', endpoint: 'https://minio.example.com' } };
const s3With = (fields: RawSpec): RawSpec => ({ destination: { ...s3, s3: { ...s3.s3, ...fields } } });

describe('taken', () => {
  test('a snapshot of the cluster alone, with the defaults', async () => {
    const answer = await create({});
    expect([answer.status, answer.message]).toEqual([201, '']);
    expect(await stored()).toMatchObject({
      spec: {
        compression: 'Zstd',
        verify: 'Checksum',
        timeout: '1h',
        ignoreAlarms: false,
      },
      status: { observedGeneration: -1 },
    });
  });

  test.each<[string, RawSpec]>([
    ['a volume', { destination: volume }],
    ['a bucket', { destination: s3, encryption: { recipients: ['age1qqqqqq'] } }],
    [
      'a bucket with a class and a key',
      s3With({ storageClass: 'GLACIER_IR', encryption: 'aws:kms', kmsKeyID: 'alias/a' }),
    ],
  ])('%s as destination, in a snapshot and in a cluster', async (_, fields) => {
    expect((await create(fields)).message).toBe('');
    const cluster = { apiVersion: 'etcdoperator.dev/v1alpha1', kind: 'EtcdCluster', metadata: { name: 'etcd' } };
    const answer = await env.api.create(`${clustersPath}?${strictValidation}`, {
      ...cluster,
      spec: { backup: fields },
    });
    expect(answer.message).toBe('');
  });
});

describe('refused', () => {
  test.each<[string, RawSpec, string]>([
    ['details of another store', { destination: { ...volume, type: 'S3' } }, messages.storeDetails],
    [
      'a URL with a user',
      { destination: { type: 'S3', s3: { bucket: 'backups', endpoint: 'https://me:pass@x' } } },
      messages.storeURL,
    ],
    ['a prefix that begins with a slash', { destination: { ...volume, prefix: '/etcd' } }, messages.storePrefix],
    ['a prefix with a dot as a name', { destination: { ...volume, prefix: './etcd' } }, messages.storePrefixDots],
    ['a prefix that leaves the store', { destination: { ...volume, prefix: 'etcd/..' } }, messages.storePrefixDots],
    ['a URL as the bucket', s3With({ bucket: 's3://backups' }), messages.bucketForm],
    ['a path in the bucket', s3With({ bucket: 'backups/etcd' }), messages.bucketForm],
    ['an archive class', s3With({ storageClass: 'Glacier' }), messages.storageClassArchive],
    ['a class with a space', s3With({ storageClass: 'STANDARD IA' }), messages.storageClassForm],
    ['a key without encryption', s3With({ kmsKeyID: 'a' }), messages.kmsKeyEncryption],
    ['a key for AES256', s3With({ encryption: 'AES256', kmsKeyID: 'a' }), messages.kmsKeyEncryption],
    ['a key with a line break', s3With({ encryption: 'aws:kms', kmsKeyID: 'a\n' }), messages.kmsKeyForm],
    ['a private key', { encryption: { recipients: ['AGE-SECRET-KEY-1QQ'] } }, messages.recipient],
    ['a timeout without a unit', { timeout: '60' }, messages.snapshotTimeout],
  ])('%s', async (_, spec, says) => {
    const answer = await create(spec);
    expect([answer.status, validationMessages(answer)]).toEqual([422, [says]]);
  });

  test('a name of 64 characters', async () => {
    const answer = await create({}, 'a'.repeat(64));
    expect([answer.status, validationMessages(answer)]).toEqual([422, [messages.snapshotName]]);
  });
});

test('everything can be corrected until the snapshot is complete, and then no longer its cluster', async () => {
  await create({});
  expect((await report({ observedGeneration: 1, result: 'Failed' })).status).toBe(200);
  expect((await change({ clusterName: 'other', destination: volume })).status).toBe(200);
  expect((await report({ observedGeneration: 2, result: 'Succeeded' })).status).toBe(200);
  expect(validationMessages(await change({ clusterName: 'etcd' }))).toEqual([messages.snapshotCluster]);
  expect((await change({ deletionPolicy: 'Delete' })).status).toBe(200);
  expect((await change({ deletionPolicy: null })).object['spec']).not.toHaveProperty('deletionPolicy');
  expect(validationMessages(await report({ result: 'Failed' }))).toEqual([messages.snapshotKept]);
});
