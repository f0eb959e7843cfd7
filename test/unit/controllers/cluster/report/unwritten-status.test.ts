// If the operator is not allowed to read or write the status, the log, a metric and /readyz say so. /readyz uses
// denied().
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { createNamespaceBudgets } from '../../../../../src/controllers/runtime/budgets.ts';
import { startClusterController, type ClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../../src/errors.ts';
import type { EventContent } from '../../../../../src/kube/events.ts';
import { createMetrics } from '../../../../../src/process/metrics.ts';
import { exampleSpec, settings } from '../desired/example.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { flushTasks } from '../../../../support/fakes/clock.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { FakeKube, type Verb } from '../../../../support/fakes/kube.ts';

let kube: FakeKube;
let controller: ClusterController;
let metrics: ReturnType<typeof createMetrics>;

/** Promises that wait for a line of the log or a call of the API with these words. */
let waiting: { readonly words: string; readonly heard: () => void }[];

const hear = (line: string): void =>
  waiting.filter(({ words }) => line.includes(words)).forEach(({ heard }) => heard());
const heardOf = (words: string) => new Promise<void>((heard) => waiting.push({ words, heard }));

beforeEach(async () => {
  waiting = [];
  kube = new FakeKube({ afterWrite: ({ verb, kind, subresource }) => hear([verb, kind, subresource].join(' ')) });
  await kube.asOther().create(etcdClusters, { metadata: { namespace: 'prod', name: 'shop' }, spec: exampleSpec() });
  metrics = createMetrics();
});

afterEach(() => controller.stop());

function start(worksIn = () => Promise.resolve(true)): void {
  const log = pino({ level: 'info' }, { write: hear });
  const leads = { worksIn, mayWrite: () => undefined, budgets: createNamespaceBudgets() };
  const options = { kube, writer: kube, etcd: new FakeEtcd(), settings, agents: agentSource, namespaces: [], ...leads };
  const events = {
    record: (_: unknown, { reason, message }: EventContent) => hear(`${reason}: ${message}`),
    flush: () => Promise.resolve(),
  };
  controller = startClusterController({ ...options, events, log, metrics });
}

const inaccessible = async () =>
  /^etcd_operator_inaccessible_clusters (\d)$/m.exec(await metrics.registry.metrics())?.[1];

const needed: readonly [Verb, string][] = [
  ['apply', 'EtcdCluster/status'],
  ['get', 'EtcdCluster'],
];

test.each(needed)('without the permission to %s %s they say so, until it is granted', async (verb, kind) => {
  kube.forbid(verb, kind);
  const logged = heardOf(`cannot ${verb} resource \\"${kind}\\"`);
  start();
  await logged;
  expect(controller.denied()).toMatch(/status.*prod\/shop: /);
  expect(controller.denied()).toContain(`cannot ${verb} resource "${kind}"`);
  expect(await inaccessible()).toBe('1');
  const told = heardOf('apply EtcdCluster status');
  kube.permit();
  await told;
  await new Promise((resolve) => setImmediate(resolve));
  expect(controller.denied()).toBeUndefined();
  expect(await inaccessible()).toBe('0');
});

test('without the permission to watch, the log and /readyz say so, because the status is late', async () => {
  kube.forbid('watch', 'Pod');
  const logged = heardOf('watch broke, trying again');
  start();
  await logged;
  expect(controller.denied()).toContain('cannot watch resource "Pod"');
});

const refusals = [
  new KubeError('Forbidden', 'leases is forbidden: exceeded quota'),
  new KubeError('Invalid', 'ValidatingAdmissionPolicy denied request'),
];

test.each(refusals)(
  'a refused Lease ($code) is in an Event and the metric, and ends the old state',
  async (refusal) => {
    let isRefused = false;
    const observed = heardOf('decided');
    start(() => (isRefused ? Promise.reject(refusal) : Promise.resolve(true)));
    await observed;
    expect(await metrics.registry.metrics()).toContain('name="shop"');
    isRefused = true;
    await heardOf(`LeaseRefused: The status is old`);
    expect(await metrics.registry.metrics()).not.toMatch(/^etcd_operator_cluster_status/m);
    expect([await inaccessible(), controller.denied()]).toEqual(['1', undefined]);
    isRefused = false;
    await heardOf('apply EtcdCluster status');
    await flushTasks();
    expect(await inaccessible()).toBe('0');
  },
);

test('a deleted cluster waits for no Lease', async () => {
  const told = heardOf('LeaseRefused');
  const at = { namespace: 'prod', name: 'shop' };
  let asked = 0;
  start(() => {
    hear(`try ${String((asked += 1))}`);
    return Promise.reject(refusals[0]);
  });
  await told;
  kube.asOther().remove(etcdClusters, at);
  await heardOf(`try ${String(asked + 1)}`);
  await flushTasks();
  expect(await inaccessible()).toBe('0');
});
