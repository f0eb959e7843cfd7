// A change of `spec.integrity`: the loop against fakes. The settings reach etcd by the tickets, so a new Pod and its ticket must agree. That is also
// true if the spec is set back in between.
import { expect, test } from '@jest/globals';
import { configMapKind, podKind } from '../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled, uidsOf } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const byDefault = { gate: 'InitialCorruptCheck=true', every: undefined };
const changed = { integrity: { checkAtBoot: false, checkInterval: '4h' } };
const changedSettings = { gate: undefined, every: '4h' };

/** The settings with which each member starts. */
const settingsOf = async (ground: TestEnv) =>
  (await listAll(ground, configMapKind)).map(({ data }) => ({
    gate: data?.['ETCD_FEATURE_GATES'],
    every: data?.['ETCD_CORRUPT_CHECK_TIME'],
  }));

const away = async (ground: TestEnv): Promise<number> =>
  3 - (await listAll(ground, podKind)).filter(({ metadata }) => metadata?.deletionTimestamp === undefined).length;

async function begun(): Promise<{ ground: TestEnv; before: readonly string[] }> {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  expect(await settingsOf(ground)).toEqual([byDefault, byDefault, byDefault]);
  const before = await uidsOf(ground, podKind);
  await editSpec(ground, changed);
  return { ground, before };
}

const kept = async (ground: TestEnv, before: readonly string[]): Promise<number> =>
  (await uidsOf(ground, podKind)).filter((uid) => before.includes(uid)).length;

test('the change reaches the members one at a time, each with a new Pod and ticket', async () => {
  const { ground, before } = await begun();
  const operator = new TestOperator(ground);
  let most = 0;
  await reconcileUntil(ground, operator, async () => {
    most = Math.max(most, await away(ground));
    return isSettled(ground);
  });
  expect([most, await kept(ground, before), operator.errors]).toEqual([1, 0, []]);
  expect(await settingsOf(ground)).toEqual([changedSettings, changedSettings, changedSettings]);
  await expectCompleteCluster(ground, 3);
});

test('after a change back, only the first member restarts again', async () => {
  const { ground, before } = await begun();
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => (await settingsOf(ground)).some(({ every }) => every === '4h'));
  await editSpec(ground, { integrity: null });
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect([await kept(ground, before), operator.errors]).toEqual([2, []]);
  expect(await settingsOf(ground)).toEqual([byDefault, byDefault, byDefault]);
  await expectCompleteCluster(ground, 3);
});
