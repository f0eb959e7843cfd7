// Runs benchmarks, and prints their figures. A run of all of them also writes docs/benchmarks.md.
import { readFile, writeFile } from 'node:fs/promises';
import { cpus, loadavg, release, totalmem } from 'node:os';
import { join } from 'node:path';
import { checkout, versions } from '../build/catalog.mjs';
import { chosenKubernetes } from '../build/kubernetes.mjs';
import { exec } from '../cluster/exec.ts';
import { localGround } from '../ground.ts';
import { measureCheck } from './check.ts';
import { compare } from './compare.ts';
import { measureFleet } from './fleet.ts';
import { measureHistory } from './history.ts';
import { measureIdle } from './idle.ts';
import { benchmarks, type Benchmark, type BenchOptions } from './options.ts';
import { pageWith, tablesOf, type Figures } from './page.ts';
import { measureRestore } from './restore.ts';
import { measureSnapshot } from './snapshot.ts';
import { measureStandby } from './standby.ts';
import type { LocalGround } from './trial.ts';
import { measureUsers } from './users.ts';

const file = join(checkout, 'docs/benchmarks.md');

/** With fewer runs, figures are only printed: a quick try must not replace better ones. */
const fewestRuns = 3;

type Report = (line: string) => void;

/** Runs the chosen benchmarks. If one fails, the others run, the page stays as it is, and the function throws at the end. */
export async function bench(options: BenchOptions, report: Report): Promise<void> {
  const { names, gone, runs } = options;
  for (const sentence of gone) report(sentence);
  if (names.length === 0) return;
  // Before the load of the local cluster.
  const machine = await thisMachine();
  await using ground = groundOnDemand(report);
  const all: Figures[] = [];
  await oneByOne(names, report, async (name) => {
    const figures =
      name === 'fleet'
        ? { amounts: await measureFleet(await ground.get(), options, report) }
        : await measure(name, ground.get, timesOf(name, options), report);
    all.push(figures);
    report(`\n${tablesOf([figures])}\n`);
  });
  report(machine);
  if (benchmarks.some((name) => !names.includes(name)) || (runs ?? fewestRuns) < fewestRuns) {
    return report(`${file} stays as it is: it needs all benchmarks, with at least ${fewestRuns} runs`);
  }
  await writeFile(file, pageWith(await readFile(file, 'utf8'), `${machine}\n\n${tablesOf(all)}`));
  report(`written to ${file}`);
}

/** Runs, or the minutes of `standby`. */
function timesOf(name: Benchmark, { runs, minutes = 60 }: BenchOptions): number {
  if (name === 'standby') return minutes;
  return runs ?? (name === 'create' ? 7 : fewestRuns);
}

async function measure(
  name: Exclude<Benchmark, 'fleet'>,
  ground: GetGround,
  times: number,
  report: Report,
): Promise<Figures> {
  switch (name) {
    case 'snapshot': {
      const saved = await measureSnapshot(times, report);
      return { compared: [saved.row, await measureRestore(await ground(), times, report)], agentMB: saved.agentMB };
    }
    case 'history':
      return { amounts: await measureHistory(times, report) };
    case 'standby':
      return { amounts: await measureStandby(times, report) };
    case 'check':
      return { amounts: await measureCheck(await ground(), times, report) };
    case 'idle':
      return { costs: [await measureIdle(await ground(), report)] };
    case 'users':
      return { compared: [await measureUsers(await ground(), times, report)] };
    default:
      return { compared: await compare(await ground(), { name, times, report }) };
  }
}

/** Runs the measurements in sequence, also after a failure. Throws at the end if any failed. */
export async function oneByOne<T extends string>(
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
      const why = error instanceof Error ? error.message : String(error);
      report(`${name}: could not be measured: ${why}`);
      failed.push(`${name}: ${why}`);
    }
  }
  if (failed.length > 0) throw new Error(`not measured:\n${failed.join('\n')}`);
}

type GetGround = () => Promise<LocalGround>;

/** One local cluster for all benchmarks that need one. */
function groundOnDemand(report: Report): { get: GetGround } & AsyncDisposable {
  let started: ReturnType<typeof localGround> | undefined;
  return {
    async get() {
      const ground = await (started ??= localGround({ name: `bench-${process.pid}`, report }));
      const { local } = ground;
      if (local === undefined) throw new Error('benchmarks run inside a local cluster');
      return { ...ground, local };
    },
    async [Symbol.asyncDispose]() {
      // A cluster that did not start has already ended.
      await (await started?.catch(() => undefined))?.[Symbol.asyncDispose]();
    },
  };
}

/** Describes hardware, versions and load, so that others can compare their figures. */
async function thisMachine(): Promise<string> {
  const containerd = (await exec('containerd', ['--version'])).split(' ')[2]?.replace(/^v/, '');
  const model = cpus()[0]?.model.trim() ?? 'unknown';
  return [
    `Measured on ${new Date().toISOString().slice(0, 10)}, on ${cpus().length} cores (${model === 'unknown' ? process.arch : model})`,
    `with ${Math.round(totalmem() / 2 ** 30)} GiB of memory. Linux ${release()}, Node ${process.versions.node},`,
    `Kubernetes ${chosenKubernetes()}, containerd ${containerd}, etcd ${versions.etcd['3.6']}.`,
    `Load before the start: ${loadavg()[0]?.toFixed(1)}.`,
  ].join(' ');
}
