// Restores to a moment of a history: the whole loop against fakes. What the agents do with real data is in
// test/contract/history/etcd-recovery-targets.contract.ts.
import { expect, test } from '@jest/globals';
import { taskVariable } from '../../../../../../src/agent/protocol/task.ts';
import { publishedHistoryKey, publishedHistoryName } from '../../../../../../src/crd/helpers/published-history.ts';
import { etcdClusters, etcdSnapshots } from '../../../../../../src/crd/kinds.ts';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import type { Restore } from '../../../../../../src/crd/schema/restore.ts';
import { claimKind, configMapKind, podKind } from '../../../../../../src/kube/objects.ts';
import { parseTimeMs, rfc3339 } from '../../../../../../src/values/time.ts';
import { agentExitStatus, snapshotEntries } from '../../../../../support/fakes/restore.ts';
import { foundSnapshot, fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { history } from '../../../../../support/loop/history.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot, failFetching } from '../../../../../support/loop/restored.ts';
import { createDestinationClaim, destination } from '../../../../../support/loop/snapshots.ts';
import { sampleOf } from '../../../../../support/sampling.ts';
import { commandsIn, lintMessages } from '../../../../../support/wording.ts';

const time = '2025-12-31T10:14:59Z';
const ofTime: Restore = { ...fromSnapshot, target: 'Time', time };
const newest: Restore = { ...fromSnapshot, target: 'Newest' };

/** A cluster whose snapshot and history are in the store. */
async function running(size: number) {
  const env = new TestEnv();
  env.kubelet.nodes = size + 1;
  await addOperatorPod(env);
  await addSnapshot(env);
  await createSettled(env, { size });
  const { clusterID = '', members = [] } = (await env.cluster()).status ?? {};
  const reported = { metadata: {}, status: { clusterID } };
  await env.others.patch(etcdSnapshots, { ...at, name: 'nightly' }, reported, 'status');
  env.kubelet.reached = { revision: '77', time, clusterID };
  return { env, clusterID, old: members.map(({ name }) => name) };
}

async function finish(env: TestEnv, operator = new TestOperator(env)) {
  const all = withOperations(operator, new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => (await operationOf(env, 'back'))?.status?.completionTime !== undefined);
  return (await operationOf(env, 'back'))?.status;
}

async function replayAsked(env: TestEnv): Promise<unknown> {
  const { items } = await env.others.list(podKind, { namespace: at.namespace });
  const pod = items.find(({ metadata }) => metadata?.labels?.[labels.restores] !== undefined);
  return JSON.parse(pod?.spec?.initContainers?.[0]?.env?.find(({ name }) => name === taskVariable)?.value ?? '').replay;
}

async function logOf(env: TestEnv) {
  const [first] = (await env.cluster()).status?.members ?? [];
  return (await env.kubelet.diskOf(first?.name ?? '')).log;
}

function loseAll(env: TestEnv, names: readonly string[]): void {
  for (const name of names) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
}

test.each<[Restore, string | undefined]>([
  [
    { ...ofTime, revisionJump: 0 },
    'Less. With `revisionJump` 0, clients that watched the saved cluster can miss changes. Restart them.',
  ],
  [ofTime, 'Less.'],
  [{ ...ofTime, revisionJump: 1_000_000_000 }, 'Less.'],
])('a new cluster with a short jump warns of watches that miss changes: %j', async (restore, warning) => {
  const env = new TestEnv();
  await addOperatorPod(env);
  await addSnapshot(env);
  await env.create(1);
  await editSpec(env, { bootstrap: { restore } });
  env.kubelet.reached = { revision: '77', time, warning: 'Less.' };
  await untilSettled(env, new TestOperator(env));
  expect((await env.cluster()).status?.bootstrap?.reached?.warning).toBe(warning);
});

test('a new cluster waits for a moment that the history has, and then says what it has reached', async () => {
  const env = new TestEnv();
  await addOperatorPod(env);
  await addSnapshot(env);
  await env.create(1);
  await editSpec(env, { bootstrap: { restore: { ...fromSnapshot, target: 'Revision', revision: 7_000_000_123 } } });
  const operator = new TestOperator(env);
  await failFetching(env, operator, 'MomentNotCovered');
  expect(await replayAsked(env)).toEqual({ target: 'Revision', revision: '7000000123', copy: expect.any(String) });
  env.kubelet.brokenRestore = undefined;
  env.kubelet.reached = { revision: '77', time };
  await editSpec(env, { bootstrap: { restore: { revision: 77 } } });
  await untilSettled(env, operator);
  expect((await env.cluster()).status?.bootstrap?.reached).toMatchObject({ revision: '77', time });
});

test('in place, no member stops for a moment that the history lacks', async () => {
  const { env, clusterID, old } = await running(3);
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: ofTime });
  const operator = new TestOperator(env);
  await failFetching(env, operator, 'MomentNotCovered');
  const askedTime = (await operationOf(env, 'back'))?.metadata?.creationTimestamp;
  expect(await replayAsked(env)).toMatchObject({ time, askedTime });
  expect((await env.cluster()).status).toMatchObject({ clusterID, readyMembers: old.length });
  env.kubelet.brokenRestore = undefined;
  expect((await finish(env, operator))?.message).toContain(`${time} up to revision 77`);
  expect(await logOf(env)).toEqual(expect.arrayContaining([...snapshotEntries]));
});

