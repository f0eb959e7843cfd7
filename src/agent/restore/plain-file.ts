// Downloads a database that another tool has stored: a snapshot, or the file member/snap/db of a data directory. No manifest says what it is.
// Danger avoided: a cluster starts with a part of a file, or etcd's tool panics where a sentence would help.
import { open, stat, writeFile } from 'node:fs/promises';
import { createGunzip } from 'node:zlib';
import { StoreError } from '../../errors.ts';
import { restorePaths } from '../../etcd/restore.ts';
import { formatBytes } from '../../values/quantity.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { inspectDatabaseFile } from '../formats/database-contents.ts';
import { startFileReports } from '../progress.ts';
import { decompress, recreateFolder, type FetchTools } from './download.ts';
import { AgentError, catchStoreError, errorClause } from '../failure.ts';
import { missingDataError, assertRestorable, readRefusedError } from './find-snapshot.ts';
import type { RestoredPoint } from '../protocol/replay-task.ts';
import { writeRestoreSource, failIfDiskFull } from '../formats/restored-volume.ts';
import { databaseSize, sha256OfFile, digestSize, appendSnapshotDigest } from '../formats/snapshot-digest.ts';
import type { AgentAnswer, FetchTask } from '../protocol/task.ts';
import { readObject } from '../snapshot/transfer.ts';

/** Downloads and checks a database file that has no manifest, such as a snapshot from another tool, and prepares it for the restore. */
export async function fetchPlainFile(task: FetchTask, file: string, tools: FetchTools): Promise<AgentAnswer> {
  const name = objectNameOf(task, file);
  const path = restorePaths(task.folder).snapshot;
  await recreateFolder(task.folder);
  await downloadFile(name, path, tools);
  const { size, hasDigest } = await verifyComplete(path);
  const { revision, version = task.version, contains } = await inspectDatabaseFile(path).catch(throwDamaged);
  assertRestorable({ etcdVersion: version, contains, database: { size } }, task);
  if (!hasDigest) await appendSnapshotDigest(path);
  const warnings = [
    ...(hasDigest ? [] : [noDigestWarning]),
    ...(contains.includes('Corrupt') ? [corruptAlarmWarning] : []),
  ];
  const reached = withoutUndefined<RestoredPoint>({
    revision: String(revision),
    warning: warnings.join(' ') || undefined,
  });
  const source = { manifestName: name, reached };
  await writeRestoreSource(task, source);
  return { ok: true, ...source };
}

/** The status warning for restoring a database file that has no trailing SHA-256. */
const noDigestWarning = 'The file has no digest, and can lack the last writes of its cluster.';
/** The status warning for restoring a database file with the alarm CORRUPT. */
const corruptAlarmWarning = 'The file has the alarm CORRUPT, so other members possibly had other data.';

/** The object name for `location.file`. People write it with the prefix, as for `manifest`, or without. */
function objectNameOf({ destination: { prefix } }: FetchTask, file: string): string {
  const name = file.replace(/^(\.?\/)+/, '');
  if (name.split('/').includes('..'))
    throw new AgentError('SnapshotNotFound', '`location.file` must not contain `..`.');
  return prefix === undefined || name.startsWith(`${prefix}/`) ? name : `${prefix}/${name}`;
}

/** Downloads a plain database file from the store, and decrypts and decompresses it on the way. */
async function downloadFile(name: string, path: string, tools: FetchTools): Promise<void> {
  using _ = startFileReports(tools, path);
  const written = writeFile(path, decodeLayers(readObject(name, tools), tools), { flag: 'wx', mode: 0o600 });
  const failed = await failIfDiskFull(written, 'the file').catch(catchStoreError);
  if (failed === undefined) return;
  if (failed.code === 'NotFound') throw missingDataError(name);
  throw failed.code === 'Refused' ? await readRefusedError('data', name, failed, tools.store) : failed;
}

type ByteStream = AsyncIterable<Uint8Array>;

