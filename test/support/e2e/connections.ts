// Records the TCP connections to the Pods of a run, from the connection tracking of the local nodes. The kernel keeps
// an entry for at least 10 s after its connection has ended, so short connections are recorded too.
import { setTimeout as sleep } from 'node:timers/promises';
import type { NetworkPolicy, Pod } from '../../../src/kube/objects.ts';
import { addressesIn } from '../../../tools/cluster/addresses.ts';
import { nodes, type ClusterNode } from '../../../tools/cluster/layout.ts';
import { isInRange } from '../network-policies.ts';
import { collectOutput } from '../tenants/program-output.ts';
import { assertInvariant } from './failures.ts';
import { networkPolicyKind, podKind } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';

/** The source and destination addresses and ports of a TCP connection in the kernel's conntrack table. */
interface TrackedConnection {
  readonly from: string;
  readonly fromPort: number;
  readonly to: string;
  readonly port: number;
}

/**
 * Parses the TCP connections of a conntrack table. Uses each entry's reply direction, which has the addresses after the
 * translation of Services.
 */
export const parseConntrack = (table: string): readonly TrackedConnection[] =>
  [...table.matchAll(/ tcp .* src=.* src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+)/g)].map(
    ([, to = '', from = '', port, fromPort]) => ({ from, fromPort: Number(fromPort), to, port: Number(port) }),
  );

/** A TCP connection to a Pod that a test has observed, with its source and the NetworkPolicies at that time. */
export interface RecordedConnection {
  /** A Pod, or an address that no Pod had. */
  readonly from: Pod | string;
  readonly to: Pod;
  readonly port: number;
  /** From the node of the Pod, as the probes of the kubelet are. */
  readonly isFromNode: boolean;
  /** As stored when the connection was first seen. */
  readonly policies: readonly NetworkPolicy[];
}

/** A TCP connection from conntrack, with the Kubernetes node on which it was seen. */
interface NodeConnection extends TrackedConnection {
  readonly node: ClusterNode;
}

/** The pause between two reads of the nodes' conntrack tables. */
const sampleIntervalMs = 1_000;

/**
 * Starts recording the TCP connections to a scenario's Pods. Resolves to a function that ends the recording, and
 * returns all connections since the start.
 */
export async function recordConnections(run: ScenarioRun): Promise<() => Promise<readonly RecordedConnection[]>> {
  const keyOf = ({ from, fromPort, to, port }: NodeConnection): string => [from, fromPort, to, port].join();
  const known = new Set((await sampleConnections(run)).map(keyOf));
  const seen: (NodeConnection & Pick<RecordedConnection, 'policies'>)[] = [];
  const byAddress = new Map<string, Pod>();
  const ended = new AbortController();
  const note = async (): Promise<void> => {
    const fresh = (await sampleConnections(run)).filter((entry) => !known.has(keyOf(entry)));
    const policies = await run.api.list(networkPolicyKind, { namespace: run.namespace });
    for (const entry of fresh) known.add(keyOf(entry));
    seen.push(...fresh.map((entry) => ({ ...entry, policies })));
  };
  const repeat = async (work: () => Promise<void>): Promise<void> => {
    while (!ended.signal.aborted) await work().then(() => sleep(sampleIntervalMs));
  };
  const notePods = async (): Promise<void> => {
    for await (const { object } of run.api.watch(podKind, {}, ended.signal))
      if (object.status?.podIP !== undefined) byAddress.set(object.status.podIP, object);
  };
  const running = Promise.allSettled([repeat(note), repeat(notePods)]);
  run.atEnd(async () => ended.abort());
  return async () => {
    ended.abort();
    const [sampling] = await running;
    if (sampling.status === 'rejected') throw sampling.reason;
    await note();
    return seen.flatMap(({ node, from, to, port, policies }) => {
      const pod = byAddress.get(to);
      if (pod?.metadata?.namespace !== run.namespace) return [];
      return [{ from: byAddress.get(from) ?? from, to: pod, port, isFromNode: isOfNode(node, from), policies }];
    });
  };
}

/**
 * Whether an IP address is a Kubernetes node's own, or that of its bridge, which has the first address of its Pod
 * range.
 */
const isOfNode = (node: ClusterNode, from: string): boolean =>
  from === addressesIn.IPv4.ofNode(node) || from === addressesIn.IPv4.podRangeOf(node).replace(/0\/\d+$/, '1');

/** Reads the current TCP connections to Pods from conntrack, each as the node of its destination sees it. */
async function sampleConnections({ local }: ScenarioRun): Promise<readonly NodeConnection[]> {
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const ofNode = async (node: ClusterNode): Promise<readonly NodeConnection[]> => {
    const reading = local.run(['nsenter', `--net=${node.netns}`, 'cat', '/proc/net/nf_conntrack'], { stdio: 'pipe' });
    const table = await collectOutput(reading);
    assertInvariant((await reading.exited) === 0, `cannot read the connections of ${node.name}: ${table}`);
    return parseConntrack(table).flatMap((entry) =>
      isInRange(addressesIn.IPv4.podRangeOf(node), entry.to) ? [{ ...entry, node }] : [],
    );
  };
  return (await Promise.all(nodes.map(ofNode))).flat();
}
