// Decompresses files that other tools have written with gzip or zstd.
import { pipeline } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import type { ByteStream } from './file-type.ts';

const chunkSize = 2 ** 18;
const zstdMagic = '\x28\xb5\x2f\xfd';

/** Whether a skippable frame of zstd begins here. pzstd writes one before each frame with data. */
const isSkippable = (head: string): boolean => /^[P-_]/.test(head) && head.startsWith('*M\x18', 1);

/** The decompressed content of a file that begins with `head`. Undefined unless that is gzip or zstd. */
export function decompressFile(head: string, whole: ByteStream): ByteStream | undefined {
  // The reader of the output gets the errors of a pipeline.
  if (head.startsWith('\x1f\x8b')) return pipeline(whole, createGunzip({ chunkSize }), () => undefined);
  if (!head.startsWith(zstdMagic) && !isSkippable(head)) return undefined;
  return pipeline(splitZstd(whole), createZstdDecompress({ chunkSize }), () => undefined);
}

/** A part of a zstd file (RFC 8878, 3.1): the header of a frame, a block, or bytes without content. */
interface ZstdPart {
  readonly size: number;
  readonly isSkipped?: true;
  /** Set if a block follows: the size of the checksum after the last block. */
  readonly checksumSize?: number;
}

/**
 * Passes the frames on, so that each one ends with a chunk. Node's decoder silently stops at a frame that ends inside
 * a chunk, and does not notice a truncated one.
 */
async function* splitZstd(source: ByteStream): ByteStream {
  let part: ZstdPart = { size: 0 };
  let rest = Buffer.alloc(0);
  for await (const chunk of source) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length > 0) {
      const next: ZstdPart | undefined = part.size > 0 ? part : nextPart(rest, part);
      if (next === undefined) break;
      const bytes = rest.subarray(0, next.size);
      if (!next.isSkipped) yield bytes;
      part = { ...next, size: next.size - bytes.length };
      rest = rest.subarray(bytes.length);
    }
  }
  // The same error as for gzip.
  if (isInsideFrame(part)) throw Object.assign(new Error('unexpected end of file'), { code: 'Z_BUF_ERROR' });
}

const isInsideFrame = ({ size, isSkipped, checksumSize }: ZstdPart): boolean =>
  checksumSize !== undefined || (size > 0 && !isSkipped);

/** Measures the part that follows the given one. Undefined if that needs more bytes. */
function nextPart(bytes: Buffer, { checksumSize }: ZstdPart): ZstdPart | undefined {
  if (checksumSize === undefined) return bytes.length < 8 ? undefined : frameStart(bytes);
  if (bytes.length < 3) return undefined;
  const header = bytes.readUIntLE(0, 3);
  const isLast = (header & 1) === 1;
  const isRunLength = (header & 6) === 2;
  const size = 3 + (isRunLength ? 1 : header >> 3);
  return isLast ? { size: size + checksumSize } : { size, checksumSize };
}

/** Measures the first part of a frame. Other bytes, such as padding, end the content: a database has its own size. */
function frameStart(bytes: Buffer): ZstdPart {
  const magic = bytes.toString('latin1', 0, 4);
  if (magic !== zstdMagic) return { size: isSkippable(magic) ? 8 + bytes.readUInt32LE(4) : Infinity, isSkipped: true };
  const flags = bytes.readUInt8(4);
  const windowBytes = (flags & 32) === 0 ? 1 : 0;
  const dictionaryBytes = (1 << (flags & 3)) >> 1;
  const contentSizeBytes = flags < 64 ? 1 - windowBytes : 1 << (flags >> 6);
  return { size: 5 + windowBytes + dictionaryBytes + contentSizeBytes, checksumSize: flags & 4 };
}
