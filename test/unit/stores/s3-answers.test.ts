// What follows from each answer of a store of S3, and which field the message leads to.
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { StoreCode } from '../../../src/errors.ts';
import { toStoreError } from '../../../src/stores/failures.ts';
import { ConnectionError, classifyS3Error, type S3Destination } from '../../../src/stores/s3-failures.ts';
import { FaultyProxy, type CannedResponse, type ProxiedRequest } from '../../support/environments/faulty-proxy.ts';
import { s3At, s3Error, s3Keys } from '../../support/environments/s3.ts';
import { bytesOf, storeErrorWith, textOf } from '../../support/builders/store-bodies.ts';
import { openStoreWith, shortTimeouts } from '../../support/environments/store.ts';

let server: FaultyProxy;

beforeAll(async () => {
  server = await FaultyProxy.start();
});
beforeEach(() => server.reset());
afterAll(() => server.close());

const patience = { ...shortTimeouts, outageMs: 1, pauseMs: 1 };
const open = (more: Partial<S3Destination> = {}, keys: Readonly<Record<string, string>> = s3Keys) =>
  openStoreWith(s3At(`http://127.0.0.1:${server.port}`, more), keys, { patience });
const naming = (field: string) => ({ message: expect.stringContaining(field) });
const page = (status: number): CannedResponse => ({
  status,
  headers: { 'content-type': 'text/html' },
  body: '<html></html>',
});

function listOf(names: readonly string[], more = ''): CannedResponse {
  const contents = names.map((name) => `<Contents><Key>${name}</Key><Size>1</Size></Contents>`);
  return { status: 200, body: `<ListBucketResult>${contents.join('')}${more}</ListBucketResult>` };
}

test.each<[number, string, StoreCode]>([
  [400, 'RequestTimeout', 'Unreachable'],
  [400, 'IncompleteBody', 'Unreachable'],
  [400, 'BadDigest', 'Unreachable'],
  [400, 'KMS.ThrottlingException', 'Unreachable'],
  [408, 'Timeout', 'Unreachable'],
  [409, 'ConditionalRequestConflict', 'Unreachable'],
  [409, 'OperationAborted', 'Unreachable'],
  [429, 'TooManyRequests', 'Unreachable'],
  [500, 'InternalError', 'Unreachable'],
  [503, 'SlowDown', 'Unreachable'],
  [400, 'InvalidArgument', 'Refused'],
  [400, 'constructor', 'Refused'],
  [403, 'InvalidObjectState', 'Refused'],
  [403, 'QuotaExceeded', 'Refused'],
  [404, 'NoSuchBucket', 'Refused'],
  [412, 'LeaseIdMissing', 'Refused'],
  [501, 'NotImplemented', 'Refused'],
  [507, 'XMinioStorageFull', 'Refused'],
  [404, 'NoSuchKey', 'NotFound'],
  [409, 'FileAlreadyExists', 'Exists'],
  [412, 'PreconditionFailed', 'Exists'],
])('%d %s is %s', async (status, name, code) => {
  server.fault = () => s3Error(status, name);
  await expect(textOf((await open()).read('a'))).rejects.toMatchObject({ ...storeErrorWith(code), ...naming(name) });
  expect(server.seen.length > 1).toBe(code === 'Unreachable');
});

test('the 404 of an Ingress is an outage once the store has answered', async () => {
  const store = await open();
  const answers = [listOf([]), page(404), listOf(['a'])];
  server.fault = () => answers.shift() ?? page(404);
  await store.list('a');
  expect(await store.list('a')).toHaveLength(1);
  await expect(textOf(store.read('a'))).rejects.toMatchObject(storeErrorWith('Unreachable'));
});

