// Policies, quotas and webhooks of others, as real objects: members are created and upgraded under each of them.
import { applyCluster, conditionOf, waitUntilSettled, untilCluster } from '../support/e2e/etcdcluster.ts';
import { nodeKind, podKind } from '../support/e2e/kinds.ts';
import { memberPods } from '../support/e2e/members.ts';
import { applyPolicy, mutatingPolicyKinds, validatingPolicyKinds, type AnyKind } from '../support/e2e/policies.ts';
import type { Scenario } from '../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { waitForVersion, changeVersion, v36, v37 } from '../support/e2e/version-changes.ts';

const core = (kind: string, plural: string): AnyKind => ({ apiVersion: 'v1', kind, plural, namespaced: true });
const limitRanges = core('LimitRange', 'limitranges');
const quotas = core('ResourceQuota', 'resourcequotas');

/** A minimum for each container, and a policy that wants a label and probes. */
const strict: Scenario = {
  name: 'policies',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  run: async (trial) => {
    const limits = [{ type: 'Container', min: { memory: '16Mi' } }];
    await trial.api.create(limitRanges, { metadata: { name: 'limits', namespace: trial.namespace }, spec: { limits } });
    const validations = [
      {
        expression: "has(object.metadata.labels) && 'app.kubernetes.io/name' in object.metadata.labels",
        message: 'a name is missing',
      },
      { expression: 'object.spec.containers.all(c, has(c.livenessProbe))', message: 'a probe is missing' },
    ];
    await applyPolicy(trial, {
      kinds: validatingPolicyKinds,
      policy: { validations },
      binding: { validationActions: ['Deny'] },
      shows: 'a name is missing',
    });
    await applyCluster(trial, 'etcd', { size: 3, version: v36 });
    await waitUntilSettled(trial, 'etcd');
    const checked = untilCluster(trial, 'etcd', 'to delete the Pods that checked images', ({ status }) =>
      status?.plan?.reason === 'DeletingImagePods' ? { is: true } : { seen: `${status?.plan?.message}` },
    );
    await Promise.all([checked, changeVersion(trial, 'etcd', { size: 3, version: v37 })]);
  },
};

/** As many Pods as there are now. */
const quota: Scenario = {
  name: 'policies-quota',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  run: async (trial) => {
    const { namespace, api } = trial;
    const { writer } = await createClusterWithWriter(trial, 'etcd', { size: 3, version: v36 });
    const hard = { pods: String((await api.list(podKind, { namespace })).length) };
    await api.create(quotas, { metadata: { name: 'quota', namespace }, spec: { hard } });
    const told = untilCluster(trial, 'etcd', 'to say that a member is the canary', ({ status }) =>
      status?.plan?.next?.includes('exceeded quota') === true && status.plan.next.includes('canary')
        ? { is: true }
        : { seen: `${status?.plan?.message} ${status?.plan?.next}` },
    );
    await Promise.all([told, changeVersion(trial, 'etcd', { size: 3, version: v37 })]);
    await expectServedThroughout(writer, 3);
  },
};

/** Room for two of three PVCs. The cluster starts when somebody raises the quota. */
const halfWay: Scenario = {
  name: 'policies-quota-half-way',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { namespace, api } = trial;
    const claims = (count: number) => ({ spec: { hard: { persistentvolumeclaims: String(count) } } });
    await api.create(quotas, { metadata: { name: 'quota', namespace }, ...claims(2) });
    await applyCluster(trial, 'etcd', { size: 3 });
    await untilCluster(trial, 'etcd', 'to need a person', ({ status }) => {
      const words = `${status?.phase} ${conditionOf({ status }, 'Stalled')?.status} ${status?.plan?.message}`;
      return /^ActionNeeded True .*exceeded quota/.test(words) ? { is: true } : { seen: words };
    });
    await api.apply(quotas, { metadata: { name: 'quota', namespace }, ...claims(3) });
    await waitUntilSettled(trial, 'etcd');
  },
};

/** Nothing is at this address. A policy replaces it by the address of the images when a Pod is created, and not later. */
const repository = 'registry.invalid/etcd-development/etcd';

const mirror: Scenario = {
  name: 'policies-mirror',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  run: async (trial) => {
    const image = "object.spec.containers[0].image.replace('registry.invalid/', 'gcr.io/')";
    const expression = `[JSONPatch{op: "replace", path: "/spec/containers/0/image", value: ${image}}]`;
    const mutations = [{ patchType: 'JSONPatch', jsonPatch: { expression } }];
    await applyPolicy(trial, {
      kinds: await mutatingPolicyKinds(trial),
      policy: { mutations, reinvocationPolicy: 'Never' },
      binding: {},
      shows: 'gcr.io/ordinary',
    });
    const wish = { size: 3, image: { repository } };
    const { writer } = await createClusterWithWriter(trial, 'etcd', { ...wish, version: v36 });
    await applyCluster(trial, 'etcd', { ...wish, version: v37 });
    await waitForVersion(trial, 'etcd', { size: 3, version: v37 });
    await expectServedThroughout(writer, 3);
  },
};

/** An only member allows no trial, so the Pod that checks its image must run: on a node with a cordon and a taint. */
const nodeNames: Scenario = {
  name: 'policies-node-name',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'nodes',
  run: async (trial) => {
    const validations = [
      { expression: '!has(object.spec.nodeName)', message: 'no node names' },
      { expression: "object.metadata.name != 'ordinary'", message: 'the policy is active' },
    ];
    const binding = { validationActions: ['Deny'] };
    await applyPolicy(trial, { kinds: validatingPolicyKinds, policy: { validations }, binding, shows: 'is active' });
    const wish = { size: 1, rollout: { onlyMember: 'Restart' } } as const;
    await applyCluster(trial, 'etcd', { ...wish, version: v36 });
    await waitUntilSettled(trial, 'etcd');
    const [{ spec: { nodeName: name = '' } = {} } = {}] = await memberPods(trial, 'etcd');
    trial.atEnd(
      async () => void (await trial.api.patch(nodeKind, { name }, { spec: { unschedulable: false, taints: [] } })),
    );
    const taints = [{ key: 'example.com/closed', effect: 'NoSchedule' }];
    await trial.api.patch(nodeKind, { name }, { spec: { unschedulable: true, taints } });
    await applyCluster(trial, 'etcd', { ...wish, version: v37 });
    await waitForVersion(trial, 'etcd', { size: 1, version: v37 });
  },
};

/** The scheduler puts no other Pod of the cluster beside the only member. */
const apart: Scenario = {
  name: 'policies-anti-affinity',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  run: async (trial) => {
    const term = {
      labelSelector: { matchLabels: { 'etcdoperator.dev/cluster': 'etcd' } },
      topologyKey: 'kubernetes.io/hostname',
    };
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    const wish = { size: 1, rollout: { onlyMember: 'Restart' }, pod: { affinity } } as const;
    await applyCluster(trial, 'etcd', { ...wish, version: v36 });
    await waitUntilSettled(trial, 'etcd');
    await applyCluster(trial, 'etcd', { ...wish, version: v37 });
    await waitForVersion(trial, 'etcd', { size: 1, version: v37 });
  },
};

export const policies: readonly Scenario[] = [strict, quota, halfWay, mirror, nodeNames, apart];
