// An EtcdOperation restarts all members. Both controllers run against fakes. An operator stops after each write, and another one continues.
// The end is always the same: each Pod is new, the members are the same, and no write is lost.
import { describe, expect, test } from '@jest/globals';
import type { EtcdOperation } from '../../../../src/crd/schema/etcdoperation.ts';
import { etcdOperations } from '../../../../src/crd/kinds.ts';
import { podKind } from '../../../../src/kube/objects.ts';
import { editSpec, identityOf, isSettled, createSettled, uidsOf } from '../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { captureInterruptions } from '../../../support/loop/interruptions.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  isDone,
  operationOf,
  OperationControllerHarness,
} from '../../../support/loop/operations.ts';
import { sampleOneIn, sampleOf } from '../../../support/sampling.ts';

const planOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan;
const conditionsOf = (operation: EtcdOperation | undefined): string =>
  (operation?.status?.conditions ?? []).map(({ type, status }) => `${type}=${status}`).join(' ');

async function begun(size: number): Promise<{ ground: TestEnv; before: readonly string[] }> {
  const ground = new TestEnv();
  await createSettled(ground, { size });
  const before = await uidsOf(ground, podKind);
  return { ground, before };
}

/** The number of Pods that did not exist before. */
async function renewed(ground: TestEnv, before: readonly string[]): Promise<number> {
  return (await uidsOf(ground, podKind)).filter((uid) => !before.includes(uid)).length;
}

const isOver = (ground: TestEnv, name: string) => async (): Promise<boolean> =>
  (await isDone(ground, name)) && (await isSettled(ground));

async function looks(ground: TestEnv, controllers: ReturnType<typeof withOperations>, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await controllers.pass();
    await ground.moves();
  }
}

describe('a restart of three', () => {
  test('replaces each Pod, keeps the members, and shows its progress', async () => {
    const { ground, before } = await begun(3);
    const { clusterID, claims } = await identityOf(ground);
    await createOperation(ground, 'now');
    const operator = new TestOperator(ground);
    const operations = new OperationControllerHarness(ground);
    const told = new Set<string>();
    await reconcileUntil(ground, withOperations(operator, operations), async () => {
      told.add(/\d of \d/.exec((await operationOf(ground, 'now'))?.status?.message ?? '')?.[0] ?? '');
      return isOver(ground, 'now')();
    });
    expect([...told]).toEqual(['0 of 3', '1 of 3', '2 of 3', '3 of 3']);
    await expectCompleteCluster(ground, 3);
    expect(await identityOf(ground)).toMatchObject({ clusterID, claims });
    expect([await renewed(ground, before), operator.errors, operations.errors]).toEqual([3, [], []]);
    const operation = await operationOf(ground, 'now');
    expect(conditionsOf(operation)).toBe('Ready=True Reconciling=False Stalled=False Complete=True');
    expect(operation?.status).toMatchObject({
      result: 'Succeeded',
      message: expect.stringContaining('3 of 3'),
      observedGeneration: 1,
    });
    expect(Date.parse(operation?.status?.startTime ?? '')).toBeLessThan(
      Date.parse(operation?.status?.completionTime ?? ''),
    );
    expect((await ground.cluster()).status?.history?.map(({ message }) => message)).toContainEqual(
      expect.stringMatching(/^The operator restarts shop-\w+ [(]3 of 3[)] as EtcdOperation now asks[.]$/),
    );
    expect(operations.events.at(-1)).toEqual({
      type: 'Normal',
      reason: 'Succeeded',
      message: expect.stringContaining('3 of 3'),
    });
  });

  test('happens once', async () => {
    const { ground } = await begun(3);
    await createOperation(ground, 'now');
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await reconcileUntil(ground, controllers, isOver(ground, 'now'));
    const after = await uidsOf(ground, podKind);
    const operation = await operationOf(ground, 'now');
    await looks(ground, withOperations(new TestOperator(ground), new OperationControllerHarness(ground)), 10);
    expect([await uidsOf(ground, podKind), await operationOf(ground, 'now')]).toEqual([after, operation]);
  });

  test('does not restart Pods that are younger than the operation', async () => {
    const { ground } = await begun(3);
    await createOperation(ground, 'now');
    await ground.deletePods();
    const operator = new TestOperator(ground);
    await reconcileUntil(
      ground,
      withOperations(operator, new OperationControllerHarness(ground)),
      isOver(ground, 'now'),
    );
    expect(operator.writes).not.toContain('delete Pod');
  });

  test('continues after an operator has stopped at any write', async () => {
    const { ground: whole, before } = await begun(3);
    await createOperation(whole, 'now');
    const { operator, left } = captureInterruptions(whole, 'after');
    await reconcileUntil(whole, withOperations(operator, new OperationControllerHarness(whole)), isOver(whole, 'now'));
    for (const { ground, at } of sampleOf(left)) {
      await reconcileUntil(
        ground,
        withOperations(new TestOperator(ground), new OperationControllerHarness(ground)),
        isOver(ground, 'now'),
      );
      await expectCompleteCluster(ground, 3, `after write ${at}`);
      expect([at, await renewed(ground, before)]).toEqual([at, 3]);
    }
  }, 300_000);

  test('applies a change of the spec that comes in the middle, without a second restart of the later members', async () => {
    const { ground } = await begun(3);
    await createOperation(ground, 'now');
    const operator = new TestOperator(ground);
    const controllers = withOperations(operator, new OperationControllerHarness(ground));
    await reconcileUntil(ground, controllers, async () => (await planOf(ground))?.reason === 'RestartingMember');
    await editSpec(ground, { resources: { requests: { cpu: '1' } } });
    await reconcileUntil(ground, controllers, isOver(ground, 'now'));
    await expectCompleteCluster(ground, 3);
    const all = (await ground.others.list(podKind, { namespace: at.namespace })).items;
    expect(all.map(({ spec }) => spec?.containers[0]?.resources?.requests?.['cpu'])).toEqual(['1', '1', '1']);
    expect(operator.writes.filter((write) => write === 'evict Pod').length).toBeLessThanOrEqual(4);
  });
});

