// A snapshot of a cluster with TLS and users comes back as docs/restore.md says: beside the cluster, without authentication, and in place.
import {
  applyCluster,
  getCluster,
  waitForPlan,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { expectNoSecretLeaks } from '../support/e2e/secret-leaks.ts';
import { secretKind } from '../support/e2e/kinds.ts';
import { createSecret } from '../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import {
  waitForSnapshot,
  createBackupClaim,
  expectAllWrites,
  restoreFirstSnapshot,
  snapshotUnderLoad,
  createSnapshot,
} from '../support/e2e/snapshots.ts';
import { startWriter, type Write } from '../support/e2e/writer.ts';

/** The writer is the user `client`. A person logs in as `shop`. */
const secure: ClusterSpecInput = {
  size: 1,
  tls: { client: { mode: 'Require' }, peer: { mode: 'Require' } },
  auth: {
    enabled: true,
    roles: [{ name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/writer/' }] }],
    users: [
      { name: 'client', roles: ['writer'] },
      { name: 'shop', roles: ['writer'], passwordSecret: { name: 'login' } },
    ],
  },
};
const restore = { source: 'Snapshot', snapshotName: 'first' } as const;

export const restoreWithUsers: Scenario = {
  name: 'restore-with-users',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    await createSecret(trial, 'login', { password: 'first-password' });
    await applyCluster(trial, 'etcd', secure);
    await waitUntilSettled(trial, 'etcd');
    const writer = await startWriter(trial, 'etcd');
    await createBackupClaim(trial);
    const written = await snapshotUnderLoad(writer, trial);
    await writer.verify(1);
    await Promise.all([beside(trial, written), withoutUsers(trial, written)]);
    await inPlace(trial, written);
    await expectNoSecretLeaks(trial);
  },
};

/** Without TLS, the operator restores nothing. The users are those of the snapshot. Agents also reach members that accept http and https. */
async function beside(trial: ScenarioRun, written: readonly Write[]): Promise<void> {
  const wish = { size: 3, bootstrap: { restore } };
  await applyCluster(trial, 'again', wish);
  await waitForPlan(trial, 'again', 'SnapshotHasAuth');
  await applyCluster(trial, 'again', { ...wish, tls: { client: { mode: 'Allow' }, peer: { mode: 'Require' } } });
  const { status } = await waitUntilSettled(trial, 'again');
  assertInvariant(status?.auth?.enabled === true, 'the restored cluster asks for no user');
  await expectAllWrites(trial, 'again', written, '--user=shop:first-password');
  await createSnapshot(trial, 'of-again', { clusterName: 'again' });
  await waitForSnapshot(trial, 'of-again');
}

async function withoutUsers(trial: ScenarioRun, written: readonly Write[]): Promise<void> {
  await applyCluster(trial, 'open', { size: 1, bootstrap: { restore: { ...restore, auth: 'TurnOff' } } });
  await waitUntilSettled(trial, 'open');
  await expectAllWrites(trial, 'open', written);
}

/** The password has changed since the snapshot. The new one works after the restore, too. */
async function inPlace(trial: ScenarioRun, written: readonly Write[]): Promise<void> {
  const data = { password: Buffer.from('second-password').toString('base64') };
  await trial.api.patch(secretKind, { namespace: trial.namespace, name: 'login' }, { data });
  const before = (await getCluster(trial, 'etcd')).status?.clusterID ?? '';
  assertInvariant((await restoreFirstSnapshot(trial, 'back', before)) === 'Succeeded', 'the data was not replaced');
  const { status } = await waitUntilSettled(trial, 'etcd');
  assertInvariant(status?.clusterID !== before, 'the etcd cluster is still the old one');
  await expectAllWrites(trial, 'etcd', written, '--user=shop:second-password');
}
