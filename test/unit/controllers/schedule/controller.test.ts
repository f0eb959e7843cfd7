// The running controller of schedules: a new schedule, and the end of its snapshot, each start a pass.
import { afterEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { createNamespaceBudgets } from '../../../../src/controllers/runtime/budgets.ts';
import { startScheduleController } from '../../../../src/controllers/schedule/controller.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { failedStatus, ScheduleTestEnv } from '../../../support/loop/schedules.ts';

let controller: ReturnType<typeof startScheduleController> | undefined;
afterEach(() => controller?.stop());

test('a schedule takes its first snapshot at once, and hears how it ended', async () => {
  const env = new ScheduleTestEnv();
  await env.create({ immediate: true });
  let heard = (): void => undefined;
  const hears = () => new Promise<void>((resolve) => (heard = resolve));
  const log = pino({ level: 'info' }, { write: (line: string) => line.includes('decided') && heard() });
  const first = hears();
  controller = startScheduleController({
    kube: env.kube,
    writer: env.kube,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: { record: () => undefined, flush: () => Promise.resolve() },
    log,
    metrics: createMetrics(),
  });
  await first;
  expect(await env.names()).toHaveLength(1);
  const second = hears();
  await env.finishSnapshots(failedStatus);
  await second;
  const ready = (await env.schedule()).status?.conditions?.find(({ type }) => type === 'Ready');
  expect(ready).toMatchObject({ status: 'False', reason: 'SnapshotFailed' });
  expect([controller.stuck(), controller.denied()]).toEqual([undefined, undefined]);
});
