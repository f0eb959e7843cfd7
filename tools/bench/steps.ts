// One step of a comparison: the probe does one thing to the cluster, and takes the time.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Timing } from './page.ts';
import { runProbe, type ProbeAction } from './probing.ts';
import { waitUntilIdle, clientImpactSince, type ComparedRun } from './run.ts';

/** One step of a comparison benchmark: an action on the cluster, and the title of its table row. */
export interface Step {
  readonly title: string;
  readonly act: ProbeAction;
}

/** The duration and write gap of one benchmark step, with its title. */
export interface StepTiming extends Timing {
  readonly title: string;
}

/** A callback that records the timing of one benchmark step. */
export type RecordMeasured = (measured: StepTiming) => void;

/** The wait before each benchmark step: etcd accepts a new member only when the voters have been connected for 5 s. */
export const connectedMs = 6_000;

/** Waits until the cluster is idle, and then performs and times one benchmark step. */
export async function measureStep(run: ComparedRun, { title, act }: Step): Promise<StepTiming> {
  await waitUntilIdle(run);
  await sleep(connectedMs);
  return { title, ...(await timeAct(run, act)) };
}

/** Times one benchmark action with the probe. If a writer runs, also measures the longest write gap. */
async function timeAct(run: ComparedRun, act: ProbeAction): Promise<Timing> {
  const { namespace, by, local, writer } = run;
  const { from, ms, podsGoneMs } = await runProbe(local, { namespace, by, act });
  if (writer === undefined) return { ms, podsGoneMs };
  await waitUntilIdle(run);
  return { ms, podsGoneMs, ...(await clientImpactSince(writer, from)) };
}

/** Times the creation of a new cluster with three members. */
export async function measureCreation(run: ComparedRun): Promise<StepTiming> {
  const took = await timeAct(run, { kind: 'resize', size: 3 });
  return { title: 'three members from nothing', ...took };
}
