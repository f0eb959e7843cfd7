// The long-running programs of a run: starts them, keeps their logs, tells when one dies, and, once the cluster is up,
// starts a dead one again as an init system would. It knows nothing of what the programs are.
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A daemon of a local cluster, such as kube-apiserver or a kubelet: its name and command line. */
export interface Component {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  /** How often it may die while the cluster boots, and is started again. Absent: never. */
  readonly bootRetries?: number;
}

/**
 * The stored state of a local cluster's daemon, which `status` reads: its name, restarts, and PID inside the cluster's
 * namespace.
 */
export interface ComponentRecord {
  readonly name: string;
  readonly pid: number;
  readonly restarts: number;
}

/** A daemon of the local cluster exited or failed. The message ends with the tail of its log. */
export class ComponentError extends Error {
  readonly component: string;

  constructor(component: string, what: string, log: string) {
    super(`${component} ${what}\n${tail(log)}`);
    this.name = 'ComponentError';
    this.component = component;
  }
}

/**
 * Environment variables that make Go programs collect garbage less often and use one core. With few cores, the defaults
 * cost a third of their CPU.
 */
export const lowCpuGoEnv = { GOGC: '300', GOMAXPROCS: '1' };
/** The delay before a daemon of the local cluster that has exited is started again. */
const restartAfterMs = 1000;
/** How many of the last log lines go into the error of a failed daemon. */
const tailLines = 15;

/**
 * Starts the daemons of a local cluster and keeps their logs. Reports one that dies during the boot, and restarts one
 * that dies later.
 */
export class ComponentSupervisor {
  /** Rejects when a component ends before keepAlive was called. */
  readonly failure: Promise<never>;
  readonly #folder: string;
  readonly #reject: (error: ComponentError) => void;
  readonly #records = new Map<string, ComponentRecord>();
  #keepAlive = false;

  /** The folder must hold a folder `log`. */
  constructor(folder: string) {
    this.#folder = folder;
    const { promise, reject } = Promise.withResolvers<never>();
    this.failure = promise;
    this.#reject = reject;
    // Without a listener of its own a failure between two steps would end this process without a word.
    promise.catch(() => undefined);
  }

  start(component: Component): void {
    const log = openSync(logFile(this.#folder, component.name), 'a');
    const [command, ...args] = component.command;
    const child = spawn(command, args, { stdio: ['ignore', log, log], env: { ...process.env, ...lowCpuGoEnv } });
    closeSync(log);
    this.#record(component.name, child);
    child.on('error', (error) => this.#onExit(component, `can't be started: ${error.message}`));
    child.on('exit', (code, signal) => this.#onExit(component, `ended by itself (${signal ?? `exit code ${code}`})`));
  }

  /** From now on a component that ends is started again. */
  keepAlive(): void {
    this.#keepAlive = true;
  }

  #onExit(component: Component, what: string): void {
    const retries = component.bootRetries ?? 0;
    if (!this.#keepAlive && retries === 0) {
      this.#reject(new ComponentError(component.name, what, logFile(this.#folder, component.name)));
      return;
    }
    console.log(`${new Date().toISOString()} ${component.name} ${what}: starting it again`);
    setTimeout(() => this.start({ ...component, bootRetries: Math.max(0, retries - 1) }), restartAfterMs);
  }

  #record(name: string, child: ChildProcess): void {
    const before = this.#records.get(name);
    this.#records.set(name, { name, pid: child.pid ?? 0, restarts: before === undefined ? 0 : before.restarts + 1 });
    const file = recordsFile(this.#folder);
    const unfinished = `${file}.tmp`;
    writeFileSync(unfinished, JSON.stringify([...this.#records.values()]));
    renameSync(unfinished, file);
  }
}

/** Reads the names, PIDs and restart counts of a local cluster's daemons from its folder. */
export function readComponents(folder: string): ComponentRecord[] {
  const records: ComponentRecord[] = JSON.parse(readFileSync(recordsFile(folder), 'utf8'));
  return records;
}

/** The path of the log of a local cluster's daemon. */
export function logFile(folder: string, component: string): string {
  return join(folder, 'log', `${component}.log`);
}

/** The path of components.json, which has the PIDs and restart counts of a local cluster's daemons. */
function recordsFile(folder: string): string {
  return join(folder, 'components.json');
}

/** The last lines of a log file, or "(no log)" if it cannot be read. */
function tail(path: string): string {
  try {
    return readFileSync(path, 'utf8').trimEnd().split('\n').slice(-tailLines).join('\n');
  } catch {
    return '(no log)';
  }
}
