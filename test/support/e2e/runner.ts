// Runs scenarios by isolation group, and decides the verdict of each. The attempt itself (namespace, diagnostics) is
// injected, so that this logic is tested without a cluster.
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadlineMissed, InvariantViolation } from './failures.ts';
import type { AcquireSlot } from './throttle.ts';
import type { IsolationGroup, Scenario } from './scenario.ts';

/** How many scenarios of a group run at the same time on one cluster. The groups run one after another. */
const groupConcurrency: Readonly<Record<IsolationGroup, number>> = { namespace: 3, operator: 1, nodes: 1 };

/**
 * The order of isolation groups that runs non-disruptive scenarios first. Those that disrupt nodes or the operator
 * mostly wait and use little CPU.
 */
export const namespacedFirst: readonly IsolationGroup[] = ['namespace', 'operator', 'nodes'];
/** The order of isolation groups that first runs the scenarios which disrupt the operator or nodes. */
export const disruptiveFirst: readonly IsolationGroup[] = ['operator', 'nodes', 'namespace'];

/**
 * What one attempt at a scenario came to. Whatever the error, its namespace is gone unless `left` says what is still
 * there.
 */
export interface AttemptOutcome {
  readonly error?: unknown;
  readonly diagnostics?: string;
  readonly left?: string;
  /** The clusters that were `Stalled` during the attempt. */
  readonly stalled?: string;
}

/**
 * Runs a scenario once in a namespace of its own, checks what must hold at the end, saves diagnostics, cleans up. Never
 * throws.
 */
export type Attempt = (scenario: Scenario) => Promise<AttemptOutcome>;

/**
 * The final result of an end-to-end scenario, after any retry: passed, flaky or failed, with its duration and details.
 */
export interface ScenarioVerdict {
  readonly name: string;
  readonly passed: boolean;
  /** It missed a deadline first and passed then. */
  readonly flaky: boolean;
  readonly seconds: number;
  /** For a person: why it failed, where to look. */
  readonly details: string;
}

/**
 * The input of `runScenarios`: the queue of scenarios, the group order, the throttle, how to attempt one, and where
 * verdicts go.
 */
export interface RunOptions {
  /** Runs on other clusters take from it as well. */
  readonly waiting: Scenario[];
  readonly order: readonly IsolationGroup[];
  readonly turn: AcquireSlot;
  /** How many scenarios of the group `namespace` can run at the same time, if not the default. */
  readonly namespacedAtOnce?: number;
  /** For how long an `idle` scenario holds its slot: it creates its cluster meanwhile. */
  readonly idleAfterMs?: number;
  readonly attempt: Attempt;
  readonly onVerdict: (verdict: ScenarioVerdict) => void;
}

/**
 * Runs scenarios from the queue, group by group, until it is empty. Returns a verdict for each one taken, even if its
 * group had stopped before it.
 */
export async function runScenarios({
  waiting,
  order,
  turn,
  namespacedAtOnce = groupConcurrency.namespace,
  idleAfterMs = 45_000,
  attempt,
  onVerdict,
}: RunOptions): Promise<ScenarioVerdict[]> {
  const verdicts: ScenarioVerdict[] = [];
  let stopped: string | undefined;
  const runOne = async (scenario: Scenario) => {
    const { verdict, left } =
      stopped === undefined ? await runWithRetry(scenario, attempt) : notStarted(scenario, stopped);
    stopped ??= left;
    verdicts.push(verdict);
    onVerdict(verdict);
  };
  /** Resolves when the scenario no longer needs its slot. */
  const start = async (scenario: Scenario) => {
    using _ = await turn(scenario.weight);
    const ended = runOne(scenario);
    await (scenario.idle ? Promise.race([ended, sleep(idleAfterMs, undefined, { ref: false })]) : ended);
    return { ended };
  };
  const runGroup = async (group: IsolationGroup) => {
    const running: Promise<void>[] = [];
    for (let next = takeNext(waiting, group); next !== undefined; next = takeNext(waiting, group)) {
      const { ended } = await start(next);
      if (group === 'namespace') running.push(ended);
      else await ended;
    }
    await Promise.all(running);
  };
  for (const group of order) {
    const length = group === 'namespace' ? namespacedAtOnce : groupConcurrency[group];
    await Promise.all(Array.from({ length }, () => runGroup(group)));
    stopped = undefined;
  }
  return verdicts;
}

/** Removes and returns the first queued scenario of this isolation group. */
function takeNext(waiting: Scenario[], group: IsolationGroup): Scenario | undefined {
  const index = waiting.findIndex((scenario) => scenario.group === group);
  return index === -1 ? undefined : waiting.splice(index, 1)[0];
}

/** A scenario's verdict, and what its cleanup left behind, if anything. */
interface ScenarioResult {
  readonly verdict: ScenarioVerdict;
  readonly left?: string | undefined;
}

/** Whether a slow machine can explain the failure. It explains no stall. */
const isRetryable = ({ error, left, stalled }: AttemptOutcome): boolean =>
  error instanceof DeadlineMissed && left === undefined && stalled === undefined;

/** Runs a scenario, with at most one retry. */
async function runWithRetry(scenario: Scenario, attempt: Attempt): Promise<ScenarioResult> {
  const startedAt = performance.now();
  let outcome = await attempt(scenario);
  const missed = isRetryable(outcome) ? outcome : undefined;
  if (missed !== undefined) outcome = await attempt(scenario);
  const passed = outcome.error === undefined && outcome.left === undefined;
  const failures = [missed, passed ? undefined : outcome].flatMap((one) =>
    one === undefined ? [] : [formatOutcome(one)],
  );
  const verdict = {
    name: scenario.name,
    passed,
    flaky: passed && missed !== undefined,
    seconds: (performance.now() - startedAt) / 1000,
    details: failures.join('\n'),
  };
  return { verdict, left: outcome.left };
}

/** The failed result of a scenario that was skipped because an earlier one left something behind. */
function notStarted({ name }: Scenario, stopped: string): ScenarioResult {
  const details = `not started: an earlier scenario left behind ${stopped}`;
  return { verdict: { name, passed: false, flaky: false, seconds: 0, details } };
}

/** Describes a failed attempt at a scenario: its error, what it left behind, and where its diagnostics are. */
function formatOutcome({ error, diagnostics, left, stalled }: AttemptOutcome): string {
  const why = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return [
    ...(error === undefined ? [] : [why]),
    ...(stalled === undefined ? [] : [`was Stalled: ${stalled}`]),
    ...(left === undefined ? [] : [`left behind: ${left}`]),
    ...(diagnostics === undefined ? [] : [`diagnostics: ${diagnostics}`]),
  ].join('\n');
}

/** The error that decides the verdict: an invariant violation outranks a missed deadline. */
export function mostSevereError(errors: readonly unknown[]): unknown {
  return errors.find((error) => error instanceof InvariantViolation) ?? errors[0];
}
