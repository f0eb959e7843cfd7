// An observation that waits for members which end is given up. Without a quorum, each of its calls would wait for its
// deadline.
import { expect, test } from '@jest/globals';
import { createNamespaceBudgets } from '../../../../../src/controllers/runtime/budgets.ts';
import { onPodTermination } from '../../../../../src/controllers/cluster/watch-filters.ts';
import { startClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import type { Etcd, MemberListEntry } from '../../../../../src/etcd/etcd.ts';
import { createEventRecorder } from '../../../../../src/kube/events.ts';
import { monotonicClock } from '../../../../../src/kube/clock.ts';
import { podKind } from '../../../../../src/kube/objects.ts';
import { createLog } from '../../../../../src/process/log.ts';
import { createMetrics } from '../../../../../src/process/metrics.ts';
import { settings } from '../desired/example.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { labels } from '../../../../../src/crd/labels.ts';
import { untilSettled } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, interceptedKube, TestOperator } from '../../../../support/loop/loop.ts';

test('when all Pods are deleted, the operator stops waiting for answers, and reports it', async () => {
  const env = new TestEnv();
  await env.create(3);
  await untilSettled(env, new TestOperator(env));
  const addresses = ((await env.cluster()).status?.members ?? []).map((m) => env.kubelet.addressOf(m.name));
  env.now = Date.now();
  const { kube, etcd } = env;
  const asked = Promise.withResolvers<void>();
  const reported = Promise.withResolvers<void>();
  const forgotten = new Set<string>();
  etcd.members = () => {
    asked.resolve();
    return new Promise<readonly MemberListEntry[]>(() => undefined);
  };
  etcd.forget = (host) => void forgotten.add(host);
  const writer = interceptedKube(
    () => kube,
    async (_, write) => {
      const written = await write();
      reported.resolve();
      return written;
    },
  );
  const controller = startClusterController({
    kube,
    writer,
    etcd,
    settings,
    agents: agentSource,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: createEventRecorder({ kube, clock: monotonicClock, instance: 'a' }),
    log: createLog('silent'),
    metrics: createMetrics(),
  });
  await asked.promise;
  await env.deletePods();
  await reported.promise;
  expect((await env.cluster()).status?.plan?.reason).toBe('WaitingForDeletedPods');
  expect([...forgotten].sort()).toEqual(addresses.sort());
  await controller.stop();
});

test('while a Pod is missing, the operator does not wait for members that start', async () => {
  const env = new TestEnv();
  await env.create(3);
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  const deadlines: (number | undefined)[] = [];
  const status = env.etcd.status.bind(env.etcd);
  const etcd: Pick<Etcd, 'status'> = {
    status(to, milliseconds) {
      deadlines.push(milliseconds);
      return status(to);
    },
  };
  Object.assign(env.etcd, etcd);
  const asked = async () => {
    deadlines.length = 0;
    await operator.pass();
    return deadlines;
  };
  const [started, missing] = (await env.others.list(podKind, {})).items;
  const startedAt = new Date(env.now).toISOString();
  const containerStatuses = [{ ...started?.status?.containerStatuses?.[0], state: { running: { startedAt } } }];
  const justStarted = { metadata: {}, status: { containerStatuses } };
  await env.others.patch(podKind, { ...at, ...started?.metadata }, justStarted, 'status');
  expect(await asked()).toEqual([undefined, undefined, undefined]);
  env.others.remove(podKind, { ...at, ...missing?.metadata });
  expect((await asked()).slice(0, 2)).toEqual([100, undefined]);
  env.now += 10_000;
  expect((await asked()).slice(0, 2)).toEqual([undefined, undefined]);
});

test('the end of a member rings once, and its deletion once more', () => {
  const rung: (string | undefined)[] = [];
  const notifier = onPodTermination((_, address) => rung.push(address));
  const pod = { metadata: { name: 'a', uid: 'u', labels: { [labels.member]: 'a' } } };
  const status = { phase: 'Running', podIP: '10.0.0.1' };
  const ending = { metadata: { ...pod.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } };
  notifier({ ...pod, status }, 'MODIFIED');
  expect(rung).toEqual([]);
  notifier({ ...ending, status }, 'MODIFIED');
  notifier({ ...ending, status }, 'MODIFIED');
  expect(rung).toEqual(['10.0.0.1']);
  notifier({ ...ending, status: { ...status, phase: 'Succeeded' } }, 'DELETED');
  expect(rung).toEqual(['10.0.0.1', undefined]);
  notifier({ metadata: { ...ending.metadata, labels: {} }, status }, 'DELETED');
  expect(rung).toHaveLength(2);
});
