// The production sample in a namespace that blocks all connections by default, with the policies of the sample for
// that. Only the profile `cloud` enforces them, so these scenarios run only with it.
import type { Destination } from '../../../src/crd/schema/destination.ts';
import { applyDefaultDeny } from '../../support/e2e/cloud.ts';
import { conditionOf, untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdctlAsAdmin, putAsAdmin, secureSpec, waitUntilRecorded } from '../../support/e2e/histories.ts';
import { etcdClusters, etcdSnapshots, networkPolicyKind } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { createNamespace, removeNamespace } from '../../support/e2e/namespace.ts';
import { applyProduction } from '../../support/e2e/production.ts';
import { createSecret, startExternalS3, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createSnapshot } from '../../support/e2e/snapshots.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';
import { installLikeBitnami } from '../../support/move-in/statefulsets.ts';
import { applyManifest, etcdc, standbyName } from '../../support/move-in/steps.ts';
import { move } from '../standby/migration.ts';

const local = { level: 'full', group: 'namespace', onlyLocal: true } as const;

/** With a restore of deleted keys. */
export const storeInside: Scenario = {
  ...local,
  name: 'default-deny-store-inside',
  builds: ['versitygw'],
  async run(run) {
    const store = { ...run, namespace: `${run.namespace}-store` };
    await createNamespace(run.api, store.namespace);
    run.atEnd(() => removeNamespace(run.api, store.namespace));
    const destination = await startS3(store);
    await applyDefaultDeny(run, 'etcd-store-inside', { 'object-store': store.namespace, '9000': '7070' });
    const writer = await startProduction(run, destination);
    await restoreDeletedKey(run);
    await expectServedThroughout(writer, 3);
    await expectOnlyListedSources(run, store);
  },
};

export const storeOutside: Scenario = {
  ...local,
  name: 'default-deny-store-outside',
  builds: ['versitygw'],
  causes: { stalls: ['StoreRefused'] },
  async run(run) {
    const destination = await startExternalS3(run);
    await applyDefaultDeny(run, 'etcd-store-outside');
    await expectServedThroughout(await startProduction(run, destination), 3);
    await expectHints(run);
  },
};

export const migrationUnderDefaultDeny: Scenario = {
  ...local,
  name: 'default-deny-migration',
  builds: ['etcd-3.5'],
  async run(run) {
    await applyDefaultDeny(run, 'etcd-migration-source');
    await move(run, await installLikeBitnami(run), async () => {
      await applyManifest(run);
      const networkPolicy = { enabled: true, clients: [{ podSelector: {} }] };
      await run.api.patch(etcdClusters, { namespace: run.namespace, name: standbyName }, { spec: { networkPolicy } });
    });
  },
};

/**
 * Creates the sample under the name `etcd`, for three small nodes and with the users of the tests. Resolves when its
 * first snapshot has passed the restore test, and the continuous backup runs.
 */
async function startProduction(run: ScenarioRun, destination: Destination): Promise<Writer> {
  const { api, namespace } = run;
  await createSecret(run, 'login', { password: 'the-password' });
  await applyProduction(run, 'etcd', destination, { auth: secureSpec.auth });
  await waitUntilSettled(run, 'etcd');
  const writer = await startWriter(run, 'etcd', { rate: 5 });
  const message = await until('the first snapshot of the schedule', async () => {
    const all = await api.list(etcdSnapshots, { namespace });
    const { status } = all.find(({ metadata }) => metadata.name.startsWith('etcd-nightly')) ?? {};
    return status?.result === 'Succeeded' ? { is: status.message ?? '' } : { seen: status?.message ?? 'none' };
  });
  run.logProgress(message);
  await untilCluster(run, 'etcd', 'to be backed up', (seen) => {
    const backedUp = conditionOf(seen, 'BackedUp');
    const isSo = backedUp?.status === 'True' && seen.status?.backup?.from !== undefined;
    return isSo ? { is: true } : { seen: JSON.stringify(backedUp) };
  });
  return writer;
}

async function restoreDeletedKey(run: ScenarioRun): Promise<void> {
  const revision = await putAsAdmin(run, '/shop/a', 'the-old-value');
  await etcdctlAsAdmin(run, 'etcd', 'del', '/shop/a');
  await waitUntilRecorded(run);
  run.logProgress(await etcdc(run, 'restore', 'etcd', '--prefix=/shop/', `--at=${revision}`, '--yes'));
  const value = await etcdctlAsAdmin(run, 'etcd', 'get', '--print-value-only', '/shop/a');
  assertInvariant(value === 'the-old-value', `the restored key has the value "${value}"`);
}

/** The Pod of the store, in another namespace, reaches the metrics of a member only when the cluster lists it. */
async function expectOnlyListedSources(run: ScenarioRun, store: ScenarioRun): Promise<void> {
  const [member] = await memberPods(run, 'etcd');
  const get = ['/bin/busybox', 'wget', '-q', '-O-', `http://${member?.status?.podIP}:2381/health`];
  const ask = () => run.kubectl(['exec', 's3', '--container=files', `--namespace=${store.namespace}`, '--', ...get]);
  const answer = await ask().catch(String);
  assertInvariant(answer.includes('Connection refused'), `a source that is not listed gets: ${answer}`);
  const metrics = [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': store.namespace } } }];
  await run.api.patch(
    etcdClusters,
    { namespace: run.namespace, name: 'etcd' },
    { spec: { networkPolicy: { metrics } } },
  );
  await until('a listed source to get an answer', async () => ({ is: await ask() }));
}

/** Without the rule for the store, and then without that for the members, a snapshot names the cause. */
async function expectHints(run: ScenarioRun): Promise<void> {
  const { api, namespace } = run;
  const expectHint = async (name: string, subject: string) => {
    await createSnapshot(run, name, { destination: undefined, deletionPolicy: 'Retain' });
    const hint = new RegExp(`The ${subject} .*NetworkPolicy`);
    const told = await until(`the snapshot ${name} to name a NetworkPolicy`, async () => {
      const { message = '', result } = (await api.get(etcdSnapshots, { namespace, name })).status ?? {};
      assertInvariant(result !== 'Succeeded', `the snapshot ${name} was not blocked`);
      return hint.test(message) ? { is: message } : { seen: message };
    });
    run.logProgress(told);
    await api.delete(etcdSnapshots, { namespace, name });
  };
  await api.delete(networkPolicyKind, { namespace, name: 'etcd-store-outside' });
  await expectHint('without-store', 'store');
  await applyDefaultDeny(run, 'etcd-store-outside');
  const egress = [{ ports: [{ port: 53, protocol: 'UDP' }, { port: 2380 }] }];
  await api.patch(networkPolicyKind, { namespace, name: 'etcd-egress' }, { spec: { egress } });
  await expectHint('without-members', 'member');
  await applyDefaultDeny(run, 'etcd-store-outside');
}
