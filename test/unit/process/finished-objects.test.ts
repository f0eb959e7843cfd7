// Finished EtcdOperations and EtcdSnapshots cost no request while they rest: the running controllers against fakes,
// with timers that the test moves.
import { mock } from 'node:test';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { startCertificateController } from '../../../src/controllers/certificates/controller.ts';
import { startClusterController } from '../../../src/controllers/cluster/controller.ts';
import { startHistoryController } from '../../../src/controllers/history/controller.ts';
import type { Controller } from '../../../src/controllers/runtime/loop.ts';
import { startOperationController } from '../../../src/controllers/operation/controller.ts';
import type { ControllerOptions } from '../../../src/controllers/runtime/options.ts';
import { startScheduleController } from '../../../src/controllers/schedule/controller.ts';
import { startSnapshotController } from '../../../src/controllers/snapshot/controller.ts';
import type { EtcdOperationSpec } from '../../../src/crd/schema/etcdoperation.ts';
import { etcdClusters, etcdOperations, etcdSnapshots, etcdSnapshotSchedules } from '../../../src/crd/kinds.ts';
import { annotations, labels, snapshotFinalizer } from '../../../src/crd/labels.ts';
import { operationLabels } from '../../../src/crd/helpers/operation-cluster.ts';
import { originAnnotationToWrite } from '../../../src/crd/helpers/origin.ts';
import { KubeError } from '../../../src/errors.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { controllerOptions } from '../../support/loop/controller-options.ts';
import { agentSource } from '../../support/builders/agents.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../support/loop/certificates.ts';
import { flushTasks } from '../../support/fakes/clock.ts';
import { historyRecording } from '../../support/loop/history.ts';
import { createCluster } from '../../support/loop/lifecycle.ts';
import { untilSettled } from '../../support/loop/loop-end.ts';
import { at, TestEnv, interceptedKube, TestOperator } from '../../support/loop/loop.ts';
import { restartSpec } from '../../support/loop/operations.ts';
import { succeededStatus, ScheduleTestEnv } from '../../support/loop/schedules.ts';
import { destination, SnapshotTestEnv, snapshotSpec, createDestinationClaim } from '../../support/loop/snapshots.ts';
import { settings } from '../controllers/cluster/desired/example.ts';

type AnyGround = Pick<TestEnv, 'kube' | 'others' | 'now'>;

let controllers: Controller[];
/** The reads of EtcdOperations and EtcdSnapshots, such as `list EtcdSnapshot`. */
let reads: string[];
/** All other reads. */
let otherReads: string[];

beforeEach(() => void ([controllers, reads, otherReads] = [[], [], []]));
afterEach(async () => {
  await Promise.all(controllers.map((controller) => controller.stop()));
  mock.reset();
});

async function start(env: AnyGround, ...starts: readonly ((options: ControllerOptions) => Controller)[]) {
  mock.timers.enable({ now: env.now, apis: ['setTimeout', 'Date'] });
  mock.method(performance, 'now', () => env.now);
  const count = (verb: string, { kind }: Kind<KubeObject>) =>
    ([etcdOperations.kind, etcdSnapshots.kind].includes(kind) ? reads : otherReads).push(`${verb} ${kind}`);
  const kube: Kube = {
    ...interceptedKube(
      () => env.kube,
      (_, go) => go(),
    ),
    get: (kind, name) => env.kube.get(kind, name).finally(() => count('get', kind)),
    list: (kind, scope) => env.kube.list(kind, scope).finally(() => count('list', kind)),
  };
  const options = controllerOptions(kube);
  controllers = starts.map((each) => each(options));
  await wait(env, 60);
}

