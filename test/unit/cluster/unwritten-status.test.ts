// If the operator is not allowed to read or write the status, the log, a metric and /readyz say so. /readyz uses denied().
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { startClusters, type ClusterController } from '../../../src/controllers/cluster/controller.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { KubeError } from '../../../src/errors.ts';
import { createMetrics } from '../../../src/process/metrics.ts';
import { exampleSpec, settings } from '../desired/example.ts';
import { agents } from '../../support/agents.ts';
import { FakeEtcd } from '../../support/fake-etcd.ts';
import { FakeKube, type Verb } from '../../support/fake-kube.ts';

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
  const leads = { worksIn, mayWrite: () => undefined };
  const options = { kube, writer: kube, etcd: new FakeEtcd(), settings, agents, namespaces: [], ...leads };
  const events = { record: () => undefined, flush: () => Promise.resolve() };
  controller = startClusters({ ...options, events, log, metrics });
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

test('if Kubernetes refuses the Lease of a namespace, they say that nothing is repaired there', async () => {
  const logged = heardOf('exceeded quota');
  start(() => Promise.reject(new KubeError('Forbidden', 'leases is forbidden: exceeded quota')));
  await logged;
  expect(controller.denied()).toContain('prod/shop: leases is forbidden: exceeded quota');
  expect(await inaccessible()).toBe('1');
});