describe('a restart of the only member', () => {
  test('is a replacement', async () => {
    const { ground, before } = await begun(1);
    const members = (await ground.cluster()).status?.members?.map(({ name }) => name);
    await createOperation(ground, 'now');
    const operator = new TestOperator(ground);
    const operations = new OperationControllerHarness(ground);
    await reconcileUntil(ground, withOperations(operator, operations), isOver(ground, 'now'));
    await expectCompleteCluster(ground, 1);
    expect([await renewed(ground, before), operator.errors]).toEqual([1, []]);
    expect((await ground.cluster()).status?.members?.map(({ name }) => name)).not.toEqual(members);
    expect((await operationOf(ground, 'now'))?.status?.message).toContain('1 of 1');
  });

  test('continues after an operator has stopped at any write', async () => {
    const { ground: whole, before } = await begun(1);
    await createOperation(whole, 'now');
    const { operator, left } = captureInterruptions(whole, 'after');
    await reconcileUntil(whole, withOperations(operator, new OperationControllerHarness(whole)), isOver(whole, 'now'));
    for (const { ground, at } of sampleOneIn(4, left)) {
      await reconcileUntil(
        ground,
        withOperations(new TestOperator(ground), new OperationControllerHarness(ground)),
        isOver(ground, 'now'),
      );
      await expectCompleteCluster(ground, 1, `after write ${at}`);
      expect([at, await renewed(ground, before)]).toEqual([at, 1]);
    }
  }, 300_000);
});

