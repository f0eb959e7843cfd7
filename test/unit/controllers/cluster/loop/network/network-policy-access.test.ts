// Who reaches which port under the NetworkPolicy that the whole loop has stored.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { recorderPods, recordTask } from '../../../../../../src/controllers/history/recorder-pod.ts';
import { checkPods } from '../../../../../../src/controllers/operation/check-pod.ts';
import { keysPods, keysTask } from '../../../../../../src/controllers/operation/keys-pod.ts';
import type { EtcdCluster } from '../../../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperation } from '../../../../../../src/crd/schema/etcdoperation.ts';
import { labels } from '../../../../../../src/crd/labels.ts';
import {
  configMapKind,
  networkPolicyKind,
  podKind,
  type NetworkPolicy,
  type Pod,
} from '../../../../../../src/kube/objects.ts';
import { isFeederPod } from '../../../../../support/fakes/feeder-pod.ts';
import {
  addUser,
  delegatingAuth,
  grantsRef,
  removeUser,
  untilQuiet,
  warningsOf,
} from '../../../../../support/loop/accounts.ts';
import { podFor } from '../../../../../support/builders/agent-pods.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { createStandby } from '../../../../../support/loop/standbys.ts';
import { foundSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { listAll, editSpec } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestOperator, type TestEnv } from '../../../../../support/loop/loop.ts';
import { admits, type Connection } from '../../../../../support/network-policies.ts';
import {
  policyEnabled,
  labelOperator,
  anyMemberPod,
  openPorts,
  operatorPod,
  podIn,
  policyRef,
  probedPorts,
  runningCluster,
  tunnelPorts,
} from '../../../../../support/loop/policy-cluster.ts';

const outside = '192.0.2.1';

test.each([{}, { clients: [], metrics: [] }])('the lists %j admit nobody', async (lists) => {
  const env = await runningCluster({ networkPolicy: { enabled: true, ...lists } });
  for (const from of [podIn('prod'), podIn('other'), podIn('operators'), outside])
    expect(await openPorts(env, from)).toEqual([]);
});

test('clients get only the client port, and metrics only the metrics port', async () => {
  const clients = [{ podSelector: { matchLabels: { app: 'web' } } }, { ipBlock: { cidr: '192.0.2.0/24' } }];
  const metrics = [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } }];
  const env = await runningCluster({ networkPolicy: { enabled: true, clients, metrics } });
  expect(await openPorts(env, podIn('prod', { app: 'web' }))).toEqual([2379]);
  expect(await openPorts(env, outside)).toEqual([2379]);
  expect(await openPorts(env, podIn('monitoring'))).toEqual([2381]);
  expect(await openPorts(env, podIn('other', { app: 'web' }))).toEqual([]);
});

test('the peer port admits the members and each replica of this operator, and no Pod that only looks like them', async () => {
  const env = await runningCluster();
  const member = await anyMemberPod(env);
  const ofOperator = operatorPod.metadata.labels;
  const ofMember = { ...member.metadata?.labels };
  expect(await openPorts(env, member)).toEqual(probedPorts);
  expect(await openPorts(env, podIn('operators', { ...ofOperator, 'pod-template-hash': 'b' }))).toEqual([
    2379, 2380, 2381,
  ]);
  for (const from of [
    podIn('other', ofMember),
    podIn('prod', { ...ofMember, [labels.cluster]: 'blog' }),
    podIn('prod', ofOperator),
    podIn('operators', { ...ofOperator, 'app.kubernetes.io/instance': 'another' }),
  ])
    expect(await openPorts(env, from)).toEqual([]);
});

test('the feeder ports admit only our own Pods, also if everybody is a client', async () => {
  const everybody = [{ namespaceSelector: {} }];
  const env = await createStandby({ networkPolicy: { enabled: true, clients: everybody, metrics: everybody } });
  await labelOperator(env);
  await untilSettled(env, new TestOperator(env));
  const [feeder = {}] = (await listAll(env, podKind)).filter(isFeederPod);
  const own = [2379, 2380, 2390, 2391, 2399];
  expect(await openPorts(env, feeder)).toEqual(expect.arrayContaining([2379, 2380]));
  for (const from of [await anyMemberPod(env), await podFor('restore')])
    expect(await openPorts(env, from, feeder)).toEqual(expect.arrayContaining(own));
  expect(await openPorts(env, operatorPod, feeder)).toEqual([2379, 2380, 2381, 2390]);
  const another = podIn('prod', { ...feeder.metadata?.labels, [labels.cluster]: 'blog', [labels.feeds]: 'blog' });
  for (const to of [feeder, await anyMemberPod(env)]) expect(await openPorts(env, another, to)).toEqual([2379, 2381]);
});

