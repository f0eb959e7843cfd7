// One robustness run, as a scenario: plays a schedule under traffic, and then judges the record of the clients.
import { appendFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureBinaries } from '../../tools/build/binaries.ts';
import { checkout, etcdBuilds } from '../../tools/build/catalog.mjs';
import { ensureEarlyEtcdImage } from '../../tools/build/images.ts';
import { exec } from '../../tools/cluster/exec.ts';
import { hasLoopDevices } from '../../tools/preflight/machine.mjs';
import { sizedClass } from '../support/e2e/disks.ts';
import { assertInvariant, DeadlineMissed, InvariantViolation } from '../support/e2e/failures.ts';
import { localClusterOf } from '../support/e2e/nodes.ts';
import { installEarlierRelease } from '../support/e2e/operator-upgrades.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { seededRandom } from '../support/sampling.ts';
import { actions } from './actions.ts';
import { followAdvice } from './administrator.ts';
import { diskFaults } from './disk-faults.ts';
import { faults } from './faults.ts';
import { expectSettled, restorePoint } from './final-checks.ts';
import { waitForCutover } from './migration.ts';
import { Observer } from './observer.ts';
import { podFaults } from './pod-faults.ts';
import { earlyPatch, formatSchedule, isDiskFault, type Schedule, type Step, pickOf } from './schedule.ts';
import { createSubject, restoredNames, type Subject } from './subject.ts';
import { fetchRecord, readAllKeys, startTraffic, stopTraffic, waitUntilEachClientWrites } from './traffic.ts';

/** For the creation of the cluster and the final checks. */
const extraSeconds = 1800;

export function robustnessScenario(schedule: Schedule): Scenario {
  const name = `robustness-${schedule.seed}`;
  const folder = join(checkout, 'test/e2e/diagnostics', `${name}-record`);
  return {
    name,
    level: 'full',
    group: 'nodes',
    builds: [...etcdBuilds, 'versitygw'],
    timeoutSeconds: Math.max(0, ...schedule.steps.map(({ at, seconds }) => at + seconds)) + extraSeconds,
    causes: { stalls: 'any', unstartablePods: true },
    async run(run) {
      await rm(folder, { recursive: true, force: true });
      await mkdir(folder, { recursive: true });
      await writeFile(join(folder, 'schedule.yaml'), formatSchedule(schedule));
      const logProgress = (line: string) => {
        appendFileSync(join(folder, 'timeline.txt'), `${new Date().toISOString()} ${line}\n`);
        // Indented lines are changes of a status.
        if (!line.startsWith(' ')) run.logProgress(line);
      };
      await play({ ...run, logProgress }, playablePart(schedule, logProgress), folder);
    },
  };
}

function playablePart(schedule: Schedule, log: (line: string) => void): Schedule {
  const steps = schedule.steps.filter((step) => !isDiskFault(step));
  if (steps.length === schedule.steps.length || hasLoopDevices()) return schedule;
  log('left out full volumes, I/O errors and power cuts: they need a kernel with loop devices and XFS');
  return { ...schedule, steps };
}

/** Plays the schedule. A final check judges the record, so that it runs also after a timeout. */
async function play(run: ScenarioRun, { seed, configuration, steps }: Schedule, folder: string): Promise<void> {
  if (configuration.operator !== 'checkout') await installEarlierRelease(run);
  if (configuration.version === earlyPatch)
    await localClusterOf(run).loadImage((await ensureEarlyEtcdImage((line) => run.logProgress(line))).archive);
  const subject = await createSubject(
    run,
    configuration,
    steps.some(isDiskFault) ? { storageClassName: sizedClass } : {},
  );
  const observer = new Observer(subject);
  const ended = new AbortController();
  const background = Promise.all([observer.run(ended.signal), followAdvice(subject, ended.signal)]);
  run.atEnd(async () => {
    ended.abort();
    await background;
  });
  await startTraffic(subject, seed);
  // Any problem is an InvariantViolation: the runner retries a missed deadline, and would overwrite the record.
  let problems: readonly string[] = ['the run has not ended in time'];
  run.atEnd(async () => {
    const all = [
      ...problems,
      ...observer.falseSuccesses,
      ...observer.falseAvailability,
      ...(await checkRecord(subject, observer, folder).catch(asProblems)),
    ];
    assertInvariant(all.length === 0, [...all, `Schedule, timeline and record: ${folder}`].join('\n'));
  });
  problems = [...(await performAll(subject, steps)), ...(await checkEnd(subject, observer, seed).catch(asProblems))];
  run.logProgress(`operations: ${observer.results}`);
}

const asProblems = (error: unknown): readonly string[] => [String(error)];

const problemsOf = (results: readonly PromiseSettledResult<unknown>[]): readonly string[] =>
  results.flatMap((one) => (one.status === 'rejected' ? asProblems(one.reason) : []));

/** Resolves to the problems found. */
async function performAll(subject: Subject, steps: readonly Step[]): Promise<readonly string[]> {
  const results = await Promise.allSettled(steps.map((step) => perform(subject, step)));
  const performed = results.filter((one) => one.status === 'fulfilled' && one.value);
  subject.logProgress(`${performed.length} of ${steps.length} steps were performed`);
  return problemsOf(results);
}

/**
 * Resolves to false if the step is impossible at its time, such as a downgrade of the oldest version. A step that never
 * ends is a problem.
 */
async function perform(subject: Subject, step: Step): Promise<boolean> {
  await sleep(step.at * 1000);
  try {
    if (step.atCutover === true) await waitForCutover(subject);
    subject.logProgress(`at ${step.at} s: ${step.do}`);
    subject.running.add(step);
    await { ...actions, ...faults, ...diskFaults, ...podFaults }[step.do](subject, step);
    return true;
  } catch (error) {
    if (error instanceof DeadlineMissed || error instanceof InvariantViolation) throw error;
    subject.logProgress(`skipped ${step.do}: ${String(error)}`);
    return false;
  } finally {
    subject.running.delete(step);
  }
}

async function checkEnd(subject: Subject, observer: Observer, seed: number): Promise<readonly string[]> {
  await expectSettled(subject);
  await waitUntilEachClientWrites(subject);
  await stopTraffic(subject);
  await readAllKeys(subject);
  const random = seededRandom(seed);
  const picks = { 'first-half': random() / 2, 'second-half': 0.5 + random() / 2, newest: 1 - Number.EPSILON };
  const restores = restoredNames.map(async (name) =>
    observer.addEpoch(await restorePoint(subject, name, pickOf(observer.offeredPoints, picks[name]))),
  );
  return problemsOf(await Promise.allSettled(restores));
}

/** The output of `writer check`, which has more totals. */
interface Report {
  readonly watchEvents: number;
  readonly violations: readonly { readonly check: string; readonly message: string }[];
}

/** Saves the record of the clients and the claims of the status, and resolves to their contradictions. */
async function checkRecord(subject: Subject, observer: Observer, folder: string): Promise<readonly string[]> {
  await stopTraffic(subject);
  await writeFile(join(folder, 'record.jsonl'), await fetchRecord(subject));
  await writeFile(join(folder, 'claims.json'), JSON.stringify(observer.claims, undefined, 2));
  const writer = (await ensureBinaries(['writer'], () => undefined))('writer', 'writer');
  const { violations, ...totals }: Report = JSON.parse(await exec(writer, ['check', folder], { seconds: 600 }));
  subject.logProgress(`checked ${JSON.stringify(totals)}`);
  const found = new Set(violations.map(({ check, message }) => `${check}: ${message}`));
  return [...found, ...(totals.watchEvents === 0 ? ['watch: no event has arrived'] : [])];
}
