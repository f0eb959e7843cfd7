// Certificates and keys in the data of Secrets, which is base64.
import { belongsTogether, blocksIn, type KeyPair } from './certificate.ts';

export type SecretData = Readonly<Record<string, string>> | undefined;

export const fileIn = (data: SecretData, field: string): Buffer => Buffer.from(data?.[field] ?? '', 'base64');

export const decode = (data: SecretData, field: string): string => fileIn(data, field).toString();

export const encode = (values: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([field, value]) => [field, Buffer.from(value).toString('base64')]));

/** The key pair `tls` or `next` of a Secret. `next`: of a CA that does not issue certificates yet. Undefined if the certificate or its key is missing. */
export function pairIn(data: SecretData, which: 'tls' | 'next'): KeyPair | undefined {
  const pair = { certificate: decode(data, `${which}.crt`), key: decode(data, `${which}.key`) };
  return belongsTogether(pair) ? pair : undefined;
}

/** All CAs that members are to trust, from the Secret of a CA. The order stays when another of them issues certificates: no member restarts for that. */
export const bundleIn = (data: SecretData): string =>
  [pairIn(data, 'tls')?.certificate, pairIn(data, 'next')?.certificate, decode(data, 'former.crt')]
    .flatMap((bundle = '') => blocksIn(bundle))
    .sort()
    .join('');

/** The same CAs for a program that issues certificates itself, such as Kamaji: it trusts all in one file, and signs as the first. */
export function issuerFirst(data: SecretData): string {
  const issuer = blocksIn(pairIn(data, 'tls')?.certificate ?? '');
  return [...new Set([...issuer, ...blocksIn(bundleIn(data))])].join('');
}
