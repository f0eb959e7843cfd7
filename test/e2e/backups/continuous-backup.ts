// The history of a cluster goes on without a gap, whatever ends. Where etcd has forgotten writes, the status names the
// interruption.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { labels } from '../../../src/crd/labels.ts';
import { applyCluster, getCluster, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdctlAsAdmin, waitForBackedUp, adminUserFlag, secureSpec } from '../../support/e2e/histories.ts';
import { etcdSnapshots, podKind } from '../../support/e2e/kinds.ts';
import { killOperator, waitForOtherOwner } from '../../support/e2e/operator.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  waitForSnapshot,
  createBackupClaim,
  expectAllWrites,
  restoreFirstSnapshot,
  createSnapshot,
  volumeDestination,
} from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const history: Scenario = {
  name: 'history',
  level: 'full',
  group: 'operator',
  causes: { stalls: ['StoreRefused'] },
  run: async (run) => {
    await Promise.all([createS3Credentials(run), createSecret(run, 'login', { password: 'the-password' })]);
    const key = await generateX25519Identity();
    await createSecret(run, 'age', { key });
    const encryption = { recipients: [await identityToRecipient(key)] };
    const backup = { destination: await startS3(run), encryption, history: {} };
    await applyCluster(run, 'etcd', { ...secureSpec, backup });
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    const { from } = await waitForBackedUp(run, 'True HistoryOnTime');
    await run.api.delete(podKind, { namespace: run.namespace, name: 'etcd-recorder' });
    await waitForOtherOwner(run, await killOperator(run));
    await storeAway(run);
    const written = await writer.acknowledged();
    const whole = await waitForBackedUp(run, 'True HistoryOnTime', Date.now());
    assertInvariant(
      whole.from === from && whole.interruptions === undefined,
      `the history is ${JSON.stringify(whole)}`,
    );
    const location = { destination: backup.destination, cluster: { namespace: run.namespace, name: 'etcd' } };
    const moment = { target: 'Time', time: whole.until ?? '', decryptionSecret: 'age' } as const;
    await applyCluster(run, 'again', {
      ...secureSpec,
      bootstrap: { restore: { source: 'Location', location, ...moment } },
    });
    await applyCluster(run, 'etcd', {
      ...secureSpec,
      backup: { ...backup, agent: { nodeSelector: { no: 'node' } } },
    });
    await waitForBackedUp(run, 'False AgentNotStarted');
    const { header }: { header: { revision: number } } = JSON.parse(
      await etcdctlAsAdmin(run, 'etcd', 'put', 'a', 'b', '-wjson'),
    );
    await etcdctlAsAdmin(run, 'etcd', 'compact', String(header.revision));
    await applyCluster(run, 'etcd', { ...secureSpec, backup });
    await interrupted(run, 'Compacted');
    await writer.verify(1);
    await waitUntilSettled(run, 'again');
    await expectAllWrites(run, 'again', written, adminUserFlag);
  },
};

/** All agents share the volume with the recorder, also the one that restores. */
export const historyOnVolume: Scenario = {
  name: 'history-on-volume',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    await createBackupClaim(run);
    const backup = { destination: volumeDestination, history: {} };
    await applyCluster(run, 'etcd', { size: 1, backup });
    await waitForBackedUp(run, 'True HistoryOnTime');
    await createSnapshot(run, 'first');
    await waitForSnapshot(run, 'first');
    const { clusterID = '' } = (await getCluster(run, 'etcd')).status ?? {};
    assertInvariant((await restoreFirstSnapshot(run, 'back', clusterID)) === 'Succeeded', 'the data was not replaced');
    await interrupted(run, 'NewCluster');
    await applyCluster(run, 'etcd', { size: 0, backup });
    await waitForBackedUp(run, 'True Hibernated');
    await noRecorder(run);
    await applyCluster(run, 'etcd', { size: 1, backup });
    const { interruptions = [] } = await waitForBackedUp(run, 'True HistoryOnTime', Date.now());
    assertInvariant(
      interruptions.length === 1,
      `after the hibernation, the history has ${JSON.stringify(interruptions)}`,
    );
    await applyCluster(run, 'etcd', { size: 1, backup: { destination: volumeDestination } });
    await noRecorder(run);
    await hasTwoBases(run);
  },
};

async function storeAway(run: ScenarioRun): Promise<void> {
  const move = (from: string, to: string) =>
    run.kubectl(['exec', 's3', '--container=files', '--namespace', run.namespace, '--', '/bin/mv', from, to]);
  await move('/data/backups', '/data/away');
  await waitForBackedUp(run, 'False StoreRefused');
  await move('/data/away', '/data/backups');
}

/** One interruption, which a new base has ended. */
async function interrupted(run: ScenarioRun, cause: string): Promise<void> {
  await untilCluster(run, 'etcd', `to have the interruption ${cause} behind it`, ({ status }) => {
    const [first, ...more] = status?.backup?.interruptions ?? [];
    const isOver = first?.cause === cause && first.until !== undefined && more.length === 0;
    return isOver ? { is: true } : { seen: JSON.stringify(status?.backup) };
  });
  await waitForBackedUp(run, 'True HistoryOnTime');
  await hasTwoBases(run);
  const events = ['get', 'events', '--namespace', run.namespace, '--field-selector=reason=HistoryInterrupted'];
  await until('an Event about the interruption', async () =>
    (await run.kubectl(events)).includes('Warning') ? { is: true } : { seen: 'none' },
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
