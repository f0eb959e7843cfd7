// All situations, and how one is played.
import { asked } from './asked.ts';
import { down } from './down.ts';
import { etcd } from './etcd.ts';
import { permissions } from './permissions.ts';
import { Scene } from './scene.ts';
import type { Situation } from './situation.ts';
import { volumesAndImages } from './volumes.ts';

export const situations: readonly Situation[] = [...asked, ...down, ...volumesAndImages, ...etcd, ...permissions];

/** Plays the situation until the plan has its reason. */
export async function play({ spec = {}, happens, until }: Situation): Promise<Scene> {
  const scene = new Scene();
  if (spec !== 'never') await scene.begin(spec);
  await happens(scene);
  await (until === undefined ? scene.looks(4) : scene.until(until));
  return scene;
}

/** Plays the situation with this title. */
export async function sceneOf(title: string): Promise<Scene> {
  const situation = situations.find((one) => one.title === title);
  if (situation === undefined) throw new Error(`there is no situation "${title}"`);
  return play(situation);
}
