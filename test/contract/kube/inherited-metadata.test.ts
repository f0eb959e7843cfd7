/**
 * Labels of all objects, on a real kube-apiserver with a policy that requires a label: every object passes from the
 * start, and existing objects follow the spec. The Service of a member loses what another client set on it.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { feederClient } from '../../../src/agent/protocol/feeder-client.ts';
import { desiredImagePod } from '../../../src/controllers/cluster/desired/image-pod.ts';
import type { ClusterName } from '../../../src/controllers/cluster/desired/names.ts';
import { desiredPod } from '../../../src/controllers/cluster/desired/pod.ts';
import { desiredMemberService } from '../../../src/controllers/cluster/desired/services.ts';
import { desiredVoidedTicket } from '../../../src/controllers/cluster/desired/ticket.ts';
import { serviceFacts, ticketFacts } from '../../../src/controllers/cluster/observed/member.ts';
import type { Actors } from '../../../src/controllers/cluster/execute.ts';
import { metadataRule } from '../../../src/controllers/cluster/rules/lifecycle/metadata.rule.ts';
import { desiredBudget } from '../../../src/controllers/cluster/rules/membership/budget.rule.ts';
import { addressesRule } from '../../../src/controllers/cluster/rules/network/addresses.rule.ts';
import { createKube, type KubeClient } from '../../../src/kube/client.ts';
import {
  disruptionBudgetKind,
  configMapKind,
  podKind,
  serviceKind,
  type Kind,
  type KubeObject,
} from '../../../src/kube/objects.ts';
import { desiredServices } from '../../support/builders/services.ts';
import { startApiserver, type Apiserver } from '../../support/environments/apiserver.ts';
import { retryUntilStatus } from '../../support/environments/crd.ts';
import { FakeEtcd } from '../../support/fakes/etcd.ts';
import { member, members, noPod, observed, voter, withSpec } from '../../support/builders/observed.ts';
import { rawApi, type RawApi } from '../../support/environments/raw-api.ts';
import { settleRule } from '../../support/loop/settle-rule.ts';
import { cluster, examplePod, exampleSpec, settings } from '../../unit/controllers/cluster/desired/example.ts';

const name = 'shop-aaaaa';
const own = { namespace: cluster.namespace, name };
const withTeam = (team: string, more = {}): ClusterName => ({
  ...cluster,
  inheritedMetadata: { labels: { team, ...more } },
});

const policy = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingAdmissionPolicy',
  metadata: { name: 'team' },
  spec: {
    matchConstraints: {
      resourceRules: [
        {
          apiGroups: ['', 'policy'],
          apiVersions: ['v1'],
          operations: ['CREATE', 'UPDATE'],
          resources: ['pods', 'services', 'configmaps', 'poddisruptionbudgets'],
        },
      ],
    },
    validations: [{ expression: "has(object.metadata.labels) && 'team' in object.metadata.labels" }],
  },
};
const binding = {
  apiVersion: policy.apiVersion,
  kind: 'ValidatingAdmissionPolicyBinding',
  metadata: { name: 'team' },
  spec: {
    policyName: 'team',
    validationActions: ['Deny'],
    matchResources: { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': cluster.namespace } } },
  },
};

let apiserver: Apiserver;
let api: RawApi;
let kube: KubeClient;
let actors: Actors;

beforeAll(async () => {
  apiserver = await startApiserver();
  api = await rawApi(apiserver.kubeconfig);
  kube = await createKube({ kubeConfig: apiserver.kubeconfig, userAgent: 'contract' });
  actors = { kube, etcd: new FakeEtcd(), feeders: feederClient, mayWrite: () => undefined, onStep: () => undefined };
  await api.create('/api/v1/namespaces', { metadata: { name: cluster.namespace } });
  const admission = '/apis/admissionregistration.k8s.io/v1';
  expect((await api.create(`${admission}/validatingadmissionpolicies`, policy)).message).toBe('');
  expect((await api.create(`${admission}/validatingadmissionpolicybindings`, binding)).message).toBe('');
  // A policy counts a moment after it was taken.
  const path = `/api/v1/namespaces/${cluster.namespace}/configmaps?dryRun=All`;
  await retryUntilStatus(() => api.create(path, { metadata: { name: 'any' } }), 422);
}, 600_000);
afterAll(async () => {
  kube.close();
  api.close();
  await apiserver.stop();
});

function objectsOf(of: ClusterName): readonly (readonly [Kind<KubeObject>, KubeObject])[] {
  const spec = exampleSpec();
  const image = { cluster: of, spec, settings, member: name, uid: 'u', node: 'n', versions: ['3.6.16'], since: 0 };
  return [
    ...desiredServices({ cluster: of, spec }).map((service) => [serviceKind, service] as const),
    [serviceKind, desiredMemberService(of, name)],
    [configMapKind, desiredVoidedTicket({ cluster: of, member: name, options: {} })],
    [disruptionBudgetKind, desiredBudget({ cluster: of, voters: 3 }) ?? {}],
    [podKind, desiredPod(examplePod({}, { cluster: of, member: name }))],
    [podKind, desiredImagePod(image)],
  ];
}

test('a policy that requires a label refuses all objects without it, and no object with it', async () => {
  for (const [kind, object] of objectsOf(cluster))
    await expect(kube.create(kind, object)).rejects.toThrow("ValidatingAdmissionPolicy 'team'");
  for (const [kind, object] of objectsOf(withTeam('a', { old: 'x' })))
    expect((await kube.create(kind, object)).metadata?.labels).toMatchObject({ team: 'a', old: 'x' });
});

const spec = withSpec({ inheritedMetadata: { labels: { team: 'b' } } });

test('the ConfigMap and the budget follow the spec', async () => {
  const look = async () => {
    const ticket = ticketFacts(cluster, name, await kube.get(configMapKind, { ...own, name: `${name}-ticket` }));
    const budget = await kube.get(disruptionBudgetKind, { ...own, name: cluster.name });
    return observed(spec, members({ ...member('a', voter(), noPod()), ticket }), (o) => ({ ...o, budget }));
  };
  expect(await settleRule(actors, metadataRule, look)).toBe(1);
  const o = await look();
  expect([o.budget?.metadata?.labels, o.members[0]?.ticket?.labels]).toEqual([
    expect.not.objectContaining({ old: 'x' }),
    { team: 'b' },
  ]);
});

test('the Service of a member follows the spec, and loses what another client set', async () => {
  const changed = {
    sessionAffinity: 'ClientIP',
    sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } },
    internalTrafficPolicy: 'Local',
  };
  await kube.patch(serviceKind, own, { spec: changed });
  const look = async () => {
    const service = serviceFacts(withTeam('b'), name, await kube.get(serviceKind, own));
    return observed(spec, members({ ...member('a', voter()), service }));
  };
  expect(await settleRule(actors, addressesRule, look)).toBe(1);
  const live = await kube.get(serviceKind, own);
  expect(live.metadata?.labels).toMatchObject({ team: 'b' });
  expect(live.metadata?.labels).not.toHaveProperty('old');
  expect(live.spec).toMatchObject({ sessionAffinity: 'None', internalTrafficPolicy: 'Cluster' });
  expect(live.spec).not.toHaveProperty('sessionAffinityConfig');
});
