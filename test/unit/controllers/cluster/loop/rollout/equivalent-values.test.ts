// Another spelling of a value is the same value: the loop against fakes.
import { expect, test } from '@jest/globals';
import { configMapKind, podKind } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const spelled = (version: string, period: string, checkInterval: string, electionTimeout: string) => ({
  version,
  etcd: { autoCompaction: { mode: 'Periodic' as const, period }, electionTimeout },
  integrity: { checkAtBoot: true, onCorruption: 'Replace' as const, checkInterval },
});

const statusOf = async (env: TestEnv) => (await env.cluster()).status;

test('v3.6.16, 1d and 1.5h change neither Pods nor tickets', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3, ...spelled('3.6.16', '24h', '90m', '1500ms') });
  const objects = async () => [await listAll(env, podKind), await listAll(env, configMapKind)];
  const before = await objects();
  await editSpec(env, spelled('v3.6.16', '1d', '1.5h', '1.5s'));
  const operator = new TestOperator(env);
  await operator.pass();
  await reconcileUntil(env, operator, () => isSettled(env));
  expect(await objects()).toEqual(before);
  expect(await statusOf(env)).toMatchObject({ version: '3.6.16' });
});

test('with the stored zone Local, a change waits for the window in UTC, and the status says so', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const windows = [{ schedule: '0 2 * * *', duration: '1h', timeZone: 'Local' }];
  await editSpec(env, {
    resources: { requests: { cpu: '1' } },
    etcd: { logLevel: 'Warn' },
    maintenance: { windows },
  });
  const operator = new TestOperator(env);
  const upToDate = async () => (await statusOf(env))?.conditions?.find(({ type }) => type === 'UpToDate');
  const message = expect.stringContaining('timeZone Local counts as UTC');
  await reconcileUntil(env, operator, async () => (await statusOf(env))?.plan?.reason === 'WaitingForWindow');
  expect((await statusOf(env))?.plan?.untilTime).toBe('2026-01-01T02:00:00Z');
  expect(await upToDate()).toMatchObject({ status: 'False', message });
  env.now = Date.parse('2026-01-01T02:00:00Z');
  await reconcileUntil(env, operator, () => isSettled(env));
  expect(await upToDate()).toMatchObject({ status: 'True', message });
});

test('half a byte of memory for agents holds nothing back, and the status names the field', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3, backup: { agent: { resources: { limits: { memory: '513m' } } } } });
  const upToDate = (await statusOf(env))?.conditions?.find(({ type }) => type === 'UpToDate');
  expect(upToDate).toMatchObject({ status: 'True', message: expect.stringContaining('backup.agent.resources') });
});
