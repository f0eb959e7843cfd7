// Finds the processes of a container, from the host or from inside a run, so that faults can be injected.
import { readdirSync, readFileSync } from 'node:fs';

import { sendSignal } from './enter.ts';

export function sendSignals(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) sendSignal(pid, signal);
}

// A container's cgroup is named after its ID, and /proc shows it under the numbers of whoever looks.
export function processesOf(containerId: string): number[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry) && cgroupsOf(entry).includes(containerId))
    .map(Number);
}

function cgroupsOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cgroup`, 'utf8');
  } catch {
    return '';
  }
}

interface ContainerStatus {
  readonly name: string;
  readonly containerID?: string;
  readonly state: { readonly running?: object };
}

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
