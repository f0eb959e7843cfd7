// Snapshots that were taken under writes come back: with another name, in another namespace, and in place. Each cluster
// then has every write that was acknowledged before the snapshot began.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { checkMembers } from '../../support/e2e/check.ts';
import { revisionsOf } from '../../support/e2e/etcd.ts';
import {
  applyCluster,
  getCluster,
  waitForPlan,
  waitUntilSettled,
  untilCluster,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdOperations } from '../../support/e2e/kinds.ts';
import { createNamespace, removeNamespace } from '../../support/e2e/namespace.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  requestSnapshotRestore,
  createBackupClaim,
  expectMemberHasWrites,
  restoreFirstSnapshot,
  snapshotUnderLoad,
} from '../../support/e2e/snapshots.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { v34, v35, v37 } from '../../support/e2e/version-changes.ts';
import type { Write } from '../../support/e2e/writer.ts';

export const restore: Scenario = {
  name: 'restore-beside',
  level: 'smoke',
  group: 'namespace',
  causes: { stalls: ['SnapshotNotFound'] },
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 1 });
    await createBackupClaim(run);
    const written = await snapshotUnderLoad(writer, run);

    // A name that does not exist is corrected by an edit.
    const from = (snapshotName: string) => ({ restore: { source: 'Snapshot', snapshotName } }) as const;
    await applyCluster(run, 'again', { size: 3, bootstrap: from('frist') });
    await waitForPlan(run, 'again', 'SnapshotNotFound');
    await applyCluster(run, 'again', { size: 3, bootstrap: from('first') });
    await waitUntilSettled(run, 'again');
    await hasAll(run, 'again', written);
    await expectServedThroughout(writer, 1);
  },
};

/** The other scenarios have the default version. */
export const restoreOfEachMinor: Scenario = {
  name: 'restore-of-each-minor',
  level: 'full',
  builds: ['etcd-3.4', 'etcd-3.5', 'etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    await createBackupClaim(run);
    for (const version of [v34, v35, v37]) {
      const name = `etcd-${version.replaceAll('.', '-')}`;
      const { writer } = await createClusterWithWriter(run, name, { size: 3, version });
      const written = await snapshotUnderLoad(writer, run, name, { clusterName: name });
      const restore = { source: 'Snapshot', snapshotName: name } as const;
      await applyCluster(run, `${name}-again`, { size: 3, version, bootstrap: { restore } });
      await waitUntilSettled(run, `${name}-again`);
      await hasAll(run, `${name}-again`, written);
      await expectServedThroughout(writer, 3);
    }
  },
};

/** After a disaster, only the store and the key are left. */
export const restoreElsewhere: Scenario = {
  name: 'restore-elsewhere',
  level: 'full',
  builds: ['versitygw'],
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 1 });
    const destination = await startS3(run);
    await createS3Credentials(run);
    const identity = await generateX25519Identity();
    const encryption = { recipients: [await identityToRecipient(identity)] };
    const written = await snapshotUnderLoad(writer, run, 'first', {
      destination,
      encryption,
      deletionPolicy: 'Retain',
    });

    const other = { ...run, namespace: `${run.namespace}-other` };
    await createNamespace(run.api, other.namespace);
    run.atEnd(() => removeNamespace(run.api, other.namespace));
    await createS3Credentials(other);
    const location = { destination, cluster: { namespace: run.namespace, name: 'etcd' } };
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
  group: 'namespace',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    await createBackupClaim(run);
    const written = await snapshotUnderLoad(writer, run);
    await snapshotUnderLoad(writer, run, 'mistaken');
    await writer.verify(3);
    const before = (await getCluster(run, 'etcd')).status?.clusterID ?? '';
    assertInvariant(
      (await restoreFirstSnapshot(run, 'wrong', 'cafe')) === 'Refused',
      'an operation for another cluster was not refused',
    );

    // The operation names the wrong snapshot, and is applied again at once.
    await requestSnapshotRestore(run, 'back', before, 'mistaken');
    await untilCluster(run, 'etcd', 'to begin the restore', ({ status }) =>
      status?.restore === undefined ? { seen: 'no status.restore' } : { is: true },
    );
    await run.api.delete(etcdOperations, { namespace: run.namespace, name: 'back' });
    assertInvariant((await restoreFirstSnapshot(run, 'back', before)) === 'Succeeded', 'the data was not replaced');

    const { status } = await waitUntilSettled(run, 'etcd');
    assertInvariant(status?.clusterID !== before, 'the etcd cluster is still the old one');
    const { restoredSnapshot = '' } = status?.bootstrap ?? {};
    assertInvariant(restoredSnapshot.includes('/first_'), `the cluster has the data of ${restoredSnapshot}`);
    assertInvariant(status?.highestRaftIndex !== undefined, 'the raft index has started from the beginning');
    assertInvariant((status.highestRevision ?? 0) > 1e12, 'the status lacks the revision of the clock');
    await hasAll(run, 'etcd', written, names);
  },
};

/** Each of the three members has these writes, or later ones to the same keys. `kept`: old PVCs that stay. */
async function hasAll(
  run: ScenarioRun,
  cluster: string,
  written: readonly Write[],
  kept: readonly string[] = [],
): Promise<void> {
  for (const member of await checkMembers(run, cluster, { size: 3, kept })) {
    const revisions = await revisionsOf(run, member);
    expectMemberHasWrites(member, revisions, written);
  }
  run.logProgress(`all ${String(written.length)} writes that were acknowledged before the snapshot are on each member`);
}
