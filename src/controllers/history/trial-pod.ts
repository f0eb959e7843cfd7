// The Pod of a trial (restore test): it restores the last hours of a history to a temporary volume, with the programs of a real restore. Pure.
import type { V1PodSpec } from '@kubernetes/client-node';
import type { ReplayTask } from '../../agent/protocol/replay-task.ts';
import { agentContainer, identitiesFolder, type FetchTask, type Task } from '../../agent/protocol/task.ts';
import type { Destination } from '../../crd/schema/destination.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { labels } from '../../crd/labels.ts';
import { prepareCommand, replayCommand } from '../../etcd/replay.ts';
import type { Raw } from '../../kube/objects.ts';
import { wholeQuantity } from '../../values/quantity.ts';
import { agentContainerOf, mountsOf, secret, type Program } from '../agent-pod/container.ts';
import { data, etcdContainer, proofContainer, temporaryVolume } from '../agent-pod/etcd.ts';
import { agentPod, variantsOf, type PodVariants } from '../agent-pod/pod.ts';
import type { MemberSeen } from '../shared/healthy-members.ts';
import { idOf, ownedBy } from './recorder-pod.ts';

/** The labels of a trial's Pod. Without the label `records`, so it is no recorder. Its owner tells its cluster. */
export const trialLabels = { [labels.name]: 'etcd-trial' };

/** The containers that run one after another. */
export const trialContainers = ['fetch', 'prepare', agentContainer] as const;

/** How much of the history a trial replays. The recorder stores a hash each hour, so this time has some. */
const lastHoursMs = 3 * 3_600_000;

export interface TrialInput {
  readonly cluster: EtcdCluster;
  readonly destination: Destination;
  readonly name: string;
  readonly program: Program;
  /** The Pod runs the etcd of this member. */
  readonly member: MemberSeen;
  readonly decryptionSecret: string | undefined;
}

export function trialPods(input: TrialInput): PodVariants {
  const { cluster, name, program } = input;
  const { spec } = cluster;
  const [metadata, work] = [{ ...ownedBy(cluster, name), labels: trialLabels }, workOf(input)];
  return variantsOf(spec, (stands) => agentPod({ spec, metadata, work, pullSecrets: program.pullSecrets, stands }));
}

const [folder, copy, dataDir] = [`${data.mountPath}/restore`, `${data.mountPath}/copy`, `${data.mountPath}/data`];

function workOf(input: TrialInput): Raw<V1PodSpec> {
  const { cluster, destination, program, member, decryptionSecret } = input;
  const { spec } = cluster;
  const { namespace, name } = idOf(cluster);
  const { version } = member;
  const mounted = [...mountsOf(destination), ...secret('identities', decryptionSecret, identitiesFolder)];
  const mounts = [data, ...mounted.map(({ mount }) => mount)];
  const agent = (step: string, task: Task) => agentContainerOf({ name: step, program, spec, task, mounts });
  const quota = wholeQuantity(cluster.status?.quota ?? '') ?? Number.MAX_SAFE_INTEGER;
  const both = { destination, folder, dataDir, quota, acceptsAuth: true };
  const replay = { target: 'Newest', copy, trialMs: lastHoursMs } as const;
  const fetching: FetchTask = { kind: 'Fetch', ...both, cluster: { namespace, name }, version, replay };
  const replaying: ReplayTask = { kind: 'Replay', ...both, copy };
  return {
    volumes: [...mounted.map(({ volume }) => volume), temporaryVolume(cluster)],
    initContainers: [
      agent('fetch', fetching),
      etcdContainer(input, 'prepare', prepareCommand({ version, folder, copy })),
      // With this policy, etcd runs beside the agent, and ends with it.
      {
        ...etcdContainer(input, proofContainer, { program: 'etcd', ...replayCommand({ copy }) }),
        restartPolicy: 'Always',
      },
    ],
    containers: [agent(agentContainer, replaying)],
  };
}
