// All situations, and how one is played.
import { requestSituations } from './user-requests.ts';
import { outageSituations } from './down.ts';
import { etcdSituations } from './etcd.ts';
import { permissionSituations } from './permissions.ts';
import { Scene } from './scene.ts';
import type { Situation } from './situation.ts';
import { volumeAndImageSituations } from './volumes.ts';

/** All test cases for the status that an EtcdCluster shows after a failure or a user's request. */
export const situations: readonly Situation[] = [
  ...requestSituations,
  ...outageSituations,
  ...volumeAndImageSituations,
  ...etcdSituations,
  ...permissionSituations,
];

/**
 * Runs a status test case on a new simulated cluster, until `status.plan` has the expected reason, or for four
 * reconciles if it names none.
 */
export async function playSituation({ spec = {}, happens, until }: Situation): Promise<Scene> {
  const scene = new Scene();
  if (spec !== 'never') await scene.begin(spec);
  await happens(scene);
  await (until === undefined ? scene.ticks(4) : scene.until(until));
  return scene;
}

/** Runs the status test case with this title, and returns the simulated cluster in its final state. */
export async function sceneOf(title: string): Promise<Scene> {
  const situation = situations.find((one) => one.title === title);
  if (situation === undefined) throw new Error(`there is no situation "${title}"`);
  return playSituation(situation);
}
