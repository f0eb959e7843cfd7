// What each client sends to the endpoint of its destination: docs/stores.md has the table. The store and the services
// for tokens are mocks on loopback. Each test replaces the whole environment, so that no library falls back to a
// metadata address, a cloud or a proxy.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import { FaultyProxy } from '../../support/environments/faulty-proxy.ts';
import { jsonResponse, podToken } from '../../support/environments/gcs.ts';
import { openStoreWith } from '../../support/environments/store.ts';
import { trustedCertificate } from '../../support/environments/trusted-certificate.ts';

const environment = process.env;
let plain: FaultyProxy;
let secure: FaultyProxy;
let tokens: FaultyProxy;
let folder: string;

const urlOf = (server: FaultyProxy): string => `${server === secure ? 'https' : 'http'}://127.0.0.1:${server.port}`;

beforeAll(async () => {
  [plain, tokens] = [await FaultyProxy.start(), await FaultyProxy.start()];
  secure = await FaultyProxy.start(await trustedCertificate());
  folder = await mkdtemp(join(tmpdir(), 'sent-'));
  await writeFile(join(folder, 'token'), 'token-of-kubernetes');
});

beforeEach(() => {
  for (const server of [plain, secure, tokens]) {
    server.reset();
    server.fault = () => ({ status: 403 });
  }
  process.env = {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: join(folder, 'none'),
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'none'),
    AWS_ENDPOINT_URL_STS: urlOf(tokens),
    AZURE_POD_IDENTITY_AUTHORITY_HOST: urlOf(tokens),
    GCE_METADATA_HOST: `127.0.0.1:${tokens.port}`,
    METADATA_SERVER_DETECTION: 'assume-present',
    STORAGE_EMULATOR_HOST: urlOf(plain),
  };
});

afterAll(async () => {
  process.env = environment;
  await Promise.all([plain, secure, tokens].map((server) => server.close()));
  await rm(folder, { recursive: true });
});

/** The URLs and headers that the store receives for one deletion, which it refuses. */
async function sentTo(
  store: FaultyProxy,
  destination: Destination,
  keys: Record<string, string> = {},
): Promise<string> {
  await expect((await openStoreWith(destination, keys)).delete('a')).rejects.toThrow();
  return JSON.stringify(store.seen);
}

describe('S3', () => {
  const s3 = (more: object = {}): Destination => ({
    type: 'S3',
    s3: { bucket: 'backups', endpoint: urlOf(plain), pathStyle: true, ...more },
  });
  const keys = { AccessKeyId: 'the-id', SecretAccessKey: 'the-secret', SessionToken: 'the-session' };
  const Expiration = '2100-01-01T00:00:00Z';
  const partsIn = (sent: string): string[] =>
    [...Object.values(keys), 'token-of-kubernetes'].filter((part) => sent.includes(part));

  test('gets the key ID and the session token of a Secret, but not the secret key', async () => {
    expect(partsIn(await sentTo(plain, s3({ credentialsSecret: 'keys' }), keys))).toEqual(['the-id', 'the-session']);
  });

  test('gets the same of a web identity, whose token goes only to STS', async () => {
    const xml = (name: string, content: string): string => `<${name}>${content}</${name}>`;
    const fields = Object.entries({ ...keys, Expiration }).map(([name, value]) => xml(name, value));
    const result = xml('AssumeRoleWithWebIdentityResult', xml('Credentials', fields.join('')));
    tokens.fault = () => ({ status: 200, body: xml('AssumeRoleWithWebIdentityResponse', result) });
    process.env['AWS_WEB_IDENTITY_TOKEN_FILE'] = join(folder, 'token');
    process.env['AWS_ROLE_ARN'] = 'arn:aws:iam::123456789012:role/backups';
    expect(partsIn(await sentTo(plain, s3()))).toEqual(['the-id', 'the-session']);
    expect(plain.seen.map(({ method }) => method)).toEqual(['DELETE']);
  });

  test('gets the same of container credentials', async () => {
    tokens.fault = () => jsonResponse(200, { ...keys, Token: keys.SessionToken, Expiration });
    process.env['AWS_CONTAINER_CREDENTIALS_FULL_URI'] = urlOf(tokens);
    process.env['AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE'] = join(folder, 'token');
    expect(partsIn(await sentTo(plain, s3()))).toEqual(['the-id', 'the-session']);
  });

  test('is not asked with a region that would change a host name', async () => {
    const destination = s3({ credentialsSecret: 'keys', region: `x@127.0.0.1:${plain.port}/` });
    expect(await sentTo(plain, destination, keys)).toBe('[]');
  });
});

describe('Azure', () => {
  const azure = (store: FaultyProxy, more: object = {}): Destination => ({
    type: 'Azure',
    azure: { serviceURL: `${urlOf(store)}/account`, container: 'backups', ...more },
  });

  test('gets a whole SAS token, also over http', async () => {
    const keys = { AZURE_STORAGE_SAS_TOKEN: 'sv=1&sig=the-signature' };
    expect(await sentTo(plain, azure(plain, { credentialsSecret: 'keys' }), keys)).toContain('sv=1&sig=the-signature');
  });

  test('gets a signature of an account key, but not the key', async () => {
    const accountKey = Buffer.from('the-key').toString('base64');
    const sent = await sentTo(plain, azure(plain, { credentialsSecret: 'keys' }), { accountName: 'a', accountKey });
    expect([sent.includes('SharedKey a:'), sent.includes(accountKey)]).toEqual([true, false]);
  });

  test('gets the bearer token of an identity, but only over https', async () => {
    tokens.fault = () =>
      jsonResponse(200, { access_token: 'of-the-node', expires_in: 3600, expires_on: 4_102_444_800 });
    expect(await sentTo(secure, azure(secure))).toContain('Bearer of-the-node');
    expect(await sentTo(plain, azure(plain))).toBe('[]');
  });
});

describe('GCS', () => {
  test('gets the bearer token at a path that the name of the bucket cannot change', async () => {
    tokens.fault = () => podToken;
    expect(await sentTo(plain, { type: 'GCS', gcs: { bucket: 'other/o/data#' } })).toContain('Bearer of-the-pod');
    expect(plain.seen.map(({ url }) => url)).toEqual(['/storage/v1/b/other%2Fo%2Fdata%23/o/a']);
  });

  test('with an external account, the Secret chooses the service for tokens', async () => {
    const account = JSON.stringify({
      type: 'external_account',
      audience: 'pool',
      subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
      token_url: `${urlOf(secure)}/chosen`,
      credential_source: { file: join(folder, 'token') },
    });
    const destination: Destination = { type: 'GCS', gcs: { bucket: 'backups', credentialsSecret: 'keys' } };
    expect(await sentTo(secure, destination, { 'key.json': account })).toContain('/chosen');
  });
});
