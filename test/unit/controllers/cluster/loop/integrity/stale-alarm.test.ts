// A member that is cut off keeps an alarm that the quorum has disarmed. Through the whole loop.
import { expect, test } from '@jest/globals';
import { restoreNewest, startDrivenCluster, type DrivenCluster } from '../../../../../support/loop/driven-cluster.ts';

/** A member lost its peers under the alarm CORRUPT, and has not learned that the others have disarmed it. */
async function keepStaleAlarm({ env, names }: DrivenCluster): Promise<void> {
  const host = env.kubelet.addressOf((await names())[2] ?? '');
  const { etcd } = env;
  const [status, members] = [etcd.status.bind(etcd), etcd.members.bind(etcd)];
  etcd.status = async (to) => ({
    ...(await status(to)),
    ...(to.host === host && { leader: 0n, alarms: [{ type: 'CORRUPT', memberID: 0xabcdn }] }),
  });
  etcd.members = (...args) => (args[0].host === host ? Promise.reject(new Error('no leader')) : members(...args));
}

test('the stale alarm of a member without a leader does not make the cluster unavailable', async () => {
  const c = await startDrivenCluster({ size: 3 });
  await keepStaleAlarm(c);
  await c.passes(4);
  expect((await c.status()).conditions?.find(({ type }) => type === 'Available')).toMatchObject({ status: 'True' });
});

test('a restore of the newest data keeps all writes despite a stale alarm', async () => {
  const c = await startDrivenCluster({ size: 3 });
  await keepStaleAlarm(c);
  await c.replaceData(restoreNewest);
  expect((await c.resultOf('replace'))?.message).toContain('all writes of the old members');
});
