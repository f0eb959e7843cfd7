// A second attempt does not change the status. The operator must still write the status first, because another operator possibly decided meanwhile.
import { expect, test } from '@jest/globals';
import { EtcdError } from '../../../../src/errors.ts';
import { expectWhole, untilSettled, untilTrue } from '../../../support/loop/loop-end.ts';
import { Ground, Operator } from '../../../support/loop/loop.ts';

test('the operator does not repeat an act if the cluster has changed since the look', async () => {
  const ground = new Ground();
  await ground.create(1);
  await untilSettled(ground, new Operator(ground));
  await ground.resize(3);
  let refuses = true;
  const operator = new Operator(ground, async (write, go) => {
    if (write === 'addLearner' && refuses) throw new EtcdError('UnhealthyCluster', 'etcdserver: unhealthy cluster');
    return go();
  });
  const tries = () => operator.writes.filter((write) => write === 'addLearner').length;
  await untilTrue(ground, operator, () => Promise.resolve(tries() >= 3));
  refuses = false;

  const before = tries();
  duringTheNextLook(ground, () => ground.resize(1));
  await operator.pass();
  expect({ tries: tries() - before, writes: operator.writes.slice(-1) }).toEqual({
    tries: 0,
    writes: ['apply EtcdCluster/status'],
  });
  await untilSettled(ground, operator);
  await expectWhole(ground, 1);
});

/** Runs after the reads of Kubernetes was read. */
function duringTheNextLook(ground: Ground, happens: () => Promise<void>): void {
  const { etcd } = ground;
  const status = etcd.status.bind(etcd);
  etcd.status = async (to) => {
    etcd.status = status;
    await happens();
    return status(to);
  };
}
