// A restore that is applied together with its snapshot waits for it. It is Stalled only when a person must act.
import { describe, expect, test } from '@jest/globals';
import type { EtcdSnapshotStatus } from '../../../../../../src/crd/schema/etcdsnapshot.ts';
import { etcdClusters, etcdSnapshots, etcdSnapshotSchedules } from '../../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../../src/crd/labels.ts';
import type { Restore } from '../../../../../../src/crd/schema/restore.ts';
import type { Condition } from '../../../../../../src/crd/schema/status.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { foundSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { createSettled } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod } from '../../../../../support/loop/restored.ts';
import { scheduleSpec } from '../../../../../support/loop/schedules.ts';
import { snapshotSpec } from '../../../../../support/loop/snapshots.ts';
import { lintMessages } from '../../../../../support/wording.ts';
import { loopSpec } from '../../desired/example.ts';

const byName: Restore = { source: 'Snapshot', snapshotName: 'first' };
const bySchedule: Restore = { source: 'Schedule', scheduleName: 'nightly' };
const time = '2026-01-01T00:00:00Z';
const is = (type: string, status: 'True' | 'False', reason: string): Condition => ({
  type,
  status,
  reason,
  message: '',
  lastTransitionTime: time,
});

type Status = Partial<EtcdSnapshotStatus>;
const taking: Status = { conditions: [is('Ready', 'False', 'TakingSnapshot')] };
const retrying = (reason: string): Status => ({ ...taking, lastFailure: { attempt: 1, reason, message: 'No.', time } });
const { manifest = '' } = foundSnapshot.location;
const complete: Status = { result: 'Succeeded', location: { ...foundSnapshot.location, manifest } };

async function createSnapshot(env: TestEnv, status: Status, clusterName = 'old'): Promise<void> {
  const metadata = { ...at, name: 'first', labels: { [labels.schedule]: 'nightly' } };
  await env.others.create(etcdSnapshots, { metadata, spec: snapshotSpec({ clusterName }) });
  await report(env, status);
}

const report = (env: TestEnv, status: Status) => {
  const patch = { metadata: {}, status };
  return env.others.patch(etcdSnapshots, { ...at, name: 'first' }, patch, 'status');
};

async function createSchedule(env: TestEnv, reason: string, clusterName: string): Promise<void> {
  const metadata = { ...at, name: 'nightly' };
  await env.others.create(etcdSnapshotSchedules, { metadata, spec: scheduleSpec({ clusterName }) });
  const patch = { metadata: {}, status: { conditions: [is('Ready', 'True', reason)] } };
  await env.others.patch(etcdSnapshotSchedules, metadata, patch, 'status');
}

const isStalled = (conditions: readonly Condition[] = []): boolean =>
  conditions.some(({ type, status }) => type === 'Stalled' && status === 'True');

/** The kind and the reason of the plan, these minutes later. */
async function planAfter(env: TestEnv, controller: { readonly pass: () => Promise<void> }, minutes: number) {
  env.now += minutes * 60_000;
  for (let pass = 0; pass < 6; pass += 1) await controller.pass();
  const { plan, conditions } = (await env.cluster()).status ?? {};
  expect([isStalled(conditions), lintMessages(plan)]).toEqual([plan?.kind === 'Stalled', []]);
  return `${plan?.kind ?? ''} ${plan?.reason ?? ''}`;
}

