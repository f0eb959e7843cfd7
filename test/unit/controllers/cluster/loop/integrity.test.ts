// A change of `spec.integrity`: the loop against fakes. The settings reach etcd by the tickets, so a new Pod and its ticket must agree. That is also
// true if the spec is set back in between.
import { expect, test } from '@jest/globals';
import { configMaps, pods } from '../../../../../src/kube/objects.ts';
import { all, edit, isSettled, settled, uidsOf } from '../../../../support/loop/lifecycle.ts';
import { expectWhole, untilTrue } from '../../../../support/loop/loop-end.ts';
import { Ground, Operator } from '../../../../support/loop/loop.ts';

const byDefault = { gate: 'InitialCorruptCheck=true', every: undefined };
const changed = { integrity: { checkAtBoot: false, checkInterval: '4h' } };
const changedSettings = { gate: undefined, every: '4h' };

/** The settings with which each member starts. */
const settingsOf = async (ground: Ground) =>
  (await all(ground, configMaps)).map(({ data }) => ({
    gate: data?.['ETCD_FEATURE_GATES'],
    every: data?.['ETCD_CORRUPT_CHECK_TIME'],
  }));

const away = async (ground: Ground): Promise<number> =>
  3 - (await all(ground, pods)).filter(({ metadata }) => metadata?.deletionTimestamp === undefined).length;

async function begun(): Promise<{ ground: Ground; before: readonly string[] }> {
  const ground = new Ground();
  await settled(ground, { size: 3 });
  expect(await settingsOf(ground)).toEqual([byDefault, byDefault, byDefault]);
  const before = await uidsOf(ground, pods);
  await edit(ground, changed);
  return { ground, before };
}

const kept = async (ground: Ground, before: readonly string[]): Promise<number> =>
  (await uidsOf(ground, pods)).filter((uid) => before.includes(uid)).length;

test('the change reaches the members one at a time, each with a new Pod and ticket', async () => {
  const { ground, before } = await begun();
  const operator = new Operator(ground);
  let most = 0;
  await untilTrue(ground, operator, async () => {
    most = Math.max(most, await away(ground));
    return isSettled(ground);
  });
  expect([most, await kept(ground, before), operator.errors]).toEqual([1, 0, []]);
  expect(await settingsOf(ground)).toEqual([changedSettings, changedSettings, changedSettings]);
  await expectWhole(ground, 3);
});

test('after a change back, only the first member restarts again', async () => {
  const { ground, before } = await begun();
  const operator = new Operator(ground);
  await untilTrue(ground, operator, async () => (await settingsOf(ground)).some(({ every }) => every === '4h'));
  await edit(ground, { integrity: null });
  await untilTrue(ground, operator, () => isSettled(ground));
  expect([await kept(ground, before), operator.errors]).toEqual([2, []]);
  expect(await settingsOf(ground)).toEqual([byDefault, byDefault, byDefault]);
  await expectWhole(ground, 3);
});
