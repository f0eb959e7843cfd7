// Which steps of `npm test` run at the same time. Pure.
import { testsOf, type Step, type Steps } from './stage.ts';

export interface ChosenSteps {
  /** They need no programs. */
  readonly checks: readonly Step[];
  /** Builds the programs of the other steps. */
  readonly build: Step['run'];
  readonly withServers: readonly Step[];
}

/**
 * The builds run beside the checks, and then all steps with servers start. A check in the background goes on beside
 * them, and uses the CPU while they wait.
 */
export function schedule({ checks, build, withServers }: ChosenSteps): Steps {
  const tests = withServers.flatMap(testsOf);
  const builds = tests.length === 0 ? [] : [{ name: 'builds', run: build, required: true, tests }];
  return [[...builds, ...checks], withServers];
}
