// A restore with `location.cluster` and no target: the whole loop against fakes. What counts as a later write is in
// test/unit/agent/restore/later-writes.test.ts.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../../src/crd/labels.ts';
import type { Restore } from '../../../../../../src/crd/schema/restore.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { foundSnapshot, fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { fetchTaskOf, isRestorePod } from '../../../../../support/fakes/restore.ts';
import { startDrivenCluster } from '../../../../../support/loop/driven-cluster.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { createOperation } from '../../../../../support/loop/operations.ts';
import { removeObjects } from '../../../../../support/loop/quorum-lost.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../../support/loop/restored.ts';
import { sampleOf } from '../../../../../support/sampling.ts';
import { commandsIn, lintMessages } from '../../../../../support/wording.ts';
import { loopSpec } from '../../desired/example.ts';

const { destination } = foundSnapshot.location;
const omitted: Restore = { source: 'Location', location: { destination, cluster: { namespace: 'prod', name: 'old' } } };
const laterWrites = [{ type: 'write', key: 'later' }] as const;

const statusOf = async (env: TestEnv) => (await env.cluster()).status;
const restorePodOf = async (env: TestEnv) => (await listAll(env, podKind)).find(isRestorePod);

async function hasLaterWrite(env: TestEnv): Promise<boolean> {
  const [first] = (await statusOf(env))?.members ?? [];
  const { log } = await env.kubelet.diskOf(first?.name ?? '');
  return log.some((entry) => entry.type === 'write' && entry.key === 'later');
}

/** The restore in a command that creates an EtcdOperation. */
const restoreIn = (command = ''): Restore => JSON.parse(/'(.*)'/.exec(command)?.[1] ?? '').spec.restore;

describe('a new cluster', () => {
  async function begin(restore: Restore): Promise<TestEnv> {
    const env = new TestEnv();
    env.kubelet.laterWrites = laterWrites;
    await addOperatorPod(env);
    await addSnapshot(env);
    await addSnapshot(env, 'nights-1', { [labels.schedule]: 'nights' });
    await env.others.create(etcdClusters, {
      metadata: { ...at },
      spec: loopSpec({ size: 1, bootstrap: { restore } }),
    });
    return env;
  }

  test('gets the writes after the newest snapshot, also if the operator is stopped after any write', async () => {
    const whole = await begin(omitted);
    const { operator, left } = captureInterruptions(whole, 'after');
    await untilSettled(whole, operator);
    expect(await hasLaterWrite(whole)).toBe(true);
    expect((await statusOf(whole))?.bootstrap).toMatchObject({ laterWrites: 'Found', reached: whole.kubelet.reached });
    expect((await statusOf(whole))?.history?.map(({ kind }) => kind)).not.toContain('Stalled');
    for (const { env } of sampleOf(left)) {
      env.kubelet.laterWrites = laterWrites;
      await untilSettled(env, new TestOperator(env));
      expect(await hasLaterWrite(env)).toBe(true);
    }
  }, 60_000);

  test('replays nothing if the store has no later writes', async () => {
    const env = await begin(omitted);
    env.kubelet.laterWrites = [];
    await untilSettled(env, new TestOperator(env));
    const { restoredSnapshot, reached } = { ...(await statusOf(env))?.bootstrap };
    expect({ restoredSnapshot, reached }).toEqual({ restoredSnapshot: foundSnapshot.location.manifest });
  });

  test.each<Restore>([
    fromSnapshot,
    { source: 'Schedule', scheduleName: 'nights' },
    { source: 'Location', location: { destination, manifest: 'a.json' } },
    { ...omitted, target: 'Snapshot' },
  ])('gets exactly the snapshot of %j', async (restore) => {
    const env = await begin(restore);
    await untilSettled(env, new TestOperator(env));
    expect(await hasLaterWrite(env)).toBe(false);
  });

  test.each(['MomentNotCovered', 'SnapshotDamaged'])('waits for a target if Newest ends with %s', async (reason) => {
    const env = await begin(omitted);
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => (await statusOf(env))?.bootstrap?.laterWrites === 'Found');
    await failFetching(env, operator, reason);
    const { plan, bootstrap } = { ...(await statusOf(env)) };
    expect(plan).toMatchObject({ kind: 'Stalled', action: expect.stringContaining('`target: Snapshot`') });
    expect([bootstrap?.startTime, lintMessages(plan)]).toEqual([undefined, []]);
    expect(fetchTaskOf((await restorePodOf(env)) ?? {}).replay).toMatchObject({ target: 'Newest', refusesLoss: true });
    env.kubelet.brokenRestore = undefined;
    await editSpec(env, { bootstrap: { restore: { target: 'Snapshot' } } });
    await untilSettled(env, operator);
    expect(await hasLaterWrite(env)).toBe(false);
  });

  test('gives its agent a task that looks for later writes', async () => {
    const env = await begin(omitted);
    await reconcileUntil(env, new TestOperator(env), async () => (await restorePodOf(env)) !== undefined);
    const { cluster, manifest, newestStateOf } = fetchTaskOf((await restorePodOf(env)) ?? {});
    expect({ cluster, manifest, newestStateOf }).toEqual({ newestStateOf: omitted.location?.cluster });
  });

  test.each([
    [laterWrites, { target: 'Revision' }],
    [[], { target: 'Snapshot' }],
  ])('that loses all data is advised a restore with a target: %j', async (writes, expected) => {
    const env = await begin(omitted);
    env.kubelet.laterWrites = writes;
    const operator = new TestOperator(env);
    await untilSettled(env, operator);
    for (const { name } of (await statusOf(env))?.members ?? []) removeObjects(env, name);
    const advised = async () => commandsIn((await statusOf(env))?.plan).find((each) => each.includes('"Restore"'));
    await reconcileUntil(env, operator, async () => (await advised()) !== undefined);
    expect(restoreIn(await advised())).toMatchObject(expected);
  });
});

