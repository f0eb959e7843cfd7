// Schedules over days, with fakes: each run has exactly one snapshot, also if the operator stops after any write.
import { describe, expect, test } from '@jest/globals';
import type { EtcdSnapshotStatus } from '../../../../src/crd/schema/etcdsnapshot.ts';
import type { EtcdSnapshotScheduleSpec } from '../../../../src/crd/schema/etcdsnapshotschedule.ts';
import { etcdClusters, etcdOperations, etcdSnapshots, etcdSnapshotSchedules } from '../../../../src/crd/kinds.ts';
import type { Restore } from '../../../../src/crd/schema/restore.ts';
import { KubeError } from '../../../../src/errors.ts';
import { stopAtWrite } from '../../../support/loop/loop.ts';
import { snapshotSpec } from '../../../support/loop/snapshots.ts';
import { exampleSpec } from '../cluster/desired/example.ts';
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
  const ground = new ScheduleTestEnv();
  await ground.create(changes);
  return { ground, schedules: new ScheduleControllerHarness(ground) };
}

function addDestination({ others }: ScheduleTestEnv): Promise<unknown> {
  const backup = { destination: { type: 'VolumeClaim', volumeClaim: { claimName: 'saved' } } } as const;
  return others.patch(etcdClusters, { ...at, name: 'shop' }, { metadata: {}, spec: { backup } });
}

const readyOf = async (ground: ScheduleTestEnv): Promise<string> => {
  const ready = (await ground.schedule()).status?.conditions?.find(({ type }) => type === 'Ready');
  return `${ready?.status ?? ''} ${ready?.reason ?? ''}`;
};

test('a snapshot each night, the newest two stay, and the status has the times', async () => {
  const { ground, schedules } = await begun({ retention: { last: 2 } });
  await ground.advanceUntil(schedules, '2026-01-05T12:00:00Z');
  expect(await ground.names()).toEqual(['nightly-20260104-0200', 'nightly-20260105-0200']);
  expect((await ground.schedule()).status).toMatchObject({
    lastScheduleTime: '2026-01-05T02:00:00Z',
    lastSuccessfulTime: '2026-01-05T02:00:00Z',
    lastVerifiedTime: '2026-01-05T02:00:00Z',
    lastSnapshot: 'nightly-20260105-0200',
    nextScheduleTime: '2026-01-06T02:00:00Z',
  });
  expect([await readyOf(ground), schedules.errors]).toEqual(['True Scheduled', []]);
  const written = (await ground.schedule()).metadata?.resourceVersion;
  await schedules.pass();
  expect((await ground.schedule()).metadata?.resourceVersion).toBe(written);
});

test.each<[string, (ground: ScheduleTestEnv, restore: Restore) => Promise<unknown>]>([
  [
    'an EtcdOperation',
    (ground, restore) =>
      ground.others.create(etcdOperations, {
        metadata: { ...at, name: 'back' },
        spec: { clusterName: 'shop', type: 'Restore', clusterID, ignoreWindow: false, restore },
      }),
  ],
  [
    'a cluster that has not started',
    (ground, restore) =>
      ground.others.create(etcdClusters, {
        metadata: { ...at, name: 'other' },
        spec: exampleSpec({ bootstrap: { restore } }),
      }),
  ],
])('a snapshot stays while %s needs its data', async (_, needs) => {
  const { ground, schedules } = await begun({ retention: { last: 1 } });
  await ground.advanceUntil(schedules, '2026-01-02T12:00:00Z');
  const [needed = ''] = await ground.names();
  await needs(ground, { source: 'Snapshot', snapshotName: needed });
  await ground.advanceUntil(schedules, '2026-01-04T12:00:00Z');
  expect(await ground.names()).toEqual([needed, 'nightly-20260104-0200']);
});

