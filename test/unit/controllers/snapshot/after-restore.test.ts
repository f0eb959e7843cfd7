// The first snapshot after a restore that has skipped no revisions. Through the whole loop.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { bootstrapStatus } from '../../../support/builders/observed.ts';
import { at, manifest, SnapshotControllerHarness, SnapshotTestEnv } from '../../../support/loop/snapshots.ts';

test.each([
  ['a restore in place', false, { recoveries: [{ clusterID: 'beef', time: '2025-12-31T00:00:00Z' }] }],
  ['a start from a backup', false, { bootstrap: { ...bootstrapStatus, restore: { source: 'Location' } } }],
  ['an empty start', true, { bootstrap: bootstrapStatus }],
])('after %s, a snapshot advises to restore the earlier cluster: %s', async (_, advises, status) => {
  const env = new SnapshotTestEnv();
  await env.createSurroundings();
  await env.createCluster();
  const patch = { metadata: {}, status };
  await env.others.patch(etcdClusters, { ...at, name: 'shop' }, patch, 'status');
  await env.create();
  const controller = new SnapshotControllerHarness(env);
  for (let pass = 0; pass < 6; pass += 1) {
    await controller.pass();
    await env.agentsAnswer({ ok: true, manifest, manifestName: 'prod/shop/x.json', earlierClusterID: 'beef' });
  }
  const { result, message } = (await env.snapshot())?.status ?? {};
  expect([result, message?.includes('--in-place')]).toEqual(['Succeeded', advises]);
});
