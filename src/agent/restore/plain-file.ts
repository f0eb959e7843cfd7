// Downloads a database that another tool has stored: a snapshot, or the file member/snap/db of a data directory. No
// manifest says what it is.
// Danger avoided: a cluster starts with a part of a file, or etcd's tool panics where a sentence would help.
import { open, stat, writeFile } from 'node:fs/promises';
import { StoreError } from '../../errors.ts';
import { restorePaths } from '../../etcd/restore.ts';
import { formatBytes } from '../../values/quantity.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { decompressFile } from '../formats/compression.ts';
import { inspectDatabaseFile } from '../formats/database-contents.ts';
import { startFileReports } from '../progress.ts';
import { recreateFolder, type FetchTools } from './download.ts';
import { AgentError, catchStoreError, errorClause } from '../failure.ts';
import type { ArchiveSpace } from '../formats/archive.ts';
import { describeFileType, isDatabase, peek, type ByteStream } from '../formats/file-type.ts';
import { missingDataError, assertRestorable, readRefusedError } from './find-snapshot.ts';
import type { RestoredPoint } from '../protocol/replay-task.ts';
import { writeRestoreSource, failIfDiskFull } from '../formats/restored-volume.ts';
import { databaseSize, sha256OfFile, digestSize, appendSnapshotDigest } from '../formats/snapshot-digest.ts';
import type { AgentAnswer, FetchTask } from '../protocol/task.ts';
import { readObject } from '../snapshot/transfer.ts';

/**
 * Downloads and checks a database file that has no manifest, such as a snapshot from another tool, and prepares it for
 * the restore.
 */
export async function fetchPlainFile(task: FetchTask, file: string, tools: FetchTools): Promise<AgentAnswer> {
  const name = objectNameOf(task, file);
  const path = restorePaths(task.folder).snapshot;
  await recreateFolder(task.folder);
  await downloadFile(name, path, { ...tools, folder: task.folder, quota: task.quota });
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
async function downloadFile(name: string, path: string, tools: DecodeTools): Promise<void> {
  using _ = startFileReports(tools, path);
  const written = writeFile(path, decodeLayers(readObject(name, tools), tools), { flag: 'wx', mode: 0o600 });
  const failed = await failIfDiskFull(written, 'the file').catch(catchStoreError);
  if (failed === undefined) return;
  if (failed.code === 'NotFound') throw missingDataError(name);
  throw failed.code === 'Refused' ? await readRefusedError('data', name, failed, tools.store) : failed;
}

/** The dependencies for decrypting, decompressing and unpacking a downloaded database file. */
type DecodeTools = FetchTools & ArchiveSpace;

/** The decoders for age, tar and zip, each with its magic bytes and their offset. */
const decoders: readonly (readonly [
  string,
  number,
  (content: ByteStream, tools: DecodeTools) => ByteStream | Promise<ByteStream>,
])[] = [
  ['ustar', 257, async (content, space) => (await import('../formats/archive.ts')).databaseInTar(content, space)],
  ['PK', 0, async (content, space) => (await import('../formats/archive.ts')).databaseInZip(content, space)],
  [
    'age-encryption',
    0,
    async (content, { identities }) => (await import('../formats/decryption.ts')).decrypt(content, identities),
  ],
];

/** Removes the outermost encoding of a file. Undefined if it has no known one. */
function decodeLayer(head: string, whole: ByteStream, tools: DecodeTools) {
  const [, , decode] = decoders.find(([magic, offset]) => head.startsWith(magic, offset)) ?? [];
  return decompressFile(head, whole) ?? decode?.(whole, tools);
}

/**
 * How many nested encodings of a database file are decoded: archived, compressed and encrypted, and once more by a tool
 * on the way.
 */
const maxEncodingLayers = 4;

/** Decrypts, decompresses and unpacks a downloaded file, layer by layer. Throws unless a bbolt database remains. */
async function* decodeLayers(source: ByteStream, tools: DecodeTools, depth = 0): AsyncGenerator<Uint8Array> {
  try {
    const { head, whole } = await peek(source);
    if (isDatabase(head)) return yield* whole;
    const inner = depth < maxEncodingLayers ? await decodeLayer(head, whole, tools) : undefined;
    if (inner === undefined) throw new AgentError('SnapshotDamaged', `The file is ${describeFileType(head)}.`);
    return yield* decodeLayers(inner, tools, depth + 1);
  } catch (error) {
    if (error instanceof AgentError || error instanceof StoreError || tools.stopping.aborted) throw error;
    throw damagedFileError(errorClause(error));
  }
}

/**
 * Throws if a downloaded database file is truncated or has a wrong digest. Pages have a multiple of 512 bytes, so 32
 * more are a digest. Etcd's tool detects it the same way.
 */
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

/** The SnapshotDamaged error for a plain database file that is to be restored. */
const damagedFileError = (text: string): AgentError =>
  new AgentError('SnapshotDamaged', `The file is damaged: ${text}.`);
