// An observation for the debug pages, by a replica that does not work on the cluster.
import { expect, test } from '@jest/globals';
import { Memory } from '../../../../src/controllers/cluster/memory.ts';
import { visit } from '../../../../src/controllers/cluster/visit.ts';
import { agents } from '../../../support/builders/agents.ts';
import { membersOf } from '../../../support/loop/corrupt.ts';
import { settled } from '../../../support/loop/lifecycle.ts';
import { Ground } from '../../../support/loop/loop.ts';
import { settings } from './desired/example.ts';

test('it asks no member for a hash, also where an alarm calls for a comparison', async () => {
  const ground = new Ground();
  await settled(ground, { size: 3 });
  const [member] = await membersOf(ground);
  const { kube, etcd, feeders, kubelet } = ground;
  etcd.raiseAlarm(kubelet.addressOf(member?.name ?? ''), { type: 'CORRUPT' });
  const sources = { kube, etcd, feeders, settings, agents, now: () => ground.now };
  const observed = await visit(sources, new Memory(() => true), 'prod/shop');
  expect(Object.values(observed?.comparison?.hashes ?? {})).toEqual(['', '', '']);
});
