/**
 * Buckets that differ from the usual one: a proxy in front of a real server refuses what they refuse. They keep the
 * contract of Store, too.
 *
 * @level extended
 * @builds versitygw
 */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { S3Destination } from '../../../src/stores/s3-failures.ts';
import {
  anyRequest,
  nthRequests,
  faultTimes,
  type CannedResponse,
  type FaultInjector,
  type ProxiedRequest,
} from '../../support/environments/faulty-proxy.ts';
import {
  isCompletion,
  isFinalUploadRequest,
  isPart,
  isPut,
  s3At,
  s3Error,
  startS3TestEnv,
} from '../../support/environments/s3.ts';
import { withoutSignedHeaders } from '../../support/environments/s3-signature.ts';
import { bytesOf, digest, storeErrorWith, bytesPerMegabyte, bodyOfSize } from '../../support/builders/store-bodies.ts';
import { openStoreWith } from '../../support/environments/store.ts';
import type { FaultyTestEnv } from './outages.contract.ts';
import { storeContract } from './store.contract.ts';

const hasData = (seen: ProxiedRequest): boolean => isPut(seen) || isPart(seen);
const isCreation = ({ method, url }: ProxiedRequest): boolean => method === 'POST' && url.includes('?uploads');
const beginsObject = (seen: ProxiedRequest): boolean => isPut(seen) || isCreation(seen);
const isList = ({ method, url }: ProxiedRequest): boolean => method === 'GET' && url.includes('prefix=');
const denied = s3Error(403, 'AccessDenied', 'Access Denied');

const withoutConditions =
  (answer: CannedResponse): FaultInjector =>
  ({ headers }) =>
    'if-none-match' in headers ? answer : undefined;

const locked =
  (...accepted: readonly string[]): FaultInjector =>
  (seen) =>
    hasData(seen) && !accepted.some((header) => header in seen.headers) ? s3Error(400, 'InvalidRequest') : undefined;

const demanding =
  (header: string, value: string): FaultInjector =>
  (seen) =>
    beginsObject(seen) && seen.headers[header] !== value ? denied : undefined;

/** versitygw refuses to encrypt, so it gets the request without these headers. */
const encrypting: FaultInjector = (seen) =>
  beginsObject(seen) ? { instead: withoutSignedHeaders(seen, /server-side-encryption/) } : undefined;

const all =
  (...faults: readonly FaultInjector[]): FaultInjector =>
  (seen) =>
    faults.map((fault) => fault(seen)).find((fault) => fault !== undefined);

storeContract('S3 with Object Lock and without conditional writes', async () => {
  const env = await startS3TestEnv();
  env.proxy.fault = all(withoutConditions(s3Error(501, 'NotImplemented')), locked('content-md5'));
  return env;
});

