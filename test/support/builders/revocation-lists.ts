// Revocation lists as etcd and people write them.
import type { KeyPair } from '../../../src/pki/certificate.ts';
import { parseDER, derChildrenOf } from '../../../src/pki/der.ts';
import { issueRevocationList } from '../../../src/pki/issue.ts';

/** In the binary form. */
export function revocationListOf(authority: KeyPair | undefined, now: number): Promise<Buffer> {
  if (authority === undefined) throw new Error('no CA');
  return issueRevocationList(authority, now);
}

export const pemOfList = (list: Buffer): string =>
  `-----BEGIN X509 CRL-----\n${list.toString('base64')}\n-----END X509 CRL-----\n`;

/** Version 1 of the format has no number. So the two lengths at the beginning are shorter. */
export const withoutVersion = (list: Buffer): Buffer =>
  Buffer.concat([list.subarray(0, 5).map((byte, at) => ([2, 4].includes(at) ? byte - 3 : byte)), list.subarray(8)]);

/** Of a list without a date for the next one, in which the library finds no entries. */
export const revokedSerialsIn = (list: Buffer | undefined): readonly (string | undefined)[] =>
  derChildrenOf(derChildrenOf(derChildrenOf(parseDER(list)[0])[0])[4]).map((entry) =>
    derChildrenOf(entry)[0]?.content.toString('hex'),
  );
