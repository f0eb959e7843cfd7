// The benchmark `release`: this checkout beside the previous release and a script, in one run, because machines differ
// by a factor of two. They take turns, and each turn has new operator processes and one cluster for all its rows.
import { measureCosts } from './idle.ts';
import { loadOperators, switchOperator } from './operators.ts';
import { chosenRows, releaseRows, sides, type BenchOptions, type ReleaseRow, type Side } from './options.ts';
import { measureRollouts } from './release/rollouts.ts';
import { measureChanges, measureNewCluster } from './release/steps.ts';
import { formatSides, type ReleaseTrial, type Sample } from './release/table.ts';
import { inNamespace, type LocalEnv } from './trial.ts';

/** As in the manifests. */
const replicas = 2;
/** The wait between the creation and the measurement of an idle operator. */
const settleMs = 30_000;

/** Runs the benchmark, and prints its table, also after a failure. Leaves the operator of this checkout installed. */
export async function measureRelease(
  env: LocalEnv,
  options: BenchOptions,
  report: (line: string) => void,
): Promise<void> {
  const images = await loadOperators(env, report);
  const samples: Sample[] = [];
  let installed = images.current;
  try {
    for (const { side, run, rows } of planTurns(options)) {
      if (side !== 'hand') {
        installed = images[side];
        await switchOperator(env, installed, replicas);
      }
      const note: ReleaseTrial['note'] = (title, value, target) => {
        samples.push({ side, title, value, target });
        report(`release ${run}, ${side}: ${title}: ${Number(value.toFixed(2))}`);
      };
      await inNamespace(env, `bench-release-${run}-${side}`, report, (trial) =>
        measureTurn({ ...trial, by: side === 'hand' ? 'hand' : 'operator', note }, rows, options),
      );
    }
  } finally {
    report(`\n${formatSides(samples)}\n`);
    if (installed !== images.current) await switchOperator(env, images.current, replicas);
  }
}

/** The rows that one side measures on one cluster. */
interface Turn {
  readonly side: Side;
  readonly run: number;
  readonly rows: readonly ReleaseRow[];
}

/** Rollouts and idle costs are only in the first run, and the script only does what a target compares with it. */
export function planTurns(options: BenchOptions): readonly Turn[] {
  const isDue = (row: ReleaseRow, side: Side, run: number) =>
    side === 'hand' ? ['scale', 'volume'].includes(row) : run === 1 || !['idle', 'rollout'].includes(row);
  const chosen = chosenRows(releaseRows, options);
  return Array.from({ length: options.runs ?? 3 }, (_, index) => index + 1)
    .flatMap((run) =>
      (options.by ?? sides).map((side) => ({ side, run, rows: chosen.filter((row) => isDue(row, side, run)) })),
    )
    .filter(({ rows }) => rows.length > 0);
}

async function measureTurn(
  run: ReleaseTrial,
  rows: readonly ReleaseRow[],
  { rollouts = 10, idle = 1 }: BenchOptions,
): Promise<void> {
  const creation = await measureNewCluster(run);
  if (rows.includes('idle')) {
    for (const { cpuPercent } of await measureCosts(run, settleMs, idle))
      run.note('one idle cluster: CPU of each replica, % of a core', cpuPercent);
  }
  await measureChanges(run, rows, creation);
  if (rows.includes('rollout')) await measureRollouts(run, rollouts);
}
