// A real member that speaks http and https, and certificates for its clients.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEtcd } from '../../../src/etcd/client.ts';
import type { ClientIdentity } from '../../../src/etcd/credentials.ts';
import type { Etcd } from '../../../src/etcd/etcd.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import type { MemberSite } from './etcd.ts';

/** A test etcd member's TLS settings, with functions that issue client certificates and create clients for it. */
export interface SecureMember {
  readonly place: MemberSite;
  identityOf(commonName: string | undefined): Promise<ClientIdentity>;
  /** A client that shows a certificate with this name. */
  clientOf(commonName: string | undefined): Promise<Etcd>;
  close(): Promise<void>;
}

/**
 * Creates a CA and certificate files with which a test member serves both http and https, and can issue certificates
 * for its clients.
 */
export async function secureMember(plain: MemberSite): Promise<SecureMember> {
  const folder = await mkdtemp(join(tmpdir(), 'secure-member-'));
  const lifetime = { startsAt: Date.now() - 3_600_000, endsAt: Date.now() + 3_600_000 };
  const authority = await issueAuthority('clients CA', lifetime);
  const names = [plain.name, plain.host];
  const leaf = await issueLeaf(authority, { commonName: 'member', names, ...lifetime });
  await writeFile(join(folder, 'tls.crt'), leaf.certificate);
  await writeFile(join(folder, 'tls.key'), leaf.key);
  await writeFile(join(folder, 'ca.crt'), authority.certificate);
  const clients: Etcd[] = [];
  const place: MemberSite = {
    ...plain,
    secured: {
      peer: 'Off',
      client: 'Allow',
      peerFolder: '',
      clientFolder: folder,
      peerAuthorities: '',
      clientAuthorities: join(folder, 'ca.crt'),
      peerName: '',
      requireCertificate: true,
    },
  };
  async function identityOf(commonName: string | undefined): Promise<ClientIdentity> {
    const { certificate, key } = await issueLeaf(authority, { commonName, names: [], ...lifetime });
    return { authorities: authority.certificate, certificate, key };
  }
  return {
    place,
    identityOf,
    async clientOf(commonName) {
      const identity = await identityOf(commonName);
      const client = createEtcd({ findIdentity: () => Promise.resolve(identity) });
      clients.push(client);
      return client;
    },
    async close() {
      for (const client of clients) client.close();
      await rm(folder, { recursive: true });
    },
  };
}
