// One run of one scenario on a real cluster: a namespace of its own, the scenario, its final checks, diagnostics, and
// the namespace gone.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { failIfBlocked } from './blockers.ts';
import { saveDiagnostics } from './diagnostics.ts';
import { watchDisruptions } from './disruptions.ts';
import { Blocked, DeadlineMissed } from './failures.ts';
import { watchIdentities } from './identities.ts';
import { createNamespace, removeNamespace } from './namespace.ts';
import { mostSevereError, type Attempt, type AttemptOutcome } from './runner.ts';
import type { TestEnv, Scenario, ScenarioRun } from './scenario.ts';
import { scaled, withWaitsCancelledBy } from './wait.ts';

/** A function that saves the diagnostics of a failed scenario under this name, and resolves to their location. */
type SaveDiagnostics = (run: ScenarioRun, name: string, error: unknown) => Promise<string>;

/**
 * The default timeout of one end-to-end scenario. Like the deadline of each wait, it is far beyond what any machine
 * needs.
 */
const scenarioTimeoutSeconds = 2400;

/** How long each final check of a blocked scenario can wait. It is enough to bring a node or the operator back. */
const blockedCheckSeconds = 60;

/** Overrides for an attempt at an end-to-end scenario: how diagnostics are saved, and the timeout. */
interface AttemptOptions {
  readonly save?: SaveDiagnostics;
  readonly seconds?: number;
}

/**
 * Returns a function that runs an end-to-end scenario once in a new namespace, saves diagnostics on failure, and cleans
 * up. `log` gets its progress.
 */
export function scenarioAttemptOn(
  env: TestEnv,
  log: (scenario: string, text: string) => void,
  { save = saveDiagnostics, seconds = scenarioTimeoutSeconds }: AttemptOptions = {},
): Attempt {
  return async (scenario) => {
    // What an earlier run left on a cluster of somebody's must not be in the way.
    const namespace = `e2e-${scenario.name}-${randomBytes(2).toString('hex')}`;
    const checks: (() => Promise<void>)[] = [];
    const run: ScenarioRun = {
      ...env,
      namespace,
      logProgress: (line) => log(scenario.name, line),
      atEnd: (check) => checks.unshift(check),
    };
    const { stalls } = watchDisruptions(run, scenario.causes);
    const errors = await runWithFinalChecks(
      () => runWithDeadline(scenario, run, scaled(scenario.timeoutSeconds ?? seconds)),
      checks,
    );
    return {
      ...(stalls.size > 0 && { stalled: [...stalls.keys()].join(', ') }),
      ...(await outcomeOfErrors(scenario, run, errors, save)),
      ...(await cleanUp(run, scenario, save)),
    };
  };
}

/** Runs a scenario and then all its final checks, even after a failure, and returns all errors. */
async function runWithFinalChecks(run: () => Promise<void>, checks: (() => Promise<void>)[]): Promise<unknown[]> {
  const errors: unknown[] = [];
  const keep = (error: unknown) => void errors.push(error);
  await run().catch(keep);
  const isBlocked = errors[0] instanceof Blocked;
  for (const check of checks) {
    const checking = isBlocked
      ? withWaitsCancelledBy(AbortSignal.timeout(scaled(blockedCheckSeconds) * 1000), check)
      : check();
    await checking.catch(keep);
  }
  return errors;
}

/** Creates a scenario's namespace and runs the scenario. Throws if it is blocked, or does not finish in time. */
async function runWithDeadline(scenario: Scenario, run: ScenarioRun, seconds: number): Promise<void> {
  await createNamespace(run.api, run.namespace);
  watchIdentities(run);
  const ended = new AbortController();
  const late = sleep(seconds * 1000, undefined, { signal: ended.signal }).then(() => {
    throw new DeadlineMissed(`not done in ${seconds} s`);
  });
  const cancel = new AbortController();
  const blocked = failIfBlocked(run, scenario.causes ?? {}, ended.signal);
  // Otherwise the scenario would go on to its next fault, beside its retry or the next scenario.
  for (const failure of [late, blocked]) failure.catch((error: unknown) => ended.signal.aborted || cancel.abort(error));
  const running = withWaitsCancelledBy(cancel.signal, () => scenario.run(run));
  await Promise.race([running, late, blocked]).finally(() => ended.abort());
}

/** Turns a scenario's errors into its outcome: picks the most severe one, logs the others, and saves diagnostics. */
async function outcomeOfErrors(
  scenario: Scenario,
  run: ScenarioRun,
  errors: readonly unknown[],
  save: SaveDiagnostics,
): Promise<AttemptOutcome> {
  if (errors.length === 0) return {};
  const error = mostSevereError(errors);
  for (const other of errors.filter((one) => one !== error)) run.logProgress(`failed as well: ${String(other)}`);
  return { error, diagnostics: await save(run, scenario.name, error) };
}

/** Deletes a scenario's namespace. If that fails, saves diagnostics and reports what was left behind. */
async function cleanUp(run: ScenarioRun, scenario: Scenario, save: SaveDiagnostics): Promise<AttemptOutcome> {
  try {
    await removeNamespace(run.api, run.namespace);
    return {};
  } catch (error) {
    const diagnostics = await save(run, `${scenario.name}-left-behind`, error);
    return { left: error instanceof Error ? error.message : String(error), diagnostics };
  }
}
