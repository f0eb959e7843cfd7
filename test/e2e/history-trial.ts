// A schedule proves an encrypted history again and again, and notices damage. In between, the plugin shows the history and restores a moment.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import type { TrialStatus } from '../../src/crd/schema/history.ts';
import { applyCluster, waitUntilSettled, untilCluster } from '../support/e2e/etcdcluster.ts';
import { etcdctl } from '../support/e2e/etcdctl.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdSnapshots, etcdSnapshotSchedules } from '../support/e2e/kinds.ts';
import { createS3Credentials, createSecret, startS3, listStoredObjects } from '../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { until } from '../support/e2e/wait.ts';
import { fromSources, pluginIn, says } from './plugin.ts';

export const historyTrial: Scenario = {
  name: 'history-trial',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const key = await generateX25519Identity();
    await Promise.all([createS3Credentials(trial), createSecret(trial, 'age', { key })]);
    const encryption = { recipients: [await identityToRecipient(key)] };
    await applyCluster(trial, 'etcd', {
      size: 1,
      backup: { destination: await startS3(trial), encryption, history: {} },
    });
    await untilCluster(trial, 'etcd', 'to have a history', ({ status }) =>
      status?.backup?.from === undefined ? { seen: JSON.stringify(status?.backup) } : { is: true },
    );
    await put(trial, 'right');
    const moment = new Date().toISOString();
    await applySchedule(trial, {});
    says((await tried(trial, 'CannotVerify')).message, 'decryptionSecret');
    await put(trial, 'wrong');
    await applySchedule(trial, { decryptionSecret: 'age' });
    const { comparedRevision = '0' } = await tried(trial, 'SameHash');
    assertInvariant(Number(comparedRevision) > 1, 'the trial has compared no replayed write');
    await usePlugin(trial, moment);
    await damageSegment(trial);
    const { lastSuccessTime } = await tried(trial, 'SnapshotDamaged');
    assertInvariant(lastSuccessTime !== undefined, 'the status has forgotten when a trial last worked');
    await snapshotsAreGood(trial);
  },
};

const put = (trial: ScenarioRun, value: string) => etcdctl(trial, 'svc/etcd-client', 'put', 'key', value);

async function applySchedule({ api, namespace }: ScenarioRun, more: object): Promise<void> {
  const template = { spec: { verify: 'Restore', ...more } };
  const spec = { clusterName: 'etcd', schedule: '* * * * *', immediate: true, template };
  const object: object = { metadata: { name: 'often', namespace }, spec };
  await api.apply(etcdSnapshotSchedules, object);
}

async function tried(trial: ScenarioRun, reason: string): Promise<TrialStatus> {
  const found = await untilCluster(trial, 'etcd', `to have a trial with ${reason}`, ({ status }) => {
    const last = status?.backup?.trial;
    return last?.reason === reason ? { is: last } : { seen: JSON.stringify(last ?? 'no trial') };
  });
  trial.logProgress(`${reason}: ${found.message}`);
  return found;
}

async function usePlugin(trial: ScenarioRun, moment: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
  trial.atEnd(() => rm(folder, { recursive: true }));
  await fromSources(folder);
  const etcdc = pluginIn(trial, folder);
  says(await etcdc('history'), 'FROM', 'UNTIL', 'SIZE', 'RESTORE TEST  Worked');
  says(await etcdc('restore', 'etcd', 'before', `--at=${moment}`, '--decryption-secret=age'), 'Recovery target: ');
  says(await etcdc('logs', 'etcd'), 'etcd-recorder  info  stores all writes', '* info');
  const said = await etcdc('report', 'etcd');
  assertInvariant(!said.includes('Missing'), `the report is not complete: ${said}`);
  await waitUntilSettled(trial, 'before');
  says(await etcdc('ctl', 'before', '--', 'get', 'key'), 'right');
  trial.logProgress(`the plugin has restored ${moment}`);
}

/** The newest segment gets the bytes of the oldest one of its hour. */
async function damageSegment(trial: ScenarioRun): Promise<void> {
  const inside = async (folder: string) => (await listStoredObjects(trial, folder)).filter((name) => name !== 'index');
  let folder = `${trial.namespace}/etcd_history`;
  // The cluster ID, the part, and the hour.
  for (let depth = 0; depth < 3; depth += 1) folder = `${folder}/${(await inside(folder)).at(0) ?? ''}`;
  const paths = (await inside(folder)).map((name) => `/data/backups/${folder}/${name}`);
  const copy = ['/bin/cp', paths.at(0) ?? '', paths.at(-1) ?? ''];
  await trial.kubectl(['exec', 's3', '--container=files', '--namespace', trial.namespace, '--', ...copy]);
}

async function snapshotsAreGood({ api, namespace }: ScenarioRun): Promise<void> {
  await until('encrypted snapshots that a restore has proven, and none that failed', async () => {
    const all = (await api.list(etcdSnapshots, { namespace })).map(({ status }) => status);
    const isGood = all.some((each) => each?.verified === 'Restore') && all.every((each) => each?.result !== 'Failed');
    return isGood ? { is: true } : { seen: all.map((each) => each?.message ?? '').join(' ') };
  });
}
