// Schedules as people write them.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Cron } from 'croner';
import { previousCronTimes, nextCronTime } from '../../../src/values/cron.ts';
import { anySchedule } from '../../support/builders/spellings.ts';

const now = Date.parse('2026-03-29T12:00:00Z');
const times = (schedule: string, zone = 'UTC') => previousCronTimes(schedule, zone, now, 20);

test.each([
  ['0 2 * * Sat', '0 2 * * 6'],
  ['0 2 * * saturday', '0 2 * * 6'],
  ['0 2 * * Monday-Friday', '0 2 * * 1-5'],
  ['0 2 * * Sat-Sunday', '0 2 * * 0,6'],
  ['0 2 * * 6-0', '0 2 * * 0,6'],
  ['0 2 * * Fri-Mon', '0 2 * * 0,1,5,6'],
  ['0 2 * * 7-2', '0 2 * * 0,1,2'],
  ['0 2 1 November-Feb *', '0 2 1 1,2,11,12 *'],
  ['0 22-2 * * *', '0 0,1,2,22,23 * * *'],
  ['0 21-4/3 * * *', '0 0,3,21 * * *'],
  ['5/15 * * * *', '5,20,35,50 * * * *'],
  ['0 2 ? * Sat', '0 2 * * 6'],
  [' 0 2 * * 6\n', '0 2 * * 6'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@Weekly', '0 0 * * 0'],
])('%j is %s', (typed, plain) => {
  expect(times(plain)).toHaveLength(20);
  expect(times(typed)).toEqual(times(plain));
});

test.each([
  ['Local', 'UTC'],
  ['localtime', 'UTC'],
  ['posix/Asia/Tokyo', 'Asia/Tokyo'],
])('the stored zone %s is %s', (stored, zone) => {
  expect(times('0 2 * * *', stored)).toEqual(times('0 2 * * *', zone));
});

test('each schedule that Croner reads by itself keeps its times, also when the clocks change', async () => {
  const anyStart = fc.constantFrom('2026-03-29T00:30:00Z', '2026-10-25T00:45:00Z', '2026-07-01T12:00:00Z');
  let compared = 0;
  const property = fc.property(anySchedule, anyStart, (schedule, after) => {
    const expected = byCroner(schedule, after);
    if (expected === undefined) return;
    compared += 1;
    expect(nextCronTime(schedule, 'Europe/Berlin', Date.parse(after))).toBe(expected);
  });
  await fc.assert(property, { seed: 1, numRuns: 600 });
  expect(compared).toBeGreaterThan(50);
});

function byCroner(schedule: string, after: string): number | undefined {
  try {
    return new Cron(schedule, { mode: '5-part', timezone: 'Europe/Berlin', paused: true }).nextRun(after)?.getTime();
  } catch {
    return undefined;
  }
}
