// All situations, and how one is played.
import { requestSituations } from './user-requests.ts';
import { outageSituations } from './down.ts';
import { etcdSituations } from './etcd.ts';
import { permissionSituations } from './permissions.ts';
import { Scene } from './scene.ts';
import type { Situation } from './situation.ts';
import { volumeAndImageSituations } from './volumes.ts';

export const situations: readonly Situation[] = [
  ...requestSituations,
  ...outageSituations,
  ...volumeAndImageSituations,
  ...etcdSituations,
  ...permissionSituations,
];

/** Plays the situation until the plan has its reason. */
export async function playSituation({ spec = {}, happens, until }: Situation): Promise<Scene> {
  const scene = new Scene();
  if (spec !== 'never') await scene.begin(spec);
  await happens(scene);
  await (until === undefined ? scene.ticks(4) : scene.until(until));
  return scene;
}

/** Plays the situation with this title. */
export async function sceneOf(title: string): Promise<Scene> {
  const situation = situations.find((one) => one.title === title);
  if (situation === undefined) throw new Error(`there is no situation "${title}"`);
  return playSituation(situation);
}
