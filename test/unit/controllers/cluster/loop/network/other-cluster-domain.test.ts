// An operator that is started with another cluster domain (outside of the cluster, say): its members are still its
// members.
import { expect, test } from '@jest/globals';
import { feederClient } from '../../../../../../src/agent/protocol/feeder-client.ts';
import { ClusterMemory } from '../../../../../../src/controllers/cluster/memory.ts';
import { inQuorumGate } from '../../../../../../src/crd/labels.ts';
import { reconcileCluster, type Ports } from '../../../../../../src/controllers/cluster/reconcile.ts';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { settings } from '../../desired/example.ts';
import { agentSource } from '../../../../../support/builders/agents.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const inQuorum = async (env: TestEnv) =>
  (await env.others.list(podKind, {})).items.map(
    (pod) => pod.status?.conditions?.find((c) => c.type === inQuorumGate)?.status,
  );

test('clients keep their members, and a Pod that is deleted comes back', async () => {
  const env = new TestEnv();
  await env.create(3);
  await untilSettled(env, new TestOperator(env));
  const { kube, etcd } = env;
  const ports: Ports = {
    sources: {
      feeders: feederClient,
      kube,
      etcd,
      settings: { ...settings, clusterDomain: 'example.org' },
      agents: agentSource,
      now: () => env.now,
    },
    actors: { feeders: feederClient, kube, etcd, mayWrite: () => undefined, onStep: () => undefined },
    memory: new ClusterMemory(() => false),
    later: () => undefined,
    onDecision: () => undefined,
    onObservation: () => undefined,
    onAccess: () => undefined,
  };
  const passes = async (n: number) => {
    for (let i = 0; i < n; i += 1) {
      await reconcileCluster(ports, `${at.namespace}/${at.name}`);
      await env.moves();
    }
  };
  await passes(4);
  expect(await inQuorum(env)).toEqual(['True', 'True', 'True']);
  expect((await env.cluster()).status).toMatchObject({ size: 3, readyMembers: 3 });
  const [pod] = (await env.others.list(podKind, {})).items;
  env.others.remove(podKind, { ...at, name: pod?.metadata?.name ?? '' });
  await passes(8);
  expect(await inQuorum(env)).toEqual(['True', 'True', 'True']);
});
