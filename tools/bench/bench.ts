// Runs benchmarks, and prints their figures. A run of all of them also writes docs/benchmarks.md.
import { readFile, writeFile } from 'node:fs/promises';
import { cpus, loadavg, release, totalmem } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../src/errors.ts';
import { rowNames } from '../../test/support/degraded/rows.ts';
import { checkout, versions } from '../build/catalog.mjs';
import { chosenKubernetes } from '../build/kubernetes.mjs';
import { exec } from '../cluster/exec.ts';
import { startLocalEnv } from '../test-env.ts';
import { measureAge } from './age.ts';
import { measureCheck } from './check.ts';
import { compare } from './compare.ts';
import { measureDegraded } from './degraded.ts';
import { measureFleet } from './fleet.ts';
import { measureHistory } from './history.ts';
import { measureIdle } from './idle.ts';
import { measureLarge } from './large.ts';
import { measureLifecycle } from './lifecycle.ts';
import { chosenRows, defaultBenchmarks, fleetRows, type Benchmark, type BenchOptions } from './options.ts';
import { replaceFigures, formatTables, type Figures } from './page.ts';
import { measureRelease } from './release.ts';
import { measureRestore } from './restore.ts';
import { measureRestores } from './restores.ts';
import { measureSnapshot } from './snapshot.ts';
import { measureStandby } from './standby.ts';
import { measureStarts } from './starts.ts';
import type { LocalEnv } from './run.ts';
import { measurePlugin } from './plugin.ts';
import { measureUsage } from './usage.ts';
import { measureUsers } from './users.ts';
import { measureWAL } from './wal.ts';

/** The path of docs/benchmarks.md, into which a full run writes its figures. */
const pageFile = join(checkout, 'docs/benchmarks.md');

/**
 * The fewest runs for which docs/benchmarks.md is rewritten. With fewer, figures are only printed: a quick try must not
 * replace better ones.
 */
const minRunsToWritePage = 3;

/** A function that prints one line of a benchmark's progress or results. */
type Report = (line: string) => void;

/**
 * Runs the chosen benchmarks. If one fails, the others run, the page stays as it is, and the function throws at the
 * end.
 */
export async function runBenchmarks(options: BenchOptions, report: Report): Promise<void> {
  const { names, runs } = options;
  // Before the load of the local cluster.
  const machine = await describeMachine();
  await using env = lazyLocalEnv(options, report);
  const all: Figures[] = [];
  await measureEach(names, report, async (name) => {
    if (name === 'usage') return report(formatTables([{ amounts: await measureUsage(options, report) }]));
    if (name === 'plugin') return report(formatTables([{ amounts: await measurePlugin(report) }]));
    if (name === 'lifecycle') return measureLifecycle(env.get, options, report);
    if (name === 'release') return measureRelease(await env.get(), options, report);
    if (name === 'restores') return measureRestores(await env.get(), options, report);
    if (name === 'starts') return measureStarts(await env.get(), options, report);
    if (name === 'degraded') return measureRows(await env.get(), options, report);
    const figures =
      name === 'fleet'
        ? { amounts: await measureFleet(await env.get(), options, report) }
        : await runBenchmark(name, env.get, runCountOf(name, options), report);
    all.push(figures);
    report(`\n${formatTables([figures])}\n`);
  });
  report(machine);
  const isComplete =
    defaultBenchmarks.every((name) => names.includes(name)) &&
    chosenRows(fleetRows, options).length === fleetRows.length;
  if (!isComplete || (runs ?? minRunsToWritePage) < minRunsToWritePage) {
    return report(`${pageFile} stays as it is: it needs all benchmarks, with at least ${minRunsToWritePage} runs`);
  }
  await writeFile(pageFile, replaceFigures(await readFile(pageFile, 'utf8'), `${machine}\n\n${formatTables(all)}`));
  report(`written to ${pageFile}`);
}

/** Runs the rows of `degraded`. Prints the table also if some of them fail. */
async function measureRows(env: LocalEnv, options: BenchOptions, report: Report): Promise<void> {
  const all: Figures[] = [];
  await measureEach(chosenRows(rowNames, options), report, async (row) => {
    all.push({ amounts: await measureDegraded(env, row, runCountOf('degraded', options), report) });
  }).finally(() => report(`\n${formatTables(all)}\n`));
}

