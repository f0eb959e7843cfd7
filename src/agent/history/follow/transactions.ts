// From the events of a watch to transactions. All events with one revision are one transaction, in the order of its operations.
import { createHmac } from 'node:crypto';
import { create, toBinary } from '@bufbuild/protobuf';
import { KeyValueSchema, type KeyValue } from '../../../etcd/gen/rpc_pb.ts';
import { Event_EventType as Type, EventSchema, type Event } from '../../../etcd/gen/stream_pb.ts';

/** The watch events of one etcd revision. */
export interface Transaction {
  readonly revision: bigint;
  /** One key can have two events: a put and a delete in nested transactions. */
  readonly events: Event[];
}

const emptyKeyValue = create(KeyValueSchema);
/** The key and value of a watch event, or empty ones. */
const keyValueOf = ({ kv }: Event): KeyValue => kv ?? emptyKeyValue;

/** Appends events to `transactions`, one transaction for each revision. Adds to the last one if that has the same revision. */
export function groupByRevision(transactions: Transaction[], events: readonly Event[]): void {
  for (const event of events) {
    const last = transactions.at(-1);
    const revision = keyValueOf(event).modRevision;
    if (last?.revision === revision) last.events.push(event);
    else transactions.push({ revision, events: [event] });
  }
}

/** An InternalRaftRequest with `txn.success`. The general encoder would take a fifth of the recorder's time. */
export const encodeTxnRequest = ({ events }: Transaction): Uint8Array =>
  Buffer.concat(encodeField(6, events.flatMap(encodeOperation)));

/** Encodes a watch event as the protobuf of a put or a delete in a transaction. */
function encodeOperation(event: Event): readonly Uint8Array[] {
  const { key, value, lease } = keyValueOf(event);
  if (event.type !== Type.PUT) return encodeField(2, encodeField(3, encodeField(1, [key])));
  const leased = lease === 0n ? [] : [Buffer.from([3 << 3, ...varint(BigInt.asUintN(64, lease))])];
  return encodeField(2, encodeField(2, [...encodeField(1, [key]), ...encodeField(2, [value]), ...leased]));
}

/** A field of protobuf with bytes, or with another message. */
function encodeField(number: number, content: readonly Uint8Array[]): readonly Uint8Array[] {
  const length = content.reduce((sum, piece) => sum + piece.length, 0);
  return [Buffer.from([(number << 3) | 2, ...varint(BigInt(length))]), ...content];
}

const varint = (value: bigint): readonly number[] =>
  value < 128n ? [Number(value)] : [Number(value & 127n) | 128, ...varint(value >> 7n)];

/** The distinct lease IDs that the puts of a transaction use. */
export const leasesOf = ({ events }: Transaction): readonly bigint[] =>
  [...new Set(events.map((event) => keyValueOf(event).lease))].filter((lease) => lease !== 0n);

/** The half of a transaction digest that stands for no events. */
const emptyHalfDigest = '0'.repeat(8);

/** The digest of a generation that has no transaction yet. */
export const noDigest = `${emptyHalfDigest}${emptyHalfDigest}`;

/**
 * Tells a transaction from another one with the same revision. The first half covers the values that the transaction has left, because a
 * compaction at its revision can drop the other events. The second half covers all events. Without `salt`, it confirms no guess of a value.
 */
export function transactionDigest({ events }: Transaction, salt: string): string {
  const lastOfKeys = new Map(events.map((event) => [Buffer.from(keyValueOf(event).key).toString('latin1'), event]));
  const left = [...lastOfKeys].sort(([a], [b]) => (a < b ? -1 : 1)).filter(([, { type }]) => type === Type.PUT);
  const half = (some: readonly Event[]): string =>
    some.length === 0
      ? emptyHalfDigest
      : some
          .reduce((hmac, event) => hmac.update(toBinary(EventSchema, event)), createHmac('sha256', salt))
          .digest('hex')
          .slice(0, 8);
  return `${half(left.map(([, event]) => event))}${half(events)}`;
}

/** Whether the transaction with this digest has left any value, rather than only deleting keys. */
export const hasFinalValues = (digest: string): boolean => !digest.startsWith(emptyHalfDigest);

/** Whether two transaction digests agree in their first half, which covers the values that the transaction has left. */
export const haveSameFinalValues = (a: string, b: string): boolean => a.slice(0, 8) === b.slice(0, 8);
