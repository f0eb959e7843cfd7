// Which member a snapshot is taken of. No snapshot ever has data that clients do not get.
import { beforeEach, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { inQuorumGate } from '../../../../src/crd/labels.ts';
import { podKind } from '../../../../src/kube/objects.ts';
import { at, SnapshotTestEnv, SnapshotControllerHarness, taskOf } from '../../../support/loop/snapshots.ts';

let env: SnapshotTestEnv;

beforeEach(async () => {
  env = new SnapshotTestEnv();
  await env.createSurroundings();
  await env.createCluster();
});

/** A comparison has found these hashes. */
async function compared(hashes: readonly string[]): Promise<void> {
  const members = ['shop-a', 'shop-b', 'shop-c'].map((name, index) => ({ name, hash: hashes[index] ?? '' }));
  const plan = { kind: 'Stalled', reason: 'Corrupt', message: '', sinceTime: '2026-01-01T00:00:00Z' };
  const patch = {
    metadata: {},
    status: { plan, integrity: { comparedTime: '2026-01-01T00:00:00Z', members } },
  };
  await env.others.patch(etcdClusters, { ...at, name: 'shop' }, patch, 'status');
}

async function taken(): Promise<readonly unknown[]> {
  await new SnapshotControllerHarness(env).pass();
  return (await env.agents()).map(taskOf);
}

test('not the one that clients cannot use, for example because it has wrong data', async () => {
  const closed = { metadata: {}, status: { conditions: [{ type: inQuorumGate, status: 'False' }] } };
  await env.others.patch(podKind, { ...at, name: 'shop-b' }, closed, 'status');
  await compared(['1', '2', '1']);
  await env.create();
  expect(await taken()).toMatchObject([{ member: { name: 'shop-c' } }]);
});

test('none while nobody knows whose data is right, unless a person wants it anyway', async () => {
  await compared(['1', '2', '3']);
  await env.create();
  expect(await taken()).toEqual([]);
  expect((await env.snapshot())?.status?.conditions?.[0]).toMatchObject({ reason: 'HeldByCorrupt' });
  await env.create({ ignoreAlarms: true }, 'second');
  expect(await taken()).toMatchObject([{ snapshot: { name: 'second' } }]);
});
