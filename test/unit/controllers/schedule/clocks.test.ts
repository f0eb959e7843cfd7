// A schedule with a snapshot that was taken while a clock was ahead.
import { expect, test } from '@jest/globals';
import { restorableSnapshots } from '../../../../src/controllers/cluster/observed/snapshots.ts';
import { etcdSnapshots } from '../../../../src/crd/kinds.ts';
import type { EtcdSnapshotScheduleSpec } from '../../../../src/crd/schema/etcdsnapshotschedule.ts';
import {
  at,
  failedStatus,
  ScheduleControllerHarness,
  ScheduleTestEnv,
  succeededStatus,
} from '../../../support/loop/schedules.ts';

const first = 'nightly-20260102-0200';

/** A schedule whose first snapshot has revision 5, and this start time. */
async function withFirstSnapshot(retention: NonNullable<EtcdSnapshotScheduleSpec['retention']>, startTime: string) {
  const env = new ScheduleTestEnv();
  await env.create({ retention });
  const schedules = new ScheduleControllerHarness(env);
  await env.advanceUntil(schedules, '2026-01-02T12:00:00Z');
  const status = { ...succeededStatus, revision: '5', startTime };
  const patch = { metadata: {}, status };
  await env.others.patch(etcdSnapshots, { ...at, name: first }, patch, 'status');
  return { env, schedules };
}

test.each([
  [{ maxAge: '30d' }, ['nightly-20260103-0200', 'nightly-20260104-0200']],
  [{ last: 1 }, ['nightly-20260104-0200']],
  [{ daily: 2 }, ['nightly-20260103-0200', 'nightly-20260104-0200']],
])('the retention %j keeps a snapshot from the future, and does not count it', async (retention, others) => {
  const { env, schedules } = await withFirstSnapshot(retention, '2026-02-16T02:00:00Z');
  await env.advanceUntil(schedules, '2026-01-04T12:00:00Z');
  expect(await env.names()).toEqual([first, ...others]);
});

test('when its time comes, it does not replace the snapshot with the newest data', async () => {
  const { env, schedules } = await withFirstSnapshot({ last: 1 }, '2026-01-03T06:00:00Z');
  await env.advanceUntil(schedules, '2026-01-03T12:00:00Z', { ...succeededStatus, revision: '9' });
  expect(await env.names()).toEqual([first, 'nightly-20260103-0200']);
});

test('it hides no failure, and the schedule warns until it is deleted', async () => {
  const { env, schedules } = await withFirstSnapshot({ last: 1 }, '2026-02-16T02:00:00Z');
  const condition = async (wanted: string) =>
    (await env.schedule()).status?.conditions?.find(({ type }) => type === wanted);
  await env.advanceUntil(schedules, '2026-01-03T12:00:00Z', failedStatus);
  expect((await env.schedule()).status?.lastSuccessfulTime).toBeUndefined();
  expect(await condition('Ready')).toMatchObject({ status: 'False', reason: 'SnapshotFailed' });
  expect(await condition('ClockSkew')).toMatchObject({ status: 'True', message: expect.stringContaining(first) });
  await env.others.delete(etcdSnapshots, { ...at, name: first }, (await env.snapshots())[0]?.metadata?.uid ?? '');
  await schedules.pass();
  expect(await condition('ClockSkew')).toBeUndefined();
});

test('while the clock of the API server is ahead, snapshots go on, and expire no earlier one', async () => {
  const { env, schedules } = await withFirstSnapshot({ maxAge: '30d' }, '2026-01-02T02:00:00Z');
  env.operatorSkewMs = -45 * 24 * 3_600_000;
  env.now -= env.operatorSkewMs;
  await env.advanceUntil(schedules, '2026-02-17T12:00:00Z', { ...succeededStatus, revision: '9' });
  expect(await env.names()).toEqual([first, 'nightly-20260217-0200']);
});

test.each([false, true])(
  'a schedule that was created while the clock was ahead runs, with immediate: %s',
  async (immediate) => {
    const env = new ScheduleTestEnv();
    const truth = env.now;
    env.now += 45 * 24 * 3_600_000;
    await env.create({ immediate });
    const schedules = new ScheduleControllerHarness(env);
    await schedules.pass();
    await env.finishSnapshots();
    env.now = truth;
    await env.advanceUntil(schedules, '2026-01-02T12:00:00Z');
    expect(await env.names()).toContain(first);
  },
);

/** A schedule whose snapshot of January 4 was taken two days early, with revision 5. */
async function afterClockWasAhead(retention: NonNullable<EtcdSnapshotScheduleSpec['retention']>) {
  const env = new ScheduleTestEnv();
  await env.create({ retention });
  const schedules = new ScheduleControllerHarness(env);
  env.now = Date.parse('2026-01-04T02:00:00Z');
  await schedules.pass();
  await env.finishSnapshots({ ...succeededStatus, revision: '5' });
  env.now = Date.parse('2026-01-02T03:00:00Z');
  await env.advanceUntil(schedules, '2026-01-03T02:05:00Z', { ...succeededStatus, revision: '9' });
  return { env, schedules };
}

test('when its date has come, it is not the newest snapshot, for the schedule or a restore', async () => {
  const { env, schedules } = await afterClockWasAhead({ last: 1 });
  env.now = Date.parse('2026-01-04T12:00:00Z');
  await schedules.pass();
  const newest = 'nightly-20260103-0200';
  expect((await env.schedule()).status?.lastSnapshot).toBe(newest);
  expect(restorableSnapshots(await env.snapshots(), env.now)[0]?.metadata?.name).toBe(newest);
});

test('the run of that date is not left out, and the retention deletes the misdated snapshot in the end', async () => {
  const { env, schedules } = await afterClockWasAhead({ last: 2 });
  for (const [day, names] of [
    ['04', ['0103-0200', '0104-0200', '0104-0201']],
    ['05', ['0104-0201', '0105-0200']],
  ] as const) {
    env.now = Date.parse(`2026-01-${day}T02:01:00Z`);
    await env.advanceUntil(schedules, `2026-01-${day}T02:05:00Z`, { ...succeededStatus, revision: `1${day}` });
    expect(await env.names()).toEqual(names.map((name) => `nightly-2026${name}`));
  }
});
