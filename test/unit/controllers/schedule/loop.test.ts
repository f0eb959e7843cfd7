// Schedules over days, with fakes: each run has exactly one snapshot, also if the operator stops after any write.
import { describe, expect, test } from '@jest/globals';
import type { EtcdSnapshotStatus } from '../../../../src/crd/schema/etcdsnapshot.ts';
import type { EtcdSnapshotScheduleSpec } from '../../../../src/crd/schema/etcdsnapshotschedule.ts';
import { etcdClusters, etcdOperations, etcdSnapshots, etcdSnapshotSchedules } from '../../../../src/crd/kinds.ts';
import type { Restore } from '../../../../src/crd/schema/restore.ts';
import { KubeError } from '../../../../src/errors.ts';
import { stopAtWrite } from '../../../support/loop/loop.ts';
import { snapshotSpec } from '../../../support/loop/snapshots.ts';
import { loopSpec } from '../cluster/desired/example.ts';
import {
  at,
  clusterID,
  succeededStatus,
  failedStatus,
  ScheduleTestEnv,
  ScheduleControllerHarness,
  scheduleSpec,
} from '../../../support/loop/schedules.ts';

async function begun(changes: Parameters<ScheduleTestEnv['create']>[0] = {}) {
  const env = new ScheduleTestEnv();
  await env.create(changes);
  return { env, schedules: new ScheduleControllerHarness(env) };
}

const setDestination = ({ others }: ScheduleTestEnv, destination: object | null): Promise<unknown> =>
  others.patch(etcdClusters, { ...at, name: 'shop' }, { metadata: {}, spec: Object({ backup: { destination } }) });

const readyOf = async (env: ScheduleTestEnv): Promise<string> => {
  const ready = (await env.schedule()).status?.conditions?.find(({ type }) => type === 'Ready');
  return `${ready?.status ?? ''} ${ready?.reason ?? ''}`;
};

test('a snapshot each night, the newest two stay, and the status has the times', async () => {
  const { env, schedules } = await begun({ retention: { last: 2 } });
  await env.advanceUntil(schedules, '2026-01-05T12:00:00Z');
  expect(await env.names()).toEqual(['nightly-20260104-0200', 'nightly-20260105-0200']);
  expect((await env.schedule()).status).toMatchObject({
    lastScheduleTime: '2026-01-05T02:00:00Z',
    lastSuccessfulTime: '2026-01-05T02:00:00Z',
    lastVerifiedTime: '2026-01-05T02:00:00Z',
    lastSnapshot: 'nightly-20260105-0200',
    nextScheduleTime: '2026-01-06T02:00:00Z',
  });
  expect([await readyOf(env), schedules.errors]).toEqual(['True Scheduled', []]);
  const written = (await env.schedule()).metadata?.resourceVersion;
  await schedules.pass();
  expect((await env.schedule()).metadata?.resourceVersion).toBe(written);
});

test.each<[string, (env: ScheduleTestEnv, restore: Restore) => Promise<unknown>]>([
  [
    'an EtcdOperation',
    (env, restore) =>
      env.others.create(etcdOperations, {
        metadata: { ...at, name: 'back' },
        spec: { clusterName: 'shop', type: 'Restore', clusterID, ignoreWindow: false, restore },
      }),
  ],
  [
    'a cluster that has not started',
    (env, restore) =>
      env.others.create(etcdClusters, {
        metadata: { ...at, name: 'other' },
        spec: loopSpec({ bootstrap: { restore } }),
      }),
  ],
])('a snapshot stays while %s needs its data', async (_, needs) => {
  const { env, schedules } = await begun({ retention: { last: 1 } });
  await env.advanceUntil(schedules, '2026-01-02T12:00:00Z');
  const [needed = ''] = await env.names();
  await needs(env, { source: 'Snapshot', snapshotName: needed });
  await env.advanceUntil(schedules, '2026-01-04T12:00:00Z');
  expect(await env.names()).toEqual([needed, 'nightly-20260104-0200']);
});

test('a schedule that is applied again within a minute gets an immediate snapshot of its own', async () => {
  const { env, schedules } = await begun({ immediate: true });
  await schedules.pass();
  const [first = ''] = await env.names();
  const done = { metadata: {}, status: succeededStatus };
  await env.others.patch(etcdSnapshots, { ...at, name: first }, done, 'status');
  env.others.remove(etcdSnapshotSchedules, at);
  env.now += 5_000;
  await env.others.create(etcdSnapshotSchedules, { metadata: at, spec: scheduleSpec({ immediate: true }) });
  for (let pass = 0; pass < 3; pass += 1) await schedules.pass();
  expect(await env.names()).toEqual([first, expect.any(String)]);
});

