// What the status of a snapshot keeps while the operator goes on.
import { beforeEach, expect, test } from '@jest/globals';
import { etcdSnapshots } from '../../../../src/crd/kinds.ts';
import {
  at,
  createDestinationClaim,
  failedAnswer,
  manifest,
  runningPodStatus,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  storedAnswer,
} from '../../../support/loop/snapshots.ts';

let env: SnapshotTestEnv;
let operator: SnapshotControllerHarness;

const status = async () => (await env.snapshot())?.status;

async function passes(count: number, ms = 0): Promise<void> {
  env.now += ms;
  for (let left = count; left > 0; left -= 1) {
    await operator.pass();
    await env.setAgentStatus(runningPodStatus);
  }
}

/** The first attempt has failed. */
beforeEach(async () => {
  env = new SnapshotTestEnv();
  operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await createDestinationClaim(env);
  await env.createCluster();
  await env.create({ deletionPolicy: 'Delete' });
  await passes(2);
  await env.agentsAnswer(failedAnswer('StoreRefused', 'Access Denied.'));
  await passes(1);
});

test('the last error stays in the message during the next attempt, until one succeeds', async () => {
  await passes(2, 10_000);
  expect(await status()).toMatchObject({ progressPercent: 0, message: expect.stringContaining('Access Denied.') });
  await env.agentsAnswer(storedAnswer);
  await operator.pass();
  expect(await status()).toMatchObject({ result: 'Succeeded', message: expect.not.stringContaining('Denied') });
});

test.each([
  ['right', '2026-01-01T00:00:20Z', '2026-01-01T00:00:20Z'],
  ['behind', '2025-12-01T00:00:20Z', '2026-01-01T00:00:30Z'],
  ['ahead', '2026-02-01T00:00:20Z', '2026-01-01T00:00:30Z'],
])('a snapshot is complete between its start and now, if the clock of its agent is %s', async (_, given, expected) => {
  await passes(2, 30_000);
  await env.agentsAnswer({ ok: true, manifest: { ...manifest, completionTime: given }, manifestName: 'x.json' });
  await operator.pass();
  expect(await status()).toMatchObject({ result: 'Succeeded', completionTime: expected });
});

test('an error from before an edit is not in the message', async () => {
  env.now += 1_000;
  await env.others.patch(etcdSnapshots, at, { spec: { compression: 'None' } });
  await passes(2);
  expect(await status()).toMatchObject({ progressPercent: 0, message: expect.not.stringContaining('Denied') });
});

test('a failed snapshot stays Failed while it is being deleted', async () => {
  await passes(1, 3_600_000);
  const { completionTime } = (await status()) ?? {};
  env.others.deleteBy(etcdSnapshots, at, 'Background');
  await passes(2, 1_000);
  const { conditions = [], ...rest } = (await status()) ?? {};
  expect([conditions[0]?.reason, rest]).toMatchObject(['DeletingSnapshot', { result: 'Failed', completionTime }]);
});

test('a snapshot without its cluster is Stalled only when the cluster does not follow', async () => {
  await env.create({ clusterName: 'later' }, 'early');
  const stalled = async () => (await env.snapshot('early'))?.status?.conditions?.find(({ type }) => type === 'Stalled');
  await passes(1);
  expect(await stalled()).toMatchObject({ status: 'False' });
  await passes(1, 300_000);
  expect(await stalled()).toMatchObject({ status: 'True', reason: 'ClusterNotFound' });
});
