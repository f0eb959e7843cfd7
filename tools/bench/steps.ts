// One step of a comparison: the probe does one thing to the cluster, and takes the time.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Timing } from './page.ts';
import { runProbe, type Act } from './probing.ts';
import { atRest, gapSince, type ComparedTrial } from './trial.ts';

export interface Step {
  readonly title: string;
  readonly act: Act;
}

export interface Measured extends Timing {
  readonly title: string;
}

export type RecordMeasured = (measured: Measured) => void;

/** etcd accepts a new member only when the voters have been connected for 5 s. */
const connectedMs = 6_000;

export async function measureStep(trial: ComparedTrial, { title, act }: Step): Promise<Measured> {
  await atRest(trial);
  await sleep(connectedMs);
  return { title, ...(await timeAct(trial, act)) };
}

async function timeAct(trial: ComparedTrial, act: Act): Promise<Timing> {
  const { namespace, by, local, writer } = trial;
  const { from, ms } = await runProbe(local, { namespace, by, act });
  if (writer === undefined) return { ms };
  await atRest(trial);
  return { ms, gapMs: await gapSince({ ...trial, writer }, from) };
}

export async function measureCreation(trial: ComparedTrial): Promise<Measured> {
  const took = await timeAct(trial, { kind: 'resize', size: 3 });
  return { title: 'three members from nothing', ...took };
}
