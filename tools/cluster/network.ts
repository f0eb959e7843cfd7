// The network of a run: a bridge, one network namespace per node, and routes for Pods and Services.
// What is to be done is a pure list for `ip -batch`; applyNetwork does it. Nothing here leaves the run's own namespace.
import { addressesIn, type Addresses, type IPFamily } from './addresses.ts';
import { exec } from './exec.ts';
import { nodes, type ClusterNode } from './layout.ts';

/** The Linux bridge that connects the nodes of a local cluster. */
const bridgeName = 'kube0';

/** The commands for `ip -batch` in one network namespace: that of a node, or without `node` the local cluster's own. */
export interface NetworkPart {
  readonly node?: ClusterNode;
  readonly lines: readonly string[];
}

/** The `ip -batch` commands that set up a local cluster's network, for each network namespace. */
function networkPlan(addresses: Addresses): NetworkPart[] {
  return [{ lines: rootLines(addresses) }, ...nodes.map((node) => ({ node, lines: nodeLines(node, addresses) }))];
}

/** Creates a local cluster's network: a namespace for each node, the bridge, routes and IP forwarding. */
export async function applyNetwork(family: IPFamily): Promise<void> {
  for (const node of nodes) await exec('ip', ['netns', 'add', node.name]);
  await exec('sh', ['-c', sysctlScripts[family]]);
  for (const node of nodes) await exec('nsenter', [`--net=${node.netns}`, 'sh', '-c', sysctlScripts[family]]);
  for (const { node, lines } of networkPlan(addressesIn[family])) {
    const where = node === undefined ? [] : ['-n', node.name];
    await exec('ip', [...where, '-batch', '-'], { input: `${lines.join('\n')}\n` });
  }
}

/**
 * The command that connects or disconnects a node. A disconnected node keeps running, but reaches nobody and is reached
 * by nobody.
 */
export function linkCommand(node: ClusterNode, state: 'up' | 'down'): [string, ...string[]] {
  return ['ip', 'link', 'set', node.link, state];
}

/**
 * Shell scripts that enable IP forwarding, and netfilter on bridges. Without the latter, a Pod that reaches a Service
 * whose Pod is on the same node gets answers from the wrong address: they cross the bridge without being translated
 * back.
 */
const sysctlScripts: Readonly<Record<IPFamily, string>> = {
  IPv4: `
echo 1 > /proc/sys/net/ipv4/ip_forward
echo 1 > /proc/sys/net/bridge/bridge-nf-call-iptables`,
  // Duplicate address detection is off for the links that follow: while it runs, nothing can listen on an address.
  IPv6: `
echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad
echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
echo 1 > /proc/sys/net/bridge/bridge-nf-call-ip6tables`,
};

/**
 * The `ip -batch` commands for the local cluster's own network namespace: the bridge, a veth pair for each node, and
 * routes.
 */
function rootLines(addresses: Addresses): string[] {
  return [
    'link set lo up',
    `link add ${bridgeName} type bridge`,
    `addr add ${addresses.bridge}/${addresses.bridgePrefix} dev ${bridgeName}`,
    `link set ${bridgeName} up`,
    ...nodes.flatMap((node) => [
      `link add ${node.link} type veth peer name eth0 netns ${node.name}`,
      `link set ${node.link} master ${bridgeName} up`,
      `route add ${addresses.podRangeOf(node)} via ${addresses.ofNode(node)}`,
    ]),
    // The run's own namespace has no kube-proxy: it borrows the first node's.
    `route add ${addresses.serviceRange} via ${addresses.ofNode(firstNode())}`,
  ];
}

/**
 * The `ip -batch` commands for a node's network namespace: its address, and routes to the bridge and to the Pods of
 * other nodes.
 */
function nodeLines(node: ClusterNode, addresses: Addresses): string[] {
  return [
    'link set lo up',
    `addr add ${addresses.ofNode(node)}/${addresses.bridgePrefix} dev eth0`,
    'link set eth0 up',
    `route add default via ${addresses.bridge}`,
    ...nodes
      .filter((other) => other.name !== node.name)
      .map((other) => `route add ${addresses.podRangeOf(other)} via ${addresses.ofNode(other)}`),
  ];
}

/** The first Kubernetes node of the local cluster. */
function firstNode(): ClusterNode {
  const [first] = nodes;
  if (first === undefined) throw new Error('a cluster needs a node');
  return first;
}
