// Tasks that run once: each command creates an object, and the operator does the work.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../crd/schema/etcdoperation.ts';
import { etcdOperations, etcdSnapshots, group } from '../../crd/kinds.ts';
import type { Kind, KubeObject } from '../../kube/objects.ts';
import {
  getNamedCluster,
  namespaceFlagOf,
  clusterDisplayKey,
  printIfPaused,
  type Invocation,
  type Command,
} from '../command.ts';
import { CliError } from '../kubectl.ts';

export const restartCommand: Command = {
  usage: 'NAME',
  does: 'Restarts all members, one at a time',
  words: [1, 1],
  options: {
    'ignore-window': {
      type: 'boolean',
      does: 'do not wait for a maintenance window. This also applies waiting changes',
    },
  },
  async run(call) {
    const ignoreWindow = call.options['ignore-window'] === true;
    await createOperation(call, await getNamedCluster(call), {
      type: 'Restart',
      ignoreWindow,
      ttlAfterFinished: '24h',
    });
  },
};

export const snapshotCommand: Command = {
  usage: 'NAME',
  does: 'Saves a cluster to its spec.backup.destination',
  words: [1, 1],
  async run(call) {
    const cluster = await getNamedCluster(call);
    if (cluster.spec.backup?.destination === undefined)
      throw new CliError(
        `${clusterDisplayKey(cluster)} has no spec.backup.destination. Set it. Without restrictDestination, you can also apply an EtcdSnapshot with a destination.`,
      );
    await createTaskObject(call, cluster, etcdSnapshots, 'snapshot', {});
  },
};

/** The spec of an EtcdOperation, without the name of the cluster. */
export type OperationRequest = Omit<EtcdOperationSpec, 'clusterName'>;

export async function createOperation(call: Invocation, cluster: EtcdCluster, task: OperationRequest): Promise<void> {
  await createTaskObject(call, cluster, etcdOperations, task.type.toLowerCase(), task);
  printIfPaused(call, cluster);
}

/** Creates the object, and prints how to follow it. Kubernetes generates the name, so the task runs once. */
async function createTaskObject(
  { kubectl, say }: Invocation,
  cluster: EtcdCluster,
  { apiVersion, kind, plural }: Kind<KubeObject>,
  prefix: string,
  task: object,
): Promise<void> {
  const clusterName = cluster.metadata?.name ?? '';
  const namespace = cluster.metadata?.namespace ?? '';
  const metadata = { namespace, generateName: `${prefix}-` };
  const input = JSON.stringify({ apiVersion, kind, metadata, spec: { clusterName, ...task } });
  const created = await kubectl.json<KubeObject>(['create', namespaceFlagOf(cluster), '--filename=-'], { input });
  const name = created.metadata?.name ?? '';
  say(`${kind} ${name} is created. To follow it: kubectl -n ${namespace} get ${plural}.${group} ${name} -w\n`);
}
