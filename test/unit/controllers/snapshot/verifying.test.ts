// A snapshot with `verify: Restore` is complete only after a restore had the same data as the cluster.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { etcdClusters, etcdSnapshots } from '../../../../src/crd/kinds.ts';
import { stopAtWrite } from '../../../support/loop/loop.ts';
import {
  at,
  createDestinationClaim,
  destination,
  terminatedContainer,
  manifest,
  failedAnswer,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  storedAnswer,
  taskOf,
} from '../../../support/loop/snapshots.ts';

let env: SnapshotTestEnv;
let operator: SnapshotControllerHarness;

beforeEach(async () => {
  env = new SnapshotTestEnv();
  operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await createDestinationClaim(env);
  await env.createCluster();
});

const status = async () => (await env.snapshot())?.status;
const conditions = async () => (await status())?.conditions?.map(({ type, status: is }) => `${type} ${is}`).join(', ');

/** Until the Pod that restores has started. */
async function beginProof(): Promise<void> {
  await operator.pass();
  await env.agentsAnswer(storedAnswer);
  await operator.pass();
  await env.setAgentStatus({});
  await operator.pass();
}

const different = failedAnswer('VerificationFailed', 'The restored data has the hash 1 instead of 12.');

describe('a stored snapshot', () => {
  beforeEach(async () => {
    await env.create({ verify: 'Restore' });
    await beginProof();
  });

  test('is restored in a Pod of its own, with the etcd of the cluster', async () => {
    const [pod] = await env.agents();
    const { initContainers = [], containers = [], volumes } = pod?.spec ?? {};
    expect(
      [...initContainers, ...containers].map(({ name, image, command }) => [name, image, command?.at(-1)]),
    ).toEqual([
      ['fetch', 'example.com/etcd-operator:1', 'agent.js'],
      ['restore', 'example.com/etcd:v3.6.16', '/usr/local/bin/etcdutl'],
      ['agent', 'example.com/etcd-operator:1', 'agent.js'],
      ['etcd', 'example.com/etcd:v3.6.16', '/usr/local/bin/etcd'],
    ]);
    expect(volumes?.at(-1)?.ephemeral?.volumeClaimTemplate?.spec).toMatchObject({
      resources: { requests: { storage: '8Gi' } },
    });
    expect(taskOf(pod)).toMatchObject({ kind: 'Compare', destination, manifest: 'prod/shop/x.json' });
  });

  test('is compared by an agent that can read the downloaded file', async () => {
    const [pod] = await env.agents();
    const { path } = Object(taskOf(pod));
    expect(pod?.spec?.containers[0]?.volumeMounts?.filter(({ mountPath }) => path.startsWith(mountPath))).toHaveLength(
      1,
    );
  });

  test('is not complete before that', async () => {
    expect(await conditions()).toBe('Ready False, Reconciling True, Stalled False, Complete False');
    expect([(await status())?.result, (await status())?.revision]).toEqual([undefined, '4711']);
  });

  test('is complete if the data is the same', async () => {
    await env.agentsAnswer({ ok: true });
    await operator.pass();
    expect(await status()).toMatchObject({ result: 'Succeeded', verified: 'Restore', revision: '4711', hash: '12' });
    expect(await conditions()).toBe('Ready True, Reconciling False, Stalled False, Complete True');
    await env.setAgentStatus({});
    expect(await env.agents()).toEqual([]);
  });

  test('has failed for good if the data is different, and an edit takes another one', async () => {
    await env.agentsAnswer(different);
    await operator.pass();
    expect(await status()).toMatchObject({ result: 'Failed', location: { manifest: 'prod/shop/x.json' } });
    expect(await conditions()).toBe('Ready False, Reconciling False, Stalled True, Complete False');
    expect(operator.events.at(-1)).toMatchObject({ type: 'Warning', reason: 'VerificationFailed' });
    env.now += 1_000_000;
    await env.setAgentStatus({});
    await operator.pass();
    expect(await env.agents()).toEqual([]);
    await env.others.patch(etcdSnapshots, at, { spec: { timeout: '2h' } });
    await operator.pass();
    expect((await env.agents()).map(taskOf)).toMatchObject([{ kind: 'Snapshot' }]);
  });

  test('can take longer than a Pod is allowed to take for its start', async () => {
    const done = { ...terminatedContainer({ exitCode: 0 }), name: 'fetch' };
    const next = { ...done, name: 'restore', state: { waiting: { reason: 'PodInitializing' } } };
    await env.setAgentStatus({ phase: 'Pending', initContainerStatuses: [done, next] });
    env.now += 600_000;
    await operator.pass();
    expect([(await status())?.lastFailure, (await env.agents()).length]).toEqual([undefined, 1]);
  });

  test.each([
    'waiting for ephemeral volume controller to create the persistentvolumeclaim "first-data"',
    'pod has unbound immediate PersistentVolumeClaims',
  ])('reports a problem only after five minutes of: %s', async (cause) => {
    const message = `0/3 nodes are available: ${cause}.`;
    await env.setAgentStatus({ phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', message }] });
    await operator.pass();
    expect((await status())?.conditions?.[0]?.reason).toBe('VerifyingSnapshot');
    env.now += 300_000;
    await operator.pass();
    expect((await status())?.lastFailure).toMatchObject({
      reason: 'AgentNotStarted',
      message: expect.stringContaining(cause),
    });
  });

  test('is restored again if the Pod fails for another reason', async () => {
    await env.agentsAnswer(failedAnswer('SnapshotInterrupted'));
    await operator.pass();
    await env.setAgentStatus({});
    env.now += 10_000;
    await operator.pass();
    expect((await env.agents()).map(taskOf)).toMatchObject([{ kind: 'Compare' }]);
  });

  test('is taken again if somebody adds an encryption', async () => {
    await env.others.patch(etcdSnapshots, at, {
      spec: { verify: 'Checksum', encryption: { recipients: ['age1'] } },
    });
    await operator.pass();
    await env.setAgentStatus({});
    await operator.pass();
    expect((await env.agents()).map(taskOf)).toMatchObject([{ kind: 'Snapshot', recipients: ['age1'] }]);
    expect(await status()).not.toHaveProperty('uri');
  });

  test('is taken again of another cluster if an edit names that one', async () => {
    const { spec } = await env.others.get(etcdClusters, { ...at, name: 'shop' });
    await env.others.create(etcdClusters, { metadata: { ...at, name: 'bank' }, spec });
    await env.others.patch(etcdSnapshots, at, { spec: { clusterName: 'bank', verify: 'Checksum' } });
    await operator.pass();
    expect(await status()).not.toHaveProperty('result');
  });

  test('began when its data was read, whatever is changed later', async () => {
    env.now += 60_000;
    await env.others.patch(etcdSnapshots, at, { spec: { timeout: '2h' } });
    await operator.pass();
    expect((await status())?.startTime).toBe('2026-01-01T00:00:00Z');
  });

  test('is complete without the restore if the spec no longer asks for it', async () => {
    await env.others.patch(etcdSnapshots, at, { spec: { verify: 'Checksum' } });
    await operator.pass();
    expect(await status()).toMatchObject({ result: 'Succeeded', verified: 'Checksum' });
  });
});

test('different data is deleted with its object if the policy says so', async () => {
  await env.create({ verify: 'Restore', deletionPolicy: 'Delete' });
  await operator.pass();
  await beginProof();
  await env.agentsAnswer(different);
  await operator.pass();
  await env.setAgentStatus({});
  await env.others.delete(etcdSnapshots, at, (await env.snapshot())?.metadata?.uid ?? '');
  await operator.pass();
  expect((await env.agents()).map(taskOf)).toMatchObject([{ kind: 'Delete', manifest: 'prod/shop/x.json' }]);
});

test('an encrypted snapshot cannot be restored, and the status says so before the snapshot is taken', async () => {
  await env.create({ verify: 'Restore', encryption: { recipients: ['age1x'] } });
  await operator.pass();
  expect([(await status())?.conditions?.[0]?.reason, await env.agents()]).toEqual(['CannotVerify', []]);
  expect((await status())?.message).toContain('decryptionSecret');
});

test('with decryptionSecret it is restored, and only the container that downloads has the key', async () => {
  await env.create({ verify: 'Restore', encryption: { recipients: ['age1x'] }, decryptionSecret: 'key' });
  await operator.pass();
  const object = { ...manifest.object, name: 'prod/shop/x.db.zst.age', recipients: ['age1x'] };
  await env.agentsAnswer({ ok: true, manifest: { ...manifest, object }, manifestName: 'prod/shop/x.json' });
  await operator.pass();
  await env.setAgentStatus({});
  await operator.pass();
  const { initContainers = [], containers = [], volumes = [] } = (await env.agents())[0]?.spec ?? {};
  const key = volumes.find(({ secret }) => secret?.secretName === 'key')?.name;
  const withKey = [...initContainers, ...containers].filter((each) =>
    each.volumeMounts?.some(({ name }) => name === key),
  );
  expect(withKey.map(({ name }) => name)).toEqual(['fetch']);
});

const writes = [1, 2, 3, 4, 5, 6, 7, 8];
test.each(writes.flatMap((n) => [[n, 'before'] as const, [n, 'after'] as const]))(
  'an operator that stops at write %i, %s it: the next one completes the verification',
  async (n, when) => {
    await env.create({ verify: 'Restore' });
    const first = new SnapshotControllerHarness(env, stopAtWrite(n, when));
    for (const each of Array.from({ length: 14 }, (_, pass) => (pass < 6 ? first : operator))) {
      await each.pass();
      const [agent] = await env.agents();
      await env.agentsAnswer(Object(taskOf(agent)).kind === 'Compare' ? { ok: true } : storedAnswer);
    }
    expect([(await status())?.verified, await env.agents(), operator.errors]).toEqual(['Restore', [], []]);
  },
);
