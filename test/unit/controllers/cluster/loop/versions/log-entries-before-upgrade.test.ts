// The log entries before an upgrade to 3.7 can take minutes, so the status shows how far they are.
import { expect, test } from '@jest/globals';
import type { ProgressStatus } from '../../../../../../src/crd/schema/progress.ts';
import { createSettled, editSpec, isSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { loopSpec } from '../../desired/example.ts';

test('the status counts the entries, and estimates the time left', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3, version: '3.6.16', etcd: { ...loopSpec().etcd, snapshotCount: 100_000 } });
  await editSpec(env, { version: '3.7.3' });
  const shown: ProgressStatus[] = [];
  await reconcileUntil(env, new TestOperator(env), async () => {
    const { reason, progress } = { ...(await env.cluster()).status?.plan };
    if (reason === 'WritingEntries' && progress !== undefined) shown.push(progress);
    return isSettled(env);
  });
  const estimated = shown.filter(({ secondsLeft }) => secondsLeft !== undefined);
  expect(new Set(shown.map(({ total }) => total))).toEqual(new Set([100_000]));
  expect(estimated.at(-1)?.done).toBeGreaterThan(estimated[0]?.done ?? Infinity);
  expect(estimated.at(-1)?.secondsLeft).toBeLessThan(estimated[0]?.secondsLeft ?? 0);
});
