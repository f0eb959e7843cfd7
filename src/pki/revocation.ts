// Parses user-supplied certificate revocation lists (CRLs). etcd reads one list, and refuses all clients if it cannot.
// Pure.
import { encodeDER, parseDER, derChildrenOf, type DERElement } from './der.ts';
import { parseCertificateFields } from './fields.ts';
import { decodePEMText, readCertificates } from './files.ts';

/** Merges all CRLs of a file into one in DER. Undefined if some version of etcd could not read one of them. */
export async function readRevocationLists(file: Buffer): Promise<Buffer | undefined> {
  const [, ...blocks] = decodePEMText(file).split('-----BEGIN X509 CRL-----');
  const [first = file, ...more] = blocks.map((block) =>
    Buffer.from(/^([^-]+)-----END/.exec(block)?.[1] ?? '', 'base64'),
  );
  const readable = await Promise.all([first, ...more].map(isReadableCRL));
  return readable.includes(false) ? undefined : mergeRevocationLists(first, more);
}

/**
 * Whether each etcd version reads this CRL. 3.6 and later need version 2 of the format, and `openssl ca` writes version
 * 1 by default.
 */
async function isReadableCRL(list: Buffer): Promise<boolean> {
  // The library is large, so it is loaded at the first use.
  const { X509Crl } = await import('./x509.ts');
  try {
    // The format counts from 0.
    return parseDER(list).length === 1 && Number(new X509Crl(list).version) === 1;
  } catch {
    return false;
  }
}

/** The DER tag of a SEQUENCE. */
const sequenceTag = 0x30;
/**
 * Whether this field of a CRL is its list of revoked certificates: the only SEQUENCE after the version, the algorithm
 * and the issuer.
 */
const isEntries = ({ tag }: DERElement, index: number): boolean => index > 2 && tag === sequenceTag;
/** Whether this field of a CRL has its extensions. */
const isExtensions = ({ tag }: DERElement): boolean => tag === 0xa0;

/** The DER elements of the signed part (TBSCertList) of a certificate revocation list. */
const crlFieldsOf = (list: Buffer): readonly DERElement[] => derChildrenOf(derChildrenOf(parseDER(list)[0])[0]);
/** The DER entries of the revoked certificates in a certificate revocation list. */
const revokedEntriesOf = (list: Buffer): readonly DERElement[] => derChildrenOf(crlFieldsOf(list).find(isEntries));

/** The serial numbers in a CRL, in the form of `serialNumbersOf`. `list`: DER as base64. */
export const revokedSerialNumbers = (list: string | undefined): readonly string[] =>
  revokedEntriesOf(Buffer.from(list ?? '', 'base64')).map((entry) => magnitudeOf(derChildrenOf(entry)[0]));

/** The serial numbers of a certificate and of its chain. etcd refuses a peer if any of them is in its list. */
export const serialNumbersOf = (pem: string): readonly string[] => {
  const read = readCertificates(Buffer.from(pem));
  return 'why' in read ? [] : read.found.map((each) => magnitudeOf(parseCertificateFields(each).serial));
};

/** A DER integer without its sign, in hexadecimal: etcd compares only that. */
function magnitudeOf(integer: DERElement | undefined): string {
  const hex = integer?.content.toString('hex') ?? '';
  return BigInt.asIntN(4 * hex.length, BigInt(`0x0${hex}`))
    .toString(16)
    .replace('-', '');
}

/** Wraps DER elements in a SEQUENCE. */
const sequenceOf = (parts: readonly DERElement[]): DERElement => ({
  tag: sequenceTag,
  content: Buffer.concat(parts.map(encodeDER)),
});

/**
 * Adds the entries of the other lists to the first. Its signature then no longer fits, but etcd looks only at serial
 * numbers: test/contract/etcd/etcd-tls.test.ts shows that.
 */
function mergeRevocationLists(list: Buffer, others: readonly Buffer[]): Buffer {
  const more = others.flatMap(revokedEntriesOf);
  if (more.length === 0) return list;
  const fields = crlFieldsOf(list);
  const signed = sequenceOf([
    ...fields.filter((field, index) => !isEntries(field, index) && !isExtensions(field)),
    sequenceOf([...revokedEntriesOf(list), ...more]),
    ...fields.filter(isExtensions),
  ]);
  return encodeDER(sequenceOf([signed, ...derChildrenOf(parseDER(list)[0]).slice(1)]));
}
