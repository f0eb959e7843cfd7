// Which steps of `npm test` run at the same time.
import { expect, test } from '@jest/globals';
import { checkSteps } from '../../../../tools/testing/check.ts';
import { schedule } from '../../../../tools/testing/schedule.ts';

const run = () => Promise.resolve({ passed: 1, failed: 0, details: '' });
const checks = checkSteps().flat();
const later = [[{ name: 'contract', tests: ['contract:a'], run }], [{ name: 'e2e', tests: ['e2e:b'], run }]];

test('the builds run beside the checks, and their failure repeats the tests that could not start', () => {
  const builds = expect.objectContaining({ name: 'builds', required: true, tests: ['contract:a', 'e2e:b'] });
  expect(schedule({ checks, build: run, later }, {})).toEqual([[builds, ...checks], ...later]);
});

test('checks alone build nothing', () => {
  expect(schedule({ checks, build: run, later: [[], []] }, {}).flat()).toEqual(checks);
});

test.each([
  [{}, ['controllers']],
  [{ extended: true }, ['controllers']],
  [{ all: true }, []],
])('with %j, the steps %j go on beside the scenarios', (options, names) => {
  const steps = schedule({ checks, build: run, later }, options).flat();
  expect(steps.filter(({ background }) => background).map(({ name }) => name)).toEqual(names);
});