test('a schedule that is applied again within a minute gets an immediate snapshot of its own', async () => {
  const { ground, schedules } = await begun({ immediate: true });
  await schedules.pass();
  const [first = ''] = await ground.names();
  const done = { metadata: {}, status: succeededStatus };
  await ground.others.patch(etcdSnapshots, { ...at, name: first }, done, 'status');
  ground.others.remove(etcdSnapshotSchedules, at);
  ground.now += 5_000;
  await ground.others.create(etcdSnapshotSchedules, { metadata: at, spec: scheduleSpec({ immediate: true }) });
  for (let pass = 0; pass < 3; pass += 1) await schedules.pass();
  expect(await ground.names()).toEqual([first, expect.any(String)]);
});

test('before the first run, the status says that no destination exists, until the cluster has one', async () => {
  const { ground, schedules } = await begun();
  const message = async () => {
    await schedules.pass();
    return (await ground.schedule()).status?.conditions?.find(({ type }) => type === 'Ready')?.message;
  };
  expect(await message()).toContain('template.spec.destination');
  await addDestination(ground);
  expect(await message()).not.toContain('destination');
});

test('a failed snapshot does not block the next one, and the status has its words', async () => {
  const { ground, schedules } = await begun();
  await ground.advanceUntil(schedules, '2026-01-02T03:00:00Z', failedStatus);
  expect(await readyOf(ground)).toBe('False SnapshotFailed');
  expect(schedules.events.at(-1)).toEqual({
    type: 'Warning',
    reason: 'SnapshotFailed',
    message: 'EtcdSnapshot nightly-20260102-0200: The store is down.',
  });
  await ground.advanceUntil(schedules, '2026-01-03T03:00:00Z');
  expect([await ground.names(), await readyOf(ground)]).toEqual([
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
    const { ground, schedules } = await begun(bucket('typo'));
    await ground.advanceUntil(schedules, '2026-01-01T13:05:00Z', failing);
    expect(await readyOf(ground)).toBe('False StoreRefused');
    expect(schedules.events.at(-1)?.message).toBe(
      'EtcdSnapshot nightly-20260101-1300: Attempt 1 failed: The store cannot be used: no such bucket.',
    );
    await ground.advanceUntil(schedules, '2026-01-01T14:05:00Z', failing);
    expect([await ground.names(), await readyOf(ground)]).toEqual([['nightly-20260101-1300'], 'False StoreRefused']);
  });

  test('gets the corrected settings when a person edits the schedule, and only then', async () => {
    const { ground, schedules } = await begun(bucket('typo'));
    await ground.advanceUntil(schedules, '2026-01-01T13:05:00Z', failing);
    const claim = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
    const destination = async (): Promise<unknown> => (await ground.snapshots())[0]?.spec.destination;
    const spec = Object({ destination: { ...claim, s3: null } });
    await ground.edit({ template: { spec } });
    await schedules.pass();
    expect(await destination()).toEqual(claim);
    const other = { ...at, name: 'nightly-20260101-1300' };
    const byHand = { destination: { volumeClaim: { claimName: 'by-hand' } } };
    await ground.others.patch(etcdSnapshots, other, { metadata: {}, spec: byHand });
    await schedules.pass();
    expect(await destination()).toEqual({ type: 'VolumeClaim', volumeClaim: { claimName: 'by-hand' } });
  });
});

test('one run at a time: the next one starts late, or not at all', async () => {
  const { ground, schedules } = await begun({ schedule: '0 * * * *' });
  const running = { observedGeneration: 1 };
  await ground.advanceUntil(schedules, '2026-01-01T14:05:00Z', running);
  expect([await ground.names(), await readyOf(ground)]).toEqual([['nightly-20260101-1300'], 'True WaitingForSnapshot']);
  expect((await ground.schedule()).status?.active).toEqual(['nightly-20260101-1300']);
  await ground.finishSnapshots();
  await ground.advanceUntil(schedules, '2026-01-01T15:15:00Z', running);
  await ground.finishSnapshots();
  await ground.advanceUntil(schedules, '2026-01-01T16:01:00Z');
  expect(await ground.names()).toEqual(['nightly-20260101-1300', 'nightly-20260101-1400', 'nightly-20260101-1600']);
});

