// One step of a comparison: the probe does one thing to the cluster, and takes the time.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Took } from './page.ts';
import { probed, type Act } from './probing.ts';
import { atRest, gapSince, type ComparedTrial } from './trial.ts';

export interface Step {
  readonly title: string;
  readonly act: Act;
}

export interface Measured extends Took {
  readonly title: string;
}

export type Note = (measured: Measured) => void;

/** etcd accepts a new member only when the voters have been connected for 5 s. */
const restMs = 6_000;

export async function measure(trial: ComparedTrial, { title, act }: Step): Promise<Measured> {
  await atRest(trial);
  await sleep(restMs);
  return { title, ...(await timed(trial, act)) };
}

async function timed(trial: ComparedTrial, act: Act): Promise<Took> {
  const { namespace, by, local, writer } = trial;
  const { from, ms } = await probed(local, { namespace, by, act });
  if (writer === undefined) return { ms };
  await atRest(trial);
  return { ms, gapMs: await gapSince({ ...trial, writer }, from) };
}

export async function create(trial: ComparedTrial): Promise<Measured> {
  const took = await timed(trial, { kind: 'resize', size: 3 });
  return { title: 'three members from nothing', ...took };
}
