// An observation for the debug pages, by a replica that does not work on the cluster.
import { expect, test } from '@jest/globals';
import { ClusterMemory } from '../../../../../src/controllers/cluster/memory.ts';
import { observeWithoutReconciling } from '../../../../../src/controllers/cluster/observe-read-only.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { membersOf } from '../../../../support/loop/corrupt.ts';
import { createSettled } from '../../../../support/loop/lifecycle.ts';
import { TestEnv } from '../../../../support/loop/loop.ts';
import { settings } from '../desired/example.ts';

test('it asks no member for a hash, also where an alarm calls for a comparison', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const [member] = await membersOf(env);
  const { kube, etcd, feeders, kubelet } = env;
  etcd.raiseAlarm(kubelet.addressOf(member?.name ?? ''), { type: 'CORRUPT' });
  const sources = { kube, etcd, feeders, settings, agents: agentSource, now: () => env.now };
  const observed = await observeWithoutReconciling(sources, new ClusterMemory(() => true), 'prod/shop');
  expect(Object.values(observed?.comparison?.hashes ?? {})).toEqual(['', '', '']);
});