/** Resolves to the reads of EtcdOperations and EtcdSnapshots in this time. */
async function wait(env: AnyGround, seconds: number, meanwhile?: () => Promise<unknown>): Promise<string[]> {
  const before = reads.length;
  await meanwhile?.();
  await flushTasks();
  const stepMs = seconds > 60 ? 5_000 : 1_000;
  for (let left = seconds * 1000; left > 0; left -= stepMs) {
    env.kube.bookmark();
    env.now += stepMs;
    mock.timers.tick(stepMs);
    await flushTasks();
  }
  return reads.slice(before);
}

/** Each watch begins again, and reports all objects as added. */
const expire = ({ kube }: AnyGround) => Promise.resolve(kube.endWatches(new KubeError('Expired', 'too old')));

const many = 40;

async function finish<T extends KubeObject>({ others }: AnyGround, kind: Kind<T>, object: T, status: object) {
  const created = await others.create(kind, object);
  const name = { ...at, name: created.metadata?.name ?? '' };
  const reported = { metadata: {}, status: { observedGeneration: 1, result: 'Succeeded', ...status } };
  await others.patch(kind, name, reported, 'status');
  const note = originAnnotationToWrite(created, Object(status).location) ?? '';
  await others.patch(kind, name, { metadata: { annotations: { [annotations.origin]: note } } });
}

async function finishedOperations(env: AnyGround, changes: Partial<EtcdOperationSpec> = {}): Promise<void> {
  for (let n = 0; n < many; n += 1) {
    const spec = restartSpec(changes);
    const operation = {
      metadata: { ...at, name: `done-${String(n)}`, labels: operationLabels(spec.clusterName) },
      spec,
    };
    await finish(env, etcdOperations, operation, { completionTime: rfc3339(env.now) });
  }
}

async function finishedSnapshots(env: AnyGround, its: Record<string, string> = {}): Promise<void> {
  for (let n = 0; n < many; n += 1) {
    const name = `done-${String(n)}`;
    const time = rfc3339(env.now - 1000 * (n + 1));
    const metadata = { ...at, name, labels: its, finalizers: [snapshotFinalizer] };
    const status = {
      ...succeededStatus,
      startTime: time,
      completionTime: time,
      location: { destination, manifest: name },
    };
    await finish(env, etcdSnapshots, { metadata, spec: snapshotSpec({ deletionPolicy: 'Delete' }) }, status);
  }
}

describe('the controller of operations', () => {
  const operations = (options: ControllerOptions) => startOperationController({ ...options, agents: agentSource });

  test('reads none at its start, while they rest, and when its watch begins again', async () => {
    const env = new TestEnv();
    await finishedOperations(env);
    await start(env, operations);
    await wait(env, 7_200, () => expire(env));
    expect(reads).toEqual([]);
  });

  test('reads one with a time to live only to delete it', async () => {
    const env = new TestEnv();
    await finishedOperations(env, { ttlAfterFinished: '3h' });
    await start(env, operations);
    await wait(env, 3 * 3_600 - 90);
    expect(reads).toEqual([]);
    expect(await wait(env, 60)).toHaveLength(many);
    expect((await env.others.list(etcdOperations, {})).items).toEqual([]);
  });
});

test('finished snapshots are not read, also not at the start', async () => {
  const env = new SnapshotTestEnv();
  await env.createCluster();
  await finishedSnapshots(env);
  await start(env, (options) => startSnapshotController({ ...options, agents: agentSource }));
  await wait(env, 600, () => expire(env));
  expect(reads).toEqual([]);
});

