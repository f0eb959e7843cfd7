/**
 * The contract of Store, kept by the client of Google Cloud Storage against a server with its API, with the cloud
 * identity of a Pod.
 *
 * @level extended
 * @builds fake-gcs-server
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import {
  anyRequest,
  FaultyProxy,
  nthRequests,
  faultTimes,
  type Fault,
} from '../../support/environments/faulty-proxy.ts';
import { startForwardProxy } from '../../support/environments/forward-proxy.ts';
import { startGoogleTestEnv, jsonResponse, podToken, type GoogleTestEnv } from '../../support/environments/gcs.ts';
import {
  bytesOf,
  digest,
  storeErrorWith,
  bytesPerMegabyte,
  bodyOfSize,
  textOf,
} from '../../support/builders/store-bodies.ts';
import { bucket, openStoreWith, shortTimeouts } from '../../support/environments/store.ts';
import { trustedCertificate } from '../../support/environments/trusted-certificate.ts';
import { storeContract } from './store.contract.ts';

storeContract('Google Cloud Storage', startGoogleTestEnv);

describe('Google Cloud Storage', () => {
  let env: GoogleTestEnv;
  let environment: NodeJS.ProcessEnv;
  let folder: string;

  const bridging = { ...shortTimeouts, outageMs: 30_000, silenceMs: 2_000 };
  const open = (patience = bridging) => openStoreWith(env.destination, {}, { patience });
  const withSecret = (keys: Record<string, string>) =>
    openStoreWith({ type: 'GCS', gcs: { bucket, credentialsSecret: 'google' } }, keys);
  const saying = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

  beforeAll(async () => {
    env = await startGoogleTestEnv();
    environment = { ...process.env };
    folder = await mkdtemp(join(tmpdir(), 'google-'));
    await writeFile(join(folder, 'token'), 'of-kubernetes');
  });

  afterEach(() => {
    process.env = { ...environment };
    env.proxy.reset();
    env.metadata.reset();
    env.metadata.fault = () => podToken;
  });

  afterAll(async () => {
    await env.close();
    await rm(folder, { recursive: true });
  });

  test('the parts follow the size of the database', async () => {
    await (await open()).write('large', bodyOfSize(20 * bytesPerMegabyte), 100 * 2 ** 30);
    const [first] = env.proxy.seen.filter(env.isPart);
    expect(first?.size).toBeGreaterThan(10 << 20);
    expect((first?.size ?? 1) % (256 << 10)).toBe(0);
  });

  test('an upload does not keep the parts that the store has', async () => {
    setFlagsFromString('--expose-gc');
    const collect: () => void = runInNewContext('gc');
    const first: WeakRef<ArrayBuffer>[] = [];
    let kept: number | undefined;
    async function* body(): AsyncGenerator<Uint8Array> {
      for (let count = 0; count < 48; count += 1) {
        const piece = new Uint8Array(1 << 20);
        if (count > 0 && count < 8) first.push(new WeakRef(piece.buffer));
        yield piece;
      }
      collect();
      kept = first.filter((piece) => piece.deref() !== undefined).length;
    }
    await (await open()).write('not-kept', body());
    expect(kept).toBe(0);
  });

  test('the last request has the CRC32C of the object, so that the store checks it', async () => {
    await (await open()).write('checked', bytesOf('123456789'));
    expect(env.proxy.seen.find(env.isLast)?.headers['x-goog-hash']).toBe('crc32c=4waSgw==');
  });

  test.each<[string, number, Fault]>([
    ['first', 1, { status: 308 }],
    ['last', 2, { status: 308, headers: { range: `bytes=0-${(8 << 20) - 1}` } }],
  ])('the %s part is sent again if the store has kept nothing of it', async (name, number, fault) => {
    const store = await open();
    env.proxy.fault = faultTimes(1, nthRequests(env.isPart, number), fault);
    await store.write(name, bodyOfSize(10 * bytesPerMegabyte));
    expect(await digest(store.read(name))).toBe(await digest(bodyOfSize(10 * bytesPerMegabyte)));
  });

  test('an upload that the store has dropped is no refusal', async () => {
    env.proxy.fault = faultTimes(1, env.isPart, { status: 410 });
    await expect((await open()).write('dropped', bytesOf('text'))).rejects.toMatchObject(storeErrorWith('Unreachable'));
  });

  test('a list goes on with its next page, also after a page that broke off', async () => {
    const pages = [
      jsonResponse(200, { items: [{ name: 'a', size: '1' }], nextPageToken: 'next' }),
      { status: 200, body: '{"items": [' },
      jsonResponse(200, { items: [{ name: 'b', size: '2' }], nextPageToken: '' }),
    ];
    env.proxy.fault = () => pages.shift();
    expect(await (await open()).list('')).toEqual([
      { name: 'a', size: 1 },
      { name: 'b', size: 2 },
    ]);
    expect(env.proxy.seen.map(({ url }) => url.includes('pageToken=next'))).toEqual([false, true, true]);
  });

  test('an identity that can only create and read does both, also after a lost answer', async () => {
    const lost = faultTimes(1, env.isLast, 'lostAnswer');
    env.proxy.fault = (seen) =>
      seen.url.startsWith('/upload/') || env.isDownload(seen) ? lost(seen) : { status: 403 };
    const store = await open();
    await store.write('few-rights', bytesOf('text'));
    expect(await textOf(store.read('few-rights'))).toBe('text');
  });

  test('the refusal to delete a retained object says until when, however long its name is', async () => {
    const name = 'long/'.repeat(30);
    const until = '2031-01-02T03:04:05.678901-08:00';
    const message = `Object '${bucket}/${name}' is subject to bucket's retention policy or object retention and cannot be deleted or overwritten until ${until}`;
    env.proxy.fault = () => jsonResponse(403, { error: { message, errors: [{ reason: 'retentionPolicyNotMet' }] } });
    await expect((await open()).delete(name)).rejects.toMatchObject(saying('Refused', until));
  });

  describe('the identity', () => {
    test.each<Fault>([{ status: 503 }, 'reset', 'silence'])('is waited for after %j', async (fault) => {
      const outage = faultTimes(fault === 'silence' ? 1 : 6, anyRequest, fault);
      env.metadata.fault = (seen) => outage(seen) ?? podToken;
      await (await open()).list('');
      expect(env.proxy.seen.map(({ headers }) => headers.authorization)).toEqual(['Bearer of-the-pod']);
    });

    test.each<[Fault, string]>([
      ['silence', 'Unreachable'],
      [{ status: 404, body: 'no such account' }, 'Refused'],
    ])('with %j is named, and no object is missing', async (fault, code) => {
      env.metadata.fault = () => fault;
      const store = await open({ ...shortTimeouts, outageMs: 200, silenceMs: fault === 'silence' ? 400 : 20_000 });
      await expect(textOf(store.read('any'))).rejects.toMatchObject(saying(code, 'token'));
    });

    test('is not blamed for a store that stays away in an upload', async () => {
      env.proxy.fault = (seen) => (env.isPart(seen) ? { status: 503 } : undefined);
      const written = (await open(shortTimeouts)).write('away', bytesOf('text'));
      await expect(written).rejects.toMatchObject(saying('Unreachable', '503'));
    });
  });

  /** Workload Identity Federation, whose file names the service for tokens. */
  const federated = (port: number): string =>
    JSON.stringify({
      type: 'external_account',
      audience: '//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/pool/providers/cluster',
      subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
      token_url: `https://127.0.0.1:${port}/v1/token`,
      credential_source: { file: join(folder, 'token') },
    });

  describe('with TLS', () => {
    let store: FaultyProxy;
    let tokens: FaultyProxy;

    beforeAll(async () => {
      const certificate = await trustedCertificate();
      [store, tokens] = [await FaultyProxy.start(certificate), await FaultyProxy.start(certificate)];
      store.target = env.port;
      tokens.fault = () => jsonResponse(200, { access_token: 'of-the-key', expires_in: 3600 });
    });

    afterAll(() => Promise.all([store.close(), tokens.close()]));

    async function proxied(variables: Record<string, string>, use: () => Promise<unknown>): Promise<string[]> {
      const proxy = await startForwardProxy('user:password');
      const url = `http://user:password@127.0.0.1:${proxy.port}`;
      const STORAGE_EMULATOR_HOST = `https://127.0.0.1:${store.port}`;
      Object.assign(process.env, { HTTPS_PROXY: url, HTTP_PROXY: url, STORAGE_EMULATOR_HOST }, variables);
      try {
        await use();
      } finally {
        await proxy.close();
      }
      return [...new Set(proxy.targets)];
    }

    test('a proxy gets the requests to the store, and none to the metadata server', async () => {
      expect(await proxied({}, async () => (await open()).list(''))).toEqual([`127.0.0.1:${store.port}`]);
      expect(env.metadata.seen).not.toEqual([]);
    });

    test('a proxy gets the requests for tokens, and none to a range in NO_PROXY', async () => {
      const list = async () => (await withSecret({ 'serviceAccount.json': federated(tokens.port) })).list('');
      expect(await proxied({}, list)).toEqual([`127.0.0.1:${tokens.port}`, `127.0.0.1:${store.port}`]);
      expect(await proxied({ NO_PROXY: '.svc, 127.0.0.0/8' }, list)).toEqual([]);
    });

    test.each(['key.json', 'credentials.json', 'cloud'])('the key can have the name %s', async (name) => {
      await (await withSecret({ [name]: federated(tokens.port) })).list('');
      expect(env.proxy.seen.map(({ headers }) => headers.authorization)).toEqual(['Bearer of-the-key']);
    });
  });

  test.each(['null', '{"installed": {}}', '{"client_email": "a@example.com", "private_key": "very secret"}'])(
    'the key %s is refused, and not shown',
    async (key) => {
      const error = await (await withSecret({ 'key.json': key })).list('').catch((error: unknown) => error);
      expect(error).toMatchObject(saying('Refused', 'gcs.credentialsSecret'));
      expect(String(error)).not.toContain('very secret');
    },
  );
});
