// Which entries of the list of all tests a level, `--only` or `--shard` takes. Pure.
import { testLevels, type IsolationGroup, type TestLevel } from '../../test/support/e2e/scenario.ts';
import { levelOf, type TestOptions } from './options.ts';
import { knownTimes, timeID, type Times } from './times.ts';

/** A step, a scenario, a file of unit tests, or a file of contract tests on one version of Kubernetes. */
export interface ListedTest {
  /** `step`, `unit`, `e2e`, `contract`, or the minor of a further version of Kubernetes. */
  readonly stage: string;
  readonly name: string;
  readonly level: TestLevel;
  /** Of a scenario. */
  readonly group?: IsolationGroup;
}

/** What names exactly one test for `--only`. A plain name cannot: `restore` is also a part of `restore-in-place`. */
export const testID = (stage: string, name: string): string => `${stage}:${name}`;

/** Whether a value of `--only` finds a test. A step needs its ID, because names such as `types` also match files. */
export const matches = (only: string, { stage, name }: ListedTest): boolean =>
  only === testID(stage, name) || (stage !== 'step' && name.includes(only));

/** The tests of a run. */
export function takeTests(options: TestOptions, tests: readonly ListedTest[], times = knownTimes): ListedTest[] {
  const { only, shard } = options;
  if (only !== undefined) return tests.filter((test) => only.some((each) => matches(each, test)));
  const ofLevel = tests.filter(({ level }) => testLevels.indexOf(level) <= testLevels.indexOf(levelOf(options)));
  if (shard === undefined) return ofLevel;
  const own = new Set(splitIntoShards(ofLevel, shard.count, times)[shard.index - 1]);
  return ofLevel.filter((test) => own.has(test));
}

/**
 * Gives each test, the longest first, to the shard that has the least time of its kind so far. Kinds run side by side,
 * so their times do not add up. A test without a time counts as an average one of its kind.
 */
function splitIntoShards(tests: readonly ListedTest[], count: number, times: Times): ListedTest[][] {
  const shards = Array.from({ length: count }, (): ListedTest[] => []);
  const idOf = ({ stage, name }: ListedTest) =>
    name.endsWith('.test.ts') ? timeID(name, 'many') : testID(stage, name);
  const kinds = Map.groupBy(tests, ({ stage, group = '' }) => `${stage} ${group}`);
  for (const [position, kind] of [...kinds.values()].entries()) {
    const known = kind.flatMap((test) => times[idOf(test)] ?? []);
    const average = known.length === 0 ? 1 : known.reduce((a, b) => a + b) / known.length;
    const secondsOf = (test: ListedTest) => times[idOf(test)] ?? average;
    const loads = shards.map(() => 0);
    for (const test of kind.toSorted((a, b) => secondsOf(b) - secondsOf(a))) {
      const least = Math.min(...loads);
      const index = loads.indexOf(least);
      loads[index] = least + secondsOf(test);
      // The longest test of each kind goes to another shard.
      shards[(index + position) % count]?.push(test);
    }
  }
  return shards;
}