async function agentsOf(stored: EtcdCluster): Promise<readonly Pod[]> {
  const history = { interval: '10s', keepFor: '7d', baseInterval: '1d' };
  const backup: object = { destination: foundSnapshot.location.destination, history };
  const cluster = { ...stored, spec: { ...stored.spec, backup } };
  const { program } = foundSnapshot;
  const spec: EtcdOperation['spec'] = JSON.parse('{"clusterName": "shop", "check": {}, "listChanges": {"key": "a"}}');
  const operation = { metadata: { ...at, uid: 'u' }, spec };
  const record = recordTask(cluster);
  const keys = keysTask(operation, cluster);
  if (record === undefined || keys === undefined) throw new Error('the cluster has no history');
  return [
    await podFor('snapshot'),
    recorderPods({ cluster, task: record, program, name: 'shop-recorder', shared: undefined }).pod,
    checkPods(operation, cluster, program).pod,
    keysPods({ operation, cluster, program, task: keys, earlier: [] }).pod,
  ];
}

test('each agent that connects to members gets only the client port', async () => {
  const env = await runningCluster();
  for (const agent of await agentsOf(await env.cluster()))
    expect([agent.metadata?.labels, await openPorts(env, agent)]).toEqual([agent.metadata?.labels, [2379]]);
});

describe('delegations', () => {
  const delegations = [{ namespaces: ['blog', 'team-*', 'pro*'], prefix: '/apps/{namespace}/' }];
  const shared = {
    ...policyEnabled,
    size: 1,
    tls: tlsSpec('Require', 'Require'),
    auth: { ...delegatingAuth, delegations },
  };

  async function withTenant(): Promise<TestEnv> {
    const env = await runningCluster(shared);
    await addUser(env, 'team-a/app');
    await untilQuiet(env, new TestOperator(env));
    return env;
  }

  async function admitted(env: TestEnv): Promise<Record<string, readonly number[]>> {
    const names = ['blog', 'team-a', 'team-b', 'other', 'prod'];
    const rows = await Promise.all(names.map(async (name) => [name, await openPorts(env, podIn(name))] as const));
    return Object.fromEntries(rows.filter(([, ports]) => ports.length > 0));
  }

  test('a named namespace gets only the client port, and a wildcard alone admits nobody', async () => {
    expect(await admitted(await runningCluster(shared))).toEqual({ blog: [2379] });
  });

  test('a wildcard admits a namespace only while it has an accepted EtcdUser', async () => {
    const env = await withTenant();
    await addUser(env, 'team-b/greedy', { permissions: [{ access: 'Read', prefix: '/' }] });
    await addUser(env, 'other/app');
    await addUser(env, 'prod/home', { permissions: [{ access: 'Read', prefix: '/' }] });
    await untilQuiet(env, new TestOperator(env));
    expect(await admitted(env)).toEqual({ blog: [2379], 'team-a': [2379] });
    removeUser(env, 'team-a/app');
    await untilQuiet(env, new TestOperator(env));
    expect(await admitted(env)).toEqual({ blog: [2379] });
  });

  test('a tenant changes no plan of the cluster', async () => {
    const env = await runningCluster(shared);
    const { history } = { ...(await env.cluster()).status };
    await addUser(env, 'team-a/app');
    await untilQuiet(env, new TestOperator(env));
    removeUser(env, 'team-a/app');
    await untilQuiet(env, new TestOperator(env));
    expect((await env.cluster()).status?.history).toEqual(history);
  });

  test.each([true, false])(
    'a tenant keeps its access while EtcdUsers cannot be listed (notes: %s)',
    async (hasNotes) => {
      const env = await withTenant();
      env.kube.forbid('list', 'EtcdUser');
      env.others.remove(networkPolicyKind, policyRef);
      if (!hasNotes) env.others.remove(configMapKind, grantsRef);
      await untilQuiet(env, new TestOperator(env));
      expect(await admitted(env)).toEqual({ blog: [2379], 'team-a': [2379] });
    },
  );

  test('a namespace loses its access with its delegation, also while etcd still has the user', async () => {
    const env = await withTenant();
    await editSpec(env, { auth: { delegations: [] } });
    await new TestOperator(env).pass();
    expect(await admitted(env)).toEqual({});
  });

  test('a paused cluster keeps its policy as it is', async () => {
    const env = await withTenant();
    const { spec } = await env.others.get(networkPolicyKind, policyRef);
    await editSpec(env, { paused: true });
    await env.others.patch(networkPolicyKind, policyRef, { spec: { ingress: spec?.ingress?.slice(0, -1) } });
    await untilQuiet(env, new TestOperator(env));
    expect(await admitted(env)).toEqual({ blog: [2379] });
  });

  test('a refused update for a tenant is a warning, and other tenants still get their users', async () => {
    const env = await withTenant();
    env.kube.forbid('patch', 'NetworkPolicy');
    const operator = new TestOperator(env);
    for (const user of ['team-b/app', 'team-c/app']) {
      await addUser(env, user);
      await untilQuiet(env, operator);
    }
    expect((await warningsOf(env))[0]?.message).toContain('cannot patch');
    expect(JSON.stringify(await env.others.get(configMapKind, grantsRef))).toContain('team-c');
  });
});

