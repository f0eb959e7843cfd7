// The order of the demo: create a cluster, start a writer, run the steps under it, and verify all writes.
import { tlsNames } from '../../src/crd/tls-names.ts';
import { waitUntilSettled } from '../../test/support/e2e/etcdcluster.ts';
import { podKind } from '../../test/support/e2e/kinds.ts';
import type { ScenarioRun } from '../../test/support/e2e/scenario.ts';
import { startWriter, type Writer } from '../../test/support/e2e/writer.ts';
import type { Screen } from './screen.ts';
import { applyFile, clusterName, type DemoRun, type DemoStep } from './step.ts';
import { restoreKeysStep, scheduleStep } from './steps/backups.ts';
import { corruptionStep, failoverStep, growStep } from './steps/members.ts';
import { downgradeStep, upgradeStep } from './steps/versions.ts';
import { repeatInBackground } from './story.ts';
import { formatFailures, formatWriteCounts, formatWrites } from './writes.ts';

const quickSteps = [growStep, failoverStep];
/** Rollouts come first: more members would prolong them, and so would the snapshot that a backup destination adds. */
const allSteps = [upgradeStep, downgradeStep, corruptionStep, scheduleStep, restoreKeysStep, ...quickSteps];

/** Runs the tour in an empty namespace. Throws if a step fails, or if an acknowledged write is lost. */
export async function runTour(scenarioRun: ScenarioRun, screen: Screen, quick: boolean): Promise<void> {
  const run = { ...scenarioRun, screen };
  await createSampleCluster(run);
  screen.chapter('Four clients write up to 200 times a second through the Service, and record every answer');
  const writer = await startWriter(run, clusterName, { rate: 200 });
  screen.done('They write until the end. A write fails with an error, or after 2 s without an answer.');
  let reported: number;
  try {
    await using _ = repeatInBackground(async () => {
      const { acknowledged, maybe } = await writer.progress();
      screen.live(`${screen.seconds().toFixed(0)} s. So far ${formatWriteCounts(acknowledged, maybe)}`);
    });
    reported = await runSteps(run, writer, quick ? quickSteps : allSteps);
  } finally {
    screen.live('');
  }
  await verifyWrites(run, writer, reported);
}

/** Applies the sample EtcdCluster, and waits until its three members serve. */
async function createSampleCluster(run: DemoRun): Promise<void> {
  run.screen.chapter('A cluster of three members, closed by default', ['Bootstrapping', 'StartingMembers']);
  await applyFile(run, 'manifests/samples/cluster.yaml');
  const { status } = await waitUntilSettled(run, clusterName);
  printResult(run, `Three voters of etcd ${status?.version} serve, and one of them can fail.`);
  run.screen.line(`They use mutual TLS. A client gets in with the Secret ${tlsNames(clusterName).client}.`);
}

/**
 * Runs each step that this Kubernetes allows, and prints its result and what the clients have noticed. Resolves to the
 * number of attempts to write that it has reported.
 */
async function runSteps(run: DemoRun, writer: Writer, steps: readonly DemoStep[]): Promise<number> {
  const { screen } = run;
  let reported = 0;
  for (const step of steps) {
    screen.chapter(step.title, step.highlights);
    if (step.needsOfNodes !== undefined && run.local === undefined) {
      screen.line(`Skipped with --existing: this step ${step.needsOfNodes}.`);
      continue;
    }
    printResult(run, await step.perform(run, writer));
    await writer.waitForWrites(100);
    const attempts = await writer.attempts();
    screen.line(`Meanwhile: ${formatWrites(attempts, reported)}.`);
    for (const line of formatFailures(attempts.slice(reported))) screen.line(line);
    reported = attempts.length;
  }
  return reported;
}

const printResult = ({ screen }: DemoRun, result: string): void =>
  screen.done(`${result} (${screen.seconds().toFixed(1)} s)`);

/**
 * Stops the writer, checks that every acknowledged write is on every member, and prints the totals. The steps have
 * printed the errors of the first `reported` attempts.
 */
async function verifyWrites(run: DemoRun, writer: Writer, reported: number): Promise<void> {
  const { screen } = run;
  screen.chapter('The clients stop. Is every acknowledged write on every member?');
  const { acknowledged, maybe, members } = await writer.verify(5);
  for (const { endpoint, keys = 0, revision = 0 } of members)
    screen.detail(`${endpoint} has ${keys} of their keys at revision ${revision}.`);
  screen.done(
    `No acknowledged write is lost: all ${acknowledged.toLocaleString('en')} are on each of ${members.length} members.`,
  );
  const attempts = await writer.attempts();
  for (const line of formatFailures(attempts.slice(reported))) screen.line(line);
  if (maybe > 0) screen.done('Each failed write is on all members, or on none.');
  screen.line(`In total: ${formatWrites(attempts)}.`);
  await run.api.delete(podKind, { namespace: run.namespace, name: `${clusterName}-writer` });
}
