// An EtcdOperation restarts all members. Both controllers run against fakes. An operator stops after each write, and
// another one continues. The end is always the same: each Pod is new, the members are the same, and no write is lost.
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
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../support/loop/operations.ts';
import { sampleOneIn, sampleOf } from '../../../support/sampling.ts';

const planOf = async (env: TestEnv) => (await env.cluster()).status?.plan;
const conditionsOf = (operation: EtcdOperation | undefined): string =>
  (operation?.status?.conditions ?? []).map(({ type, status }) => `${type}=${status}`).join(' ');

async function begun(size: number): Promise<{ env: TestEnv; before: readonly string[] }> {
  const env = new TestEnv();
  await createSettled(env, { size });
  const before = await uidsOf(env, podKind);
  return { env, before };
}

/** The number of Pods that did not exist before. */
async function renewed(env: TestEnv, before: readonly string[]): Promise<number> {
  return (await uidsOf(env, podKind)).filter((uid) => !before.includes(uid)).length;
}

const isOver = (env: TestEnv, name: string) => async (): Promise<boolean> =>
  (await hasOperationSucceeded(env, name)) && (await isSettled(env));

async function looks(env: TestEnv, controllers: ReturnType<typeof withOperations>, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await controllers.pass();
    await env.moves();
  }
}

describe('a restart of three', () => {
  test('replaces each Pod, keeps the members, and shows its progress', async () => {
    const { env, before } = await begun(3);
    const { clusterID, claims } = await identityOf(env);
    await createOperation(env, 'now');
    const operator = new TestOperator(env);
    const operations = new OperationControllerHarness(env);
    const told = new Set<string>();
    await reconcileUntil(env, withOperations(operator, operations), async () => {
      told.add(/\d of \d/.exec((await operationOf(env, 'now'))?.status?.message ?? '')?.[0] ?? '');
      return isOver(env, 'now')();
    });
    expect([...told]).toEqual(['0 of 3', '1 of 3', '2 of 3', '3 of 3']);
    await expectCompleteCluster(env, 3);
    expect(await identityOf(env)).toMatchObject({ clusterID, claims });
    expect([await renewed(env, before), operator.errors, operations.errors]).toEqual([3, [], []]);
    const operation = await operationOf(env, 'now');
    expect(conditionsOf(operation)).toBe('Ready=True Reconciling=False Stalled=False Complete=True');
    expect(operation?.status).toMatchObject({
      result: 'Succeeded',
      message: expect.stringContaining('3 of 3'),
      observedGeneration: 1,
    });
    expect(Date.parse(operation?.status?.startTime ?? '')).toBeLessThan(
      Date.parse(operation?.status?.completionTime ?? ''),
    );
    expect((await env.cluster()).status?.history?.map(({ message }) => message)).toContainEqual(
      expect.stringMatching(/^The operator restarts shop-\w+ [(]3 of 3[)] as EtcdOperation now asks[.]$/),
    );
    expect(operations.events.at(-1)).toEqual({
      type: 'Normal',
      reason: 'Succeeded',
      message: expect.stringContaining('3 of 3'),
    });
  });

  test('happens once', async () => {
    const { env } = await begun(3);
    await createOperation(env, 'now');
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await reconcileUntil(env, controllers, isOver(env, 'now'));
    const after = await uidsOf(env, podKind);
    const operation = await operationOf(env, 'now');
    await looks(env, withOperations(new TestOperator(env), new OperationControllerHarness(env)), 10);
    expect([await uidsOf(env, podKind), await operationOf(env, 'now')]).toEqual([after, operation]);
  });

  test('does not restart Pods that are younger than the operation', async () => {
    const { env } = await begun(3);
    await createOperation(env, 'now');
    await env.deletePods();
    const operator = new TestOperator(env);
    await reconcileUntil(env, withOperations(operator, new OperationControllerHarness(env)), isOver(env, 'now'));
    expect(operator.writes).not.toContain('delete Pod');
  });

  test('continues after an operator has stopped at any write', async () => {
    const { env: whole, before } = await begun(3);
    await createOperation(whole, 'now');
    const { operator, left } = captureInterruptions(whole, 'after');
    await reconcileUntil(whole, withOperations(operator, new OperationControllerHarness(whole)), isOver(whole, 'now'));
    for (const { env, at } of sampleOf(left)) {
      await reconcileUntil(
        env,
        withOperations(new TestOperator(env), new OperationControllerHarness(env)),
        isOver(env, 'now'),
      );
      await expectCompleteCluster(env, 3, `after write ${at}`);
      expect([at, await renewed(env, before)]).toEqual([at, 3]);
    }
  }, 300_000);

  test('applies a change of the spec that comes in the middle, without a second restart of the later members', async () => {
    const { env } = await begun(3);
    await createOperation(env, 'now');
    const operator = new TestOperator(env);
    const controllers = withOperations(operator, new OperationControllerHarness(env));
    await reconcileUntil(env, controllers, async () => (await planOf(env))?.reason === 'RestartingMember');
    await editSpec(env, { resources: { requests: { cpu: '1' } } });
    await reconcileUntil(env, controllers, isOver(env, 'now'));
    await expectCompleteCluster(env, 3);
    const all = (await env.others.list(podKind, { namespace: at.namespace })).items;
    expect(all.map(({ spec }) => spec?.containers[0]?.resources?.requests?.['cpu'])).toEqual(['1', '1', '1']);
    expect(operator.writes.filter((write) => write === 'evict Pod').length).toBeLessThanOrEqual(4);
  });
});

