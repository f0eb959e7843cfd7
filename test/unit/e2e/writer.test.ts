// What counts as a lost quorum.
import { expect, test } from '@jest/globals';
import { InvariantViolation } from '../../support/e2e/failures.ts';
import { expectNoOutage } from '../../support/e2e/writer.ts';

const interrupted = (ms: number) => () =>
  expectNoOutage({ acknowledged: 1, maybe: 0, longestGap: { ms, from: 'then', to: 'later' } });

test('an election on a slow machine is no interruption', () => {
  expect(interrupted(30_000)).not.toThrow();
});

test('a minute without a write is a lost quorum', () => {
  expect(interrupted(60_000)).toThrow(new InvariantViolation('no write was acknowledged for 60000 ms, from then'));
});
