// A second attempt does not change the status. The operator must still write the status first, because another operator possibly decided meanwhile.
import { expect, test } from '@jest/globals';
import { EtcdError } from '../../../../src/errors.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../support/loop/loop.ts';

test('the operator does not repeat an act if the cluster has changed since the look', async () => {
  const ground = new TestEnv();
  await ground.create(1);
  await untilSettled(ground, new TestOperator(ground));
  await ground.resize(3);
  let refuses = true;
  const operator = new TestOperator(ground, async (write, go) => {
    if (write === 'addLearner' && refuses) throw new EtcdError('UnhealthyCluster', 'etcdserver: unhealthy cluster');
    return go();
  });
  const tries = () => operator.writes.filter((write) => write === 'addLearner').length;
  await reconcileUntil(ground, operator, () => Promise.resolve(tries() >= 3));
  refuses = false;

  const before = tries();
  duringTheNextLook(ground, () => ground.resize(1));
  await operator.pass();
  expect({ tries: tries() - before, writes: operator.writes.slice(-1) }).toEqual({
    tries: 0,
    writes: ['apply EtcdCluster/status'],
  });
  await untilSettled(ground, operator);
  await expectCompleteCluster(ground, 1);
});

/** Runs after the reads of Kubernetes was read. */
function duringTheNextLook(ground: TestEnv, happens: () => Promise<void>): void {
  const { etcd } = ground;
  const status = etcd.status.bind(etcd);
  etcd.status = async (to) => {
    etcd.status = status;
    await happens();
    return status(to);
  };
}
