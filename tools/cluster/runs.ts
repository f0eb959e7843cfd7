// The runs on this machine: one folder each below the cache folder, with a record of who owns it. A run lives exactly
// as long as its outer process; what a dead one left is swept. Starting is start.ts's part.
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { cacheFolder } from '../build/catalog.mjs';
import { removeCgroups } from './cgroups.ts';
import { errorCodeOf } from './exec.ts';
import { until } from './wait.ts';

/** A PID with the start time of its process, which tells it apart from a later process with the same PID. */
export interface ProcessId {
  readonly pid: number;
  readonly startTime: string;
}

/**
 * The content of a local cluster's run.json: its owner and init processes, whether it is ready, and when it was
 * started.
 */
export interface RunRecord {
  /** Ending this process ends the run: the outer process, before that whoever prepares the run. */
  readonly owner: ProcessId;
  /** The first process inside the run's namespaces, through which others enter them. */
  readonly init?: ProcessId;
  readonly ready: boolean;
  readonly since: string;
}

/** The host folder of the local cluster of this name. */
export function runFolderOf(name: string): string {
  return join(runsFolder(), name);
}

/** Reads the record (run.json) of the local cluster of this name. Undefined if there is none. */
export async function readRunRecord(name: string): Promise<RunRecord | undefined> {
  const text = await readFile(recordFile(runFolderOf(name)), 'utf8').catch(() => undefined);
  if (text === undefined) return undefined;
  const record: RunRecord = JSON.parse(text);
  return record;
}

/** Creates a local cluster's folder atomically, with this process as its owner. False when another process holds it. */
export async function claimRun(name: string): Promise<boolean> {
  await mkdir(runsFolder(), { recursive: true });
  const unfinished = await mkdtemp(join(runsFolder(), `.${name}-`));
  const owner = processId(process.pid);
  if (owner === undefined) throw new Error('/proc tells nothing of this very process');
  await writeRecord(unfinished, { owner, ready: false, since: new Date().toISOString() });
  await mkdir(join(unfinished, 'log'));
  try {
    await rename(unfinished, runFolderOf(name));
    return true;
  } catch (error) {
    await rm(unfinished, { recursive: true, force: true });
    if (isTaken(error)) return false;
    throw error;
  }
}

/** Changes fields in the record (run.json) of a local cluster. Throws if the record is gone. */
export async function updateRunRecord(name: string, change: Partial<RunRecord>): Promise<void> {
  const before = await readRunRecord(name);
  if (before === undefined) throw new Error(`the run ${name} has lost its folder ${runFolderOf(name)}`);
  await writeRecord(runFolderOf(name), { ...before, ...change });
}

/** Whether the process with this PID and start time still runs. */
export function isAlive(id: ProcessId | undefined): boolean {
  return id !== undefined && processId(id.pid)?.startTime === id.startTime;
}

/** The PID and start time of a running process. Undefined if it has ended, also if it is a zombie. */
export function processId(pid: number): ProcessId | undefined {
  try {
    return { pid, startTime: parseStartTime(readFileSync(`/proc/${pid}/stat`, 'utf8')) };
  } catch {
    return undefined;
  }
}

/**
 * Parses a process's start time from /proc/PID/stat, whose second field, the program's name, may hold spaces and
 * brackets. Throws for a zombie.
 */
export function parseStartTime(stat: string): string {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const state = fields[0];
  const startTime = fields[19];
  if (startTime === undefined || state === 'Z' || state === 'X') throw new Error('the process has ended');
  return startTime;
}

/** Kills a local cluster, waits until its processes are gone, and removes its cgroups and folder. */
export async function endRun(name: string): Promise<void> {
  const record = await readRunRecord(name);
  if (record !== undefined) await endProcesses(name, record);
  await removeLeftovers(name);
}

/**
 * Kills the processes of a local cluster, but keeps its folder for the logs. The next cleanup of dead clusters removes
 * that.
 */
export async function endProcesses(name: string, { init, owner }: RunRecord): Promise<void> {
  for (const id of [init, owner]) {
    if (id !== undefined && isAlive(id) && id.pid !== process.pid) process.kill(id.pid, 'SIGKILL');
  }
  await until(`the processes of the run ${name} to end`, 30, () =>
    Promise.resolve(isAlive(init) || (isAlive(owner) && owner.pid !== process.pid) ? undefined : true),
  );
}

/** Removes the folders and cgroups of local clusters whose processes are gone, and returns their names. */
export async function sweepDeadRuns(): Promise<string[]> {
  const swept: string[] = [];
  const entries = await readdir(runsFolder()).catch(() => []);
  for (const entry of entries) {
    const record = await readRunRecord(entry);
    if (record === undefined || isAlive(record.owner) || isAlive(record.init)) continue;
    await removeLeftovers(entry);
    swept.push(entry);
  }
  return swept;
}

/** The folder in the cache that has one subfolder for each local cluster. */
function runsFolder(): string {
  return join(cacheFolder(), 'runs');
}

/** The name of the file that records a local cluster's processes and readiness. */
const recordName = 'run.json';

/** The path of run.json in a local cluster's folder. */
function recordFile(folder: string): string {
  return join(folder, recordName);
}

/** Writes a local cluster's run.json atomically. */
async function writeRecord(folder: string, record: RunRecord): Promise<void> {
  const unfinished = `${recordFile(folder)}.tmp`;
  await writeFile(unfinished, JSON.stringify(record));
  await rename(unfinished, recordFile(folder));
}

/** Removes the cgroups and the folder of a local cluster that has ended. */
async function removeLeftovers(name: string): Promise<void> {
  await removeCgroups(name);
  const folder = runFolderOf(name);
  const entries = await readdir(folder).catch(() => []);
  for (const entry of entries.filter((entry) => entry !== recordName)) {
    await rm(join(folder, entry), { recursive: true, force: true, maxRetries: 5, retryDelay: 200 });
  }
  // The record goes last, so that a removal cut short is swept again; the folder only if nobody has claimed it since.
  await rm(join(folder, recordName), { force: true });
  await rmdir(folder).catch(() => undefined);
}

/** Whether a rename failed because the target folder exists already. */
function isTaken(error: unknown): boolean {
  const code = errorCodeOf(error);
  return code === 'ENOTEMPTY' || code === 'EEXIST';
}
