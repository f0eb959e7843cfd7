// Observes the namespace of the benchmark: prints new status messages, measures each step, and ends a wait that makes
// no progress.
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../src/errors.ts';
import type { Span } from '../../../test/support/e2e/client-impact.ts';
import { assertInvariant } from '../../../test/support/e2e/failures.ts';
import { etcdClusters, etcdOperations, etcdSnapshots, podKind } from '../../../test/support/e2e/kinds.ts';
import type { MemberPod } from '../../../test/support/e2e/members.ts';
import type { ScenarioRun } from '../../../test/support/e2e/scenario.ts';
import { until } from '../../../test/support/e2e/wait.ts';
import { probeDisk } from './disk-probe.ts';
import { countOOMKills, sampleMemory } from './memory.ts';
import { formatLongest } from './pauses.ts';

const pollIntervalMs = 1_000;
/** How often the memory of the processes in Pods is sampled. */
const memoryIntervalMs = 500;

/**
 * Observes the namespace of the benchmark `lifecycle`: prints new status messages, measures each step's time and
 * memory, and fails a stalled wait.
 */
export class Monitor implements AsyncDisposable {
  /** For each new leader in a status: the seconds before, in which the change has happened. */
  readonly leaderChanges: Span[] = [];
  #leaders = '';
  readonly #trial: ScenarioRun;
  readonly #report: (line: string) => void;
  readonly #stallTimeoutMs: number;
  readonly #oomKillsBefore = countOOMKills();
  readonly #sampler = setInterval(() => this.#sampleMemory(), memoryIntervalMs);
  readonly #polling: Promise<void>;
  readonly #peakMiB = new Map<string, number>();
  /** Only a message that is new in this step counts as progress: retries repeat theirs. */
  #printed = new Set<string>();
  #current: readonly string[] = [];
  #pods: readonly MemberPod[] = [];
  #startedAt = Date.now();
  #progressAt = Date.now();
  #isStopped = false;

  constructor(run: ScenarioRun, gigabytes: number, report: (line: string) => void) {
    this.#trial = run;
    this.#report = report;
    // etcd reports no progress while it starts, hashes or defragments.
    this.#stallTimeoutMs = (3 + gigabytes) * 60_000;
    this.#polling = this.#poll();
  }

  /** Runs a step and prints its figures, also after a failure. `describe` adds to them, and its time does not count. */
  async measure(step: string, work: () => Promise<unknown>, describe: () => Promise<string>): Promise<void> {
    const oomKills = countOOMKills();
    this.#startedAt = Date.now();
    this.#printed = new Set(this.#current);
    this.#peakMiB.clear();
    let result = 'failed';
    const probing = new AbortController();
    try {
      const [syncs] = await Promise.all([probeDisk(probing.signal), work().finally(() => probing.abort())]);
      result = `${this.#seconds()} s, ${await describe()}, longest fsync outside etcd ${formatLongest(syncs)}`;
    } finally {
      const peaks = [...this.#peakMiB].map(([name, size]) => `${name} ${size}`).join(', ');
      const agents = [...this.#peakMiB].flatMap(([name, size]) => (name.endsWith('/node') ? [size] : []));
      const memory = `Peak anonymous MiB: largest agent ${Math.max(0, ...agents)} of 256, ${peaks}`;
      this.#report(`${step}: ${result}, ${countOOMKills() - oomKills} OOM kills. ${memory}`);
    }
  }

  /** Waits for as long as new messages appear. */
  async until(what: string, isReached: () => Promise<boolean>): Promise<void> {
    this.#progressAt = Date.now();
    const sample = async () => {
      const stalledMs = Date.now() - this.#progressAt;
      assertInvariant(stalledMs < this.#stallTimeoutMs, `no progress for ${stalledMs} ms while waiting for ${what}`);
      return (await isReached()) ? { is: true } : { seen: 'not yet' };
    };
    await until(what, sample, Infinity);
  }

  expectNoOOMKills(): void {
    assertInvariant(countOOMKills() === this.#oomKillsBefore, 'a process was killed for lack of memory');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#sampler);
    this.#isStopped = true;
    await this.#polling;
  }

  async #poll(): Promise<void> {
    for (; !this.#isStopped; await sleep(pollIntervalMs)) {
      this.#current = await this.#readMessages().catch((error: unknown) => [errorMessage(error)]);
      for (const message of new Set(this.#current.filter((each) => !this.#printed.has(each)))) {
        this.#printed.add(message);
        this.#progressAt = Date.now();
        this.#report(`  ${this.#seconds()} s  ${message}`);
      }
    }
  }

  async #readMessages(): Promise<string[]> {
    const { api, namespace } = this.#trial;
    const [pods, clusters, operations, snapshots] = await Promise.all([
      api.list(podKind, { namespace }),
      api.list(etcdClusters, { namespace }),
      api.list(etcdOperations, { namespace }),
      api.list(etcdSnapshots, { namespace }),
    ]);
    this.#pods = pods;
    const leaders = clusters.map(({ status }) => status?.leader).join();
    if (leaders !== this.#leaders) this.leaderChanges.push({ from: Date.now() - 3 * pollIntervalMs, to: Date.now() });
    this.#leaders = leaders;
    return [
      ...pods.flatMap(describeExits),
      ...clusters.flatMap(({ metadata, status: { plan, conditions = [] } = {} }) =>
        [plan, ...conditions.filter(({ type, status }) => awaitedConditions.has(type) && status !== 'True')].flatMap(
          (each) => messageOf(metadata.name, each),
        ),
      ),
      ...[...operations, ...snapshots].flatMap(({ metadata, status }) => messageOf(metadata.name, status)),
    ];
  }

  #sampleMemory(): void {
    for (const [name, size] of sampleMemory(this.#pods))
      this.#peakMiB.set(name, Math.max(size, this.#peakMiB.get(name) ?? 0));
  }

  #seconds(): string {
    return ((Date.now() - this.#startedAt) / 1000).toFixed(1);
  }
}

/** The types of the cluster conditions whose messages the benchmark prints while they are not True. */
const awaitedConditions = new Set(['ReadyToSwitch', 'BackedUp']);

/** The message and progress fields of a plan, a condition or a status, which the benchmark prints. */
interface ProgressStatus {
  readonly message?: string;
  readonly progressPercent?: number;
  readonly progress?: { readonly done: number; readonly total?: number; readonly unit: string };
}

/** Formats an object's status message and progress as a list of one line. Empty without a message. */
function messageOf(name: string, { message, progress, progressPercent }: ProgressStatus = {}): string[] {
  const amount = progress === undefined ? '' : ` [${progress.done} of ${progress.total ?? '?'} ${progress.unit}]`;
  const percent = progressPercent === undefined ? '' : ` [${progressPercent} %]`;
  return message === undefined ? [] : [`${name}: ${message}${amount}${percent}`];
}

/**
 * Returns a line for each container of a Pod that has restarted or failed. An upgrade restarts those of the members.
 */
function describeExits({ metadata, status }: MemberPod): string[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].flatMap((container) => {
    const isRestarted = container.restartCount > 0;
    const exit = container.lastState?.terminated ?? container.state?.terminated;
    if (!isRestarted && (exit?.exitCode ?? 0) === 0) return [];
    const event = isRestarted ? 'RESTARTED' : 'EXITED';
    const cause = exit === undefined ? '' : `, ${exit.reason} with code ${exit.exitCode}`;
    return [`${metadata.name}/${container.name}: ${event}${cause}`];
  });
}
