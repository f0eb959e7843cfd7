// The example for Argo CD under Argo CD's sync engine, with our health checks. Each sync must end: while one waits,
// Argo CD applies no later commit.
import { conditionOf, deleteCluster, getCluster, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { claimKind, deployments, etcdClusters, etcdOperations, etcdSnapshots } from '../../support/e2e/kinds.ts';
import { memberPods, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { deleteApplication, exampleCommit, sync, withChange, type Commit } from '../../support/gitops/application.ts';

export const argoCD: Scenario = {
  name: 'argo-cd',
  level: 'full',
  group: 'namespace',
  builds: ['argo-cd'],
  causes: { stalls: 'any', unstartablePods: true },
  run: async (run) => {
    // Otherwise it replaces each Pod that the cleanup of the namespace deletes.
    run.atEnd(() => run.api.delete(deployments, { namespace: run.namespace, name: 'shop' }));
    await expectSync(run, example, 'Succeeded');
    await waitUntilBackedUp(run);
    await asApplication(run, 'put', '/shop/greeting', 'hello');
    await scheduleFails(run);
    await operationsInGit(run);
    await hibernateAndWake(run);
    await createAgain(run);
    const value = await asApplication(run, 'get', '/shop/greeting', '--print-value-only');
    assertInvariant(value.trim() === 'hello', `the key has the value "${value}"`);
  },
};

const cluster = 'EtcdCluster/etcd';

/** Without the protection that would keep the test from deleting its namespace. */
const example = withChange(exampleCommit, cluster, { spec: { deletionProtection: false } });

/** So that the sync waits for the object. */
const inWaveOne = { annotations: { 'argocd.argoproj.io/sync-wave': '1' } };

async function expectSync(run: ScenarioRun, commit: Commit, result: 'Succeeded' | 'Failed', cause = ''): Promise<void> {
  const found = await sync(run, commit);
  assertInvariant(found.startsWith(result) && found.includes(cause), `the sync has ended with ${found}`);
}

const waitUntilBackedUp = (run: ScenarioRun) =>
  untilCluster(run, 'etcd', 'to be backed up', (seen) => {
    const { status, message = 'nothing' } = conditionOf(seen, 'BackedUp') ?? {};
    return status === 'True' ? { is: seen } : { seen: message };
  });

/** Runs etcdctl in the Pod of the application, with its login. */
const asApplication = (run: ScenarioRun, ...args: readonly string[]): Promise<string> =>
  until(`the application to ${args.join(' ')}`, async () => ({
    is: await run.kubectl(['-n', run.namespace, 'exec', 'deployment/shop', '--', 'etcdctl', ...args]),
  }));

/** Even in an early wave, a schedule with a mistake fails the sync, and so lets its correction in. */
async function scheduleFails(run: ScenarioRun): Promise<void> {
  const schedule = 'EtcdSnapshotSchedule/nightly';
  const early = withChange(example, schedule, { metadata: inWaveOne });
  const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'mistyped' } };
  const mistake = withChange(early, schedule, { spec: { template: { spec: { destination } } } });
  await expectSync(run, mistake, 'Failed', 'mistyped');
  await expectSync(run, early, 'Succeeded');
}

const withOperation = (commit: Commit, name: string, spec: object): Commit =>
  withChange(commit, `EtcdOperation/${name}`, {
    apiVersion: etcdOperations.apiVersion,
    kind: etcdOperations.kind,
    metadata: { name, ...inWaveOne },
    spec: { clusterName: 'etcd', ...spec },
  });

/** One operation runs once although it has a TTL. Another one waits for a window, and holds up nothing. */
async function operationsInGit(run: ScenarioRun): Promise<void> {
  const { api, namespace } = run;
  const defragment = withOperation(example, 'defragment', { type: 'Defragment', ttlAfterFinished: '1s' });
  await expectSync(run, defragment, 'Succeeded');
  const before = await api.get(etcdOperations, { namespace, name: 'defragment' });
  assertInvariant(before.status?.result === 'Succeeded', 'the sync has not waited for the operation');

  const pods = uidsOf(await memberPods(run, 'etcd'));
  const windows = [{ schedule: `0 3 * * ${String((new Date().getUTCDay() + 3) % 7)}`, duration: '1h' }];
  const closed = withChange(defragment, cluster, { spec: { maintenance: { windows } } });
  await expectSync(run, withOperation(closed, 'restart', { type: 'Restart' }), 'Succeeded');
  await expectStays('the operations', 3, async () => {
    const all = await api.list(etcdOperations, { namespace });
    const seen = all.map(({ metadata, status }) => `${metadata.name} ${status?.result ?? 'open'}`).join();
    const isSame = all[0]?.metadata.uid === before.metadata.uid;
    return isSame && seen === 'defragment Succeeded,restart open' ? { is: true } : { seen };
  });

  await expectSync(run, closed, 'Succeeded');
  const left = (await api.list(etcdOperations, { namespace })).map(({ metadata }) => metadata.name).join();
  assertInvariant(left === 'defragment', `after the commit that removes the restart, there are: ${left}`);
  assertInvariant(uidsOf(await memberPods(run, 'etcd')).join() === pods.join(), 'members have restarted');
}

async function hibernateAndWake(run: ScenarioRun): Promise<void> {
  await expectSync(run, withChange(example, cluster, { spec: { size: 0 } }), 'Succeeded');
  assertInvariant((await memberPods(run, 'etcd')).length === 0, 'the sync has not waited for the hibernation');
  await expectSync(run, example, 'Succeeded');
}

/** The deletion of the Application keeps the data. The sync also ends after a person has deleted the rest. */
async function createAgain(run: ScenarioRun): Promise<void> {
  const { api, namespace } = run;
  const claim = { namespace, name: 'etcd-snapshots' };
  const lost = (await getCluster(run, 'etcd')).status?.lastSnapshot?.name ?? '';
  await deleteApplication(run, example);
  const kept = [await api.get(etcdClusters, { namespace, name: 'etcd' }), await api.get(claimKind, claim)];
  assertInvariant(
    kept.every(({ metadata }) => metadata.deletionTimestamp === undefined),
    'the cluster or its snapshots are deleted with the Application',
  );

  await deleteCluster(run, 'etcd', 'Foreground');
  await run.kubectl(['-n', namespace, 'delete', 'pvc', claim.name]);
  await expectSync(run, example, 'Succeeded');
  const { name = '' } = (await waitUntilBackedUp(run)).status?.lastSnapshot ?? {};
  const [{ status }, { metadata }] = [
    await api.get(etcdSnapshots, { namespace, name }),
    await api.get(claimKind, claim),
  ];
  assertInvariant(
    name !== lost && status?.claimUID === metadata.uid,
    `BackedUp counts ${name}, which is on a lost PVC`,
  );
}
