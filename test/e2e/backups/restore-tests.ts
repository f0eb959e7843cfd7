// A schedule proves an encrypted history again and again, and notices damage. In between, the plugin shows the history
// and restores a moment.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import type { RestoreTestStatus } from '../../../src/crd/schema/history.ts';
import { applyCluster, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdSnapshots, etcdSnapshotSchedules } from '../../support/e2e/kinds.ts';
import { createS3Credentials, createSecret, startS3, listStoredObjects } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';
import { fromSources, pluginIn, says } from '../plugin/status-and-report.ts';

export const historyRestoreTest: Scenario = {
  name: 'history-trial',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['CannotVerify', 'SnapshotDamaged', 'VerificationFailed'] },
  run: async (run) => {
    const key = await generateX25519Identity();
    await Promise.all([createS3Credentials(run), createSecret(run, 'age', { key })]);
    const encryption = { recipients: [await identityToRecipient(key)] };
    await applyCluster(run, 'etcd', {
      size: 1,
      backup: { destination: await startS3(run), encryption, history: {} },
    });
    await untilCluster(run, 'etcd', 'to have a history', ({ status }) =>
      status?.backup?.from === undefined ? { seen: JSON.stringify(status?.backup) } : { is: true },
    );
    await put(run, 'right');
    const moment = new Date().toISOString();
    await applySchedule(run, {});
    says((await tried(run, 'CannotVerify')).message, 'decryptionSecret');
    await put(run, 'wrong');
    await applySchedule(run, { decryptionSecret: 'age' });
    const { comparedRevision = '0' } = await tried(run, 'SameHash');
    assertInvariant(Number(comparedRevision) > 1, 'the trial has compared no replayed write');
    await usePlugin(run, moment);
    await damageSegment(run);
    const { lastSuccessTime } = await tried(run, 'SnapshotDamaged');
    assertInvariant(lastSuccessTime !== undefined, 'the status has forgotten when a trial last worked');
    await snapshotsAreGood(run);
  },
};

const put = (run: ScenarioRun, value: string) => etcdctl(run, 'svc/etcd-client', 'put', 'key', value);

async function applySchedule({ api, namespace }: ScenarioRun, more: object): Promise<void> {
  const template = { spec: { verify: 'Restore', ...more } };
  const spec = { clusterName: 'etcd', schedule: '* * * * *', immediate: true, template };
  const object: object = { metadata: { name: 'often', namespace }, spec };
  await api.apply(etcdSnapshotSchedules, object);
}

async function tried(run: ScenarioRun, reason: string): Promise<RestoreTestStatus> {
  const found = await untilCluster(run, 'etcd', `to have a trial with ${reason}`, ({ status }) => {
    const last = status?.backup?.trial;
    return last?.reason === reason ? { is: last } : { seen: JSON.stringify(last ?? 'no trial') };
  });
  run.logProgress(`${reason}: ${found.message}`);
  return found;
}

async function usePlugin(run: ScenarioRun, moment: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
  run.atEnd(() => rm(folder, { recursive: true }));
  await fromSources(folder);
  const etcdc = pluginIn(run, folder);
  says(await etcdc('history'), 'FROM', 'UNTIL', 'SIZE', 'RESTORE TEST  Worked');
  says(await etcdc('restore', 'etcd', 'before', `--at=${moment}`, '--decryption-secret=age'), 'Recovery target: ');
  says(await etcdc('logs', 'etcd'), 'etcd-recorder  info  stores all writes', '* info');
  const said = await etcdc('report', 'etcd');
  assertInvariant(!said.includes('Missing'), `the report is not complete: ${said}`);
  await waitUntilSettled(run, 'before');
  says(await etcdc('ctl', 'before', '--', 'get', 'key'), 'right');
  run.logProgress(`the plugin has restored ${moment}`);
}

/** The newest segment gets the bytes of the oldest one of its hour. */
async function damageSegment(run: ScenarioRun): Promise<void> {
  const inside = async (folder: string) => (await listStoredObjects(run, folder)).filter((name) => name !== 'index');
  let folder = `${run.namespace}/etcd_history`;
  // The cluster ID, the part, and the hour.
  for (let depth = 0; depth < 3; depth += 1) folder = `${folder}/${(await inside(folder)).at(0) ?? ''}`;
  const paths = (await inside(folder)).map((name) => `/data/backups/${folder}/${name}`);
  const copy = ['/bin/cp', paths.at(0) ?? '', paths.at(-1) ?? ''];
  await run.kubectl(['exec', 's3', '--container=files', '--namespace', run.namespace, '--', ...copy]);
}

async function snapshotsAreGood({ api, namespace }: ScenarioRun): Promise<void> {
  await until('encrypted snapshots that a restore has proven, and none that failed', async () => {
    const all = (await api.list(etcdSnapshots, { namespace })).map(({ status }) => status);
    const isGood = all.some((each) => each?.verified === 'Restore') && all.every((each) => each?.result !== 'Failed');
    return isGood ? { is: true } : { seen: all.map((each) => each?.message ?? '').join(' ') };
  });
}
