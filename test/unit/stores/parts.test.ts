// The size of the parts follows the size of the database.
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { maxParts, partSizeFor, splitIntoParts, smallBodyBytes } from '../../../src/stores/parts.ts';

const MiB = 2 ** 20;
const GiB = 2 ** 30;
const usualLimit = 256 * MiB;

test.each([
  [undefined, 8],
  [0, 8],
  [64 * GiB, 8],
  [78 * GiB, 9],
  [100 * GiB, 12],
  [370 * GiB, 42],
])('%d bytes have parts of %d MiB', (size, part) => {
  expect(partSizeFor(size, usualLimit)).toBe(part * MiB);
});

test('data that grows by a twentieth fits into the parts', () => {
  for (let size = GiB; size <= 5_000 * GiB; size *= 1.01)
    expect(partSizeFor(size, 0) * maxParts).toBeGreaterThan(size * 1.05);
});

test('parts that do not fit into the memory are refused, with the limit that they need', () => {
  expect(() => partSizeFor(400 * GiB, usualLimit)).toThrow(/limits\.memory` to 266Mi/);
  expect(partSizeFor(400 * GiB, 266 * MiB)).toBe(46 * MiB);
});

test('a small limit refuses no usual database', () => {
  expect(partSizeFor(8 * GiB, 128 * MiB)).toBe(8 * MiB);
});

test.each([0, 1, smallBodyBytes, smallBodyBytes + 1, MiB, 4 * MiB + 1])(
  'a body of %d bytes is whole in its parts',
  async (size) => {
    const body = randomBytes(size);
    const pieces = Array.from({ length: Math.ceil(size / 50_000) }, (_, n) =>
      body.subarray(n * 50_000, (n + 1) * 50_000),
    );
    const parts: Buffer[] = [];
    for await (const part of splitIntoParts(Readable.from(pieces), MiB)) parts.push(Buffer.from(part));
    expect(parts).toHaveLength(Math.max(1, Math.ceil(size / MiB)));
    expect(Buffer.concat(parts).equals(body)).toBe(true);
  },
);

test('a small body takes no buffer of a whole part', async () => {
  const { value } = await splitIntoParts(Readable.from([randomBytes(20_000)]), 8 * MiB).next();
  expect(value.buffer.byteLength).toBe(smallBodyBytes);
});
