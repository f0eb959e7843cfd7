// The roles of the operator allow what its code does, and nothing else. The calls come from the operator itself: a long life of a cluster,
// watches, Events, Leases and CRDs, on the fake API server.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { budgetsWithin } from '../../../src/controllers/runtime/budgets.ts';
import { startCertificates } from '../../../src/controllers/certificates/controller.ts';
import { identitiesFrom } from '../../../src/controllers/certificates/identities.ts';
import { startClusters } from '../../../src/controllers/cluster/controller.ts';
import { startHistories } from '../../../src/controllers/history/controller.ts';
import { startOperations } from '../../../src/controllers/operation/controller.ts';
import { startSchedules } from '../../../src/controllers/schedule/controller.ts';
import { startSnapshots } from '../../../src/controllers/snapshot/controller.ts';
import { startUsers } from '../../../src/controllers/user/controller.ts';
import { etcdClusters, etcdSnapshots } from '../../../src/crd/kinds.ts';
import { createEventRecorder } from '../../../src/kube/events.ts';
import { takePart } from '../../../src/kube/sharding/lease.ts';
import { NamespaceLeases } from '../../../src/kube/sharding/namespace-leases.ts';
import { claims, pods, services, storageClasses } from '../../../src/kube/objects.ts';
import { OwnShares } from '../../../src/kube/sharding/own-shares.ts';
import { InstalledCRDs } from '../../../src/process/installed-crds.ts';
import { createLog } from '../../../src/process/log.ts';
import { createMetrics } from '../../../src/process/metrics.ts';
import { agents } from '../../support/builders/agents.ts';
import { Bindings } from '../../support/loop/bindings.ts';
import { Certificates, tlsSpec, withCertificates } from '../../support/loop/certificates.ts';
import { FakeClock, settle } from '../../support/fakes/clock.ts';
import { FakeEtcd } from '../../support/fakes/etcd.ts';
import { FakeKube } from '../../support/fakes/kube.ts';
import { recording } from '../../support/loop/history.ts';
import { edit, isGone, remove, settled, uidsOf } from '../../support/loop/lifecycle.ts';
import { untilSettled } from '../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../support/loop/loop.ts';
import { addOperator } from '../../support/loop/restored.ts';
import { slowKubelet } from '../../support/loop/slow-kubelet.ts';
import { ScheduleGround, Schedules } from '../../support/loop/schedules.ts';
import { at as snapshotAt, running, SnapshotGround, Snapshots, stored } from '../../support/loop/snapshots.ts';
import { ask, both, isDone, operationOf, Operations } from '../../support/loop/operations.ts';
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
  const ground = new Ground();
  const growing = { metadata: { name: 'some' }, provisioner: 'test', allowVolumeExpansion: true };
  await ground.others.create(storageClasses, growing);
  await addOperator(ground);
  const retention = { whenDeleted: 'Delete', whenScaled: 'Delete', whenReplaced: 'Delete' } as const;
  await settled(ground, { size: 3, storage: { storageClassName: 'some', retention } });
  const operator = new Operator(ground);
  operator.memory.schedules.note(`${at.namespace}/${at.name}`, 'prod/nightly');
  await changeAll(ground, operator);
  await loseMember(ground, operator);
  await restartAll(ground, operator);
  await changeSlowly(ground);
  await remove(ground, 'Background');
  await passes(ground, operator, () => isGone(ground));
  return ground.kube.used;
}

async function changeAll(ground: Ground, operator: Operator): Promise<void> {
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
    await edit(ground, change);
    await untilSettled(ground, operator);
  }
  const spoilt = { metadata: {}, spec: { publishNotReadyAddresses: false } };
  await ground.others.patch(services, { ...at, name: 'shop-peers' }, spoilt);
  await untilSettled(ground, operator);
  await edit(ground, { deletionProtection: true });
  await operator.pass();
}

/** Its PVC and its Pod, which the operator then looks for by their names. */
async function loseMember(ground: Ground, operator: Operator): Promise<void> {
  const [member] = (await ground.others.list(claims, {})).items;
  const name = member?.metadata?.name ?? '';
  ground.others.remove(claims, { ...at, name });
  ground.others.remove(pods, { ...at, name });
  await operator.pass();
}

/** All members get new Pods, and one of them is not Ready meanwhile. */
async function changeSlowly(ground: Ground): Promise<void> {
  const before = await uidsOf(ground, pods);
  await edit(ground, { etcd: { snapshotCount: 30_000 } });
  const areNew = async () => !(await uidsOf(ground, pods)).some((uid) => before.includes(uid));
  await passes(ground, new Operator(ground, slowKubelet(ground)), areNew);
}

/** By an EtcdOperation, which is deleted later. */
async function restartAll(ground: Ground, operator: Operator): Promise<void> {
  const operations = new Operations(ground);
  await ask(ground, 'now', { ttlAfterFinished: '1m' });
  await passes(ground, both(operator, operations), () => isDone(ground, 'now'));
  ground.now += 120_000;
  await operations.pass();
  expect(await operationOf(ground, 'now')).toBeUndefined();
}

async function passes(ground: Ground, by: Pick<Operator, 'pass'>, isOver: () => Promise<boolean>): Promise<void> {
  for (let i = 0; i < 200 && !(await isOver()); i += 1) {
    await by.pass();
    await ground.moves();
  }
  expect(await isOver()).toBe(true);
}

