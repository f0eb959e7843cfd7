// Edits of the spec with which no member serves, and admission policies that change what the operator writes. An edit is
// reverted and a policy is removed when the step ends, and the operator must recover without more help.
import { imageReference } from '../../tools/build/images.ts';
import { memberPods } from '../support/e2e/members.ts';
import { memberProxyPolicy } from '../support/e2e/mesh.ts';
import { mutatingPolicyKinds } from '../support/e2e/policies.ts';
import { until } from '../support/e2e/wait.ts';
import type { Perform } from './actions.ts';
import { temporary } from './faults.ts';
import { pickOf, type podFaultNames, type Step } from './schedule.ts';
import { patchSpec, type Subject } from './subject.ts';

/** Each is one field of `etcd` or `pod`, with its bad value. */
const badEdits = (busybox: string): readonly (readonly ['etcd' | 'pod', string, unknown])[] => [
  // etcd exits.
  ['etcd', 'extraArgs', { 'log-outputs': '/missing/etcd.log' }],
  // The container cannot be created.
  ['pod', 'env', [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'missing', key: 'token' } } }]],
  // The Pod gets no node.
  ['pod', 'nodeSelector', { 'example.com/missing': 'true' }],
  // etcd runs, and another container keeps its Pod unready.
  ['pod', 'sidecars', [{ name: 'failing', image: busybox, command: ['/bin/busybox', 'false'] }]],
];

/** Edits one field, and resolves to its revert. That goes to the same EtcdCluster, also after a migration. */
async function editField(subject: Subject, part: string, field: string, value: unknown): Promise<() => Promise<void>> {
  const { name } = subject;
  await patchSpec(subject, { [part]: { [field]: value } }, name);
  return () => retried('the revert', () => patchSpec(subject, { [part]: { [field]: null } }, name));
}

/** The API server can be stopped meanwhile. */
const retried = (what: string, write: () => Promise<void>): Promise<void> =>
  until(what, async () => ({ is: await write() }));

const ruleFor = (apiGroup: string, resource: string, operations = ['CREATE', 'UPDATE']) => ({
  matchConstraints: {
    resourceRules: [{ apiGroups: [apiGroup], apiVersions: ['v1'], operations, resources: [resource] }],
  },
});

const applying = (expression: string) => ({
  mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }],
  reinvocationPolicy: 'Never',
});

/** A policy that sets these fields in the container of etcd, at each write of a member's Pod. */
const onEtcd = (fields: string) => ({
  ...ruleFor('', 'pods'),
  matchConditions: [
    { name: 'member', expression: "has(object.metadata.labels) && 'etcdoperator.dev/role' in object.metadata.labels" },
  ],
  ...applying(`Object{spec: Object.spec{containers: [Object.spec.containers{name: "etcd", ${fields}}]}}`),
});

/** A policy that replaces the image that the members have now by its ID, as those do that pin digests. */
async function pinningImage(subject: Subject): Promise<object> {
  const statuses = (await memberPods(subject, subject.name)).flatMap(({ status }) => status?.containerStatuses ?? []);
  const { image, imageID } = statuses.find((each) => each.name === 'etcd' && each.imageID !== '') ?? {};
  const asked = 'object.spec.containers.filter(c, c.name == "etcd")[0].image';
  return onEtcd(`image: ${asked} == "${image}" ? "${imageID}" : ${asked}`);
}

/** `end`: when the step ends, in seconds since the epoch. */
const policies = (busybox: string, end: number): Readonly<Record<string, object>> => ({
  // Kubernetes then refuses each patch of an older Pod.
  'a variable': onEtcd('env: [Object.spec.containers.env{name: "INJECTED", value: "yes"}]'),
  'a field of the budget': {
    ...ruleFor('policy', 'poddisruptionbudgets'),
    ...applying('Object{spec: Object.spec{unhealthyPodEvictionPolicy: "AlwaysAllow"}}'),
  },
  'an unready sidecar': {
    ...ruleFor('', 'pods', ['CREATE']),
    ...memberProxyPolicy(busybox, `test $(/bin/busybox date +%s) -gt ${String(end)}`),
  },
});

/** Installs a policy in the namespace, and resolves to its removal. */
async function installPolicy(subject: Subject, { at, pick, seconds }: Step): Promise<() => Promise<void>> {
  const { api, namespace } = subject;
  const end = Math.round(Date.now() / 1000) + seconds;
  const all = { 'the image': await pinningImage(subject), ...policies(await imageReference('busybox'), end) };
  const [what, policy] = pickOf(Object.entries(all), pick);
  const [policyKind, bindingKind] = await mutatingPolicyKinds(subject);
  const name = `${namespace}-${String(at)}`;
  const remove = () =>
    retried('the removal of the policy', async () => {
      for (const kind of [bindingKind, policyKind]) await api.delete(kind, { name });
    });
  subject.atEnd(remove);
  await api.create(policyKind, { metadata: { name }, spec: { failurePolicy: 'Fail', ...policy } });
  const matchResources = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } } };
  await api.create(bindingKind, { metadata: { name }, spec: { policyName: name, matchResources } });
  subject.logProgress(`a policy sets ${what}`);
  return remove;
}

export const podFaults: Readonly<Record<(typeof podFaultNames)[number], Perform>> = {
  'bad-edit': temporary(async (subject, pick) =>
    editField(subject, ...pickOf(badEdits(await imageReference('busybox')), pick)),
  ),
  mutate: (subject, step) =>
    temporary(async () => {
      const remove = await installPolicy(subject, step);
      // So that the operator patches each Pod meanwhile.
      await retried('a new label', () => patchSpec(subject, { pod: { labels: { step: String(step.at) } } }));
      return remove;
    })(subject, step),
};
