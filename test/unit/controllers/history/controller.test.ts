// The running controller of histories: which changes start a pass.
import { afterEach, expect, test } from '@jest/globals';
import { createNamespaceBudgets } from '../../../../src/controllers/runtime/budgets.ts';
import { startHistoryController } from '../../../../src/controllers/history/controller.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { createLog } from '../../../../src/process/log.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { history, historyRecording, historyJustEnabled, type HistoryTestEnv } from '../../../support/loop/history.ts';
import { loopSpec } from '../cluster/desired/example.ts';

let controller: ReturnType<typeof startHistoryController> | undefined;
afterEach(() => controller?.stop());

function start({ kube }: HistoryTestEnv) {
  const metrics = createMetrics();
  const asked = new Set<string>();
  const waiting = new Map<string, () => void>();
  controller = startHistoryController({
    kube,
    writer: kube,
    agents: agentSource,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: (namespace) => Promise.resolve(asked.add(namespace).has(namespace)),
    mayWrite: () => undefined,
    events: { record: (_, { reason }) => waiting.get(reason)?.(), flush: () => Promise.resolve() },
    log: createLog('silent'),
    metrics,
  });
  const event = (reason: string) => new Promise<void>((resolve) => void waiting.set(reason, resolve));
  return { event, asked, metrics: () => metrics.registry.metrics() };
}

test('a cluster without the field gets no pass, and one with it has metrics until the field goes', async () => {
  const { env } = await historyJustEnabled();
  await env.others.create(etcdClusters, { metadata: { namespace: 'a', name: 'plain' }, spec: loopSpec() });
  const { event, asked, metrics } = start(env);
  await event('AgentNotStarted');
  const series = 'etcd_operator_cluster_history_interval_seconds{namespace="prod",name="shop"} 2';
  expect(await metrics()).toContain(series);
  await Promise.all([event('HistoryStopped'), env.edit({ backup: { history: null } })]);
  expect(await metrics()).not.toContain(series);
  await Promise.all([event('AgentNotStarted'), env.edit({ backup: { history } })]);
  expect([...asked]).toEqual(['prod']);
});

test('the recorder also goes if the field was removed while no operator ran', async () => {
  const { env } = await historyRecording();
  await env.edit({ backup: { history: null } });
  await start(env).event('HistoryStopped');
  expect(await env.recorder()).toBeUndefined();
});
