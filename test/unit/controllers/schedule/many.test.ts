// With 10,000 snapshots, the work of a pass stays small for each one: nothing else runs in the operator meanwhile.
import { afterEach, expect, jest, test } from '@jest/globals';
import { observeSchedule } from '../../../../src/controllers/schedule/observe.ts';
import { buildScheduledSnapshot } from '../../../../src/controllers/schedule/snapshot-of.ts';
import { snapshotsToDelete } from '../../../../src/controllers/schedule/snapshots.ts';
import type { EtcdSnapshot } from '../../../../src/crd/schema/etcdsnapshot.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import {
  at,
  succeededStatus,
  ScheduleTestEnv,
  ScheduleControllerHarness,
  scheduleSpec,
} from '../../../support/loop/schedules.ts';

afterEach(() => void jest.restoreAllMocks());

test('retention looks at each snapshot a few times, and finds its local time once', () => {
  const retention = { hourly: 5_000, daily: 100, weekly: 10, monthly: 5 };
  const schedule = { metadata: at, spec: scheduleSpec({ retention, timeZone: 'Europe/Berlin' }) };
  const now = Date.parse('2026-01-01T00:30:00Z');
  let looks = 0;
  const snapshots = Array.from({ length: 10_000 }, (_, age): EtcdSnapshot => {
    const time = now - age * 3_600_000;
    const { metadata = {}, spec } = buildScheduledSnapshot(schedule, time);
    return {
      get metadata() {
        looks += 1;
        return metadata;
      },
      spec,
      status: { ...succeededStatus, startTime: rfc3339(time) },
    };
  });
  const conversions = jest.spyOn(Intl.DateTimeFormat.prototype, 'formatToParts');
  expect(snapshotsToDelete({ now, schedule, snapshots, others: [] })).toEqual(snapshots.slice(5_000).toReversed());
  expect(conversions.mock.calls.length).toBeLessThanOrEqual(snapshots.length);
  expect(looks).toBeLessThan(20 * snapshots.length);
});

test('a pass keeps no words of complete snapshots in memory', async () => {
  const env = new ScheduleTestEnv();
  await env.create({ immediate: true });
  await new ScheduleControllerHarness(env).pass();
  await env.finishSnapshots({ ...succeededStatus, message: 'Revision 7 is in the store.' });
  const observed = await observeSchedule({ kube: env.kube, now: () => env.now }, at);
  expect(observed?.snapshots.map(({ status }) => status)).toEqual([
    { ...succeededStatus, startTime: expect.any(String) },
  ]);
});
