// The agent reads the keys in a Secret in each form in which the operator reads certificates.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { generateHybridIdentity, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { decrypt } from '../../../src/agent/formats/decryption.ts';
import { encrypt } from '../../../src/agent/formats/encryption.ts';
import { feederFolders } from '../../../src/agent/protocol/feed-task.ts';
import { readSourceIdentity } from '../../../src/agent/standby/source-secrets.ts';
import { issueAuthority } from '../../../src/pki/issue.ts';
import { readServiceAccountKey } from '../../../src/stores/gcs-identity.ts';
import { readSecretKey } from '../../../src/stores/secret.ts';
import { multilineForms, textForms } from '../../support/builders/saved-forms.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'key-files-'));
});
afterEach(() => rm(root, { recursive: true }));

/** Writes the files of a Secret beside a folder of the kubelet, and resolves to their folder. */
async function mounted(files: Readonly<Record<string, string | Buffer>>, folder = root): Promise<string> {
  await mkdir(join(folder, '..data'), { recursive: true });
  for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content);
  return folder;
}

const identity = await generateX25519Identity();
const recipient = await identityToRecipient(identity);

describe('an identity of age', () => {
  const keyFile = `# created: 2026-01-31T10:00:00Z\n# public key: ${recipient}\n${identity}\n`;
  const mistyped = `${identity.slice(0, -1)}${identity.endsWith('Q') ? 'P' : 'Q'}`;

  const decrypted = async (files: Parameters<typeof mounted>[0], to = recipient) =>
    text(await decrypt(encrypt(Readable.from([Buffer.from('content')]), [to]), await mounted(files)));

  test.each(multilineForms)('decrypts in %s', async (_, save) => {
    await expect(decrypted({ 'key.txt': save(keyFile) })).resolves.toBe('content');
  });

  test.each([
    ['beside its public key', { 'key.txt': keyFile, recipient }],
    ['after what age-keygen prints to standard error', { key: `Public key: ${recipient}\n${keyFile}` }],
    ['beside a mistyped one', { a: mistyped, b: identity }],
    ['in a file of variables', { '.env': `AGE_KEY="${identity}"\n` }],
  ])('decrypts %s', async (_, files) => {
    await expect(decrypted(files)).resolves.toBe('content');
  });

  test('decrypts if it is post-quantum', async () => {
    const key = await generateHybridIdentity();
    await expect(decrypted({ key }, await identityToRecipient(key))).resolves.toBe('content');
  });

  test.each([
    ['is mistyped', { 'old.txt': mistyped }, 'old.txt has a damaged'],
    ['is only the public key', { 'key.pub': recipient }, 'Its keys are key.pub'],
  ])('that %s is refused with the key of the Secret', async (_, files, words) => {
    await expect(decrypted(files)).rejects.toMatchObject({
      reason: 'DecryptionFailed',
      message: expect.stringContaining(words),
    });
  });
});

test.each(textForms)('the credentials of a store are read in %s', async (_, save) => {
  const account = { private_key: 'two\nlines' };
  await mounted({ secretAccessKey: save('a\\nb\n'), 'key.json': save(JSON.stringify(account, undefined, 2)) });
  await expect(readSecretKey(root, 'keys', 'secretAccessKey')).resolves.toBe('a\\nb');
  await expect(readServiceAccountKey(root, 'keys')).resolves.toEqual(account);
});

describe('the TLS files for the source of a standby', () => {
  const issued = issueAuthority('source', { startsAt: 0, endsAt: Date.UTC(2100) });

  async function expectRead(certificate: Buffer, key: Buffer): Promise<void> {
    await mounted(
      { 'ca.crt': certificate, 'tls.crt': certificate, 'tls.key': key },
      join(root, feederFolders.sourceTLS),
    );
    const pem = new X509Certificate((await issued).certificate).toString();
    await expect(readSourceIdentity({ urls: [], hasTLS: true }, root)).resolves.toEqual({
      authorities: pem,
      certificate: pem,
      key: createPrivateKey((await issued).key).export({ type: 'pkcs8', format: 'pem' }),
    });
  }

  test.each(multilineForms)('are read in %s', async (_, save) => {
    const { certificate, key } = await issued;
    await expectRead(save(certificate), save(key));
  });

  test('are read in DER', async () => {
    const { certificate, key } = await issued;
    await expectRead(
      new X509Certificate(certificate).raw,
      createPrivateKey(key).export({ type: 'pkcs8', format: 'der' }),
    );
  });
});
