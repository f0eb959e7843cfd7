// What tests of stores write, and how they look at what comes back.
import { createHash } from 'node:crypto';
import { expect } from '@jest/globals';
import type { StoreCode } from '../../../src/errors.ts';

/** The number of bytes in one decimal megabyte. */
export const bytesPerMegabyte = 1_000_000;

/** Matches a StoreError with this code, whose message has no URL. */
export const storeErrorWith = (code: StoreCode) => ({
  name: 'StoreError',
  code,
  message: expect.stringMatching(/^(?!.*:\/\/).{5,150}$/),
});

/** Streams these texts as an upload body, one chunk for each. */
export async function* bytesOf(...texts: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield Buffer.from(text);
}

/**
 * Streams a deterministic upload body of this many bytes. Some chunks are empty, and some larger than a part of a
 * multipart upload.
 */
export async function* bodyOfSize(size: number): AsyncGenerator<Uint8Array> {
  const sizes = [1, 65_537, 0, 9 * bytesPerMegabyte, 300_001, 8 << 20];
  for (let [sent, turn] = [0, 0]; sent < size; turn += 1) {
    const piece = Buffer.alloc(Math.min(sizes[turn % sizes.length] ?? 1, size - sent), `piece ${turn} `);
    yield piece;
    sent += piece.length;
  }
}

/** Streams an upload body that throws this error after `size` bytes. */
export async function* failingBody(size: number, failure: Error): AsyncGenerator<Uint8Array> {
  yield* bodyOfSize(size);
  throw failure;
}

/**
 * An upload body that pauses halfway until the test resumes it. With three parts and more, the store has the first by
 * then.
 */
export function pausedBody(size: number) {
  const near = Promise.withResolvers<void>();
  const end = Promise.withResolvers<void>();
  async function* body(): AsyncGenerator<Uint8Array> {
    yield* bodyOfSize(size);
    near.resolve();
    await end.promise;
    yield* bodyOfSize(size);
  }
  return { body: body(), reached: near.promise, goOn: end.resolve };
}

/** The SHA-256 of a byte stream, in hex. */
export async function digest(body: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash('sha256');
  for await (const piece of body) hash.update(piece);
  return hash.digest('hex');
}

/** Reads a whole byte stream into a string. */
export async function textOf(body: AsyncIterable<Uint8Array>): Promise<string> {
  let text = '';
  for await (const piece of body) text += Buffer.from(piece).toString();
  return text;
}