/** How many times a benchmark runs; for `standby`, how many minutes. */
function runCountOf(name: Benchmark, { runs, minutes = 60 }: BenchOptions): number {
  if (name === 'standby') return minutes;
  return runs ?? (name === 'create' ? 7 : name === 'wal' ? 5 : minRunsToWritePage);
}

/** Runs one benchmark that takes no option but a count, and resolves to its figures. */
async function runBenchmark(
  name: Exclude<Benchmark, 'release' | 'restores' | 'starts' | 'fleet' | 'degraded' | 'usage' | 'plugin' | 'lifecycle'>,
  env: GetEnv,
  times: number,
  report: Report,
): Promise<Figures> {
  switch (name) {
    case 'snapshot': {
      const saved = await measureSnapshot(times, report);
      return {
        compared: [...saved.rows, ...(await measureRestore(await env(), times, report))],
        agentMB: saved.agentMB,
      };
    }
    case 'history':
      return { amounts: await measureHistory(times, report) };
    case 'standby':
      return { amounts: await measureStandby(times, report) };
    case 'large':
      return { amounts: await measureLarge(times, report) };
    case 'wal':
      return { amounts: await measureWAL(times, report) };
    case 'age':
      return { amounts: await measureAge(times, report) };
    case 'check':
      return { amounts: await measureCheck(await env(), times, report) };
    case 'idle':
      return { costs: [await measureIdle(await env(), report)] };
    case 'users':
      return { compared: [await measureUsers(await env(), times, report)] };
    default:
      return { compared: await compare(await env(), { name, times, report }) };
  }
}

/** Runs the measurements in sequence, also after a failure. Throws at the end if any failed. */
export async function measureEach<T extends string>(
  names: readonly T[],
  report: Report,
  measure: (name: T) => Promise<void>,
): Promise<void> {
  const failed: string[] = [];
  for (const name of names) {
    const startedAt = performance.now();
    try {
      await measure(name);
      report(`${name}: measured in ${((performance.now() - startedAt) / 60_000).toFixed(1)} min`);
    } catch (error) {
      const why = errorMessage(error);
      report(`${name}: could not be measured: ${why}`);
      failed.push(`${name}: ${why}`);
    }
  }
  if (failed.length > 0) throw new Error(`not measured:\n${failed.join('\n')}`);
}

/** A function that resolves to the benchmarks' local Kubernetes cluster, and starts it on first use. */
type GetEnv = () => Promise<LocalEnv>;

/**
 * Provides one local Kubernetes cluster for all benchmarks that need one: started on first use, and stopped on
 * disposal.
 */
function lazyLocalEnv({ profile }: BenchOptions, report: Report): { get: GetEnv } & AsyncDisposable {
  let started: ReturnType<typeof startLocalEnv> | undefined;
  return {
    async get() {
      const env = await (started ??= startLocalEnv({ name: `bench-${process.pid}`, profile, report }));
      const { local } = env;
      if (local === undefined) throw new Error('benchmarks run inside a local cluster');
      return { ...env, local };
    },
    async [Symbol.asyncDispose]() {
      // A cluster that did not start has already ended.
      await (await started?.catch(() => undefined))?.[Symbol.asyncDispose]();
    },
  };
}

/** Describes hardware, versions and load, so that others can compare their figures. */
async function describeMachine(): Promise<string> {
  const containerd = (await exec('containerd', ['--version'])).split(' ')[2]?.replace(/^v/, '');
  const model = cpus()[0]?.model.trim() ?? 'unknown';
  return [
    `Measured on ${new Date().toISOString().slice(0, 10)}, on ${cpus().length} cores (${model === 'unknown' ? process.arch : model})`,
    `with ${Math.round(totalmem() / 2 ** 30)} GiB of memory. Linux ${release()}, Node ${process.versions.node},`,
    `Kubernetes ${chosenKubernetes()}, containerd ${containerd}, etcd ${versions.etcd['3.6']}.`,
    `Load before the start: ${loadavg()[0]?.toFixed(1)}.`,
  ].join(' ');
}
