// The end-to-end stage: starts the test environments, runs the scenarios in their lanes, and reports a line for each and the count.
import { attemptOn } from '../../test/support/e2e/attempt.ts';
import { pace } from '../../test/support/e2e/pace.ts';
import { calmFirst, runScenarios, troubleFirst, type Verdict } from '../../test/support/e2e/runner.ts';
import type { Lane, Scenario } from '../../test/support/e2e/scenario.ts';
import { etcdBuilds } from '../build/catalog.mjs';
import { existingGround, localGround } from '../ground.ts';
import { Refusal } from '../preflight/refusal.mjs';
import type { Choice } from './choice.ts';
import type { TestOptions } from './options.ts';
import { indent, type StepResult } from './stage.ts';

type Tell = (line: string) => void;

/** Runs the chosen scenarios. One that could not start counts as failed. */
export async function runE2e(options: TestOptions, choice: Choice, tell: Tell): Promise<StepResult> {
  const verdicts: Verdict[] = [];
  const trouble = await runOn(options, choice, verdicts, tell).catch((error: unknown) => wordsOf(error));
  const passed = verdicts.filter((verdict) => verdict.passed).length;
  const failed = choice.scenarios.length - passed;
  const words = [...verdicts.filter((one) => !one.passed || one.flaky).map(lineOf), ...(trouble ? [trouble] : [])];
  return { passed, failed: failed === 0 && trouble ? 1 : failed, words: words.join('\n') };
}

/** Runs the scenarios on clusters side by side: one that mostly waits leaves the machine to the other. Each takes the next waiting scenario. */
async function runOn(
  options: TestOptions,
  { scenarios: chosen, builds }: Choice,
  verdicts: Verdict[],
  tell: Tell,
): Promise<undefined> {
  await using grounds = new AsyncDisposableStack();
  const running: Promise<unknown>[] = [];
  const waiting = [...chosen];
  const turn = pace();
  const told = (verdict: Verdict) => {
    verdicts.push(verdict);
    tell(lineOf(verdict));
  };
  try {
    for (const [index, order] of ordersFor(options, chosen).entries()) {
      const ground = grounds.use(await groundFor(options, builds, index + 1, tell));
      const attempt = attemptOn(ground, (scenario, words) => tell(`       ${scenario}: ${words}`));
      running.push(runScenarios({ waiting, order, turn, attempt, tell: told }));
    }
  } finally {
    // What runs is not to lose its environment because another could not be had.
    await Promise.all(running);
  }
}

function groundFor({ existing }: TestOptions, builds: Choice['builds'], number: number, tell: Tell) {
  const etcd = etcdBuilds.filter((name) => builds.includes(name));
  return existing === undefined
    ? localGround({ name: `test-${process.pid}-${number}`, report: tell, etcd })
    : existingGround(existing, tell);
}

/**
 * One for each cluster: in which order it takes scenarios. No second one is started for scenarios of one kind.
 * Disruptive scenarios begin first, because they run one after another.
 */
export function ordersFor({ existing }: TestOptions, chosen: readonly Scenario[]): readonly (readonly Lane[])[] {
  const calm = chosen.filter(({ lane }) => lane === 'calm').length;
  return existing !== undefined || calm === 0 || calm === chosen.length ? [calmFirst] : [troubleFirst, calmFirst];
}

function wordsOf(error: unknown): string {
  if (error instanceof Refusal) return error.message;
  return `the cluster itself failed: ${error instanceof Error ? error.stack : String(error)}`;
}

function lineOf({ name, passed, flaky, seconds, words }: Verdict): string {
  const line = passed ? `ok     ${name} ${seconds.toFixed(1)} s` : `FAILED ${name} ${seconds.toFixed(1)} s`;
  return [...(flaky ? [`flaky: ${name}`] : []), line, ...(words === '' ? [] : [indent(words)])].join('\n');
}
