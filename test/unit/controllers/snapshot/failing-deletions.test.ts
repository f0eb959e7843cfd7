// Deletions that the store refuses, or whose PVC is gone: they are reported, and hold up no other work.
import { beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { createNamespaceBudgets } from '../../../../src/controllers/runtime/budgets.ts';
import { startScheduleController } from '../../../../src/controllers/schedule/controller.ts';
import { startSnapshotController } from '../../../../src/controllers/snapshot/controller.ts';
import { etcdSnapshots, etcdSnapshotSchedules } from '../../../../src/crd/kinds.ts';
import { annotations, labels, snapshotFinalizer } from '../../../../src/crd/labels.ts';
import { claimKind, podKind } from '../../../../src/kube/objects.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { flushTasks } from '../../../support/fakes/clock.ts';
import { at as nightly, ScheduleControllerHarness, scheduleSpec } from '../../../support/loop/schedules.ts';
import {
  at,
  createDestinationClaim,
  failedAnswer,
  SnapshotControllerHarness,
  snapshotSpec,
  SnapshotTestEnv,
  taskOf,
  terminatedContainer,
} from '../../../support/loop/snapshots.ts';

let env: SnapshotTestEnv;
let operator: SnapshotControllerHarness;

beforeEach(async () => {
  env = new SnapshotTestEnv();
  operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await env.createCluster();
  await createDestinationClaim(env);
});

/** Complete snapshots of the schedule, each a second newer than the one before. Their manifests have their names. */
async function createOn(claimName: string, names: readonly string[], more = {}): Promise<void> {
  for (const name of names) {
    env.now += 1_000;
    const metadata = { ...at, name, labels: { [labels.schedule]: nightly.name }, finalizers: [snapshotFinalizer] };
    await env.others.create(etcdSnapshots, { metadata, spec: snapshotSpec({ deletionPolicy: 'Delete' }) });
    const location = { destination: { type: 'VolumeClaim', volumeClaim: { claimName } }, manifest: name };
    const times = { startTime: rfc3339(env.now), completionTime: rfc3339(env.now) };
    const status = { observedGeneration: 1, result: 'Succeeded', clusterID: 'cafe', location, ...times, ...more };
    const patch = { metadata: {}, status };
    await env.others.patch(etcdSnapshots, metadata, patch, 'status');
  }
}

function remove(names: readonly string[]): void {
  for (const name of names) env.others.deleteBy(etcdSnapshots, { ...at, name }, 'Background');
}

const numbered = (count: number): string[] => Array.from({ length: count }, (_, index) => `old-${String(index)}`);
const remaining = async () => (await env.others.list(etcdSnapshots, {})).items.map(({ metadata }) => metadata?.name);
const tried = async (): Promise<string[]> => (await env.agents()).map((pod) => Object(taskOf(pod)).manifest);

/** Lets time pass, while the store refuses some deletions. Resolves to the snapshot of each attempt. */
async function run(minutes: number, isLocked: (name: string) => boolean): Promise<readonly string[]> {
  const attempts: string[] = [];
  for (let left = minutes; left > 0; left -= 1) {
    await operator.pass();
    for (const pod of await env.agents()) {
      const { manifest } = Object(taskOf(pod));
      const message = JSON.stringify(isLocked(manifest) ? failedAnswer('StoreRefused') : { ok: true });
      const patch = { metadata: {}, status: { containerStatuses: [terminatedContainer({ exitCode: 0, message })] } };
      await env.others.patch(podKind, { ...at, name: pod.metadata?.name ?? '' }, patch, 'status');
      attempts.push(manifest);
    }
    env.now += 30_000;
    await operator.pass();
    await env.setAgentStatus({});
    env.now += 30_000;
  }
  return attempts;
}

test.each([
  ['does not exist', false],
  ['is being deleted', true],
])('snapshots whose PVC %s go without a Pod, with an Event that names it', async (_, exists) => {
  const claim = { ...at, name: 'small' };
  if (exists) {
    await env.others.create(claimKind, { metadata: { ...claim, finalizers: ['kubernetes.io/pvc-protection'] } });
    env.others.deleteBy(claimKind, claim, 'Background');
  }
  await createOn(claim.name, numbered(9));
  await createOn('backups', ['newest']);
  remove(numbered(9));
  await operator.pass();
  expect([await remaining(), await tried()]).toEqual([['newest'], []]);
  expect(operator.events.filter(({ message }) => message.includes('PVC small'))).toHaveLength(9);
});

test('a PVC with the same name and another UID can be a copy, so an agent deletes the data there', async () => {
  await createOn('backups', ['old', 'newest'], { claimUID: 'of-the-original' });
  remove(['old']);
  await operator.pass();
  expect(await tried()).toEqual(['old']);
});

test('Pods that wait for one PVC hold up no deletion on another, and are limited too', async () => {
  await env.others.create(claimKind, { metadata: { ...at, name: 'stuck' } });
  await createOn('stuck', numbered(10));
  await createOn('backups', ['other', 'newest']);
  remove([...numbered(10), 'other']);
  await operator.pass();
  expect((await tried()).toSorted()).toEqual([...numbered(8), 'other']);
});

test('refused deletions retry one at a time and in turn, and all end soon after the store allows them', async () => {
  await createOn('backups', [...numbered(4), 'newest']);
  remove(numbered(4));
  expect(await run(50, () => true)).toEqual([...numbered(4), ...numbered(4), 'old-0']);
  await run(10, () => false);
  expect(await remaining()).toEqual(['newest']);
});

test('a snapshot that stays locked holds up no other deletion', async () => {
  await createOn('backups', [...numbered(3), 'newest']);
  remove(numbered(3));
  await run(1, () => true);
  await run(15, (name) => name === 'old-0');
  expect(await remaining()).toEqual(['newest', 'old-0']);
});

async function createScheduleWithRefusedDeletions(): Promise<void> {
  await env.others.create(etcdSnapshotSchedules, { metadata: { ...nightly }, spec: scheduleSpec() });
  await createOn('backups', [...numbered(2), 'newest']);
  remove(numbered(2));
  await run(1, () => true);
}

test('the schedule warns of failing deletions until they end, and stays Ready', async () => {
  await createScheduleWithRefusedDeletions();
  const schedules = new ScheduleControllerHarness(env);
  const conditions = async () => {
    await schedules.pass();
    const { status } = await env.others.get(etcdSnapshotSchedules, nightly);
    return status?.conditions?.filter((each) => each.status === 'True').map(({ type, reason }) => `${type} ${reason}`);
  };
  expect(await conditions()).toEqual(['Ready Scheduled', 'DeletionFailing StoreRefused']);
  expect(schedules.events).toMatchObject([{ type: 'Warning', message: expect.stringContaining('2 deletions') }]);
  await run(3, () => false);
  expect(await conditions()).toEqual(['Ready Scheduled']);
});

test('the metrics have the failing deletions, and the PVC of the schedule', async () => {
  await createScheduleWithRefusedDeletions();
  const metrics = createMetrics();
  const options = {
    kube: Object.assign(env.kube, { clock: { now: () => env.now } }),
    writer: env.kube,
    namespaces: [],
    budgets: createNamespaceBudgets(),
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: { record: () => undefined, flush: () => Promise.resolve() },
    log: pino({ level: 'silent' }),
    metrics,
  };
  const controllers = [startSnapshotController({ ...options, agents: agentSource }), startScheduleController(options)];
  await flushTasks();
  await Promise.all(controllers.map(({ stop }) => stop()));
  expect((await metrics.registry.metrics()).match(/^etcd_operator_cluster_.*/gm)).toEqual([
    'etcd_operator_cluster_failing_snapshot_deletions{namespace="prod",name="shop"} 2',
    'etcd_operator_cluster_backup_volume_writers{namespace="prod",name="shop",persistentvolumeclaim="backups"} 1',
  ]);
});

test('Pods that are dated in the future hold no slot', async () => {
  await createOn('backups', [...numbered(8), 'other', 'newest']);
  env.now += 86_400_000;
  remove(numbered(8));
  await operator.pass();
  env.now -= 86_400_000;
  remove(['other']);
  await operator.pass();
  expect(await tried()).toContain('other');
});

test('a misdated snapshot whose date has come does not end the protection of the newest data', async () => {
  await createOn('backups', ['newest'], { revision: '9' });
  await createOn('backups', ['misdated'], { revision: '5' });
  const metadata = { annotations: { [annotations.misdated]: rfc3339(0) } };
  await env.others.patch(etcdSnapshots, { ...at, name: 'misdated' }, { metadata });
  remove(['newest']);
  await operator.pass();
  expect([await tried(), operator.events.at(-1)?.reason]).toEqual([[], 'KeepingData']);
});
