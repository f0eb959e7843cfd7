// Lists the backups of a cluster with a short-lived agent Pod. So the credentials of the store stay in Kubernetes, and
// cloud identities work.
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterInventory, InventoryLine, ListingProgressLine } from '../../agent/protocol/inventory-task.ts';
import { agentContainer } from '../../agent/protocol/task.ts';
import { agentContainerOf, storeMountsOf, type AgentProgram } from '../../controllers/agent-pod/container.ts';
import { buildAgentPod } from '../../controllers/agent-pod/pod.ts';
import { operatorContainerName, releasedCommand } from '../../controllers/agent-pod/program.ts';
import { agentStateOf, formatMissingAnswer } from '../../controllers/agent-pod/state.ts';
import { describeWaitProblem } from '../../controllers/agent-pod/wait.ts';
import { labels } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { Pod } from '../../kube/objects.ts';
import { tryParseJSON } from '../../values/json.ts';
import { podStartTimeoutMs } from '../../values/platform-times.ts';
import { namespaceFlagOf, type Invocation } from '../command.ts';
import { CliError } from '../kubectl.ts';
import { destinationOf } from './saved-cluster.ts';

/** Lists a cluster's snapshots and recovery windows in the backup store, by running an agent Pod. */
export async function readInventory(call: Invocation, cluster: EtcdCluster): Promise<readonly ClusterInventory[]> {
  const { kubectl } = call;
  const namespace = namespaceFlagOf(cluster);
  const input = JSON.stringify(inventoryPod(cluster, await findAgentProgram(call)));
  const { metadata } = await kubectl.json<Pod>(['create', namespace, '--filename=-'], { input });
  const pod = [namespace, `pod/${metadata?.name ?? ''}`];
  call.warn(`The Pod ${metadata?.name ?? ''} reads the store.\n`);
  try {
    const logs = ['logs', ...pod, `--container=${agentContainer}`];
    const showProgress = async (): Promise<void> => {
      const progress = formatListingProgress(await kubectl.tryRead([...logs, '--tail=1']));
      if (progress !== undefined) call.warn(progress);
    };
    await waitForAgentSuccess(() => kubectl.json<Pod>(['get', ...pod]), showProgress);
    const log = await kubectl.read(logs);
    const line = log.split('\n').find((each) => each.startsWith('{"inventory":'));
    if (line === undefined) throw new CliError('The log of the Pod has no list of backups.');
    const { inventory }: InventoryLine = JSON.parse(line);
    return inventory;
  } finally {
    await kubectl.tryRead(['delete', ...pod, '--wait=false']);
  }
}

/** How far the agent is, by the last line of its log. Undefined for another line. */
export function formatListingProgress(line = ''): string | undefined {
  const { listedHours }: Partial<ListingProgressLine> = Object(tryParseJSON(line));
  return listedHours && `It has listed ${listedHours.done} of ${listedHours.total} hours of the continuous backup.\n`;
}

/**
 * Finds the image and command for the agent Pod that reads the store: from --agent-image, or from the operator's Pods.
 * The image gets the credentials of the store. So it comes from one namespace that the user knows, and never from a
 * search by label in all.
 */
async function findAgentProgram({ kubectl, options }: Invocation): Promise<AgentProgram> {
  const { 'agent-image': given, 'operator-namespace': namespace = 'etcd-operator-system' } = options;
  if (typeof given === 'string') return { image: given, command: releasedCommand, pullSecrets: [] };
  const found = await kubectl.tryRead([
    'get',
    'pods',
    `--namespace=${String(namespace)}`,
    `--selector=${labels.name}=etcd-operator`,
    '--output=json',
  ]);
  const { items }: { items: readonly Pod[] } = JSON.parse(found ?? '{"items":[]}');
  const [program] = items.flatMap(agentProgramOf);
  if (program !== undefined) return program;
  throw new CliError(
    `The plugin needs the image of the operator, and sees no Pod of it in ${String(namespace)}. Add --operator-namespace or --agent-image.`,
  );
}

/**
 * The agent's image, command and pull settings, taken from an operator Pod. Empty if the Pod has no operator container.
 */
function agentProgramOf({ spec }: Pod): readonly AgentProgram[] {
  const { containers = [], imagePullSecrets = [] } = spec ?? {};
  const pullSecrets = imagePullSecrets.flatMap(({ name }) => name ?? []);
  return containers
    .filter(({ name }) => name === operatorContainerName)
    .map(({ image = '', imagePullPolicy: pullPolicy = 'IfNotPresent' }) => ({
      image,
      pullPolicy,
      command: releasedCommand,
      pullSecrets,
    }));
}

function inventoryPod(cluster: EtcdCluster, program: AgentProgram): Pod {
  const { spec, metadata: { namespace = '', name = '' } = {} } = cluster;
  const task = { kind: 'Inventory', destination: destinationOf(cluster), cluster: { namespace, name } } as const;
  const store = storeMountsOf(task.destination);
  const container = agentContainerOf({
    name: agentContainer,
    program,
    spec,
    task,
    mounts: store.map(({ mount }) => mount),
  });
  // A store on a PVC is often attached to one node only: that of the recorder.
  const podAffinityTerm = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: { [labels.records]: name } },
  };
  const affinity = {
    podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] },
  };
  return buildAgentPod({
    spec,
    metadata: {
      namespace,
      generateName: `${name}-backups-`,
      labels: { [labels.name]: 'etcd-backups', [labels.partOf]: name },
    },
    work: { containers: [container], volumes: store.map(({ volume }) => volume), affinity, activeDeadlineSeconds: 900 },
    pullSecrets: program.pullSecrets,
    placement: 'Apart',
  });
}

const pollsPerProgress = 5;

/** Polls an agent Pod until it reports success. Throws a CliError if it fails, or does not start in time. */
async function waitForAgentSuccess(read: () => Promise<Pod>, showProgress: () => Promise<void>): Promise<void> {
  const deadline = Date.now() + podStartTimeoutMs;
  for (let polls = 1; ; polls += 1, await delay(1_000)) {
    const agent = agentStateOf(await read());
    if (agent.state === 'succeeded') return;
    if (agent.state === 'failed')
      throw new CliError(agent.failure?.message ?? formatMissingAnswer(agent.exit, agent.lastLogLine));
    if (agent.state === 'waiting' && Date.now() > deadline)
      throw new CliError(`The Pod does not start: ${describeWaitProblem(agent.wait, Date.now())}.`);
    if (agent.state === 'running' && polls % pollsPerProgress === 0) await showProgress();
  }
}
