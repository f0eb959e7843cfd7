// What `npm run cluster -- status` tells of a run: read from its folder, /proc and its apiserver. Changes nothing.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { attachCluster } from './cluster.ts';
import { readComponents } from './components.ts';
import { parseNodeReadiness, type NodeReadiness } from './inside-api.ts';
import { notRunningMessage } from './names.ts';
import { runFolderOf, isAlive, readRunRecord } from './runs.ts';

/**
 * The state of a local Kubernetes cluster: node readiness, daemons, memory use, and the paths of its kubeconfig and
 * logs.
 */
interface ClusterStatus {
  readonly name: string;
  readonly since: string;
  readonly kubeconfig: string;
  readonly logs: string;
  /** Or why they can't be told. */
  readonly nodes: readonly NodeReadiness[] | string;
  readonly components: readonly { readonly name: string; readonly alive: boolean; readonly restarts: number }[];
  /** Of all processes of the run, Pods included, shared pages counted once. */
  readonly memoryBytes: number;
}

/** Collects the state of the local Kubernetes cluster of this name. Undefined if it is not running. */
export async function clusterStatus(name: string): Promise<ClusterStatus | undefined> {
  const record = await readRunRecord(name);
  if (record?.init === undefined || !isAlive(record.owner)) return undefined;
  const folder = runFolderOf(name);
  const proc = `/proc/${record.init.pid}/root/proc`;
  const cluster = await attachCluster(name);
  return {
    name,
    since: record.since,
    kubeconfig: cluster.kubeconfig,
    logs: join(folder, 'log'),
    nodes: await cluster
      .kubectl(['get', 'nodes', '--output=json', '--request-timeout=5s'])
      .then(parseNodeReadiness, String),
    components: readComponents(folder).map((each) => ({
      ...each,
      alive: isProcessAlive(join(proc, String(each.pid))),
    })),
    memoryBytes: readdirSync(proc)
      .filter((entry) => /^\d+$/.test(entry))
      .reduce((sum, pid) => sum + memoryOf(join(proc, pid)), 0),
  };
}

/** The text that `npm run cluster -- status` prints. */
export function formatStatus(name: string, status: ClusterStatus | undefined): string {
  if (status === undefined) return notRunningMessage(name);
  const dead = status.components.filter(({ alive }) => !alive).map((each) => `${each.name} is down`);
  const restarted = status.components
    .filter(({ restarts }) => restarts > 0)
    .map((each) => `${each.name} started again: ${each.restarts}`);
  const remarks = [...dead, ...restarted].map((remark) => `, ${remark}`).join('');
  return [
    `cluster ${name}, running since ${status.since}`,
    `  nodes       ${formatNodes(status.nodes)}`,
    `  components  ${status.components.length - dead.length} of ${status.components.length} alive${remarks}`,
    `  memory      ${(status.memoryBytes / 2 ** 20).toFixed(0)} MiB`,
    `  kubeconfig  ${status.kubeconfig}`,
    `  logs        ${status.logs}`,
  ].join('\n');
}

/** One line with the readiness of each Kubernetes node, or the error that prevented reading it. */
function formatNodes(nodes: ClusterStatus['nodes']): string {
  if (typeof nodes === 'string') return nodes;
  return nodes.map(({ name, ready }) => `${name} ${ready ? 'Ready' : 'not Ready'}`).join(', ');
}

function isProcessAlive(proc: string): boolean {
  return /^State:\s+[^ZX]/m.test(read(join(proc, 'status')));
}

/** The proportional set size (PSS) of a process in bytes, from its folder in /proc. */
function memoryOf(proc: string): number {
  return Number(/^Pss:\s+(\d+) kB/m.exec(read(join(proc, 'smaps_rollup')))?.[1] ?? 0) * 1024;
}

/** Reads a file of /proc. Empty if the process has ended meanwhile. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
