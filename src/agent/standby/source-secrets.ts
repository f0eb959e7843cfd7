// The feeder's credentials for the source, from the mounted Secrets. Read for each connection, so a corrected Secret needs no new Pod.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { contextOf, type Identity, type Login } from '../../etcd/credentials.ts';
import { identityPaths } from '../../etcd/tls-arguments.ts';
import { passwordIn } from '../../values/password.ts';
import { feederFolders, sourcePasswordFile, type FeedTask } from '../protocol/feed-task.ts';
import { field, Trouble } from './trouble.ts';

/** A Secret does not have to have each key, so a missing file is empty. */
async function orEmpty(path: string, unreadable: (why: string) => Trouble): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (error) {
    const { code } = Object(error);
    if (code === 'ENOENT') return Buffer.alloc(0);
    throw unreadable(`cannot be read (${String(code)})`);
  }
}

const noPassword = (why: string): Trouble =>
  new Trouble('PasswordMissing', `The Secret in ${field('passwordSecret')} ${why}.`);

const unusable = (why: string): Trouble =>
  new Trouble('TLSSecretUnusable', `The Secret in ${field('tlsSecret')} ${why}.`);

/** Reads and validates the TLS files for the source. `root` has the mounted folders. An empty text stands for public CAs, or for no certificate. */
export async function sourceIdentity({ hasTLS }: FeedTask['source'], root: string): Promise<Identity> {
  const paths = identityPaths(join(root, feederFolders.sourceTLS));
  const read = async (path: string) => String(await orEmpty(path, unusable));
  const [authorities, certificate, key] = await Promise.all([
    read(paths.authorities),
    read(paths.certificate),
    read(paths.key),
  ]);
  if (hasTLS === true && `${authorities}${certificate}` === '')
    throw unusable('does not exist, or has neither ca.crt nor tls.crt');
  if ((certificate === '') !== (key === '')) throw unusable('has only one of tls.crt and tls.key');
  if (authorities !== '' && !authorities.includes('-----BEGIN CERTIFICATE-----'))
    throw unusable('has no certificate as PEM in ca.crt');
  const identity = { authorities, certificate, key };
  try {
    contextOf(identity);
  } catch {
    throw unusable('has no certificate as PEM in tls.crt, or not its key in tls.key');
  }
  return identity;
}

export async function sourceLogins(user: string, root: string): Promise<readonly Login[]> {
  const file = await orEmpty(join(root, feederFolders.password, sourcePasswordFile), noPassword);
  const password = passwordIn(file.toString('base64'));
  if (password !== undefined) return [{ user, password }];
  throw noPassword('does not exist, or has no password under this key');
}
