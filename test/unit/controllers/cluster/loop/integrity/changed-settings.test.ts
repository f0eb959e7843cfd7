// A change of `spec.integrity`: the loop against fakes. The settings reach etcd by the tickets, so a new Pod and its
// ticket must agree. That is also true if the spec is set back in between.
import { expect, test } from '@jest/globals';
import { configMapKind, podKind } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const byDefault = { gate: 'InitialCorruptCheck=true', every: undefined };
const changed = { integrity: { checkAtBoot: false, checkInterval: '4h' } };
const changedSettings = { gate: undefined, every: '4h' };

/** The settings with which each member starts. */
const settingsOf = async (env: TestEnv) =>
  (await listAll(env, configMapKind))
    .filter(({ metadata }) => metadata?.name?.endsWith('-ticket'))
    .map(({ data }) => ({
      gate: data?.['ETCD_FEATURE_GATES'],
      every: data?.['ETCD_CORRUPT_CHECK_TIME'],
    }));

const away = async (env: TestEnv): Promise<number> =>
  3 - (await listAll(env, podKind)).filter(({ metadata }) => metadata?.deletionTimestamp === undefined).length;

async function begun(): Promise<{ env: TestEnv; before: readonly string[] }> {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  expect(await settingsOf(env)).toEqual([byDefault, byDefault, byDefault]);
  const before = await uidsOf(env, podKind);
  await editSpec(env, changed);
  return { env, before };
}

const kept = async (env: TestEnv, before: readonly string[]): Promise<number> =>
  (await uidsOf(env, podKind)).filter((uid) => before.includes(uid)).length;

test('the change reaches the members one at a time, each with a new Pod and ticket', async () => {
  const { env, before } = await begun();
  const operator = new TestOperator(env);
  let most = 0;
  await reconcileUntil(env, operator, async () => {
    most = Math.max(most, await away(env));
    return isSettled(env);
  });
  expect([most, await kept(env, before), operator.errors]).toEqual([1, 0, []]);
  expect(await settingsOf(env)).toEqual([changedSettings, changedSettings, changedSettings]);
  await expectCompleteCluster(env, 3);
});

test('after a change back, only the first member restarts again', async () => {
  const { env, before } = await begun();
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await settingsOf(env)).some(({ every }) => every === '4h'));
  await editSpec(env, { integrity: null });
  await reconcileUntil(env, operator, () => isSettled(env));
  expect([await kept(env, before), operator.errors]).toEqual([2, []]);
  expect(await settingsOf(env)).toEqual([byDefault, byDefault, byDefault]);
  await expectCompleteCluster(env, 3);
});
