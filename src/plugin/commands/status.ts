// Whether clusters work, and what they need.
import { setTimeout as pause } from 'node:timers/promises';
import { etcdOperations, group } from '../../crd/kinds.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import { parseTimeMs } from '../../values/time.ts';
import { clusterResource, getNamedCluster, namespaceFlagOf, type Invocation, type Command } from '../command.ts';
import { CliError, KubectlError } from '../kubectl.ts';
import { readOperatorHeartbeats } from '../operator.ts';
import { operatorAbsentMessage, overviewScreen, statusScreen, type ScreenContext } from '../status-screen.ts';
import { clearScreen, paint } from '../terminal.ts';

export const statusCommand: Command = {
  kind: 'reads',
  group: 'Inspect',
  usage: '[NAME]',
  does: 'Shows whether a cluster works, what happens now, and what you must do',
  examples: [
    { does: 'Show one cluster, and follow its changes', line: 'status shop -w' },
    { does: 'List the clusters of all namespaces', line: 'status -A' },
  ],
  argCount: [0, 1],
  options: {
    watch: { type: 'boolean', short: 'w', does: 'follow the changes' },
    'all-namespaces': { type: 'boolean', short: 'A', does: 'the clusters of all namespaces' },
  },
  run: (call) => (call.options['watch'] === true ? watchStatus(call) : statusText(call).then(call.say)),
};

async function statusText(call: Invocation): Promise<string> {
  const scope = call.options['all-namespaces'] === true ? ['--all-namespaces'] : [];
  const [clusters, operators] = await Promise.all([
    clustersOf(call, scope),
    readOperatorHeartbeats(call.kubectl, scope),
  ]);
  const [first, ...others] = clusters;
  if (first === undefined)
    throw new CliError(
      'There is no EtcdCluster here. To list the clusters of all namespaces, add -A. For EtcdUsers, run `kubectl etcdc users`.',
    );
  const seenIn = (namespace: string): ScreenContext => ({
    now: Date.now(),
    operator: operators && (operators.get(namespace) ?? (hasNewPlan(clusters, namespace) ? undefined : 'never')),
    paint,
    width: process.stdout.columns,
  });
  if (others.length > 0) return overviewScreen(clusters, seenIn);
  const context = seenIn(first.metadata?.namespace ?? '');
  const openOperations = operatorAbsentMessage(context) === undefined ? [] : await openOperationsOf(call, first);
  return statusScreen(first, { ...context, openOperations });
}

/**
 * Whether an operator has just written a plan in the namespace. One that was deleted and created again has no Lease
 * until the next renewal.
 */
const hasNewPlan = (clusters: readonly EtcdCluster[], namespace: string): boolean =>
  clusters.some(
    ({ metadata, status }) =>
      metadata?.namespace === namespace && Date.now() - parseTimeMs(status?.plan?.sinceTime ?? '') < 120_000,
  );

/** The unfinished EtcdOperations of a cluster. None if the user is not allowed to list them. */
async function openOperationsOf({ kubectl }: Invocation, cluster: EtcdCluster): Promise<readonly EtcdOperation[]> {
  const list = await kubectl.tryRead([
    'get',
    `${etcdOperations.plural}.${group}`,
    namespaceFlagOf(cluster),
    '--output=json',
  ]);
  const items: readonly EtcdOperation[] = list === undefined ? [] : JSON.parse(list).items;
  return items.filter(
    ({ spec, status }) => spec.clusterName === cluster.metadata?.name && status?.result === undefined,
  );
}

/** The cluster that the command line names, or else all clusters in the scope. */
async function clustersOf(call: Invocation, scope: readonly string[]): Promise<readonly EtcdCluster[]> {
  if (call.args.length > 0) return [await getNamedCluster(call)];
  return (await call.kubectl.json<{ items: readonly EtcdCluster[] }>(['get', clusterResource, ...scope])).items;
}

const watchIntervalMs = 2_000;

/** Redraws the status until Ctrl-C. A short outage of Kubernetes is no reason to stop. */
async function watchStatus(call: Invocation): Promise<never> {
  call.say(await statusText(call));
  for (;;) {
    await pause(watchIntervalMs);
    const text = await statusText(call).catch((error: unknown) => {
      if (error instanceof KubectlError) return undefined;
      throw error;
    });
    if (text !== undefined) call.say(`${clearScreen}${text}`);
  }
}
