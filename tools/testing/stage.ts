// A stage of a run with a name and a wall time, so that every line of `npm run check` and `npm test` looks alike.
import { Refusal } from '../preflight/refusal.mjs';
import { oneFailure, sum, type TestCount } from './tally.ts';
import { testID } from './test-list.ts';
import type { Times } from './times.ts';

/** A named step of `npm run check` or `npm test`, such as lint or e2e. */
export interface Step {
  readonly name: string;
  readonly run: () => Promise<StepResult>;
  /** The values of `--only` that repeat the whole step. Default: its ID. */
  readonly tests?: readonly string[];
  /** Steps with the same value never run at the same time. */
  readonly concurrencyGroup?: string;
  /** Later steps start without waiting for it. */
  readonly background?: boolean;
  /** If it fails, later steps do not start. */
  readonly required?: boolean;
}

export const testsOf = ({ name, tests = [testID('step', name)] }: Step): readonly string[] => tests;

/** The result of a check or test step: the numbers passed and failed, and details of the failures. */
export interface StepResult extends TestCount {
  /** For a person: what is wrong or was skipped, and what to do. Empty when all has passed. */
  readonly details: string;
  /** The values of `--only` that repeat its failures. Without any, a failure repeats the whole step. */
  readonly rerun?: readonly string[];
  /** Of its tests that have passed. */
  readonly times?: Times;
}

/** What all steps of a run have come to. */
export type RunResult = Required<Omit<StepResult, 'details'>>;

/** The steps of a check or test run, in order. Those in a nested list run concurrently. */
export type Steps = readonly (Step | readonly Step[])[];

/**
 * Runs steps one after another, also after one that failed, unless that one is required. A step that throws has failed.
 * Tells each one's time, and all again at the end.
 */
export async function runSteps(steps: Steps, log: (line: string) => void): Promise<RunResult> {
  const results: ReportedResult[] = [];
  const inBackground: Promise<ReportedResult>[] = [];
  for (const group of steps) {
    const all = [group].flat();
    inBackground.push(...all.filter(({ background }) => background).map((step) => runStep(step, log)));
    const awaited = all.filter(({ background }) => !background);
    results.push(...(await runConcurrently(awaited, log)));
    if (results.some(({ endsRun }) => endsRun)) break;
  }
  results.push(...(await Promise.all(inBackground)));
  // What matters has scrolled away by now.
  log(['', ...results.map(({ summary }) => summary)].join('\n'));
  return {
    ...sum(results),
    rerun: results.flatMap(({ rerun = [] }) => rerun),
    times: Object.fromEntries(results.flatMap(({ times = {} }) => Object.entries(times))),
  };
}

/** The result of a check or test step, with the summary that was printed for it. */
interface ReportedResult extends StepResult {
  readonly summary: string;
  readonly endsRun: boolean;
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
async function runStep(step: Step, log: (line: string) => void): Promise<ReportedResult> {
  const { name, run, required = false } = step;
  const startedAt = performance.now();
  const result: StepResult = await run().catch((error: unknown) => ({ ...oneFailure, details: formatError(error) }));
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  const line = `${result.failed === 0 ? 'ok    ' : 'FAILED'} ${name.padEnd(11)} ${seconds.padStart(6)} s`;
  const summary = result.details === '' ? line : `${line}\n${indent(result.details)}`;
  log(summary);
  const { failed, rerun = [] } = result;
  return {
    ...result,
    summary,
    endsRun: required && failed > 0,
    rerun: failed > 0 && rerun.length === 0 ? testsOf(step) : rerun,
  };
}

/** Indents each line of a text, to align it below a step's name in the test output. */
export function indent(text: string): string {
  return text.replace(/^/gm, '       ').trimEnd();
}

/** The stack trace of an error, or else its message or text. A refusal needs no stack trace. */
function formatError(error: unknown): string {
  if (error instanceof Refusal) return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
