// The other controllers leave a copy alone until it has taken over.
import { expect, test } from '@jest/globals';
import { planOperation } from '../../../../../../src/controllers/operation/plan.ts';
import { planSchedule } from '../../../../../../src/controllers/schedule/plan.ts';
import { clusterOutageOf } from '../../../../../../src/controllers/user/refusals.ts';
import type { EtcdCluster } from '../../../../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters, etcdSnapshots } from '../../../../../../src/crd/kinds.ts';
import { followingStandby, standbySpec } from '../../../../../support/loop/standbys.ts';
import { historyJustEnabled } from '../../../../../support/loop/history.ts';
import { at } from '../../../../../support/loop/loop.ts';
import { restartSpec } from '../../../../../support/loop/operations.ts';
import { scheduleSpec } from '../../../../../support/loop/schedules.ts';
import { SnapshotTestEnv, SnapshotControllerHarness } from '../../../../../support/loop/snapshots.ts';

const { env: fed } = await followingStandby({ size: 1 });
const copy = await fed.cluster();
const { clusterID = '' } = copy.status ?? {};
const takenOver: EtcdCluster = {
  ...copy,
  status: { observedGeneration: 1, ...copy.status, standby: { phase: 'TakenOver' } },
};
const metadata = { ...at, creationTimestamp: '2025-12-30T00:00:00Z' };

test.each([
  'CheckIntegrity',
  'Defragment',
  'MoveLeader',
  'RecoverQuorum',
  'ReplaceMember',
  'Restart',
  'Restore',
  'RestoreKeys',
  'RotateCertificates',
] as const)('the operation %s is refused', (type) => {
  const operation = {
    metadata: { ...at, creationTimestamp: copy.metadata?.creationTimestamp ?? '' },
    spec: restartSpec({ type, clusterID }),
  };
  const planFor = (cluster: EtcdCluster) => planOperation({ now: fed.now, pods: {}, operation, cluster });
  expect(planFor(copy)).toMatchObject({ kind: 'refused', reason: 'Standby' });
  expect(planFor(takenOver)).not.toMatchObject({ reason: 'Standby' });
});

test('a schedule takes no snapshot', () => {
  const seen = {
    now: fed.now,
    schedule: { metadata, spec: scheduleSpec({ immediate: true }) },
    snapshots: [],
    others: [],
  };
  expect(planSchedule({ ...seen, cluster: copy })).toEqual({
    state: 'ready',
    reason: 'Following',
    message: expect.any(String),
  });
  expect(planSchedule({ ...seen, cluster: takenOver }).step?.kind).toBe('create');
});

test('an EtcdSnapshot waits', async () => {
  const env = new SnapshotTestEnv();
  await env.createSurroundings();
  await env.createCluster();
  const patch = { metadata: {}, spec: { standby: standbySpec } };
  await env.others.patch(etcdClusters, at, patch);
  await env.create();
  const snapshots = new SnapshotControllerHarness(env);
  for (let pass = 0; pass < 3; pass += 1) await snapshots.pass();
  expect([await env.agents(), (await env.snapshot())?.status?.message]).toEqual([
    [],
    expect.stringContaining('spec.standby'),
  ]);
});

test('the history begins after the takeover', async () => {
  const { env, histories } = await historyJustEnabled();
  await env.edit({ standby: standbySpec });
  for (let pass = 0; pass < 3; pass += 1) await histories.pass();
  const { items: bases } = await env.others.list(etcdSnapshots, {});
  expect([await env.recorders(), bases, await env.verdict()]).toEqual([[], [], 'False Standby']);
  await env.patchClusterStatus({ standby: { phase: 'TakenOver' } });
  await histories.pass();
  expect(await env.recorders()).toHaveLength(1);
});

test('an EtcdUser waits', () => {
  expect(clusterOutageOf(copy)).toMatchObject({ state: 'deferred', message: expect.stringContaining('takeover') });
});
