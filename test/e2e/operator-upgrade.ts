// The previous release creates clusters, certificates, users, a schedule and snapshots. This version takes over under a writer, with CRDs
// and roles, and all of that works on. No member restarts, unless the changelog says so.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labels } from '../../src/crd/labels.ts';
import { checkout } from '../../tools/build/catalog.mjs';
import { buildEarlier, earlierVersion } from '../support/e2e/earlier.ts';
import { applyCluster, getCluster, settled, type Wish } from '../support/e2e/etcdcluster.ts';
import { etcdctl } from '../support/e2e/etcdctl.ts';
import { promise } from '../support/e2e/failures.ts';
import { etcdSnapshots, etcdSnapshotSchedules, pods, secrets } from '../support/e2e/kinds.ts';
import { memberPods, namesOf } from '../support/e2e/members.ts';
import { install, lastDump, replicas } from '../support/e2e/operator.ts';
import { createSecret } from '../support/e2e/s3.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { createClaim, hasAll, savedUnder, volume } from '../support/e2e/snapshots.ts';
import { servedThroughout } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter, type Write } from '../support/e2e/writer.ts';

/** What the changelog says of a version whose Pods differ from those of the previous release. */
const announcement = 'All members restart once';

const tls = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;
const login = '--user=shop:first-password';

