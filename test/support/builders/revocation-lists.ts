// Revocation lists as etcd and people write them.
import { X509Certificate } from 'node:crypto';
import type { KeyPair } from '../../../src/pki/certificate.ts';
import { encodeDER, parseDER, derChildrenOf, type DERElement } from '../../../src/pki/der.ts';
import { issueAuthority, issueRevocationList } from '../../../src/pki/issue.ts';

/** Issues an empty certificate revocation list (CRL) of this CA, in DER. Throws if there is no CA. */
export function revocationListOf(authority: KeyPair | undefined, now: number): Promise<Buffer> {
  if (authority === undefined) throw new Error('no CA');
  return issueRevocationList(authority, now);
}

/** Encodes a DER certificate revocation list as PEM. */
export const revocationListPEM = (list: Buffer): string =>
  `-----BEGIN X509 CRL-----\n${list.toString('base64')}\n-----END X509 CRL-----\n`;

/** A list as PEM that revokes the first certificate of each text. etcd does not check who has signed it. */
export async function listRevoking(...certificates: readonly string[]): Promise<string> {
  const now = Date.now();
  const serials = certificates.map((pem) => new X509Certificate(pem).serialNumber);
  return revocationListPEM(
    await issueRevocationList(await issueAuthority('list', { startsAt: now, endsAt: now }), now, serials),
  );
}

/**
 * Converts a DER certificate revocation list to version 1: removes the version field, and shortens the two lengths
 * before it.
 */
export const withoutVersion = (list: Buffer): Buffer =>
  Buffer.concat([list.subarray(0, 5).map((byte, at) => ([2, 4].includes(at) ? byte - 3 : byte)), list.subarray(8)]);

/**
 * The revoked serial numbers, in hex, of a DER revocation list without a nextUpdate date, in which the X.509 library
 * finds no entries.
 */
export const revokedSerialsIn = (list: Buffer | undefined): readonly (string | undefined)[] =>
  derChildrenOf(derChildrenOf(derChildrenOf(parseDER(list)[0])[0])[4]).map((entry) =>
    derChildrenOf(entry)[0]?.content.toString('hex'),
  );

const sequenceOf = (...parts: readonly (DERElement | readonly DERElement[])[]): DERElement => ({
  tag: 0x30,
  content: Buffer.concat(parts.flat().map(encodeDER)),
});

/** The extension with the reason keyCompromise. */
const reasonCode = parseDER(Buffer.from('300c300a0603551d1504030a0101', 'hex'));

/** Appends entries to a DER list that has some. Their serial numbers have 16 bytes, as those of a company's CA. */
export function withMoreEntries(list: Buffer, count: number, { hasReasons = true } = {}): Buffer {
  const [signed, ...signature] = derChildrenOf(parseDER(list)[0]);
  const fields = derChildrenOf(signed);
  const at = fields.findIndex(({ tag }, index) => index > 2 && tag === 0x30);
  const time = { tag: 0x17, content: Buffer.from('260101000000Z') };
  const more = Array.from({ length: count }, (_, n) => {
    const serial = { tag: 0x02, content: Buffer.from(`7f${n.toString(16).padStart(30, '0')}`, 'hex') };
    return sequenceOf(serial, time, hasReasons ? reasonCode : []);
  });
  return encodeDER(sequenceOf(sequenceOf(fields.with(at, sequenceOf(derChildrenOf(fields[at]), more))), signature));
}
