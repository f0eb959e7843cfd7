// A namespace with TLS, EtcdUsers and continuous backup is restored: beside the original, and twice in its place.
import {
  applyCluster,
  getCluster,
  untilCluster,
  waitForPlan,
  waitUntilSettled,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { adminUserFlag, secureSpec, waitUntilRecorded } from '../../support/e2e/histories.ts';
import { etcdClusters, etcdSnapshots, podKind } from '../../support/e2e/kinds.ts';
import {
  backUpNamespace,
  createTargetNamespace,
  restoreObjects,
  restoreVolumes,
  type NamespaceBackup,
} from '../../support/e2e/namespace-backup.ts';
import { removeNamespace } from '../../support/e2e/namespace.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectAllWrites } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter, type TimedWrite } from '../../support/e2e/writer.ts';
import {
  applyUser,
  etcdctlWith,
  expectMatch,
  runShell,
  tenantClientOf,
  type TenantClient,
} from '../../support/tenants/scenario.ts';
import { commandsIn } from '../../support/wording.ts';

export const namespaceRestore: Scenario = {
  name: 'namespace-restore',
  level: 'full',
  builds: ['versitygw'],
  group: 'nodes',
  timeoutSeconds: 1200,
  causes: { stalls: 'any', unstartablePods: true },
  async run(run) {
    const store = await otherNamespace(run, 'store');
    await createS3Credentials(run);
    await createSecret(run, 'login', { password: 'the-password' });
    const spec = { ...secureSpec, size: 3, backup: { destination: await startS3(store), history: {} } };
    await applyCluster(run, 'etcd', spec);
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd', { rate: 5 });
    const users = await Promise.all(['Certificate', 'Password'].map((login) => createUser(run, login)));
    await waitUntilRecorded(run);
    const saved = { users, writes: await writer.acknowledged() };
    const backup = await backUpNamespace(run);
    run.logProgress(`saved ${backup.objects.length} objects, and the volumes`);

    await writer.waitForWrites(25);
    const failedBefore = (await writer.progress()).maybe;
    const drill = await otherNamespace(run, 'drill');
    await restoreBesideOriginal(drill, backup);
    await expectWorking(drill, saved);
    const failed = (await writer.progress()).maybe - failedBefore;
    assertInvariant(failed === 0, `${failed} writes to the original failed`);
    await run.api.delete(etcdClusters, { namespace: drill.namespace, name: 'etcd' });
    const all = await writer.acknowledged();
    await writer.verify(3);
    await waitUntilRecorded(run);

    await restoreInPlace(run, backup, 'none');
    expectMatch((await waitForPlan(run, 'etcd', 'RetainedPVCs')).status?.plan?.action ?? '', /fromBackup/);
    await choose(run, { retainedClaims: 'Ignore', fromBackup: { policy: 'Required' } });
    await expectWorking(run, { users, writes: all });

    await restoreInPlace(run, backup, 'files');
    await expectWorking(run, saved);
  },
};

async function otherNamespace(run: ScenarioRun, suffix: string): Promise<ScenarioRun> {
  const other = { ...run, namespace: `${run.namespace}-${suffix}` };
  await createTargetNamespace(other);
  run.atEnd(() => loseNamespace(other));
  return other;
}

/** Removes a namespace, and leaves its data in the store. */
async function loseNamespace({ api, namespace }: ScenarioRun): Promise<void> {
  for (const { metadata } of await api.list(etcdSnapshots, { namespace }))
    await api.patch(etcdSnapshots, { namespace, name: metadata.name }, { spec: { deletionPolicy: 'Retain' } });
  await removeNamespace(api, namespace);
}

async function createUser(run: ScenarioRun, login: string): Promise<TenantClient> {
  const at = { namespace: run.namespace, name: login.toLowerCase() };
  await applyUser(run, at, {
    cluster: { name: 'etcd' },
    login,
    permissions: [{ access: 'ReadWrite', prefix: '/shop/' }],
  });
  return tenantClientOf(run, at);
}

const choose = ({ api, namespace }: ScenarioRun, bootstrap: object) =>
  api.patch(etcdClusters, { namespace, name: 'etcd' }, { spec: { bootstrap } });

/** The EtcdCluster comes last, so that the copied Pods are first left to themselves. */
async function restoreBesideOriginal(run: ScenarioRun, backup: NamespaceBackup): Promise<void> {
  await restoreObjects(
    run,
    backup.objects.filter(({ kind }) => kind !== etcdClusters),
  );
  await restoreVolumes(run, backup, 'files');
  for (const name of [...backup.members, 'etcd-recorder'])
    await until(`the copy of ${name} to refuse its work`, async () => {
      const seen = JSON.stringify((await run.api.get(podKind, { namespace: run.namespace, name })).status);
      return /created-in-namespace[^ ]*: no such file|a copy from a backup/.test(seen) ? { is: true } : { seen };
    });
  await restoreObjects(
    run,
    backup.objects.filter(({ kind }) => kind === etcdClusters),
  );
  expectMatch((await waitForPlan(run, 'etcd', 'RetainedPVCs')).status?.plan?.action ?? '', /to Recover/);
  await choose(run, { retainedClaims: 'Recover' });
}

/** `Recover` is set before the files are back. */
async function restoreInPlace(run: ScenarioRun, backup: NamespaceBackup, contents: 'files' | 'none'): Promise<void> {
  await loseNamespace(run);
  await createTargetNamespace(run);
  await restoreObjects(run, backup.objects);
  await choose(run, { retainedClaims: 'Recover' });
  await waitForPlan(run, 'etcd', 'WaitingForOldCluster');
  await restoreVolumes(run, backup, contents);
}

/**
 * Each member has the writes, the logins from before work, the backup goes on, and the advice removes the leftovers.
 */
async function expectWorking(
  run: ScenarioRun,
  { users, writes }: { users: readonly TenantClient[]; writes: readonly TimedWrite[] },
): Promise<void> {
  const { namespace } = run;
  await untilCluster(run, 'etcd', 'to have data', ({ status }) =>
    status?.clusterID === undefined ? { seen: status?.plan?.message ?? '' } : { is: true },
  );
  await waitUntilSettled(run, 'etcd');
  await expectAllWrites(run, 'etcd', writes, adminUserFlag);
  for (const { name, secret } of users) {
    const { endpoints } = (await tenantClientOf(run, { namespace, name })).secret;
    const etcdctl = await etcdctlWith(run, { ...secret, endpoints });
    expectMatch(await etcdctl(['put', `/shop/${name}`, 'x']), /^OK$/);
  }
  await waitUntilRecorded(run);
  const warnings = await run.kubectl([
    'events',
    `--namespace=${namespace}`,
    '--for=etcdcluster/etcd',
    '--types=Warning',
  ]);
  run.logProgress(warnings);
  assertInvariant(!/HistoryShortened|EarlierBackups/.test(warnings), `a false warning: ${warnings}`);
  const { also = [] } = (await getCluster(run, 'etcd')).status?.plan ?? {};
  const leftovers = also.find(({ reason }) => reason === 'LeftoverObjects');
  expectMatch(await runShell(run, commandsIn(leftovers).join('\n')), /persistentvolumeclaim .* deleted/);
  await untilCluster(run, 'etcd', 'to have no warning', ({ status }) =>
    (status?.plan?.also ?? []).length === 0 ? { is: true } : { seen: JSON.stringify(status?.plan) },
  );
}