/** A snapshot that is taken, and deleted with its data. */
async function lifeOfSnapshot(): Promise<Iterable<string>> {
  const ground = new SnapshotGround();
  const operator = new Snapshots(ground);
  await ground.createSurroundings();
  await ground.createCluster();
  await ground.others.patch(etcdClusters, at, { spec: { image: { pullSecrets: [{ name: 'key' }] } } });
  await ground.create({ deletionPolicy: 'Delete' });
  for (let i = 0; i < 4; i += 1) {
    await operator.pass();
    await ground.agentsAre(running);
    await operator.pass();
    await ground.agentsAnswer(stored);
  }
  const found = await ground.snapshot();
  await ground.others.delete(etcdSnapshots, snapshotAt, found?.metadata?.uid ?? '');
  await operator.pass();
  expect(await ground.snapshot()).toBeUndefined();
  return ground.kube.used;
}

/** A schedule that creates snapshots, and deletes old ones. */
async function lifeOfSchedule(): Promise<Iterable<string>> {
  const ground = new ScheduleGround();
  await ground.create({ retention: { last: 1 } });
  await ground.passes(new Schedules(ground), '2026-01-04T12:00:00Z');
  expect(await ground.names()).toHaveLength(1);
  return ground.kube.used;
}

/** A history that gets a base, and is turned off. */
async function lifeOfHistory(): Promise<Iterable<string>> {
  const { ground, histories } = await recording();
  await ground.says({ needsBaseSince: '2026-01-01T00:00:00Z' });
  await histories.pass();
  await ground.edit({ backup: { history: null } });
  await histories.pass();
  return ground.kube.used;
}

/** An EtcdUser that gets its Secret. */
async function lifeOfUser(): Promise<Iterable<string>> {
  const bindings = new Bindings();
  await bindings.ready();
  return bindings.ground.kube.used;
}

/** Certificates that are issued, and issued again. */
async function lifeOfCertificates(): Promise<Iterable<string>> {
  const ground = new Ground();
  const users = [{ name: 'app', roles: [], certificate: true }];
  const spec = exampleSpec({
    size: 1,
    tls: tlsSpec('Require', 'Require'),
    auth: { enabled: false, roles: [], users },
  });
  await ground.others.create(etcdClusters, { metadata: { ...at }, spec });
  const certificates = new Certificates(ground);
  await untilSettled(ground, withCertificates(new Operator(ground), certificates));
  ground.now += 61 * 24 * 3_600_000;
  const issuerRef = { name: 'company', kind: 'Issuer', group: 'cert-manager.io' };
  for (const extraNames of [['a.example.com'], ['b.example.com']]) {
    await edit(ground, {
      auth: { enabled: false, roles: [], users: [] },
      tls: tlsSpec('Require', 'Require', { issuer: { type: 'CertManager', issuerRef }, extraNames }),
    });
    for (let n = 0; n < 3; n += 1) await certificates.pass();
  }
  await identitiesFrom(ground.kube, () => 0)(`${at.namespace}/shop-operator-tls`);
  return ground.kube.used;
}

/** All that the process does beside the passes. */
async function beside(): Promise<{ readonly clusters: Iterable<string>; readonly home: Iterable<string> }> {
  const [kube, home, clock] = [new FakeKube(), new FakeKube(), new FakeClock()];
  const stopping = new AbortController();
  const events = createEventRecorder({ kube, clock, instance: 'a' });
  const shared = { kube, writer: kube, events, namespaces: [], log: createLog('silent'), metrics: createMetrics() };
  const options = {
    ...shared,
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    budgets: budgetsWithin(),
  };
  const controllers = [
    startClusters({ ...options, etcd: new FakeEtcd(), settings, agents }),
    startOperations({ ...options, agents }),
    startSnapshots({ ...options, agents }),
    startSchedules(options),
    startHistories({ ...options, agents }),
    startUsers(options),
    startCertificates({ ...options, domain: 'cluster.local' }),
  ];
  const [shares, nothing] = [new OwnShares(clock), () => undefined];
  const leased = new NamespaceLeases({ kube, clock, namespaces: [], shares, installation: 'a/b', onOther: nothing });
  const asked = { isAble: () => true, clustersIn: () => 0, note: nothing, onLeading: nothing, onError: nothing };
  const leader = takePart({ kube: home, clock, namespace: 'a', name: 'b', identity: 'c', shares, ...asked });
  const crds = new InstalledCRDs({ kube, clock, say: () => undefined, onObservation: () => undefined });
  const checking = crds.allowWork(stopping.signal);
  for (let n = 0; n < 2; n += 1) {
    events.record(
      { ...at, kind: 'EtcdCluster', metadata: { ...at, uid: 'u' } },
      { type: 'Normal', reason: 'A', message: 'b' },
    );
    await leased.holds('a');
    await clock.advance(70_000);
  }
  stopping.abort();
  await settle();
  const stopped = Promise.all([...controllers.map((controller) => controller.stop()), leader.stop(), checking]);
  await clock.advance(60_000);
  await stopped;
  return { clusters: kube.used, home: home.used };
}

const sorted = (rights: Iterable<string>): readonly string[] => [...new Set(rights)].toSorted();

/** An API server can demand this right for owner references. No call names it. */
const forOwners = 'update etcdclusters/finalizers';

/** Agents get the image of the operator's own Pod. An operator for some namespaces has no other right to read this Pod. */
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
