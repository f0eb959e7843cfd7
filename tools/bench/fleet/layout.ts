// Addresses, nodes and names of a fleet. Pure.

/**
 * The address range of the simulated members: in the run's own network namespace, and outside of all that is used in
 * it.
 */
export const memberCIDR = '10.250.0.0/16';

/** The IP address of the n-th member, from 0. */
export const addressOf = (n: number): string => `10.250.${1 + Math.floor(n / 250)}.${1 + (n % 250)}`;

/** The name of the StorageClass whose volumes the fleet benchmark provisions itself. */
export const storageClassName = 'fleet';
/** The scheduler name on the fleet's Pods, which leaves them to the benchmark's fake scheduler and kubelet. */
export const schedulerName = 'fleet';

/**
 * The name of each EtcdCluster of the fleet. Each has a namespace of its own, as the etcd of a hosted control plane
 * has.
 */
export const clusterName = 'etcd';
/** The number of members in each cluster of the fleet. */
export const clusterSize = 3;

/** Where the process inside the local cluster leaves its figures, in the folder of the run. */
export const figuresFile = 'fleet.json';

/** Generates `count` names: the prefix followed by 1, 2, and so on. */
export const numberedNames = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, n) => `${prefix}${n + 1}`);

/** The node names for so many clusters: a hundred Pods on each, and room for a replacement beside the three members. */
export const nodesFor = (clusters: number): string[] =>
  numberedNames('fleet-node', Math.max(clusterSize + 1, Math.ceil((clusters * clusterSize) / 100)));

/** Takes `count` items, or all, evenly spaced and including the last: the operator can work in the order of names. */
export function sampleOf<T>(all: readonly T[], count: number): T[] {
  const part = (n: number) => Math.floor((n * count) / all.length);
  return all.filter((_, n) => part(n + 1) > part(n));
}
