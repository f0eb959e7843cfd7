// Hours, days, weeks and months in a time zone end where a cron schedule for them fires.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { nextCronTime } from '../../../src/values/cron.ts';
import { periodNames, periodResolver } from '../../../src/values/periods.ts';

const schedules = { hourly: '0 * * * *', daily: '0 0 * * *', weekly: '0 0 * * 1', monthly: '0 0 1 * *' };

test.each(['UTC', 'Europe/Berlin', 'America/St_Johns', 'Asia/Kathmandu', 'Pacific/Kiritimati'])(
  'in %s',
  async (zone) => {
    const periodsOf = periodResolver(zone);
    const property = fc.property(fc.nat(3 * 365 * 86_400), (second) => {
      const at = Date.parse('2026-01-01T00:00:00Z') + second * 1000;
      for (const name of periodNames) {
        const end = nextCronTime(schedules[name], zone, at) ?? 0;
        const isSame = [end - 1, end].map((time) => periodsOf?.(time)[name] === periodsOf?.(at)[name]);
        expect([name, ...isSame]).toEqual([name, true, false]);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 25, plugins: [fc.unbiased()] });
  },
);

test('an unknown time zone has none', () => {
  expect(periodResolver('Europe/Atlantis')).toBeUndefined();
});
