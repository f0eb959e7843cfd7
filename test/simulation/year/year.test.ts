// Backups and certificates over 400 days, with wrong clocks, outages of the store, and weeks without an operator.
import { expect, test } from '@jest/globals';
import { runsAllCases, sampleOf } from '../../support/sampling.ts';
import { play } from './run.ts';
import { storyOf } from './story.ts';

const seeds = Array.from({ length: runsAllCases ? 30 : 3 }, (_, index) => index + 1);

test.each([...sampleOf(seeds)])('all invariants hold with seed %i', async (seed) => {
  expect(await play(await storyOf(seed))).toBeUndefined();
});

test('clocks that are all behind for some hours delete no recent writes', async () => {
  const faults = [{ kind: 'clock', of: 'all', errorMs: -36 * 86_400_000, fromDay: 5.4, days: 0.3 }] as const;
  expect(await play({ days: 25, runs: 'daily', retention: { last: 3 }, keepDays: 3, faults })).toBeUndefined();
});
