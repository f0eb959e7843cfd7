/**
 * The cloud identities of Azure, and proxies. Azurite is the store. The services for tokens are on loopback, and give
 * what the test says.
 *
 * @level full
 */
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { account, startAzureTestEnv, type AzureTestEnv } from '../../support/environments/azure.ts';
import { FaultyProxy, type Fault } from '../../support/environments/faulty-proxy.ts';
import { startForwardProxy } from '../../support/environments/forward-proxy.ts';
import { jsonResponse } from '../../support/environments/gcs.ts';
import { bytesOf, textOf } from '../../support/builders/store-bodies.ts';
import { bucket, openStoreWith, shortTimeouts } from '../../support/environments/store.ts';
import { trustedCertificate } from '../../support/environments/trusted-certificate.ts';

let env: AzureTestEnv;
let store: FaultyProxy;
let metadata: FaultyProxy;
let authority: FaultyProxy;
let folder: string;

const environment = { ...process.env };
const token = jsonResponse(200, {
  access_token: 'token',
  expires_in: 3600,
  expires_on: Math.floor(Date.now() / 1000) + 3600,
});
const bridging = { ...shortTimeouts, outageMs: 30_000, silenceMs: 2_000 };
const at = ({ port }: { readonly port: number }): string => `127.0.0.1:${port}`;

beforeAll(async () => {
  const certificate = await trustedCertificate();
  env = await startAzureTestEnv();
  [store, authority] = [await FaultyProxy.start(certificate), await FaultyProxy.start(certificate)];
  metadata = await FaultyProxy.start();
  store.target = env.proxy.target;
  folder = await mkdtemp(join(tmpdir(), 'azure-'));
  await writeFile(join(folder, 'token'), 'of-kubernetes');
});

beforeEach(() => {
  for (const server of [store, metadata, authority]) server.reset();
  process.env = {
    ...environment,
    AZURE_POD_IDENTITY_AUTHORITY_HOST: `http://${at(metadata)}`,
    AZURE_AUTHORITY_HOST: `https://${at(authority)}`,
    // The library keeps the token of each client.
    AZURE_CLIENT_ID: randomUUID(),
  };
});

afterAll(async () => {
  await Promise.all([env, store, metadata, authority].map((server) => server.close()));
  await rm(folder, { recursive: true });
});

const details = () => ({ serviceURL: `https://${at(store)}/${account.accountName}`, container: bucket });

/** Azurite takes no tokens as it runs here, so the answer comes from the proxy. */
async function deleteAsIdentity(patience = bridging): Promise<void> {
  store.fault = ({ headers }) => ({ status: headers.authorization === 'Bearer token' ? 202 : 403 });
  await (await openStoreWith({ type: 'Azure', azure: details() }, {}, { patience })).delete('a');
}

/** Makes the service answer, after its faults. */
const identities: Record<'of the node' | 'of the workload', (faults?: () => Fault | undefined) => FaultyProxy> = {
  'of the node'(faults) {
    metadata.fault = () => faults?.() ?? token;
    return metadata;
  },
  'of the workload'(faults) {
    Object.assign(process.env, { AZURE_FEDERATED_TOKEN_FILE: join(folder, 'token'), AZURE_TENANT_ID: 'tenant' });
    const base = `https://${at(authority)}/tenant`;
    const endpoints = { authorization_endpoint: `${base}/authorize`, token_endpoint: `${base}/token` };
    const described = jsonResponse(200, { ...endpoints, issuer: `${base}/v2.0`, jwks_uri: `${base}/keys` });
    authority.fault = ({ method }) => (method === 'GET' ? described : (faults?.() ?? token));
    return authority;
  },
};

async function proxied(variables: Record<string, string>, use: () => Promise<unknown>): Promise<string[]> {
  const proxy = await startForwardProxy();
  Object.assign(process.env, { HTTPS_PROXY: at(proxy), HTTP_PROXY: at(proxy) }, variables);
  try {
    await use();
  } finally {
    await proxy.close();
  }
  return [...new Set(proxy.targets)];
}

describe.each(Object.entries(identities))('the identity %s', (_, serve) => {
  test.each<Fault>([{ status: 503 }, { status: 429 }, 'reset', 'silence'])('is waited for after %j', async (fault) => {
    const faults = [fault, fault];
    serve(() => faults.pop());
    await deleteAsIdentity();
    expect([faults.length, store.seen.length]).toEqual([0, 1]);
  });

  test('that Azure does not know is refused, with the words of Azure', async () => {
    serve(() => jsonResponse(400, { error: 'invalid_request', error_description: 'Identity not found' }));
    await expect(deleteAsIdentity()).rejects.toMatchObject({
      code: 'Refused',
      message: expect.stringContaining('Identity not found'),
    });
  });

  test('that gives no answer is named', async () => {
    serve(() => 'silence');
    await expect(deleteAsIdentity({ ...shortTimeouts, outageMs: 200, silenceMs: 400 })).rejects.toMatchObject({
      code: 'Unreachable',
      message: expect.stringContaining('token'),
    });
  });
});

describe('the first request of a workload, which asks where its tenant gives tokens', () => {
  test.each<Fault>([{ status: 503 }, 'reset'])('is repeated after %j', async (fault) => {
    const answer = identities['of the workload']().fault;
    const faults = [fault, fault];
    authority.fault = (seen) => faults.pop() ?? answer(seen);
    await deleteAsIdentity();
    expect([faults.length, store.seen.length]).toEqual([0, 1]);
  });

  test('leads to the proxy if it never gets through', async () => {
    identities['of the workload']().fault = () => 'reset';
    await expect(deleteAsIdentity(shortTimeouts)).rejects.toMatchObject({
      code: 'Unreachable',
      message: expect.stringContaining('HTTPS_PROXY'),
    });
  });
});

test('AZURE_CLIENT_ID chooses among the identities of the node', async () => {
  identities['of the node']();
  await deleteAsIdentity();
  expect(metadata.seen[0]?.url).toContain(`client_id=${process.env['AZURE_CLIENT_ID']}`);
});

describe('a proxy', () => {
  test('gets no request to the metadata service', async () => {
    identities['of the node']();
    expect(await proxied({}, deleteAsIdentity)).toEqual([at(store)]);
  });

  test('gets the requests for the token of a workload', async () => {
    identities['of the workload']();
    expect(await proxied({}, deleteAsIdentity)).toEqual([at(authority), at(store)]);
  });

  async function writeAndRead(): Promise<void> {
    const opened = await openStoreWith({ type: 'Azure', azure: { ...details(), credentialsSecret: 'keys' } }, account);
    const name = randomUUID();
    await opened.write(name, bytesOf('text'));
    expect(await textOf(opened.read(name))).toBe('text');
  }

  test('gets uploads and downloads, but none to a range in NO_PROXY', async () => {
    expect(await proxied({}, writeAndRead)).toEqual([at(store)]);
    expect(await proxied({ NO_PROXY: '.svc, 127.0.0.0/8' }, writeAndRead)).toEqual([]);
  });

  test('that wants another password is a refusal, which shows no password', async () => {
    const proxy = await startForwardProxy('user:right');
    process.env['HTTPS_PROXY'] = `http://user:mistyped@${at(proxy)}`;
    const error = await writeAndRead().catch((error: unknown) => error);
    await proxy.close();
    expect(error).toMatchObject({ code: 'Refused', message: expect.stringContaining('HTTPS_PROXY') });
    expect(String(error)).not.toContain('mistyped');
  });
});
