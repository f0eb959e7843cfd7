/**
 * The ways to a real server of S3: with TLS of an own CA, through a proxy, and with a cloud identity.
 *
 * @level extended
 * @builds versitygw
 */
import { X509Certificate } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import type { KeyPair } from '../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import type { S3Destination } from '../../../src/stores/s3-failures.ts';
import type { Store } from '../../../src/stores/store.ts';
import { FaultyProxy } from '../../support/environments/faulty-proxy.ts';
import { startForwardProxy, type ForwardProxy } from '../../support/environments/forward-proxy.ts';
import { s3At, startS3TestEnv, s3Keys } from '../../support/environments/s3.ts';
import { multilineForms } from '../../support/builders/saved-forms.ts';
import { digest, bytesPerMegabyte, bodyOfSize } from '../../support/builders/store-bodies.ts';
import { bucket, openStoreWith } from '../../support/environments/store.ts';
import type { FaultyTestEnv } from './outages.contract.ts';

const password = 'pass/word#1';
const before = { environment: { ...process.env }, authorities: getCACertificates() };

let env: FaultyTestEnv;
let ca: string;
let leaf: KeyPair;
/** The store with TLS, and the service for tokens. */
let secure: FaultyProxy;
let tokens: FaultyProxy;
let forward: ForwardProxy;
let folder: string;

beforeAll(async () => {
  const lifetime = { startsAt: Date.now() - 60_000, endsAt: Date.now() + 3_600_000 };
  const request = { ...lifetime, commonName: 'server', names: ['127.0.0.1', 'store.test'] };
  const own = await issueAuthority('own', lifetime);
  const common = await issueAuthority('public', lifetime);
  setDefaultCACertificates([common.certificate]);
  [ca, leaf] = [own.certificate, await issueLeaf(own, request)];
  env = await startS3TestEnv();
  [secure, tokens] = [await FaultyProxy.start(leaf), await FaultyProxy.start(await issueLeaf(common, request))];
  secure.target = env.proxy.target;
  forward = await startForwardProxy(`me:${password}`);
  folder = await mkdtemp(join(tmpdir(), 'identity-'));
  await writeFile(join(folder, 'token'), 'the token of the Pod');
});

afterEach(() => {
  process.env = { ...before.environment };
  for (const server of [secure, tokens, env.proxy]) server.reset();
  forward.targets.length = 0;
});

afterAll(async () => {
  setDefaultCACertificates(before.authorities);
  await Promise.all([secure, tokens, forward, env].map((server) => server.close()));
  await rm(folder, { recursive: true });
});

const open = (endpoint: string, more: Partial<S3Destination> = { caSecret: 'ca' }, trusted: string | Buffer = ca) =>
  openStoreWith(s3At(endpoint, more), s3Keys, { ca: trusted });

const proxyURL = (secret = password) => `http://me:${encodeURIComponent(secret)}@127.0.0.1:${forward.port}`;

let count = 0;

async function expectWorking(store: Store, size = 9 * bytesPerMegabyte): Promise<void> {
  const name = `ways/${(count += 1)}`;
  await store.write(name, bodyOfSize(size));
  expect(await digest(store.read(name))).toBe(await digest(bodyOfSize(size)));
}

const failureOf = (store: Store) => store.list('').then(String, (error: unknown) => error);
const naming = (code: string, field: string) => ({ code, message: expect.stringContaining(field) });

describe('an own CA', () => {
  test('holds for large objects, which need few connections', async () => {
    await expectWorking(await open(`https://127.0.0.1:${secure.port}`), 60 * bytesPerMegabyte);
    expect(secure.connections).toBeLessThanOrEqual(4);
  });

  test('can be the certificate of the store itself', async () => {
    await expectWorking(await open(`https://127.0.0.1:${secure.port}`, { caSecret: 'ca' }, leaf.certificate), 100);
  });

  test.each([...multilineForms, ['DER', (pem: string) => new X509Certificate(pem).raw] as const])(
    'can be saved in %s',
    async (_, save) => {
      await expectWorking(await open(`https://127.0.0.1:${secure.port}`, { caSecret: 'ca' }, save(ca)), 100);
    },
  );

  test('is the only one for the store', async () => {
    const store = await open(`https://127.0.0.1:${tokens.port}`);
    expect(await failureOf(store)).toMatchObject(naming('Unreachable', '`s3.caSecret`'));
  });

  test('that is no certificate is refused', async () => {
    const opened = open(`https://127.0.0.1:${secure.port}`, { caSecret: 'ca' }, btoa(ca));
    await expect(opened).rejects.toMatchObject(naming('Refused', 'ca.crt of the Secret ca'));
  });
});

describe('a mistake is reported with its field, and not tried again', () => {
  test('an unknown CA', async () => {
    const store = await open(`https://127.0.0.1:${secure.port}`, {});
    expect(await failureOf(store)).toMatchObject(naming('Unreachable', '`s3.caSecret`'));
    expect(secure.connections).toBe(1);
  });

  test('https for http', async () => {
    const store = await open(`https://127.0.0.1:${env.proxy.port}`, {});
    expect(await failureOf(store)).toMatchObject(naming('Unreachable', '`s3.endpoint`'));
    expect(env.proxy.connections).toBe(1);
  });

  test('a certificate without the bucket in its names', async () => {
    process.env['HTTPS_PROXY'] = proxyURL();
    const store = await open(`https://store.test:${secure.port}`, { caSecret: 'ca', pathStyle: false });
    expect(await failureOf(store)).toMatchObject(naming('Unreachable', '`s3.pathStyle`'));
    expect(secure.connections).toBe(1);
  });
});

