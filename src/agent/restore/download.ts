// Downloads a snapshot to the volume of the member that will be restored. Etcd's own tool reads the file only if all digests are right.
import { createHash } from 'node:crypto';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { Readable, pipeline, type Transform } from 'node:stream';
import { createZstdDecompress } from 'node:zlib';
import { StoreError } from '../../errors.ts';
import { Failure, storeError } from '../failure.ts';
import { noData, whyRefused } from './find-snapshot.ts';
import type { Found } from '../formats/manifest.ts';
import { dataOf } from '../protocol/names.ts';
import { withRoom } from '../formats/restored-volume.ts';
import type { Manifest } from '../protocol/task.ts';
import { Measure, readObject, reporting, type ReadTools } from '../snapshot/transfer.ts';

export interface FetchTools extends ReadTools {
  /** The folder with the identities of age. */
  readonly identities: string;
}

export async function emptyFolder(folder: string): Promise<void> {
  // What an earlier Pod has left is possibly cut short.
  await rm(folder, { recursive: true, force: true });
  // Fails if the volume is not mounted.
  await mkdir(folder, { mode: 0o700 });
}

export async function download({ manifest, manifestName }: Found, path: string, tools: FetchTools): Promise<void> {
  const { object, database } = manifest;
  const measure = new Measure();
  using _ = reporting(tools, () => (measure.size / object.size) * 100);
  const name = dataOf(manifestName, manifest);
  const packed = measure.pass(readObject(name, tools));
  const content = unpack(packed, object, tools.identities);
  const written = writeFile(path, checked(content, database, tools.stopping), { flag: 'wx', mode: 0o600 });
  const failed = await withRoom(written, 'the snapshot').catch(storeError);
  if (failed === undefined) return;
  if (failed.code === 'NotFound') throw noData(name);
  throw failed.code === 'Refused' ? await whyRefused('data', name, failed, tools.store) : failed;
}

/** Decrypts and decompresses. `identities` is a folder with the identities of age. */
async function* unpack(
  object: AsyncIterable<Uint8Array>,
  { compression, recipients }: Pick<Manifest['object'], 'compression' | 'recipients'>,
  identities: string,
): AsyncGenerator<Uint8Array> {
  const compressed =
    recipients.length === 0 ? object : await (await import('../formats/decryption.ts')).decrypt(object, identities);
  yield* compression === 'Zstd' ? decompress(compressed) : compressed;
}

export function decompress(
  source: AsyncIterable<Uint8Array>,
  through: Transform = createZstdDecompress({ chunkSize: 128 * 1024 }),
): AsyncIterable<Uint8Array> {
  const input = Readable.from(source, { objectMode: false, highWaterMark: 256 * 1024 });
  // The reader of the output gets the errors.
  return pipeline(input, through, () => undefined);
}

const digestSize = 32;

/** Passes the database and etcd's trailing digest through, and throws if they differ from the manifest. The object needs no check: the database counts. */
async function* checked(
  content: AsyncIterable<Uint8Array>,
  { size, sha256 }: Manifest['database'],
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
    if (error instanceof Failure || error instanceof StoreError || stopping.aborted) throw error;
    throw damaged(error instanceof Error ? error.message : String(error), { cause: error });
  }
  if (passed !== size + digestSize || hash.digest('hex') !== sha256) {
    throw damaged('the database does not have the digest in the manifest');
  }
}

const damaged = (words: string, options?: ErrorOptions): Failure =>
  new Failure('SnapshotDamaged', `The snapshot in the store is damaged: ${words}.`, options);
