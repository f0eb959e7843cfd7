// A cluster `etcd` with TLS, users and a history: what people do to it, what is read for a comparison, and how all of
// it is lost.
import type { HistoryStateLine, HistoryState } from '../../../src/agent/protocol/record-task.ts';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import type { BackupStatus } from '../../../src/crd/schema/history.ts';
import type { Restore } from '../../../src/crd/schema/restore.ts';
import { conditionOf, getCluster, untilCluster, type ClusterSpecInput } from './etcdcluster.ts';
import { etcdctl } from './etcdctl.ts';
import { assertInvariant } from './failures.ts';
import { etcdOperations } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { expectAllWrites, volumeDestination } from './snapshots.ts';
import { until } from './wait.ts';
import type { TimedWrite, Write, Writer } from './writer.ts';

/**
 * The spec of a one-member cluster with TLS and authentication. The test writer is the user `client`, and a person logs
 * in as `admin`.
 */
export const secureSpec: ClusterSpecInput = {
  size: 1,
  tls: { client: { mode: 'Require' }, peer: { mode: 'Require' } },
  auth: {
    enabled: true,
    roles: [{ name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/writer/' }] }],
    users: [
      { name: 'client', roles: ['writer'] },
      { name: 'admin', roles: ['root'], passwordSecret: { name: 'login' } },
    ],
  },
};

export const adminUserFlag = '--user=admin:the-password';

/** A long command timeout for etcdctl, because etcd checks passwords slowly, above all on a busy machine. */
const commandTimeoutFlag = '--command-timeout=60s';

export const etcdctlAsAdmin = (run: ScenarioRun, cluster: string, ...args: readonly string[]): Promise<string> =>
  etcdctl(run, `svc/${cluster}-client`, adminUserFlag, commandTimeoutFlag, ...args);

/** Waits until the BackedUp condition has this status and reason, and the recovery window reaches this time. */
export async function waitForBackedUp(run: ScenarioRun, wanted: string, reaching = 0): Promise<BackupStatus> {
  const found = await untilCluster(run, 'etcd', `to have BackedUp ${wanted}`, (cluster) => {
    const { status, reason, message } = conditionOf(cluster, 'BackedUp') ?? { status: '', reason: '', message: '' };
    const { backup = {} } = cluster.status ?? {};
    const reaches = new Date(backup.until ?? 0).getTime() >= reaching;
    const summary = `${status} ${reason}: ${message} ${JSON.stringify(backup)}`;
    return `${status} ${reason}` === wanted && reaches ? { is: { backup, summary } } : { seen: summary };
  });
  run.logProgress(found.summary);
  return found.backup;
}

/**
 * Waits until the continuous backup has all writes so far and a base snapshot. Reads the recorder's log (every 5 s),
 * not the status (once a minute).
 */
export function waitUntilRecorded(run: ScenarioRun, pod = 'etcd-recorder'): Promise<HistoryState> {
  const now = Date.now();
  return until(`${pod} to store all writes`, async () => {
    const line = await run.kubectl(['logs', '--namespace', run.namespace, pod, '--tail=1']);
    const { history }: HistoryStateLine = JSON.parse(line);
    const isStored = Date.parse(history.completeTime ?? '') > now && history.newestBase !== undefined;
    return isStored ? { is: history } : { seen: line };
  });
}

/** Uses etcdctl to create a lease with a key, and a role and a user that are in no spec. Resolves to the lease ID. */
export async function changeByHand(scenarioRun: ScenarioRun): Promise<string> {
  const run = (command: string) => etcdctlAsAdmin(scenarioRun, 'etcd', ...command.split(' '));
  const [, lease = ''] = (await run('lease grant 3600')).split(' ');
  await run(`put /shop/lock owner --lease=${lease}`);
  for (const command of ['role add shop', 'role grant-permission shop read /shop/ --prefix']) await run(command);
  for (const command of ['user add by-hand --no-password', 'user grant-role by-hand shop']) await run(command);
  return lease;
}

/**
 * Reads leases, users and roles, which the key hash does not cover, and the keys of `changeByHand` with their
 * revisions, as one text to compare.
 */
export async function readLeasesAndAuth(run: ScenarioRun, cluster: string): Promise<string> {
  const questions = ['lease list', 'user list', 'user get by-hand', 'role list', 'role get shop'];
  const answers = await Promise.all(questions.map((each) => etcdctlAsAdmin(run, cluster, ...each.split(' '))));
  const { kvs } = JSON.parse(await etcdctlAsAdmin(run, cluster, 'get', '/shop/', '--prefix', '-wjson'));
  return [...answers, JSON.stringify(kvs)].join('\n');
}

/** etcd's hash of all keys up to this revision (default: the latest), together with the compact revision. */
export async function hashOf(run: ScenarioRun, cluster: string, revision = '0'): Promise<string> {
  const [{ HashKV }] = JSON.parse(
    await etcdctlAsAdmin(run, cluster, 'endpoint', 'hashkv', `--rev=${revision}`, '-wjson'),
  );
  return `${HashKV.hash} since ${HashKV.compact_revision}`;
}

/** Writes a key with etcdctl as the user `admin`. Resolves to the revision. */
export async function putAsAdmin(run: ScenarioRun, key: string, value: string): Promise<string> {
  return String(JSON.parse(await etcdctlAsAdmin(run, 'etcd', 'put', key, value, '-wjson')).header.revision);
}

/** The restore spec for a point in time in the continuous backup of the cluster `etcd`. */
export const pointInTime = (
  { namespace }: ScenarioRun,
  time: number,
  destination: Destination = volumeDestination,
): Restore => ({
  source: 'Location',
  location: { destination, cluster: { namespace, name: 'etcd' } },
  target: 'Time',
  time: new Date(time).toISOString(),
});

/**
 * Returns a point in time and the writes before it. A later write to the key `mistake` shows a restore that goes too
 * far.
 */
export async function timeBeforeMistake(run: ScenarioRun, writer: Writer) {
  const written = await writer.acknowledged();
  // A write has the time at which the recorder received it.
  await waitUntilRecorded(run);
  const time = Date.now();
  await writer.waitForWrites(20);
  await putAsAdmin(run, 'mistake', 'made');
  await waitUntilRecorded(run);
  return { time, written };
}

/** Asserts that a restored cluster has these writes, but not the later key `mistake` that `timeBeforeMistake` wrote. */
export async function expectBeforeMistake(run: ScenarioRun, cluster: string, written: readonly Write[]): Promise<void> {
  await expectAllWrites(run, cluster, written, adminUserFlag);
  const found = await etcdctlAsAdmin(run, cluster, 'get', 'mistake', '--print-value-only');
  assertInvariant(found === '', `${cluster} has a write from after the point in time`);
}

/** Restores the existing cluster `etcd` with a Restore operation, and waits until that succeeds. */
export async function restoreInPlace(run: ScenarioRun, restore: Restore): Promise<void> {
  await waitForRestore(run, await requestRestore(run, restore));
}

/** Creates a Restore EtcdOperation for the cluster `etcd`. Resolves to the name of the operation. */
export async function requestRestore(run: ScenarioRun, restore: Restore): Promise<string> {
  const { api, namespace } = run;
  const { clusterID = '' } = (await getCluster(run, 'etcd')).status ?? {};
  const name = `restore-${clusterID}`;
  const object: object = {
    metadata: { name, namespace },
    spec: { clusterName: 'etcd', type: 'Restore', clusterID, restore },
  };
  await api.create(etcdOperations, object);
  return name;
}

/** Waits until a Restore operation has ended, and asserts that it succeeded. */
export async function waitForRestore(run: ScenarioRun, name: string): Promise<void> {
  const { api, namespace } = run;
  const { result, message = '' } = await until('the restore in place to end', async () => {
    const { status } = await api.get(etcdOperations, { namespace, name });
    return status?.result === undefined ? { seen: status?.message ?? 'no status yet' } : { is: status };
  });
  assertInvariant(result === 'Succeeded', message);
  run.logProgress(message);
}

/** Finds the processes of a container in advance, and returns a function that signals them without delay. */
export function containerSignaller({ local, namespace }: ScenarioRun, name: string, container: string) {
  assertInvariant(local !== undefined, 'the nodes are not ours');
  return until(`${container} to run in ${name}`, async () => ({
    is: await local.preparePodSignal({ namespace, name, container }),
  }));
}

/** The longest span of writes that a restore may lose (the RPO) when the continuous backup has `interval: 1s`. */
const maxDataLossMs = 2_000;

/** Asserts that the restored cluster lacks at most the last writes, spanning one backup interval plus one second. */
export async function expectLossWithinRPO(run: ScenarioRun, writes: readonly TimedWrite[]): Promise<void> {
  const { reached } = (await getCluster(run, 'etcd')).status?.bootstrap ?? {};
  const isKept = ({ revision }: TimedWrite): boolean => revision <= Number(reached?.revision);
  const lost = writes.filter((write) => !isKept(write));
  const times = lost.map(({ time }) => time).sort((a, b) => a - b);
  const lostMs = Math.round((times.at(-1) ?? 0) - (times[0] ?? 0));
  const text = `the ${lost.length} writes of the last ${lostMs} ms are missing: reached ${JSON.stringify(reached)}`;
  assertInvariant(lostMs <= maxDataLossMs, text);
  run.logProgress(text);
  await expectAllWrites(run, 'etcd', writes.filter(isKept), adminUserFlag);
}
