// Certificates that the operator never issues, but others do.
import { KeyObject, webcrypto } from 'node:crypto';
import type { KeyPair } from '../../../src/pki/certificate.ts';
import type { Lifetime } from '../../../src/pki/issue.ts';
import * as x509 from '../../../src/pki/x509.ts';

/** The WebCrypto key and signature algorithm of test certificates: ECDSA with P-256 and SHA-256. */
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/**
 * Issues a test certificate with arbitrary validity and extensions, of a kind that the operator never issues, but
 * others do.
 */
export async function specialCertificate(
  authority: KeyPair,
  { startsAt, endsAt }: Lifetime,
  extensions: x509.Extension[],
): Promise<KeyPair> {
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const der = Buffer.from(authority.key.replaceAll(/-----[^-]+-----|\s/g, ''), 'base64');
  const issued = await x509.X509CertificateGenerator.create({
    subject: [{ CN: ['special'] }],
    issuer: new x509.X509Certificate(authority.certificate).subjectName,
    publicKey: keys.publicKey,
    signingKey: await webcrypto.subtle.importKey('pkcs8', der, algorithm, false, ['sign']),
    notBefore: new Date(startsAt),
    notAfter: new Date(endsAt),
    signingAlgorithm: algorithm,
    extensions,
  });
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { certificate: `${issued.toString('pem')}\n`, key };
}

/** A PEM certificate with incomplete content, as after a copy that was cut off. */
export const truncatedCertificate = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
