// What the operator has read of a resting cluster, in less memory. It needs the Pods once a minute, and they are most of it. Pure.
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { KubeReads } from '../observe/kube.ts';

/** Equal to `reads`. Each use of `pods` unpacks them. */
export function packed(reads: KubeReads): KubeReads {
  const { pods, ...others } = reads;
  // Text, because the Buffer is a part of a much larger one.
  const bytes = deflateRawSync(JSON.stringify(pods), { level: 1 }).toString('latin1');
  return {
    ...others,
    get pods() {
      return JSON.parse(inflateRawSync(Buffer.from(bytes, 'latin1')).toString());
    },
  };
}
