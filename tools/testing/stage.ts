// A stage of a run with a name and a wall time, so that every line of `npm run check` and `npm test` looks alike.
import { oneFailure, sum, type Count } from './tally.ts';

export interface Step {
  readonly name: string;
  readonly run: () => Promise<StepResult>;
}

export interface StepResult extends Count {
  /** For a person: what is wrong and what to do. Empty when nothing is. */
  readonly details: string;
}

/** Steps in order. Those in a nested list run concurrently. */
export type Steps = readonly (Step | readonly Step[])[];

/** Runs steps one after another, also after one that failed; a step that throws has failed. Tells each one's time, and all again at the end. */
export async function runSteps(steps: Steps, log: (line: string) => void): Promise<Count> {
  const results: ReportedResult[] = [];
  for (const group of steps) results.push(...(await Promise.all([group].flat().map((step) => runStep(step, log)))));
  // What matters has scrolled away by now.
  log(['', ...results.map(({ summary }) => summary)].join('\n'));
  return sum(results);
}

interface ReportedResult extends StepResult {
  readonly summary: string;
}

async function runStep({ name, run }: Step, log: (line: string) => void): Promise<ReportedResult> {
  const startedAt = performance.now();
  const result = await run().catch((error: unknown) => ({ ...oneFailure, details: formatError(error) }));
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  const line = `${result.failed === 0 ? 'ok    ' : 'FAILED'} ${name.padEnd(10)} ${seconds.padStart(6)} s`;
  const summary = result.details === '' ? line : `${line}\n${indent(result.details)}`;
  log(summary);
  return { ...result, summary };
}

export function indent(text: string): string {
  return text.replace(/^/gm, '       ').trimEnd();
}

function formatError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
