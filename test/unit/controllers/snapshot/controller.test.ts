// The running controller of snapshots: it notices a new EtcdSnapshot and the end of an agent, and records Events.
import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { createNamespaceBudgets } from '../../../../src/controllers/runtime/budgets.ts';
import { startSnapshotController } from '../../../../src/controllers/snapshot/controller.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { SnapshotTestEnv, storedAnswer } from '../../../support/loop/snapshots.ts';

test('a snapshot is taken by watching alone', async () => {
  const ground = new SnapshotTestEnv();
  // The controller has the clock of the machine.
  ground.now = Date.now();
  await ground.createSurroundings();
  await ground.createCluster();
  const told = new Map<string, () => void>();
  const heard = (reason: string) => new Promise<void>((resolve) => told.set(reason, resolve));
  const taking = heard('TakingSnapshot');
  const complete = heard('SnapshotComplete');
  const controller = startSnapshotController({
    kube: ground.kube,
    writer: ground.kube,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: { record: (_, { reason }) => told.get(reason)?.(), flush: () => Promise.resolve() },
    log: pino({ level: 'silent' }),
    metrics: createMetrics(),
    agents: agentSource,
  });
  await ground.create();
  await taking;
  while ((await ground.agents()).length === 0) await new Promise((resolve) => setImmediate(resolve));
  await ground.agentsAnswer(storedAnswer);
  await complete;
  await controller.stop();
  expect((await ground.snapshot())?.status?.result).toBe('Succeeded');
  expect([controller.stuck(), controller.denied()]).toEqual([undefined, undefined]);
});
