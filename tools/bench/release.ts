// The benchmark `release`: this checkout beside the previous release and a script. Each turn has one cluster for all
// its rows, except `reads` and `create-tls`.
import { measureCosts } from './idle.ts';
import {
  chosenRows,
  defaultIdleMinutes,
  releaseRows,
  sides,
  type BenchOptions,
  type ReleaseRow,
  type Side,
} from './options.ts';
import { measureCreationWithTLS } from './release/create-tls.ts';
import { measureReads } from './release/reads.ts';
import { measureRollouts } from './release/rollouts.ts';
import { measureChanges, measureNewCluster } from './release/steps.ts';
import type { ReleaseRun } from './release/table.ts';
import { inNamespace, type LocalEnv } from './run.ts';
import { takeTurns } from './turns.ts';

/** The wait between the creation and the measurement of an idle operator. */
const settleMs = 30_000;

export function measureRelease(env: LocalEnv, options: BenchOptions, report: (line: string) => void): Promise<void> {
  return takeTurns(env, { name: 'release', turns: planTurns(options), report }, (turn, note) =>
    inNamespace(env, `bench-release-${turn.run}-${turn.side}`, report, (trial) =>
      measureTurn({ ...trial, by: turn.side === 'hand' ? 'hand' : 'operator', note }, turn, options),
    ),
  );
}

/** The rows that one side measures on one cluster. */
interface Turn {
  readonly side: Side;
  readonly run: number;
  readonly rows: readonly ReleaseRow[];
}

/** Idle costs are only in the first run, and the script only does what a target compares with it. */
export function planTurns(options: BenchOptions): readonly Turn[] {
  const isDue = (row: ReleaseRow, side: Side, run: number) =>
    side === 'hand' ? ['scale', 'volume'].includes(row) : run === 1 || row !== 'idle';
  const chosen = chosenRows(releaseRows, options);
  return Array.from({ length: options.runs ?? 3 }, (_, index) => index + 1)
    .flatMap((run) =>
      (options.by ?? sides).map((side) => ({ side, run, rows: chosen.filter((row) => isDue(row, side, run)) })),
    )
    .filter(({ rows }) => rows.length > 0);
}

async function measureTurn(
  run: ReleaseRun,
  { rows }: Turn,
  { rollouts = 4, idle = defaultIdleMinutes }: BenchOptions,
): Promise<void> {
  if (rows.includes('reads')) await measureReads(run);
  if (rows.includes('create-tls')) await measureCreationWithTLS(run);
  if (rows.every((row) => row === 'reads' || row === 'create-tls')) return;
  const creation = await measureNewCluster(run);
  if (rows.includes('idle')) {
    for (const { cpuPercent } of await measureCosts(run, settleMs, idle))
      run.note('one idle cluster: CPU of each replica, % of a core', cpuPercent);
  }
  await measureChanges(run, rows, creation);
  if (rows.includes('rollout')) await measureRollouts(run, rollouts);
}
