// The feeder's credentials for the source, from the mounted Secrets. Read for each connection, so a corrected Secret
// needs no new Pod.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { secureContextOf, type ClientIdentity, type EtcdCredentials } from '../../etcd/credentials.ts';
import { identityPaths } from '../../etcd/tls-arguments.ts';
import { certificatesForOpenSSL, keyForOpenSSL } from '../../pki/files.ts';
import { decodePassword, passwordHintOf } from '../../values/password.ts';
import { feederFolders, sourcePasswordFile, type FeedTask } from '../protocol/feed-task.ts';
import { endpointsField, RetryableError } from './errors.ts';

/** Reads a file of a mounted Secret. A missing file is empty, because a Secret does not have to have each key. */
async function readFileOrEmpty(path: string, unreadable: (why: string) => RetryableError): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (error) {
    const { code } = Object(error);
    if (code === 'ENOENT') return Buffer.alloc(0);
    throw unreadable(`cannot be read (${String(code)})`);
  }
}

const passwordMissingError = (why: string, hint = ''): RetryableError =>
  new RetryableError('PasswordMissing', `The Secret in ${endpointsField('passwordSecret')} ${why}. ${hint}`.trimEnd());

const tlsSecretError = (why: string): RetryableError =>
  new RetryableError('TLSSecretUnusable', `The Secret in ${endpointsField('tlsSecret')} ${why}.`);

/**
 * Reads and validates the TLS files for the source. `root` has the mounted folders. An empty text stands for public
 * CAs, or for no certificate.
 */
export async function readSourceIdentity({ hasTLS }: FeedTask['source'], root: string): Promise<ClientIdentity> {
  const paths = identityPaths(join(root, feederFolders.sourceTLS));
  const read = (path: string) => readFileOrEmpty(path, tlsSecretError);
  const [authorities, certificate, key] = await Promise.all([
    read(paths.authorities).then(certificatesForOpenSSL),
    read(paths.certificate).then(certificatesForOpenSSL),
    read(paths.key).then(keyForOpenSSL),
  ]);
  if (hasTLS === true && `${authorities}${certificate}` === '')
    throw tlsSecretError('does not exist, or has neither ca.crt nor tls.crt');
  if ((certificate === '') !== (key === '')) throw tlsSecretError('has only one of tls.crt and tls.key');
  if (authorities !== '' && !authorities.includes('-----BEGIN CERTIFICATE-----'))
    throw tlsSecretError('has no certificate as PEM in ca.crt');
  const identity = { authorities, certificate, key };
  try {
    secureContextOf(identity);
  } catch {
    throw tlsSecretError('has no certificate as PEM in tls.crt, or not its key in tls.key');
  }
  return identity;
}

export async function readSourceCredentials(user: string, root: string): Promise<readonly EtcdCredentials[]> {
  const file = await readFileOrEmpty(join(root, feederFolders.password, sourcePasswordFile), passwordMissingError);
  const encoded = file.toString('base64');
  const password = decodePassword(encoded);
  if (password !== undefined) return [{ user, password }];
  const hint = passwordHintOf(encoded, 'Its value');
  throw passwordMissingError(`${hint === undefined ? 'does not exist, or ' : ''}has no password under this key`, hint);
}
