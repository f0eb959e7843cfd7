// The writes and limits that the cases of the benchmark `large` have in common.
import { randomBytes } from 'node:crypto';
import type { BulkPuts } from '../../../test/support/environments/bulk-client.ts';
import type { Measurement } from '../page.ts';

/** The default memory limit of an agent, 256Mi. */
export const agentLimitMB = 268;

export const singleMeasurement = (title: string, value: number, most?: number): Measurement => ({
  title,
  values: [value],
  ...(most === undefined ? {} : { most }),
});

/** Makes values of which a quarter is random. */
const valuesOf = (bytes: number) => () => Buffer.concat([randomBytes(Math.floor(bytes / 4))], bytes);

export const smallKeys = (count: number, prefix = '/bulk/'): BulkPuts => ({ prefix, count, value: valuesOf(200) });

export const singlePuts = (count: number, bytes: number, prefix = '/single/'): BulkPuts => ({
  prefix,
  count,
  value: valuesOf(bytes),
  perTransaction: 1,
});
