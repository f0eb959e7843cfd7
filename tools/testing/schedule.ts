// Which steps of `npm test` run at the same time. Pure.
import type { TestOptions } from './options.ts';
import { testsOf, type Step, type Steps } from './stage.ts';

export interface ChosenSteps {
  /** Those of `npm run check`. They need no programs. */
  readonly checks: readonly Step[];
  /** Builds the programs of the later steps. */
  readonly build: Step['run'];
  readonly later: Steps;
}

/**
 * The builds run beside the checks. A check in the background goes on beside the later steps, and uses the CPU while
 * they wait. With `--all` it does not, because scenarios of the level `full` measure the machine's load and latency.
 */
export function schedule({ checks, build, later }: ChosenSteps, { all }: TestOptions): Steps {
  const tests = later.flat().flatMap(testsOf);
  const builds = tests.length === 0 ? [] : [{ name: 'builds', run: build, required: true, tests }];
  const first = all === true ? checks.map((step) => ({ ...step, background: false })) : checks;
  return [[...builds, ...first], ...later];
}