describe('a restart of the only member', () => {
  test('is a replacement', async () => {
    const { env, before } = await begun(1);
    const members = (await env.cluster()).status?.members?.map(({ name }) => name);
    await createOperation(env, 'now');
    const operator = new TestOperator(env);
    const operations = new OperationControllerHarness(env);
    await reconcileUntil(env, withOperations(operator, operations), isOver(env, 'now'));
    await expectCompleteCluster(env, 1);
    expect([await renewed(env, before), operator.errors]).toEqual([1, []]);
    expect((await env.cluster()).status?.members?.map(({ name }) => name)).not.toEqual(members);
    expect((await operationOf(env, 'now'))?.status?.message).toContain('1 of 1');
  });

  test('continues after an operator has stopped at any write', async () => {
    const { env: whole, before } = await begun(1);
    await createOperation(whole, 'now');
    const { operator, left } = captureInterruptions(whole, 'after');
    await reconcileUntil(whole, withOperations(operator, new OperationControllerHarness(whole)), isOver(whole, 'now'));
    for (const { env, at } of sampleOneIn(4, left)) {
      await reconcileUntil(
        env,
        withOperations(new TestOperator(env), new OperationControllerHarness(env)),
        isOver(env, 'now'),
      );
      await expectCompleteCluster(env, 1, `after write ${at}`);
      expect([at, await renewed(env, before)]).toEqual([at, 1]);
    }
  }, 300_000);
});

