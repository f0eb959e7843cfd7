// Parts of a run: shards, several names, and the command that repeats failures.
import { expect, test } from '@jest/globals';
import { minorOf } from '../../../../tools/build/kubernetes.mjs';
import { contractTests } from '../../../../tools/testing/contract.ts';
import { parseTestOptions, rerunCommand } from '../../../../tools/testing/options.ts';
import { selectTests } from '../../../../tools/testing/selection.ts';
import { takeTests } from '../../../../tools/testing/test-list.ts';
import { longestFirst } from '../../../../tools/testing/times.ts';
import { sampleSeed } from '../../../support/sampling.ts';
import { scenarios } from '../../../e2e/scenarios.ts';

const contract = await contractTests();
const select = (args: readonly string[]) => selectTests(parseTestOptions(args), contract);

/** The IDs of all that a run with these arguments executes. */
function testsOf(args: readonly string[]): string[] {
  const choice = select(args);
  return [
    ...choice.steps.map((name) => `step:${name}`),
    ...choice.unitFiles.map((file) => `unit:${file}`),
    ...choice.scenarios.map(({ name }) => `e2e:${name}`),
    ...choice.files.map((file) => `contract:${file}`),
    ...choice.repeats.flatMap(({ version, files }) => files.map((file) => `${minorOf(version)}:${file}`)),
  ].sort();
}

const shardsOf = (count: number) => Array.from({ length: count }, (_, at) => ['--all', `--shard=${at + 1}/${count}`]);

test('--all has each step, scenario and contract test', () => {
  expect(select(['--all'])).toMatchObject({
    steps: ['generated', 'format', 'lint', 'types', 'mutants'],
    scenarios,
    files: contract.map(({ file }) => file),
    repeats: Array.from({ length: 2 }, () => ({
      files: expect.arrayContaining(['test/contract/crd/crd-changes.test.ts']),
    })),
  });
});

test.each([1, 2, 8])('%i shards together have each test of --all exactly once', (count) => {
  expect(shardsOf(count).flatMap(testsOf).sort()).toEqual([...new Set(testsOf(['--all']))]);
});

test('shards get equal times of each kind of test, and a test without a time counts as an average one', () => {
  const times = { 'e2e:a': 100, 'e2e:b': 60, 'e2e:c': 30, 'e2e:d': 10, 'e2e:alone-1': 5, 'e2e:alone-2': 5 };
  const listed = (group: 'namespace' | 'nodes') => (name: string) =>
    ({ stage: 'e2e', name, level: 'full', group }) as const;
  const tests = [
    ...['d', 'c', 'new', 'b', 'a'].map(listed('namespace')),
    ...['alone-1', 'alone-2'].map(listed('nodes')),
  ];
  const shards = shardsOf(2).map((args) => takeTests(parseTestOptions(args), tests, times).map(({ name }) => name));
  expect(shards).toEqual([
    ['c', 'a', 'alone-2'],
    ['d', 'new', 'b', 'alone-1'],
  ]);
});

test('the longest tests start first, and before them those without a time', () => {
  expect(longestFirst(['short', 'long', 'new'], String, { short: 1, long: 9 })).toEqual(['new', 'long', 'short']);
});

test('each --only adds its tests, and one that finds nothing is reported', () => {
  const args = ['--only', 'create-3-7', '--only', 'misspelt', '--only', 'wiped-disk'];
  expect(testsOf(args)).toEqual(['e2e:create-3-7', 'e2e:wiped-disk']);
  expect(select(args).unmatched).toEqual(['misspelt']);
});

const rerunArgs = (args: readonly string[], failed: readonly string[]) =>
  rerunCommand(parseTestOptions(args), failed, {})
    .replace(/.*npm test -- /, '')
    .split(' ');

test('the command after a failure repeats exactly the failed tests, whichever they are', () => {
  const failed = testsOf(['--shard=1/2']);
  expect(testsOf(rerunArgs(['--shard=1/2'], failed))).toEqual(failed);
});

test('the command after a failure repeats the same cases', () => {
  const failed = ['unit:test/a.test.ts'];
  expect(rerunCommand({}, failed, {})).toMatch(new RegExp(`^WORLDS=few SAMPLE_SEED='?${sampleSeed}'? npm test -- `));
  expect(rerunCommand({ core: true }, failed, { WORLDS: 'many', ETCD_OPERATOR_KUBERNETES: '1.30' })).toBe(
    'ETCD_OPERATOR_KUBERNETES=1.30 WORLDS=many npm test -- --core --only unit:test/a.test.ts',
  );
});

test('the command after a failure keeps the level and the cluster', () => {
  const args = ['--extended', '--existing', '--operator-image', 'r/o:1', '--writer-image', 'r/w:1'];
  expect(rerunArgs(args, ['e2e:a', 'e2e:b'])).toEqual([...args, '--only', 'e2e:a', '--only', 'e2e:b']);
});

test('a file that runs only with a further version of Kubernetes gets its programs', () => {
  const args = ['--all', '--only', '1.30:test/contract/crd/crd-changes.test.ts'];
  expect(select(args)).toMatchObject({
    files: [],
    ofKubernetes: [],
    repeats: [{ builds: ['kubernetes', 'etcd-3.6'] }],
  });
});
