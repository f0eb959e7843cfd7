// What each kind of Pod beside the members takes from the spec and from the operator.
import { describe, expect, test } from '@jest/globals';
import { originVariables } from '../../../../src/agent/protocol/pod-origin.ts';
import { taskVariable } from '../../../../src/agent/protocol/task.ts';
import { containersOf } from '../../../../src/controllers/cluster/desired/container.ts';
import { labels } from '../../../../src/crd/labels.ts';
import { KubeError } from '../../../../src/errors.ts';
import type { Pod } from '../../../../src/kube/objects.ts';
import {
  prepareFor,
  memberPodKinds,
  snapshotPodKinds,
  onlyAgentPod,
  operatorWith,
  podFor,
  podKinds,
  type OperatorFixture,
} from '../../../support/builders/agent-pods.ts';
import { destination, taskOf } from '../../../support/loop/snapshots.ts';
import type { SpecChanges } from '../cluster/desired/example.ts';

const azure = { 'azure.workload.identity/use': 'true' };
const taint = (key: string) => ({ key, operator: 'Exists' });
const agentsIn = (pod: Pod) => containersOf(pod).filter(({ env }) => env?.[0]?.name === taskVariable);
const pullSecretsOf = ({ spec }: Pod) => spec?.imagePullSecrets?.map(({ name }) => name);

const spec = {
  inheritedMetadata: { labels: { team: 'db', tier: 'all' }, annotations: { owner: 'db' } },
  image: { pullPolicy: 'IfNotPresent' as const, pullSecrets: [{ name: 'for-etcd' }] },
  pod: {
    labels: { app: 'shop-etcd' },
    tolerations: [taint('databases')],
    nodeSelector: { disk: 'fast' },
    priorityClassName: 'high',
    serviceAccountName: 'members',
    securityContext: { runAsUser: 1000 },
    containerSecurityContext: { runAsGroup: 2000 },
  },
  backup: { agent: { labels: { ...azure, tier: 'agent' }, tolerations: [taint('backups')] } },
};

test.each(podKinds)(
  '%s: has the metadata for all objects and for agents, and the security of members',
  async (kind) => {
    const pod = await podFor(kind, spec);
    expect(pod.metadata).toMatchObject({
      labels: { ...azure, team: 'db', tier: 'agent' },
      annotations: { owner: 'db' },
    });
    expect(pod.spec).toMatchObject({ priorityClassName: 'high', securityContext: { runAsUser: 1000 } });
    expect(new Set(containersOf(pod).map(({ securityContext }) => securityContext?.runAsGroup))).toEqual(
      new Set([2000]),
    );
  },
);

test.each(podKinds)('%s: is never Ready, and no stored label makes it a member', async (kind) => {
  const forged = { labels: { [labels.clusterUID]: 'u', [labels.role]: 'voter', [labels.name]: 'mine' } };
  const pod = await podFor(kind, { inheritedMetadata: forged, pod: forged, backup: { agent: forged } });
  expect(Object.keys(pod.metadata?.labels ?? {})).not.toContain(labels.clusterUID);
  expect(pod.metadata?.labels?.[labels.name]).toMatch(/^etcd/);
  const delays = pod.spec?.containers.map((each) => (each.startupProbe ?? each.readinessProbe)?.initialDelaySeconds);
  expect(Math.min(...(delays ?? []).map(Number))).toBeGreaterThanOrEqual(kind === 'image check' ? 60 : 1e9);
});

describe.each(snapshotPodKinds)('%s', (kind) => {
  test('tolerates what members do, but has neither their nodes, their labels nor their identity', async () => {
    const pod = await podFor(kind, spec);
    expect(pod.spec?.tolerations).toEqual([taint('backups'), taint('databases')]);
    const { nodeSelector, serviceAccountName } = pod.spec ?? {};
    expect([nodeSelector, serviceAccountName, pod.metadata?.labels?.['app']].filter(Boolean)).toEqual([]);
  });

  test('gets these too if Kubernetes refuses the Pod without them', async () => {
    const working = await operatorWith(spec);
    await prepareFor[kind](working);
    working.env.kube.fail({ verb: 'create', kind: 'Pod', error: new KubeError('Invalid', 'a label is missing') });
    await working.operator.pass();
    expect(await onlyAgentPod(working)).toMatchObject({
      metadata: { labels: { app: 'shop-etcd', ...azure } },
      spec: { nodeSelector: { disk: 'fast' }, serviceAccountName: 'members' },
    });
  });

  async function refused(changes: SpecChanges, ...refusals: readonly string[]): Promise<OperatorFixture> {
    const working = await operatorWith(changes);
    await prepareFor[kind](working);
    for (const words of refusals)
      working.env.kube.fail({ verb: 'create', kind: 'Pod', error: new KubeError('Forbidden', words) });
    await working.operator.pass();
    return working;
  }

  test('does without the priority of members if its quota is only enough for them', async () => {
    const pod = await onlyAgentPod(await refused(spec, 'exceeded quota', 'exceeded quota'));
    expect([pod.spec?.priorityClassName, pod.spec?.nodeSelector]).toEqual([undefined, undefined]);
  });

  test.each([
    ['of members does not hide the cause', spec, ['exceeded quota', 'exceeded quota', 'a priority is missing']],
    ['for agents is not given up', { backup: { agent: { priorityClassName: 'low' } } }, ['exceeded quota']],
  ])('the priority %s', async (_, changes, refusals) => {
    const { env } = await refused(changes, ...refusals);
    expect((await env.snapshot())?.status?.lastFailure?.message).toContain('exceeded quota');
  });
});

