// A rollout waits for a maintenance window: the loop against fakes. It starts when a window opens, and stops between
// two members when the window closes. Repairs never wait.
import { expect, test } from '@jest/globals';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const time = (text: string): number => Date.parse(`2026-01-${text}:00Z`);
const changed = {
  etcd: { snapshotCount: 20_000 },
  maintenance: { windows: [{ schedule: '0 2 * * *', duration: '1h' }] },
};

const statusOf = async (env: TestEnv) => (await env.cluster()).status;
const planOf = async (env: TestEnv) => (await statusOf(env))?.plan;
const isHeld = async (env: TestEnv): Promise<boolean> => (await planOf(env))?.reason === 'WaitingForWindow';

/** Pods with the changed spec. */
const renewed = async (env: TestEnv): Promise<number> =>
  (await listAll(env, podKind)).filter(
    ({ spec }) => spec?.containers[0]?.args?.includes('--snapshot-count=20000') === true,
  ).length;

async function looks(env: TestEnv, operator: TestOperator, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await operator.pass();
    await env.moves();
  }
}

async function begun(size: number): Promise<{ env: TestEnv; operator: TestOperator }> {
  const env = new TestEnv();
  await createSettled(env, { size });
  await editSpec(env, changed);
  return { env, operator: new TestOperator(env) };
}

test('the rollout starts in a window, stops between two members when it closes, and continues in the next window', async () => {
  const { env, operator } = await begun(3);
  await looks(env, operator, 5);
  expect([await renewed(env), await planOf(env)]).toMatchObject([
    0,
    { reason: 'WaitingForWindow', untilTime: '2026-01-01T02:00:00Z' },
  ]);

  env.now = time('01T02:00');
  await reconcileUntil(env, operator, async () => (await renewed(env)) === 1);
  env.now = time('01T03:00');
  await reconcileUntil(env, operator, () => isHeld(env));
  await looks(env, operator, 5);
  expect([await renewed(env), await planOf(env)]).toMatchObject([1, { untilTime: '2026-01-02T02:00:00Z' }]);
  expect(await statusOf(env)).toMatchObject({ readyMembers: 3, rollout: { updated: 1 } });

  env.now = time('02T02:00');
  await reconcileUntil(env, operator, () => isSettled(env));
  expect([await renewed(env), operator.errors]).toEqual([3, []]);
  await expectCompleteCluster(env, 3);
});

test('a replacement of the only voter starts in a window, and does not stop when it closes', async () => {
  const { env, operator } = await begun(1);
  await looks(env, operator, 5);
  expect([(await listAll(env, podKind)).length, (await planOf(env))?.reason]).toEqual([1, 'WaitingForWindow']);

  env.now = time('01T02:00');
  await reconcileUntil(env, operator, async () => (await listAll(env, podKind)).length === 2);
  env.now = time('01T03:00');
  await reconcileUntil(env, operator, () => isSettled(env));
  expect([await renewed(env), operator.errors]).toEqual([1, []]);
  await expectCompleteCluster(env, 1);
});

test('a lost Pod is replaced at once', async () => {
  const { env, operator } = await begun(3);
  await looks(env, operator, 2);
  await env.deletePods();
  await reconcileUntil(env, operator, async () => (await statusOf(env))?.readyMembers === 3);
  expect(env.now).toBeLessThan(time('01T02:00'));
  await reconcileUntil(env, operator, () => isSettled(env));
  await expectCompleteCluster(env, 3);
});

test('the operator looks again when the window opens', async () => {
  const { env, operator } = await begun(3);
  await looks(env, operator, 3);
  env.now = time('01T02:00') - 1_500;
  await operator.pass();
  expect([await isHeld(env), operator.nextMs]).toEqual([true, 1_500]);
});

test('changes of maintenance windows and rollout.paused apply at once', async () => {
  const { env, operator } = await begun(3);
  await looks(env, operator, 3);
  await editSpec(env, { maintenance: null, rollout: { paused: true } });
  await looks(env, operator, 2);
  expect((await planOf(env))?.reason).toBe('RolloutPaused');
  await editSpec(env, { rollout: { paused: false } });
  await reconcileUntil(env, operator, () => isSettled(env));
  expect([await renewed(env), (await env.others.list(podKind, { namespace: at.namespace })).items.length]).toEqual([
    3, 3,
  ]);
});
