// Somebody corrects the destination while the snapshot waits for its next attempt.
import { expect, test } from '@jest/globals';
import { etcdClusters, etcdSnapshots } from '../../../../src/crd/kinds.ts';
import {
  at,
  failedAnswer,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  taskOf,
} from '../../../support/loop/snapshots.ts';

const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'elsewhere' } } as const;

/** The store refuses one attempt after another. These pauses follow. */
async function refused(
  ...pausesMs: readonly number[]
): Promise<{ env: SnapshotTestEnv; operator: SnapshotControllerHarness }> {
  const env = new SnapshotTestEnv();
  const operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await env.createCluster();
  await env.create();
  await operator.pass();
  for (const pauseMs of pausesMs) {
    await env.agentsAnswer(failedAnswer('StoreRefused'));
    await operator.pass();
    await env.setAgentStatus({});
    env.now += pauseMs;
    await operator.pass();
  }
  return { env, operator };
}

test('an edit ends the pause, also if it changes what a deletion does', async () => {
  const { env, operator } = await refused(1_000);
  await env.others.patch(etcdSnapshots, at, { spec: { destination, deletionPolicy: 'Delete' } });
  // The first pass sets the finalizer.
  await operator.pass();
  await operator.pass();
  expect((await env.agents()).map(taskOf)).toMatchObject([{ destination }]);
});

test('another destination of the cluster ends the pause within 30 s', async () => {
  const { env, operator } = await refused(10_000, 20_000, 0);
  expect([await env.agents(), operator.nextMs]).toEqual([[], 30_000]);
  await env.others.patch(etcdClusters, { ...at, name: 'shop' }, { spec: { backup: { destination } } });
  await operator.pass();
  expect((await env.agents()).map(taskOf)).toMatchObject([{ destination }]);
});
