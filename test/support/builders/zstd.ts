// Files of zstd with several frames.
import { zstdCompressSync } from 'node:zlib';

/** A frame that decoders ignore. `variant`: which of the 16 magic numbers it has. */
export function skippableFrame(size: number, variant = 0): Buffer {
  const frame = Buffer.alloc(8 + size, 1);
  frame.writeUInt32LE(0x184d2a50 + variant);
  frame.writeUInt32LE(size, 4);
  return frame;
}

/** The content in two frames, each after `before`. With a skippable frame there, that is the layout of pzstd. */
export const inTwoFrames = (content: Buffer, before: Buffer = Buffer.alloc(0)): Buffer =>
  Buffer.concat(
    [content.subarray(0, 9_000), content.subarray(9_000)].flatMap((part) => [before, zstdCompressSync(part)]),
  );