describe('a proxy', () => {
  test.each(['HTTPS_PROXY', 'https_proxy'])('in %s makes a tunnel to a store with an own CA', async (variable) => {
    process.env[variable] = proxyURL();
    await expectWorking(await open(`https://store.test:${secure.port}`));
    expect(new Set(forward.targets)).toEqual(new Set([`store.test:${secure.port}`]));
  });

  test('in HTTP_PROXY passes the requests on', async () => {
    process.env['HTTP_PROXY'] = proxyURL();
    await expectWorking(await open(`http://store.test:${env.proxy.port}`));
    expect(new Set(forward.targets)).toEqual(new Set([`store.test:${env.proxy.port}`]));
  });

  test('is not used for a store in NO_PROXY', async () => {
    Object.assign(process.env, { HTTPS_PROXY: proxyURL(), NO_PROXY: '.svc, 127.0.0.0/8' });
    await expectWorking(await open(`https://127.0.0.1:${secure.port}`), 100);
    expect(forward.targets).toEqual([]);
  });

  test.each(['https', 'http'])('for %s that refuses the password is named, and the password is not', async (scheme) => {
    process.env[`${scheme}_proxy`] = proxyURL('wrong-secret');
    const failure = await failureOf(await open(`${scheme}://store.test:${secure.port}`));
    expect(failure).toMatchObject(naming('Refused', 'HTTPS_PROXY'));
    expect(String(failure)).not.toContain('wrong-secret');
  });

  test('that does not listen is named', async () => {
    const gone = await startForwardProxy();
    await gone.close();
    process.env['HTTPS_PROXY'] = `127.0.0.1:${gone.port}`;
    const store = await open(`https://store.test:${secure.port}`);
    expect(await failureOf(store)).toMatchObject(naming('Unreachable', 'HTTPS_PROXY'));
  });
});

describe('a cloud identity', () => {
  const expiration = new Date(Date.now() + 3_600_000).toISOString();
  const keys = { AccessKeyId: s3Keys.accessKeyID, SecretAccessKey: s3Keys.secretAccessKey, Expiration: expiration };

  function openWithIdentity(variables: Readonly<Record<string, string>>): Promise<Store> {
    const none = join(folder, 'none');
    const nothingElse = { AWS_EC2_METADATA_DISABLED: 'true', AWS_CONFIG_FILE: none, AWS_SHARED_CREDENTIALS_FILE: none };
    process.env = { ...nothingElse, ...variables };
    const s3 = { bucket, endpoint: `https://127.0.0.1:${secure.port}`, pathStyle: true, caSecret: 'ca' };
    return openStoreWith({ type: 'S3', s3 }, {}, { ca });
  }

  const ofRole = () => ({
    AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'token'),
    AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/backups',
    AWS_ENDPOINT_URL_STS: `https://127.0.0.1:${tokens.port}`,
  });

  const xml = (name: string, content: string): string => `<${name}>${content}</${name}>`;

  function giveKeys(): void {
    const fields = Object.entries(keys).map(([name, value]) => xml(name, value));
    const result = xml('AssumeRoleWithWebIdentityResult', xml('Credentials', fields.join('')));
    tokens.fault = () => ({ status: 200, body: xml('AssumeRoleWithWebIdentityResponse', result) });
  }

  test('comes from a service with a public CA, while the store has its own', async () => {
    giveKeys();
    await expectWorking(await openWithIdentity(ofRole()));
    expect(tokens.seen).toHaveLength(1);
  });

  test('is asked through the proxy', async () => {
    giveKeys();
    const proxy = { HTTPS_PROXY: proxyURL(), NO_PROXY: `127.0.0.1:${secure.port}` };
    await expectWorking(await openWithIdentity({ ...ofRole(), ...proxy }), 100);
    expect(forward.targets).toEqual([`127.0.0.1:${tokens.port}`]);
  });

  test('of the node is not asked through the proxy', async () => {
    env.proxy.fault = () => ({ status: 200, body: JSON.stringify({ ...keys, Token: '' }) });
    const node = { AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://127.0.0.1:${env.proxy.port}/` };
    await expectWorking(await openWithIdentity({ ...node, HTTP_PROXY: proxyURL(), HTTPS_PROXY: proxyURL() }), 100);
    expect(new Set(forward.targets)).toEqual(new Set([`127.0.0.1:${secure.port}`]));
  });

  test('that is refused is not taken for the store', async () => {
    const error = xml('Error', xml('Code', 'AccessDenied') + xml('Message', 'Not authorized'));
    tokens.fault = () => ({ status: 403, body: xml('ErrorResponse', error) });
    expect(await failureOf(await openWithIdentity(ofRole()))).toMatchObject(naming('Refused', 'cloud identity'));
  });

  test('that is missing leads to the fields', async () => {
    expect(await failureOf(await openWithIdentity({}))).toMatchObject(naming('Refused', '`s3.credentialsSecret`'));
  });
});
