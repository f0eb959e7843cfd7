// Applies the same changes to a cluster of the operator and to one made by hand. Each run has a new namespace.
import { saveDiagnostics } from '../../test/support/e2e/diagnostics.ts';
import { drainNodes } from './drain.ts';
import type { ComparisonRow } from './page.ts';
import type { Actor } from './probing.ts';
import { measureCreation, measureStep, type StepTiming, type RecordMeasured, type Step } from './steps.ts';
import {
  waitUntilIdle,
  inNamespace,
  withWriter,
  withWriterOnEachMember,
  type ComparedRun,
  type LocalEnv,
} from './run.ts';

/** The steps of the benchmark `repair`: the leader's Pod is deleted, and a follower loses its volume. */
const faultSteps: readonly Step[] = [
  { title: 'Pod of the leader deleted', act: { kind: 'deletePod', who: 'leader' } },
  { title: 'volume of a follower lost', act: { kind: 'loseVolume', who: 'follower' } },
];

/** The step of the benchmark `change`: a changed etcd argument, which needs a rolling restart. */
const rolloutStep: Step = { title: 'another argument of etcd', act: { kind: 'newArgument' } };

/** A function that performs one run of a comparison benchmark, by the operator or by hand, and records its timings. */
type ComparisonRunner = (run: ComparedRun, note: RecordMeasured) => Promise<void>;

/** For each benchmark that compares the operator with a script, the function that performs one run. */
const runnersByBenchmark = {
  create: async (run, note) => note(await measureCreation(run)),
  repair: runOfSteps([], faultSteps),
  drain: drainNodes,
  change: runOfSteps([rolloutStep], [rolloutStep]),
  scale: scaleUpAndDown,
} as const satisfies Readonly<Record<string, ComparisonRunner>>;

/** Builds a benchmark run that creates a cluster, and measures first the `quiet` steps and then those under writes. */
function runOfSteps(quiet: readonly Step[], underWrites: readonly Step[]): ComparisonRunner {
  return async (run, note) => {
    await measureCreation(run);
    for (const step of quiet) note(await measureStep(run, step));
    await waitUntilIdle(run);
    const busy = await withWriter(run);
    for (const { title, act } of underWrites) note(await measureStep(busy, { title: `${title}, under writes`, act }));
  };
}

/** From 3 members to 5, and back. Each step has a new writer, so that each member has a client. */
async function scaleUpAndDown(run: ComparedRun, note: RecordMeasured): Promise<void> {
  await measureCreation(run);
  for (const { from, size } of [
    { from: 3, size: 5 },
    { from: 5, size: 3 },
  ]) {
    await waitUntilIdle(run);
    const busy = await withWriterOnEachMember(run, `writer-to-${size}`);
    const title = `${from} to ${size} members`;
    const measured = await measureStep(busy, { title: `${title}, under writes`, act: { kind: 'resize', size } });
    note(measured);
    if (measured.podsGoneMs !== undefined)
      note({ title: `${title}, until the Pods are gone`, ms: measured.podsGoneMs });
    await busy.writer.verify(size);
  }
}

/** A write gap of this length is rare, so the logs are saved. */
const unusualGapMs = 3_000;

/** Which operator-versus-script benchmark to run, how often, and where to print its progress. */
interface CompareOptions {
  readonly name: keyof typeof runnersByBenchmark;
  readonly times: number;
  readonly report: (line: string) => void;
}

/**
 * Runs a benchmark several times, by a script and by the operator in turn, and resolves to the table rows that compare
 * them.
 */
export async function compare(
  env: LocalEnv,
  { name, times, report }: CompareOptions,
): Promise<readonly ComparisonRow[]> {
  const all: (StepTiming & { readonly by: Actor })[] = [];
  for (let run = 1; run <= times; run++) {
    for (const by of ['hand', 'operator'] as const) {
      const who = by === 'hand' ? 'by hand' : 'by the operator';
      const namespace = `bench-${name}-${run}-${by}`;
      let longestGap = 0;
      const note: RecordMeasured = (measured) => {
        report(`${name} ${run} of ${times}, ${who}: ${measured.title}: ${formatMeasured(measured)}`);
        all.push({ ...measured, by });
        longestGap = Math.max(longestGap, measured.gapMs ?? 0);
      };
      await inNamespace(env, namespace, report, async (scenarioRun) => {
        await runnersByBenchmark[name]({ ...scenarioRun, by }, note);
        if (by === 'hand' || longestGap < unusualGapMs) return;
        const why = new Error(`a connection could not write for ${longestGap.toFixed(0)} ms`);
        report(`${namespace}: ${why.message}: see ${await saveDiagnostics(scenarioRun, namespace, why)}`);
      });
    }
  }
  return rowsOf(all);
}

/** Groups timings by title into table rows that compare operator and script, in the order of their first timing. */
export function rowsOf(all: readonly (StepTiming & { readonly by: Actor })[]): readonly ComparisonRow[] {
  return [...Map.groupBy(all, ({ title }) => title)].map(([title, same]) => ({
    title,
    operator: same.filter(({ by }) => by === 'operator'),
    hand: same.filter(({ by }) => by === 'hand'),
  }));
}

/** Formats a benchmark step's duration, and what clients have noticed if any wrote. */
function formatMeasured({ ms, gapMs, failedWrites }: StepTiming): string {
  const seconds = `${(ms / 1000).toFixed(1)} s`;
  return gapMs === undefined ? seconds : `${seconds}, longest gap ${gapMs} ms, ${failedWrites} failed writes`;
}
