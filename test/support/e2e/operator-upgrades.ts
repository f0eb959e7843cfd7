// Replaces the operator of an earlier release with that of this checkout, and notices what has changed meanwhile.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checkout } from '../../../tools/build/catalog.mjs';
import { earlierVersion, type PinnedRelease } from './earlier.ts';
import { promise } from './failures.ts';
import { memberPods } from './members.ts';
import { install, lastDump, replicas } from './operator.ts';
import type { Trial } from './scenario.ts';
import { until } from './wait.ts';

/** Installs that release until the end of the scenario. Resolves to its image. */
export async function installEarlier(trial: Trial, release: PinnedRelease): Promise<string> {
  const { local } = trial;
  promise(local !== undefined, 'the nodes are not ours');
  const earlier = await earlierVersion((line) => trial.tell(line), release);
  await Promise.all(earlier.archives.map((archive) => local.loadImage(archive)));
  trial.atEnd(() => install(trial));
  await replaceOperator(trial, earlier);
  return earlier.image;
}

/** A replica that is being deleted can still lead, and would do the work that is expected of the other version. */
export async function replaceOperator(trial: Trial, another?: Parameters<typeof install>[1]): Promise<void> {
  const old = await replicas(trial);
  await install(trial, another);
  await until('the replaced operator to end', async () => {
    const left = (await replicas(trial)).filter((name) => old.includes(name));
    return left.length === 0 ? { is: true } : { seen: left.join(', ') };
  });
}

/** Waits until the new operator has observed these clusters. Until then, their status is that of the old one. */
export async function observedAgain(trial: Trial, clusters: readonly string[]): Promise<void> {
  for (const name of clusters) {
    await until(`the new operator to look at ${name}`, async () => ({ is: await lastDump(trial, name) }));
  }
}

/** Values to compare, by the name shown in a failure. The values stay out of failures, because some are private keys. */
export type Facts = ReadonlyMap<string, string>;

export const changed = (before: Facts, after: Facts): string =>
  [...before.keys()].filter((name) => after.get(name) !== before.get(name)).join(', ');

/** A value for each member that changes when its Pod is recreated or a container restarts. */
export async function startsOf(trial: Trial, clusters: readonly string[]): Promise<Facts> {
  const members = await Promise.all(clusters.map((name) => memberPods(trial, name)));
  return new Map(
    members.flat().map(({ metadata: { name, uid, deletionTimestamp }, status }) => {
      const restarts = status?.containerStatuses?.map(({ restartCount }) => restartCount);
      return [name, JSON.stringify([uid, deletionTimestamp, restarts])];
    }),
  );
}

/** What the changelog says of a version whose Pods differ from those of an earlier release. */
const announcement = 'All members restart once';

/** Compares two results of `restartFingerprints`. Members are allowed to restart only if the changelog announces it. */
export async function noneRestarted(before: Facts, after: Facts): Promise<void> {
  const restarted = changed(before, after);
  const [, unreleased = ''] = (await readFile(join(checkout, 'CHANGELOG.md'), 'utf8')).split(/^## /m);
  promise(restarted === '' || unreleased.includes(announcement), `members restarted: ${restarted}`);
}
