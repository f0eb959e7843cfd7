// An error that stops an agent reaches the message with its own cause.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from '@jest/globals';
import { decrypt } from '../../../src/agent/formats/decryption.ts';
import { retryUntilEtcdStarts } from '../../../src/agent/restore/wait-for-etcd.ts';
import { resolveAddresses } from '../../../src/agent/standby/address.ts';
import { feederFolders, sourcePasswordFile } from '../../../src/agent/protocol/feed-task.ts';
import { readSourceIdentity, readSourceCredentials } from '../../../src/agent/standby/source-secrets.ts';

const root = await mkdtemp(join(tmpdir(), 'reported-errors-'));
afterAll(() => rm(root, { recursive: true }));

test('a Secret of the source that cannot be read does not count as missing', async () => {
  await mkdir(join(root, feederFolders.password, sourcePasswordFile), { recursive: true });
  await mkdir(join(root, feederFolders.sourceTLS, 'ca.crt'), { recursive: true });
  await expect(readSourceCredentials('root', root)).rejects.toThrow('EISDIR');
  await expect(readSourceIdentity({ urls: [], hasTLS: true }, root)).rejects.toThrow('EISDIR');
});

test('nor does the Secret that decrypts a snapshot', async () => {
  await writeFile(join(root, 'file'), '');
  await expect(decrypt(Readable.from([]), join(root, 'file'))).rejects.toThrow('ENOTDIR');
});

test('an etcd that does not start is reported with the last error', async () => {
  const patience = { stopping: new AbortController().signal, patienceMs: 0 };
  await expect(retryUntilEtcdStarts(() => Promise.reject(new Error('bad certificate')), patience, 0)).rejects.toThrow(
    'bad certificate',
  );
});

test('a name without an address is reported with the error of the resolver', async () => {
  // No resolver sends a label of more than 63 characters to a server.
  await expect(resolveAddresses(`http://${'a'.repeat(64)}.invalid:2379`)).rejects.toThrow(/\(E[A-Z_]+\)/);
});
