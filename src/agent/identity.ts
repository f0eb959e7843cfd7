// The client certificate with which an agent authenticates to etcd, as files in a folder. Its common name is that of the user root. Where members ask for no
// certificate, the folder also has the password of the operator's user.
import { readFile, writeFile } from 'node:fs/promises';
import { loginKey } from '../crd/tls-names.ts';
import { operatorUser } from '../etcd/auth.ts';
import type { Identity, Login } from '../etcd/credentials.ts';
import { identityPaths } from '../etcd/tls-arguments.ts';
import { earlierMs } from '../pki/authority.ts';
import { issueAuthority, issueLeaf } from '../pki/issue.ts';
import { namesIn } from './formats/restored-volume.ts';

/** Reads the certificate, key and CA from a folder. Every `Call` with this identity logs in by itself when its member asks for a user. */
export async function readIdentity(folder: string): Promise<Identity> {
  const { authorities, certificate, key } = identityPaths(folder);
  const read = (path: string) => readFile(path, 'utf8');
  const logins = async (): Promise<readonly Login[]> =>
    (await namesIn(folder)).includes(loginKey)
      ? [{ user: operatorUser, password: await read(`${folder}/${loginKey}`) }]
      : [];
  return { authorities: await read(authorities), certificate: await read(certificate), key: await read(key), logins };
}

const dayMs = 24 * 3_600_000;

/** Issues a one-day certificate for an etcd that only this Pod can reach. Server and client both use it, and the key of the CA is not kept. */
export async function writeIdentity(folder: string, serverName: string): Promise<void> {
  const now = Date.now();
  const lifetime = { startsAt: now - earlierMs, endsAt: now + dayMs };
  const authority = await issueAuthority('copy of a member', lifetime);
  const { certificate, key } = await issueLeaf(authority, { commonName: 'root', names: [serverName], ...lifetime });
  const paths = identityPaths(folder);
  const write = (path: string, text: string) => writeFile(path, text, { mode: 0o600 });
  await write(paths.authorities, authority.certificate);
  await write(paths.certificate, certificate);
  await write(paths.key, key);
}
