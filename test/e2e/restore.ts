// Snapshots that were taken under writes come back: with another name, in another namespace, and in place. Each cluster then has every write that
// was acknowledged before the snapshot began.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { checkMembers } from '../support/e2e/check.ts';
import { revisionsOf } from '../support/e2e/etcd.ts';
import { applyCluster, getCluster, waitForPlan, waitUntilSettled, untilCluster } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdOperations } from '../support/e2e/kinds.ts';
import { createNamespace, removeNamespace } from '../support/e2e/namespace.ts';
import { createS3Credentials, createSecret, startS3 } from '../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import {
  requestSnapshotRestore,
  createBackupClaim,
  expectMemberHasWrites,
  restoreFirstSnapshot,
  snapshotUnderLoad,
} from '../support/e2e/snapshots.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { v34, v35, v37 } from '../support/e2e/version-changes.ts';
import type { Write } from '../support/e2e/writer.ts';

export const restore: Scenario = {
  name: 'restore-beside',
  level: 'core',
  lane: 'calm',
  run: async (trial) => {
    const { writer } = await createClusterWithWriter(trial, 'etcd', { size: 1 });
    await createBackupClaim(trial);
    const written = await snapshotUnderLoad(writer, trial);

    // A name that does not exist is corrected by an edit.
    const from = (snapshotName: string) => ({ restore: { source: 'Snapshot', snapshotName } }) as const;
    await applyCluster(trial, 'again', { size: 3, bootstrap: from('frist') });
    await waitForPlan(trial, 'again', 'SnapshotNotFound');
    await applyCluster(trial, 'again', { size: 3, bootstrap: from('first') });
    await waitUntilSettled(trial, 'again');
    await hasAll(trial, 'again', written);
    await expectServedThroughout(writer, 1);
  },
};

/** The other scenarios have the default version. */
export const restoreOfEachMinor: Scenario = {
  name: 'restore-of-each-minor',
  level: 'full',
  builds: ['etcd-3.4', 'etcd-3.5', 'etcd-3.7'],
  lane: 'calm',
  run: async (trial) => {
    await createBackupClaim(trial);
    for (const version of [v34, v35, v37]) {
      const name = `etcd-${version.replaceAll('.', '-')}`;
      const { writer } = await createClusterWithWriter(trial, name, { size: 3, version });
      const written = await snapshotUnderLoad(writer, trial, name, { clusterName: name });
      const restore = { source: 'Snapshot', snapshotName: name } as const;
      await applyCluster(trial, `${name}-again`, { size: 3, version, bootstrap: { restore } });
      await waitUntilSettled(trial, `${name}-again`);
      await hasAll(trial, `${name}-again`, written);
      await expectServedThroughout(writer, 3);
    }
  },
};

/** After a disaster, only the store and the key are left. */
export const restoreElsewhere: Scenario = {
  name: 'restore-elsewhere',
  level: 'full',
  builds: ['versitygw'],
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    const { writer } = await createClusterWithWriter(trial, 'etcd', { size: 1 });
    const destination = await startS3(trial);
    await createS3Credentials(trial);
    const identity = await generateX25519Identity();
    const encryption = { recipients: [await identityToRecipient(identity)] };
    const written = await snapshotUnderLoad(writer, trial, 'first', {
      destination,
      encryption,
      deletionPolicy: 'Retain',
    });

    const other = { ...trial, namespace: `${trial.namespace}-other` };
    await createNamespace(trial.api, other.namespace);
    trial.atEnd(() => removeNamespace(trial.api, other.namespace));
    await createS3Credentials(other);
    const location = { destination, cluster: { namespace: trial.namespace, name: 'etcd' } };
    const restore = { source: 'Location', location, decryptionSecret: 'identity' } as const;
    await applyCluster(other, 'etcd', { size: 3, bootstrap: { restore } });
    await waitForPlan(other, 'etcd', 'DecryptionFailed');
    await createSecret(other, 'identity', { 'key.txt': identity });
    await waitUntilSettled(other, 'etcd');
    await hasAll(other, 'etcd', written);
    await expectServedThroughout(writer, 1);
  },
};

/** Under the same name, and with the old PVCs kept. An operation that names another etcd cluster changes nothing. */
export const restoreInPlace: Scenario = {
  name: 'restore-in-place',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { names, writer } = await createClusterWithWriter(trial, 'etcd', { size: 3 });
    await createBackupClaim(trial);
    const written = await snapshotUnderLoad(writer, trial);
    await snapshotUnderLoad(writer, trial, 'mistaken');
    await writer.verify(3);
    const before = (await getCluster(trial, 'etcd')).status?.clusterID ?? '';
    assertInvariant(
      (await restoreFirstSnapshot(trial, 'wrong', 'cafe')) === 'Refused',
      'an operation for another cluster was not refused',
    );

    // The operation names the wrong snapshot, and is applied again at once.
    await requestSnapshotRestore(trial, 'back', before, 'mistaken');
    await untilCluster(trial, 'etcd', 'to begin the restore', ({ status }) =>
      status?.restore === undefined ? { seen: 'no status.restore' } : { is: true },
    );
    await trial.api.delete(etcdOperations, { namespace: trial.namespace, name: 'back' });
    assertInvariant((await restoreFirstSnapshot(trial, 'back', before)) === 'Succeeded', 'the data was not replaced');

    const { status } = await waitUntilSettled(trial, 'etcd');
    assertInvariant(status?.clusterID !== before, 'the etcd cluster is still the old one');
    const { restoredSnapshot = '' } = status?.bootstrap ?? {};
    assertInvariant(restoredSnapshot.includes('/first_'), `the cluster has the data of ${restoredSnapshot}`);
    assertInvariant(status?.highestRaftIndex !== undefined, 'the raft index has started from the beginning');
    await hasAll(trial, 'etcd', written, names);
  },
};

/** Each of the three members has these writes, or later ones to the same keys. `kept`: old PVCs that stay. */
async function hasAll(
  trial: ScenarioRun,
  cluster: string,
  written: readonly Write[],
  kept: readonly string[] = [],
): Promise<void> {
  for (const member of await checkMembers(trial, cluster, { size: 3, kept })) {
    const revisions = await revisionsOf(trial, member);
    expectMemberHasWrites(member, revisions, written);
  }
  trial.logProgress(
    `all ${String(written.length)} writes that were acknowledged before the snapshot are on each member`,
  );
}
