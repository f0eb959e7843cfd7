// Tasks that run once: each command creates an object, and the operator does the work.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../crd/schema/etcdoperation.ts';
import { etcdOperations, etcdSnapshots, group } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import type { Kind, KubeObject } from '../../kube/objects.ts';
import { printableLines } from '../../values/printable.ts';
import {
  confirm,
  getNamedCluster,
  clusterDisplayKey,
  printIfPaused,
  type Invocation,
  type Command,
} from '../command.ts';
import { consequenceOf } from '../consequences.ts';
import { CliError } from '../kubectl.ts';
import { createOrPrint, isDryRun, printManifest, type Manifest } from '../output.ts';
import { followAdvice, taskError, waitForTask, waitOption, type Task } from '../wait.ts';

export const snapshotCommand: Command = {
  kind: 'creates',
  group: 'Back up and recover',
  usage: 'NAME',
  does: 'Saves a cluster to its spec.backup.destination',
  examples: [{ does: 'Take a snapshot, and wait until it is stored', line: 'snapshot shop --wait' }],
  argCount: [1, 1],
  options: waitOption,
  async run(call) {
    const cluster = await getNamedCluster(call);
    if (cluster.spec.backup?.destination === undefined)
      throw new CliError(
        `${clusterDisplayKey(cluster)} has no spec.backup.destination. Set it. Without restrictDestination, you can also apply an EtcdSnapshot with a destination.`,
      );
    await startTask(call, cluster, etcdSnapshots, taskManifest(cluster, etcdSnapshots, 'snapshot-', {}));
  },
};

export type OperationRequest = Omit<EtcdOperationSpec, 'clusterName'>;

/** Creates an EtcdOperation, or prints it with --dry-run. Asks first if it is destructive, and obeys --wait. */
export async function createOperation(call: Invocation, cluster: EtcdCluster, task: OperationRequest): Promise<void> {
  const generateName = `${task.type.toLowerCase()}-`;
  if (isDryRun(call)) return printOperation(call, cluster, generateName, task);
  const consequence = consequenceOf(task, clusterDisplayKey(cluster));
  if (consequence !== undefined) await confirm(call, consequence);
  return startTask(call, cluster, etcdOperations, operationManifest(cluster, generateName, task));
}

/** Prints an EtcdOperation without a UID: it is for whichever cluster has the name when somebody applies it. */
export const printOperation = (
  call: Invocation,
  cluster: EtcdCluster,
  generateName: string,
  task: OperationRequest,
): void => printManifest(call, taskManifest(cluster, etcdOperations, generateName, task));

/** Creates an EtcdOperation or EtcdSnapshot, and says how to follow it, or with --wait follows it. */
async function startTask(
  call: Invocation,
  cluster: EtcdCluster,
  { kind, plural }: Kind<KubeObject>,
  manifest: Manifest,
): Promise<void> {
  const task = await createOrPrint<Task>(call, manifest);
  if (task === undefined) return;
  const resource = `${plural}.${group}`;
  const waits = call.options['wait'] === true;
  call.say(`${kind} ${task.metadata?.name ?? ''} is created.${waits ? '' : ` ${followAdvice(resource, task)}`}\n`);
  if (kind === etcdOperations.kind) printIfPaused(call, cluster);
  if (!waits) return;
  const status = await waitForTask(call, resource, task);
  if (status?.result !== 'Succeeded') throw taskError(resource, task, status);
  call.say(printableLines([status.message ?? '']));
}

/** An EtcdOperation for this very cluster. With its UID, it runs on no later one, even if no operator sees it before. */
export const operationManifest = (cluster: EtcdCluster, generateName: string, task: OperationRequest): Manifest =>
  taskManifest(cluster, etcdOperations, generateName, task, { [labels.clusterUID]: cluster.metadata?.uid ?? '' });

/** The manifest of each EtcdOperation and EtcdSnapshot of the plugin. Its name is generated, so the task runs once. */
const taskManifest = (
  { metadata }: EtcdCluster,
  { apiVersion, kind }: Kind<KubeObject>,
  generateName: string,
  task: object,
  moreLabels: Readonly<Record<string, string>> = {},
): Manifest => ({
  apiVersion,
  kind,
  metadata: {
    namespace: metadata?.namespace ?? '',
    generateName,
    labels: { [labels.partOf]: metadata?.name ?? '', ...moreLabels },
  },
  spec: { clusterName: metadata?.name ?? '', ...task },
});
