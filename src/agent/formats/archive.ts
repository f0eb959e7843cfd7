// Takes the one database out of a tar or zip archive, as k0s, k3s and RKE2 make them. Names in an archive never become paths.
// Danger avoided: an archive fills the volume, or a restore picks one of several snapshots.
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import { openPromise as openZip } from 'yauzl';
import { formatBytes } from '../../values/quantity.ts';
import { quoteIfUnusual } from '../../values/sentence.ts';
import { AgentError, DatabaseTooLargeError } from '../failure.ts';
import { isDatabase, peek, type ByteStream } from './file-type.ts';
import { failIfDiskFull } from './restored-volume.ts';

/** The work folder of the restore, and the database quota of the member in bytes. */
export interface ArchiveSpace {
  readonly folder: string;
  readonly quota: number;
}

interface ArchiveEntry {
  readonly name: string;
  /** Unpacked. Both libraries hold an entry to its size. */
  readonly size: number;
  readonly content: ByteStream;
}

const maxEntries = 10_000;

/** What an archive can have besides its database, unpacked. */
const maxOtherBytes = 2 ** 30;

/** The file of a member is up to 16 MiB larger than its database. */
const preallocatedBytes = 2 ** 24;

export const databaseInTar = (archive: ByteStream, { quota }: ArchiveSpace): ByteStream =>
  onlyDatabase(tarEntries(archive), quota);

export const databaseInZip = (archive: ByteStream, space: ArchiveSpace): ByteStream =>
  onlyDatabase(zipEntries(archive, space), space.quota);

async function* onlyDatabase(entries: AsyncIterable<ArchiveEntry>, quota: number): ByteStream {
  let found: string | undefined;
  const others = { count: 0, bytes: 0 };
  for await (const { name, size, content } of entries) {
    const { head, whole } = await peek(content);
    if (!isDatabase(head)) {
      others.count += 1;
      others.bytes += size;
      if (others.count > maxEntries || others.bytes > maxOtherBytes) throw tooLargeError();
      for await (const _ of whole) continue;
      continue;
    }
    if (found !== undefined)
      throw unusableArchiveError(`several databases, such as ${found} and ${quoteIfUnusual(name)}`);
    if (size > quota + preallocatedBytes) throw new DatabaseTooLargeError(size, quota);
    found = quoteIfUnusual(name);
    yield* whole;
  }
  if (found === undefined) throw unusableArchiveError('no uncompressed database of etcd');
}

const unusableArchiveError = (what: string): AgentError =>
  new AgentError('SnapshotDamaged', `The archive has ${what}. Set \`location.file\` to one snapshot.`);

const tooLargeError = (): AgentError =>
  unusableArchiveError(`more than ${maxEntries} other files, or more than ${formatBytes(maxOtherBytes)} of them`);

async function* tarEntries(archive: ByteStream): AsyncGenerator<ArchiveEntry> {
  const reader = extract();
  const input = Readable.from(archive, { objectMode: false }).on('error', (error) => reader.destroy(error));
  input.pipe(Object(reader));
  try {
    for await (const entry of reader) yield { ...entry.header, content: Object(entry) };
  } finally {
    input.destroy();
  }
}

/** The index of a zip archive is at its end, and k3s writes no sizes before the data. So the archive goes to the volume first. */
async function* zipEntries(archive: ByteStream, { folder, quota }: ArchiveSpace): AsyncGenerator<ArchiveEntry> {
  const path = join(folder, 'archive.zip');
  try {
    await failIfDiskFull(writeFile(path, upToSize(archive, quota + maxOtherBytes), { mode: 0o600 }), 'the archive');
    const zip = await openZip(path);
    for await (const entry of zip.eachEntry()) {
      if (entry.isEncrypted()) throw unusableArchiveError('a password');
      const content = withCRCCheck(await zip.openReadStreamPromise(entry), entry.crc32);
      yield { name: entry.fileName, size: entry.uncompressedSize, content };
    }
  } finally {
    await rm(path, { force: true });
  }
}

async function* upToSize(content: ByteStream, maxBytes: number): ByteStream {
  let bytes = 0;
  for await (const chunk of content) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new AgentError('VolumeTooSmall', `The archive has more than ${formatBytes(maxBytes)}.`);
    yield chunk;
  }
}

/** The library checks no CRC, and the file of a member has no digest of its own. */
async function* withCRCCheck(content: ByteStream, expected: number): ByteStream {
  let sum = 0;
  for await (const chunk of content) {
    sum = crc32(chunk, sum);
    yield chunk;
  }
  if (sum !== expected) throw new Error('an entry of the archive has a wrong CRC');
}
