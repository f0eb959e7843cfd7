/**
 * What a segment costs in each kind of bucket: its requests, and its storage class.
 *
 * @level full
 * @builds versitygw, fake-gcs-server
 */
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { HistoryCatalog } from '../../../src/agent/history/catalog.ts';
import { SegmentChain } from '../../../src/agent/history/chain.ts';
import { hourFolder, noHash, segmentName } from '../../../src/agent/history/names.ts';
import { bytesPerMegabyte } from '../../support/builders/store-bodies.ts';
import { startAzureTestEnv } from '../../support/environments/azure.ts';
import { anyRequest, faultTimes, type FaultInjector } from '../../support/environments/faulty-proxy.ts';
import { startGoogleTestEnv } from '../../support/environments/gcs.ts';
import { startS3TestEnv } from '../../support/environments/s3.ts';
import { openStoreWith } from '../../support/environments/store.ts';
import type { FaultyTestEnv } from '../stores/outages.contract.ts';

describe.each<[string, () => Promise<FaultyTestEnv>, string, string | undefined]>([
  ['S3', () => startS3TestEnv({ storageClass: 'STANDARD_IA' }), 'PUT', undefined],
  ['Google Cloud Storage', startGoogleTestEnv, 'POST', undefined],
  ['Azure Blob Storage', startAzureTestEnv, 'PUT', 'Hot'],
])('a segment in %s', (_, start, upload, tier) => {
  let bucket: FaultyTestEnv;
  let catalog: HistoryCatalog;
  let chain: SegmentChain;

  /** Stores a segment, checks its content, and resolves to the requests of the upload. */
  async function store(size: number) {
    const entries = [{ kind: 'Transaction', revision: 2n, time: 0, request: randomBytes(size) }] as const;
    const packed = await chain.pack({ entries, after: 1n, last: 2n, time: 0, member: 'a', digest: noHash });
    const run = await chain.upload(packed);
    const requests = [...bucket.proxy.seen];
    const stored = await buffer(catalog.store.read(`${catalog.folder}${hourFolder(run)}${segmentName(run.end)}`));
    expect(stored.equals(packed.bytes)).toBe(true);
    return requests;
  }

  beforeAll(async () => {
    bucket = await start();
    const opened = await openStoreWith(bucket.destination, bucket.credentials);
    catalog = new HistoryCatalog(opened, bucket.destination, { namespace: 'prod', name: 'shop' });
    chain = new SegmentChain(catalog, [], { clusterID: 'cafe', begin: 0, cause: 'NewCluster' });
    // The first segment of an hour also writes a marker.
    await store(1);
  });
  beforeEach(() => bucket.proxy.reset());
  afterAll(() => bucket.close());

  test.each([100, 10 * bytesPerMegabyte])(
    'of %d bytes takes one request, and no infrequent-access class',
    async (size) => {
      const requests = (await store(size)).map(({ method, headers }) => [
        method,
        headers['x-amz-storage-class'] ?? headers['x-ms-access-tier'],
      ]);
      expect(requests).toEqual([[upload, tier]]);
    },
  );

  test('does not count as stored if the bucket refuses it', async () => {
    bucket.proxy.fault = ({ method }) => (method === upload ? { status: 403 } : undefined);
    await expect(store(100)).rejects.toMatchObject({ code: 'Refused' });
  });

  test.each<[string, number, FaultInjector]>([
    ['an outage', 100, faultTimes(2, anyRequest, { status: 503 })],
    ['a lost answer', 100, faultTimes(1, anyRequest, 'lostAnswer')],
    [
      'a proxy that limits requests',
      10 * bytesPerMegabyte,
      ({ size }) => (size > 9 * bytesPerMegabyte ? { status: 413 } : undefined),
    ],
  ])('is stored despite %s', async (_, size, fault) => {
    bucket.proxy.fault = fault;
    expect((await store(size)).length).toBeGreaterThan(1);
  });
});