const samplePolicies = (name: string): NetworkPolicy[] =>
  parseAllDocuments(readFileSync(`manifests/samples/${name}.yaml`, 'utf8')).map((each) => ({
    ...each.toJS(),
    metadata: at,
  }));

test('the sample admits the operator to each port that it uses', async () => {
  const env = await runningCluster({});
  const policies = samplePolicies('networkpolicy');
  const from = podIn('etcd-operator-system', operatorPod.metadata.labels);
  const to = await anyMemberPod(env);
  expect([2379, 2380, 2381].filter((port) => !admits(policies, { from, to, port }))).toEqual([]);
  expect(admits(policies, { from: podIn('etcd-operator-system'), to, port: 2380 })).toBe(false);
});

describe('in a service mesh', () => {
  test.each(['spec', 'sample'])('the policy of the %s opens the tunnel ports only among our own Pods', async (kind) => {
    const everybody = [{ namespaceSelector: {} }, { ipBlock: { cidr: '0.0.0.0/0' } }];
    const env = await createStandby({ networkPolicy: { enabled: true, clients: everybody, metrics: everybody } });
    await labelOperator(env);
    await untilSettled(env, new TestOperator(env));
    const policies = kind === 'spec' ? await listAll(env, networkPolicyKind) : samplePolicies('networkpolicy');
    const open = (from: Connection['from'], to: Connection['to']) =>
      tunnelPorts.filter((port) => admits(policies, { from, to, port }));
    const [feeder = {}] = (await listAll(env, podKind)).filter(isFeederPod);
    const member = await anyMemberPod(env);
    expect(open(member, member)).toEqual(tunnelPorts);
    expect(open(feeder, member)).toEqual(tunnelPorts);
    expect(open(member, feeder)).toEqual(tunnelPorts);
    expect(open(await podFor('restore'), feeder)).toEqual(tunnelPorts);
    for (const from of [
      podIn('prod'),
      podIn('other', member.metadata?.labels),
      operatorPod,
      await podFor('snapshot'),
      outside,
    ])
      expect([...open(from, member), ...open(from, feeder)]).toEqual([]);
  });

  test('the extra policy admits the application, the agents, the operator and probes, and nobody else', async () => {
    const env = await runningCluster();
    for (const policy of samplePolicies('networkpolicy-mesh')) await env.others.create(networkPolicyKind, policy);
    const operator = podIn('etcd-operator-system', operatorPod.metadata.labels);
    for (const from of [podIn('prod', { app: 'shop' }), operator, ...(await agentsOf(await env.cluster()))])
      expect(await openPorts(env, from)).toEqual(expect.arrayContaining(tunnelPorts));
    for (const from of ['169.254.7.127', 'fd16:9254:7127:1337:ffff:ffff:ffff:ffff'])
      expect(await openPorts(env, from)).toContain(2381);
    const ofAnother = { ...(await anyMemberPod(env)).metadata?.labels, [labels.cluster]: 'blog' };
    for (const from of [podIn('prod'), podIn('prod', ofAnother), podIn('etcd-operator-system'), outside])
      expect(await openPorts(env, from)).toEqual([]);
  });
});
