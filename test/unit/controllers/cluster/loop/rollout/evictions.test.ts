// The operator restarts healthy members by eviction: others can evict at the same moment, and only the API server
// counts all evictions.
import { expect, test } from '@jest/globals';
import { disruptionBudgetKind, podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../../../support/loop/loop.ts';
import { slowKubelet } from '../../../../../support/loop/slow-kubelet.ts';

const needsNewPods = { etcd: { snapshotCount: 20_000 } };

async function begun(size: number, changes: object = {}): Promise<TestEnv> {
  const env = new TestEnv();
  await createSettled(env, { size, ...changes });
  await env.moves();
  await editSpec(env, needsNewPods);
  return env;
}

const planOf = async (env: TestEnv) => (await env.cluster()).status?.plan;
const stopped = async (env: TestEnv) =>
  (await listAll(env, podKind)).filter(({ metadata }) => metadata?.deletionTimestamp !== undefined).length;

/** Just before the operator evicts a member, another tool tries to evict another member. */
function overtaken(env: TestEnv, seen: { most: number; refused: number }): WriteInterceptor {
  return async (write, go) => {
    if (write !== 'evict Pod') return go();
    await evictAnother(env).catch(() => (seen.refused += 1));
    const written = await go();
    seen.most = Math.max(seen.most, await stopped(env));
    return written;
  };
}

async function evictAnother(env: TestEnv): Promise<void> {
  const { step } = (await env.cluster()).status ?? {};
  const other = (await listAll(env, podKind)).find(({ metadata }) => metadata?.name !== step?.target);
  await env.others.evict({ ...at, name: other?.metadata?.name ?? '' }, other?.metadata?.uid ?? '');
}

test('nobody else can evict a member at the same moment', async () => {
  const env = await begun(3);
  const before = await uidsOf(env, podKind);
  const seen = { most: 0, refused: 0 };
  const operator = new TestOperator(env, overtaken(env, seen));
  await reconcileUntil(env, operator, () => isSettled(env));
  await expectCompleteCluster(env, 3);
  expect({ ...seen, errors: operator.errors }).toEqual({ most: 1, refused: 3, errors: [] });
  expect((await uidsOf(env, podKind)).filter((uid) => before.includes(uid))).toEqual([]);
});

test('without a PodDisruptionBudget the operator evicts as well', async () => {
  const env = await begun(3, { disruptionBudget: 'None' });
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  expect(await listAll(env, disruptionBudgetKind)).toEqual([]);
  expect(operator.writes.filter((write) => write === 'evict Pod')).toHaveLength(3);
  expect(operator.writes).not.toContain('delete Pod');
});

test('if another PodDisruptionBudget refuses the eviction, the plan has the words of the server until the eviction succeeds', async () => {
  const env = await begun(3, { disruptionBudget: 'None' });
  const spec = { minAvailable: 3, selector: { matchLabels: { 'etcdoperator.dev/cluster': at.name } } };
  await env.others.create(disruptionBudgetKind, { metadata: { ...at, name: 'theirs' }, spec });
  await env.countBudgets();
  const operator = new TestOperator(env);
  const isRefused = async () => (await planOf(env))?.next?.includes('Cannot evict pod') === true;
  await reconcileUntil(env, operator, isRefused);
  for (let i = 0; i < 5; i += 1) {
    await operator.pass();
    await env.moves();
  }
  const { step, conditions } = (await env.cluster()).status ?? {};
  expect(await planOf(env)).toMatchObject({
    reason: 'WithdrawingMember',
    next:
      `The last attempt failed, and the operator tries again: evict Pod prod/${step?.target ?? ''}: Cannot evict pod as it would ` +
      "violate the pod's disruption budget. The disruption budget theirs needs 3 healthy pods and has 3 currently.",
  });
  const degraded = conditions?.find(({ type }) => type === 'Degraded');
  expect([degraded?.status, operator.errors]).toEqual(['False', []]);
  await env.others.patch(disruptionBudgetKind, { ...at, name: 'theirs' }, { metadata: {}, spec: { minAvailable: 2 } });
  await reconcileUntil(env, operator, () => isSettled(env));
  expect(operator.errors).toEqual([]);
});

test('with two PodDisruptionBudgets over the members the cluster is Degraded: the API server then refuses every eviction', async () => {
  const env = await begun(3);
  const spec = { minAvailable: 1, selector: { matchLabels: { 'etcdoperator.dev/cluster': at.name } } };
  await env.others.create(disruptionBudgetKind, { metadata: { ...at, name: 'theirs' }, spec });
  await env.countBudgets();
  const operator = new TestOperator(env);
  const degraded = async () => (await env.cluster()).status?.conditions?.find(({ type }) => type === 'Degraded');
  await reconcileUntil(env, operator, async () => (await degraded())?.status === 'True');
  expect((await degraded())?.message).toContain('more than one PodDisruptionBudget');
  expect(await stopped(env)).toBe(0);
});

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true;

async function evictFirst(env: TestEnv, which: (pod: Pod) => boolean): Promise<void> {
  const { metadata } = (await listAll(env, podKind)).find(which) ?? {};
  await env.others.evict({ ...at, name: metadata?.name ?? '' }, metadata?.uid ?? '');
}

const counting = 'apply PodDisruptionBudget/status';

test('the last member does not wait for the kubelet of the one before, and nobody else can evict a Pod meanwhile', async () => {
  const env = await begun(3);
  const before = await uidsOf(env, podKind);
  const refused: unknown[] = [];
  const tryBoth: WriteInterceptor = async (write, go) => {
    const written = await go();
    if (write !== counting) return written;
    await evictFirst(env, isReady).catch((error: unknown) => refused.push(error));
    await evictFirst(env, (pod) => !isReady(pod)).catch((error: unknown) => refused.push(error));
    return written;
  };
  const operator = new TestOperator(env, slowKubelet(env, tryBoth));
  await reconcileUntil(env, operator, async () => !(await uidsOf(env, podKind)).some((uid) => before.includes(uid)));
  expect(refused).toMatchObject([{ code: 'DisruptionBudget' }, { code: 'DisruptionBudget' }]);
  expect(operator.writes.filter((write) => [counting, 'evict Pod', 'delete Pod'].includes(write))).toEqual([
    'evict Pod',
    'evict Pod',
    counting,
    'delete Pod',
  ]);
});

test('a member that is not Ready yet, and that somebody else evicts at that moment, is waited for', async () => {
  const env = await begun(3);
  const before = await uidsOf(env, podKind);
  const seen = { most: 0, evicted: 0 };
  const evictOnce: WriteInterceptor = async (write, go) => {
    const isLast = (await planOf(env))?.reason === 'WithdrawingMember' && !(await listAll(env, podKind)).every(isReady);
    if (write === 'apply Pod/status' && isLast && seen.evicted === 0) {
      await evictFirst(env, (pod) => !isReady(pod));
      seen.evicted += 1;
    }
    const written = await go();
    seen.most = Math.max(seen.most, await stopped(env));
    return written;
  };
  const operator = new TestOperator(env, slowKubelet(env, evictOnce));
  await reconcileUntil(env, operator, async () => !(await uidsOf(env, podKind)).some((uid) => before.includes(uid)));
  expect(seen).toEqual({ most: 1, evicted: 1 });
});
