// Whether clusters work, and what they need.
import { setTimeout as pause } from 'node:timers/promises';
import { etcdOperations } from '../../crd/kinds.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import type { Invocation, Command } from '../command.ts';
import { operatorAbsentMessage } from '../freshness.ts';
import { CliError, KubectlError } from '../kubectl.ts';
import { tryListObjects } from '../list.ts';
import { allNamespacesOption, readClusters, scopeOf, showClusters } from '../read-clusters.ts';
import { statusScreen } from '../status-screen.ts';
import { latencyScreen } from '../status/latency-screen.ts';
import { overviewScreen } from '../status/overview.ts';
import { readLatency } from '../status/read-latency.ts';
import { statusSummaryOf } from '../status/summary.ts';
import { clearScreen, paint } from '../terminal.ts';

export const statusCommand: Command = {
  kind: 'reads',
  group: 'Inspect',
  usage: '[NAME]',
  does: 'Shows whether a cluster works, what happens now, and what you must do',
  examples: [
    { does: 'Show one cluster, and follow its changes', line: 'status shop -w' },
    { does: 'List the clusters of all namespaces', line: 'status -A' },
    { does: 'Find the member that is slow', line: 'status shop --latency' },
  ],
  argCount: [0, 1],
  options: {
    watch: { type: 'boolean', short: 'w', does: 'follow the changes' },
    latency: { type: 'boolean', does: 'also measure the requests, the disk and the CPU of each member, for 5 s' },
    ...allNamespacesOption,
  },
  async run(call) {
    if (call.options['latency'] === true && call.args.length === 0)
      throw new CliError('--latency needs the name of a cluster.');
    await showStatus(call, '');
    if (call.options['watch'] === true) await watchStatus(call);
  },
};

/** `prefix` comes before a screen, and not before data. */
async function showStatus(call: Invocation, prefix: string): Promise<void> {
  const clusters = await readClusters(call);
  const terminal = { paint, width: process.stdout.columns };
  const [only, other] = clusters;
  const isOverview = other !== undefined || (scopeOf(call).allNamespaces === true && call.args.length === 0);
  if (only === undefined || isOverview)
    return showClusters(call, clusters.map(statusSummaryOf), () => prefix + overviewScreen(clusters, terminal));
  const { cluster, ...context } = only;
  const openOperations = operatorAbsentMessage(context) === undefined ? [] : await openOperationsOf(call, cluster);
  const latency = call.options['latency'] === true ? await readLatency(call.kubectl, cluster) : undefined;
  return showClusters(call, [{ ...statusSummaryOf(only), latency }], () => {
    const screen = statusScreen(cluster, { ...context, ...terminal, openOperations });
    return `${prefix}${screen}${latency === undefined ? '' : `\n${latencyScreen(latency, terminal)}`}`;
  });
}

/** The unfinished EtcdOperations of a cluster. None if the user is not allowed to list them. */
async function openOperationsOf({ kubectl }: Invocation, cluster: EtcdCluster): Promise<readonly EtcdOperation[]> {
  const all = (await tryListObjects(kubectl, etcdOperations, {})) ?? [];
  return all.filter(({ spec, status }) => spec.clusterName === cluster.metadata?.name && status?.result === undefined);
}

const watchIntervalMs = 2_000;

/** Redraws the status until Ctrl-C. A short outage of Kubernetes is no reason to stop. */
async function watchStatus(call: Invocation): Promise<never> {
  for (;;) {
    await pause(watchIntervalMs);
    await showStatus(call, clearScreen).catch((error: unknown) => {
      if (!(error instanceof KubectlError)) throw error;
    });
  }
}
