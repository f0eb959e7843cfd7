// Replaces the operator of the previous release with that of this checkout, and notices what has changed meanwhile.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checkout } from '../../../tools/build/catalog.mjs';
import { prepareEarlierRelease } from './earlier-release.ts';
import { assertInvariant } from './failures.ts';
import { memberPods } from './members.ts';
import { installOperatorVersion, lastDump, operatorPodNames } from './operator.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

/** Replaces the operator with the previous release until the end of the scenario. Resolves to that release's image. */
export async function installEarlierRelease(run: ScenarioRun): Promise<string> {
  const { local } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const earlier = await prepareEarlierRelease((line) => run.logProgress(line));
  await Promise.all(earlier.archives.map((archive) => local.loadImage(archive)));
  run.atEnd(() => installOperatorVersion(run));
  await replaceOperator(run, earlier);
  return earlier.image;
}

/** Installs another operator version, and waits until the old Pods are gone. */
export const replaceOperator = (
  run: ScenarioRun,
  another?: Parameters<typeof installOperatorVersion>[1],
): Promise<void> => replaceOperatorBy(run, () => installOperatorVersion(run, another));

/**
 * Changes the operator's Deployment, and waits until the old Pods are gone: a terminating replica can still lead, and do
 * the new version's work.
 */
export async function replaceOperatorBy(run: ScenarioRun, change: () => Promise<unknown>): Promise<void> {
  const old = await operatorPodNames(run);
  await change();
  await until('the replaced operator to end', async () => {
    const left = (await operatorPodNames(run)).filter((name) => old.includes(name));
    return left.length === 0 ? { is: true } : { seen: left.join(', ') };
  });
}

/** Waits until the new operator has observed these clusters. Until then, their status is that of the old one. */
export async function waitUntilObserved(run: ScenarioRun, clusters: readonly string[]): Promise<void> {
  for (const name of clusters) {
    await until(`the new operator to look at ${name}`, async () => ({ is: await lastDump(run, name) }));
  }
}

/**
 * Values to compare, by the name shown in a failure. The values stay out of failures, because some are private keys.
 */
export type Fingerprints = ReadonlyMap<string, string>;

/** The names of the fingerprints that changed or vanished between two readings, joined by commas. */
const changedNames = (before: Fingerprints, after: Fingerprints): string =>
  [...before.keys()].filter((name) => after.get(name) !== before.get(name)).join(', ');

/** A value for each member that changes when its Pod is recreated or a container restarts. */
export async function restartFingerprints(run: ScenarioRun, clusters: readonly string[]): Promise<Fingerprints> {
  const members = await Promise.all(clusters.map((name) => memberPods(run, name)));
  return new Map(
    members.flat().map(({ metadata: { name, uid, deletionTimestamp }, status }) => {
      const restarts = status?.containerStatuses?.map(({ restartCount }) => restartCount);
      return [name, JSON.stringify([uid, deletionTimestamp, restarts])];
    }),
  );
}

/** What the changelog says of a version whose Pods differ from those of the previous release. */
const restartAnnouncement = 'All members restart once';

/** Compares two results of `restartFingerprints`. Members are allowed to restart only if the changelog announces it. */
export async function expectNoRestarts(before: Fingerprints, after: Fingerprints): Promise<void> {
  const restarted = changedNames(before, after);
  const [, unreleased = ''] = (await readFile(join(checkout, 'CHANGELOG.md'), 'utf8')).split(/^## /m);
  assertInvariant(restarted === '' || unreleased.includes(restartAnnouncement), `members restarted: ${restarted}`);
}
