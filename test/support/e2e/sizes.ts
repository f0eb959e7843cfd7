// Sizes changed under a writer: one after another, or faster than they can be followed.
import { setTimeout as sleep } from 'node:timers/promises';
import { checkMembers } from './check.ts';
import { applyCluster, settled, type Wish } from './etcdcluster.ts';
import type { Trial } from './scenario.ts';
import { servedThroughout, underWriter } from './under-writer.ts';
import { neverInterrupted } from './writer.ts';

export interface Walk {
  /** Sizes, the first of which the cluster is made with. */
  readonly sizes: readonly [number, ...number[]];
  readonly wish?: Wish;
}

/** Creates a cluster and scales it through the sizes. At each, it must settle with all members. */
export async function walk(trial: Trial, name: string, { sizes, wish }: Walk): Promise<void> {
  const [first, ...others] = sizes;
  const { writer } = await underWriter(trial, name, { ...wish, size: first });
  for (const size of others) {
    await applyCluster(trial, name, { ...wish, size });
    await settled(trial, name);
    await checkMembers(trial, name, { size });
    await writer.writes(50);
  }
  neverInterrupted(await writer.verify(others.at(-1) ?? first));
}

export interface Storm {
  /** How often the size is changed. */
  readonly changes: number;
  readonly everyMs: number;
  /** The size that it ends with. */
  readonly last: number;
}

/** Changes the size of a cluster at a steady pace, whatever it is at, to one of 1, 3 and 5 by chance. */
export async function storm(trial: Trial, name: string, wanted: Storm): Promise<void> {
  const { changes, everyMs, last } = wanted;
  const { writer } = await underWriter(trial, name, { size: 3 });
  const sizes = [1, 3, 5];
  for (let change = 1; change <= changes; change += 1) {
    await applyCluster(trial, name, { size: sizes[Math.floor(Math.random() * sizes.length)] ?? last });
    await sleep(everyMs);
  }
  await applyCluster(trial, name, { size: last });
  await settled(trial, name);
  await checkMembers(trial, name, { size: last });
  await servedThroughout(writer, last);
}
