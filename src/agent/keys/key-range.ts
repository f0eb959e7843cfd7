// The keys that an operation is about, by bytes as in etcd, and their changes in a history.
// Danger avoided: a key outside the prefix is written.
import { fromBinary } from '@bufbuild/protobuf';
import { InternalRaftRequestSchema } from '../../etcd/gen/stream_pb.ts';
import type { HistoryEntry } from '../history/entry.ts';
import type { RestoreKeysTask } from '../protocol/keys-task.ts';

/** The value of an etcd key, with its lease ID. */
export interface LeasedValue {
  readonly value: Uint8Array;
  /** Zero: none. */
  readonly lease: bigint;
}

export interface KeyMutation {
  readonly key: Uint8Array;
  /** Absent: the key was deleted. */
  readonly put?: LeasedValue;
}

/** The etcd key or prefix that an operation is about, as a byte range that filters changes. */
export class KeySelection {
  /** With `rangeEnd`: the range as in a request of etcd. */
  readonly key: Buffer;
  readonly rangeEnd: Buffer;

  constructor(keys: RestoreKeysTask['keys']) {
    this.key = Buffer.from('prefix' in keys ? keys.prefix : keys.key);
    // No byte of UTF-8 is 255, so the last one can be raised.
    const raised = this.key.map((byte, at) => (at === this.key.length - 1 ? byte + 1 : byte));
    this.rangeEnd = 'prefix' in keys ? Buffer.from(raised) : Buffer.concat([this.key, Buffer.alloc(1)]);
  }

  has(key: Uint8Array): boolean {
    return this.key.compare(key) <= 0 && this.rangeEnd.compare(key) > 0;
  }

  /** A prefilter on an encoded message, ten times as fast as decoding it. False: it has no key of this range. */
  mayOccurIn({ buffer, byteOffset, byteLength }: Uint8Array): boolean {
    return Buffer.from(buffer, byteOffset, byteLength).includes(this.key);
  }

  changesIn(entry: HistoryEntry): readonly KeyMutation[] {
    if (entry.kind !== 'Transaction' || !this.mayOccurIn(entry.request)) return [];
    const { success = [] } = fromBinary(InternalRaftRequestSchema, entry.request).txn ?? {};
    return success
      .flatMap(({ requestPut: put, requestDeleteRange: deleted }): readonly KeyMutation[] => {
        if (put !== undefined) return [{ key: put.key, put }];
        return deleted === undefined ? [] : [{ key: deleted.key }];
      })
      .filter(({ key }) => this.has(key));
  }
}