/** None names a version: they keep the default of the release that created them. */
const clusters: Readonly<Record<string, Wish>> = {
  plain: { size: 1 },
  etcd: {
    size: 3,
    tls,
    backup: { destination: volume },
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
  level: 'core',
  lane: 'operator',
  onlyLocal: true,
  prepare: buildEarlier,
  run: async (trial) => {
    await installEarlier(trial);
    await createClusters(trial);
    // Before the first snapshot: the Secret of an agent ends with its work.
    const [starts, stored] = [await startsOf(trial), await storedOf(trial)];
    await createSchedule(trial);
    const writer = await startWriter(trial, 'etcd', { secret: 'etcd-user-robot' });
    const [written] = await Promise.all([savedUnder(writer, trial), scheduleRuns(trial, [])]);

    await replaceOperator(trial);
    const snapshots = namesOf(await scheduled(trial));
    for (const name of names) {
      await until(`the new operator to look at ${name}`, async () => ({ is: await lastDump(trial, name) }));
      await settled(trial, name);
    }
    await Promise.all([hasAll(trial, 'etcd', written, login), snapshotOpens(trial, written)]);
    const restarted = changed(starts, await startsOf(trial));
    promise(restarted === '' || (await isAnnounced()), `members restarted: ${restarted}`);
    await Promise.all([volumeOpens(trial), scheduleRuns(trial, snapshots), servedThroughout(writer, 3)]);
    const others = changed(stored, await storedOf(trial));
    promise(others === '', `the new operator changed ${others}`);
  },
};

async function installEarlier(trial: Trial): Promise<void> {
  const { local } = trial;
  promise(local !== undefined, 'the nodes are not ours');
  const earlier = await earlierVersion((line) => trial.tell(line));
  await Promise.all(earlier.archives.map((archive) => local.loadImage(archive)));
  trial.atEnd(() => install(trial));
  await replaceOperator(trial, earlier);
}

/** A replica that is being deleted can still lead, and would do the work that is expected of the other version. */
async function replaceOperator(trial: Trial, another?: Parameters<typeof install>[1]): Promise<void> {
  const old = await replicas(trial);
  await install(trial, another);
  await until('the replaced operator to end', async () => {
    const left = (await replicas(trial)).filter((name) => old.includes(name));
    return left.length === 0 ? { is: true } : { seen: left.join(', ') };
  });
}

async function createClusters(trial: Trial): Promise<void> {
  await createClaim(trial);
  await createSecret(trial, 'login', { password: 'first-password' });
  for (const [name, wish] of Object.entries(clusters)) await applyCluster(trial, name, wish);
  for (const name of names) await settled(trial, name);
  await etcdctl(trial, 'svc/plain-client', 'put', 'greeting', 'hello');
}

async function createSchedule(trial: Trial): Promise<void> {
  const schedule: object = {
    metadata: { name: 'often', namespace: trial.namespace },
    spec: { clusterName: 'etcd', schedule: '* * * * *', immediate: true },
  };
  await trial.api.create(etcdSnapshotSchedules, schedule);
}

const scheduled = ({ api, namespace }: Trial) =>
  api.list(etcdSnapshots, { namespace, labels: `${labels.schedule}=often` });

/** Waits until the schedule has a complete snapshot that is none of these. */
async function scheduleRuns(trial: Trial, known: readonly string[]): Promise<void> {
  const name = await until('a new snapshot of the schedule', async () => {
    const added = (await scheduled(trial)).filter(({ metadata }) => !known.includes(metadata.name));
    const done = added.find(({ status }) => status?.result === 'Succeeded');
    return done === undefined ? { seen: added[0]?.status?.message ?? 'none' } : { is: done.metadata.name };
  });
  trial.tell(`the schedule took ${name}`);
}

async function snapshotOpens(trial: Trial, written: readonly Write[]): Promise<void> {
  const restore = { source: 'Snapshot', snapshotName: 'first' } as const;
  await applyCluster(trial, 'again', { size: 1, tls, bootstrap: { restore } });
  await settled(trial, 'again');
  await hasAll(trial, 'again', written, login);
}

/** The only member gets a Pod of this version, so the key can only come from its volume. */
async function volumeOpens(trial: Trial): Promise<void> {
  const [old] = await memberPods(trial, 'plain');
  promise(old !== undefined, 'plain has no member');
  const place = { namespace: trial.namespace, name: old.metadata.name };
  await trial.api.delete(pods, place);
  const said = await until(`a new Pod ${place.name} to answer`, async () => {
    if ((await trial.api.get(pods, place)).metadata.uid === old.metadata.uid) return { seen: 'the old Pod' };
    return { is: await etcdctl(trial, place.name, 'get', 'greeting', '--print-value-only') };
  });
  promise(said === 'hello', `${place.name} has "${said}" instead of its data`);
  await settled(trial, 'plain');
}

/** By what a failure calls them. The values stay out of failures, because some are private keys. */
type Facts = ReadonlyMap<string, string>;

const changed = (before: Facts, after: Facts): string =>
  [...before.keys()].filter((name) => after.get(name) !== before.get(name)).join(', ');

/** Another Pod, or another start of a container, changes them. */
async function startsOf(trial: Trial): Promise<Facts> {
  const members = await Promise.all(names.map((name) => memberPods(trial, name)));
  return new Map(
    members.flat().map(({ metadata: { name, uid, deletionTimestamp }, status }) => {
      const restarts = status?.containerStatuses?.map(({ restartCount }) => restartCount);
      return [name, JSON.stringify([uid, deletionTimestamp, restarts])];
    }),
  );
}

/** What stays the same even if members restart. */
async function storedOf(trial: Trial): Promise<Facts> {
  const facts = new Map<string, string>();
  for (const { metadata, data = {} } of await trial.api.list(secrets, { namespace: trial.namespace })) {
    for (const [key, value] of Object.entries(data)) facts.set(`${key} of the Secret ${metadata.name}`, value);
  }
  for (const name of names) {
    const { status } = await getCluster(trial, name);
    for (const field of ['clusterID', 'version', 'endpoint'] as const) {
      facts.set(`status.${field} of ${name}`, status?.[field] ?? '');
    }
    facts.set(`status.auth.enabled of ${name}`, String(status?.auth?.enabled));
  }
  return facts;
}

async function isAnnounced(): Promise<boolean> {
  const [, unreleased = ''] = (await readFile(join(checkout, 'CHANGELOG.md'), 'utf8')).split(/^## /m);
  return unreleased.includes(announcement);
}
