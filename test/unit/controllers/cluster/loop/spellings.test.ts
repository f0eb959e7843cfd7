// Another spelling of a value is the same value: the loop against fakes.
import { expect, test } from '@jest/globals';
import { configMapKind, podKind } from '../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const spelled = (version: string, period: string, checkInterval: string, electionTimeout: string) => ({
  version,
  etcd: { autoCompaction: { mode: 'Periodic' as const, period }, electionTimeout },
  integrity: { checkAtBoot: true, onCorruption: 'Replace' as const, checkInterval },
});

const statusOf = async (ground: TestEnv) => (await ground.cluster()).status;

test('v3.6.16, 1d and 1.5h change neither Pods nor tickets', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3, ...spelled('3.6.16', '24h', '90m', '1500ms') });
  const objects = async () => [await listAll(ground, podKind), await listAll(ground, configMapKind)];
  const before = await objects();
  await editSpec(ground, spelled('v3.6.16', '1d', '1.5h', '1.5s'));
  const operator = new TestOperator(ground);
  await operator.pass();
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect(await objects()).toEqual(before);
  expect(await statusOf(ground)).toMatchObject({ version: '3.6.16' });
});

test('with the stored zone Local, a change waits for the window in UTC, and the status says so', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  const windows = [{ schedule: '0 2 * * *', duration: '1h', timeZone: 'Local' }];
  await editSpec(ground, {
    resources: { requests: { cpu: '1' } },
    etcd: { logLevel: 'Warn' },
    maintenance: { windows },
  });
  const operator = new TestOperator(ground);
  const upToDate = async () => (await statusOf(ground))?.conditions?.find(({ type }) => type === 'UpToDate');
  const message = expect.stringContaining('timeZone Local counts as UTC');
  await reconcileUntil(ground, operator, async () => (await statusOf(ground))?.plan?.reason === 'WaitingForWindow');
  expect((await statusOf(ground))?.plan?.untilTime).toBe('2026-01-01T02:00:00Z');
  expect(await upToDate()).toMatchObject({ status: 'False', message });
  ground.now = Date.parse('2026-01-01T02:00:00Z');
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect(await upToDate()).toMatchObject({ status: 'True', message });
});

test('half a byte of memory for agents holds nothing back, and the status names the field', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3, backup: { agent: { resources: { limits: { memory: '513m' } } } } });
  const upToDate = (await statusOf(ground))?.conditions?.find(({ type }) => type === 'UpToDate');
  expect(upToDate).toMatchObject({ status: 'True', message: expect.stringContaining('backup.agent.resources') });
});
