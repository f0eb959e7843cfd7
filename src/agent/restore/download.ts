// Downloads a snapshot to the volume of the member that will be restored. Etcd's own tool reads the file only if all digests are right.
import { createHash } from 'node:crypto';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { Readable, pipeline, type Transform } from 'node:stream';
import { createZstdDecompress } from 'node:zlib';
import { StoreError, errorMessage } from '../../errors.ts';
import { AgentError, catchStoreError } from '../failure.ts';
import { startProgressReports } from '../progress.ts';
import { missingDataError, readRefusedError } from './find-snapshot.ts';
import type { FoundSnapshot } from '../formats/manifest.ts';
import { dataObjectName } from '../protocol/names.ts';
import { failIfDiskFull } from '../formats/restored-volume.ts';
import type { SnapshotManifest } from '../protocol/task.ts';
import { readObject, type ReadTools } from '../snapshot/transfer.ts';

/** The dependencies for downloading a snapshot: the store, progress reports, the shutdown signal and decryption keys. */
export interface FetchTools extends ReadTools {
  /** The folder with the identities of age. */
  readonly identities: string;
}

export async function recreateFolder(folder: string): Promise<void> {
  // What an earlier Pod has left is possibly cut short.
  await rm(folder, { recursive: true, force: true });
  // Fails if the volume is not mounted.
  await mkdir(folder, { mode: 0o700 });
}

export async function downloadVerifiedSnapshot(
  { manifest, manifestName }: FoundSnapshot,
  path: string,
  tools: FetchTools,
): Promise<void> {
  const { object, database } = manifest;
  let done = 0;
  using _ = startProgressReports(tools, () => ({ done, total: object.size, unit: 'Bytes' }));
  const name = dataObjectName(manifestName, manifest);
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const chunk of readObject(name, tools)) {
      done += chunk.length;
      yield chunk;
    }
  }
  const content = decryptAndDecompress(counted(), object, tools.identities);
  const written = writeFile(path, verifyDigest(content, database, tools.stopping), { flag: 'wx', mode: 0o600 });
  const failed = await failIfDiskFull(written, 'the snapshot').catch(catchStoreError);
  if (failed === undefined) return;
  if (failed.code === 'NotFound') throw missingDataError(name);
  throw failed.code === 'Refused' ? await readRefusedError('data', name, failed, tools.store) : failed;
}

/** Decrypts and decompresses. `identities` is a folder with the identities of age. */
async function* decryptAndDecompress(
  object: AsyncIterable<Uint8Array>,
  { compression, recipients }: Pick<SnapshotManifest['object'], 'compression' | 'recipients'>,
  identities: string,
): AsyncGenerator<Uint8Array> {
  const compressed =
    recipients.length === 0 ? object : await (await import('../formats/decryption.ts')).decrypt(object, identities);
  yield* compression === 'Zstd' ? decompress(compressed) : compressed;
}

/** Decompresses a stream, with zstd unless another transform is given. */
export function decompress(
  source: AsyncIterable<Uint8Array>,
  through: Transform = createZstdDecompress({ chunkSize: 1024 * 1024 }),
): AsyncIterable<Uint8Array> {
  const input = Readable.from(source, { objectMode: false, highWaterMark: 256 * 1024 });
  // The reader of the output gets the errors.
  return pipeline(input, through, () => undefined);
}

/** The bytes of the SHA-256 at the end of an etcd snapshot. */
const digestSize = 32;

/** Passes the database and etcd's trailing digest through, and throws if they differ from the manifest. The object needs no check: the database counts. */
async function* verifyDigest(
  content: AsyncIterable<Uint8Array>,
  { size, sha256 }: SnapshotManifest['database'],
  stopping: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let passed = 0;
  try {
    for await (const piece of content) {
      hash.update(piece.subarray(0, Math.max(size - passed, 0)));
      passed += piece.length;
      yield piece;
    }
  } catch (error) {
    if (error instanceof AgentError || error instanceof StoreError || stopping.aborted) throw error;
    throw damagedSnapshotError(errorMessage(error), { cause: error });
  }
  if (passed !== size + digestSize || hash.digest('hex') !== sha256) {
    throw damagedSnapshotError('the database does not have the digest in the manifest');
  }
}

const damagedSnapshotError = (text: string, options?: ErrorOptions): AgentError =>
  new AgentError('SnapshotDamaged', `The snapshot in the store is damaged: ${text}.`, options);
