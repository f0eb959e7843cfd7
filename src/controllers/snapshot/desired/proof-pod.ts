// The Pod that proves a snapshot: an agent downloads the data, etcd's own tool restores it to a temporary volume, and etcd starts with it.
// Then the agent compares. Pure.
import type {
  V1Container,
  V1PersistentVolumeClaimSpec,
  V1PodSpec,
  V1Volume,
  V1VolumeMount,
} from '@kubernetes/client-node';
import type { CompareTask, FetchTask } from '../../../agent/task.ts';
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { proofCommand, proofURL, restoreCommand, type RestoreCommand } from '../../../etcd/restore.ts';
import type { Raw } from '../../../kube/objects.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { agentContainerOf } from '../../agent-container.ts';
import { containerSecurity } from '../../../crd/pod-security.ts';
import type { MemberSeen } from '../observed.ts';
import { agentWork, proofContainer, type AgentInput } from './agent-pod.ts';

export interface ProofInput extends AgentInput {
  readonly cluster: EtcdCluster;
  readonly task: CompareTask;
  /** The Pod runs the etcd of this member. */
  readonly member: MemberSeen;
}

export function proofWork(input: ProofInput): Raw<V1PodSpec> {
  const { program, spec, cluster, task, member } = input;
  const { volumes = [], containers, ...rest } = agentWork(input);
  const mounts = [...containers.flatMap(({ volumeMounts = [] }) => volumeMounts), data];
  const shared = { name: 'proof', folder };
  const restore = restoreCommand({
    ...shared,
    version: member.version,
    peerURL: proofURL,
    token: 'proof',
    revisionJump: 0,
  });
  return {
    ...rest,
    volumes: [...volumes, temporaryVolume(cluster)],
    initContainers: [
      agentContainerOf({ name: 'fetch', program, spec, task: fetchTask(task, member), mounts }),
      etcdContainer(input, 'restore', restore),
    ],
    // The kubelet reports the containers by name. The operator deletes the Pod when the agent has answered, because etcd would run for ever.
    containers: [...containers, etcdContainer(input, proofContainer, { program: 'etcd', ...proofCommand(shared) })],
  };
}

const folder = '/var/lib/etcd/proof';
const data: V1VolumeMount = { name: 'data', mountPath: '/var/lib/etcd' };

/** Everything is accepted: no client uses this member, and it ends after the comparison. */
const fetchTask = ({ destination, manifest }: CompareTask, { version }: MemberSeen): FetchTask => ({
  kind: 'Fetch',
  destination,
  manifest,
  version,
  quota: Number.MAX_SAFE_INTEGER,
  acceptsAuth: true,
  folder,
  dataDir: `${data.mountPath}/data`,
});

/** Like the PVC of a member: a restore needs as much room, and policies demand the same labels. Kubernetes deletes the volume with the Pod. */
function temporaryVolume({ spec: { storage } }: EtcdCluster): Raw<V1Volume> {
  if (storage.medium === 'Memory') return { name: data.name, emptyDir: {} };
  const spec = withoutUndefined<V1PersistentVolumeClaimSpec>({
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: storage.size } },
    storageClassName: storage.storageClassName,
  });
  const metadata = { labels: { ...storage.claimLabels }, annotations: { ...storage.claimAnnotations } };
  return { name: data.name, ephemeral: { volumeClaimTemplate: { metadata, spec } } };
}

function etcdContainer(
  { cluster, member }: ProofInput,
  name: string,
  { program, args, variables }: Omit<RestoreCommand, 'program'> & { readonly program: string },
): Raw<V1Container> {
  return {
    name,
    image: member.image,
    imagePullPolicy: cluster.spec.image.pullPolicy,
    command: [`/usr/local/bin/${program}`],
    args: [...args],
    env: Object.entries(variables).map(([key, value]) => ({ name: key, value })),
    resources: cluster.spec.resources,
    volumeMounts: [data],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: containerSecurity(cluster.spec),
  };
}
