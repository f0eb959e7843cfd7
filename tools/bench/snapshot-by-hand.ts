// What a script adds to `etcdctl snapshot save` to do the work of the agent. It uses none of the agent's code.
import { createHash, type Hash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { constants, createZstdCompress } from 'node:zlib';

/** The length of the SHA-256 at the end of a snapshot. etcdctl only checks that it is there. */
const checksumBytes = 32;

const chunkSize = 2 ** 20;

/** As `zstd -1`, the level of the agent. */
const params = { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_checksumFlag]: 1 };

/** Checks and compresses a snapshot in one pass, syncs the result, and reads it back. Resolves to its path. */
export async function compressAndVerify(file: string): Promise<string> {
  const target = `${file}.zst`;
  const databaseBytes = (await stat(file)).size - checksumBytes;
  const checksum = await buffer(createReadStream(file, { start: databaseBytes }));
  const database = createHash('sha256');
  const written = createHash('sha256');
  await pipeline(
    async function* () {
      yield* hashed(createReadStream(file, { end: databaseBytes - 1, highWaterMark: chunkSize }), database);
      yield checksum;
    },
    createZstdCompress({ chunkSize, params }),
    (chunks: AsyncIterable<Buffer>) => hashed(chunks, written),
    createWriteStream(target, { flush: true, highWaterMark: chunkSize }),
  );
  if (!database.digest().equals(checksum)) throw new Error(`${file} does not match its checksum`);
  const read = createHash('sha256');
  for await (const chunk of createReadStream(target, { highWaterMark: chunkSize })) read.update(chunk);
  if (!read.digest().equals(written.digest())) throw new Error(`${target} differs from what was written`);
  return target;
}

/** Passes chunks through, and adds them to the hash. */
async function* hashed(chunks: AsyncIterable<Buffer>, hash: Hash): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    hash.update(chunk);
    yield chunk;
  }
}