describe('the message leads to the field', () => {
  test.each<[string, CannedResponse, string]>([
    ['an unknown key', s3Error(403, 'InvalidAccessKeyId'), '`s3.credentialsSecret`'],
    ['long words', s3Error(403, 'SignatureDoesNotMatch', 'word '.repeat(60)), '`s3.credentialsSecret`'],
    ['no bucket', s3Error(404, 'NoSuchBucket'), '`s3.bucket`'],
    ['a missing right', s3Error(403, 'AccessDenied'), 's3:ListBucket'],
    ['a redirection', s3Error(301, 'PermanentRedirect'), '`s3.region`'],
    ['http for https', { status: 400, body: 'Client sent an HTTP request to an HTTPS server.\n' }, 'https'],
    ['the web pages of the store', page(200), '`s3.endpoint`'],
    ['an Ingress that knows no such host', page(404), '`s3.pathStyle`'],
    ['an Ingress with a limit', page(413), 'Ingress'],
  ])('%s', async (_, answer, field) => {
    server.fault = () => answer;
    const listed = (await open()).list('a');
    await expect(listed).rejects.toMatchObject(storeErrorWith('Refused'));
    await expect(listed).rejects.toMatchObject(naming(field));
  });

  test.each<[string, CannedResponse, string]>([
    ['a policy', s3Error(403, 'AccessDenied'), '`s3.encryption`'],
    ['an unknown class', s3Error(400, 'InvalidStorageClass'), '`s3.storageClass`'],
    ['an unknown key', s3Error(400, 'KMS.NotFoundException'), '`s3.kmsKeyID`'],
  ])('of a write: %s', async (_, answer, field) => {
    server.fault = () => answer;
    await expect((await open()).write('a', bytesOf('text'))).rejects.toMatchObject(naming(field));
  });

  test.each<[Partial<S3Destination>, string, string]>([
    [{ endpoint: 'http://s3' }, 'backups.s3', '`s3.pathStyle`'],
    [{ endpoint: 'http://backups.test', pathStyle: true }, 'backups.test', 'host in `s3.endpoint`'],
    [{ region: 'europe' }, 'backups.s3.europe.amazonaws.com', '`s3.region`'],
  ])('an unknown host with %j', (more, hostname, field) => {
    const error = Object.assign(new Error(`getaddrinfo ENOTFOUND ${hostname}`), { code: 'ENOTFOUND', hostname });
    const details = { bucket: 'backups', pathStyle: false, ...more };
    const told = toStoreError(new ConnectionError(hostname, error), {
      failureOf: (error) => classifyS3Error(error, details),
      secrets: [],
    });
    expect(told).toMatchObject(naming(field));
    expect(told).toMatchObject(naming(hostname));
  });

  test.each<[Partial<S3Destination>, string]>([
    [{ endpoint: 'http://127.0.0.1:99999' }, '`s3.endpoint`'],
    [{ region: 'fips-us-east-1' }, '`s3.region`'],
  ])('%j, of which the library makes no request, is no outage', async (details, field) => {
    const listed = open(details).then((store) => store.list('a'));
    await expect(listed).rejects.toMatchObject({ code: 'Refused', ...naming(field) });
  });

  test.each([
    ['a DNS server that knows only the cluster', 'EAI_AGAIN', 'backups.s3', '`s3.pathStyle`'],
    ['a DNS server that fails', 'EAI_AGAIN', 's3', 'host in `s3.endpoint`'],
    ['http at a port for TLS', 'ECONNRESET', 's3', 'https'],
  ])('without an answer: %s', (_, code, host, field) => {
    const details = { bucket: 'backups', endpoint: 'http://s3', pathStyle: host === 's3' };
    const { advice } = classifyS3Error(new ConnectionError(host, Object.assign(new Error(code), { code })), details);
    expect(advice).toContain(field);
  });
});

describe.each<[string, CannedResponse]>([
  ['in a header', { ...s3Error(301, 'PermanentRedirect'), headers: { 'x-amz-bucket-region': 'eu-west-3' } }],
  ['in the body', s3Error(400, 'AuthorizationHeaderMalformed', 'Wrong.', '<Region>eu-west-3</Region>')],
])('a region %s', (_, answer) => {
  beforeEach(() => {
    server.fault = ({ headers }) => (headers.authorization?.includes('/eu-west-3/') === true ? listOf([]) : answer);
  });

  test('is used if the destination has none', async () => {
    const store = await open();
    expect([await store.list('a'), await store.list('b'), server.seen.length]).toEqual([[], [], 3]);
  });

  test('is named if the destination has another', async () => {
    await expect((await open({ region: 'us-west-2' })).list('a')).rejects.toMatchObject(naming('to eu-west-3'));
  });
});

