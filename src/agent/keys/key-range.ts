// The keys that an operation is about, by bytes as in etcd, and their changes in a history.
// Danger avoided: a key outside the prefix is written.
import { mutationsOf, type KeyMutation } from '../../etcd/txn-bytes.ts';
import type { HistoryEntryContent } from '../history/entry.ts';
import type { RestoreKeysTask } from '../protocol/keys-task.ts';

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
    return Buffer.compare(this.key, key) <= 0 && Buffer.compare(this.rangeEnd, key) > 0;
  }

  /** A prefilter on an encoded message, ten times as fast as decoding it. False: it has no key of this range. */
  mayOccurIn(message: Uint8Array): boolean {
    const bytes = Buffer.isBuffer(message) ? message : Buffer.from(message.buffer, message.byteOffset, message.length);
    return bytes.includes(this.key);
  }

  /** Yields the changes of these keys one at a time: an entry can have a million. */
  *changesIn(entry: HistoryEntryContent): Generator<KeyMutation> {
    if (entry.kind !== 'Transaction' || !this.mayOccurIn(entry.request)) return;
    for (const change of mutationsOf(entry.request)) if (this.has(change.key)) yield change;
  }
}
