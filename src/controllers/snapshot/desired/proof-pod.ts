// The Pod that verifies a snapshot: an agent downloads the data, etcd's own tool restores it to a temporary volume, and etcd starts with it. Then the agent
// compares. Pure.
import type { V1PodSpec } from '@kubernetes/client-node';
import { identitiesFolder, type CompareTask, type FetchTask } from '../../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import { proofCommand, proofURL, restoreCommand } from '../../../etcd/restore.ts';
import type { Raw } from '../../../kube/objects.ts';
import { agentContainerOf, secret } from '../../agent-pod/container.ts';
import { data, etcdContainer, proofContainer, temporaryVolume } from '../../agent-pod/etcd.ts';
import type { MemberSeen } from '../observed.ts';
import { agentWork, type AgentInput } from './agent-pod.ts';

export interface ProofInput extends AgentInput {
  readonly cluster: EtcdCluster;
  readonly task: CompareTask;
  /** The Pod runs the etcd of this member. */
  readonly member: MemberSeen;
}

export function proofWork(input: ProofInput): Raw<V1PodSpec> {
  const { program, spec, cluster, task, member, snapshot } = input;
  const { volumes = [], containers, ...rest } = agentWork(input);
  const keys = secret('identities', snapshot.spec.decryptionSecret, identitiesFolder);
  const mounts = [
    ...containers.flatMap(({ volumeMounts = [] }) => volumeMounts),
    ...keys.map(({ mount }) => mount),
    data,
  ];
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
    volumes: [...volumes, ...keys.map(({ volume }) => volume), temporaryVolume(cluster)],
    initContainers: [
      agentContainerOf({ name: 'fetch', program, spec, task: fetchTask(task, member), mounts }),
      etcdContainer(input, 'restore', restore),
    ],
    // The kubelet reports the containers by name. The operator deletes the Pod when the agent has answered, because etcd would run for ever.
    containers: [...containers, etcdContainer(input, proofContainer, { program: 'etcd', ...proofCommand(shared) })],
  };
}

const folder = '/var/lib/etcd/proof';

/** The task that downloads the snapshot. Everything is accepted: no client uses this member, and it ends after the comparison. */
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
