// Explores initial states for a test, and returns the invariant violations as text.
import { afterAll } from '@jest/globals';
import { rules } from '../../src/controllers/cluster/plan.ts';
import { Explorer, type Turns } from './explore.ts';
import { shareOf } from '../support/share.ts';
import { planner } from './planner.ts';
import { inWords } from './words.ts';
import type { World } from './world.ts';

export const slowMachine = 300_000;

const total = { worlds: 0, looks: 0, steps: 0 };

export function findings(worlds: Iterable<World>, turns?: Turns): string[] {
  const explorer = new Explorer(planner(rules), 20, turns);
  for (const world of shareOf(worlds)) {
    explorer.explore(world);
    if (explorer.isOver) break;
  }
  total.worlds += explorer.worlds;
  total.looks += explorer.looks;
  total.steps += explorer.steps;
  return explorer.findings.map(inWords);
}

/** Prints at the end of a test file how many states and steps were explored. */
export function tellTotal(): void {
  afterAll(() => {
    const { worlds, looks, steps } = total;
    process.stderr.write(`${String(worlds)} worlds, ${String(looks)} different looks, ${String(steps)} steps\n`);
  });
}
