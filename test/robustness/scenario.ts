// One robustness run, as a scenario: plays a schedule under traffic, and then judges the record of the clients.
import { appendFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureBinaries } from '../../tools/build/binaries.ts';
import { checkout, etcdBuilds } from '../../tools/build/catalog.mjs';
import { ensureEarlyEtcdImage } from '../../tools/build/images.ts';
import { exec } from '../../tools/cluster/exec.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { localClusterOf } from '../support/e2e/nodes.ts';
import { installEarlierRelease } from '../support/e2e/operator-upgrades.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { seededRandom } from '../support/sampling.ts';
import { actions } from './actions.ts';
import { followAdvice } from './administrator.ts';
import { faults } from './faults.ts';
import { expectSettled, restorePoint } from './final-checks.ts';
import { waitForCutover } from './migration.ts';
import { Observer } from './observer.ts';
import { earlyPatch, formatSchedule, type Configuration, type Schedule, type Step, pickOf } from './schedule.ts';
import { createSubject, type Subject } from './subject.ts';
import { fetchRecord, readAllKeys, startTraffic, stopTraffic, waitUntilEachClientWrites } from './traffic.ts';

/** For the creation of the cluster and the final checks. */
const extraSeconds = 1800;

export function robustnessScenario(schedule: Schedule): Scenario {
  const name = `robustness-${schedule.seed}`;
  const folder = join(checkout, 'test/e2e/diagnostics', `${name}-record`);
  return {
    name,
    level: 'full',
    lane: 'nodes',
    builds: [...etcdBuilds, 'versitygw'],
    timeoutSeconds: Math.max(0, ...schedule.steps.map(({ at, seconds }) => at + seconds)) + extraSeconds,
    async run(run) {
      await rm(folder, { recursive: true, force: true });
      await mkdir(folder, { recursive: true });
      await writeFile(join(folder, 'schedule.yaml'), formatSchedule(schedule));
      const logProgress = (line: string) => {
        appendFileSync(join(folder, 'timeline.txt'), `${new Date().toISOString()} ${line}\n`);
        // Indented lines are changes of a status.
        if (!line.startsWith(' ')) run.logProgress(line);
      };
      const problems = await play({ ...run, logProgress }, schedule, folder);
      assertInvariant(problems.length === 0, [...problems, `Schedule, timeline and record: ${folder}`].join('\n'));
    },
  };
}

/** Resolves to the problems found. The record is judged also if the cluster does not settle. */
async function play(
  run: ScenarioRun,
  { seed, configuration, steps }: Schedule,
  folder: string,
): Promise<readonly string[]> {
  if (configuration.operator !== 'checkout') await installEarlierRelease(run, configuration.operator);
  if (configuration.version === earlyPatch)
    await localClusterOf(run).loadImage((await ensureEarlyEtcdImage((line) => run.logProgress(line))).archive);
  const subject = await createSubject(run, configuration);
  const observer = new Observer(subject);
  const ended = new AbortController();
  const background = Promise.all([observer.run(ended.signal), followAdvice(subject, ended.signal)]);
  run.atEnd(async () => {
    ended.abort();
    await background;
  });
  await startTraffic(subject, seed);
  const performed = await Promise.all(steps.map((step) => perform(subject, step)));
  run.logProgress(`${performed.filter(Boolean).length} of ${steps.length} steps were performed`);
  const problems = await checkEnd(subject, observer, seed).catch((error: unknown) => [String(error)]);
  await stopTraffic(subject);
  await writeFile(join(folder, 'record.jsonl'), await fetchRecord(subject));
  await writeFile(join(folder, 'claims.json'), JSON.stringify(observer.claims, undefined, 2));
  return [...problems, ...(await checkRecord(subject, folder))];
}

/** A step can be impossible at its time, such as a downgrade of the oldest version. */
async function perform(subject: Subject, step: Step): Promise<boolean> {
  await sleep(step.at * 1000);
  try {
    if (step.atCutover === true) await waitForCutover(subject);
    subject.logProgress(`at ${step.at} s: ${step.do}`);
    subject.running.add(step);
    await { ...actions, ...faults }[step.do](subject, step);
    return true;
  } catch (error) {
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
  // One point of the first half, one of the second, and the newest.
  const restores = [random() / 2, 0.5 + random() / 2, 1 - Number.EPSILON].map(async (pick, index) =>
    observer.addEpoch(await restorePoint(subject, `point-${index}`, pickOf(observer.offeredPoints, pick))),
  );
  return (await Promise.allSettled(restores)).flatMap((one) => (one.status === 'rejected' ? [String(one.reason)] : []));
}

interface Violation {
  readonly check: string;
  readonly message: string;
}

/** etcd before 3.4.27 has no `--bump-revision` (CHANGELOG-3.4.md of etcd), so an open watch does not notice a restore. */
const isKnownFaultOfEtcd = ({ version }: Configuration, { check }: Violation): boolean =>
  version === earlyPatch && check === 'watch-across-restore';

async function checkRecord(subject: Subject, folder: string): Promise<readonly string[]> {
  const writer = (await ensureBinaries(['writer'], () => undefined))('writer', 'writer');
  const { violations, ...totals }: { violations: Violation[] } = JSON.parse(
    await exec(writer, ['check', folder], { seconds: 600 }),
  );
  subject.logProgress(`checked ${JSON.stringify(totals)}`);
  const found = violations.filter((violation) => !isKnownFaultOfEtcd(subject.configuration, violation));
  return [...new Set(found.map(({ check, message }) => `${check}: ${message}`))];
}
