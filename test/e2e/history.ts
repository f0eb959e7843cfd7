// The history of a cluster goes on without a gap, whatever ends. Where etcd has forgotten writes, the status names the interruption.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { labels } from '../../src/crd/labels.ts';
import { applyCluster, getCluster, waitUntilSettled, untilCluster } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdctlAsAdmin, waitForBackedUp, adminUserFlag, secureSpec } from '../support/e2e/histories.ts';
import { etcdSnapshots, podKind } from '../support/e2e/kinds.ts';
import { killOperator, waitForOtherOwner } from '../support/e2e/operator.ts';
import { createS3Credentials, createSecret, startS3 } from '../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import {
  waitForSnapshot,
  createBackupClaim,
  expectAllWrites,
  restoreFirstSnapshot,
  createSnapshot,
  volumeDestination,
} from '../support/e2e/snapshots.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter } from '../support/e2e/writer.ts';

export const history: Scenario = {
  name: 'history',
  level: 'full',
  lane: 'operator',
  run: async (trial) => {
    await Promise.all([createS3Credentials(trial), createSecret(trial, 'login', { password: 'the-password' })]);
    const key = await generateX25519Identity();
    await createSecret(trial, 'age', { key });
    const encryption = { recipients: [await identityToRecipient(key)] };
    const backup = { destination: await startS3(trial), encryption, history: {} };
    await applyCluster(trial, 'etcd', { ...secureSpec, backup });
    await waitUntilSettled(trial, 'etcd');
    const writer = await startWriter(trial, 'etcd');
    const { from } = await waitForBackedUp(trial, 'True HistoryOnTime');
    await trial.api.delete(podKind, { namespace: trial.namespace, name: 'etcd-recorder' });
    await waitForOtherOwner(trial, await killOperator(trial));
    await storeAway(trial);
    const written = await writer.acknowledged();
    const whole = await waitForBackedUp(trial, 'True HistoryOnTime', Date.now());
    assertInvariant(
      whole.from === from && whole.interruptions === undefined,
      `the history is ${JSON.stringify(whole)}`,
    );
    const location = { destination: backup.destination, cluster: { namespace: trial.namespace, name: 'etcd' } };
    const moment = { target: 'Time', time: whole.until ?? '', decryptionSecret: 'age' } as const;
    await applyCluster(trial, 'again', {
      ...secureSpec,
      bootstrap: { restore: { source: 'Location', location, ...moment } },
    });
    await applyCluster(trial, 'etcd', {
      ...secureSpec,
      backup: { ...backup, agent: { nodeSelector: { no: 'node' } } },
    });
    await waitForBackedUp(trial, 'False AgentNotStarted');
    const { header }: { header: { revision: number } } = JSON.parse(
      await etcdctlAsAdmin(trial, 'etcd', 'put', 'a', 'b', '-wjson'),
    );
    await etcdctlAsAdmin(trial, 'etcd', 'compact', String(header.revision));
    await applyCluster(trial, 'etcd', { ...secureSpec, backup });
    await interrupted(trial, 'Compacted');
    await writer.verify(1);
    await waitUntilSettled(trial, 'again');
    await expectAllWrites(trial, 'again', written, adminUserFlag);
  },
};

/** All agents share the volume with the recorder, also the one that restores. */
export const historyOnVolume: Scenario = {
  name: 'history-on-volume',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    await createBackupClaim(trial);
    const backup = { destination: volumeDestination, history: {} };
    await applyCluster(trial, 'etcd', { size: 1, backup });
    await waitForBackedUp(trial, 'True HistoryOnTime');
    await createSnapshot(trial, 'first');
    await waitForSnapshot(trial, 'first');
    const { clusterID = '' } = (await getCluster(trial, 'etcd')).status ?? {};
    assertInvariant(
      (await restoreFirstSnapshot(trial, 'back', clusterID)) === 'Succeeded',
      'the data was not replaced',
    );
    await interrupted(trial, 'NewCluster');
    await applyCluster(trial, 'etcd', { size: 0, backup });
    await waitForBackedUp(trial, 'True Hibernated');
    await noRecorder(trial);
    await applyCluster(trial, 'etcd', { size: 1, backup });
    const { interruptions = [] } = await waitForBackedUp(trial, 'True HistoryOnTime', Date.now());
    assertInvariant(
      interruptions.length === 1,
      `after the hibernation, the history has ${JSON.stringify(interruptions)}`,
    );
    await applyCluster(trial, 'etcd', { size: 1, backup: { destination: volumeDestination } });
    await noRecorder(trial);
    await hasTwoBases(trial);
  },
};

async function storeAway(trial: ScenarioRun): Promise<void> {
  const move = (from: string, to: string) =>
    trial.kubectl(['exec', 's3', '--container=files', '--namespace', trial.namespace, '--', '/bin/mv', from, to]);
  await move('/data/backups', '/data/away');
  await waitForBackedUp(trial, 'False StoreRefused');
  await move('/data/away', '/data/backups');
}

/** One interruption, which a new base has ended. */
async function interrupted(trial: ScenarioRun, cause: string): Promise<void> {
  await untilCluster(trial, 'etcd', `to have the interruption ${cause} behind it`, ({ status }) => {
    const [first, ...more] = status?.backup?.interruptions ?? [];
    const isOver = first?.cause === cause && first.until !== undefined && more.length === 0;
    return isOver ? { is: true } : { seen: JSON.stringify(status?.backup) };
  });
  await waitForBackedUp(trial, 'True HistoryOnTime');
  await hasTwoBases(trial);
  const events = ['get', 'events', '--namespace', trial.namespace, '--field-selector=reason=HistoryInterrupted'];
  await until('an Event about the interruption', async () =>
    (await trial.kubectl(events)).includes('Warning') ? { is: true } : { seen: 'none' },
  );
}

async function hasTwoBases({ api, namespace }: ScenarioRun): Promise<void> {
  const all = await api.list(etcdSnapshots, { namespace });
  const bases = all.filter(({ metadata }) => metadata.labels?.[labels.baseOf] === 'etcd');
  assertInvariant(bases.length === 2, `the operator has taken ${String(bases.length)} bases`);
}

const noRecorder = ({ api, namespace }: ScenarioRun): Promise<boolean> =>
  until('the recorder to end', async () => {
    const names = (await api.list(podKind, { namespace })).map(({ metadata }) => metadata.name);
    return names.includes('etcd-recorder') ? { seen: names.join() } : { is: true };
  });
