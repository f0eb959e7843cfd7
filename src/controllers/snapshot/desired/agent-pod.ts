// The Pod that works for an EtcdSnapshot: the image of the operator, with a task. It has no access to the API server,
// and only this Pod has the credentials of the store. Pure.
import type { V1PodSpec } from '@kubernetes/client-node';
import { agentContainer, memberCertificateFolder, type AgentTask } from '../../../agent/protocol/task.ts';
import type { Destination } from '../../../crd/schema/destination.ts';
import type { EtcdSnapshot } from '../../../crd/schema/etcdsnapshot.ts';
import { apiVersion, etcdSnapshots } from '../../../crd/kinds.ts';
import { annotations, labels, snapshotAppName } from '../../../crd/labels.ts';
import type { ObjectMeta, Pod, Raw } from '../../../kube/objects.ts';
import { hash } from '../../../values/hash.ts';
import { agentContainerOf, storeMountsOf, secretMount, type AgentProgram } from '../../agent-pod/container.ts';
import { buildAgentPod, podVariantsOf, type PodVariants, type AgentPlacement } from '../../agent-pod/pod.ts';
import type { AgentSpec } from '../../agent-pod/spec.ts';

export interface SnapshotAgentInput {
  readonly snapshot: EtcdSnapshot;
  readonly spec: AgentSpec;
  readonly program: AgentProgram;
  readonly name: string;
  readonly content: string;
  readonly task: Extract<AgentTask, { readonly destination: Destination }>;
  /** The ServiceAccount that has stored the data. It overrides the one in the spec. */
  readonly serviceAccountName?: string | undefined;
}

/**
 * The Pod name of one attempt of an EtcdSnapshot's agent.
 * Each attempt has its own, so the same attempt never has two Pods, and a Pod on a dead node does not block the next
 * attempt.
 */
export const snapshotAgentName = ({ metadata }: EtcdSnapshot, kind: AgentTask['kind'], attempt: number): string =>
  `${metadata?.name ?? ''}-${hash([metadata?.uid, kind, attempt]).slice(0, 8)}`;

export function snapshotAgentPods(input: SnapshotAgentInput, work = snapshotAgentPodSpec(input)): PodVariants {
  const { spec, program, serviceAccountName: earlier } = input;
  const { serviceAccountName = 'default' } = spec.backup?.agent ?? {};
  const podThat = (placement: AgentPlacement): Pod =>
    buildAgentPod({ spec, metadata: podMetadata(input), work, pullSecrets: program.pullSecrets, placement: placement });
  return {
    ...podVariantsOf(spec, podThat),
    ...(earlier === undefined ? {} : { fallbackServiceAccount: serviceAccountName }),
  };
}

function podMetadata({ snapshot, name, content, task }: SnapshotAgentInput): ObjectMeta {
  const { namespace = '', name: owner = '', uid = '' } = snapshot.metadata ?? {};
  return {
    name,
    namespace,
    // Without the label `cluster`: no Service and no PodDisruptionBudget selects this Pod.
    labels: {
      [labels.name]: snapshotAppName,
      [labels.partOf]: snapshot.spec.clusterName,
      [labels.snapshot]: owner,
      [labels.snapshotUID]: uid,
    },
    annotations: { [annotations.podHash]: content },
    // Kubernetes deletes dependents of an object that is being deleted. So the Pod that deletes the data has no owner.
    ...(task.kind === 'Delete'
      ? {}
      : { ownerReferences: [{ apiVersion, kind: etcdSnapshots.kind, name: owner, uid, controller: true }] }),
  };
}

/**
 * The names of the containers of a snapshot agent's Pod, which run one after another. Only a verification has the first
 * two.
 */
export const snapshotAgentSteps = ['fetch', 'restore', agentContainer] as const;

export function snapshotAgentPodSpec({ spec, program, task, serviceAccountName }: SnapshotAgentInput): Raw<V1PodSpec> {
  const ofMember = task.kind === 'Snapshot' ? task.member.tls : undefined;
  const mounted = [
    ...storeMountsOf(task.destination),
    ...secretMount('member', ofMember, memberCertificateFolder, false),
  ];
  const mounts = mounted.map(({ mount }) => mount);
  return {
    ...(serviceAccountName === undefined ? {} : { serviceAccountName }),
    volumes: mounted.map(({ volume }) => volume),
    containers: [agentContainerOf({ name: agentContainer, program, spec, task, mounts })],
  };
}
