// Cuts a stream into parts of one size. A few buffers are used again and again: a new one for each part costs 1.6 times
// the CPU.
import { Readable } from 'node:stream';
import { StoreError } from '../errors.ts';

const mebibyte = 1 << 20;
/** The smallest part size of a multipart upload. */
export const minPartBytes = 8 * mebibyte;
/**
 * The most parts of a multipart upload. This and `maxObjectBytes` are the limits of S3. Those of the other stores are
 * no lower.
 */
export const maxParts = 10_000;
/** The size of the largest object that S3 can store: 5 TiB. */
const maxObjectBytes = 5 * 2 ** 40;
/**
 * Multiplies a snapshot's expected size when the part size is chosen: incompressible data grows a little, and the
 * database grows until its snapshot begins.
 */
const sizeHeadroomFactor = 1.1;
/** The memory that the agent needs besides its part buffers. */
const baseMemoryBytes = 128 * mebibyte;

/**
 * Chooses the part size of a multipart upload: one for all parts, because some stores refuse others. Throws `Refused`
 * for an upload that would otherwise fail only near its end. `memory` is the limit of the container, or 0.
 */
export function partSizeFor(expectedSize = 0, memory = process.constrainedMemory()): number {
  if (expectedSize > maxObjectBytes) throw new StoreError('Refused', 'An object in a store has at most 5 TiB');
  const size = Math.ceil((expectedSize * sizeHeadroomFactor) / maxParts / mebibyte) * mebibyte;
  if (size <= minPartBytes) return minPartBytes;
  const needed = baseMemoryBytes + partBufferCount * size;
  if (memory === 0 || needed <= memory) return size;
  const advice = `Raise \`backup.agent.resources.limits.memory\` to ${needed / mebibyte}Mi or more`;
  throw new StoreError('Refused', `This database needs parts of ${size / mebibyte} MiB. ${advice}`);
}

/**
 * Sends each part of a multipart upload, numbered from 1, while the next ones are filled. After an error it waits for
 * the parts in flight, and then throws.
 */
export async function sendParts(
  parts: AsyncIterable<Uint8Array>,
  send: (part: Uint8Array, number: number) => Promise<void>,
): Promise<void> {
  const sending: Promise<void>[] = [];
  let number = 0;
  try {
    for await (const part of parts) {
      const sent = send(part, (number += 1));
      // The error is thrown when this promise is awaited. Without a handler, Node exits before that.
      sent.catch(() => undefined);
      sending.push(sent);
      // The buffer of the oldest part is the next to be filled.
      if (sending.length === partBufferCount) await sending.shift();
    }
    await Promise.all(sending);
  } finally {
    await Promise.allSettled(sending);
  }
}

/** How many part buffers a multipart upload reuses. Two parts are in flight while the third is filled. */
const partBufferCount = 3;

/**
 * The size up to which an upload gets a small buffer. Allocating a whole part for a manifest causes a full garbage
 * collection.
 */
export const smallBodyBytes = 1 << 17;

/**
 * Splits a body into parts of this size, except the last. An empty body is one empty part. A part is overwritten
 * `partBufferCount` parts later.
 */
export async function* splitIntoParts(body: AsyncIterable<Uint8Array>, size: number): AsyncGenerator<Uint8Array> {
  const ring: Buffer[] = [];
  let count = 0;
  let filled = 0;
  const buffer = (needed = filled): Buffer => {
    const old = ring[count % partBufferCount];
    if (old !== undefined && old.length >= needed) return old;
    const made = Buffer.allocUnsafeSlow(count === 0 && needed <= smallBodyBytes ? smallBodyBytes : size);
    old?.copy(made, 0, 0, filled);
    return (ring[count % partBufferCount] = made);
  };
  for await (const piece of body) {
    for (let rest = piece; rest.length > 0;) {
      const taken = rest.subarray(0, size - filled);
      buffer(filled + taken.length).set(taken, filled);
      filled += taken.length;
      rest = rest.subarray(taken.length);
      if (filled < size) continue;
      yield buffer().subarray(0, size);
      count += 1;
      filled = 0;
    }
  }
  if (filled > 0 || count === 0) yield buffer().subarray(0, filled);
}

/**
 * Multiplies the idle timeout for an upload's part: its end is still in the buffers of the system and of proxies when
 * the last byte has left the agent.
 */
export const partTimeoutFactor = 2;

/** The size of the chunks in which an upload's part is sent, each of which counts as progress. */
const chunkBytes = 1 << 18;

/** Streams buffers as the body of a request, without a copy. Calls `alive` whenever the connection takes more of it. */
export function bodyWithProgress(parts: readonly Uint8Array[], alive: () => void): Readable {
  function* pieces(): Generator<Uint8Array> {
    for (const part of parts) {
      for (let at = 0; at < part.length; at += chunkBytes) {
        yield part.subarray(at, at + chunkBytes);
        alive();
      }
    }
  }
  return Readable.from(pieces(), { objectMode: false });
}
