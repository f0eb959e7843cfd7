// The operator restarts healthy members by eviction: others can evict at the same moment, and only the API server counts all evictions.
import { expect, test } from '@jest/globals';
import { disruptionBudgetKind, podKind, type Pod } from '../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled, uidsOf } from '../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../support/loop/loop.ts';
import { slowKubelet } from '../../../support/loop/slow-kubelet.ts';

const needsNewPods = { etcd: { snapshotCount: 20_000 } };

async function begun(size: number, changes: object = {}): Promise<TestEnv> {
  const ground = new TestEnv();
  await createSettled(ground, { size, ...changes });
  await ground.moves();
  await editSpec(ground, needsNewPods);
  return ground;
}

const planOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan;
const stopped = async (ground: TestEnv) =>
  (await listAll(ground, podKind)).filter(({ metadata }) => metadata?.deletionTimestamp !== undefined).length;

/** Just before the operator evicts a member, another tool evicts another member. */
function overtaken(ground: TestEnv, seen: { most: number; refused: number }): WriteInterceptor {
  let isDone = false;
  return async (write, go) => {
    if (write !== 'evict Pod') return go();
    if (!isDone) await evictAnother(ground);
    isDone = true;
    try {
      return await go();
    } catch (error) {
      seen.refused += 1;
      throw error;
    } finally {
      seen.most = Math.max(seen.most, await stopped(ground));
    }
  };
}

async function evictAnother(ground: TestEnv): Promise<void> {
  const { step } = (await ground.cluster()).status ?? {};
  const other = (await listAll(ground, podKind)).find(({ metadata }) => metadata?.name !== step?.target);
  await ground.others.evict({ ...at, name: other?.metadata?.name ?? '' }, other?.metadata?.uid ?? '');
}

test('one that somebody else evicts at the same moment is waited for, and nothing is shouted', async () => {
  const ground = await begun(3);
  const before = await uidsOf(ground, podKind);
  const seen = { most: 0, refused: 0 };
  const operator = new TestOperator(ground, overtaken(ground, seen));
  await reconcileUntil(ground, operator, () => isSettled(ground));
  await expectCompleteCluster(ground, 3);
  expect({ ...seen, errors: operator.errors }).toEqual({ most: 1, refused: 1, errors: [] });
  expect((await uidsOf(ground, podKind)).filter((uid) => before.includes(uid))).toEqual([]);
});

test('without a PodDisruptionBudget the operator evicts as well', async () => {
  const ground = await begun(3, { disruptionBudget: 'None' });
  const operator = new TestOperator(ground);
  await untilSettled(ground, operator);
  expect(await listAll(ground, disruptionBudgetKind)).toEqual([]);
  expect(operator.writes.filter((write) => write === 'evict Pod')).toHaveLength(3);
  expect(operator.writes).not.toContain('delete Pod');
});

test('if another PodDisruptionBudget refuses the eviction, the plan has the words of the server until the eviction succeeds', async () => {
  const ground = await begun(3, { disruptionBudget: 'None' });
  const spec = { minAvailable: 3, selector: { matchLabels: { 'etcdoperator.dev/cluster': at.name } } };
  await ground.others.create(disruptionBudgetKind, { metadata: { ...at, name: 'theirs' }, spec });
  await ground.countBudgets();
  const operator = new TestOperator(ground);
  const isRefused = async () => (await planOf(ground))?.next?.includes('Cannot evict pod') === true;
  await reconcileUntil(ground, operator, isRefused);
  for (let i = 0; i < 5; i += 1) {
    await operator.pass();
    await ground.moves();
  }
  const { step, conditions } = (await ground.cluster()).status ?? {};
  expect(await planOf(ground)).toMatchObject({
    reason: 'RestartingMember',
    next:
      `The last attempt failed, and the operator tries again: evict Pod prod/${step?.target ?? ''}: Cannot evict pod as it would ` +
      "violate the pod's disruption budget. The disruption budget theirs needs 3 healthy pods and has 3 currently.",
  });
  const degraded = conditions?.find(({ type }) => type === 'Degraded');
  expect([degraded?.status, operator.errors]).toEqual(['False', []]);
  await ground.others.patch(
    disruptionBudgetKind,
    { ...at, name: 'theirs' },
    { metadata: {}, spec: { minAvailable: 2 } },
  );
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect(operator.errors).toEqual([]);
});

test('with two PodDisruptionBudgets over the members the cluster is Degraded: the API server then refuses every eviction', async () => {
  const ground = await begun(3);
  const spec = { minAvailable: 1, selector: { matchLabels: { 'etcdoperator.dev/cluster': at.name } } };
  await ground.others.create(disruptionBudgetKind, { metadata: { ...at, name: 'theirs' }, spec });
  await ground.countBudgets();
  const operator = new TestOperator(ground);
  const degraded = async () => (await ground.cluster()).status?.conditions?.find(({ type }) => type === 'Degraded');
  await reconcileUntil(ground, operator, async () => (await degraded())?.status === 'True');
  expect((await degraded())?.message).toContain('more than one PodDisruptionBudget');
  expect(await stopped(ground)).toBe(0);
});

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true;

async function evictFirst(ground: TestEnv, which: (pod: Pod) => boolean): Promise<void> {
  const { metadata } = (await listAll(ground, podKind)).find(which) ?? {};
  await ground.others.evict({ ...at, name: metadata?.name ?? '' }, metadata?.uid ?? '');
}

const counting = 'apply PodDisruptionBudget/status';

test('the last member does not wait for the kubelet of the one before, and nobody else can evict a Pod meanwhile', async () => {
  const ground = await begun(3);
  const before = await uidsOf(ground, podKind);
  const refused: unknown[] = [];
  const tryBoth: WriteInterceptor = async (write, go) => {
    const written = await go();
    if (write !== counting) return written;
    await evictFirst(ground, isReady).catch((error: unknown) => refused.push(error));
    await evictFirst(ground, (pod) => !isReady(pod)).catch((error: unknown) => refused.push(error));
    return written;
  };
  const operator = new TestOperator(ground, slowKubelet(ground, tryBoth));
  await reconcileUntil(
    ground,
    operator,
    async () => !(await uidsOf(ground, podKind)).some((uid) => before.includes(uid)),
  );
  expect(refused).toMatchObject([{ code: 'DisruptionBudget' }, { code: 'DisruptionBudget' }]);
  expect(operator.writes.filter((write) => [counting, 'evict Pod', 'delete Pod'].includes(write))).toEqual([
    'evict Pod',
    'evict Pod',
    counting,
    'delete Pod',
  ]);
});

test('a member that is not Ready yet, and that somebody else evicts at that moment, is waited for', async () => {
  const ground = await begun(3);
  const before = await uidsOf(ground, podKind);
  const seen = { most: 0, evicted: 0 };
  const evictOnce: WriteInterceptor = async (write, go) => {
    if (write === counting && seen.evicted === 0) {
      await evictFirst(ground, (pod) => !isReady(pod));
      seen.evicted += 1;
    }
    const written = await go();
    seen.most = Math.max(seen.most, await stopped(ground));
    return written;
  };
  const operator = new TestOperator(ground, slowKubelet(ground, evictOnce));
  await reconcileUntil(
    ground,
    operator,
    async () => !(await uidsOf(ground, podKind)).some((uid) => before.includes(uid)),
  );
  expect(seen).toEqual({ most: 1, evicted: 1 });
});
