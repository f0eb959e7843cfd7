// A database of any size in the format of bbolt, made while it is read. Each page is a leaf with one revision, or a
// branch. Leaves with a higher revision than the last live one stand for what etcd writes during a snapshot.

/**
 * The parameters of a synthetic bbolt database: page count, page size, and the value and position of its latest
 * revision.
 */
export interface DatabaseShape {
  readonly pages: number;
  readonly pageSize: number;
  /** Of the last live leaf. The other leaves have revisions from 0 up to `pages`, in no order. */
  readonly revision: number;
  /** Where that leaf is: from 0 up to 1. Default: in the middle. */
  readonly lastLeaf?: number;
}

/** How many bbolt pages the synthetic database yields in one chunk. */
const pagesPerChunk = 8;
/** The interval between branch pages in the synthetic bbolt database. */
const pagesPerBranch = 100;

/** Generates a bbolt database of any size chunk by chunk, without holding it in memory. */
export function* syntheticDatabase(shape: DatabaseShape): Generator<Buffer> {
  const { pages, pageSize } = shape;
  for (let first = 0; first < pages; first += pagesPerChunk) {
    const piece = Buffer.alloc(Math.min(pagesPerChunk, pages - first) * pageSize);
    for (let at = 0; at < piece.length; at += pageSize) writePage(piece.subarray(at), first + at / pageSize, shape);
    yield piece;
  }
}

/**
 * Fills one page of the synthetic bbolt database. The last page lists the buckets. It points to the first branch, and
 * that one to the last live leaf.
 */
function writePage(page: Buffer, number: number, { pages, pageSize, revision, lastLeaf = 0.5 }: DatabaseShape): void {
  const live = Math.floor((lastLeaf * (pages - 2 * pagesPerBranch)) / pagesPerBranch) * pagesPerBranch + 3;
  page.writeUInt32LE(number, 0);
  if (number < 2) writeMetaPage(page, pages, pageSize);
  else if (number === pages - 1) writeBucketList(page);
  else if (number % pagesPerBranch === 2) writeBranchPage(page, number === 2 ? live : number - 1);
  else writeLeafPage(page, number === live ? revision : (number * 7919) % pages);
}

/** Fills a bbolt meta page: magic number, version, page size, root page and page count. */
function writeMetaPage(page: Buffer, pages: number, pageSize: number): void {
  page.writeUInt32LE(0xed0cdaed, 16);
  page.writeUInt32LE(2, 20);
  page.writeUInt32LE(pageSize, 24);
  page.writeUInt32LE(pages - 1, 32);
  page.writeUInt32LE(pages, 56);
}

/** Writes the header of a bbolt branch (1) or leaf (2) page that has one element. */
function withOneElement(page: Buffer, kind: 1 | 2): void {
  page.writeUInt16LE(kind, 8);
  page.writeUInt16LE(1, 10);
}

/** Fills a bbolt branch page that points to one child page. */
function writeBranchPage(page: Buffer, child: number): void {
  withOneElement(page, 1);
  page.writeUInt32LE(child, 24);
}

/** Fills a bbolt leaf page with one key: this etcd revision. */
function writeLeafPage(page: Buffer, revision: number): void {
  withOneElement(page, 2);
  page.writeUInt32LE(16, 20);
  page.writeUInt32LE(17, 24);
  page.writeUInt32BE(revision, 36);
}

/** Fills the bbolt root page, which lists only etcd's `key` bucket. */
function writeBucketList(page: Buffer): void {
  withOneElement(page, 2);
  for (const [index, value] of [1, 16, 3, 16].entries()) page.writeUInt32LE(value, 16 + 4 * index);
  page.write('key', 32);
  page.writeUInt32LE(2, 35);
}
