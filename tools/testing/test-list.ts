// Which entries of the list of all tests a level, `--only` or `--shard` takes. Pure.
import type { TestLevel } from '../../test/support/e2e/scenario.ts';
import type { TestOptions } from './options.ts';

/** A check, a scenario, or a file of contract tests on one version of Kubernetes. */
export interface ListedTest {
  /** `step`, `e2e`, `contract`, or the minor of a further version of Kubernetes. */
  readonly stage: string;
  readonly name: string;
  readonly level: TestLevel;
  /** Tests of one group share a slow setup, so they go to the same shard. */
  readonly group?: string;
}

/** What names exactly one test for `--only`. A plain name cannot: `restore` is also a part of `restore-in-place`. */
export const testID = (stage: string, name: string): string => `${stage}:${name}`;

/** Whether a value of `--only` finds a test. A step needs its ID, because names such as `unit` also match files. */
export const matches = (only: string, { stage, name }: ListedTest): boolean =>
  only === testID(stage, name) || (stage !== 'step' && name.includes(only));

/** The tests of a run. Shards take turns, so tests of similar length, which are neighbors, spread evenly. */
export function takeTests({ only, shard, extended, all }: TestOptions, tests: readonly ListedTest[]): ListedTest[] {
  if (only !== undefined) return tests.filter((test) => only.some((each) => matches(each, test)));
  const takesLevel = { core: true, extended: extended === true || all === true, full: all === true };
  const ofLevel = tests.filter(({ level }) => takesLevel[level]);
  if (shard === undefined) return ofLevel;
  const groups = [...Map.groupBy(ofLevel, (test) => test.group ?? test).values()];
  return groups.filter((_, position) => position % shard.count === shard.index - 1).flat();
}
