// Certificates and keys in the data of Secrets, which is base64.
import { keyMatchesCertificate, splitPEMCertificates, type KeyPair } from './certificate.ts';

/** The `data` of a Kubernetes Secret: base64 values by key. */
export type SecretData = Readonly<Record<string, string>> | undefined;

export const secretFieldBytes = (data: SecretData, field: string): Buffer => Buffer.from(data?.[field] ?? '', 'base64');

export const secretFieldText = (data: SecretData, field: string): string => secretFieldBytes(data, field).toString();

export const encodeSecretData = (values: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([field, value]) => [field, Buffer.from(value).toString('base64')]));

/** The key pair `tls` or `next` of a Secret. `next`: of a CA that does not issue certificates yet. Undefined if the certificate or its key is missing. */
export function keyPairOf(data: SecretData, which: 'tls' | 'next'): KeyPair | undefined {
  const pair = { certificate: secretFieldText(data, `${which}.crt`), key: secretFieldText(data, `${which}.key`) };
  return keyMatchesCertificate(pair) ? pair : undefined;
}

/** All CAs that members are to trust, from the Secret of a CA. The order stays when another of them issues certificates: no member restarts for that. */
export const caBundleOf = (data: SecretData): string =>
  [keyPairOf(data, 'tls')?.certificate, keyPairOf(data, 'next')?.certificate, secretFieldText(data, 'former.crt')]
    .flatMap((bundle = '') => splitPEMCertificates(bundle))
    .sort()
    .join('');

/** The same CAs for a program that issues certificates itself, such as Kamaji: it trusts all in one file, and signs as the first. */
export function issuerFirstBundleOf(data: SecretData): string {
  const issuer = splitPEMCertificates(keyPairOf(data, 'tls')?.certificate ?? '');
  return [...new Set([...issuer, ...splitPEMCertificates(caBundleOf(data))])].join('');
}
