// Rebalancing in the whole loop, with an operator that stops at any write, and with a Kubernetes that refuses.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../../../src/errors.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const statusOf = async (env: TestEnv) => (await env.cluster()).status;
const memberNames = async (env: TestEnv) => (await statusOf(env))?.members?.map(({ name }) => name);

/** Three members on two nodes, whose attempt is due. The next Pod gets the last of `nodes`, or with two a taken one. */
async function dueCluster(nodes: 2 | 4): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 2;
  await createSettled(env, { size: 3, placement: { rebalance: 'Automatic' } });
  env.kubelet.nodes = nodes;
  env.now += 600_000;
  return env;
}

/** Reconciles until the plan is settled, and `status.rebalance` has this many failures, or none. */
const untilAttemptEnds = (env: TestEnv, operator: TestOperator, failedAttempts?: number) =>
  reconcileUntil(env, operator, async () => {
    const { plan, rebalance } = (await statusOf(env)) ?? {};
    const isOver =
      failedAttempts === undefined
        ? rebalance === undefined
        : rebalance?.failedAttempts === failedAttempts && (rebalance.attempt ?? rebalance.discarded) === undefined;
    return plan?.kind === 'Settled' && isOver;
  });

test('a member moves to a free node, and its PVC is deleted', async () => {
  const env = await dueCluster(4);
  const before = await memberNames(env);
  await untilAttemptEnds(env, new TestOperator(env));
  await expectCompleteCluster(env, 3);
  expect((await memberNames(env))?.filter((name) => before?.includes(name))).toHaveLength(2);
  expect(await statusOf(env)).toMatchObject({ nodeFailuresTolerated: 1, phase: 'Healthy' });
});

test('with nowhere better to go, no member changes, wherever the operator stops', async () => {
  const env = await dueCluster(2);
  const before = await memberNames(env);
  const { operator, left } = captureInterruptions(env, 'after');
  await untilAttemptEnds(env, operator, 1);
  expect(left.length).toBeGreaterThan(6);
  for (const { env: stopped, at } of left) {
    const next = new TestOperator(stopped);
    // An attempt whose Pod was never created ends by its time limit.
    for (let pass = 0; pass < 3; pass += 1) await next.pass().then(() => stopped.moves());
    stopped.now += 600_000;
    await untilAttemptEnds(stopped, next, 1);
    await expectCompleteCluster(stopped, 3, at);
    expect({ at, members: await memberNames(stopped) }).toEqual({ at, members: before });
  }
});

test.each(['Pod', 'PersistentVolumeClaim'])('a refused %s ends the attempt, and stalls nothing', async (refused) => {
  const env = await dueCluster(4);
  env.admit = ({ kind }, object) => {
    if (kind === refused) throw new KubeError('Forbidden', 'exceeded quota: compute');
    return object;
  };
  const operator = new TestOperator(env);
  await untilAttemptEnds(env, operator, 1);
  await expectCompleteCluster(env, 3);
  const { rebalance, history = [], phase } = (await statusOf(env)) ?? {};
  expect(rebalance?.lastFailure).toContain('exceeded quota');
  expect({ phase, stalls: history.filter(({ kind }) => kind === 'Stalled') }).toEqual({ phase: 'Healthy', stalls: [] });
});

test.each([
  ['the next attempt', 0],
  ['the time limit of an attempt', 1],
])('%s does not wait for a date in the future', async (_, passes) => {
  const env = await dueCluster(2);
  const stepMs = 45 * 24 * 3_600_000;
  // The step back must not make the CAs invalid, because their replacement would end the attempt.
  if (passes > 0) env.now += stepMs;
  for (let pass = 0; pass < passes; pass += 1) await new TestOperator(env).pass();
  expect((await statusOf(env))?.rebalance?.attempt !== undefined).toBe(passes > 0);
  env.now -= stepMs;
  await new TestOperator(env).pass();
  const { nextAttemptTime, attempt } = (await statusOf(env))?.rebalance ?? {};
  expect(Date.parse(nextAttemptTime ?? attempt?.startTime ?? '')).toBeLessThanOrEqual(env.now + 600_000);
});
