// Chooses the faults of runs. Each run lists its injection points, and the next one adds a fault at one of them.
import { sampleOf, seededRandom } from '../../support/sampling.ts';
import { instantFaults, lastingFaults, type Fault } from './faults.ts';
import { CutoverRun } from './run.ts';
import type { InitialState, RunSetup, Scenario } from './world.ts';

export const scenarios = {
  takeover: { failsFirst: false, retries: true, keepsSource: false },
  rollback: { failsFirst: true, retries: false, keepsSource: true },
  retry: { failsFirst: true, retries: true, keepsSource: true },
} satisfies Record<string, Scenario>;

/** The faults of a run that has violated invariants. They replay it. */
interface Counterexample extends Pick<RunSetup, 'faults'> {
  readonly violations: readonly string[];
}

/**
 * Holds back each order and each change of the fence of the first attempt, in the network or in a feeder that is
 * replaced meanwhile.
 */
export async function exploreStaleCalls(
  initial: InitialState,
  scenario: Scenario,
  until: Fault['until'],
): Promise<Counterexample | undefined> {
  const { points } = await new CutoverRun(initial, { scenario, faults: [] }).finish();
  const calls = points.filter((at) => /^attempt 1, .*(?:order|ACTIVATE|RoleAdd|RoleDelete|promote)/.test(at));
  if (calls.length === 0) throw new Error('the run has no call to hold back');
  const kinds = ['call delayed', 'node frozen', 'node partitioned'] as const;
  for (const faults of sampleOf(calls.flatMap((at) => kinds.map((kind) => [{ kind, at, until }])))) {
    const { violations } = await new CutoverRun(initial, { scenario, faults }).finish();
    if (violations.length > 0) return { faults, violations };
  }
  return undefined;
}

const maxFaults = 3;
/** A further fault begins within so many calls after the last one, so that they overlap. */
const maxCallsBetweenFaults = 25;
/** 12 s is past the deadline of the phase Fencing, and past the expiry of its order. */
const faultEnds = [500, 4_000, 12_000, 'Following', 'Fencing', 'TakingOver', 'TakenOver'] as const;

/** For each seed, runs with one random fault, and then with one more each time. */
export async function exploreRandomFaults(
  initial: InitialState,
  scenario: Scenario,
  seeds: Iterable<number>,
): Promise<Counterexample | undefined> {
  const faultless = await new CutoverRun(initial, { scenario, faults: [] }).finish();
  for (const seed of seeds) {
    const draw = seededRandom(seed);
    const pick = <T>(items: readonly T[]) => items[Math.floor(draw() * items.length)];
    const faults: Fault[] = [];
    let candidates = faultless.points;
    while (faults.length < maxFaults) {
      const at = pick(candidates);
      const kind = pick([...instantFaults, ...lastingFaults]);
      const until = instantFaults.some((each) => each === kind) ? 0 : pick(faultEnds);
      if (at === undefined || kind === undefined || until === undefined) break;
      faults.push({ kind, at, until });
      const { violations, points } = await new CutoverRun(initial, { scenario, faults }).finish();
      if (violations.length > 0) return { faults, violations };
      candidates = points.slice(0, maxCallsBetweenFaults);
    }
  }
  return undefined;
}
