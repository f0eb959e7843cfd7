// The roles of the operator allow what its code does, and nothing else. The calls come from the operator itself: a long
// life of a cluster, watches, Events, Leases and CRDs, on the fake API server.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { createNamespaceBudgets } from '../../../src/controllers/runtime/budgets.ts';
import { startCertificateController } from '../../../src/controllers/certificates/controller.ts';
import { createIdentityCache } from '../../../src/controllers/certificates/identities.ts';
import { startClusterController } from '../../../src/controllers/cluster/controller.ts';
import { startHistoryController } from '../../../src/controllers/history/controller.ts';
import { startOperationController } from '../../../src/controllers/operation/controller.ts';
import { startScheduleController } from '../../../src/controllers/schedule/controller.ts';
import { startSnapshotController } from '../../../src/controllers/snapshot/controller.ts';
import { startUserController } from '../../../src/controllers/user/controller.ts';
import { etcdClusters, etcdSnapshots } from '../../../src/crd/kinds.ts';
import { createEventRecorder } from '../../../src/kube/events.ts';
import { joinSharding } from '../../../src/kube/sharding/lease.ts';
import { NamespaceLeases } from '../../../src/kube/sharding/namespace-leases.ts';
import { claimKind, podKind, serviceKind, storageClassKind } from '../../../src/kube/objects.ts';
import { OwnedShards } from '../../../src/kube/sharding/owned-shards.ts';
import { InstalledCRDs } from '../../../src/process/installed-crds.ts';
import { createLog } from '../../../src/process/log.ts';
import { createMetrics } from '../../../src/process/metrics.ts';
import { agentSource } from '../../support/builders/agents.ts';
import { UserControllerHarness } from '../../support/loop/bindings.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../support/loop/certificates.ts';
import { FakeClock, flushTasks } from '../../support/fakes/clock.ts';
import { FakeEtcd } from '../../support/fakes/etcd.ts';
import { FakeKube } from '../../support/fakes/kube.ts';
import { historyRecording } from '../../support/loop/history.ts';
import { editSpec, isGone, deleteCluster, createSettled, uidsOf } from '../../support/loop/lifecycle.ts';
import { untilSettled } from '../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../support/loop/loop.ts';
import { addOperatorPod } from '../../support/loop/restored.ts';
import { slowKubelet } from '../../support/loop/slow-kubelet.ts';
import { ScheduleTestEnv, ScheduleControllerHarness } from '../../support/loop/schedules.ts';
import {
  at as snapshotAt,
  runningPodStatus,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  storedAnswer,
} from '../../support/loop/snapshots.ts';
import {
  createOperation,
  withOperations,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../support/loop/operations.ts';
import { exampleSpec, settings } from '../controllers/cluster/desired/example.ts';

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

interface Role {
  readonly kind: string;
  readonly rules?: readonly Rule[];
}

/** `get pods`, and so on. */
function allowedBy(path: string): readonly string[] {
  const roles = parseAllDocuments(readFileSync(path, 'utf8')).map((document): Role => document.toJS());
  const rules = roles.flatMap((role) => role.rules ?? []);
  return rules.flatMap(({ resources, verbs }) => resources.flatMap((of) => verbs.map((verb) => `${verb} ${of}`)));
}

/** The plural of each kind that the operator calls. */
const plurals: Readonly<Record<string, string>> = {
  ValidatingAdmissionPolicy: 'validatingadmissionpolicies',
  StorageClass: 'storageclasses',
  NetworkPolicy: 'networkpolicies',
};

function rightOf(call: string): string {
  const [verb = '', resource = ''] = call.split(' ');
  const [kind = '', subresource] = resource.split('/');
  const plural = plurals[kind] ?? `${kind.toLowerCase()}s`;
  if (verb === 'evict') return `create ${plural}/eviction`;
  if (verb === 'log') return `get ${plural}/log`;
  const name = subresource === undefined ? plural : `${plural}/${subresource}`;
  return `${verb === 'apply' ? 'patch' : verb} ${name}`;
}

/** A cluster that grows, shrinks, changes, loses a member, and is deleted with its data. */
async function life(): Promise<Iterable<string>> {
  const env = new TestEnv();
  const growing = { metadata: { name: 'some' }, provisioner: 'test', allowVolumeExpansion: true };
  await env.others.create(storageClassKind, growing);
  await addOperatorPod(env);
  const retention = { whenDeleted: 'Delete', whenScaled: 'Delete', whenReplaced: 'Delete' } as const;
  await createSettled(env, { size: 3, storage: { storageClassName: 'some', retention } });
  const operator = new TestOperator(env);
  operator.memory.schedules.record(`${at.namespace}/${at.name}`, 'prod/nightly');
  await changeAll(env, operator);
  await loseMember(env, operator);
  await restartAll(env, operator);
  await changeSlowly(env);
  await deleteCluster(env, 'Background');
  await passes(env, operator, () => isGone(env));
  return env.kube.used;
}

async function changeAll(env: TestEnv, operator: TestOperator): Promise<void> {
  const changes = [
    { size: 5 },
    { size: 1 },
    { size: 3 },
    { storage: { size: '16Gi' } },
    { resources: { requests: { cpu: '200m' } } },
    { etcd: { snapshotCount: 20_000 } },
    { version: '3.6.15' },
    { networkPolicy: { enabled: true } },
    { networkPolicy: { clients: [{ podSelector: {} }] } },
    { networkPolicy: null },
  ];
  for (const change of changes) {
    await editSpec(env, change);
    await untilSettled(env, operator);
  }
  const spoilt = { metadata: {}, spec: { publishNotReadyAddresses: false } };
  await env.others.patch(serviceKind, { ...at, name: 'shop-peers' }, spoilt);
  await untilSettled(env, operator);
  await editSpec(env, { deletionProtection: true });
  await operator.pass();
}

/** Its PVC and its Pod, which the operator then looks for by their names. */
async function loseMember(env: TestEnv, operator: TestOperator): Promise<void> {
  const [member] = (await env.others.list(claimKind, {})).items;
  const name = member?.metadata?.name ?? '';
  env.others.remove(claimKind, { ...at, name });
  env.others.remove(podKind, { ...at, name });
  await operator.pass();
}

/** All members get new Pods, and one of them is not Ready meanwhile. */
async function changeSlowly(env: TestEnv): Promise<void> {
  const before = await uidsOf(env, podKind);
  await editSpec(env, { etcd: { snapshotCount: 30_000 } });
  const areNew = async () => !(await uidsOf(env, podKind)).some((uid) => before.includes(uid));
  await passes(env, new TestOperator(env, slowKubelet(env)), areNew);
}

/** By an EtcdOperation, which is deleted later. */
async function restartAll(env: TestEnv, operator: TestOperator): Promise<void> {
  const operations = new OperationControllerHarness(env);
  await createOperation(env, 'now', { ttlAfterFinished: '1m' });
  await passes(env, withOperations(operator, operations), () => hasOperationSucceeded(env, 'now'));
  env.now += 120_000;
  await operations.pass();
  expect(await operationOf(env, 'now')).toBeUndefined();
}

async function passes(env: TestEnv, by: Pick<TestOperator, 'pass'>, isOver: () => Promise<boolean>): Promise<void> {
  for (let i = 0; i < 200 && !(await isOver()); i += 1) {
    await by.pass();
    await env.moves();
  }
  expect(await isOver()).toBe(true);
}

/** A snapshot that is taken, and deleted with its data. */
async function lifeOfSnapshot(): Promise<Iterable<string>> {
  const env = new SnapshotTestEnv();
  const operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await env.createCluster();
  await env.others.patch(etcdClusters, at, { spec: { image: { pullSecrets: [{ name: 'key' }] } } });
  await env.create({ deletionPolicy: 'Delete' });
  for (let i = 0; i < 4; i += 1) {
    await operator.pass();
    await env.setAgentStatus(runningPodStatus);
    await operator.pass();
    await env.agentsAnswer(storedAnswer);
  }
  const found = await env.snapshot();
  await env.others.delete(etcdSnapshots, snapshotAt, found?.metadata?.uid ?? '');
  await operator.pass();
  expect(await env.snapshot()).toBeUndefined();
  return env.kube.used;
}

/** A schedule that creates snapshots, and deletes old ones. */
async function lifeOfSchedule(): Promise<Iterable<string>> {
  const env = new ScheduleTestEnv();
  await env.create({ retention: { last: 1 } });
  await env.advanceUntil(new ScheduleControllerHarness(env), '2026-01-04T12:00:00Z');
  expect(await env.names()).toHaveLength(1);
  return env.kube.used;
}

/** A history that gets a base, and is turned off. */
async function lifeOfHistory(): Promise<Iterable<string>> {
  const { env, histories } = await historyRecording();
  await env.recorderReports({ needsBaseSince: '2026-01-01T00:00:00Z' });
  await histories.pass();
  await env.edit({ backup: { history: null } });
  await histories.pass();
  return env.kube.used;
}

/** An EtcdUser that gets its Secret. */
async function lifeOfUser(): Promise<Iterable<string>> {
  const bindings = new UserControllerHarness();
  await bindings.ready();
  return bindings.env.kube.used;
}

/** Certificates that are issued, and issued again. */
async function lifeOfCertificates(): Promise<Iterable<string>> {
  const env = new TestEnv();
  const users = [{ name: 'app', roles: [], certificate: true }];
  const spec = exampleSpec({
    size: 1,
    tls: tlsSpec('Require', 'Require'),
    auth: { enabled: false, roles: [], users },
  });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  const certificates = new CertificateControllerHarness(env);
  await untilSettled(env, withCertificates(new TestOperator(env), certificates));
  env.now += 61 * 24 * 3_600_000;
  const issuerRef = { name: 'company', kind: 'Issuer', group: 'cert-manager.io' };
  for (const extraNames of [['a.example.com'], ['b.example.com']]) {
    await editSpec(env, {
      auth: { enabled: false, roles: [], users: [] },
      tls: tlsSpec('Require', 'Require', { issuer: { type: 'CertManager', issuerRef }, extraNames }),
    });
    for (let n = 0; n < 3; n += 1) await certificates.pass();
  }
  await createIdentityCache(env.kube, () => 0)(`${at.namespace}/shop-operator-tls`);
  return env.kube.used;
}

/** All that the process does beside the passes. */
async function beside(): Promise<{ readonly clusters: Iterable<string>; readonly home: Iterable<string> }> {
  const kube = new FakeKube();
  const home = new FakeKube();
  const clock = new FakeClock();
  const stopping = new AbortController();
  const events = createEventRecorder({ kube, clock, instance: 'a' });
  const shared = { kube, writer: kube, events, namespaces: [], log: createLog('silent'), metrics: createMetrics() };
  const options = {
    ...shared,
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    budgets: createNamespaceBudgets(),
  };
  const controllers = [
    startClusterController({ ...options, etcd: new FakeEtcd(), settings, agents: agentSource }),
    startOperationController({ ...options, agents: agentSource }),
    startSnapshotController({ ...options, agents: agentSource }),
    startScheduleController(options),
    startHistoryController({ ...options, agents: agentSource }),
    startUserController(options),
    startCertificateController({ ...options, domain: 'cluster.local' }),
  ];
  const shards = new OwnedShards(clock);
  const nothing = () => undefined;
  const leased = new NamespaceLeases({ kube, clock, namespaces: [], shards, installation: 'a/b', onOther: nothing });
  const asked = {
    isAble: () => true,
    isCatchingUp: () => false,
    clustersIn: () => 0,
    handoverState: nothing,
    onLeading: nothing,
    onError: nothing,
  };
  const leader = joinSharding({ kube: home, clock, namespace: 'a', name: 'b', identity: 'c', shards, ...asked });
  const crds = new InstalledCRDs({ kube, clock, say: () => undefined, onObservation: () => undefined });
  const checking = crds.waitUntilCompatible(stopping.signal);
  for (let n = 0; n < 2; n += 1) {
    events.record(
      { ...at, kind: 'EtcdCluster', metadata: { ...at, uid: 'u' } },
      { type: 'Normal', reason: 'A', message: 'b' },
    );
    await leased.holds('a');
    await clock.advance(70_000);
  }
  stopping.abort();
  await flushTasks();
  const stopped = Promise.all([...controllers.map((controller) => controller.stop()), leader.stop(), checking]);
  await clock.advance(60_000);
  await stopped;
  return { clusters: kube.used, home: home.used };
}

const sorted = (rights: Iterable<string>): readonly string[] => [...new Set(rights)].toSorted();

/** An API server can demand this right for owner references. No call names it. */
const forOwners = 'update etcdclusters/finalizers';

/**
 * Agents get the image of the operator's own Pod. An operator for some namespaces has no other right to read this Pod.
 */
const ofOwnPod = 'get pods';

test('each right is used, and each call is allowed', async () => {
  const { clusters, home } = await beside();
  const used = [
    ...(await life()),
    ...(await lifeOfSnapshot()),
    ...(await lifeOfSchedule()),
    ...(await lifeOfHistory()),
    ...(await lifeOfUser()),
    ...(await lifeOfCertificates()),
    ...clusters,
  ].map(rightOf);
  expect(sorted([...used, forOwners])).toEqual(sorted(allowedBy('manifests/rbac/clusterrole.yaml')));
  expect(sorted([...[...home].map(rightOf), ofOwnPod])).toEqual(sorted(allowedBy('manifests/rbac/role.yaml')));
}, 60_000);
