// Policies, quotas and webhooks of others, as real objects: members are created and upgraded under each of them.
import { applyCluster, conditionOf, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { nodeKind, podKind, quotaKind } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { applyPolicy, mutatingPolicyKinds, validatingPolicyKinds, type AnyKind } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { waitForVersion, changeVersion, v36, v37 } from '../../support/e2e/version-changes.ts';

const core = (kind: string, plural: string): AnyKind => ({ apiVersion: 'v1', kind, plural, namespaced: true });
const limitRanges = core('LimitRange', 'limitranges');

/** The restricted Pod Security level, a minimum for each container, and a policy that wants a label and probes. */
const strict: Scenario = {
  name: 'policies',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    await expectPodSecurityEnforced(run);
    const limits = [{ type: 'Container', min: { memory: '16Mi' } }];
    await run.api.create(limitRanges, { metadata: { name: 'limits', namespace: run.namespace }, spec: { limits } });
    const validations = [
      {
        expression: "has(object.metadata.labels) && 'app.kubernetes.io/name' in object.metadata.labels",
        message: 'a name is missing',
      },
      { expression: 'object.spec.containers.all(c, has(c.livenessProbe))', message: 'a probe is missing' },
    ];
    await applyPolicy(run, {
      kinds: validatingPolicyKinds,
      policy: { validations },
      binding: { validationActions: ['Deny'] },
      shows: 'a name is missing',
    });
    await applyCluster(run, 'etcd', { size: 3, version: v36 });
    await waitUntilSettled(run, 'etcd');
    const checked = untilCluster(run, 'etcd', 'to delete the Pods that checked images', ({ status }) =>
      status?.plan?.reason === 'DeletingImagePods' ? { is: true } : { seen: `${status?.plan?.message}` },
    );
    await Promise.all([checked, changeVersion(run, 'etcd', { size: 3, version: v37 })]);
  },
};

/** The namespace of each scenario has this level. Only this one checks that it refuses a Pod. */
async function expectPodSecurityEnforced({ api, namespace, writerImage: image }: ScenarioRun): Promise<void> {
  const pod = { metadata: { name: 'ordinary', namespace }, spec: { containers: [{ name: 'ordinary', image }] } };
  const answer = await api.create(podKind, pod).then(() => 'it was created', String);
  assertInvariant(
    /403 .*PodSecurity "restricted/.test(answer),
    `an ordinary Pod was not refused for its security: ${answer}`,
  );
}

/** As many Pods as there are now. */
const quota: Scenario = {
  name: 'policies-quota',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const { namespace, api } = run;
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3, version: v36 });
    const hard = { pods: String((await api.list(podKind, { namespace })).length) };
    await api.create(quotaKind, { metadata: { name: 'quota', namespace }, spec: { hard } });
    const told = untilCluster(run, 'etcd', 'to say that a member is the canary', ({ status }) =>
      status?.plan?.next?.includes('exceeded quota') === true && status.plan.next.includes('canary')
        ? { is: true }
        : { seen: `${status?.plan?.message} ${status?.plan?.next}` },
    );
    await Promise.all([told, changeVersion(run, 'etcd', { size: 3, version: v37 })]);
    await expectServedThroughout(writer, 3);
  },
};

/** Room for two of three PVCs. The cluster starts when somebody raises the quota. */
const halfWay: Scenario = {
  name: 'policies-quota-half-way',
  level: 'full',
  group: 'namespace',
  causes: { stalls: 'any' },
  run: async (run) => {
    const { namespace, api } = run;
    const claims = (count: number) => ({ spec: { hard: { persistentvolumeclaims: String(count) } } });
    await api.create(quotaKind, { metadata: { name: 'quota', namespace }, ...claims(2) });
    await applyCluster(run, 'etcd', { size: 3 });
    await untilCluster(run, 'etcd', 'to need a person', ({ status }) => {
      const text = `${status?.phase} ${conditionOf({ status }, 'Stalled')?.status} ${status?.plan?.message}`;
      return /^ActionNeeded True .*exceeded quota/.test(text) ? { is: true } : { seen: text };
    });
    await api.apply(quotaKind, { metadata: { name: 'quota', namespace }, ...claims(3) });
    await waitUntilSettled(run, 'etcd');
  },
};

/**
 * Nothing is at this address. A policy replaces it by the address of the images when a Pod is created, and not later.
 */
const repository = 'registry.invalid/etcd-development/etcd';

const mirror: Scenario = {
  name: 'policies-mirror',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  causes: { stalls: ['RolloutStalled'], unstartablePods: true },
  run: async (run) => {
    const image = "object.spec.containers[0].image.replace('registry.invalid/', 'gcr.io/')";
    const expression = `[JSONPatch{op: "replace", path: "/spec/containers/0/image", value: ${image}}]`;
    const mutations = [{ patchType: 'JSONPatch', jsonPatch: { expression } }];
    await applyPolicy(run, {
      kinds: await mutatingPolicyKinds(run),
      policy: { mutations, reinvocationPolicy: 'Never' },
      binding: {},
      shows: 'gcr.io/ordinary',
    });
    const spec = { size: 3, image: { repository } };
    const { writer } = await createClusterWithWriter(run, 'etcd', { ...spec, version: v36 });
    await applyCluster(run, 'etcd', { ...spec, version: v37 });
    await waitForVersion(run, 'etcd', { size: 3, version: v37 });
    await expectServedThroughout(writer, 3);
  },
};

/** An only member allows no trial, so the Pod that checks its image must run: on a node with a cordon and a taint. */
const nodeNames: Scenario = {
  name: 'policies-node-name',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'nodes',
  run: async (run) => {
    const validations = [
      { expression: '!has(object.spec.nodeName)', message: 'no node names' },
      { expression: "object.metadata.name != 'ordinary'", message: 'the policy is active' },
    ];
    const binding = { validationActions: ['Deny'] };
    await applyPolicy(run, { kinds: validatingPolicyKinds, policy: { validations }, binding, shows: 'is active' });
    const spec = { size: 1, rollout: { onlyMember: 'Restart' } } as const;
    await applyCluster(run, 'etcd', { ...spec, version: v36 });
    await waitUntilSettled(run, 'etcd');
    const [{ spec: { nodeName: name = '' } = {} } = {}] = await memberPods(run, 'etcd');
    run.atEnd(async () => {
      await run.api.patch(nodeKind, { name }, { spec: { unschedulable: false, taints: [] } });
    });
    const taints = [{ key: 'example.com/closed', effect: 'NoSchedule' }];
    await run.api.patch(nodeKind, { name }, { spec: { unschedulable: true, taints } });
    await applyCluster(run, 'etcd', { ...spec, version: v37 });
    await waitForVersion(run, 'etcd', { size: 1, version: v37 });
  },
};

/** The scheduler puts no other Pod of the cluster beside the only member. */
const apart: Scenario = {
  name: 'policies-anti-affinity',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const term = {
      labelSelector: { matchLabels: { 'etcdoperator.dev/cluster': 'etcd' } },
      topologyKey: 'kubernetes.io/hostname',
    };
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    const spec = { size: 1, rollout: { onlyMember: 'Restart' }, pod: { affinity } } as const;
    await applyCluster(run, 'etcd', { ...spec, version: v36 });
    await waitUntilSettled(run, 'etcd');
    await applyCluster(run, 'etcd', { ...spec, version: v37 });
    await waitForVersion(run, 'etcd', { size: 1, version: v37 });
  },
};

export const policies: readonly Scenario[] = [strict, quota, halfWay, mirror, nodeNames, apart];
