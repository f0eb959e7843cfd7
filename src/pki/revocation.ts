// Parses user-supplied certificate revocation lists (CRLs). etcd reads one list, and refuses all clients if it cannot. Pure.
import { bytesOfElement, elementsIn, partsOf, type Element } from './der.ts';
import { textOf } from './files.ts';

/** One list in the binary form, with the entries of all lists in the file. Undefined if some version of etcd could not read one of them. */
export async function readRevocationLists(file: Buffer): Promise<Buffer | undefined> {
  const [, ...blocks] = textOf(file).split('-----BEGIN X509 CRL-----');
  const [first = file, ...more] = blocks.map((block) =>
    Buffer.from(/^([^-]+)-----END/.exec(block)?.[1] ?? '', 'base64'),
  );
  const readable = await Promise.all([first, ...more].map(isReadable));
  return readable.includes(false) ? undefined : withEntriesOf(first, more);
}

/** Whether each etcd version reads this CRL. 3.6 and later need version 2 of the format, and `openssl ca` writes version 1 by default. */
async function isReadable(list: Buffer): Promise<boolean> {
  // The library is large, so it is loaded at the first use.
  const { X509Crl } = await import('./x509.ts');
  try {
    // The format counts from 0.
    return elementsIn(list).length === 1 && Number(new X509Crl(list).version) === 1;
  } catch {
    return false;
  }
}

const sequence = 0x30;
/** Whether this field of a CRL has the entries: it is the only sequence after the version, the algorithm and the issuer. */
const isEntries = ({ tag }: Element, index: number): boolean => index > 2 && tag === sequence;
const isExtensions = ({ tag }: Element): boolean => tag === 0xa0;

const fieldsOf = (list: Buffer): readonly Element[] => partsOf(partsOf(elementsIn(list)[0])[0]);
const entriesOf = (list: Buffer): readonly Element[] => partsOf(fieldsOf(list).find(isEntries));
const sequenceOf = (parts: readonly Element[]): Element => ({
  tag: sequence,
  content: Buffer.concat(parts.map(bytesOfElement)),
});

/**
 * Adds the entries of the other lists to the first. Its signature then no longer fits, but etcd looks only at serial numbers:
 * test/contract/etcd/etcd-tls.test.ts shows that.
 */
function withEntriesOf(list: Buffer, others: readonly Buffer[]): Buffer {
  const more = others.flatMap(entriesOf);
  if (more.length === 0) return list;
  const fields = fieldsOf(list);
  const signed = sequenceOf([
    ...fields.filter((field, index) => !isEntries(field, index) && !isExtensions(field)),
    sequenceOf([...entriesOf(list), ...more]),
    ...fields.filter(isExtensions),
  ]);
  return bytesOfElement(sequenceOf([signed, ...partsOf(elementsIn(list)[0]).slice(1)]));
}
