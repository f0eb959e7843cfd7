// Damages the files of a member as a power cut or a faulty disk does. Its etcd must not run meanwhile.
import { open, readdir, truncate } from 'node:fs/promises';
import { join } from 'node:path';

const pageBytes = 4096;
const databaseOf = (dataDir: string): string => join(dataDir, 'member/snap/db');

async function newestWALOf(dataDir: string): Promise<string> {
  const folder = join(dataDir, 'member/wal');
  const names = (await readdir(folder)).filter((name) => name.endsWith('.wal'));
  return join(folder, names.sort().at(-1) ?? '');
}

/** Overwrites some bytes of the WAL record that has this text. Later records must follow it. */
export async function damageWALRecord(dataDir: string, text: string): Promise<void> {
  await using file = await open(await newestWALOf(dataDir), 'r+');
  const at = (await file.readFile()).indexOf(text);
  if (at < 0) throw new Error(`the WAL in ${dataDir} lacks "${text}"`);
  await file.write('DAMAGED', at);
}

export const emptyWAL = async (dataDir: string): Promise<void> => truncate(await newestWALOf(dataDir), 0);

/** Gives the WAL record that has this text a type that does not exist. The checksum covers only its data. */
export async function damageWALRecordType(dataDir: string, text: string): Promise<void> {
  await using file = await open(await newestWALOf(dataDir), 'r+');
  const wal = await file.readFile();
  const target = wal.indexOf(text);
  if (target < 0) throw new Error(`the WAL in ${dataDir} lacks "${text}"`);
  // A frame has its length in 8 bytes, and is padded to a multiple of 8. Its record begins with the tag of its type.
  const endOf = (frame: number) => frame + 8 + 8 * Math.ceil(wal.readUInt32LE(frame) / 8);
  let frame = 0;
  while (endOf(frame) <= target) frame = endOf(frame);
  await file.write(Buffer.of(99), 0, 1, frame + 9);
}

/** Fills pages of the database with zeros. Default: all but the first two, which describe the file. */
export async function zeroDatabasePages(dataDir: string, from = 2, to?: number): Promise<void> {
  await using file = await open(databaseOf(dataDir), 'r+');
  const end = to === undefined ? (await file.stat()).size : to * pageBytes;
  await file.write(Buffer.alloc(end - from * pageBytes), 0, undefined, from * pageBytes);
}

/** Cuts the database file off after so many pages. */
export const truncateDatabase = (dataDir: string, pages: number): Promise<void> =>
  truncate(databaseOf(dataDir), pages * pageBytes);
