// The Pod of a restore test: it restores the last hours of a continuous backup to a temporary volume, with the programs
// of a real restore. Pure.
import type { V1PodSpec } from '@kubernetes/client-node';
import type { ReplayTask } from '../../agent/protocol/replay-task.ts';
import { agentContainer, identitiesFolder, type FetchTask, type AgentTask } from '../../agent/protocol/task.ts';
import type { Destination } from '../../crd/schema/destination.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { labels } from '../../crd/labels.ts';
import { replayPrepareCommand, replayCommand } from '../../etcd/replay.ts';
import type { Raw } from '../../kube/objects.ts';
import { wholeQuantity } from '../../values/quantity.ts';
import { agentContainerOf, storeMountsOf, secretMount, type AgentProgram } from '../agent-pod/container.ts';
import { scratchDataMount, etcdToolContainer, temporaryEtcdContainer, scratchDataVolume } from '../agent-pod/etcd.ts';
import { buildAgentPod, podVariantsOf, type PodVariants } from '../agent-pod/pod.ts';
import type { HealthyMember } from '../shared/healthy-members.ts';
import { objectIdentityOf, historyObjectMetadata } from './recorder-pod.ts';

/**
 * The labels of a restore test's Pod. Without the label `records`, which would mark it as a continuous backup Pod. Its
 * ownerReference names its cluster.
 */
export const restoreTestLabels = { [labels.name]: 'etcd-trial' };

export const restoreTestContainers = ['fetch', 'prepare', agentContainer] as const;

/** How much of the history a restore test replays. The recorder stores a hash each hour, so this time has some. */
const replayWindowMs = 3 * 3_600_000;

export interface RestoreTestInput {
  readonly cluster: EtcdCluster;
  readonly destination: Destination;
  readonly name: string;
  readonly program: AgentProgram;
  /** The Pod runs the etcd of this member. */
  readonly member: HealthyMember;
  readonly decryptionSecret: string | undefined;
}

export function buildRestoreTestPods(input: RestoreTestInput): PodVariants {
  const { cluster, name, program } = input;
  const { spec } = cluster;
  const own = { ...restoreTestLabels, [labels.partOf]: cluster.metadata?.name ?? '' };
  const metadata = { ...historyObjectMetadata(cluster, name), labels: own };
  const work = restoreTestPodSpec(input);
  return podVariantsOf(spec, (placement) =>
    buildAgentPod({ spec, metadata, work, pullSecrets: program.pullSecrets, placement }),
  );
}

const restoreTestFolder = `${scratchDataMount.mountPath}/restore`;
/** The data directory of the temporary etcd into which a restore test replays the writes. */
const replayDataDir = `${scratchDataMount.mountPath}/copy`;
/** The etcd data directory that a restore test's tasks name as their target, on the temporary volume. */
const dataDir = `${scratchDataMount.mountPath}/data`;

/**
 * The spec of the Pod that tests a continuous backup: it downloads a snapshot and replays recorded writes into a
 * temporary etcd.
 */
function restoreTestPodSpec(input: RestoreTestInput): Raw<V1PodSpec> {
  const { cluster, destination, program, member, decryptionSecret } = input;
  const { spec } = cluster;
  const { namespace, name } = objectIdentityOf(cluster);
  const { version } = member;
  const mounted = [...storeMountsOf(destination), ...secretMount('identities', decryptionSecret, identitiesFolder)];
  const mounts = [scratchDataMount, ...mounted.map(({ mount }) => mount)];
  const agent = (step: string, task: AgentTask) => agentContainerOf({ name: step, program, spec, task, mounts });
  const quota = wholeQuantity(cluster.status?.quota ?? '') ?? Number.MAX_SAFE_INTEGER;
  const both = { destination, folder: restoreTestFolder, dataDir, quota, acceptsAuth: true };
  const replay = { target: 'Newest', copy: replayDataDir, trialMs: replayWindowMs } as const;
  const fetching: FetchTask = { kind: 'Fetch', ...both, cluster: { namespace, name }, version, replay };
  const replaying: ReplayTask = { kind: 'Replay', ...both, copy: replayDataDir };
  return {
    volumes: [...mounted.map(({ volume }) => volume), scratchDataVolume(cluster)],
    initContainers: [
      agent('fetch', fetching),
      etcdToolContainer(
        input,
        'prepare',
        replayPrepareCommand({ version, folder: restoreTestFolder, copy: replayDataDir }),
      ),
      // With this policy, etcd runs beside the agent, and ends with it.
      {
        ...etcdToolContainer(input, temporaryEtcdContainer, {
          program: 'etcd',
          ...replayCommand({ copy: replayDataDir }),
        }),
        restartPolicy: 'Always',
      },
    ],
    containers: [agent(agentContainer, replaying)],
  };
}
