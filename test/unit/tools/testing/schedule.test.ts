// Which steps of `npm test` run at the same time.
import { expect, test } from '@jest/globals';
import { staticSteps } from '../../../../tools/testing/check.ts';
import { schedule } from '../../../../tools/testing/schedule.ts';

const run = () => Promise.resolve({ passed: 1, failed: 0, details: '' });
const checks = staticSteps();
const withServers = [
  { name: 'contract', tests: ['contract:a'], run },
  { name: 'e2e', tests: ['e2e:b'], run },
];

test('the builds run beside the checks, and their failure repeats the tests that could not start', () => {
  const builds = expect.objectContaining({ name: 'builds', required: true, tests: ['contract:a', 'e2e:b'] });
  expect(schedule({ checks, build: run, withServers })).toEqual([[builds, ...checks], withServers]);
});

test('checks alone build nothing', () => {
  expect(schedule({ checks, build: run, withServers: [] }).flat()).toEqual(checks);
});
