// The first release creates clusters, certificates, users, a schedule and snapshots. This version takes over under a
// writer, with CRDs and roles, and all of that works on. No member restarts, unless the changelog says so.
import { labels } from '../../../src/crd/labels.ts';
import { buildEarlierRelease } from '../../support/e2e/earlier-release.ts';
import { applyCluster, getCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdSnapshots, etcdSnapshotSchedules, podKind, secretKind } from '../../support/e2e/kinds.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import {
  changedNames,
  installEarlierRelease,
  expectNoRestarts,
  waitUntilObserved,
  replaceOperator,
  restartFingerprints,
  type Fingerprints,
} from '../../support/e2e/operator-upgrades.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  createBackupClaim,
  expectAllWrites,
  snapshotUnderLoad,
  volumeDestination,
} from '../../support/e2e/snapshots.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter, type Write } from '../../support/e2e/writer.ts';

const tls = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;
const login = '--user=shop:first-password';

/** None names a version: they keep the default of the release that created them. */
const clusters: Readonly<Record<string, ClusterSpecInput>> = {
  plain: { size: 1 },
  etcd: {
    size: 3,
    tls,
    backup: { destination: volumeDestination },
    auth: {
      enabled: true,
      roles: [{ name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/writer/' }] }],
      users: [
        { name: 'robot', roles: ['writer'], certificate: true },
        { name: 'shop', roles: ['writer'], passwordSecret: { name: 'login' } },
      ],
    },
  },
};
const names = Object.keys(clusters);

export const operatorUpgrade: Scenario = {
  name: 'operator-upgrade',
  level: 'full',
  group: 'operator',
  onlyLocal: true,
  prepare: buildEarlierRelease,
  run: async (run) => {
    await installEarlierRelease(run, 'first-release');
    await createClusters(run);
    // Before the first snapshot: the Secret of an agent ends with its work.
    const starts = await restartFingerprints(run, names);
    const stored = await storedOf(run);
    await createSchedule(run);
    const writer = await startWriter(run, 'etcd', { secret: 'etcd-user-robot' });
    const [written] = await Promise.all([snapshotUnderLoad(writer, run), scheduleRuns(run, [])]);

    await replaceOperator(run);
    const snapshots = namesOf(await scheduled(run));
    await waitUntilObserved(run, names);
    for (const name of names) await waitUntilSettled(run, name);
    await Promise.all([expectAllWrites(run, 'etcd', written, login), snapshotOpens(run, written)]);
    await expectNoRestarts(starts, await restartFingerprints(run, names));
    await Promise.all([volumeOpens(run), scheduleRuns(run, snapshots), expectServedThroughout(writer, 3)]);
    const others = changedNames(stored, await storedOf(run));
    assertInvariant(others === '', `the new operator changed ${others}`);
  },
};

async function createClusters(run: ScenarioRun): Promise<void> {
  await createBackupClaim(run);
  await createSecret(run, 'login', { password: 'first-password' });
  for (const [name, spec] of Object.entries(clusters)) await applyCluster(run, name, spec);
  for (const name of names) await waitUntilSettled(run, name);
  await etcdctl(run, 'svc/plain-client', 'put', 'greeting', 'hello');
}

async function createSchedule(run: ScenarioRun): Promise<void> {
  const schedule: object = {
    metadata: { name: 'often', namespace: run.namespace },
    spec: { clusterName: 'etcd', schedule: '* * * * *', immediate: true },
  };
  await run.api.create(etcdSnapshotSchedules, schedule);
}

const scheduled = ({ api, namespace }: ScenarioRun) =>
  api.list(etcdSnapshots, { namespace, labels: `${labels.schedule}=often` });

/** Waits until the schedule has a complete snapshot that is none of these. */
async function scheduleRuns(run: ScenarioRun, known: readonly string[]): Promise<void> {
  const name = await until('a new snapshot of the schedule', async () => {
    const added = (await scheduled(run)).filter(({ metadata }) => !known.includes(metadata.name));
    const done = added.find(({ status }) => status?.result === 'Succeeded');
    return done === undefined ? { seen: added[0]?.status?.message ?? 'none' } : { is: done.metadata.name };
  });
  run.logProgress(`the schedule took ${name}`);
}

async function snapshotOpens(run: ScenarioRun, written: readonly Write[]): Promise<void> {
  const restore = { source: 'Snapshot', snapshotName: 'first' } as const;
  await applyCluster(run, 'again', { size: 1, tls, bootstrap: { restore } });
  await waitUntilSettled(run, 'again');
  await expectAllWrites(run, 'again', written, login);
}

/** The only member gets a Pod of this version, so the key can only come from its volume. */
async function volumeOpens(run: ScenarioRun): Promise<void> {
  const [old] = await memberPods(run, 'plain');
  assertInvariant(old !== undefined, 'plain has no member');
  const place = { namespace: run.namespace, name: old.metadata.name };
  await run.api.delete(podKind, place);
  const said = await until(`a new Pod ${place.name} to answer`, async () => {
    if ((await run.api.get(podKind, place)).metadata.uid === old.metadata.uid) return { seen: 'the old Pod' };
    return { is: await etcdctl(run, place.name, 'get', 'greeting', '--print-value-only') };
  });
  assertInvariant(said === 'hello', `${place.name} has "${said}" instead of its data`);
  await waitUntilSettled(run, 'plain');
}

/** What stays the same even if members restart. */
async function storedOf(run: ScenarioRun): Promise<Fingerprints> {
  const facts = new Map<string, string>();
  for (const { metadata, data = {} } of await run.api.list(secretKind, { namespace: run.namespace })) {
    for (const [key, value] of Object.entries(data)) facts.set(`${key} of the Secret ${metadata.name}`, value);
  }
  for (const name of names) {
    const { status } = await getCluster(run, name);
    for (const field of ['clusterID', 'version', 'endpoint'] as const) {
      facts.set(`status.${field} of ${name}`, status?.[field] ?? '');
    }
    facts.set(`status.auth.enabled of ${name}`, String(status?.auth?.enabled));
  }
  return facts;
}
