// A CA that this process trusts, as it trusts the CAs of the clouds.
import tls from 'node:tls';
import type { KeyPair } from '../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';

/** Issues a certificate for a server on loopback, from a new CA that it adds to the default CAs of this process. */
export async function trustedCertificate(): Promise<KeyPair> {
  const lifetime = { startsAt: Date.now() - 60_000, endsAt: Date.now() + 86_400_000 };
  const authority = await issueAuthority('cloud', lifetime);
  tls.setDefaultCACertificates([...tls.getCACertificates(), authority.certificate]);
  return issueLeaf(authority, { ...lifetime, commonName: 'server', names: ['127.0.0.1', 'localhost'] });
}
