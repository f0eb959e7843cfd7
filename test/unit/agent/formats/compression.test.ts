// Files of zstd with any frames, in chunks of any size.
import { hash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { constants, zstdCompressSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { decompressFile } from '../../../../src/agent/formats/compression.ts';
import { skippableFrame } from '../../../support/builders/zstd.ts';

/** Gives raw, compressed and run-length blocks, and also fills the decoder's buffer exactly. */
const content = fc.oneof(
  fc.uint8Array({ maxLength: 300, size: 'max' }),
  fc
    .tuple(fc.constantFrom(0, 1_000, 2 ** 18, 300_000), fc.constantFrom('a', 'abc'))
    .map(([size, fill]) => Buffer.alloc(size, fill)),
);
const dataFrame = fc.tuple(content, fc.nat(1), fc.nat(1)).map(([plain, checksum, contentSize]) => {
  const params = { [constants.ZSTD_c_checksumFlag]: checksum, [constants.ZSTD_c_contentSizeFlag]: contentSize };
  return { plain, frame: zstdCompressSync(plain, { params }), isData: true };
});
const skipped = fc
  .tuple(fc.nat(20), fc.nat(15))
  .map((args) => ({ plain: Buffer.of(), frame: skippableFrame(...args), isData: false }));
const chunkSize = fc.constantFrom(1, 7, 100, 10_000);

function decompress(file: Buffer, size: number): Promise<Buffer> {
  async function* chunks() {
    for (let at = 0; at < file.length; at += size) yield file.subarray(at, at + size);
  }
  return buffer(decompressFile(file.toString('latin1'), chunks()) ?? chunks());
}

test('the content is that of all frames, also with padding after them', async () => {
  const frames = fc
    .array(fc.oneof(dataFrame, dataFrame, skipped), { minLength: 1, maxLength: 5 })
    // A file without data is empty or truncated, depending on the version of Node.
    .filter((all) => all.some(({ isData }) => isData));
  const property = fc.property(frames, fc.constantFrom(0, 3, 50), chunkSize, async (all, padding, size) => {
    const found = await decompress(Buffer.concat([...all.map(({ frame }) => frame), Buffer.alloc(padding)]), size);
    expect(hash('sha1', found)).toBe(hash('sha1', Buffer.concat(all.map(({ plain }) => plain))));
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
}, 60_000);

test('a truncated frame is an error', async () => {
  const property = fc.property(dataFrame, fc.nat(), chunkSize, async ({ frame }, cut, size) => {
    await expect(decompress(frame.subarray(0, 8 + (cut % (frame.length - 8))), size)).rejects.toThrow('unexpected end');
  });
  await fc.assert(property, { seed: 2, numRuns: 40 });
}, 60_000);
