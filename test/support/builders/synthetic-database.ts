// A database of any size in the format of bbolt, made while it is read. Each page is a leaf with one revision, or a branch. Leaves with a higher
// revision than the last live one stand for what etcd writes during a snapshot.

export interface DatabaseShape {
  readonly pages: number;
  readonly pageSize: number;
  /** Of the last live leaf. The other leaves have revisions from 0 up to `pages`, in no order. */
  readonly revision: number;
  /** Where that leaf is: from 0 up to 1. Default: in the middle. */
  readonly lastLeaf?: number;
}

const pagesPerChunk = 8;
const pagesPerBranch = 100;

export function* syntheticDatabase(shape: DatabaseShape): Generator<Buffer> {
  const { pages, pageSize } = shape;
  for (let first = 0; first < pages; first += pagesPerChunk) {
    const piece = Buffer.alloc(Math.min(pagesPerChunk, pages - first) * pageSize);
    for (let at = 0; at < piece.length; at += pageSize) writePage(piece.subarray(at), first + at / pageSize, shape);
    yield piece;
  }
}

/** The last page lists the buckets. It leads to the first branch, and that one to the last live leaf. */
function writePage(page: Buffer, number: number, { pages, pageSize, revision, lastLeaf = 0.5 }: DatabaseShape): void {
  const live = Math.floor((lastLeaf * (pages - 2 * pagesPerBranch)) / pagesPerBranch) * pagesPerBranch + 3;
  page.writeUInt32LE(number, 0);
  if (number < 2) writeMetaPage(page, pages, pageSize);
  else if (number === pages - 1) writeBucketList(page);
  else if (number % pagesPerBranch === 2) writeBranchPage(page, number === 2 ? live : number - 1);
  else writeLeafPage(page, number === live ? revision : (number * 7919) % pages);
}

function writeMetaPage(page: Buffer, pages: number, pageSize: number): void {
  page.writeUInt32LE(0xed0cdaed, 16);
  page.writeUInt32LE(2, 20);
  page.writeUInt32LE(pageSize, 24);
  page.writeUInt32LE(pages - 1, 32);
  page.writeUInt32LE(pages, 56);
}

function withOneElement(page: Buffer, kind: 1 | 2): void {
  page.writeUInt16LE(kind, 8);
  page.writeUInt16LE(1, 10);
}

function writeBranchPage(page: Buffer, child: number): void {
  withOneElement(page, 1);
  page.writeUInt32LE(child, 24);
}

function writeLeafPage(page: Buffer, revision: number): void {
  withOneElement(page, 2);
  page.writeUInt32LE(16, 20);
  page.writeUInt32LE(17, 24);
  page.writeUInt32BE(revision, 36);
}

function writeBucketList(page: Buffer): void {
  withOneElement(page, 2);
  for (const [index, value] of [1, 16, 3, 16].entries()) page.writeUInt32LE(value, 16 + 4 * index);
  page.write('key', 32);
  page.writeUInt32LE(2, 35);
}
