// Snapshots on a PVC count as backups only while that very PVC exists.
import { beforeEach, expect, test } from '@jest/globals';
import { IdleSchedules } from '../../../../src/controllers/schedule/idle.ts';
import { areClaimsUnchanged, observeSchedule } from '../../../../src/controllers/schedule/observe.ts';
import { planSchedule } from '../../../../src/controllers/schedule/plan.ts';
import type { EtcdSnapshotStatus } from '../../../../src/crd/schema/etcdsnapshot.ts';
import { claimKind } from '../../../../src/kube/objects.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import {
  at,
  failedStatus,
  ScheduleControllerHarness,
  scheduleSpec,
  ScheduleTestEnv,
  succeededStatus,
} from '../../../support/loop/schedules.ts';
import { destination } from '../../../support/loop/snapshots.ts';

const claim = { ...at, name: destination.volumeClaim.claimName };
const first = 'nightly-20260102-0200';

let env: ScheduleTestEnv;
let schedules: ScheduleControllerHarness;

beforeEach(async () => {
  env = new ScheduleTestEnv();
  schedules = new ScheduleControllerHarness(env);
  await env.create({ template: { spec: { ...scheduleSpec().template.spec, destination } } });
});

const createClaim = async (finalizers: string[] = []): Promise<string> =>
  (await env.others.create(claimKind, { metadata: { ...claim, finalizers } })).metadata?.uid ?? '';

const storedOn = (claimUID?: string): EtcdSnapshotStatus => ({
  ...succeededStatus,
  location: { destination, manifest: 'x.json' },
  completionTime: rfc3339(env.now),
  ...(claimUID === undefined ? {} : { claimUID }),
});

/** Takes the snapshot of the first night. */
async function takeFirst(claimUID?: string): Promise<void> {
  env.now = Date.parse('2026-01-02T02:00:00Z');
  await schedules.pass();
  await env.finishSnapshots(storedOn(claimUID));
  env.now += 10_000;
  expect(await reported()).toEqual(['Scheduled', first]);
}

/** The reason of the schedule after a reconcile, and the snapshot from which the cluster derives BackedUp. */
async function reported() {
  await schedules.pass();
  const { conditions, lastSnapshot } = (await env.schedule()).status ?? {};
  return [conditions?.[0]?.reason, lastSnapshot];
}

test('a PVC that does not exist stalls the schedule before its first run', async () => {
  expect(await reported()).toEqual(['NoDestination', undefined]);
  await createClaim();
  expect(await reported()).toEqual(['Scheduled', undefined]);
});

test('a snapshot whose PVC is gone does not count as a backup, and is not deleted', async () => {
  await takeFirst(await createClaim());
  env.others.remove(claimKind, claim);
  expect([await reported(), await env.names()]).toEqual([['NoDestination', undefined], [first]]);
});

test('a snapshot whose PVC is being deleted does not count', async () => {
  const uid = await createClaim(['kubernetes.io/pvc-protection']);
  await takeFirst(uid);
  await env.others.delete(claimKind, claim, uid);
  expect(await reported()).toEqual(['NoDestination', undefined]);
});

test.each([
  ['with', true],
  ['without', false],
])('a snapshot %s a recorded UID does not count on a new PVC, and another one is taken', async (_, isRecorded) => {
  const uid = await createClaim();
  await takeFirst(isRecorded ? uid : undefined);
  env.others.remove(claimKind, claim);
  const newUID = await createClaim();
  expect([await reported(), await env.names(), schedules.nextMs]).toEqual([['Scheduled', undefined], [first], 30_000]);
  expect((await env.schedule()).status?.nextScheduleTime).toBe('2026-01-02T02:01:00Z');
  await env.advanceUntil(schedules, '2026-01-02T03:00:00Z', storedOn(newUID));
  const second = 'nightly-20260102-0201';
  expect([await reported(), await env.names()]).toEqual([
    ['Scheduled', second],
    [first, second],
  ]);
});

test('a new PVC causes one run, also if that fails', async () => {
  await takeFirst(await createClaim());
  env.others.remove(claimKind, claim);
  await createClaim();
  await env.advanceUntil(schedules, '2026-01-02T03:00:00Z', failedStatus);
  expect(await env.names()).toHaveLength(2);
});

test('an idle schedule notices that its PVC is gone', async () => {
  await takeFirst(await createClaim());
  const [key, idle] = [`${at.namespace}/${at.name}`, new IdleSchedules()];
  idle.beginReconcile(key, true);
  const o = await observeSchedule({ kube: env.kube, now: () => env.now }, at);
  if (o !== undefined) idle.endReconcile(o, planSchedule(o));
  const isIdle = () => areClaimsUnchanged(env.kube, at.namespace, idle.periodAt(key, env.now)?.claims ?? new Map());
  expect(await isIdle()).toBe(true);
  env.others.remove(claimKind, claim);
  expect(await isIdle()).toBe(false);
});

test('a lowered retention frees space while the next run waits behind a snapshot that does not end', async () => {
  await env.advanceUntil(schedules, '2026-01-04T12:00:00Z', storedOn(await createClaim()));
  for (const time of ['2026-01-05T02:00:00Z', '2026-01-06T02:00:00Z']) {
    env.now = Date.parse(time);
    await schedules.pass();
  }
  await env.edit({ retention: { last: 1 } });
  for (const _ of [1, 2]) await schedules.pass();
  expect(await env.names()).toEqual(['nightly-20260104-0200', 'nightly-20260105-0200']);
});

test('a new PVC that is dated in the future causes no run after run', async () => {
  await takeFirst(await createClaim());
  env.others.remove(claimKind, claim);
  env.now += 86_400_000;
  await createClaim();
  env.now -= 86_400_000;
  await env.advanceUntil(schedules, '2026-01-02T02:10:00Z', failedStatus);
  expect(await env.names()).toEqual([first]);
});