test('before the first run, the status says that no destination exists, until the cluster has one', async () => {
  const { env, schedules } = await begun();
  await setDestination(env, null);
  await schedules.pass();
  expect(await readyOf(env)).toBe('False NoDestination');
  await setDestination(env, { type: 'GCS', gcs: { bucket: 'saved' } });
  await schedules.pass();
  expect(await readyOf(env)).toBe('True Scheduled');
});

test('a failed snapshot does not block the next one, and the status has its words', async () => {
  const { env, schedules } = await begun();
  await env.advanceUntil(schedules, '2026-01-02T03:00:00Z', failedStatus);
  expect(await readyOf(env)).toBe('False SnapshotFailed');
  expect(schedules.events.at(-1)).toEqual({
    type: 'Warning',
    reason: 'SnapshotFailed',
    message: 'EtcdSnapshot nightly-20260102-0200: The store is down.',
  });
  await env.advanceUntil(schedules, '2026-01-03T03:00:00Z');
  expect([await env.names(), await readyOf(env)]).toEqual([
    ['nightly-20260102-0200', 'nightly-20260103-0200'],
    'True Scheduled',
  ]);
});

describe('a snapshot that fails again and again', () => {
  const failing: EtcdSnapshotStatus = {
    observedGeneration: 1,
    message: 'Attempt 1 failed: The store cannot be used: no such bucket.',
    lastFailure: { attempt: 1, reason: 'StoreRefused', message: 'no such bucket', time: '2026-01-01T13:00:05Z' },
    conditions: [
      {
        type: 'Ready',
        status: 'False',
        reason: 'StoreRefused',
        message: '',
        lastTransitionTime: '2026-01-01T13:00:05Z',
      },
    ],
  };
  const bucket = (name: string): Pick<EtcdSnapshotScheduleSpec, 'schedule' | 'template'> => {
    const { template } = scheduleSpec();
    return {
      schedule: '0 * * * *',
      template: { spec: { ...template.spec, destination: { type: 'S3', s3: { bucket: name, pathStyle: false } } } },
    };
  };

  test('shows in the status of its schedule, also while the next one is due', async () => {
    const { env, schedules } = await begun(bucket('typo'));
    await env.advanceUntil(schedules, '2026-01-01T13:05:00Z', failing);
    expect(await readyOf(env)).toBe('False StoreRefused');
    expect(schedules.events.at(-1)?.message).toBe(
      'EtcdSnapshot nightly-20260101-1300: Attempt 1 failed: The store cannot be used: no such bucket.',
    );
    await env.advanceUntil(schedules, '2026-01-01T14:05:00Z', failing);
    expect([await env.names(), await readyOf(env)]).toEqual([['nightly-20260101-1300'], 'False StoreRefused']);
  });

  test('gets the corrected settings when a person edits the schedule, and only then', async () => {
    const { env, schedules } = await begun(bucket('typo'));
    await env.advanceUntil(schedules, '2026-01-01T13:05:00Z', failing);
    const claim = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
    const destination = async (): Promise<unknown> => (await env.snapshots())[0]?.spec.destination;
    const spec = Object({ destination: { ...claim, s3: null } });
    await env.edit({ template: { spec } });
    await schedules.pass();
    expect(await destination()).toEqual(claim);
    const other = { ...at, name: 'nightly-20260101-1300' };
    const byHand = { destination: { volumeClaim: { claimName: 'by-hand' } } };
    await env.others.patch(etcdSnapshots, other, { metadata: {}, spec: byHand });
    await schedules.pass();
    expect(await destination()).toEqual({ type: 'VolumeClaim', volumeClaim: { claimName: 'by-hand' } });
  });
});

test('one run at a time: the next one starts late, or not at all', async () => {
  const { env, schedules } = await begun({ schedule: '0 * * * *' });
  const running = { observedGeneration: 1 };
  await env.advanceUntil(schedules, '2026-01-01T14:05:00Z', running);
  expect([await env.names(), await readyOf(env)]).toEqual([['nightly-20260101-1300'], 'True WaitingForSnapshot']);
  expect((await env.schedule()).status?.active).toEqual(['nightly-20260101-1300']);
  await env.finishSnapshots();
  await env.advanceUntil(schedules, '2026-01-01T15:15:00Z', running);
  await env.finishSnapshots();
  await env.advanceUntil(schedules, '2026-01-01T16:01:00Z');
  expect(await env.names()).toEqual(['nightly-20260101-1300', 'nightly-20260101-1400', 'nightly-20260101-1600']);
});

