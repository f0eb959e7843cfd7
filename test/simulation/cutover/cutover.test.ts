// The cutover under faults: never two writable clusters, no lost write, and one writable cluster in the end.
import { describe, expect, test } from '@jest/globals';
import { runsAllCases, sampleOf } from '../../support/sampling.ts';
import { exploreRandomFaults, exploreStaleCalls, scenarios } from './explore.ts';
import { createInitialState, CutoverRun } from './run.ts';

const initial = await createInitialState();
const seedCount = runsAllCases ? 100 : 3;

describe.each([
  { name: 'takeover', staleUntil: 'TakenOver', firstSeed: 1_000 },
  { name: 'rollback', staleUntil: 'Following', firstSeed: 2_000 },
  { name: 'retry', staleUntil: 'TakenOver', firstSeed: 3_000 },
] as const)('$name', ({ name, staleUntil, firstSeed }) => {
  const scenario = scenarios[name];

  test('a run without faults keeps the invariants, and is deterministic', async () => {
    const run = () => new CutoverRun(initial, { scenario, faults: [] }).finish();
    expect(await run()).toEqual({ ...(await run()), violations: [] });
  });

  test(`stale feeders and calls that return in the phase ${staleUntil} do no harm`, async () => {
    expect(await exploreStaleCalls(initial, scenario, staleUntil)).toBeUndefined();
  });

  test('up to three random faults do no harm', async () => {
    const seeds = Array.from({ length: seedCount }, (_, index) => firstSeed + index);
    expect(await exploreRandomFaults(initial, scenario, sampleOf(seeds))).toBeUndefined();
  });
});