describe('a new cluster', () => {
  async function created(restore: Restore): Promise<TestEnv> {
    const env = new TestEnv();
    await addOperatorPod(env);
    await env.others.create(etcdClusters, {
      metadata: { ...at },
      spec: loopSpec({ size: 1, bootstrap: { restore } }),
    });
    return env;
  }

  test.each([byName, bySchedule])('waits for a $source that comes later, and starts with it', async (restore) => {
    const env = await created(restore);
    const operator = new TestOperator(env);
    expect(await planAfter(env, operator, 4)).toBe('Wait SnapshotNotFound');
    await createSnapshot(env, taking);
    expect(await planAfter(env, operator, 30)).toBe('Wait WaitingForSource');
    expect((await env.others.list(claimKind, {})).items).toEqual([]);
    await report(env, complete);
    await untilSettled(env, operator);
    expect((await env.cluster()).status?.bootstrap?.restoredSnapshot).toBe(manifest);
  });

  test.each<[string, Status | undefined, string, string?]>([
    ['never comes', undefined, 'Stalled SnapshotNotFound'],
    ['has no status yet', {}, 'Wait WaitingForSource'],
    ['waits for its own cluster', { conditions: [is('Ready', 'False', 'ClusterNotFound')] }, 'Wait WaitingForSource'],
    ['waits for a store that is down', retrying('StoreUnreachable'), 'Wait WaitingForSource'],
    ['is refused by its store', retrying('StoreRefused'), 'Stalled RestoreFailed'],
    ['has failed', { result: 'Failed', message: 'No.' }, 'Stalled RestoreFailed'],
    ['is to be taken of this very cluster', taking, 'Stalled RestoreFailed', at.name],
  ])('whose snapshot %s', async (_, status, says, clusterName = 'old') => {
    const env = await created(byName);
    if (status !== undefined) await createSnapshot(env, status, clusterName);
    expect(await planAfter(env, new TestOperator(env), 6)).toBe(says);
  });

  test('waits until the newest snapshot of its schedule has found its data again', async () => {
    const env = await created(bySchedule);
    const older = { ...at, name: 'earlier', labels: { [labels.schedule]: 'nightly' } };
    await env.others.create(etcdSnapshots, { metadata: older, spec: snapshotSpec() });
    const patch = { metadata: {}, status: complete };
    await env.others.patch(etcdSnapshots, older, patch, 'status');
    const conditions = [is('Ready', 'False', 'FindingSnapshot'), is('Complete', 'False', 'CameBack')];
    await createSnapshot(env, { conditions }, at.name);
    const operator = new TestOperator(env);
    expect(await planAfter(env, operator, 6)).toBe('Wait WaitingForSource');
    await report(env, { result: 'Failed' });
    await untilSettled(env, operator);
  });

  /** A run of the schedule with data from this time, whose EtcdSnapshot is created now. */
  async function createRun(env: TestEnv, name: string, startTime: string): Promise<void> {
    const metadata = { ...at, name, labels: { [labels.schedule]: 'nightly' } };
    await env.others.create(etcdSnapshots, { metadata, spec: snapshotSpec() });
    const location = { ...foundSnapshot.location, manifest: name };
    const patch = { metadata: {}, status: { ...complete, location, startTime, completionTime: startTime } };
    await env.others.patch(etcdSnapshots, metadata, patch, 'status');
  }

  test('waits while a tool brings the snapshots of its schedule back, the oldest first', async () => {
    const env = await created(bySchedule);
    const operator = new TestOperator(env);
    for (const day of ['28', '29', '30']) {
      await createRun(env, `nightly-202512${day}-0200`, `2025-12-${day}T02:00:00Z`);
      expect(await planAfter(env, operator, 0.9)).toBe('Wait WaitingForSource');
    }
    const restoring = async () => JSON.stringify((await env.others.list(podKind, { namespace: at.namespace })).items);
    await reconcileUntil(env, operator, async () => (await restoring()).includes('nightly-'));
    expect(await restoring()).toContain('nightly-20251230-0200');
  });

  test('does not wait after a snapshot that its schedule has just taken', async () => {
    const env = await created(bySchedule);
    await createRun(env, 'nightly-20260101-0000', time);
    await planAfter(env, new TestOperator(env), 0);
    expect((await env.others.list(claimKind, {})).items).toHaveLength(1);
  });

  test.each([
    ['Scheduled', 'Wait WaitingForSource'],
    ['Suspended', 'Stalled SnapshotNotFound'],
  ])('whose schedule is %s, and has no snapshot yet', async (reason, says) => {
    const env = await created(bySchedule);
    await createSchedule(env, reason, 'old');
    expect(await planAfter(env, new TestOperator(env), 60)).toBe(says);
  });
});

describe('a restore in place', () => {
  async function asked(restore = byName) {
    const env = new TestEnv();
    await addOperatorPod(env);
    await createSettled(env, { size: 1 });
    env.now += 3_600_000;
    const clusterID = (await env.cluster()).status?.clusterID ?? '';
    await createOperation(env, 'back', { type: 'Restore', clusterID, restore });
    const all = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    const after = async (minutes: number) => [
      await planAfter(env, all, minutes),
      isStalled((await operationOf(env, 'back'))?.status?.conditions),
    ];
    return { env, all, after };
  }

  test('waits for a snapshot that comes later', async () => {
    const { env, all, after } = await asked();
    expect(await after(4)).toEqual(['Wait SnapshotNotFound', false]);
    await createSnapshot(env, taking, at.name);
    expect(await after(30)).toEqual(['Wait WaitingForSource', false]);
    await report(env, complete);
    await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'back'));
  });

  test('needs a person if it would go back to a later run of its own schedule', async () => {
    const { env, after } = await asked(bySchedule);
    await createSchedule(env, 'Scheduled', at.name);
    expect(await after(6)).toEqual(['Stalled SnapshotNotFound', true]);
  });

  test('needs a person if the snapshot never comes', async () => {
    const { after } = await asked();
    expect(await after(6)).toEqual(['Stalled SnapshotNotFound', true]);
  });
});
