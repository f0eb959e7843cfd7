// Which step runs a test that needs no programs, and at which level.
import { expect, test } from '@jest/globals';
import { unitTests } from '../../../../tools/testing/unit.ts';

const tests = unitTests();

test.each([
  ['test/simulation/hops.test.ts', 'controllers', true],
  ['test/unit/controllers/cluster/plan.test.ts', 'controllers', false],
  ['test/unit/controllers/snapshot/controller.test.ts', 'unit', false],
  ['test/unit/controllers/runtime/liveness.test.ts', 'unit', false],
  ['test/unit/earlier/operations.test.ts', 'unit', true],
  ['test/unit/etcd/quorum.test.ts', 'unit', false],
])('%s is in the step %s (extended: %s)', (file, step, isExtended) => {
  expect(tests).toContainEqual({ file, step, isExtended });
});

test('`npm run check` runs the table of each rule', () => {
  expect(tests.filter(({ file, isExtended }) => isExtended && file.includes('/rules/'))).toEqual([]);
});
