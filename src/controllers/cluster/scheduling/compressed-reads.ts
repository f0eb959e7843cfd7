// Compresses the cached reads of an idle cluster. Its Pods are most of them, and are needed only once a minute. Pure.
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { KubeReads } from '../observe/kube.ts';

/** Returns a value equal to `reads`, with the Pods compressed. Each access to `pods` decompresses them. */
export function compressReads(reads: KubeReads): KubeReads {
  const { pods, ...others } = reads;
  // Kept as a string, because the Buffer is a slice of a much larger one.
  const bytes = deflateRawSync(JSON.stringify(pods), { level: 1 }).toString('latin1');
  return {
    ...others,
    get pods() {
      return JSON.parse(inflateRawSync(Buffer.from(bytes, 'latin1')).toString());
    },
  };
}
