// Reads the answer of a Pod that a user controls: its size must not be up to the Pod.
import { formatMiB, MiB } from '../values/size-of.ts';

/**
 * The size limit of a response from an etcd member, equal to gRPC's default. The metrics page of etcd has about
 * 0.2 MiB.
 */
export const maxMemberResponseBytes = 4 * MiB;

/** Reads a stream as UTF-8. Throws a RangeError above `maxMemberResponseBytes`, which ends the stream. */
export async function readBoundedText(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of chunks) {
    bytes += part.length;
    if (bytes > maxMemberResponseBytes)
      throw new RangeError(`the answer has more than ${formatMiB(maxMemberResponseBytes)}`);
    parts.push(part);
  }
  return Buffer.concat(parts).toString('utf8');
}
