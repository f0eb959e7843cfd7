// The running controller of snapshots: it notices a new EtcdSnapshot and the end of an agent, and records Events.
import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { createNamespaceBudgets } from '../../../../src/controllers/runtime/budgets.ts';
import { startSnapshotController } from '../../../../src/controllers/snapshot/controller.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { SnapshotTestEnv, storedAnswer } from '../../../support/loop/snapshots.ts';

test('a snapshot is taken by watching alone', async () => {
  const env = new SnapshotTestEnv();
  // The controller has the clock of the machine.
  env.now = Date.now();
  await env.createSurroundings();
  await env.createCluster();
  const told = new Map<string, () => void>();
  const heard = (reason: string) => new Promise<void>((resolve) => told.set(reason, resolve));
  const taking = heard('TakingSnapshot');
  const complete = heard('SnapshotComplete');
  const controller = startSnapshotController({
    kube: env.kube,
    writer: env.kube,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: { record: (_, { reason }) => told.get(reason)?.(), flush: () => Promise.resolve() },
    log: pino({ level: 'silent' }),
    metrics: createMetrics(),
    agents: agentSource,
  });
  await env.create();
  await taking;
  while ((await env.agents()).length === 0) await new Promise((resolve) => setImmediate(resolve));
  await env.agentsAnswer(storedAnswer);
  await complete;
  await controller.stop();
  expect((await env.snapshot())?.status?.result).toBe('Succeeded');
  expect([controller.stuck(), controller.denied()]).toEqual([undefined, undefined]);
});
