// Upgrades and downgrades: a cluster is created at one version, and arrives at another.
import { versions } from '../../../tools/build/catalog.mjs';
import { checkMembers } from './check.ts';
import { applyCluster, settled, untilCluster, type Wish } from './etcdcluster.ts';
import { promise } from './failures.ts';
import { memberPods, uidsOf } from './members.ts';
import type { Trial } from './scenario.ts';

export const { '3.4': v34, '3.5': v35, '3.6': v36, '3.7': v37 } = versions.etcd;

/** Edits the version once and waits for the whole change. With more than one member, no Pod may be recreated. */
export async function go(trial: Trial, name: string, { size, version }: Size): Promise<void> {
  const before = uidsOf(await memberPods(trial, name));
  const startedAt = performance.now();
  await applyCluster(trial, name, { size, version });
  await arrived(trial, name, { size, version });
  trial.tell(`${name}: it took ${((performance.now() - startedAt) / 1000).toFixed(1)} s to ${version}`);
  const after = uidsOf(await memberPods(trial, name));
  promise(size === 1 || after.join() === before.join(), `a Pod of ${name} was made anew on the way to ${version}`);
}

export interface Size {
  readonly size: number;
  readonly version: string;
}

/** Resolves to the names of the members. */
export async function arrived(trial: Trial, name: string, { size, version }: Size): Promise<readonly string[]> {
  const { status } = await settled(trial, name);
  const names = await checkMembers(trial, name, { size, version });
  const { rollout, downgrade, targetVersion } = status ?? {};
  promise(rollout === undefined && downgrade === undefined, `${name} tells of a change still`);
  promise(status?.version === version && targetVersion === version, `${name} says that it runs ${status?.version}`);
  return names;
}

export async function born(trial: Trial, name: string, wish: Wish): Promise<void> {
  await applyCluster(trial, name, wish);
  await settled(trial, name);
}

/** Waits until one member runs the new spec and the others do not. */
export async function midway(trial: Trial, name: string): Promise<void> {
  await untilCluster(trial, name, 'to have one member changed', ({ status }) =>
    status?.rollout?.updated === 1 ? { is: true } : { seen: `${status?.plan?.message}` },
  );
}
