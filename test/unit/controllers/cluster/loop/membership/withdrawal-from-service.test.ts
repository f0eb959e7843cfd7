// A member leaves the client Service before the operator restarts or removes it.
import { expect, test } from '@jest/globals';
import { disruptionBudgetKind, podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { createSettled, editSpec, isSettled, listAll, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const newPods = { etcd: { snapshotCount: 20_000 } };
const newImage = { version: '3.6.17' };

async function changed(size: number, change: object): Promise<TestEnv> {
  const env = new TestEnv();
  await createSettled(env, { size });
  await env.moves();
  await editSpec(env, change);
  return env;
}

const nameOf = ({ metadata }: Pod) => metadata?.name ?? '';
const isEnding = ({ metadata }: Pod) => metadata?.deletionTimestamp !== undefined;
const isReady = (pod: Pod) => pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
const isWithdrawn = (pod: Pod) => pod.status?.conditions?.some(({ reason }) => reason === 'Stopping') === true;
const podsThat = async (env: TestEnv, is: (pod: Pod) => unknown) => (await listAll(env, podKind)).filter(is);
const untilWithdrawn = (env: TestEnv, operator: TestOperator) =>
  reconcileUntil(env, operator, async () => (await podsThat(env, isWithdrawn)).length > 0);

/** Evicts a member that is not withdrawn, as a drain does. Returns whether the API server has accepted that. */
async function drain(env: TestEnv): Promise<boolean> {
  const [pod = {}] = await podsThat(env, (each) => !isWithdrawn(each) && !isEnding(each));
  return env.others.evict({ ...at, name: nameOf(pod) }, pod.metadata?.uid ?? '').then(
    () => true,
    () => false,
  );
}

/** Adds a PodDisruptionBudget of somebody else. */
async function forbidEvictions(env: TestEnv): Promise<void> {
  const spec = { minAvailable: 3, selector: { matchLabels: { 'etcdoperator.dev/cluster': at.name } } };
  await env.others.create(disruptionBudgetKind, { metadata: { ...at, name: 'theirs' }, spec });
  await env.countBudgets();
}

async function passes(env: TestEnv, operator: TestOperator, seconds: number): Promise<void> {
  for (let i = 0; i < seconds; i += 1) {
    await operator.pass();
    env.now += 1000;
  }
}

test.each([
  ['new Pods', 3, newPods, 3],
  ['a new image', 3, newImage, 3],
  ['fewer members', 5, { size: 3 }, 4],
  ['the replacement of the only member', 1, newPods, 1],
])('for %s, a member stops after it has left the Service, which is never empty', async (_, size, change, count) => {
  const env = await changed(size, change);
  const leftAt = new Map<string, number>();
  const stops: object[] = [];
  const operator = new TestOperator(env, async (write, go) => {
    const target = (await env.cluster()).status?.step?.target ?? '';
    if (['evict Pod', 'apply Pod', 'removeMember'].includes(write))
      stops.push({
        hasLeft: env.now > (leftAt.get(target) ?? Infinity),
        isServed: (await podsThat(env, isReady)).length > 0,
      });
    return go();
  });
  await reconcileUntil(env, operator, async () => {
    for (const name of (await podsThat(env, (pod) => !isReady(pod))).map(nameOf))
      leftAt.set(name, leftAt.get(name) ?? env.now);
    return isSettled(env);
  });
  expect(stops).toEqual(Array.from({ length: count }, () => ({ hasLeft: true, isServed: true })));
});

test.each([
  ['reverted', { etcd: { snapshotCount: null } }],
  ['paused', { rollout: { paused: true } }],
  ['paused with its cluster', { paused: true }],
  ['outside of its maintenance window', { maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } }],
])('the member returns at once if the rollout is %s', async (_, edit) => {
  const env = await changed(3, newPods);
  const before = await uidsOf(env, podKind);
  await untilWithdrawn(env, new TestOperator(env));
  await editSpec(env, edit);
  await passes(env, new TestOperator(env), 3);
  expect([await podsThat(env, isWithdrawn), await uidsOf(env, podKind)]).toEqual([[], before]);
});

test('a pause returns the members that are about to be removed, and removes none', async () => {
  const env = await changed(5, { size: 3 });
  await untilWithdrawn(env, new TestOperator(env));
  await editSpec(env, { paused: true });
  const operator = new TestOperator(env);
  await passes(env, operator, 20);
  expect([(await env.cluster()).status?.plan?.reason, await podsThat(env, isWithdrawn)]).toEqual(['Paused', []]);
  expect(operator.writes.filter((write) => !write.includes('EtcdCluster'))).toEqual([
    'apply Pod/status',
    'apply Pod/status',
  ]);
});

test.each([
  [3, 1],
  [5, 1],
  [7, 3],
])('from %i to %i members, more stay in the Service than the budget lets a drain evict', async (size, fewer) => {
  const env = await changed(size, { size: fewer });
  await untilWithdrawn(env, new TestOperator(env));
  expect(await podsThat(env, (pod) => !isWithdrawn(pod))).toHaveLength((size + 1) / 2);
});

test.each([newPods, newImage])('after a drain has come first, the member returns and runs on: %j', async (change) => {
  const env = await changed(3, change);
  const drains: boolean[] = [];
  const operator = new TestOperator(env, async (write, go) => {
    if (write === 'apply Pod/status' && drains.length === 0) drains.push(await drain(env));
    return go();
  });
  await reconcileUntil(env, operator, async () => drains.length > 0);
  const before = operator.writes.length;
  await passes(env, operator, 20);
  expect([drains, await podsThat(env, isWithdrawn)]).toEqual([[true], []]);
  expect(operator.writes.slice(before).filter((write) => /^(evict|delete|apply) Pod$/.test(write))).toEqual([]);
  await reconcileUntil(env, operator, () => isSettled(env));
  await expectCompleteCluster(env, 3);
});

test('a drain stops no second member while the budget still counts the withdrawn one', async () => {
  const env = await changed(3, newPods);
  const operator = new TestOperator(env);
  await passes(env, operator, 4);
  await env.kubelet.sync();
  await passes(env, operator, 6);
  expect([await drain(env), (await podsThat(env, isEnding)).length]).toEqual([false, 1]);
});

test('the member returns after a minute if anything else holds its restart back', async () => {
  const env = await changed(3, newPods);
  const operator = new TestOperator(env);
  await untilWithdrawn(env, operator);
  const before = await uidsOf(env, podKind);
  await forbidEvictions(env);
  await passes(env, operator, 50);
  expect(await podsThat(env, isWithdrawn)).toHaveLength(1);
  await passes(env, operator, 12);
  expect([await podsThat(env, isWithdrawn), await uidsOf(env, podKind)]).toEqual([[], before]);
});

test('a silent kubelet only delays the restart', async () => {
  const env = await changed(3, newPods);
  const operator = new TestOperator(env);
  await passes(env, operator, 10);
  expect(await podsThat(env, isEnding)).toHaveLength(0);
  await passes(env, operator, 10);
  expect(await podsThat(env, isEnding)).toHaveLength(1);
});

test('no member leaves the Service while its eviction would be refused', async () => {
  const env = await changed(3, newPods);
  await forbidEvictions(env);
  await passes(env, new TestOperator(env), 5);
  expect([(await env.cluster()).status?.plan?.reason, await podsThat(env, isWithdrawn)]).toEqual([
    'WithdrawingMember',
    [],
  ]);
});
