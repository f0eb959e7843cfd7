// Runs scenarios by isolation group, and decides the verdict of each. The attempt itself (namespace, diagnostics) is injected, so that this logic is tested
// without a cluster.
import { DeadlineMissed, PromiseBroken } from './failures.ts';
import type { Turn } from './pace.ts';
import type { Lane, Scenario } from './scenario.ts';

/** How many scenarios of a group run at the same time on one cluster. The groups run one after another. */
const atOnce: Readonly<Record<Lane, number>> = { calm: 3, operator: 1, nodes: 1 };

/** Scenarios that disrupt nodes or the operator wait much and work little. */
export const calmFirst: readonly Lane[] = ['calm', 'operator', 'nodes'];
export const troubleFirst: readonly Lane[] = ['operator', 'nodes', 'calm'];

/** What one attempt at a scenario came to. Whatever the error, its namespace is gone unless `left` says what is still there. */
export interface Outcome {
  readonly error?: unknown;
  readonly diagnostics?: string;
  readonly left?: string;
}

/** Runs a scenario once in a namespace of its own, checks what must hold at the end, saves diagnostics, cleans up. Never throws. */
export type Attempt = (scenario: Scenario) => Promise<Outcome>;

export interface Verdict {
  readonly name: string;
  readonly passed: boolean;
  /** It missed a deadline first and passed then. */
  readonly flaky: boolean;
  readonly seconds: number;
  /** For a person: why it failed, where to look. */
  readonly words: string;
}

export interface Run {
  /** Runs on other clusters take from it as well. */
  readonly waiting: Scenario[];
  readonly order: readonly Lane[];
  readonly turn: Turn;
  readonly attempt: Attempt;
  readonly tell: (verdict: Verdict) => void;
}

/** Takes what waits until nothing is left. One verdict for each that it took, also for those that could not start because their group had stopped. */
export async function runScenarios({ waiting, order, turn, attempt, tell }: Run): Promise<Verdict[]> {
  const verdicts: Verdict[] = [];
  let stopped: string | undefined;
  const runLane = async (lane: Lane) => {
    while (waiting.some((scenario) => scenario.lane === lane)) {
      using _ = await turn();
      const next = take(waiting, lane);
      if (next === undefined) return;
      const { verdict, left } = stopped === undefined ? await judge(next, attempt) : notStarted(next, stopped);
      stopped ??= left;
      verdicts.push(verdict);
      tell(verdict);
    }
  };
  for (const lane of order) {
    await Promise.all(Array.from({ length: atOnce[lane] }, () => runLane(lane)));
    stopped = undefined;
  }
  return verdicts;
}

function take(waiting: Scenario[], lane: Lane): Scenario | undefined {
  const index = waiting.findIndex((scenario) => scenario.lane === lane);
  return index === -1 ? undefined : waiting.splice(index, 1)[0];
}

interface Judged {
  readonly verdict: Verdict;
  readonly left?: string | undefined;
}

async function judge(scenario: Scenario, attempt: Attempt): Promise<Judged> {
  const startedAt = performance.now();
  let outcome = await attempt(scenario);
  const missed = outcome.error instanceof DeadlineMissed && outcome.left === undefined ? outcome : undefined;
  if (missed !== undefined) outcome = await attempt(scenario);
  const passed = outcome.error === undefined && outcome.left === undefined;
  const words = [missed, passed ? undefined : outcome].flatMap((one) => (one === undefined ? [] : [wordsOf(one)]));
  const verdict = {
    name: scenario.name,
    passed,
    flaky: passed && missed !== undefined,
    seconds: (performance.now() - startedAt) / 1000,
    words: words.join('\n'),
  };
  return { verdict, left: outcome.left };
}

function notStarted({ name }: Scenario, stopped: string): Judged {
  const words = `not started: an earlier scenario left behind ${stopped}`;
  return { verdict: { name, passed: false, flaky: false, seconds: 0, words } };
}

function wordsOf({ error, diagnostics, left }: Outcome): string {
  const why = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return [
    ...(error === undefined ? [] : [why]),
    ...(left === undefined ? [] : [`left behind: ${left}`]),
    ...(diagnostics === undefined ? [] : [`diagnostics: ${diagnostics}`]),
  ].join('\n');
}

/** The error that decides the verdict: an invariant violation outranks a missed deadline. */
export function weightiest(errors: readonly unknown[]): unknown {
  return errors.find((error) => error instanceof PromiseBroken) ?? errors[0];
}