/** The decoders for gzip, zstd and age, by the first bytes of a file as Latin-1: the extension of a name says little. */
const decodersByMagic: readonly (readonly [
  string,
  (content: ByteStream, tools: FetchTools) => ByteStream | Promise<ByteStream>,
])[] = [
  ['\x1f\x8b', (content) => decompress(content, createGunzip({ chunkSize: 128 * 1024 }))],
  ['\x28\xb5\x2f\xfd', (content) => decompress(content)],
  [
    'age-encryption',
    async (content, { identities }) => (await import('../formats/decryption.ts')).decrypt(content, identities),
  ],
];

/** How many layers are decoded: encrypted and compressed, and once more by a tool on the way. */
const maxEncodingLayers = 3;

/** Removes gzip, zstd and age layers from a stream, by their magic bytes. Throws unless a bbolt database remains. */
async function* decodeLayers(source: ByteStream, tools: FetchTools, depth = 0): AsyncGenerator<Uint8Array> {
  try {
    const { head, whole } = await peek(source);
    const [, unwrap] = decodersByMagic.find(([first]) => head.startsWith(first)) ?? [];
    if (unwrap !== undefined && depth < maxEncodingLayers)
      yield* decodeLayers(await unwrap(whole, tools), tools, depth + 1);
    else if (head.startsWith(bboltMagic, 16)) yield* whole;
    else throw new AgentError('SnapshotDamaged', `The file is ${describeFileType(head)}.`);
  } catch (error) {
    if (error instanceof AgentError || error instanceof StoreError || tools.stopping.aborted) throw error;
    throw damagedFileError(errorClause(error));
  }
}

const bboltMagic = '\xed\xda\x0c\xed';
/** How many bytes at the start of a file are read to detect its type. */
const headSize = 512;

/** Reads the first bytes of a stream, and returns them with a stream that still has everything. */
async function peek(source: ByteStream): Promise<{ readonly head: string; readonly whole: ByteStream }> {
  const pieces = source[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < headSize) {
    const next = await pieces.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => pieces };
  }
  return { head: first.toString('latin1', 0, headSize), whole: whole() };
}

/** The advice in the error message for a file that is a tar or zip archive. */
const extractAdvice = 'Take the database out of it, and set `location.file` to that';

/** Patterns for the first bytes of files that are no etcd database, each with its description for the error message. */
const otherFileTypes: readonly (readonly [RegExp, string])[] = [
  [/^$/, 'empty'],
  [/^.{257}ustar/s, `a tar archive. ${extractAdvice}`],
  [/^PK/, `a zip archive. ${extractAdvice}`],
  [/^(BZh|.7zXZ)/s, 'compressed with bzip2 or xz. Decompress it, or use gzip or zstd'],
  [/^\s*</, 'a page of HTML or XML. Probably its download has failed'],
  [/^\s*\{/, 'JSON, and no database. For a manifest, set `location.manifest` instead'],
  [/^SQLite format/, 'a database of SQLite, as kine makes it. Etcd cannot read that'],
];

const describeFileType = (head: string): string =>
  otherFileTypes.find(([form]) => form.test(head))?.[1] ?? 'no database of etcd';

/** Throws if the file is truncated or has a wrong digest. Pages have a multiple of 512 bytes, so 32 more are a digest. Etcd's tool detects it the same way. */
async function verifyComplete(path: string): Promise<{ readonly size: number; readonly hasDigest: boolean }> {
  const { size: all } = await stat(path);
  const size = await databaseSize(path).catch(() => Promise.reject(damagedFileError(`it ends after ${all} bytes`)));
  const hasDigest = all % 512 === digestSize;
  if (all < size) throw damagedFileError(`it ends after ${formatBytes(all)} of ${formatBytes(size)}`);
  if (!hasDigest && all % 512 !== 0) throw damagedFileError('its end is neither a page nor a digest');
  if (!hasDigest) return { size, hasDigest };
  await using file = await open(path);
  const { buffer: stored } = await file.read(Buffer.alloc(digestSize), 0, digestSize, all - digestSize);
  if (!stored.equals(await sha256OfFile(path, all - digestSize)))
    throw damagedFileError('it does not have the digest at its end');
  return { size, hasDigest };
}

/** For `catch`: rethrows any error as SnapshotDamaged. */
function throwDamaged(error: unknown): never {
  throw damagedFileError(errorClause(error));
}

const damagedFileError = (words: string): AgentError =>
  new AgentError('SnapshotDamaged', `The file is damaged: ${words}.`);
