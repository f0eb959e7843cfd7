// The fields of a certificate that Node does not show, and that Go looks at. Pure.
import type { X509Certificate } from 'node:crypto';
import { elementsIn, identifierOf, partsOf, type Element } from './der.ts';

export interface Extension {
  readonly id: string;
  readonly isCritical: boolean;
  readonly value: Element | undefined;
}

export interface Fields {
  /** The format has no extensions before version 3. */
  readonly hasVersion: boolean;
  readonly serial: Element | undefined;
  /** The identifier of the algorithm with which the issuer has signed. */
  readonly signature: string;
  /** For RSA with PSS: its hashes and the length of its salt. */
  readonly signatureParameters: Element | undefined;
  readonly issuer: Element | undefined;
  readonly subject: Element | undefined;
  /** The identifier of the curve. Empty for other keys, and for a curve that is given by its numbers. */
  readonly curve: string;
  readonly isPointCompressed: boolean;
  readonly extensions: readonly Extension[];
}

export const extensionIDs = {
  keyUsage: '2.5.29.15',
  names: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  nameConstraints: '2.5.29.30',
} as const;

export function fieldsOf({ raw }: X509Certificate): Fields {
  const all = partsOf(partsOf(elementsIn(raw)[0])[0]);
  const hasVersion = all[0]?.tag === 0xa0;
  const [serial, signature, issuer, , subject, key, ...rest] = all.slice(hasVersion ? 1 : 0);
  const [algorithm, point] = partsOf(key);
  return {
    hasVersion,
    serial,
    signature: identifierOf(partsOf(signature)[0]),
    signatureParameters: partsOf(signature)[1],
    issuer,
    subject,
    curve: identifierOf(partsOf(algorithm)[1]),
    isPointCompressed: point?.content[1] !== 4,
    extensions: partsOf(partsOf(rest.find(({ tag }) => tag === 0xa3))[0]).map(extensionOf),
  };
}

function extensionOf(element: Element): Extension {
  const parts = partsOf(element);
  const isCritical = parts.some(({ tag, content }) => tag === 0x01 && content[0] !== 0);
  return { id: identifierOf(parts[0]), isCritical, value: partsOf(parts.at(-1))[0] };
}

/** The value of an extension. Undefined if the certificate lacks it. */
export const extensionIn = (certificate: X509Certificate, name: keyof typeof extensionIDs): Element | undefined =>
  fieldsOf(certificate).extensions.find(({ id }) => id === extensionIDs[name])?.value;

/** The DER tags of two kinds of subject alternative names. */
export const [dnsName, ipAddress] = [0x82, 0x87];
