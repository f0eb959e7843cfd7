// The cgroups of a local cluster, and how its Pods and its daemons share the CPU.
import { existsSync } from 'node:fs';
import { mkdir, readdir, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { cgroupMount } from './host.ts';
import { nodes } from './layout.ts';
import { cgroupOf } from './node.ts';
import type { HostFacts } from './settings.ts';

/** The cgroup v2 controllers that are delegated to the kubelets. */
const controllers = ['cpuset', 'cpu', 'io', 'memory', 'hugetlb', 'pids'];
/**
 * The CPU weight of all Pods together, in cgroup v1 and v2: six times the default, as for three nodes with two cores
 * each.
 */
const cpuWeightOfPods = { 'cpu.shares': 6144, 'cpu.weight': 600 };
/** The nice value of all daemons of one local cluster together: about 2.4 times the default CPU weight. */
const niceOfDaemons = -4;

/**
 * Creates each kubelet's root cgroup. It must exist in every hierarchy (v2 has one), with every controller delegated to
 * it.
 */
export async function makeCgroups(run: string, found: HostFacts): Promise<void> {
  const hierarchies = found.cgroup === 'v2' ? [cgroupMount] : await subfolders(cgroupMount);
  for (const hierarchy of hierarchies) {
    if (found.cgroup === 'v2')
      await delegateControllers([hierarchy, join(hierarchy, '/etcd-operator'), join(hierarchy, cgroupOf(run))]);
    for (const node of nodes) await mkdir(join(hierarchy, cgroupOf(run, node)), { recursive: true });
    await setCpuWeight(join(hierarchy, '/etcd-operator'));
  }
}

/**
 * Raises the CPU weight of the Pods. By default they would share that of one process, and starve beside API servers and
 * kubelets.
 */
async function setCpuWeight(folder: string): Promise<void> {
  for (const [file, weight] of Object.entries(cpuWeightOfPods))
    if (existsSync(join(folder, file))) await writeFile(join(folder, file), String(weight));
}

/**
 * Raises the CPU weight of this process's autogroup, which has all daemons of the cluster. By default they share the
 * weight of one process, and the API server starves beside busy Pods.
 */
export async function raiseDaemonCpuWeight(): Promise<void> {
  // The cluster also works if the kernel has no autogroups, or we lack CAP_SYS_NICE.
  await writeFile('/proc/self/autogroup', String(niceOfDaemons)).catch(() => undefined);
}

/** Creates these cgroup v2 folders, and enables the controllers for their children. */
async function delegateControllers(parents: readonly string[]): Promise<void> {
  for (const folder of parents) {
    await mkdir(folder, { recursive: true });
    // One by one: a kernel may lack some of them, and one unknown name would void the whole line.
    for (const name of controllers)
      await writeFile(`${folder}/cgroup.subtree_control`, `+${name}`).catch(() => undefined);
  }
}

/** Removes the empty cgroups of a local cluster. One whose processes are still ending stays for the next cleanup. */
export async function removeCgroups(run: string): Promise<void> {
  const hierarchies = [cgroupMount, ...(await subfolders(cgroupMount))];
  for (const hierarchy of hierarchies) {
    await removeTree(join(hierarchy, cgroupOf(run)));
    await rmdir(join(hierarchy, '/etcd-operator')).catch(() => undefined);
  }
}

/** Removes a cgroup and its descendants, deepest first. Those still in use stay. */
async function removeTree(folder: string): Promise<void> {
  if (!existsSync(folder)) return;
  for (const inner of await subfolders(folder)) await removeTree(inner);
  await rmdir(folder).catch(() => undefined);
}

/** The paths of a folder's direct subfolders. Empty if it cannot be read. */
async function subfolders(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  return entries.filter((entry) => entry.isDirectory()).map((entry) => join(folder, entry.name));
}
