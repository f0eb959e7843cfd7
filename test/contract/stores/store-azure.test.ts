/**
 * The contract of Store, kept by the client of Azure Blob Storage against Azurite.
 *
 * @level extended
 */
import { ContainerSASPermissions, generateBlobSASQueryParameters } from '@azure/storage-blob';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { account, startAzureTestEnv, sharedKey, type AzureTestEnv } from '../../support/environments/azure.ts';
import { faultTimes } from '../../support/environments/faulty-proxy.ts';
import {
  bytesOf,
  digest,
  storeErrorWith,
  bytesPerMegabyte,
  bodyOfSize,
  textOf,
} from '../../support/builders/store-bodies.ts';
import { bucket, openStoreWith } from '../../support/environments/store.ts';
import { storeContract } from './store.contract.ts';

storeContract('Azure Blob Storage', startAzureTestEnv);

describe('Azure Blob Storage', () => {
  let env: AzureTestEnv;

  const open = (keys = env.credentials) => openStoreWith(env.destination, keys);
  const saying = (text: string) => ({ code: 'Refused', message: expect.stringContaining(text) });
  const tokenOf = (permissions: string, expiresOn = new Date(Date.now() + 3_600_000)): string =>
    generateBlobSASQueryParameters(
      { containerName: bucket, permissions: ContainerSASPermissions.parse(permissions), expiresOn },
      sharedKey,
    ).toString();

  beforeAll(async () => {
    env = await startAzureTestEnv();
    await (await open()).write('stored', bytesOf('text'));
  });

  afterEach(() => env.proxy.reset());
  afterAll(() => env.close());

  test('the parts follow the size of the database', async () => {
    await (await open()).write('large', bodyOfSize(20 * bytesPerMegabyte), 100 * 2 ** 30);
    expect(Math.max(...env.proxy.seen.map(({ size }) => size))).toBeGreaterThan(10 << 20);
  });

  test('an account without tiers is asked for one only once', async () => {
    const store = await open();
    env.proxy.reset();
    env.proxy.fault = ({ headers }) => ('x-ms-access-tier' in headers ? { status: 400 } : undefined);
    for (const name of ['premium/a', 'premium/b']) await store.write(name, Buffer.from('text'));
    expect(env.proxy.seen.map(({ headers }) => headers['x-ms-access-tier'])).toEqual(['Hot', undefined, undefined]);
  });

  test('each request names the same version of the API, whatever the library has', async () => {
    const store = await open();
    await store.write('version/parts', bodyOfSize(9 * bytesPerMegabyte));
    await store.write('version/put', Buffer.from('text'));
    await textOf(store.read('version/put'));
    await store.list('version/');
    await store.delete('version/put');
    expect(new Set(env.proxy.seen.map(({ headers }) => headers['x-ms-version']))).toEqual(new Set(['2023-11-03']));
  });

  // Azurite has no such namespace. Azure shows a directory as an empty blob with this metadata.
  describe('with a hierarchical namespace', () => {
    const createDirectory = (name: string) =>
      env.container.getBlockBlobClient(name).upload('', 0, { metadata: { hdi_isfolder: 'true' } });
    const exists = (name: string) => env.container.getBlobClient(name).exists();

    test('a directory is no object, but an empty file is one', async () => {
      const store = await open();
      await createDirectory('lake/emptied');
      await store.write('lake/file', Buffer.alloc(0));
      expect(await store.list('lake/')).toEqual([{ name: 'lake/file', size: 0 }]);
    });

    test('an empty directory is cleaned, and a file of such a name is not', async () => {
      const store = await open();
      await createDirectory('hours/1');
      await store.write('hours/2', bytesOf('text'));
      for (const prefix of ['hours/1/', 'hours/2/', 'hours/3/']) await store.clean(prefix);
      expect([await exists('hours/1'), await exists('hours/2')]).toEqual([false, true]);
      // Azure refuses this header for a directory.
      expect(env.proxy.seen.filter(({ headers }) => 'x-ms-delete-snapshots' in headers)).toEqual([]);
    });

    test('a directory that still has files is no error', async () => {
      await createDirectory('hours/4');
      env.proxy.fault = ({ method }) => (method === 'DELETE' ? { status: 409 } : undefined);
      await expect((await open()).clean('hours/4/')).resolves.toBeUndefined();
    });
  });

  test('a blob with snapshots is deleted', async () => {
    const store = await open();
    await store.write('with-snapshots', bytesOf('text'));
    await env.container.getBlobClient('with-snapshots').createSnapshot();
    await store.delete('with-snapshots');
    expect(await store.list('with-snapshots')).toEqual([]);
  });

  test('a blob with a lease is not deleted, and a person must act', async () => {
    const store = await open();
    await store.write('leased', bytesOf('text'));
    await env.container.getBlobClient('leased').getBlobLeaseClient().acquireLease(-1);
    await expect(store.delete('leased')).rejects.toMatchObject(saying('LeaseIdMissing'));
  });

  test('an archived blob is listed, and the refusal to read it says what helps', async () => {
    const store = await open();
    await store.write('archived', bytesOf('text'));
    await env.container.getBlobClient('archived').setAccessTier('Archive');
    expect(await store.list('archived')).toEqual([{ name: 'archived', size: 4 }]);
    await expect(textOf(store.read('archived'))).rejects.toMatchObject(saying('Rehydrate'));
  });

  test('the name of the account stays in messages', async () => {
    const body = '<Error><Code>ServerBusy</Code><Message>Ingress is over the account limit.</Message></Error>';
    env.proxy.fault = () => ({ status: 503, headers: { 'content-type': 'application/xml' }, body });
    await expect((await open()).list('')).rejects.toMatchObject({ message: expect.stringContaining('account limit') });
  });

  test('a page of a proxy is no empty list', async () => {
    env.proxy.fault = () => ({ status: 200, headers: { 'content-type': 'text/html' }, body: '<html>Log in</html>' });
    await expect((await open()).list('')).rejects.toMatchObject({ name: 'StoreError' });
  });

  const { accountName, accountKey } = account;

  test.each<Record<string, string>>([
    { accountKey },
    { azurestorageaccountname: accountName, azurestorageaccountkey: accountKey },
    { AZURE_STORAGE_ACCOUNT: accountName, AZURE_STORAGE_KEY: accountKey },
    { connectionString: `DefaultEndpointsProtocol=https;AccountName=${accountName};AccountKey=${accountKey};A=b` },
    { accountName, accountKey, sasToken: 'of another tool' },
  ])('the Secret %j opens the store', async (keys) => {
    expect(await textOf((await open(keys)).read('stored'))).toBe('text');
  });

  test('a Secret with other keys is refused, with the names that it needs', async () => {
    await expect(open({ password: accountKey })).rejects.toMatchObject({
      code: 'Refused',
      message: expect.stringMatching(/accountName.*accountKey.*sasToken.*password/),
    });
  });

  describe('a SAS token', () => {
    test.each(['', '?', 'URL?'])('after "%s" does everything', async (before) => {
      const store = await open({ sasToken: `${before.replace('URL', env.container.url)}${tokenOf('rwdl')}` });
      await store.write('sas/db', bodyOfSize(10 * bytesPerMegabyte));
      expect(await store.list('sas/')).toEqual([{ name: 'sas/db', size: 10 * bytesPerMegabyte }]);
      expect(await digest(store.read('sas/db'))).toBe(await digest(bodyOfSize(10 * bytesPerMegabyte)));
      await store.delete('sas/db');
      expect(await store.list('sas/')).toEqual([]);
    });

    test('that can only write and read does both, also after a lost answer, and the rest names the permissions', async () => {
      const store = await open({ sasToken: tokenOf('rw') });
      env.proxy.fault = faultTimes(1, env.isLast, 'lostAnswer');
      await store.write('few-rights', bytesOf('text'));
      expect(await textOf(store.read('few-rights'))).toBe('text');
      await expect(store.list('')).rejects.toMatchObject(saying('rwdl'));
      await expect(store.delete('few-rights')).rejects.toMatchObject(saying('rwdl'));
    });

    test('that has expired is named, with its end', async () => {
      const store = await open({ sasToken: tokenOf('rwdl', new Date('2020-01-02T03:04:05Z')) });
      await expect(store.write('a', bytesOf('text'))).rejects.toMatchObject(saying('expired at 2020-01-02T03:04:05Z'));
    });

    test('is not shown, also if a proxy repeats the request', async () => {
      const sasToken = tokenOf('rwdl');
      const signature = new URLSearchParams(sasToken).get('sig') ?? '';
      const echo = `${encodeURIComponent(signature)} or ${signature} is blocked`;
      const body = `<Error><Code>Blocked</Code><Message>${echo}</Message></Error>`;
      env.proxy.fault = () => ({ status: 403, headers: { 'content-type': 'application/xml' }, body });
      const error = await (await open({ sasToken })).list('').catch((error: unknown) => error);
      expect(error).toMatchObject(saying('Blocked: … or … is blocked'));
    });

    test('without a signature is refused before any request', async () => {
      await expect(open({ sasToken: 'sv=2024-11-04' })).rejects.toMatchObject(storeErrorWith('Refused'));
    });
  });
});
