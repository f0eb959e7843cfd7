// Finds the pages of a bucket in a database file that no process uses.
import type { FileHandle } from 'node:fs/promises';
import { childOf, elementAt, metaEnd, readHeader, readMeta, type Meta } from './bbolt.ts';

export interface Page {
  /** Where the page begins in the file. */
  readonly at: number;
  readonly bytes: Buffer;
}

export async function newestMeta(file: FileHandle): Promise<Meta> {
  const first = readMeta(await read(file, 0, metaEnd));
  const second = readMeta(await read(file, first.pageSize, metaEnd));
  return second.write > first.write ? second : first;
}

/** The leaf pages that list the top-level buckets: one, or several if one is too small. */
export const listsOfBuckets = (file: FileHandle, meta: Meta): Promise<readonly Page[]> =>
  leavesOf(file, meta, meta.root);

export async function leavesOf(file: FileHandle, meta: Meta, number: number): Promise<readonly Page[]> {
  const page = await readPage(file, meta, number);
  const { kind, elements } = readHeader(page.bytes);
  if (kind === 'leaf') return [page];
  const children = Array.from({ length: elements }, (_, index) => childOf(page.bytes, elementAt(index)));
  return (await Promise.all(children.map((child) => leavesOf(file, meta, child)))).flat();
}

export async function readPage(file: FileHandle, { pageSize }: Meta, number: number): Promise<Page> {
  const at = number * pageSize;
  const { more } = readHeader(await read(file, at, pageSize));
  return { at, bytes: await read(file, at, (1 + more) * pageSize) };
}

const read = async (file: FileHandle, at: number, size: number): Promise<Buffer> =>
  (await file.read(Buffer.alloc(size), 0, size, at)).buffer;