describe('a restart', () => {
  test('that two operations ask for happens once', async () => {
    const { ground, before } = await begun(3);
    await createOperation(ground, 'first');
    await createOperation(ground, 'second');
    const operator = new TestOperator(ground);
    await reconcileUntil(
      ground,
      withOperations(operator, new OperationControllerHarness(ground)),
      async () => (await isDone(ground, 'first')) && (await isDone(ground, 'second')) && (await isSettled(ground)),
    );
    expect(await renewed(ground, before)).toBe(3);
    expect(operator.writes.filter((write) => write === 'evict Pod')).toHaveLength(3);
  });

  test('stops between two members if the operation is deleted', async () => {
    const { ground, before } = await begun(3);
    await createOperation(ground, 'now');
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await reconcileUntil(ground, controllers, async () => (await renewed(ground, before)) === 1);
    const { metadata } = (await operationOf(ground, 'now')) ?? {};
    await ground.others.delete(etcdOperations, { ...at, name: 'now' }, metadata?.uid ?? '');
    await reconcileUntil(ground, controllers, () => isSettled(ground));
    await looks(ground, controllers, 5);
    expect(await renewed(ground, before)).toBe(1);
    await expectCompleteCluster(ground, 3);
  });

  const maintenance = { windows: [{ schedule: '0 2 * * *', duration: '1h' }] };

  test('waits for a maintenance window, and says until when', async () => {
    const { ground, before } = await begun(3);
    await editSpec(ground, { maintenance });
    await createOperation(ground, 'now');
    const operator = new TestOperator(ground);
    const operations = new OperationControllerHarness(ground);
    await looks(ground, withOperations(operator, operations), 4);
    const { status } = await ground.cluster();
    expect(status?.plan).toMatchObject({ reason: 'WaitingForWindow', untilTime: '2026-01-01T02:00:00Z' });
    expect(status?.conditions?.find(({ type }) => type === 'Ready')?.status).toBe('True');
    const operation = await operationOf(ground, 'now');
    expect(conditionsOf(operation)).toBe('Ready=False Reconciling=True Stalled=False Complete=False');
    expect([operation?.status?.message, operations.nextMs, await renewed(ground, before)]).toEqual([
      expect.stringMatching(/0 of 3.*02:00:00Z/),
      5_000,
      0,
    ]);
    ground.now = Date.parse('2026-01-01T02:00:00Z');
    await reconcileUntil(ground, withOperations(operator, operations), isOver(ground, 'now'));
    expect(await renewed(ground, before)).toBe(3);
  });

  test('with `ignoreWindow` starts at once', async () => {
    const { ground, before } = await begun(3);
    await editSpec(ground, { maintenance });
    await createOperation(ground, 'now', { ignoreWindow: true });
    await reconcileUntil(
      ground,
      withOperations(new TestOperator(ground), new OperationControllerHarness(ground)),
      isOver(ground, 'now'),
    );
    expect([await renewed(ground, before), ground.now < Date.parse('2026-01-01T02:00:00Z')]).toEqual([3, true]);
  });

  test.each([
    ['paused', { paused: true }, 'Paused'],
    ['paused for rollouts', { rollout: { paused: true } }, 'RolloutPaused'],
  ])('waits while the cluster is %s', async (_, spec, reason) => {
    const { ground, before } = await begun(3);
    await editSpec(ground, spec);
    await createOperation(ground, 'now', { ignoreWindow: true });
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await looks(ground, controllers, 4);
    const operation = await operationOf(ground, 'now');
    expect([operation?.status?.conditions?.[0]?.reason, await renewed(ground, before)]).toEqual([reason, 0]);
    await editSpec(ground, { paused: false, rollout: { paused: false } });
    await reconcileUntil(ground, controllers, isOver(ground, 'now'));
    expect(await renewed(ground, before)).toBe(3);
  });

  test('of a hibernated cluster is complete when the cluster runs again', async () => {
    const { ground } = await begun(3);
    await editSpec(ground, { size: 0 });
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await reconcileUntil(ground, controllers, () => isSettled(ground, 'Hibernated'));
    await createOperation(ground, 'now');
    await looks(ground, controllers, 3);
    expect((await operationOf(ground, 'now'))?.status?.message).toContain('spec.size');
    await editSpec(ground, { size: 3 });
    await reconcileUntil(ground, controllers, isOver(ground, 'now'));
    await expectCompleteCluster(ground, 3);
  });

  test('waits for a cluster that does not exist yet', async () => {
    const ground = new TestEnv();
    await createOperation(ground, 'now');
    const operator = new TestOperator(ground);
    const operations = new OperationControllerHarness(ground);
    await looks(ground, withOperations(operator, operations), 2);
    const operation = await operationOf(ground, 'now');
    expect(conditionsOf(operation)).toBe('Ready=False Reconciling=False Stalled=True Complete=False');
    expect(operation?.status?.startTime).toBeUndefined();
    await ground.create(1);
    await reconcileUntil(ground, withOperations(operator, operations), isOver(ground, 'now'));
  });

  test('is deleted after `ttlAfterFinished`', async () => {
    const { ground } = await begun(1);
    await createOperation(ground, 'now', { ttlAfterFinished: '10m' });
    const operator = new TestOperator(ground);
    const operations = new OperationControllerHarness(ground);
    await reconcileUntil(ground, withOperations(operator, operations), isOver(ground, 'now'));
    await operations.pass();
    expect(operations.nextMs).toBeLessThanOrEqual(600_000);
    ground.now += operations.nextMs ?? 0;
    await operations.pass();
    expect([await operationOf(ground, 'now'), operations.errors]).toEqual([undefined, []]);
    await operations.pass();
  });

  test('needs no more looks when it is complete', async () => {
    const { ground } = await begun(1);
    await createOperation(ground, 'now');
    const operator = new TestOperator(ground);
    const operations = new OperationControllerHarness(ground);
    await reconcileUntil(ground, withOperations(operator, operations), isOver(ground, 'now'));
    await operations.pass();
    expect(operations.nextMs).toBeUndefined();
  });
});

test('of two controllers that look at the same time, only one writes', async () => {
  const { ground } = await begun(1);
  await createOperation(ground, 'now');
  const operator = new TestOperator(ground);
  const first = new OperationControllerHarness(ground);
  const second = new OperationControllerHarness(ground);
  await reconcileUntil(ground, { pass: () => operator.pass(), isStopped: false }, () => isSettled(ground));
  await Promise.all([first.pass(), second.pass()]);
  expect([first.errors, second.errors]).toEqual([[], []]);
  const { completionTime } = (await operationOf(ground, 'now'))?.status ?? {};
  expect([...first.events, ...second.events]).toHaveLength(1);
  ground.now += 60_000;
  await second.pass();
  expect((await operationOf(ground, 'now'))?.status?.completionTime).toBe(completionTime);
});
