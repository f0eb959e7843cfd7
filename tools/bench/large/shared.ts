// The writes and limits that the cases of the benchmark `large` have in common.
import { randomBytes } from 'node:crypto';
import type { BulkPuts } from '../../../test/support/environments/bulk-client.ts';
import type { Measurement } from '../page.ts';

/** The default memory limit of an agent, 256Mi. */
export const agentLimitMB = 268;

/** Builds a benchmark figure with one value, and optionally its target `most`. */
export const singleMeasurement = (title: string, value: number, most?: number): Measurement => ({
  title,
  values: [value],
  ...(most === undefined ? {} : { most }),
});

/** Returns a generator of etcd values of this many bytes, of which a quarter is random. */
const valuesOf = (bytes: number) => () => Buffer.concat([randomBytes(Math.floor(bytes / 4))], bytes);

/** Describes a bulk write of `count` keys with 200-byte values, in batched transactions. */
export const smallKeys = (count: number, prefix = '/bulk/'): BulkPuts => ({ prefix, count, value: valuesOf(200) });

/** Describes a bulk write of `count` values of this size, one in each transaction. */
export const singlePuts = (count: number, bytes: number, prefix = '/single/'): BulkPuts => ({
  prefix,
  count,
  value: valuesOf(bytes),
  perTransaction: 1,
});
