// The running controller of operations: it notices a new operation, records an Event, and reports a missing permission.
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { createNamespaceBudgets } from '../../../../src/controllers/runtime/budgets.ts';
import { startOperationController } from '../../../../src/controllers/operation/controller.ts';
import type { ControllerOptions } from '../../../../src/controllers/runtime/options.ts';
import { etcdOperations } from '../../../../src/crd/kinds.ts';
import type { EventContent } from '../../../../src/kube/events.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { FakeKube } from '../../../support/fakes/kube.ts';
import { restartSpec } from '../../../support/loop/operations.ts';

const at = { namespace: 'prod', name: 'now' };

let kube: FakeKube;
let controller: ReturnType<typeof startOperationController>;
let metrics: ReturnType<typeof createMetrics>;
let told: EventContent[];

/** Resolves with the next line of the log that has these words. */
let hears: { readonly words: string; readonly heard: () => void }[];
const heardOf = (words: string) => new Promise<void>((heard) => hears.push({ words, heard }));

function start(
  namespaces: readonly string[] = [],
  worksIn: ControllerOptions['worksIn'] = () => Promise.resolve(true),
): void {
  const log = pino(
    { level: 'info' },
    { write: (line: string) => hears.forEach(({ words, heard }) => line.includes(words) && heard()) },
  );
  controller = startOperationController({
    kube,
    agents: agentSource,
    writer: kube,
    namespaces,
    budgets: createNamespaceBudgets(),
    worksIn,
    mayWrite: () => undefined,
    events: { record: (_, event) => told.push(event), flush: () => Promise.resolve() },
    log,
    metrics,
  });
}

beforeEach(() => {
  kube = new FakeKube();
  metrics = createMetrics();
  told = [];
  hears = [];
});
afterEach(() => controller.stop());

const ask = (namespace: string) =>
  kube.asOther().create(etcdOperations, { metadata: { ...at, namespace }, spec: restartSpec() });

test('a new operation gets a status and an Event, and its pass is counted', async () => {
  start();
  const heard = heardOf('ClusterNotFound');
  await ask('prod');
  await heard;
  expect((await kube.get(etcdOperations, at)).status?.conditions?.[2]).toMatchObject({
    type: 'Stalled',
    status: 'True',
  });
  expect(told).toMatchObject([{ type: 'Warning', reason: 'ClusterNotFound' }]);
  await controller.stop();
  expect(await metrics.registry.metrics()).toContain(
    'reconcile_duration_seconds_count{controller="operation",result="ok"} 1',
  );
  expect([controller.stuck(), controller.denied()]).toEqual([undefined, undefined]);
});

test('the controller ignores operations in other namespaces', async () => {
  await Promise.all([ask('prod'), ask('other')]);
  start(['other']);
  await heardOf('other/now');
  await controller.stop();
  expect((await kube.get(etcdOperations, at)).status).toBeUndefined();
});

test('the controller changes nothing in a namespace in which another operator works', async () => {
  await Promise.all([ask('prod'), ask('other')]);
  start([], (namespace) => Promise.resolve(namespace === 'prod'));
  await heardOf('prod/now');
  await controller.stop();
  expect((await kube.get(etcdOperations, { ...at, namespace: 'other' })).status).toBeUndefined();
});

test('`denied` reports the missing permission to watch', async () => {
  kube.forbid('watch', 'EtcdOperation');
  start();
  await heardOf('watch broke');
  expect(controller.denied()).toContain('cannot watch resource "EtcdOperation"');
});