describe('a cluster with TLS', () => {
  async function running() {
    const env = new TestEnv();
    await createCluster(env, { size: 3, tls: tlsSpec('Require', 'Require') });
    const both = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
    await untilSettled(env, both);
    await finishedOperations(env);
    await start(
      env,
      (options) => startClusterController({ ...options, etcd: env.etcd, settings, agents: agentSource }),
      (options) => startCertificateController({ ...options, domain: 'cluster.local' }),
      (options) => startOperationController({ ...options, agents: agentSource }),
    );
    const touch = () => env.others.patch(etcdClusters, at, { metadata: { annotations: { touched: 'yes' } } });
    await wait(env, 600);
    return { env, touch };
  }

  test('lists no operations while it rests or changes, and once for each controller after a gap', async () => {
    const { env, touch } = await running();
    expect(reads.length).toBeLessThanOrEqual(6);
    expect(await wait(env, 900, touch)).toEqual([]);
    expect((await wait(env, 900, () => expire(env))).length).toBeLessThanOrEqual(6);
  });

  test.each([
    ['that its watch reports', () => Promise.resolve()],
    ['that is created in a gap of its watch', expire],
  ])('carries out an operation %s', async (_, before) => {
    const { env } = await running();
    const name = { ...at, name: 'new' };
    const spec = restartSpec({ type: 'CheckIntegrity' });
    await wait(env, 30, () => before(env).then(() => env.others.create(etcdOperations, { metadata: name, spec })));
    expect((await env.others.get(etcdOperations, name)).status).toMatchObject({ result: 'Succeeded' });
  });
});

describe('a schedule', () => {
  async function running() {
    const env = new ScheduleTestEnv();
    // The PVC is older than its snapshots.
    env.now -= 86_400_000;
    await createDestinationClaim(env);
    env.now += 86_400_000;
    await env.create({ schedule: '0 13 * * *', retention: { last: 2 * many } });
    await finishedSnapshots(env, { [labels.schedule]: 'nightly' });
    await start(env, startScheduleController);
    return env;
  }

  test('reads only its PVC until its next run, twice a minute, and that run is on time', async () => {
    const env = await running();
    expect(reads.length).toBeLessThanOrEqual(4);
    otherReads = [];
    expect([await wait(env, 3_535), [...new Set(otherReads)]]).toEqual([[], ['get PersistentVolumeClaim']]);
    expect(otherReads.length).toBeLessThanOrEqual(3_535 / 30);
    await wait(env, 5);
    expect(await env.names()).toContain('nightly-20260101-1300');
  });

  test('lists once after a gap in a watch', async () => {
    const env = await running();
    expect((await wait(env, 600, () => expire(env))).length).toBeLessThanOrEqual(3);
  });

  test('reports a snapshot that somebody else takes, and a cluster that is deleted', async () => {
    const env = await running();
    await env.others.create(etcdSnapshots, { metadata: { ...at, name: 'by-hand' }, spec: snapshotSpec() });
    await wait(env, 1, () => env.finishSnapshots());
    expect((await env.schedule()).status?.lastSnapshot).toBe('by-hand');
    await wait(env, 1, async () => env.others.remove(etcdClusters, at));
    expect((await env.schedule()).status?.conditions?.[0]?.reason).toBe('ClusterNotFound');
  });

  test('reports a snapshot that is deleted in a gap of its watch', async () => {
    const env = await running();
    await expire(env);
    await wait(env, 60, async () => env.others.remove(etcdSnapshots, { ...at, name: 'done-0' }));
    expect((await env.others.get(etcdSnapshotSchedules, { ...at, name: 'nightly' })).status?.lastSnapshot).toBe(
      'done-1',
    );
  });
});

describe('a history', () => {
  async function running() {
    const { env } = await historyRecording();
    await finishedSnapshots(env);
    await start(env, (options) => startHistoryController({ ...options, agents: agentSource }));
    return env;
  }

  const ofVolume = ['get PersistentVolumeClaim', 'list Pod'];

  test('lists no snapshots while it records, and reads little besides the log', async () => {
    const env = await running();
    otherReads = [];
    expect(await wait(env, 600)).toEqual([]);
    expect(new Set(otherReads)).toEqual(new Set(['get ConfigMap', ...ofVolume]));
  });

  test('takes one base when the recorder needs one', async () => {
    const env = await running();
    await wait(env, 60, () => env.recorderReports({ needsBaseSince: rfc3339(env.now) }));
    expect(await env.bases()).toHaveLength(1);
  });
});