test('in place, a target that the recorder has yet to store is a wait, and one that it has passed is refused', async () => {
  const { env, clusterID } = await running(1);
  await editSpec(env, { backup: { destination, history } });
  const verdict = { status: 'False', reason: 'StoreUnreachable', message: 'Down.' };
  const noteWith = (until: string) => ({
    data: { [publishedHistoryKey]: JSON.stringify({ at: Date.parse(until), backup: { from: until, until }, verdict }) },
  });
  const note = { ...at, name: publishedHistoryName(at.name) };
  const own = { [labels.cluster]: at.name, [labels.clusterUID]: (await env.cluster()).metadata?.uid ?? '' };
  await env.others.create(configMapKind, { metadata: { ...note, labels: own }, ...noteWith('2025-12-31T10:00:00Z') });
  const location = { destination, cluster: at };
  await createOperation(env, 'back', {
    type: 'Restore',
    clusterID,
    restore: { source: 'Location', location, target: 'Time', time },
  });
  const operator = new TestOperator(env);
  const reasons = new Set<string | undefined>();
  const until = (reason: string) =>
    reconcileUntil(env, operator, async () => reasons.add((await env.cluster()).status?.plan?.reason).has(reason));
  env.kubelet.brokenRestore = agentExitStatus(
    'fetch',
    { ok: false, reason: 'MomentNotCovered', message: 'No.' },
    'Failed',
  );
  await until('WaitingForSource');
  expect(reasons).not.toContain('MomentNotCovered');
  await env.others.patch(configMapKind, note, noteWith('2025-12-31T11:00:00Z'));
  await operator.pass();
  expect((await env.cluster()).status?.plan?.reason).toBe('WaitingForSource');
  await until('MomentNotCovered');
});

test('an operation for a time in the future is refused for good', async () => {
  const { env, clusterID } = await running(1);
  const now = parseTimeMs((await env.cluster()).status?.plan?.sinceTime ?? '');
  await createOperation(env, 'back', {
    type: 'Restore',
    clusterID,
    restore: { ...ofTime, time: rfc3339(now + 3_600_000) },
  });
  expect((await finish(env))?.message).toContain('in the future');
  await untilSettled(env, new TestOperator(env));
  expect((await env.cluster()).status?.clusterID).toBe(clusterID);
});

async function expectAllWrites(env: TestEnv, { clusterID, old }: Awaited<ReturnType<typeof running>>) {
  const { status } = await env.cluster();
  expect(status?.recoveries).toMatchObject([{ clusterID, operation: 'back', survivor: expect.any(String) }]);
  const logs = await Promise.all(old.map(async (name) => (await env.kubelet.diskOf(name)).log));
  const written = logs.flat().filter(({ type }) => type === 'write');
  expect(written.length).toBeGreaterThan(3);
  expect(await logOf(env)).toEqual(expect.arrayContaining(written));
  const { items } = await env.others.list(claimKind, { namespace: at.namespace });
  expect(items).toHaveLength(2 * old.length);
}

test('the newest moment in place has all writes up to the end of the old members', async () => {
  const before = await running(3);
  await createOperation(before.env, 'back', { type: 'Restore', clusterID: before.clusterID, restore: newest });
  expect((await finish(before.env))?.message).toContain('all writes');
  await expectAllWrites(before.env, before);
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write',
  async (when) => {
    const before = await running(1);
    await createOperation(before.env, 'back', { type: 'Restore', clusterID: before.clusterID, restore: newest });
    const { operator, left } = captureInterruptions(before.env, when);
    await finish(before.env, operator);
    for (const { env } of sampleOf(left)) {
      env.kubelet.reached = before.env.kubelet.reached;
      await finish(env);
      await expectAllWrites(env, before);
    }
  },
  120_000,
);

test('the newest moment of another cluster comes from its history', async () => {
  const { env, clusterID } = await running(1);
  env.kubelet.reached = { revision: '77', time, clusterID: 'beef' };
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: newest });
  await finish(env);
  expect(await logOf(env)).toEqual(expect.arrayContaining([...snapshotEntries]));
});

