// The promises that hold whatever the cause is, in combinations of hostile surroundings.
// HOSTILE=VALUE,VALUE,… runs one combination, and prints its timeline. HOSTILE_SEEDS=2,3 runs other combinations.
import { expect, test } from '@jest/globals';
import { sampleOf, sampleOneIn } from '../../support/sampling.ts';
import { coveringArray, nameOf, parseCombination, simpleCombinations, type Combination } from './combinations.ts';
import { formatFailure, runCombination } from './run.ts';

const { HOSTILE: only, HOSTILE_SEEDS: seeds } = process.env;

function chosenCombinations(): readonly Combination[] {
  if (only !== undefined) return [parseCombination(only)];
  if (seeds !== undefined) return seeds.split(',').map(Number).flatMap(coveringArray);
  return [...sampleOf([...coveringArray(1), ...sampleOneIn(5, simpleCombinations)])];
}

test.each(chosenCombinations().map((c) => [nameOf(c), c] as const))('%s', async (_, c) => {
  const outcome = await runCombination(c);
  if (only !== undefined) process.stdout.write(`${outcome.timeline.join('\n')}\n`);
  expect(formatFailure(c, outcome)).toBeUndefined();
});
