// A directory bucket (S3 Express One Zone), imitated by the reference of its API: it lists only prefixes that end in
// `/`, in no order, and pages its uploads without an upload ID.
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { bytesOf } from '../../support/builders/store-bodies.ts';
import { FaultyProxy, type CannedResponse, type ProxiedRequest } from '../../support/environments/faulty-proxy.ts';
import { s3At, s3Error, s3Keys } from '../../support/environments/s3.ts';
import { openStoreWith } from '../../support/environments/store.ts';

const names = ['index/hour_1_stop', 'index/hour_2', 'index/hour_1', 'index/hour_1_reopened', 'top'];

const session = `<CreateSessionResult><Credentials><AccessKeyId>id</AccessKeyId><SecretAccessKey>key</SecretAccessKey>
<SessionToken>token</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></CreateSessionResult>`;

/** One upload on each page. */
function uploadsPage(keys: readonly string[], marker: string | null): string {
  const [key, next] = keys.slice(keys.indexOf(marker ?? '') + 1);
  const more = next === undefined ? '' : `<IsTruncated>true</IsTruncated><NextKeyMarker>${key}</NextKeyMarker>`;
  return `<ListMultipartUploadsResult><Upload><Key>${key}</Key><UploadId>1</UploadId></Upload>${more}</ListMultipartUploadsResult>`;
}

const queryOf = ({ url }: ProxiedRequest) => new URL(url, 'http://store').searchParams;

function directoryBucket(request: ProxiedRequest): CannedResponse {
  const query = queryOf(request);
  if (query.has('session')) return { status: 200, body: session };
  if (request.method !== 'GET') return { status: 200 };
  const prefix = query.get('prefix') ?? '';
  if (!/(^|\/)$/.test(prefix)) return s3Error(400, 'InvalidRequest');
  const keys = names.filter((name) => name.startsWith(prefix));
  if (query.has('uploads')) return { status: 200, body: uploadsPage(keys, query.get('key-marker')) };
  const contents = keys.map((key) => `<Contents><Key>${key}</Key><Size>1</Size></Contents>`);
  return { status: 200, body: `<ListBucketResult>${contents.join('')}</ListBucketResult>` };
}

let server: FaultyProxy;
beforeAll(async () => {
  server = await FaultyProxy.start();
});
beforeEach(() => {
  server.reset();
  server.fault = directoryBucket;
});
afterAll(() => server.close());

const open = (bucket: string) => openStoreWith(s3At(`http://127.0.0.1:${server.port}`, { bucket }), s3Keys);
const listedPrefixes = () => server.seen.flatMap((request) => queryOf(request).get('prefix') ?? []);

describe.each(['backups--usw2-az1--x-s3', 'access-point--usw2-az1--xa-s3'])('%s', (bucket) => {
  test.each([
    ['index/hour_1_', ['index/hour_1_reopened', 'index/hour_1_stop']],
    ['index/', names.slice(0, -1).toSorted()],
    ['to', ['top']],
  ])('lists the prefix %s, in order', async (prefix, expected) => {
    const store = await open(bucket);
    await expect(store.list(prefix)).resolves.toEqual(expected.map((name) => ({ name, size: 1 })));
  });

  test('aborts the uploads with a prefix on all pages, and no others of their folder', async () => {
    const store = await open(bucket);
    await expect(store.clean('index/hour_1_')).resolves.toBeUndefined();
    const aborted = server.seen.filter(({ method }) => method === 'DELETE').map(({ url }) => /hour\w+/.exec(url)?.[0]);
    expect(aborted).toEqual(['hour_1_stop', 'hour_1_reopened']);
  });

  test('is asked for no other prefix before a write, which has a condition', async () => {
    await (await open(bucket)).write('index/new', bytesOf('text'));
    expect(listedPrefixes()).toEqual(['index/']);
    expect(server.seen.at(-1)).toMatchObject({ method: 'PUT', headers: { 'if-none-match': '*' } });
  });
});

test('another bucket is asked for the prefix itself', async () => {
  server.fault = () => ({ status: 200, body: '<ListBucketResult></ListBucketResult>' });
  await (await open('backups')).list('index/hour_1_');
  expect(listedPrefixes()).toEqual(['index/hour_1_']);
});