describe('a list', () => {
  const truncated = '<IsTruncated>true</IsTruncated>';
  const namesIn = async () => (await (await open()).list('a')).map(({ name }) => name);
  const byNames = ({ url }: ProxiedRequest) => (url.includes('marker=a1') ? listOf(['a2']) : listOf(['a1'], truncated));

  test('has all pages, in order, and nothing outside of its prefix', async () => {
    const more = `${truncated}<NextContinuationToken>t</NextContinuationToken>`;
    server.fault = ({ url }) => (url.includes('continuation-token=t') ? listOf(['a1', 'b']) : listOf(['a2'], more));
    expect(await namesIn()).toEqual(['a1', 'a2']);
  });

  test('of a store without tokens is whole', async () => {
    server.fault = byNames;
    expect(await namesIn()).toEqual(['a1', 'a2']);
  });

  test('of a store that refuses the second version is whole', async () => {
    server.fault = (seen) => (seen.url.includes('list-type=2') ? s3Error(501, 'NotImplemented') : byNames(seen));
    expect(await namesIn()).toEqual(['a1', 'a2']);
  });

  test.each(['', '<NextContinuationToken>t</NextContinuationToken>'])(
    'that never goes on is refused %s',
    async (more) => {
      server.fault = () => listOf(['a1'], truncated + more);
      await expect(namesIn()).rejects.toMatchObject(storeErrorWith('Refused'));
    },
  );
});

test('cleaning leaves the uploads of others, also if the store ignores the prefix', async () => {
  const uploads = ['mine', 'theirs'].map((key) => `<Upload><Key>${key}</Key><UploadId>1</UploadId></Upload>`);
  const body = `<ListMultipartUploadsResult>${uploads.join('')}</ListMultipartUploadsResult>`;
  server.fault = ({ method }) => (method === 'GET' ? { status: 200, body } : { status: 204 });
  await (await open()).clean('mine');
  const deleted = server.seen.filter(({ method }) => method === 'DELETE').map(({ url }) => url.split('?')[0]);
  expect(deleted).toEqual(['/snapshots/mine']);
});

test('a deletion succeeds if the store says that there is no such object', async () => {
  server.fault = () => s3Error(404, 'NoSuchKey');
  await expect((await open()).delete('a')).resolves.toBeUndefined();
});

describe('the Secret', () => {
  test.each<[string, string]>([
    ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'],
    ['AccessKey', 'SecretKey'],
    ['accesskey', 'secretkey'],
    ['access-key-id', 'secret-access-key'],
    ['accessKeyId', 'secretAccessKey'],
    ['rootUser', 'rootPassword'],
  ])('can have %s and %s', async (id, key) => {
    server.fault = () => listOf([]);
    await (await open({}, { [id]: 'the-id', [key]: 'the-key' })).list('a');
    expect(server.seen[0]?.headers.authorization).toContain('Credential=the-id/');
  });

  test('counts with our own names first', async () => {
    server.fault = () => listOf([]);
    await (await open({}, { ACCESS_KEY_ID: 'other', AWS_ACCESS_KEY_ID: 'other', ...s3Keys })).list('a');
    expect(server.seen[0]?.headers.authorization).toContain(s3Keys.accessKeyID);
  });

  test('with unknown keys is refused with their names', async () => {
    await expect(open({}, { user: 'a', word: 'b' })).rejects.toMatchObject({
      code: 'Refused',
      ...naming('user, word'),
    });
  });

  test('has an ID that messages show, and keys that they hide', async () => {
    server.fault = () => s3Error(403, 'Forbidden', 'backup with key-1 and token-1');
    const store = await open({}, { accessKeyID: 'backup', secretAccessKey: 'key-1', sessionToken: 'token-1' });
    await expect(store.list('a')).rejects.toMatchObject(naming('backup with … and …'));
  });
});
