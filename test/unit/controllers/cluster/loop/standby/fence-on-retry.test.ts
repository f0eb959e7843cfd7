// A second attempt does not change the status. The operator must still write the status first, because another operator
// possibly decided meanwhile.
import { expect, test } from '@jest/globals';
import { EtcdError } from '../../../../../../src/errors.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

test('the operator does not repeat an act if the cluster has changed since the look', async () => {
  const env = new TestEnv();
  await env.create(1);
  await untilSettled(env, new TestOperator(env));
  await env.resize(3);
  let refuses = true;
  const operator = new TestOperator(env, async (write, go) => {
    if (write === 'addLearner' && refuses) throw new EtcdError('UnhealthyCluster', 'etcdserver: unhealthy cluster');
    return go();
  });
  const tries = () => operator.writes.filter((write) => write === 'addLearner').length;
  await reconcileUntil(env, operator, () => Promise.resolve(tries() >= 3));
  refuses = false;

  const before = tries();
  duringTheNextLook(env, () => env.resize(1));
  await operator.pass();
  expect({ tries: tries() - before, writes: operator.writes.slice(-1) }).toEqual({
    tries: 0,
    writes: ['apply EtcdCluster/status'],
  });
  await untilSettled(env, operator);
  await expectCompleteCluster(env, 1);
});

/** Runs after the reads of Kubernetes was read. */
function duringTheNextLook(env: TestEnv, happens: () => Promise<void>): void {
  const { etcd } = env;
  const status = etcd.status.bind(etcd);
  etcd.status = async (to) => {
    etcd.status = status;
    await happens();
    return status(to);
  };
}