describe('in place', () => {
  test.each([
    ['Newest', 0, true],
    ['Snapshot', 1, false],
  ])(
    'later writes refuse the operation before a member stops, and its command for %s works',
    async (target, index, has) => {
      const c = await startDrivenCluster({ size: 3 });
      c.env.kubelet.laterWrites = laterWrites;
      c.env.kubelet.reached = { revision: '77', clusterID: 'beef' };
      const uids = async () =>
        [...(await listAll(c.env, podKind)), ...(await listAll(c.env, claimKind))].map(({ metadata }) => metadata?.uid);
      const before = await uids();
      const restore = { ...omitted, revisionJump: 5 };
      await createOperation(c.env, 'back', { type: 'Restore', clusterID: c.clusterID, restore });
      const refused = await c.resultOf('back');
      expect(refused).toMatchObject({
        result: 'Refused',
        conditions: expect.arrayContaining([expect.objectContaining({ type: 'Complete', reason: 'LaterWrites' })]),
      });
      const advised = commandsIn(refused).map((command) => restoreIn(command));
      expect(advised).toEqual([
        { ...omitted, target: 'Newest' },
        { ...restore, target: 'Snapshot' },
      ]);
      await c.settle();
      expect([await uids(), (await c.status()).clusterID]).toEqual([before, c.clusterID]);

      await c.replaceData({ type: 'Restore', restore: advised[index] ?? omitted });
      expect(await c.resultOf('replace')).toMatchObject({ result: 'Succeeded' });
      expect([target, await hasLaterWrite(c.env)]).toEqual([target, has]);
    },
  );

  test('the refusal of one operation does not refuse the next one', async () => {
    const c = await startDrivenCluster({ size: 1 });
    c.env.kubelet.laterWrites = laterWrites;
    await createOperation(c.env, 'a', { type: 'Restore', clusterID: c.clusterID, restore: omitted });
    await createOperation(c.env, 'b', { type: 'Restore', clusterID: c.clusterID, restore: fromSnapshot });
    expect([await c.resultOf('a'), await c.resultOf('b')]).toMatchObject([
      { result: 'Refused' },
      { result: 'Succeeded' },
    ]);
  });

  test('without later writes, the snapshot is restored', async () => {
    const c = await startDrivenCluster({ size: 1 });
    await c.replaceData({ type: 'Restore', restore: omitted });
    expect(await c.resultOf('replace')).toMatchObject({ result: 'Succeeded' });
  });
});
