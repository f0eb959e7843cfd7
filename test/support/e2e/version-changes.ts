// Upgrades and downgrades: a cluster is created at one version, and arrives at another.
import { versions } from '../../../tools/build/catalog.mjs';
import { checkMembers } from './check.ts';
import { applyCluster, waitUntilSettled, untilCluster, type ClusterSpecInput } from './etcdcluster.ts';
import { assertInvariant } from './failures.ts';
import { memberPods, uidsOf } from './members.ts';
import type { ScenarioRun } from './scenario.ts';

export const { '3.4': v34, '3.5': v35, '3.6': v36, '3.7': v37 } = versions.etcd;

/**
 * Edits a cluster's etcd version once, and waits until the upgrade or downgrade is complete. With more than one member,
 * no Pod may be recreated.
 */
export async function changeVersion(run: ScenarioRun, name: string, { size, version }: SizeAndVersion): Promise<void> {
  const before = uidsOf(await memberPods(run, name));
  const startedAt = performance.now();
  await applyCluster(run, name, { size, version });
  await waitForVersion(run, name, { size, version });
  run.logProgress(`${name}: it took ${((performance.now() - startedAt) / 1000).toFixed(1)} s to ${version}`);
  const after = uidsOf(await memberPods(run, name));
  assertInvariant(
    size === 1 || after.join() === before.join(),
    `a Pod of ${name} was made anew on the way to ${version}`,
  );
}

/** The member count and etcd version that a cluster must reach. */
export interface SizeAndVersion {
  readonly size: number;
  readonly version: string;
}

/**
 * Waits until a cluster is settled, and asserts that it has this size and etcd version. Resolves to the names of the
 * members.
 */
export async function waitForVersion(
  run: ScenarioRun,
  name: string,
  { size, version }: SizeAndVersion,
): Promise<readonly string[]> {
  const { status } = await waitUntilSettled(run, name);
  const names = await checkMembers(run, name, { size, version });
  const { rollout, downgrade, targetVersion } = status ?? {};
  assertInvariant(rollout === undefined && downgrade === undefined, `${name} tells of a change still`);
  assertInvariant(
    status?.version === version && targetVersion === version,
    `${name} says that it runs ${status?.version}`,
  );
  return names;
}

export async function createSettledCluster(run: ScenarioRun, name: string, spec: ClusterSpecInput): Promise<void> {
  await applyCluster(run, name, spec);
  await waitUntilSettled(run, name);
}

/** Waits until one member runs the new spec and the others do not. */
export async function waitForPartialRollout(run: ScenarioRun, name: string): Promise<void> {
  await untilCluster(run, name, 'to have one member changed', ({ status }) =>
    status?.rollout?.updated === 1 ? { is: true } : { seen: `${status?.plan?.message}` },
  );
}
