// Finds the processes of a container, from the host or from inside a run, so that faults can be injected.
import { readdirSync, readFileSync } from 'node:fs';

import { sendSignal } from './enter.ts';

/** Sends a signal to each of these processes, and ignores those that have ended. */
export function sendSignals(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) sendSignal(pid, signal);
}

/** The PIDs of a container's processes, as the caller's PID namespace sees them. Found by their cgroup, which is named after the container ID. */
export function processesOf(containerId: string): number[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry) && cgroupsOf(entry).includes(containerId))
    .map(Number);
}

/** The text of /proc/PID/cgroup. Empty if the process has ended. */
function cgroupsOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cgroup`, 'utf8');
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
