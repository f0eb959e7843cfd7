// Explores initial states for a test, and returns the invariant violations as text.
import { afterAll } from '@jest/globals';
import { rules } from '../../src/controllers/cluster/plan.ts';
import { Explorer, type Disturbances } from './explore.ts';
import { sampleOf } from '../support/sampling.ts';
import { memoizedPlanner } from './planner.ts';
import { formatFinding } from './format.ts';
import type { SimState } from './state.ts';

export const slowMachineTimeoutMs = 300_000;

const total = { worlds: 0, looks: 0, steps: 0 };

export function findViolations(worlds: Iterable<SimState>, turns?: Disturbances): string[] {
  const explorer = new Explorer(memoizedPlanner(rules), 20, turns);
  for (const world of sampleOf(worlds)) {
    explorer.explore(world);
    if (explorer.hasMaxFindings) break;
  }
  total.worlds += explorer.worlds;
  total.looks += explorer.visitedCount;
  total.steps += explorer.steps;
  return explorer.findings.map(formatFinding);
}

/** Prints at the end of a test file how many states and steps were explored. */
export function reportTotals(): void {
  afterAll(() => {
    const { worlds, looks, steps } = total;
    process.stderr.write(`${String(worlds)} worlds, ${String(looks)} different looks, ${String(steps)} steps\n`);
  });
}
