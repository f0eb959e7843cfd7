// What `kubectl describe` prints of a cluster in trouble, for each situation. Read the diff of test/fixtures/describe
// like a person who was woken by an alert. At every look the test also compares the status with the state of the fakes,
// and looks without a change must leave the status as it is.
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe as group, expect, test } from '@jest/globals';
import { describe } from '../../../../support/describe/describe.ts';
import { playSituation, situations } from '../../../../support/describe/play.ts';
import type { Scene } from '../../../../support/describe/scene.ts';
import type { Situation } from '../../../../support/describe/situation.ts';
import { truncatedTexts } from '../../../../support/describe/truth.ts';
import { expectGolden, isUpdatingGolden } from '../../../../support/golden-files.ts';

const folder = join(import.meta.dirname, '../../../../fixtures/describe');
const fileOf = ({ title }: Situation): string => `${title.toLowerCase().replace(/[^a-z]+/g, '-')}.txt`;

async function sceneOf(situation: Situation): Promise<Scene> {
  const { passes, meanwhile } = situation;
  const scene = await playSituation(situation);
  if (passes === undefined) {
    await scene.ticks(2);
    expect(await scene.statusChanges(async (i) => meanwhile?.(scene, i))).toEqual([]);
  }
  return scene;
}

async function textOf({ env, events, operator: { accessDenied } }: Scene): Promise<string> {
  const elsewhere = accessDenied === undefined ? '' : `The log, /readyz and a metric say: ${accessDenied}\n\n`;
  return `${elsewhere}${describe({ cluster: await env.cluster(), events, now: env.now })}\n`;
}

group('kubectl describe', () => {
  test.each(situations)('$title', async (situation) => {
    const path = join(folder, fileOf(situation));
    const scene = await sceneOf(situation);
    const text = await textOf(scene);
    expectGolden(path, text);
    expect(truncatedTexts(await scene.status())).toEqual([]);
  });

  test('each file has its situation', () => {
    const files = situations.map(fileOf).sort();
    const others = readdirSync(folder).filter((file) => !files.includes(file));
    if (isUpdatingGolden) others.forEach((file) => rmSync(join(folder, file)));
    expect(readdirSync(folder).sort()).toEqual(files);
  });
});