test.each(memberPodKinds)('%s: has the place of a member, whatever agents are allowed', async (kind) => {
  const agent = { ...spec.backup.agent, nodeSelector: { disk: 'slow' }, priorityClassName: 'low' };
  const pod = await podFor(kind, { ...spec, backup: { agent } });
  expect(pod.spec?.tolerations?.map(({ key }) => key).slice(2)).toEqual(['databases']);
  expect(pod.spec?.nodeSelector).toEqual(kind === 'image check' ? undefined : { disk: 'fast' });
  expect(pod).toMatchObject({ metadata: { labels: { app: 'shop-etcd' } }, spec: { priorityClassName: 'high' } });
});

test.each([
  ['low', 'low'],
  ['', undefined],
])('the priority %j for agents replaces that of members', async (priorityClassName, expected) => {
  const pod = await podFor('snapshot', { ...spec, backup: { agent: { priorityClassName } } });
  expect(pod.spec?.priorityClassName).toBe(expected);
});

test('an agent leaves a dead node, also if members tolerate everything', async () => {
  const pod = await podFor('snapshot', { pod: { tolerations: [{ operator: 'Exists' }] } });
  expect(pod.spec?.tolerations).toMatchObject([
    { key: 'node.kubernetes.io/not-ready', tolerationSeconds: 300 },
    { key: 'node.kubernetes.io/unreachable', tolerationSeconds: 300 },
    { operator: 'Exists' },
  ]);
});

test.each(podKinds)('%s: has the pull Secrets for all its images, each once', async (kind) => {
  const own = kind === 'image check' ? [] : ['for-operator'];
  expect(pullSecretsOf(await podFor(kind, spec, ['for-operator', 'for-etcd']))).toEqual(['for-etcd', ...own]);
  expect(pullSecretsOf(await podFor(kind, {}, ['for-operator'])) ?? []).toEqual(own);
});

type Amounts = Record<string, string>;

test.each<[Record<string, Amounts>, Amounts, Amounts]>([
  [{}, { cpu: '100m', memory: '128Mi' }, { memory: '256Mi' }],
  [{ requests: { memory: '1Gi' } }, { memory: '1Gi' }, { memory: '1Gi' }],
  [{ requests: { memory: '0.2Gi' } }, { memory: '0.2Gi' }, { memory: '256Mi' }],
  [{ limits: { cpu: '50m', memory: '100Mi' } }, { cpu: '50m', memory: '100Mi' }, { cpu: '50m', memory: '100Mi' }],
  [{ limits: { cpu: '2' } }, { cpu: '100m', memory: '128Mi' }, { cpu: '2' }],
  [{ requests: { cpu: '2' }, limits: { cpu: '500m' } }, { cpu: '2' }, { cpu: '2' }],
  [{ limits: { memory: '513m' } }, { cpu: '100m', memory: '128Mi' }, { memory: '256Mi' }],
  [{ requests: { memory: '513' } }, { memory: '128Mi' }, { memory: '256Mi' }],
])('no limit is below its request, and no memory is a few bytes: %j', async (resources, requests, limits) => {
  for (const kind of ['verification', 'restore'] as const) {
    const pod = await podFor(kind, { backup: { agent: { resources } } });
    expect(agentsIn(pod).map((container) => container.resources)).toEqual([
      { requests, limits },
      { requests, limits },
    ]);
  }
});

describe('variables', () => {
  const proxy = { name: 'HTTPS_PROXY', valueFrom: { secretKeyRef: { name: 'proxy', key: 'url' } } };
  const direct = { name: 'NO_PROXY', value: '$(OTHERS), "a" $& 10.0.0.0/8' };
  const env = [proxy, { name: taskVariable, value: '{}' }, direct];

  test.each([
    ['snapshot', ['agent']],
    ['verification', ['fetch', 'agent']],
    ['deletion without the cluster', ['agent']],
    ['restore', ['fetch']],
    ['recovery', []],
  ] as const)('%s: reach the containers that use the store, as they are written', async (kind, names) => {
    const pod = await podFor(kind, { backup: { agent: { env } } });
    const own = originVariables({}).length;
    const withMore = agentsIn(pod).filter((container) => container.env?.length !== 1 + own);
    expect(withMore.map((each) => [each.name, each.env?.slice(1, -own)])).toEqual(
      names.map((n) => [n, [proxy, direct]]),
    );
  });

  test('the kubelet finds nothing to replace in a task', async () => {
    const prefix = 'a$$b/$(HOSTNAME)';
    const pod = await podFor('snapshot', { backup: { destination: { ...destination, prefix } } });
    expect(pod.spec?.containers[0]?.env?.[0]?.value).not.toContain('$');
    expect(taskOf(pod)).toMatchObject({ destination: { prefix } });
  });
});

test('the volume of a verification has the labels of PVCs', async () => {
  const pod = await podFor('verification', { storage: { claimLabels: { team: 'db' } } });
  expect(pod.spec?.volumes?.at(-1)?.ephemeral?.volumeClaimTemplate?.metadata?.labels).toEqual({ team: 'db' });
});
