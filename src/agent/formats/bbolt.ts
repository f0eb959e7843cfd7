// The file format of bbolt, the database of etcd. A file consists of pages. A page has a header, then its elements, and then their keys and
// values. A branch page lists other pages. A leaf page lists keys, or buckets. A small bucket stands inside the page that lists it.

export interface Meta {
  readonly pageSize: number;
  /** Number of pages in the file. */
  readonly pages: number;
  /** The page that lists the buckets. */
  readonly root: number;
  /** The ID of the last write transaction. The first two pages have a copy of this record each, and are written alternately. */
  readonly write: number;
}

export const metaEnd = 80;

/** Parses a meta page: the first or the second. A stream of etcd has the newest state in the first one, and a file that was in use possibly not. */
export function readMeta(page: Buffer): Meta {
  if (page.readUInt32LE(16) !== 0xed0cdaed || page.readUInt32LE(20) !== 2) throw new Error('not a database of etcd');
  return {
    pageSize: page.readUInt32LE(24),
    root: pageNumber(page, 32),
    pages: pageNumber(page, 56),
    write: pageNumber(page, 64),
  };
}

export interface Header {
  readonly number: number;
  readonly kind: 'branch' | 'leaf' | 'other';
  readonly elements: number;
  /** The number of overflow pages that follow. */
  readonly more: number;
}

export const readHeader = (page: Buffer): Header => ({
  number: pageNumber(page, 0),
  kind: kinds[page.readUInt16LE(8)] ?? 'other',
  elements: page.readUInt16LE(10),
  more: page.readUInt32LE(12),
});

const kinds: Readonly<Record<number, 'branch' | 'leaf'>> = { 1: 'branch', 2: 'leaf' };

const headerSize = 16;
const elementSize = 16;

export const elementAt = (index: number): number => headerSize + index * elementSize;

/** The page to which an element of a branch page leads. */
export const childOf = (page: Buffer, element: number): number => pageNumber(page, element + 8);

/** Where the key of an element of a leaf page begins. */
export const keyOf = (page: Buffer, element: number): number => element + page.readUInt32LE(element + 4);

export const isBucket = (page: Buffer, element: number): boolean => page.readUInt32LE(element) === 1;

/** The keys and values of a leaf page, in the order of the keys. */
export function entriesOf(page: Buffer): readonly (readonly [key: Buffer, value: Buffer])[] {
  return Array.from({ length: readHeader(page).elements }, (_, index) => {
    const element = elementAt(index);
    const key = keyOf(page, element);
    const value = key + page.readUInt32LE(element + 8);
    return [page.subarray(key, value), page.subarray(value, value + page.readUInt32LE(element + 12))];
  });
}

export interface Bucket {
  /** The root page of its own tree. Zero for an inline bucket, which has no page. */
  readonly root: number;
  /** The entries of an inline bucket. */
  readonly entries: ReturnType<typeof entriesOf>;
}

/** Parses the value of an element that is a bucket. */
export function readBucket(value: Buffer): Bucket {
  const root = pageNumber(value, 0);
  return { root, entries: root === 0 ? entriesOf(pageInside(value)) : [] };
}

/** The page that is embedded in the value of an inline bucket. */
export const pageInside = (value: Buffer): Buffer => value.subarray(16);

/** Sets the element count of a page to zero, in place. */
export const empty = (page: Buffer): unknown => page.writeUInt16LE(0, 10);

/** Reads a page number. It has 64 bits, but the upper 16 are zero in every file that fits on a disk. */
const pageNumber = (bytes: Buffer, at: number): number => bytes.readUIntLE(at, 6);
