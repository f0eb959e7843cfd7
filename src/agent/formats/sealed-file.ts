// A snapshot is a database with its SHA-256 at the end. Etcd's tool refuses a file without that.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { appendFile, open, truncate } from 'node:fs/promises';
import { newestMeta } from './database-file.ts';
import { withRoom } from './restored-volume.ts';

export const digestSize = 32;

/** Of the first bytes of a file. */
export async function digestOf(path: string, size: number): Promise<Buffer> {
  const hash = createHash('sha256');
  for await (const piece of createReadStream(path, { end: size - 1, highWaterMark: 1 << 20 })) hash.update(piece);
  return hash.digest();
}

/** Bytes of the pages. The file of a member has room for more. */
export async function databaseSize(path: string): Promise<number> {
  await using file = await open(path);
  const { pages, pageSize } = await newestMeta(file);
  return pages * pageSize;
}

/** Makes a snapshot of a database, or of a snapshot that was changed. */
export async function seal(path: string): Promise<void> {
  const size = await databaseSize(path);
  await truncate(path, size);
  await withRoom(appendFile(path, await digestOf(path, size)), 'the snapshot');
}
