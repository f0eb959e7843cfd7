// A stage of a run with a name and a wall time, so that every line of `npm run check` and `npm test` looks alike.
import { oneFailure, sum, type TestCount } from './tally.ts';
import { testID } from './test-list.ts';

/** A named step of `npm run check` or `npm test`, such as lint or e2e. */
export interface Step {
  readonly name: string;
  readonly run: () => Promise<StepResult>;
  /** The values of `--only` that repeat the whole step. Default: its ID. */
  readonly tests?: readonly string[];
  /** Steps with the same value never run at the same time. */
  readonly concurrencyGroup?: string;
}

/** The result of a check or test step: the numbers passed and failed, and details of the failures. */
export interface StepResult extends TestCount {
  /** For a person: what is wrong and what to do. Empty when nothing is. */
  readonly details: string;
  /** The values of `--only` that repeat its failures. Without any, a failure repeats the whole step. */
  readonly rerun?: readonly string[];
}

/** The steps of a check or test run, in order. Those in a nested list run concurrently. */
export type Steps = readonly (Step | readonly Step[])[];

/**
 * Runs steps one after another, also after one that failed; a step that throws has failed. Tells each one's time, and
 * all again at the end.
 */
export async function runSteps(steps: Steps, log: (line: string) => void): Promise<TestCount & { rerun: string[] }> {
  const results: ReportedResult[] = [];
  for (const group of steps) results.push(...(await runConcurrently([group].flat(), log)));
  // What matters has scrolled away by now.
  log(['', ...results.map(({ summary }) => summary)].join('\n'));
  return { ...sum(results), rerun: results.flatMap(({ rerun = [] }) => rerun) };
}

/** The result of a check or test step, with the summary that was printed for it. */
interface ReportedResult extends StepResult {
  readonly summary: string;
}

/** Runs steps side by side, and those of one concurrency group in their order. */
async function runConcurrently(steps: readonly Step[], log: (line: string) => void): Promise<ReportedResult[]> {
  const runInOrder = async (group: readonly Step[]) => {
    const results: ReportedResult[] = [];
    for (const step of group) results.push(await runStep(step, log));
    return results;
  };
  const groups = [...Map.groupBy(steps, (step) => step.concurrencyGroup ?? step).values()];
  return (await Promise.all(groups.map(runInOrder))).flat();
}

/** Runs one check or test step, and prints its result and duration. An exception counts as one failure. */
async function runStep(
  { name, run, tests = [testID('step', name)] }: Step,
  log: (line: string) => void,
): Promise<ReportedResult> {
  const startedAt = performance.now();
  const result: StepResult = await run().catch((error: unknown) => ({ ...oneFailure, details: formatError(error) }));
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  const line = `${result.failed === 0 ? 'ok    ' : 'FAILED'} ${name.padEnd(10)} ${seconds.padStart(6)} s`;
  const summary = result.details === '' ? line : `${line}\n${indent(result.details)}`;
  log(summary);
  const { failed, rerun = [] } = result;
  return { ...result, summary, rerun: failed > 0 && rerun.length === 0 ? tests : rerun };
}

/** Indents each line of a text, to align it below a step's name in the test output. */
export function indent(text: string): string {
  return text.replace(/^/gm, '       ').trimEnd();
}

/** The stack trace of an error, or else its message or text. */
function formatError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
