// When the benchmark of degraded members calls a client well.
import { expect, test } from '@jest/globals';
import { wellSince } from '../../support/degraded/recovery-time.ts';

/** Writes of this latency, one after another, between two times in seconds. */
const writes = (from: number, to: number, ms: number, failed = false) =>
  Array.from({ length: ((to - from) * 1000) / ms }, (_, index) => {
    const start = from * 1000 + index * ms;
    return { client: 0, start, end: start + ms, failed };
  });

test.each([
  ['at once, if the fault does not affect it', [writes(-20, 13, 50)], 0],
  ['after its last slow write, however many fast ones follow', [writes(0, 20, 500), writes(20, 40, 50)], 20_000],
  ['after the end of a failed write', [writes(0, 30, 50), writes(8, 10, 2000, true)], 10_000],
  ['not while a running write can still fail', [writes(0, 11, 50)], undefined],
  ['not because of a few fast writes', [writes(0, 1, 50), writes(1, 30, 200)], undefined],
  ['not because of writes before the fault', [writes(-20, 0, 50)], undefined],
])('a client is well %s', (_, attempts, expected) => {
  expect(wellSince(attempts.flat(), 0, 100)).toBe(expected);
});
