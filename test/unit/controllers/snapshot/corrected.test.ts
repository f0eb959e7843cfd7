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
): Promise<{ ground: SnapshotTestEnv; operator: SnapshotControllerHarness }> {
  const ground = new SnapshotTestEnv();
  const operator = new SnapshotControllerHarness(ground);
  await ground.createSurroundings();
  await ground.createCluster();
  await ground.create();
  await operator.pass();
  for (const pauseMs of pausesMs) {
    await ground.agentsAnswer(failedAnswer('StoreRefused'));
    await operator.pass();
    await ground.setAgentStatus({});
    ground.now += pauseMs;
    await operator.pass();
  }
  return { ground, operator };
}

test('an edit ends the pause, also if it changes what a deletion does', async () => {
  const { ground, operator } = await refused(1_000);
  await ground.others.patch(etcdSnapshots, at, { spec: { destination, deletionPolicy: 'Delete' } });
  // The first pass sets the finalizer.
  await operator.pass();
  await operator.pass();
  expect((await ground.agents()).map(taskOf)).toMatchObject([{ destination }]);
});

test('another destination of the cluster ends the pause within 30 s', async () => {
  const { ground, operator } = await refused(10_000, 20_000, 0);
  expect([await ground.agents(), operator.nextMs]).toEqual([[], 30_000]);
  await ground.others.patch(etcdClusters, { ...at, name: 'shop' }, { spec: { backup: { destination } } });
  await operator.pass();
  expect((await ground.agents()).map(taskOf)).toMatchObject([{ destination }]);
});
