// Upgrades and downgrades: the loop against fakes. After each write the operator stops, and another one continues with
// an older observation. The end is always the same. No member starts on data that it cannot read, and no write is lost.
import { expect, test } from '@jest/globals';
import { editSpec, identityOf } from '../../../../../support/loop/lifecycle.ts';
import { expectAnotherFinishes } from '../../../../../support/loop/interruptions.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  beginVersionChange,
  expectVersionChanged,
  runVersionChange,
  versionChanges,
  specVersion,
  type VersionChange,
} from '../../../../../support/loop/version-changes.ts';
import { runsAllCases } from '../../../../../support/sampling.ts';

test.each(versionChanges)('$title, without interruption', async (walk) => {
  const env = await beginVersionChange(walk);
  const before = await identityOf(env);
  const operator = new TestOperator(env);
  await runVersionChange(env, operator, walk);
  await expectVersionChanged(env, walk, 'without interruption');
  expect([operator.errors, await specVersion(env)]).toEqual([[], walk.turn?.to ?? walk.to]);
  if (walk.keepsPods !== false) expect(await identityOf(env)).toEqual(before);
});

test('an upgrade to 3.7 waits for raft snapshots if the spec has a higher snapshotCount', async () => {
  const walk = { title: 'rare snapshots', size: 3, from: '3.5.35', to: '3.7.3', snapshotCount: 20_000 };
  const env = await beginVersionChange(walk);
  const operator = new TestOperator(env);
  await runVersionChange(env, operator, walk);
  await expectVersionChanged(env, walk, 'without interruption');
  expect(operator.errors).toEqual([]);
});

const versionsIn = async (env: TestEnv) =>
  ((await env.cluster()).status?.members ?? []).flatMap(({ version }) => version ?? []);

test('without a version in the spec, a newer default restarts no member, and new members get the old version', async () => {
  const env = new TestEnv();
  await env.create(3);
  await editSpec(env, { version: null });
  await untilSettled(env, new TestOperator(env));
  const operator = new TestOperator(env, undefined, { defaultVersion: '3.6.17' });
  await operator.pass();
  expect(operator.writes).toEqual([]);
  await env.resize(5);
  await untilSettled(env, operator);
  expect(await versionsIn(env)).toEqual(Array(5).fill('3.6.16'));
});

test('a step of an upgrade ends with the patch that it began with, although the table has a newer one', async () => {
  const walk = { title: 'an older table', size: 3, from: '3.5.35', to: '3.6.15' };
  const env = await beginVersionChange(walk);
  await reconcileUntil(env, new TestOperator(env), async () => (await versionsIn(env)).includes('3.6.15'));
  // An operator with 3.6.15 in its table leaves the same state on its way to 3.7.
  await editSpec(env, { version: '3.7.3' });
  const seen = new Set<string>();
  const operator = new TestOperator(env, async (_, go) => {
    for (const version of await versionsIn(env)) seen.add(version);
    return go();
  });
  await runVersionChange(env, operator, walk);
  await expectVersionChanged(env, walk, 'with a newer table');
  expect([...seen].sort()).toEqual(['3.5.35', '3.6.15', '3.7.3']);
});

/**
 * Stopping after each write takes minutes, so only WORLDS=all does that. Otherwise the writes are a fixed selection.
 */
const stride = ({ title }: VersionChange): number =>
  runsAllCases || title === 'one minor up' || title === 'from 3.6 down to 3.5' ? 1 : 9;

test.each(versionChanges)(
  '$title, with a new operator after each write',
  async (walk) => {
    const start = await beginVersionChange(walk);
    await expectAnotherFinishes(start, stride(walk), {
      go: (env, operator) => runVersionChange(env, operator, walk),
      check: (env, when) => expectVersionChanged(env, walk, when),
    });
  },
  300_000,
);
