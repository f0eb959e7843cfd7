// Certificates and keys in the data of Secrets, which is base64.
import { keyMatchesCertificate, splitPEMCertificates, type KeyPair } from './certificate.ts';

/** The `data` of a Kubernetes Secret: base64 values by key. */
export type SecretData = Readonly<Record<string, string>> | undefined;

/** The base64-decoded value of one key in a Secret's data. Empty if the key is missing. */
export const secretFieldBytes = (data: SecretData, field: string): Buffer => Buffer.from(data?.[field] ?? '', 'base64');

/** The value of one key in a Secret's data, decoded to text. Empty if the key is missing. */
export const secretFieldText = (data: SecretData, field: string): string => secretFieldBytes(data, field).toString();

export const encodeSecretData = (values: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([field, value]) => [field, Buffer.from(value).toString('base64')]));

/**
 * Reads the certificate and key `tls.*` or `next.*` of a Secret. `next` is a CA that does not issue yet. Undefined if
 * one is missing, or they do not match.
 */
export function keyPairOf(data: SecretData, which: 'tls' | 'next'): KeyPair | undefined {
  const pair = { certificate: secretFieldText(data, `${which}.crt`), key: secretFieldText(data, `${which}.key`) };
  return keyMatchesCertificate(pair) ? pair : undefined;
}

/**
 * The PEM bundle of the current, next and former CAs in a CA Secret, which members trust. Sorted, so that a change of
 * the issuing CA restarts no member.
 */
export const caBundleOf = (data: SecretData): string =>
  [keyPairOf(data, 'tls')?.certificate, keyPairOf(data, 'next')?.certificate, secretFieldText(data, 'former.crt')]
    .flatMap((bundle = '') => splitPEMCertificates(bundle))
    .sort()
    .join('');

/**
 * The PEM bundle of all CAs in a CA Secret, with the issuing CA first. A program such as Kamaji trusts all CAs of one
 * file, and signs with the first.
 */
export function issuerFirstBundleOf(data: SecretData): string {
  const issuer = splitPEMCertificates(keyPairOf(data, 'tls')?.certificate ?? '');
  return [...new Set([...issuer, ...splitPEMCertificates(caBundleOf(data))])].join('');
}
