// Node faults: cordon, drain, network partition, loss. Whatever a scenario does to a node is undone when it ends.
import type { Cluster } from '../../../tools/cluster/cluster.ts';
import { assertInvariant } from './failures.ts';
import { nodeKind } from './kinds.ts';
import { ownerNode } from './operator.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

/**
 * The node that runs DNS, the volume provisioner and the entry point from the host. Scenarios only ever cordon or drain
 * it.
 */
export const infrastructureNode = 'node1';
/** The timeout of `kubectl drain`. */
const drainSeconds = 600;
/**
 * The `kubectl drain` flag that selects only members and the operator. Other Pods have no second replica here, so
 * draining them would prove nothing.
 */
const drainSelector = ['--pod-selector=app.kubernetes.io/name in (etcd, etcd-operator)'];

export async function nodeNames({ api }: ScenarioRun): Promise<string[]> {
  return (await api.list(nodeKind, {})).map(({ metadata }) => metadata.name).sort();
}

/**
 * Picks a node that a scenario may partition or lose: neither the infrastructure node nor that of the operator replica
 * which owns the namespace.
 */
export async function expendableNode(run: ScenarioRun): Promise<string> {
  const busy = [infrastructureNode, await ownerNode(run)];
  const free = (await nodeNames(run)).find((name) => !busy.includes(name));
  assertInvariant(free !== undefined, `there is no node but ${busy.join(' and ')}`);
  return free;
}

/** Cordons or uncordons one node, or all. While all are cordoned, new Pods stay Pending. */
export async function setCordoned({ api }: ScenarioRun, unschedulable: boolean, only?: string): Promise<void> {
  for (const { metadata } of await api.list(nodeKind, {})) {
    if (only !== undefined && metadata.name !== only) continue;
    await api.patch(nodeKind, { name: metadata.name }, { spec: { unschedulable } });
  }
}

/**
 * Runs `kubectl drain` on a node, which waits for the PodDisruptionBudget. The node is uncordoned when the scenario
 * ends.
 */
export async function drain(run: ScenarioRun, node: string, which: readonly string[] = drainSelector): Promise<void> {
  const startedAt = performance.now();
  const args = ['drain', node, ...which, '--delete-emptydir-data', `--timeout=${drainSeconds}s`];
  run.atEnd(() => setCordoned(run, false, node));
  await localClusterOf(run).kubectl(args, { seconds: drainSeconds + 10 });
  run.logProgress(`drained ${node} in ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
}

/** Cuts a running node off the network. Resolves to a function that reconnects it. */
export async function partitionNode(run: ScenarioRun, node: string): Promise<() => Promise<void>> {
  const local = localClusterOf(run);
  const join = () => local.joinNode(node);
  // Registered first, so that it is done last: before the next scenario the node has to be as it was.
  run.atEnd(() => untilReady(run, node));
  run.atEnd(join);
  await local.cutNode(node);
  run.logProgress(`cut off ${node}`);
  return async () => {
    await join();
    run.logProgress(`put back ${node}`);
  };
}

/**
 * Simulates the permanent loss of a node: freezes its kubelet, cuts its network, and deletes its Node object. Undone
 * when the scenario ends.
 */
export async function loseNode(run: ScenarioRun, node: string): Promise<void> {
  const local = localClusterOf(run);
  const kubelet = `kubelet-${node}`;
  run.atEnd(() => untilReady(run, node));
  run.atEnd(async () => {
    await local.joinNode(node);
    // A kubelet registers its node when it starts; it is started again after its death.
    await local.signal(kubelet, 'SIGKILL');
  });
  await local.signal(kubelet, 'SIGSTOP');
  await local.cutNode(node);
  await run.api.delete(nodeKind, { name: node });
  run.logProgress(`lost ${node}`);
}

/** Waits until a node is Ready and has no taints. */
async function untilReady({ api }: ScenarioRun, name: string): Promise<void> {
  await until(`${name} to be Ready`, async () => {
    const { status, spec } = await api.get(nodeKind, { name });
    const ready = status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
    // A taint for the trouble that is over keeps Pods away for a moment.
    const taints = (spec?.taints ?? []).map(({ key }) => key).join();
    return ready && taints === '' ? { is: true } : { seen: `Ready ${String(ready)}, taints ${taints}` };
  });
}

/**
 * The local Kubernetes cluster that a scenario runs on. Fails on an external cluster, whose nodes the tests cannot
 * control.
 */
export function localClusterOf({ local }: ScenarioRun): Cluster {
  assertInvariant(local !== undefined, 'the nodes are not ours');
  return local;
}
