// A rollout waits for a maintenance window: the loop against fakes. It starts when a window opens, and stops between two members when the window
// closes. Repairs never wait.
import { expect, test } from '@jest/globals';
import { podKind } from '../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const time = (text: string): number => Date.parse(`2026-01-${text}:00Z`);
const changed = {
  etcd: { snapshotCount: 20_000 },
  maintenance: { windows: [{ schedule: '0 2 * * *', duration: '1h' }] },
};

const statusOf = async (ground: TestEnv) => (await ground.cluster()).status;
const planOf = async (ground: TestEnv) => (await statusOf(ground))?.plan;
const isHeld = async (ground: TestEnv): Promise<boolean> => (await planOf(ground))?.reason === 'WaitingForWindow';

/** Pods with the changed spec. */
const renewed = async (ground: TestEnv): Promise<number> =>
  (await listAll(ground, podKind)).filter(
    ({ spec }) => spec?.containers[0]?.args?.includes('--snapshot-count=20000') === true,
  ).length;

async function looks(ground: TestEnv, operator: TestOperator, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await operator.pass();
    await ground.moves();
  }
}

async function begun(size: number): Promise<{ ground: TestEnv; operator: TestOperator }> {
  const ground = new TestEnv();
  await createSettled(ground, { size });
  await editSpec(ground, changed);
  return { ground, operator: new TestOperator(ground) };
}

test('the rollout starts in a window, stops between two members when it closes, and continues in the next window', async () => {
  const { ground, operator } = await begun(3);
  await looks(ground, operator, 5);
  expect([await renewed(ground), await planOf(ground)]).toMatchObject([
    0,
    { reason: 'WaitingForWindow', untilTime: '2026-01-01T02:00:00Z' },
  ]);

  ground.now = time('01T02:00');
  await reconcileUntil(ground, operator, async () => (await renewed(ground)) === 1);
  ground.now = time('01T03:00');
  await reconcileUntil(ground, operator, () => isHeld(ground));
  await looks(ground, operator, 5);
  expect([await renewed(ground), await planOf(ground)]).toMatchObject([1, { untilTime: '2026-01-02T02:00:00Z' }]);
  expect(await statusOf(ground)).toMatchObject({ readyMembers: 3, rollout: { updated: 1 } });

  ground.now = time('02T02:00');
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect([await renewed(ground), operator.errors]).toEqual([3, []]);
  await expectCompleteCluster(ground, 3);
});

test('a replacement of the only voter starts in a window, and does not stop when it closes', async () => {
  const { ground, operator } = await begun(1);
  await looks(ground, operator, 5);
  expect([(await listAll(ground, podKind)).length, (await planOf(ground))?.reason]).toEqual([1, 'WaitingForWindow']);

  ground.now = time('01T02:00');
  await reconcileUntil(ground, operator, async () => (await listAll(ground, podKind)).length === 2);
  ground.now = time('01T03:00');
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect([await renewed(ground), operator.errors]).toEqual([1, []]);
  await expectCompleteCluster(ground, 1);
});

test('a lost Pod is replaced at once', async () => {
  const { ground, operator } = await begun(3);
  await looks(ground, operator, 2);
  await ground.deletePods();
  await reconcileUntil(ground, operator, async () => (await statusOf(ground))?.readyMembers === 3);
  expect(ground.now).toBeLessThan(time('01T02:00'));
  await reconcileUntil(ground, operator, () => isSettled(ground));
  await expectCompleteCluster(ground, 3);
});

test('the operator looks again when the window opens', async () => {
  const { ground, operator } = await begun(3);
  await looks(ground, operator, 3);
  ground.now = time('01T02:00') - 1_500;
  await operator.pass();
  expect([await isHeld(ground), operator.nextMs]).toEqual([true, 1_500]);
});

test('changes of maintenance windows and rollout.paused apply at once', async () => {
  const { ground, operator } = await begun(3);
  await looks(ground, operator, 3);
  await editSpec(ground, { maintenance: null, rollout: { paused: true } });
  await looks(ground, operator, 2);
  expect((await planOf(ground))?.reason).toBe('RolloutPaused');
  await editSpec(ground, { rollout: { paused: false } });
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect([
    await renewed(ground),
    (await ground.others.list(podKind, { namespace: at.namespace })).items.length,
  ]).toEqual([3, 3]);
});
