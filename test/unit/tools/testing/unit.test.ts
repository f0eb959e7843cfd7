// Which step runs a test that needs no programs, and which of them the check takes.
import { expect, test } from '@jest/globals';
import { filesOfCheck, unitTests } from '../../../../tools/testing/unit.ts';

test.each([
  ['test/simulation/hops.test.ts', 'controllers'],
  ['test/unit/controllers/cluster/plan.test.ts', 'controllers'],
  ['test/unit/controllers/snapshot/controller.test.ts', 'unit'],
  ['test/unit/etcd/quorum.test.ts', 'unit'],
])('%s is in the step %s', (file, step) => {
  expect(unitTests).toContainEqual({ file, step });
});

const timesOf = (files: readonly string[], seconds: number) =>
  Object.fromEntries(files.map((file) => [`sample:${file}`, seconds]));

test('the check takes quick files, new and edited ones, the tables of rules, the regression cases, and a slow file', () => {
  const slow = ['test/rules/a.test.ts', 'test/regressions.test.ts', 'edited', 'slow', 'slow too'];
  const times = { ...timesOf(slow, 100), ...timesOf(['quick'], 0.1) };
  const taken = filesOfCheck(['quick', 'new', ...slow], times, 'seed', ['edited']);
  expect(taken).toEqual(['quick', 'new', ...slow.slice(0, 3), expect.stringMatching(/^slow/)]);
});

test('each seed adds a few slow files, always the same, and many seeds reach all', () => {
  const files = Array.from({ length: 20 }, (_, index) => `test/${index}.test.ts`);
  const samples = () =>
    Array.from({ length: 100 }, (_, seed) => filesOfCheck(files, timesOf(files, 5), String(seed), []));
  expect(samples()).toEqual(samples());
  expect(Math.max(...samples().map(({ length }) => length))).toBeLessThan(files.length / 2);
  expect(new Set(samples().flat())).toEqual(new Set(files));
});
