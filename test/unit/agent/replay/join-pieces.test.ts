// Small pieces of a snapshot become larger ones, and no byte changes.
import { expect, test } from '@jest/globals';
import { joinChunks } from '../../../../src/agent/snapshot/transfer.ts';

async function joined(...sizes: readonly number[]): Promise<readonly Buffer[]> {
  async function* pieces(): AsyncGenerator<Buffer> {
    for (const [index, size] of sizes.entries()) yield Buffer.alloc(size, index + 1);
  }
  const all: Buffer[] = [];
  for await (const piece of joinChunks(pieces())) all.push(piece);
  expect(Buffer.concat(all)).toEqual(Buffer.concat(sizes.map((size, index) => Buffer.alloc(size, index + 1))));
  return all;
}

const KiB = 1024;

test.each<[readonly number[], readonly number[]]>([
  [[], []],
  [[10, 20], [30]],
  [Array.from({ length: 9 }, () => 32 * KiB), [256 * KiB, 32 * KiB]],
  [
    [10, 300 * KiB, 20],
    [10, 300 * KiB, 20],
  ],
])('%j become %j', async (sizes, expected) => {
  expect((await joined(...sizes)).map(({ length }) => length)).toEqual(expected);
});
