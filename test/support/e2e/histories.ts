// A cluster `etcd` with TLS, users and a history: what people do to it, what is read for a comparison, and how all of it is lost.
import type { HistoryLine, HistoryState } from '../../../src/agent/protocol/record-task.ts';
import type { BackupStatus } from '../../../src/crd/schema/history.ts';
import type { Restore } from '../../../src/crd/schema/restore.ts';
import { conditionOf, getCluster, untilCluster, type Wish } from './etcdcluster.ts';
import { etcdctl } from './etcdctl.ts';
import { promise } from './failures.ts';
import { etcdOperations } from './kinds.ts';
import type { Trial } from './scenario.ts';
import { hasAll, volume } from './snapshots.ts';
import { until } from './wait.ts';
import type { TimedWrite, Write, Writer } from './writer.ts';

/** The writer is the user `client`. A person logs in as `admin`. */
export const secure: Wish = {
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

export const login = '--user=admin:the-password';

/** Etcd takes its time for a password, above all on a busy machine. */
const patient = ['--dial-timeout=60s', '--command-timeout=60s'];

export const admin = (trial: Trial, cluster: string, ...args: readonly string[]): Promise<string> =>
  etcdctl(trial, `svc/${cluster}-client`, login, ...patient, ...args);

/** Waits for this status and reason of the condition, and for a range that reaches this time. */
export async function backedUp(trial: Trial, wanted: string, reaching = 0): Promise<BackupStatus> {
  const found = await untilCluster(trial, 'etcd', `to have BackedUp ${wanted}`, (cluster) => {
    const { status, reason, message } = conditionOf(cluster, 'BackedUp') ?? { status: '', reason: '', message: '' };
    const { backup = {} } = cluster.status ?? {};
    const reaches = new Date(backup.until ?? 0).getTime() >= reaching;
    const words = `${status} ${reason}: ${message} ${JSON.stringify(backup)}`;
    return `${status} ${reason}` === wanted && reaches ? { is: { backup, words } } : { seen: words };
  });
  trial.tell(found.words);
  return found.backup;
}

/** Waits until the store has all writes so far, and a base for them. The recorder says so every 5 s, and the status only once a minute. */
export function recorded(trial: Trial, pod = 'etcd-recorder'): Promise<HistoryState> {
  const now = Date.now();
  return until(`${pod} to store all writes`, async () => {
    const line = await trial.kubectl(['logs', '--namespace', trial.namespace, pod, '--tail=1']);
    const { history }: HistoryLine = JSON.parse(line);
    const isStored = Date.parse(history.completeTime ?? '') > now && history.newestBase !== undefined;
    return isStored ? { is: history } : { seen: line };
  });
}

/** A lease with a key, a role and a user that no spec has. Resolves to the ID of the lease. */
export async function changeByHand(trial: Trial): Promise<string> {
  const run = (command: string) => admin(trial, 'etcd', ...command.split(' '));
  const [, lease = ''] = (await run('lease grant 3600')).split(' ');
  await run(`put /shop/lock owner --lease=${lease}`);
  for (const command of ['role add shop', 'role grant-permission shop read /shop/ --prefix']) await run(command);
  for (const command of ['user add by-hand --no-password', 'user grant-role by-hand shop']) await run(command);
  return lease;
}

/** What is not in the hash of the keys, and the keys of `changeByHand` with their revisions. */
export async function besideKeys(trial: Trial, cluster: string): Promise<string> {
  const questions = ['lease list', 'user list', 'user get by-hand', 'role list', 'role get shop'];
  const answers = await Promise.all(questions.map((each) => admin(trial, cluster, ...each.split(' '))));
  const { kvs } = JSON.parse(await admin(trial, cluster, 'get', '/shop/', '--prefix', '-wjson'));
  return [...answers, JSON.stringify(kvs)].join('\n');
}

/** Of all keys up to this revision. Default: the last one. */
export async function hashOf(trial: Trial, cluster: string, revision = '0'): Promise<string> {
  const [{ HashKV }] = JSON.parse(await admin(trial, cluster, 'endpoint', 'hashkv', `--rev=${revision}`, '-wjson'));
  return `${HashKV.hash} since ${HashKV.compact_revision}`;
}

/** Resolves to the revision. */
export async function putAsAdmin(trial: Trial, key: string, value: string): Promise<string> {
  return String(JSON.parse(await admin(trial, 'etcd', 'put', key, value, '-wjson')).header.revision);
}

/** A point in time of the continuous backup of `etcd`, on the volume for snapshots. */
export const pointInTime = ({ namespace }: Trial, time: number): Restore => ({
  source: 'Location',
  location: { destination: volume, cluster: { namespace, name: 'etcd' } },
  target: 'Time',
  time: new Date(time).toISOString(),
});

/** Returns a point in time and the writes before it. A later write to the key `mistake` shows a restore that goes too far. */
export async function timeBeforeMistake(trial: Trial, writer: Writer) {
  const written = await writer.acknowledged();
  // A write has the time at which the recorder received it.
  await recorded(trial);
  const time = Date.now();
  await writer.writes(20);
  await putAsAdmin(trial, 'mistake', 'made');
  await recorded(trial);
  return { time, written };
}

/** The cluster has these writes, and lacks the mistake of `timeBeforeMistake`. */
export async function isBeforeMistake(trial: Trial, cluster: string, written: readonly Write[]): Promise<void> {
  await hasAll(trial, cluster, written, login);
  const found = await admin(trial, cluster, 'get', 'mistake', '--print-value-only');
  promise(found === '', `${cluster} has a write from after the point in time`);
}

export async function restoreInPlace(trial: Trial, restore: Restore): Promise<void> {
  await restoreSucceeds(trial, await askForRestore(trial, restore));
}

/** Resolves to the name of the operation. */
export async function askForRestore(trial: Trial, restore: Restore): Promise<string> {
  const { api, namespace } = trial;
  const { clusterID = '' } = (await getCluster(trial, 'etcd')).status ?? {};
  const name = `restore-${clusterID}`;
  const object: object = {
    metadata: { name, namespace },
    spec: { clusterName: 'etcd', type: 'Restore', clusterID, restore },
  };
  await api.create(etcdOperations, object);
  return name;
}

export async function restoreSucceeds(trial: Trial, name: string): Promise<void> {
  const { api, namespace } = trial;
  const { result, message = '' } = await until('the restore in place to end', async () => {
    const { status } = await api.get(etcdOperations, { namespace, name });
    return status?.result === undefined ? { seen: status?.message ?? 'no status yet' } : { is: status };
  });
  promise(result === 'Succeeded', message);
  trial.tell(message);
}

/** Finds the processes of a container in advance, and returns a function that signals them without delay. */
export function aimAt({ local, namespace }: Trial, name: string, container: string) {
  promise(local !== undefined, 'the nodes are not ours');
  return until(`${container} to run in ${name}`, async () => ({
    is: await local.aimAtPod({ namespace, name, container }),
  }));
}

/** For `interval: 1s`. */
const mostLostMs = 2_000;

/** The restored cluster has all writes but those of one interval and one second before the last one. */
export async function lacksOnlyLast(trial: Trial, writes: readonly TimedWrite[]): Promise<void> {
  const { reached } = (await getCluster(trial, 'etcd')).status?.bootstrap ?? {};
  const isKept = ({ revision }: TimedWrite): boolean => revision <= Number(reached?.revision);
  const lost = writes.filter((write) => !isKept(write));
  const times = lost.map(({ time }) => time).sort((a, b) => a - b);
  const lostMs = Math.round((times.at(-1) ?? 0) - (times[0] ?? 0));
  const words = `the ${lost.length} writes of the last ${lostMs} ms are missing: reached ${JSON.stringify(reached)}`;
  promise(lostMs <= mostLostMs, words);
  trial.tell(words);
  await hasAll(trial, 'etcd', writes.filter(isKept), login);
}
