// Which step runs a test that needs no programs.
import { globSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { unitTestPatterns } from '../../../../tools/testing/unit.ts';

const steps = Object.entries(unitTestPatterns());
const stepsOf = (file: string) =>
  steps.filter(([, patterns]) => patterns.some((pattern) => new RegExp(pattern, 'i').test(file))).map(([name]) => name);

test('each file is in exactly one step', () => {
  const files = globSync('test/{unit,simulation}/**/*.test.ts');
  expect(new Set(files.map((file) => stepsOf(file).length))).toEqual(new Set([1]));
});

test.each([
  ['test/simulation/states.test.ts', 'controllers'],
  ['test/unit/controllers/cluster/loop/membership/join-and-leave.test.ts', 'controllers'],
  ['test/unit/controllers/snapshot/controller.test.ts', 'unit'],
  ['test/unit/controllers/runtime/liveness.test.ts', 'unit'],
  ['test/unit/etcd/quorum.test.ts', 'unit'],
])('%s is in the step %s', (file, step) => {
  expect(stepsOf(file)).toEqual([step]);
});
