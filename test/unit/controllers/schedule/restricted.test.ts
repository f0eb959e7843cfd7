// A schedule with a destination of its own, with and without `backup.restrictDestination`.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { at, ScheduleTestEnv, ScheduleControllerHarness, scheduleSpec } from '../../../support/loop/schedules.ts';

const destination = { type: 'Azure', azure: { serviceURL: 'https://foreign.test', container: 'backups' } } as const;

async function afterOneNight(restrictDestination: boolean) {
  const env = new ScheduleTestEnv();
  const schedules = new ScheduleControllerHarness(env);
  await env.create({ template: { spec: { ...scheduleSpec().template.spec, destination } } });
  await env.others.patch(etcdClusters, { ...at, name: 'shop' }, { spec: { backup: { restrictDestination } } });
  await env.advanceUntil(schedules, '2026-01-02T03:00:00Z');
  const conditions = (await env.schedule()).status?.conditions ?? [];
  return {
    snapshots: (await env.names()).length,
    conditions: conditions.filter(({ status }) => status === 'True').map(({ type, reason }) => `${type} ${reason}`),
    warnings: schedules.events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason),
  };
}

test('a restricted schedule is stalled, and creates no snapshot', async () => {
  expect(await afterOneNight(true)).toEqual({
    snapshots: 0,
    conditions: ['Stalled DestinationRestricted'],
    warnings: ['DestinationRestricted'],
  });
});

test('another one works, and has one Warning about its endpoint', async () => {
  expect(await afterOneNight(false)).toEqual({
    snapshots: 1,
    conditions: ['Ready Scheduled', 'ForeignEndpoint ForeignEndpoint'],
    warnings: ['ForeignEndpoint'],
  });
});
