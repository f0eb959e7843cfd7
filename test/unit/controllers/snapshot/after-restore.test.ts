// The first snapshot after a restore that has skipped no revisions. Through the whole loop.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { at, manifest, SnapshotControllerHarness, SnapshotTestEnv } from '../../../support/loop/snapshots.ts';

test.each([
  ['beef', false],
  ['f00d', true],
])('after a restore has replaced beef, a snapshot advises to go back to %s: %s', async (earlierClusterID, advises) => {
  const env = new SnapshotTestEnv();
  await env.createSurroundings();
  await env.createCluster();
  const restored = { metadata: {}, status: { recoveries: [{ clusterID: 'beef', time: '2025-12-31T00:00:00Z' }] } };
  await env.others.patch(etcdClusters, { ...at, name: 'shop' }, restored, 'status');
  await env.create();
  const controller = new SnapshotControllerHarness(env);
  for (let pass = 0; pass < 6; pass += 1) {
    await controller.pass();
    await env.agentsAnswer({ ok: true, manifest, manifestName: 'prod/shop/x.json', earlierClusterID });
  }
  const { result, message } = (await env.snapshot())?.status ?? {};
  expect([result, message?.includes('--in-place')]).toEqual(['Succeeded', advises]);
});
