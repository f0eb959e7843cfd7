// The operator closes its connections to a member when its Pod is deleted, before etcd ends. Otherwise gRPC would
// reconnect for ever.
import { expect, test } from '@jest/globals';
import { feederClient } from '../../../../../../src/agent/protocol/feeder-client.ts';
import { ClusterMemory } from '../../../../../../src/controllers/cluster/memory.ts';
import { reconcileCluster, type Ports } from '../../../../../../src/controllers/cluster/reconcile.ts';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { settings } from '../../desired/example.ts';
import { agentSource } from '../../../../../support/builders/agents.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

async function settled(forgotten: string[]) {
  const env = new TestEnv();
  await env.create(3);
  await untilSettled(env, new TestOperator(env));
  const { kube, etcd } = env;
  etcd.forget = (host?: string) => void forgotten.push(host ?? '');
  const ports: Ports = {
    sources: { feeders: feederClient, kube, etcd, settings, agents: agentSource, now: () => env.now },
    actors: { feeders: feederClient, kube, etcd, mayWrite: () => undefined, onStep: () => undefined },
    memory: new ClusterMemory(() => false),
    later: () => undefined,
    onDecision: () => undefined,
    onObservation: () => undefined,
    onAccess: () => undefined,
  };
  const pass = () => reconcileCluster(ports, `${at.namespace}/${at.name}`);
  await pass();
  const members = (await env.cluster()).status?.members ?? [];
  return { env, pass, addresses: members.map((m) => env.kubelet.addressOf(m.name)) };
}

test('after a Pod was replaced, the operator closes the old connection once', async () => {
  const forgotten: string[] = [];
  const { env, pass, addresses } = await settled(forgotten);
  expect(forgotten).toEqual([]);
  await env.deletePods();
  for (let i = 0; i < 10; i += 1) {
    await env.moves();
    await pass();
  }
  expect(forgotten.sort()).toEqual([...addresses].sort());
});

test('after the EtcdCluster was deleted, the operator closes all connections', async () => {
  const forgotten: string[] = [];
  const { env, pass, addresses } = await settled(forgotten);
  env.others.remove(etcdClusters, at);
  await pass();
  expect(forgotten.sort()).toEqual([...addresses].sort());
});
