// The image Pod runs the next images of a member once, on the node of the member. Each prints only its version. So the
// operator finds images that the node cannot pull, or that have another version than their tag, while the member still
// runs.
//
// Policies that accept the Pod of a member must accept the image Pod too. So both have the same labels, container name,
// probes and security.
// Why a Pod of its own: docs/decisions/0008-changes-of-version.md
import type { V1Container } from '@kubernetes/client-node';
import type { EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import { annotations, labels } from '../../../crd/labels.ts';
import type { ObjectMeta, Pod, Raw } from '../../../kube/objects.ts';
import type { OperatorSettings } from '../../../process/settings.ts';
import { hash } from '../../../values/hash.ts';
import { memoizeByObject } from '../../../values/memo.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { buildAgentPod } from '../../agent-pod/pod.ts';
import { etcdContainerName, desiredContainer, etcdCommand, imagesAnnotation } from './container.ts';
import { imagePodName, type ClusterName } from './names.ts';
import { affinityToNode } from './placement.ts';
import { agentSpecOf, commonPodFields, podHashesOf } from './pod.ts';

export interface ImagePodInput {
  readonly cluster: ClusterName;
  readonly spec: EtcdClusterSpec;
  readonly settings: OperatorSettings;
  readonly member: string;
  /** UID of the Pod of the member, which owns the image Pod. */
  readonly uid: string;
  readonly node: string;
  /** In the order in which the member runs them. At least one. */
  readonly versions: readonly string[];
  /** Since when the operator tries to run such a Pod; milliseconds since the epoch. */
  readonly since: number;
}

/** Builds the Pod that pulls the next etcd images on the node of a member, and runs `etcd --version` from each. */
export function desiredImagePod(input: ImagePodInput): Pod {
  const { spec, settings, node, versions } = input;
  const last = versions.at(-1) ?? '';
  // One after another, so the Pod never asks for more than one member does.
  const initContainers = versions.slice(0, -1).map((version) => versionContainer(input, version));
  const containers = [mainContainer(input, last)];
  return buildAgentPod({
    spec: agentSpecOf(input),
    placement: 'ForMember',
    metadata: {
      ...imagePodMetadata(input, 'etcd'),
      annotations: {
        [annotations.podHash]: imagePodHash(spec, settings, versions),
        [annotations.version]: last,
        [annotations.triedSince]: String(input.since),
        ...imagesAnnotation([...initContainers, ...containers]),
      },
    },
    work: {
      ...commonPodFields(spec, settings),
      affinity: affinityToNode(node),
      ...(initContainers.length === 0 ? {} : { initContainers }),
      containers,
    },
  });
}

export const imagePodMetadata = (
  { cluster, member, uid }: Pick<ImagePodInput, 'cluster' | 'member' | 'uid'>,
  appName: string,
): ObjectMeta => ({
  name: imagePodName(member),
  namespace: cluster.namespace,
  // Without the UID of the cluster, which Services and the PodDisruptionBudget select: this Pod is no member.
  labels: {
    [labels.name]: appName,
    [labels.partOf]: cluster.name,
    [labels.cluster]: cluster.name,
    [labels.imagesFor]: member,
  },
  ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: member, uid, controller: true, blockOwnerDeletion: false }],
});

/**
 * The same Pod, tolerating all NoSchedule taints. A member keeps running on a node that gets a cordon or a taint. Some
 * policies refuse a toleration for all keys.
 */
export const toleratingNoSchedule = ({ spec = { containers: [] }, ...pod }: Pod): Pod => ({
  ...pod,
  spec: { ...spec, tolerations: [...(spec.tolerations ?? []), { operator: 'Exists', effect: 'NoSchedule' }] },
});

/**
 * The same Pod, bound to the node without the scheduler. This is the last resort: the required anti-affinity of a
 * member can select the image Pod, and the scheduler then never puts it beside the member.
 */
export const withNodeName = ({ spec = { containers: [] }, ...pod }: Pod, nodeName: string): Pod => ({
  ...pod,
  spec: { ...spec, nodeName },
});

/** The hash of all that the Pod which pre-pulls etcd images is made from, except the images. */
export const imagePodHash = (spec: EtcdClusterSpec, settings: OperatorSettings, versions: readonly string[]): string =>
  podHashesOf(spec, settings, versions.at(-1) ?? '').pod + metadataHash(spec);

/**
 * The hash of the labels and annotations in the spec, which decide what other tools add to a Pod. Empty without any.
 */
const metadataHash = memoizeByObject(({ inheritedMetadata, pod, backup }: EtcdClusterSpec): string => {
  const given = [inheritedMetadata, pod, backup?.agent].flatMap((each) => [each?.labels, each?.annotations]);
  return given.every((each) => each === undefined) ? '' : hash(given);
});

/**
 * The same Pod with requests and limits of zero, which fits on a full node. A ResourceQuota can require these fields.
 */
export function withoutRequests(pod: Pod): Pod {
  const { initContainers, containers = [], ...rest } = pod.spec ?? {};
  const spec = withoutUndefined({
    ...rest,
    initContainers: initContainers?.map(withZeroResources),
    containers: containers.map(withZeroResources),
  });
  return { ...pod, spec };
}

const withZeroResources = (container: Raw<V1Container>): Raw<V1Container> => ({
  ...container,
  resources: withoutUndefined({
    requests: zeroAmounts(container.resources?.requests),
    limits: zeroAmounts(container.resources?.limits),
  }),
});

function zeroAmounts(amounts: Readonly<Record<string, string>> | undefined): Record<string, string> | undefined {
  if (amounts === undefined) return undefined;
  return Object.fromEntries(Object.keys(amounts).map((name) => [name, '0']));
}

/**
 * The main container of the Pod that pre-pulls etcd images: that for the last version, with the name and probes of a
 * member's. Kubernetes allows probes only here, and policies require them only here. The container ends before the
 * first probe. AppArmor annotations name this container.
 */
function mainContainer(input: ImagePodInput, version: string): Raw<V1Container> {
  const { startupProbe, livenessProbe, readinessProbe } = desiredContainer({ ...input, version });
  const probes = { startupProbe: { ...startupProbe, initialDelaySeconds: 60 }, livenessProbe, readinessProbe };
  return withoutUndefined({ ...versionContainer(input, version), ...probes, name: etcdContainerName });
}

/** A container that runs `etcd --version` from the image of this version. */
function versionContainer(input: ImagePodInput, version: string): Raw<V1Container> {
  const made = desiredContainer({ ...input, version });
  const { image, imagePullPolicy, resources, securityContext, terminationMessagePolicy } = made;
  return {
    ...withoutUndefined({ image, imagePullPolicy, resources, securityContext, terminationMessagePolicy }),
    name: versionContainerName(version),
    command: [etcdCommand, '--version'],
  };
}

const versionContainerName = (version: string): string => `v${version.replaceAll('.', '-')}`;

/** X.Y.Z, the version that this container of an image Pod must print. */
export const versionOfContainer = ({ metadata }: Pod, name: string): string =>
  name === etcdContainerName
    ? (metadata?.annotations?.[annotations.version] ?? '')
    : name.slice(1).replaceAll('-', '.');