describe('a bucket', () => {
  let env: FaultyTestEnv;
  let count = 0;
  const size = 9 * bytesPerMegabyte;
  const open = (more: Partial<S3Destination> = {}) =>
    openStoreWith(s3At(`http://127.0.0.1:${env.proxy.port}`, more), env.credentials);

  beforeAll(async () => {
    env = await startS3TestEnv();
  });
  beforeEach(() => env.proxy.reset());
  afterAll(() => env.close());

  test.each<[string, FaultInjector, Partial<S3Destination>?]>([
    ['answers a condition with 400', withoutConditions(s3Error(400, 'NotImplemented'))],
    ['takes a condition for a wrong argument', withoutConditions(s3Error(400, 'InvalidArgument'))],
    ['answers a condition with a bare 501', withoutConditions({ status: 501 })],
    ['wants a CRC of each part', locked('x-amz-checksum-crc32')],
    ['wants an MD5 of each part', locked('content-md5'), { checksums: 'WhenRequired' }],
    ['refuses the header Expect', ({ headers }) => ('expect' in headers ? { status: 417 } : undefined)],
    ['lets the key only write and read', (seen) => (isList(seen) || seen.method === 'DELETE' ? denied : undefined)],
    ['wants its owner to get the object', demanding('x-amz-acl', 'bucket-owner-full-control')],
    [
      'wants encryption',
      all(demanding('x-amz-server-side-encryption', 'AES256'), encrypting),
      { encryption: 'AES256' },
    ],
    [
      'wants its key',
      all(
        demanding('x-amz-server-side-encryption', 'aws:kms'),
        demanding('x-amz-server-side-encryption-aws-kms-key-id', 'k'),
        encrypting,
      ),
      { encryption: 'aws:kms', kmsKeyID: 'k' },
    ],
    ['wants a storage class', demanding('x-amz-storage-class', 'STANDARD_IA'), { storageClass: 'STANDARD_IA' }],
  ])('that %s takes small and large objects', async (_, fault, details = {}) => {
    env.proxy.fault = fault;
    const store = await open(details);
    for (const [name, bytes] of [[`${(count += 1)}.db`, size] as const, [`${count}.json`, 100] as const]) {
      await store.write(name, bodyOfSize(bytes));
      expect(await digest(store.read(name))).toBe(await digest(bodyOfSize(bytes)));
    }
  });

  test('keeps no upload of the tries for its checksum', async () => {
    env.proxy.fault = locked('x-amz-checksum-crc32');
    const store = await open();
    await store.write('tries/db', bodyOfSize(size));
    env.proxy.reset();
    await store.clean('tries/');
    expect(env.proxy.seen.map(({ method }) => method)).toEqual(['GET']);
  });

  test('gets no checksum, storage class or ACL that nobody asked for', async () => {
    await (await open()).write('plain/db', bodyOfSize(size));
    const headers = env.proxy.seen.flatMap(({ headers }) => Object.keys(headers));
    expect(headers.filter((name) => /checksum|md5|storage-class|acl|encryption/.test(name))).toEqual([]);
  });

  test('gets the data in the storage class, and the manifest in its default', async () => {
    const store = await open({ storageClass: 'GLACIER_IR' });
    for (const name of ['class/a.db', 'class/a.json']) await store.write(name, bytesOf('text'));
    const classes = env.proxy.seen.filter(isPut).map(({ headers }) => headers['x-amz-storage-class']);
    expect(classes).toEqual(['GLACIER_IR', undefined]);
  });

  test('that refuses for another reason is reported with that reason', async () => {
    const disabled: FaultInjector = (seen) => (hasData(seen) ? s3Error(400, 'KMS.DisabledException') : undefined);
    const noCRC: FaultInjector = ({ headers }) =>
      'x-amz-checksum-crc32' in headers ? s3Error(400, 'BadRequest') : undefined;
    env.proxy.fault = all(noCRC, locked('content-md5'), disabled);
    const refusal = { code: 'Refused', cause: { name: 'KMS.DisabledException' } };
    await expect((await open()).write('other/db', bodyOfSize(size))).rejects.toMatchObject(refusal);
  });

  test('that hangs up on a write with wrong keys names the keys', async () => {
    env.proxy.fault = (seen) => (isPut(seen) ? 'reset' : s3Error(403, 'SignatureDoesNotMatch'));
    const refusal = { code: 'Refused', message: expect.stringContaining('`s3.credentialsSecret`') };
    await expect((await open()).write('keys/db', bytesOf('text'))).rejects.toMatchObject(refusal);
  });

  test('that hangs up on a key that only writes is unreachable', async () => {
    env.proxy.fault = (seen) => (isPut(seen) ? 'reset' : denied);
    await expect((await open()).write('rights/db', bytesOf('text'))).rejects.toMatchObject(
      storeErrorWith('Unreachable'),
    );
  });

  test('gets parts that follow the size of the database, and each of them once', async () => {
    env.proxy.fault = faultTimes(1, nthRequests(isPart, 2), { status: 503 });
    await (await open()).write('large/db', bodyOfSize(30 << 20), 100 * 2 ** 30);
    const sizes = env.proxy.seen.filter(isPart).map(({ size }) => size >> 20);
    expect(new Set(sizes)).toEqual(new Set([12, 6]));
    expect(sizes).toHaveLength(4);
  });

  test('is not asked for an object that it cannot hold', async () => {
    await expect((await open()).write('huge/db', bodyOfSize(size), 6 * 2 ** 40)).rejects.toMatchObject(
      storeErrorWith('Refused'),
    );
    expect(env.proxy.seen).toEqual([]);
  });

  test.each<[string, CannedResponse]>([
    ['an error behind the status 200', s3Error(200, 'InternalError')],
    ['spaces behind the status 200', { status: 200, body: '<?xml version="1.0" encoding="UTF-8"?>\n   ' }],
    ['a conflict', s3Error(409, 'ConditionalRequestConflict')],
  ])('that answers the last request with %s is asked again', async (_, answer) => {
    env.proxy.fault = faultTimes(1, isCompletion, answer);
    const store = await open();
    const name = `${(count += 1)}.db`;
    await store.write(name, bodyOfSize(size));
    expect(await store.list(name)).toEqual([{ name, size }]);
  });

  test.each([s3Error(404, 'NoSuchUpload'), s3Error(412, 'PreconditionFailed')])(
    'that answers $status after its last answer was lost has the object',
    async (answer) => {
      env.proxy.fault = all(faultTimes(1, isCompletion, 'lostAnswer'), (seen) =>
        isCompletion(seen) ? answer : undefined,
      );
      const store = await open();
      const name = `${(count += 1)}.db`;
      await store.write(name, bodyOfSize(size));
      expect(await store.list(name)).toEqual([{ name, size }]);
    },
  );

  test('that has lost the upload needs no person', async () => {
    env.proxy.fault = (seen) => (isFinalUploadRequest(seen) ? s3Error(404, 'NoSuchUpload') : undefined);
    await expect((await open()).write('lost/db', bodyOfSize(size))).rejects.toMatchObject(
      storeErrorWith('Unreachable'),
    );
  });

  test('whose clock is ahead is asked again', async () => {
    const skewed = s3Error(403, 'RequestTimeTooSkewed');
    const date = new Date(Date.now() + 600_000).toUTCString();
    env.proxy.fault = faultTimes(1, anyRequest, { ...skewed, headers: { ...skewed.headers, date } });
    expect(await (await open()).list('clock/')).toEqual([]);
  });
});