describe('an operator that stops', () => {
  test.each([1, 2, 3, 4, 5, 6])('after write %i leaves no run out, and none happens twice', async (n) => {
    const { env } = await begun({ retention: { last: 2 } });
    await env.advanceUntil(
      new ScheduleControllerHarness(env, stopAtWrite(n, 'after')),
      '2026-01-02T02:00:30Z',
      undefined,
    );
    await env.advanceUntil(new ScheduleControllerHarness(env), '2026-01-02T03:00:00Z');
    expect(await env.names()).toEqual(['nightly-20260102-0200']);
    expect((await env.schedule()).status?.lastScheduleTime).toBe('2026-01-02T02:00:00Z');
  });
});

test('snapshots of a deleted cluster with the same name are not snapshots of this one', async () => {
  const { env, schedules } = await begun();
  await env.advanceUntil(schedules, '2026-01-02T03:00:00Z', { ...succeededStatus, clusterID: 'earlier' });
  const { lastSnapshot, conditions } = (await env.schedule()).status ?? {};
  expect(lastSnapshot).toBeUndefined();
  expect(conditions?.[0]?.message).toMatchSnapshot();
  await env.advanceUntil(schedules, '2026-01-03T03:00:00Z', { ...succeededStatus, clusterID });
  expect((await env.schedule()).status?.lastSnapshot).toBe('nightly-20260103-0200');
});

test('a snapshot that a person creates counts as a backup, and the schedule never deletes it', async () => {
  const { env, schedules } = await begun({ retention: { last: 1 } });
  await env.advanceUntil(schedules, '2026-01-02T03:00:00Z', failedStatus);
  const byHand = { metadata: { ...at, name: 'by-hand' }, spec: snapshotSpec({ clusterName: 'shop' }) };
  await env.others.create(etcdSnapshots, byHand);
  env.now += 60_000;
  const other = { metadata: { ...at, name: 'other' }, spec: snapshotSpec({ clusterName: 'other' }) };
  await env.others.create(etcdSnapshots, other);
  await env.finishSnapshots();
  await schedules.pass();
  expect((await env.schedule()).status?.lastSnapshot).toBe('by-hand');
  await env.advanceUntil(schedules, '2026-01-04T03:00:00Z');
  expect(await env.names()).toEqual(expect.arrayContaining(['by-hand', 'nightly-20260104-0200']));
});

test('snapshots stay when their schedule is deleted', async () => {
  const { env, schedules } = await begun({ retention: { last: 1 } });
  await env.advanceUntil(schedules, '2026-01-02T03:00:00Z');
  const { metadata } = await env.schedule();
  await env.others.delete(etcdSnapshotSchedules, at, metadata?.uid ?? '');
  await env.advanceUntil(new ScheduleControllerHarness(env), '2026-01-04T03:00:00Z');
  const [snapshot, ...others] = await env.snapshots();
  expect([snapshot?.metadata?.name, snapshot?.metadata?.ownerReferences, others]).toEqual([
    'nightly-20260102-0200',
    undefined,
    [],
  ]);
});

test('the status says why Kubernetes refuses a snapshot, and the schedule continues by itself', async () => {
  const { env, schedules } = await begun();
  env.kube.forbid('create', 'EtcdSnapshot');
  env.now = Date.parse('2026-01-02T02:00:00Z');
  await schedules.pass();
  expect([await readyOf(env), schedules.errors]).toMatchObject(['False Forbidden', [{ code: 'Forbidden' }]]);
  env.kube.permit();
  await schedules.pass();
  expect([await env.names(), await readyOf(env)]).toEqual([['nightly-20260102-0200'], 'True Scheduled']);
});

test('a conflict starts another look at once', async () => {
  const { env, schedules } = await begun();
  env.kube.fail({ error: new KubeError('Conflict', 'changed'), verb: 'apply', kind: 'EtcdSnapshotSchedule' });
  await schedules.pass();
  expect([schedules.nextMs, schedules.errors]).toEqual([200, []]);
});