describe('an operator that stops', () => {
  test.each([1, 2, 3, 4, 5, 6])('after write %i leaves no run out, and none happens twice', async (n) => {
    const { ground } = await begun({ retention: { last: 2 } });
    await ground.advanceUntil(
      new ScheduleControllerHarness(ground, stopAtWrite(n, 'after')),
      '2026-01-02T02:00:30Z',
      undefined,
    );
    await ground.advanceUntil(new ScheduleControllerHarness(ground), '2026-01-02T03:00:00Z');
    expect(await ground.names()).toEqual(['nightly-20260102-0200']);
    expect((await ground.schedule()).status?.lastScheduleTime).toBe('2026-01-02T02:00:00Z');
  });
});

test('snapshots of a deleted cluster with the same name are not snapshots of this one', async () => {
  const { ground, schedules } = await begun();
  await addDestination(ground);
  await ground.advanceUntil(schedules, '2026-01-02T03:00:00Z', { ...succeededStatus, clusterID: 'earlier' });
  const { lastSnapshot, conditions } = (await ground.schedule()).status ?? {};
  expect(lastSnapshot).toBeUndefined();
  expect(conditions?.[0]?.message).toMatchSnapshot();
  await ground.advanceUntil(schedules, '2026-01-03T03:00:00Z', { ...succeededStatus, clusterID });
  expect((await ground.schedule()).status?.lastSnapshot).toBe('nightly-20260103-0200');
});

test('a snapshot that a person creates counts as a backup, and the schedule never deletes it', async () => {
  const { ground, schedules } = await begun({ retention: { last: 1 } });
  await ground.advanceUntil(schedules, '2026-01-02T03:00:00Z', failedStatus);
  const byHand = { metadata: { ...at, name: 'by-hand' }, spec: snapshotSpec({ clusterName: 'shop' }) };
  await ground.others.create(etcdSnapshots, byHand);
  ground.now += 60_000;
  const other = { metadata: { ...at, name: 'other' }, spec: snapshotSpec({ clusterName: 'other' }) };
  await ground.others.create(etcdSnapshots, other);
  await ground.finishSnapshots();
  await schedules.pass();
  expect((await ground.schedule()).status?.lastSnapshot).toBe('by-hand');
  await ground.advanceUntil(schedules, '2026-01-04T03:00:00Z');
  expect(await ground.names()).toEqual(expect.arrayContaining(['by-hand', 'nightly-20260104-0200']));
});

test('snapshots stay when their schedule is deleted', async () => {
  const { ground, schedules } = await begun({ retention: { last: 1 } });
  await ground.advanceUntil(schedules, '2026-01-02T03:00:00Z');
  const { metadata } = await ground.schedule();
  await ground.others.delete(etcdSnapshotSchedules, at, metadata?.uid ?? '');
  await ground.advanceUntil(new ScheduleControllerHarness(ground), '2026-01-04T03:00:00Z');
  const [snapshot, ...others] = await ground.snapshots();
  expect([snapshot?.metadata?.name, snapshot?.metadata?.ownerReferences, others]).toEqual([
    'nightly-20260102-0200',
    undefined,
    [],
  ]);
});

test('the status says why Kubernetes refuses a snapshot, and the schedule continues by itself', async () => {
  const { ground, schedules } = await begun();
  ground.kube.forbid('create', 'EtcdSnapshot');
  ground.now = Date.parse('2026-01-02T02:00:00Z');
  await schedules.pass();
  expect([await readyOf(ground), schedules.errors]).toMatchObject(['False Forbidden', [{ code: 'Forbidden' }]]);
  ground.kube.permit();
  await schedules.pass();
  expect([await ground.names(), await readyOf(ground)]).toEqual([['nightly-20260102-0200'], 'True Scheduled']);
});

test('a conflict starts another look at once', async () => {
  const { ground, schedules } = await begun();
  ground.kube.fail({ error: new KubeError('Conflict', 'changed'), verb: 'apply', kind: 'EtcdSnapshotSchedule' });
  await schedules.pass();
  expect([schedules.nextMs, schedules.errors]).toEqual([200, []]);
});
