// Reads the facts of certificates. Keys never get into these facts, so the facts can be logged and shown.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { canonicalServerName } from '../values/server-name.ts';
import { isIssuedBy } from './chain.ts';
import { cacheByDigest } from './digest-cache.ts';

/** A certificate with its private key, both as PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

export interface CertificateFacts {
  /** SHA-256 of the certificate, in hexadecimal. */
  readonly digest: string;
  readonly subject: string;
  readonly issuer: string;
  /** DNS names and IP addresses, sorted. */
  readonly names: readonly string[];
  /** Milliseconds since the epoch. */
  readonly startsAt: number;
  readonly endsAt: number;
}

/**
 * The public summary of the first certificate in a PEM text: a chain begins with the leaf. Undefined if the text has no
 * certificate.
 */
export const certificateFacts = (pem: string): CertificateFacts | undefined => parseCertificateBundle(pem)[0];

/** The facts of all certificates of a PEM bundle. Other parts, such as comments, are left out. */
export const parseCertificateBundle = (pem: string): readonly CertificateFacts[] =>
  splitPEMCertificates(pem).flatMap(parseCertificateFacts);

/** The certificates of a bundle, one text each. */
export const splitPEMCertificates = (pem: string): readonly string[] =>
  (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map((block) => `${block}\n`);

/** A leaf or CA without the chain that follows it. Empty if the text has no certificate. */
export const firstCertificateOf = (pem: string): string => splitPEMCertificates(pem)[0] ?? '';

/**
 * Whether the certificate is valid for this host name. As in most clients the common name is ignored, and as in Go
 * partial wildcards (`a*`) do not match.
 */
export const isValidForHost = (certificate: string, name: string): boolean =>
  tryParseCertificate(certificate)?.checkHost(name, { subject: 'never', partialWildcards: false }) !== undefined;

/** The common name, without the escapes of `subject`. Undefined if the certificate has none. */
export function certificateCommonName(certificate: string): string | undefined {
  const name: unknown = tryParseCertificate(certificate)?.toLegacyObject().subject.CN;
  return typeof name === 'string' ? name : undefined;
}

/** Whether this CA has signed the certificate. */
export function isSignedByCA(certificate: string, authority: string): boolean {
  const leaf = tryParseCertificate(certificate);
  const issuer = tryParseCertificate(authority);
  return leaf !== undefined && issuer !== undefined && isIssuedBy(leaf, issuer);
}

/** The CAs of `pool` above those of `bundle`, found by their names. Empty if `bundle` has only roots. */
export function parentsOf(bundle: string, pool: readonly string[]): readonly string[] {
  const issuers = parseCertificateBundle(bundle).flatMap(({ subject, issuer }) => (subject === issuer ? [] : [issuer]));
  if (issuers.length === 0) return [];
  const parents = pool.filter((block) => issuers.includes(certificateFacts(block)?.subject ?? ''));
  return [
    ...parents,
    ...parentsOf(
      parents.join(''),
      pool.filter((block) => !parents.includes(block)),
    ),
  ];
}

/** Whether the key belongs to the certificate. */
export const keyMatchesCertificate = ({ certificate, key }: KeyPair): boolean => checkPrivateKey(certificate, key);

const checkPrivateKey = cacheByDigest((certificate: string, key: string): boolean => {
  try {
    return new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
});

/** The digest, subject, issuer, names and validity of one PEM certificate, as a list of one. Empty if it is invalid. */
function parseCertificateFacts(block: string): readonly CertificateFacts[] {
  const found = tryParseCertificate(block);
  if (found === undefined) return [];
  return [
    {
      digest: found.fingerprint256.replaceAll(':', '').toLowerCase(),
      subject: found.subject,
      issuer: found.issuer,
      names: parseAltNames(found.subjectAltName ?? ''),
      startsAt: found.validFromDate.getTime(),
      endsAt: found.validToDate.getTime(),
    },
  ];
}

const tryParseCertificate = cacheByDigest((block: string): X509Certificate | undefined => {
  try {
    return new X509Certificate(block);
  } catch {
    return undefined;
  }
});

/** Parses subject alternative names, which Node.js writes as `DNS:a, IP Address:10.0.0.1`. */
export const parseAltNames = (text: string): readonly string[] =>
  text
    .split(', ')
    .flatMap((entry) => /^(?:DNS|IP Address):(.+)$/.exec(entry)?.[1] ?? [])
    .map(canonicalServerName)
    .sort();
