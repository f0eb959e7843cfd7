// A member with a stalled disk in the whole loop: from its metrics to its replacement.
import { expect, test } from '@jest/globals';
import { RestartLimiter } from '../../../../../../src/controllers/cluster/scheduling/restart-limiter.ts';
import type { Etcd } from '../../../../../../src/etcd/etcd.ts';
import { claimKind } from '../../../../../../src/kube/objects.ts';
import { etcdTimeout } from '../../../../../support/fakes/etcd-errors.ts';
import { createSettled, listAll } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { interceptedEtcd, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

/** The member answers Status and metrics, but no read, and its log stands. */
function withStalledDisk({ etcd, kubelet }: TestEnv, name: string): Etcd {
  return {
    ...interceptedEtcd(
      () => etcd,
      (_, go) => go(),
    ),
    members: (at) => (at.host === kubelet.addressOf(name) ? Promise.reject(etcdTimeout(at.host)) : etcd.members(at)),
    async metrics(at) {
      const index = at.host === kubelet.addressOf(name) ? 1 : etcd.logOf(at.host).length;
      const raft = { fsyncs: index, fsyncSeconds: index / 1000, committed: index, applied: index, hasLeader: true };
      return { ...(await etcd.metrics(at)), raft };
    },
  };
}

test('a stuck member is reported, restarted once and replaced, and keeps its PVC', async () => {
  const env = new TestEnv();
  await createSettled(env, { recovery: { replaceAfter: '10s' } });
  const members = async () => (await env.cluster()).status?.members ?? [];
  const { name = '' } = (await members()).find(({ leader }) => leader !== true) ?? {};
  const operator = new TestOperator(env, undefined, { etcd: () => withStalledDisk(env, name) });
  await reconcileUntil(env, operator, async () => (await members()).every((m) => m.name !== name));
  await untilSettled(env, operator);
  const expected = ['MemberDegraded', 'RestartingStuckMember', 'RemovingVoter'];
  expect(operator.events.map(({ reason }) => reason).filter((reason) => expected.includes(reason))).toEqual(expected);
  expect((await listAll(env, claimKind)).map(({ metadata }) => metadata?.name)).toContain(name);
  expect((await env.cluster()).status?.phase).toBe('Healthy');
  env.etcd.tick(3);
  expect([env.etcd.violations, env.etcd.missingWrites()]).toEqual([[], []]);
});

test('three clusters a minute can restart a stuck member', () => {
  const limiter = new RestartLimiter();
  expect(['a', 'b', 'c', 'd', 'a'].map((key) => limiter.tryAcquire(key, 0))).toEqual([true, true, true, false, true]);
  expect([limiter.tryAcquire('d', 59_999), limiter.tryAcquire('d', 60_000)]).toEqual([false, true]);
});