describe('a restart', () => {
  test('that two operations ask for happens once', async () => {
    const { env, before } = await begun(3);
    await createOperation(env, 'first');
    await createOperation(env, 'second');
    const operator = new TestOperator(env);
    await reconcileUntil(
      env,
      withOperations(operator, new OperationControllerHarness(env)),
      async () =>
        (await hasOperationSucceeded(env, 'first')) &&
        (await hasOperationSucceeded(env, 'second')) &&
        (await isSettled(env)),
    );
    expect(await renewed(env, before)).toBe(3);
    expect(operator.writes.filter((write) => write === 'evict Pod')).toHaveLength(3);
  });

  test('stops between two members if the operation is deleted', async () => {
    const { env, before } = await begun(3);
    await createOperation(env, 'now');
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await reconcileUntil(env, controllers, async () => (await renewed(env, before)) === 1);
    const { metadata } = (await operationOf(env, 'now')) ?? {};
    await env.others.delete(etcdOperations, { ...at, name: 'now' }, metadata?.uid ?? '');
    await reconcileUntil(env, controllers, () => isSettled(env));
    await looks(env, controllers, 5);
    expect(await renewed(env, before)).toBe(1);
    await expectCompleteCluster(env, 3);
  });

  const maintenance = { windows: [{ schedule: '0 2 * * *', duration: '1h' }] };

  test('waits for a maintenance window, and says until when', async () => {
    const { env, before } = await begun(3);
    await editSpec(env, { maintenance });
    await createOperation(env, 'now');
    const operator = new TestOperator(env);
    const operations = new OperationControllerHarness(env);
    await looks(env, withOperations(operator, operations), 4);
    const { status } = await env.cluster();
    expect(status?.plan).toMatchObject({ reason: 'WaitingForWindow', untilTime: '2026-01-01T02:00:00Z' });
    expect(status?.conditions?.find(({ type }) => type === 'Ready')?.status).toBe('True');
    const operation = await operationOf(env, 'now');
    expect(conditionsOf(operation)).toBe('Ready=False Reconciling=False Stalled=False Complete=False');
    expect([operation?.status?.message, operations.nextMs, await renewed(env, before)]).toEqual([
      expect.stringMatching(/0 of 3.*02:00:00Z/),
      5_000,
      0,
    ]);
    env.now = Date.parse('2026-01-01T02:00:00Z');
    await reconcileUntil(env, withOperations(operator, operations), isOver(env, 'now'));
    expect(await renewed(env, before)).toBe(3);
  });

  test('with `ignoreWindow` starts at once', async () => {
    const { env, before } = await begun(3);
    await editSpec(env, { maintenance });
    await createOperation(env, 'now', { ignoreWindow: true });
    await reconcileUntil(
      env,
      withOperations(new TestOperator(env), new OperationControllerHarness(env)),
      isOver(env, 'now'),
    );
    expect([await renewed(env, before), env.now < Date.parse('2026-01-01T02:00:00Z')]).toEqual([3, true]);
  });

  test.each([
    ['paused', { paused: true }, 'Paused'],
    ['paused for rollouts', { rollout: { paused: true } }, 'RolloutPaused'],
  ])('waits while the cluster is %s', async (_, spec, reason) => {
    const { env, before } = await begun(3);
    await editSpec(env, spec);
    await createOperation(env, 'now', { ignoreWindow: true });
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await looks(env, controllers, 4);
    const operation = await operationOf(env, 'now');
    expect([operation?.status?.conditions?.[0]?.reason, await renewed(env, before)]).toEqual([reason, 0]);
    await editSpec(env, { paused: false, rollout: { paused: false } });
    await reconcileUntil(env, controllers, isOver(env, 'now'));
    expect(await renewed(env, before)).toBe(3);
  });

  test('of a hibernated cluster is complete when the cluster runs again', async () => {
    const { env } = await begun(3);
    await editSpec(env, { size: 0 });
    const controllers = withOperations(new TestOperator(env), new OperationControllerHarness(env));
    await reconcileUntil(env, controllers, () => isSettled(env, 'Hibernated'));
    await createOperation(env, 'now');
    await looks(env, controllers, 3);
    expect((await operationOf(env, 'now'))?.status?.message).toContain('spec.size');
    await editSpec(env, { size: 3 });
    await reconcileUntil(env, controllers, isOver(env, 'now'));
    await expectCompleteCluster(env, 3);
  });

  test('waits for a cluster that does not exist yet', async () => {
    const env = new TestEnv();
    await createOperation(env, 'now');
    const operator = new TestOperator(env);
    const operations = new OperationControllerHarness(env);
    await looks(env, withOperations(operator, operations), 2);
    const operation = await operationOf(env, 'now');
    expect(conditionsOf(operation)).toBe('Ready=False Reconciling=False Stalled=True Complete=False');
    expect(operation?.status?.startTime).toBeUndefined();
    await env.create(1);
    await reconcileUntil(env, withOperations(operator, operations), isOver(env, 'now'));
  });

  test('is deleted after `ttlAfterFinished`', async () => {
    const { env } = await begun(1);
    await createOperation(env, 'now', { ttlAfterFinished: '10m' });
    const operator = new TestOperator(env);
    const operations = new OperationControllerHarness(env);
    await reconcileUntil(env, withOperations(operator, operations), isOver(env, 'now'));
    await operations.pass();
    expect(operations.nextMs).toBeLessThanOrEqual(600_000);
    env.now += operations.nextMs ?? 0;
    await operations.pass();
    expect([await operationOf(env, 'now'), operations.errors]).toEqual([undefined, []]);
    await operations.pass();
  });

  test('needs no more looks when it is complete', async () => {
    const { env } = await begun(1);
    await createOperation(env, 'now');
    const operator = new TestOperator(env);
    const operations = new OperationControllerHarness(env);
    await reconcileUntil(env, withOperations(operator, operations), isOver(env, 'now'));
    await operations.pass();
    expect(operations.nextMs).toBeUndefined();
  });
});

test('of two controllers that look at the same time, only one writes', async () => {
  const { env } = await begun(1);
  await createOperation(env, 'now');
  const operator = new TestOperator(env);
  const first = new OperationControllerHarness(env);
  const second = new OperationControllerHarness(env);
  await reconcileUntil(env, { pass: () => operator.pass(), isStopped: false }, () => isSettled(env));
  await Promise.all([first.pass(), second.pass()]);
  expect([first.errors, second.errors]).toEqual([[], []]);
  const { completionTime } = (await operationOf(env, 'now'))?.status ?? {};
  expect([...first.events, ...second.events]).toHaveLength(1);
  env.now += 60_000;
  await second.pass();
  expect((await operationOf(env, 'now'))?.status?.completionTime).toBe(completionTime);
});
