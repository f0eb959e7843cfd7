// Runs an agent as the operator's image does: the same bundle, and the same Node.js settings.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { taskVariable, type AgentAnswer, type AgentTask } from '../../src/agent/protocol/task.ts';
import { pidOf } from '../../test/support/environments/freeze.ts';
import { operatorSettings } from '../build/operator-image.ts';

/**
 * Where a benchmark runs an agent outside of a Pod: the folder of the bundle, the root of its mounts, and its loopback
 * address.
 */
export interface AgentEnvironment {
  /** Has the bundle. */
  readonly app: string;
  /** Has the folders that a Pod mounts. */
  readonly root: string;
  /** Stands for the loopback address of the Pod. */
  readonly host?: string;
}

/**
 * Spawns the bundled agent on a task, with the Node.js settings of the operator's image, and tracks its peak memory.
 */
export function startAgent({ app, root, host }: AgentEnvironment, task: AgentTask) {
  const [, ...flags] = operatorSettings.entrypoint.slice(0, -1);
  const args = [...flags, join(app, 'agent.js'), join(root, 'answer'), root, ...(host === undefined ? [] : [host])];
  const env = { ...operatorSettings.environment, [taskVariable]: JSON.stringify(task) };
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
  const ended = once(child, 'exit');
  return { child, pid: pidOf(child), ended, peakMB: peakMemoryMB(pidOf(child)) };
}

/**
 * Runs an agent to its end, and resolves to its duration, CPU time and peak memory. Throws unless the task succeeds.
 */
export async function runAgent(
  place: AgentEnvironment,
  task: AgentTask,
): Promise<{ readonly ms: number; readonly cpuSeconds: number; readonly mb: number }> {
  const cpuBefore = await cpuSeconds(process.pid, 'ended children');
  const startedAt = performance.now();
  const { child, ended, peakMB } = startAgent(place, task);
  child.stdout.resume();
  await ended;
  const ms = performance.now() - startedAt;
  const answer: AgentAnswer = JSON.parse(await readFile(join(place.root, 'answer'), 'utf8'));
  if (!answer.ok) throw new Error(answer.message);
  return { ms, cpuSeconds: (await cpuSeconds(process.pid, 'ended children')) - cpuBefore, mb: await peakMB };
}

/** Writes each key of a Secret as a file in a folder, as the kubelet does. */
export async function mountSecret(root: string, folder: string, keys: Readonly<Record<string, string>>): Promise<void> {
  await mkdir(join(root, folder), { recursive: true });
  for (const [key, value] of Object.entries(keys)) await writeFile(join(root, folder, key), value);
}

const pollIntervalMs = 100;

/** Polls the peak resident memory that Linux records for a process. Resolves when the process has ended. */
export async function peakMemoryMB(pid: number): Promise<number> {
  let most = 0;
  for (;;) {
    const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
    const [, kilobytes] = /^VmHWM:\s+(\d+)/m.exec(status) ?? [];
    if (kilobytes === undefined) return most;
    most = (Number(kilobytes) * 1024) / 1e6;
    await sleep(pollIntervalMs);
  }
}

/**
 * Reads the CPU seconds of all threads of a process, or of its ended children, from /proc. Linux counts in hundredths
 * of a second.
 */
export async function cpuSeconds(pid: number, of: 'itself' | 'ended children' = 'itself'): Promise<number> {
  const fields = (await readFile(`/proc/${pid}/stat`, 'utf8')).replace(/^.*\) /s, '').split(' ');
  const [user, system] = fields.slice(of === 'itself' ? 11 : 13);
  return (Number(user) + Number(system)) / 100;
}

/** Runs a program to its end, and resolves to its CPU time, with that of its children. */
export async function cpuSecondsOf(program: string, ...args: readonly string[]): Promise<number> {
  const before = await cpuSeconds(process.pid, 'ended children');
  await promisify(execFile)(program, args, { maxBuffer: Infinity });
  return (await cpuSeconds(process.pid, 'ended children')) - before;
}
