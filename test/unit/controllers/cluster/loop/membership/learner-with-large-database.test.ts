// A new member copies a large database for longer than `recovery.replaceAfter`: the whole loop against fakes.
import { expect, jest, test } from '@jest/globals';
import { EtcdError } from '../../../../../../src/errors.ts';
import { editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

/** As real etcd: until a learner has applied the raft snapshot of the leader, it has no data and answers no client. */
function copySlowly(env: TestEnv, copyMs: number): void {
  const { etcd } = env;
  const since = new Map<string, number>();
  const isCopying = (host: string): boolean => env.now - (since.get(host) ?? -Infinity) < copyMs;
  const progress = etcd.progress;
  const status = etcd.status.bind(etcd);
  jest.spyOn(etcd, 'progress').mockImplementation(async (at) => {
    if (!since.has(at.host)) since.set(at.host, env.now);
    return isCopying(at.host) ? { applied: 0, isWaiting: false, isCopying: true } : progress(at);
  });
  jest.spyOn(etcd, 'status').mockImplementation(async (at) => {
    if (isCopying(at.host)) throw new EtcdError('DeadlineExceeded', 'no answer in time');
    return status(at);
  });
}

test('the learner stays until it has the data', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 1 });
  copySlowly(env, 400_000);
  await editSpec(env, { size: 3 });
  const operator = new TestOperator(env);
  const told = new Set<string>();
  const degraded = new Set<string | undefined>();
  const isWhole = async (): Promise<boolean> => {
    const { status } = await env.cluster();
    told.add(status?.plan?.reason ?? '');
    degraded.add(status?.conditions?.find((c) => c.type === 'Degraded' && c.status === 'True')?.reason);
    return status?.size === 3;
  };
  for (let pass = 0; pass < 900 && !(await isWhole()); pass += 1) {
    await operator.pass();
    await env.moves();
  }
  expect([...told]).not.toContain('RemovingLearner');
  expect([...degraded]).toContain('TwoVoters');
  await untilSettled(env, operator);
  await expectCompleteCluster(env, 3);
});
