// Nothing turns authentication off behind the back of tenants: no old snapshot, no option of a restore, and no single
// edit.
import { applyCluster, getCluster, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdOperations } from '../../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  waitForSnapshot,
  createBackupClaim,
  restoreFirstSnapshot,
  createSnapshot,
} from '../../support/e2e/snapshots.ts';
import { expectThroughout, until, type Observation } from '../../support/e2e/wait.ts';
import {
  applyUser,
  asRoot,
  expectMatch,
  tenantClientOf,
  requireTLS,
  authDelegatingTo,
  tenantNamespace,
  untilUser,
  tryWrite,
  type TenantClient,
} from '../../support/tenants/scenario.ts';

const open = { size: 1, tls: requireTLS, rollout: { onlyMember: 'Restart' } } as const;

export const tenantsRestore: Scenario = {
  name: 'tenants-restore',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['SnapshotLacksAuth'] },
  run: async (run) => {
    const namespace = await tenantNamespace(run, 'shop');
    await applyCluster(run, 'etcd', open);
    await waitUntilSettled(run, 'etcd');
    expectMatch(await (await asRoot(run))(['put', '/of-the-owner', 'private']), /^OK$/);
    await createBackupClaim(run);
    await createSnapshot(run, 'early');
    await waitForSnapshot(run, 'early');
    await applyCluster(run, 'etcd', { ...open, auth: authDelegatingTo(namespace) });
    await waitUntilSettled(run, 'etcd');
    await applyUser(run, { namespace, name: 'app' });
    const tenant = await tenantClientOf(run, { namespace, name: 'app' });
    await createSnapshot(run, 'first');
    await waitForSnapshot(run, 'first');

    await expectThroughout('the keys of the owner are closed', restores(run, tenant), () => isClosed(tenant));

    await applyCluster(run, 'etcd', { ...open, auth: { ...authDelegatingTo(), enabled: false } });
    await untilCluster(run, 'etcd', 'to warn of the certificate', ({ status }) => {
      const seen = JSON.stringify(status?.plan);
      return /TenantsHaveAllRights/.test(seen) ? { is: true } : { seen };
    });
    assertInvariant('seen' in (await isClosed(tenant)), 'the warning is wrong: the certificate opens nothing');
  },
};

async function isClosed({ etcdctl }: TenantClient): Promise<Observation<true>> {
  const seen = await etcdctl(['get', '/of-the-owner', '--print-value-only']);
  if (seen === 'private') return { seen };
  // Only a refusal shows that the key is closed: etcdctl also fails while no member runs.
  if (!/permission denied|authentication failed/.test(seen)) throw new Error(`etcd has not refused: ${seen}`);
  return { is: true };
}

async function restores(run: ScenarioRun, tenant: TenantClient): Promise<void> {
  const clusterID = (await getCluster(run, 'etcd')).status?.clusterID ?? '';
  await isRefused(run, 'turn-off', {
    clusterID,
    restore: { source: 'Snapshot', snapshotName: 'first', auth: 'TurnOff' },
  });
  await isRefused(run, 'too-early', { clusterID, restore: { source: 'Snapshot', snapshotName: 'early' } });
  assertInvariant(
    (await waitUntilSettled(run, 'etcd')).status?.clusterID === clusterID,
    'a refused restore has replaced the data',
  );
  assertInvariant((await restoreFirstSnapshot(run, 'back', clusterID)) === 'Succeeded', 'the data was not replaced');
  await untilUser(run, tenant);
  await until('the same certificate to write again', async () => {
    const seen = await tryWrite(tenant);
    return seen === 'OK' ? { is: true } : { seen };
  });
}

async function isRefused(run: ScenarioRun, name: string, spec: object): Promise<void> {
  const metadata = { namespace: run.namespace, name };
  const object: object = { metadata, spec: { clusterName: 'etcd', type: 'Restore', ...spec } };
  await run.api.create(etcdOperations, object);
  const message = await until(`the operation ${name} to be refused`, async () => {
    const { status } = await run.api.get(etcdOperations, metadata);
    const isSaid = status?.conditions?.some(({ reason }) => reason === 'SnapshotLacksAuth') === true;
    return isSaid ? { is: status.message } : { seen: status?.message ?? 'no status yet' };
  });
  run.logProgress(`${name}: ${message ?? ''}`);
  await run.api.delete(etcdOperations, metadata);
  await untilCluster(run, 'etcd', 'to forget the restore', ({ status }) =>
    status?.restore === undefined ? { is: true } : { seen: status.plan?.message ?? '' },
  );
}
