// A snapshot of a cluster with TLS and users comes back as docs/restore.md says: beside the cluster, without
// authentication, and in place.
import {
  applyCluster,
  getCluster,
  waitForPlan,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { expectNoSecretLeaks } from '../../support/e2e/secret-leaks.ts';
import { secretKind } from '../../support/e2e/kinds.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  waitForSnapshot,
  createBackupClaim,
  expectAllWrites,
  restoreFirstSnapshot,
  snapshotUnderLoad,
  createSnapshot,
} from '../../support/e2e/snapshots.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { startWriter, type Write } from '../../support/e2e/writer.ts';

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
  group: 'namespace',
  causes: { stalls: ['SnapshotHasAuth'] },
  run: async (run) => {
    await createSecret(run, 'login', { password: 'first-password' });
    await applyCluster(run, 'etcd', secure);
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    await createBackupClaim(run);
    const written = await snapshotUnderLoad(writer, run);
    await writer.verify(1);
    await Promise.all([beside(run, written), withoutUsers(run, written)]);
    await inPlace(run, written);
    await expectNoSecretLeaks(run);
  },
};

/**
 * Without TLS, the operator restores nothing. The users are those of the snapshot. Agents also reach members that
 * accept http and https.
 */
async function beside(run: ScenarioRun, written: readonly Write[]): Promise<void> {
  const spec = { size: 3, bootstrap: { restore } };
  await applyCluster(run, 'again', { ...spec, tls: plainHTTP });
  await waitForPlan(run, 'again', 'SnapshotHasAuth');
  await applyCluster(run, 'again', { ...spec, tls: { client: { mode: 'Allow' }, peer: { mode: 'Require' } } });
  const { status } = await waitUntilSettled(run, 'again');
  assertInvariant(status?.auth?.enabled === true, 'the restored cluster asks for no user');
  await expectAllWrites(run, 'again', written, '--user=shop:first-password');
  await createSnapshot(run, 'of-again', { clusterName: 'again' });
  await waitForSnapshot(run, 'of-again');
}

async function withoutUsers(run: ScenarioRun, written: readonly Write[]): Promise<void> {
  await applyCluster(run, 'open', { size: 1, bootstrap: { restore: { ...restore, auth: 'TurnOff' } } });
  await waitUntilSettled(run, 'open');
  await expectAllWrites(run, 'open', written);
}

/** The password has changed since the snapshot. The new one works after the restore, too. */
async function inPlace(run: ScenarioRun, written: readonly Write[]): Promise<void> {
  const data = { password: Buffer.from('second-password').toString('base64') };
  await run.api.patch(secretKind, { namespace: run.namespace, name: 'login' }, { data });
  const before = (await getCluster(run, 'etcd')).status?.clusterID ?? '';
  assertInvariant((await restoreFirstSnapshot(run, 'back', before)) === 'Succeeded', 'the data was not replaced');
  const { status } = await waitUntilSettled(run, 'etcd');
  assertInvariant(status?.clusterID !== before, 'the etcd cluster is still the old one');
  await expectAllWrites(run, 'etcd', written, '--user=shop:second-password');
}
