// Tells the type of a file by its first bytes, as Latin-1. The extension of a name says little.

export type ByteStream = AsyncIterable<Uint8Array>;

export const databaseMagic = '\xed\xda\x0c\xed';

/** Whether a file begins with page 0 of bbolt. Compression can leave the magic number alone at the same offset. */
export const isDatabase = (head: string): boolean => head.startsWith('\0\0') && head.startsWith(databaseMagic, 16);

/** How many bytes at the start of a file are read to detect its type: up to the magic number of a second page. */
const headSize = 4_096 + 20;

/** Reads the first bytes of a stream, and returns them with a stream that still has everything. */
export async function peek(
  source: ByteStream,
  size = headSize,
): Promise<{ readonly head: string; readonly whole: ByteStream }> {
  const pieces = source[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < size) {
    const next = await pieces.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => pieces };
  }
  return { head: first.toString('latin1', 0, size), whole: whole() };
}

/** Patterns for the first bytes of files that are no etcd database, each with its description for the error message. */
const otherFileTypes: readonly (readonly [RegExp, string])[] = [
  [/^$/, 'empty'],
  [/^.{4112}\xed\xda\f\xed/s, 'a database whose first page is damaged'],
  [/^\0{512}/, 'damaged, or no database of etcd: it begins with zeros'],
  [/^(BZh|.7zXZ)/s, 'compressed with bzip2 or xz. Decompress it, or use gzip or zstd'],
  [/^\s*</, 'a page of HTML or XML. Probably its download has failed'],
  [
    /^\s*\{/,
    'JSON, and no database. If it is the manifest of a snapshot, use the file beside it, or `location.manifest` in a restore',
  ],
  [/^SQLite format/, 'a database of SQLite, as kine makes it. Etcd cannot read that'],
];

/** Says what a file that is no etcd database seems to be, by its first bytes, for an error message. */
export const describeFileType = (head: string): string =>
  otherFileTypes.find(([form]) => form.test(head))?.[1] ?? 'no database of etcd';
