// Finds the processes of a container, from the host or from inside a run, so that faults can be injected.
import { readdirSync, readFileSync } from 'node:fs';

import { sendSignal } from './enter.ts';
import { cgroupMount } from './host.ts';

/** Sends a signal to each of these processes, and ignores those that have ended. */
export function sendSignals(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) sendSignal(pid, signal);
}

/**
 * The PIDs of a container's processes, as the caller's PID namespace sees them. Found by their cgroup, which is named
 * after the container ID.
 */
export function processesOf(containerId: string): number[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry) && readProcessFile(entry, 'cgroup').includes(containerId))
    .map(Number);
}

/** The PIDs of the processes below a cgroup that have this argument. Finds a container before Kubernetes reports it. */
export const processesWithArgument = (cgroup: string, argument: string): number[] =>
  processesOf(cgroup).filter((pid) => readProcessFile(pid, 'cmdline').split('\0').includes(argument));

/** The folder of the cgroup that limits the CPU of a process, with cgroup v1 or v2. */
export function cpuCgroupOf(pid: number): string {
  const cgroups = readProcessFile(pid, 'cgroup');
  const [, hierarchy, path] = /^\d+:(cpu|cpu,cpuacct):(.*)/m.exec(cgroups) ?? /^0:():(.*)/m.exec(cgroups) ?? [];
  if (path === undefined) throw new Error(`the process ${pid} has ended`);
  return `${cgroupMount}/${hierarchy}${path}`;
}

/** The text of a file in /proc/PID. Empty if the process has ended. */
export function readProcessFile(pid: number | string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** The fields of a Kubernetes container status that identify a running container. */
interface ContainerStatus {
  readonly name: string;
  readonly containerID?: string;
  readonly state: { readonly running?: object };
}

/** A Pod, reduced to the statuses of its containers and init containers. */
interface PodWithContainers {
  readonly status: Readonly<Partial<Record<'initContainerStatuses' | 'containerStatuses', readonly ContainerStatus[]>>>;
}

/** The IDs of a Pod's running containers, from its JSON; one container's only when it is named. */
export function containerIds(podJson: string, container?: string): string[] {
  const pod: PodWithContainers = JSON.parse(podJson);
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  return [...initContainerStatuses, ...containerStatuses]
    .filter(({ name, state }) => state.running !== undefined && (container === undefined || name === container))
    .flatMap(({ containerID }) => (containerID === undefined ? [] : [containerID.replace(/^containerd:\/\//, '')]));
}
