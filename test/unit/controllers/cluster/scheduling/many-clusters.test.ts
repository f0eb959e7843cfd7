// Many clusters at once, with an API server that answers no read: which clusters get a worker.
import { expect, test } from '@jest/globals';
import { startClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import type { EtcdClusterStatus } from '../../../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../src/errors.ts';
import type { Kube } from '../../../../../src/kube/kube.ts';
import { configMapKind } from '../../../../../src/kube/objects.ts';
import { Backpressure } from '../../../../../src/kube/backpressure.ts';
import { loopSpec, settings } from '../desired/example.ts';
import { controllerOptions } from '../../../../support/loop/controller-options.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { FakeClock, flushTasks } from '../../../../support/fakes/clock.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { FakeKube } from '../../../../support/fakes/kube.ts';

type Statuses = Readonly<Record<string, Partial<EtcdClusterStatus>>>;

/** Twenty clusters with each status, named after it. */
async function fleetOf(statuses: Statuses, pressure = new Backpressure(new FakeClock())) {
  const server = new FakeKube();
  const others = server.asOther();
  for (const [kind, status] of Object.entries(statuses)) {
    for (let n = 0; n < 20; n += 1) {
      const at = { namespace: 'prod', name: `${kind}-${String(n)}` };
      const patch = { metadata: {}, status };
      await others.create(etcdClusters, { metadata: at, spec: loopSpec() });
      await others.patch(etcdClusters, at, patch, 'status');
    }
  }
  const released = Promise.withResolvers<never>();
  const begun: string[] = [];
  const kube: Kube = {
    ...others,
    list: () => released.promise,
    get({ kind }, { name }) {
      if (kind === etcdClusters.kind) begun.push(name);
      return released.promise;
    },
    watch: (kind, options) => server.watch(kind, options),
  };
  const controller = startClusterController({
    ...controllerOptions(kube),
    kube: { ...kube, pressure },
    etcd: new FakeEtcd(),
    settings,
    agents: agentSource,
  });
  return {
    others,
    begun,
    async passes(): Promise<readonly number[]> {
      for (let turn = 0; turn < 7; turn += 1) await flushTasks();
      return Object.keys(statuses).map((kind) => begun.filter((name) => name.startsWith(kind)).length);
    },
    async [Symbol.asyncDispose]() {
      released.reject(new KubeError('Unavailable', 'away'));
      await controller.stop();
    },
  };
}

const mixed: Statuses = { new: {}, healthy: { phase: 'Healthy' }, unwell: { phase: 'Degraded' } };

test('after a start, clusters that were unwell wait for no others, and new ones get fewer workers', async () => {
  await using fleet = await fleetOf(mixed);
  expect(await fleet.passes()).toEqual([8, 16, 16]);
});

test('a cluster that never started is no repair', async () => {
  await using fleet = await fleetOf({
    never: { phase: 'ActionNeeded' },
    ran: { phase: 'ActionNeeded', clusterID: '1' },
  });
  expect(await fleet.passes()).toEqual([4, 16]);
});

test('a healthy cluster that loses an object leaves the line of the others', async () => {
  await using fleet = await fleetOf({ healthy: { phase: 'Healthy' } });
  const at = { namespace: 'prod', name: 'ticket' };
  const ours = { [labels.managedBy]: 'etcd-operator', [labels.cluster]: 'healthy-9' };
  const ticket = await fleet.others.create(configMapKind, { metadata: { ...at, labels: ours } });
  const last = Array.from({ length: 20 }, (_, n) => `healthy-${String(n)}`);
  await fleet.passes();
  const name = last.findLast((each) => !fleet.begun.includes(each)) ?? '';
  await fleet.others.patch(configMapKind, at, { metadata: { labels: { [labels.cluster]: name } } });
  await fleet.others.delete(configMapKind, at, ticket.metadata?.uid ?? '');
  expect(await fleet.passes()).toEqual([17]);
  expect(fleet.begun.at(-1)).toBe(name);
});

test('a slow API server gets half of the passes', async () => {
  const pressure = new Backpressure(new FakeClock());
  pressure.recordRead(1_500);
  await using fleet = await fleetOf(mixed, pressure);
  expect(await fleet.passes()).toEqual([4, 8, 8]);
});

test('while the API server asks for a break, only one repair goes on', async () => {
  const pressure = new Backpressure(new FakeClock());
  pressure.recordThrottled(5_000);
  await using fleet = await fleetOf(mixed, pressure);
  expect(await fleet.passes()).toEqual([0, 0, 1]);
});