test('after the loss of all members, the history is read when it has their last writes', async () => {
  const { env, clusterID, old } = await running(1);
  loseAll(env, old);
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.quorumLoss !== undefined);
  const lostAt = parseTimeMs((await env.cluster()).status?.quorumLoss?.sinceTime ?? '');
  await editSpec(env, { backup: { destination: foundSnapshot.location.destination, history: { interval: '30s' } } });
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: newest });
  await finish(env, operator);
  const { readTime = '' } = (await env.cluster()).status?.bootstrap?.reached ?? {};
  expect(parseTimeMs(readTime)).toBeGreaterThan(lostAt + 30_000);
});

test('the policy Snapshot takes the newest moment, or less with a warning', async () => {
  const { env, clusterID, old } = await running(1);
  const backup = { destination: foundSnapshot.location.destination, history: {} };
  await createDestinationClaim(env);
  await editSpec(env, { backup, recovery: { quorumLoss: { policy: 'Snapshot', after: '1m' } } });
  loseAll(env, old);
  const operator = new TestOperator(env);
  env.kubelet.reached = { revision: '2', time, clusterID, warning: 'Only the snapshot was restored.' };
  await reconcileUntil(env, operator, () => replayAsked(env).then(Boolean, () => false));
  expect(await replayAsked(env)).toMatchObject({ target: 'Newest', orLess: true });
  await reconcileUntil(
    env,
    operator,
    async () => (await env.cluster()).status?.recoveries?.[0]?.newClusterID !== undefined,
  );
  expect((await env.cluster()).status?.bootstrap?.reached).toMatchObject(env.kubelet.reached);
});

test('the policy Snapshot waits while a volume is left, and says how to stop it once none is', async () => {
  const { env, old } = await running(1);
  const [name = ''] = old;
  const backup = { destination: foundSnapshot.location.destination };
  await createDestinationClaim(env);
  await editSpec(env, { backup, recovery: { quorumLoss: { policy: 'Snapshot', after: '30s' } } });
  await env.kubelet.wipe(name);
  env.kubelet.kill(name);
  const operator = new TestOperator(env);
  const statusAfter = async (ms: number) => {
    const end = env.now + ms;
    await reconcileUntil(env, operator, async () => env.now > end);
    const { plan, restore, recoveries } = { ...(await env.cluster()).status };
    expect([restore, recoveries, lintMessages(plan)]).toEqual([undefined, undefined, []]);
    return plan;
  };
  const waiting = await statusAfter(90_000);
  expect(waiting).toMatchObject({ kind: 'Stalled', action: expect.stringMatching(/member.snap.db.*"Restore"/) });
  expect(waiting?.action).not.toContain('by itself');
  await editSpec(env, { recovery: { quorumLoss: { after: '3m' } } });
  loseAll(env, old);
  const [, patch = '{}'] = /-p '(.*)'$/.exec(commandsIn(await statusAfter(10_000)).at(-1) ?? '') ?? [];
  await env.others.patch(etcdClusters, at, { metadata: {}, ...JSON.parse(patch) });
  expect((await env.cluster()).spec.recovery.quorumLoss?.policy).toBe('Manual');
  env.now += 600_000;
  await statusAfter(10_000);
});

test('after a takeover, the policy Snapshot restores nothing, and a person can', async () => {
  const { env, clusterID, old } = await running(1);
  const backup = { destination: foundSnapshot.location.destination, history: {} };
  await createDestinationClaim(env);
  await editSpec(env, { backup, recovery: { quorumLoss: { policy: 'Snapshot', after: '1m' } } });
  const metadata = { annotations: { [annotations.replacedBy]: `${clusterID}/beef/next` } };
  await env.others.patch(etcdClusters, at, { metadata });
  loseAll(env, old);
  const operator = new TestOperator(env);
  const end = env.now + 120_000;
  await reconcileUntil(env, operator, async () => env.now > end);
  const { plan, restore, recoveries } = (await env.cluster()).status ?? {};
  expect([plan?.reason, restore, recoveries]).toEqual(['Replaced', undefined, undefined]);
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: newest });
  expect(await finish(env, operator)).toMatchObject({ result: 'Succeeded' });
  await untilSettled(env, operator);
});
