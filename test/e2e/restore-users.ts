// A snapshot of a cluster with TLS and users comes back as docs/restore.md says: beside the cluster, without authentication, and in place.
import { applyCluster, getCluster, planned, settled, type Wish } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import { keepsSecrets } from '../support/e2e/kept-secrets.ts';
import { secrets } from '../support/e2e/kinds.ts';
import { createSecret } from '../support/e2e/s3.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { complete, createClaim, hasAll, replaced, savedUnder, take } from '../support/e2e/snapshots.ts';
import { startWriter, type Write } from '../support/e2e/writer.ts';

/** The writer is the user `client`. A person logs in as `shop`. */
const secure: Wish = {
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
    await settled(trial, 'etcd');
    const writer = await startWriter(trial, 'etcd');
    await createClaim(trial);
    const written = await savedUnder(writer, trial);
    await writer.verify(1);
    await Promise.all([beside(trial, written), withoutUsers(trial, written)]);
    await inPlace(trial, written);
    await keepsSecrets(trial);
  },
};

/** Without TLS, the operator restores nothing. The users are those of the snapshot. Agents also reach members that accept http and https. */
async function beside(trial: Trial, written: readonly Write[]): Promise<void> {
  const wish = { size: 3, bootstrap: { restore } };
  await applyCluster(trial, 'again', wish);
  await planned(trial, 'again', 'SnapshotHasAuth');
  await applyCluster(trial, 'again', { ...wish, tls: { client: { mode: 'Allow' }, peer: { mode: 'Require' } } });
  const { status } = await settled(trial, 'again');
  promise(status?.auth?.enabled === true, 'the restored cluster asks for no user');
  await hasAll(trial, 'again', written, '--user=shop:first-password');
  await take(trial, 'of-again', { clusterName: 'again' });
  await complete(trial, 'of-again');
}

async function withoutUsers(trial: Trial, written: readonly Write[]): Promise<void> {
  await applyCluster(trial, 'open', { size: 1, bootstrap: { restore: { ...restore, auth: 'TurnOff' } } });
  await settled(trial, 'open');
  await hasAll(trial, 'open', written);
}

/** The password has changed since the snapshot. The new one works after the restore, too. */
async function inPlace(trial: Trial, written: readonly Write[]): Promise<void> {
  const data = { password: Buffer.from('second-password').toString('base64') };
  await trial.api.patch(secrets, { namespace: trial.namespace, name: 'login' }, { data });
  const before = (await getCluster(trial, 'etcd')).status?.clusterID ?? '';
  promise((await replaced(trial, 'back', before)) === 'Succeeded', 'the data was not replaced');
  const { status } = await settled(trial, 'etcd');
  promise(status?.clusterID !== before, 'the etcd cluster is still the old one');
  await hasAll(trial, 'etcd', written, '--user=shop:second-password');
}
