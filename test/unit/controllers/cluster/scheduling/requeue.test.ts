// Polls and metrics are left out only where no decision comes later for it: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { requeueDelayMs } from '../../../../../src/controllers/cluster/scheduling/requeue.ts';
import { wait } from '../../../../../src/controllers/cluster/rules/shared/rule.ts';
import { now, observed } from '../../../../support/builders/observed.ts';
import { createSettled, editSpec } from '../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { interceptedEtcd, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const settled = new TestEnv();
await createSettled(settled, { size: 3 });

const rollout = { etcd: { snapshotCount: 20_000 } };

/** Edits the spec, and reconciles until the operator waits for this reason. */
async function waitingFor(reason: string, spec: object) {
  const env = new TestEnv(settled);
  /** The pages that the operator has fetched from members. */
  const fetched: string[] = [];
  const etcd = interceptedEtcd(
    () => env.etcd,
    (_, go) => go(),
  );
  etcd.metrics = (to, only) => env.etcd.metrics(to, only).finally(() => fetched.push(only ?? 'withVersion'));
  const operator = new TestOperator(env, undefined, { etcd: () => etcd });
  const plan = async () => (await env.cluster()).status?.plan;
  await editSpec(env, spec);
  for (let passes = 0; passes < 100; passes += 1) {
    await operator.pass();
    const { kind, reason: found } = (await plan()) ?? {};
    if (kind === 'Wait' && found === reason) return { env, operator, plan, fetched };
    if (kind !== 'Act') await env.moves();
  }
  throw new Error(`the operator never waited for ${reason}`);
}

test.each([
  ['RollingOut', 1_000, rollout],
  ['WaitingForDeletedPods', 1_000, rollout],
  ['WaitingForMembers', 1_000, { size: 5 }],
  ['WaitingForLearner', 250, { size: 5 }],
])('the wait %s is polled after %d ms', async (reason, ms, spec) => {
  expect((await waitingFor(reason, spec)).operator.nextMs).toBe(ms);
});

test('a member that runs and does not serve yet is polled after 250 ms', async () => {
  const { env, operator, plan } = await waitingFor('RollingOut', rollout);
  const status = env.etcd.status.bind(env.etcd);
  const { member = '' } = (await env.cluster()).status?.rollout ?? {};
  env.etcd.status = (to) =>
    to.host === env.kubelet.addressOf(member) ? Promise.reject(new Error('starting')) : status(to);
  const isRunning = () =>
    operator.memory.observed('prod/shop')?.members.every(({ pod }) => pod?.container.state === 'running') === true;
  await reconcileUntil(env, operator, async () => isRunning() && (await plan())?.kind === 'Wait');
  expect([(await plan())?.reason, operator.nextMs]).toEqual(['RollingOut', 250]);
});

test('a timer ends a wait as early as with a poll every 250 ms', async () => {
  const msUntilRestart = async (delayOf: (operator: TestOperator) => number) => {
    const { env, operator, plan } = await waitingFor('WithdrawingMember', rollout);
    await env.moves();
    const from = env.now;
    await operator.pass();
    // A watch event between two polls.
    env.now += 400;
    await operator.pass();
    let polls = 0;
    for (; (await plan())?.kind === 'Wait'; polls += 1) {
      env.now += delayOf(operator);
      await operator.pass();
    }
    return { ms: env.now - from, polls };
  };
  const polled = await msUntilRestart(() => 250);
  const asked = await msUntilRestart(({ nextMs = 0 }) => nextMs);
  expect(asked.ms).toBeLessThanOrEqual(polled.ms);
  expect(asked.polls).toBeLessThan(polled.polls / 2);
});

test.each(['WaitingForDeletedPods', 'RollingOut'])(
  'a rollout fetches no metrics for %s, unless it lasts',
  async (reason) => {
    const { env, operator, fetched } = await waitingFor(reason, rollout);
    const pagesAfter = async (ms: number) => {
      env.now += ms;
      fetched.length = 0;
      await operator.pass();
      return fetched.length;
    };
    expect([await pagesAfter(0), await pagesAfter(10_000)]).toEqual([0, 2]);
  },
);

test.each([
  ['a setting', false, rollout],
  ['the version', true, { version: '3.7.3' }],
])('a change of %s reads the cluster version: %s', async (_, isRead, spec) => {
  const { fetched } = await waitingFor('WithdrawingMember', spec);
  expect([fetched.length > 0, fetched.includes('withVersion')]).toEqual([true, isRead]);
});

test.each([
  ['at its announced end, counted from the end of the reconcile', 130, 100],
  ['at once, if it has ended during the reconcile', 20, 0],
  ['as usual, if its end had passed before', -1, 250],
])('a wait is looked at again %s', (_, endsInMs, ms) => {
  const plan = { ...wait('WaitingForLearner', '', { until: now + endsInMs }), held: [] };
  expect(requeueDelayMs({ observed: observed(), asked: [] }, plan, now + 30)).toBe(ms);
});
