// This version replaces the previous release while the agents of that release work: a recorder, a feeder, or the Pod of
// a restore.
import { readFile } from 'node:fs/promises';
import { labels } from '../../../src/crd/labels.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { setOldImage } from '../../support/documents/rollback.ts';
import { openShell } from '../../support/documents/shell.ts';
import { buildEarlierRelease } from '../../support/e2e/earlier-release.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  requestRestore,
  waitForBackedUp,
  expectBeforeMistake,
  adminUserFlag,
  pointInTime,
  putAsAdmin,
  waitUntilRecorded,
  waitForRestore,
  secureSpec,
  timeBeforeMistake,
} from '../../support/e2e/histories.ts';
import { etcdOperations, podKind } from '../../support/e2e/kinds.ts';
import { memberURLs } from '../../support/e2e/members.ts';
import {
  installEarlierRelease,
  expectNoRestarts,
  waitUntilObserved,
  replaceOperator,
  replaceOperatorBy,
  restartFingerprints,
} from '../../support/e2e/operator-upgrades.ts';
import { operatorNamespace, operatorPodNames } from '../../support/e2e/operator.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim, expectAllWrites, volumeDestination } from '../../support/e2e/snapshots.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';
import {
  requestSwitch,
  standbyName,
  expectNothingLost,
  waitUntilReadyToSwitch,
  startClients,
  waitForSwitch,
} from '../../support/move-in/steps.ts';
import { tenantClientOf, startPasswordWriter, tryWrite } from '../../support/tenants/scenario.ts';

const common = {
  group: 'operator',
  onlyLocal: true,
  prepare: buildEarlierRelease,
} satisfies Partial<Scenario>;

const clusters = ['etcd', 'old', standbyName];

/** An upgrade, a rollback and a second upgrade. The rollback changes only the image, with the command of the guide. */
export const upgradeWithAgents: Scenario = {
  ...common,
  name: 'operator-upgrade-with-agents',
  level: 'core',
  causes: { stalls: ['Replaced'] },
  run: async (run) => {
    const { oldImage, newImage, changeImage, backup, migration } = await beginWithPreviousRelease(run);
    await changeImage(oldImage, () => replaceOperator(run));
    await changeImage(newImage, () => rollBack(run, oldImage));
    await backup.restoresAllWrites('rolled-back');
    await changeImage(oldImage, () => replaceOperator(run));
    // The restores start two clusters, which would take the CPU from a cutover that has 10 s.
    await migration.switches();
    await backup.restores();
  },
};

/**
 * Old agents usually run only for seconds after the upgrade. Here `--agent-image` keeps them, and the old feeder does
 * the cutover.
 */
export const upgradeWithOldAgents: Scenario = {
  ...common,
  name: 'operator-upgrade-old-agents',
  level: 'full',
  causes: { stalls: ['Replaced'] },
  run: async (run) => {
    const agentImage = await installEarlierRelease(run);
    const [backup, migration] = await Promise.all([beginBackup(run), beginMigration(run)]);
    await replaceOperator(run, { agentImage });
    await waitUntilObserved(run, clusters);
    await Promise.all([backup.continues(), migration.follows()]);
    await waitForBackedUp(run, 'True HistoryOnTime', Date.now());
    await expectAgents(run, agentImage);
    await migration.switches();
  },
};

export const upgradeDuringRestore: Scenario = {
  ...common,
  name: 'operator-upgrade-during-restore',
  level: 'full',
  run: async (run) => {
    const { api, namespace } = run;
    await installEarlierRelease(run);
    await createWithBackup(run, 3);
    const writer = await startWriter(run, 'etcd');
    const { time, written } = await timeBeforeMistake(run, writer);
    await writer.verify(3);
    const name = await requestRestore(run, pointInTime(run, time));
    await until('the Pod of the restore', async () => {
      const found = await api.list(podKind, { namespace, labels: labels.restores });
      return found.length > 0 ? { is: true } : { seen: 'none' };
    });
    // During a rolling update, the old operator could finish the restore by itself.
    await stopOperator(run);
    const { status } = await api.get(etcdOperations, { namespace, name });
    assertInvariant(status?.result === undefined, 'the old operator has finished the restore');
    run.logProgress(`the old operator has stopped at: ${status?.message ?? ''}`);

    await replaceOperator(run);
    await waitForRestore(run, name);
    await waitUntilSettled(run, 'etcd');
    await expectBeforeMistake(run, 'etcd', written);
    await waitForBackedUp(run, 'True HistoryOnTime');
  },
};

/** `etcd` gets a continuous backup and an EtcdUser, and `old` becomes the source of a migration. */
async function beginWithPreviousRelease(run: ScenarioRun) {
  const oldImage = await installEarlierRelease(run);
  const [backup, migration] = await Promise.all([beginBackup(run), beginMigration(run)]);
  const starts = await restartFingerprints(run, clusters);
  /** Replaces the image `from`, with the CRDs and roles of this checkout, and expects that nothing is interrupted. */
  const changeImage = async (from: string, replace: () => Promise<void>) => {
    await expectAgents(run, from);
    await replace();
    await waitUntilObserved(run, clusters);
    await until(`the operator to replace the agents with ${from}`, async () => {
      const left = await agentsWith(run, from);
      return left.length === 0 ? { is: true } : { seen: left.join(', ') };
    });
    await Promise.all([backup.continues(), migration.follows()]);
    await expectNoRestarts(starts, await restartFingerprints(run, clusters));
  };
  return { oldImage, newImage: await imageReference('operator'), changeImage, backup, migration };
}

async function rollBack(run: ScenarioRun, image: string): Promise<void> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const kubeconfig = await readFile(run.kubeconfig, 'utf8');
  await using shell = await openShell({ kubectl: local.kubectlPath, kubeconfig, namespace });
  await replaceOperatorBy(run, () => setOldImage(shell, image));
}

/** The spec has no `tls`, so the cluster has mutual TLS, and each version applies its own defaults to it. */
async function createWithBackup(run: ScenarioRun, size: number): Promise<void> {
  const { tls: _, ...spec } = secureSpec;
  await Promise.all([createBackupClaim(run), createSecret(run, 'login', { password: 'the-password' })]);
  await applyCluster(run, 'etcd', { ...spec, size, backup: { destination: volumeDestination, history: {} } });
  await waitUntilSettled(run, 'etcd');
}

/** Resolves to the checks for the time after the upgrade. */
async function beginBackup(run: ScenarioRun) {
  await createWithBackup(run, 1);
  const writer = await startPasswordWriter(run);
  const user = await tenantClientOf(run, { namespace: run.namespace, name: 'shop' });
  const { from } = await waitForBackedUp(run, 'True HistoryOnTime');
  const { time, written } = await timeBeforeMistake(run, writer);
  return {
    async continues() {
      const said = await tryWrite({ ...user, prefix: '/writer/' });
      assertInvariant(said === 'OK', `the password from before the upgrade does not work: ${said}`);
      const state = await waitUntilRecorded(run);
      assertInvariant(state.interruptions.length === 0, `the recorder says ${JSON.stringify(state)}`);
    },
    restoresAllWrites: (name: string) => restoresAllWrites(run, writer, name),
    async restores() {
      await applyCluster(run, 'before', { ...secureSpec, bootstrap: { restore: pointInTime(run, time) } });
      await expectServedThroughout(writer, 1);
      await restoresAllWrites(run, writer, 'after');
      await waitUntilSettled(run, 'before');
      await expectBeforeMistake(run, 'before', written);
      const now = await waitForBackedUp(run, 'True HistoryOnTime');
      assertInvariant(now.from === from && now.interruptions === undefined, `the backup is ${JSON.stringify(now)}`);
    },
  };
}

/** The only base snapshot is older than the upgrade, so this restore replays all writes during the upgrade. */
async function restoresAllWrites(run: ScenarioRun, writer: Writer, name: string): Promise<void> {
  const written = await writer.acknowledged();
  // The last segment can have writes behind its own time. So the time to restore is one at which the store had them
  // all.
  await waitUntilRecorded(run);
  const time = Date.now();
  await putAsAdmin(run, 'later', 'made');
  await applyCluster(run, name, { ...secureSpec, bootstrap: { restore: pointInTime(run, time) } });
  await waitUntilSettled(run, name);
  await expectAllWrites(run, name, written, adminUserFlag);
}

/** Resolves to the checks for the time after the upgrade. */
async function beginMigration(run: ScenarioRun) {
  await applyCluster(run, 'old', { size: 1, tls: plainHTTP });
  const endpoint = (await waitUntilSettled(run, 'old')).status?.endpoint ?? '';
  await applyCluster(run, standbyName, {
    size: 3,
    tls: plainHTTP,
    standby: { endpoints: { urls: [endpoint] }, services: ['old-client'] },
  });
  const clients = await startClients(run, { endpoint, urls: await memberURLs(run, 'old'), client: {} });
  await waitUntilReadyToSwitch(run);
  const { clusterID } = (await getCluster(run, standbyName)).status ?? {};
  return {
    async follows() {
      await clients.open.waitForWrites(20);
      const revision = (await clients.open.acknowledged()).at(-1)?.revision ?? Infinity;
      await until('the standby to have a write from after the upgrade', async () => {
        const { status } = await getCluster(run, standbyName);
        // Each base snapshot gives the standby another cluster ID.
        assertInvariant(status?.clusterID === clusterID, 'the migration has restarted from a snapshot');
        return (status?.standby?.revision ?? 0) >= revision ? { is: true } : { seen: JSON.stringify(status?.plan) };
      });
    },
    async switches() {
      await waitForSwitch(run, await requestSwitch(run));
      await expectNothingLost(run, clients);
    },
  };
}

/** The names of the running agents with this image. */
async function agentsWith({ api, namespace }: ScenarioRun, image: string): Promise<readonly string[]> {
  const running = (await api.list(podKind, { namespace })).filter(({ status }) => status?.phase === 'Running');
  return running
    .filter(({ spec }) => spec?.containers.some((container) => container.image === image))
    .map(({ metadata }) => metadata.name);
}

async function expectAgents(run: ScenarioRun, image: string): Promise<void> {
  const agents = await agentsWith(run, image);
  const missing = ['etcd-recorder', `${standbyName}-feeder`].filter(
    (name) => !agents.some((pod) => pod.startsWith(name)),
  );
  assertInvariant(missing.length === 0, `no Pod with the image ${image} runs as ${missing.join(', ')}`);
}

async function stopOperator(run: ScenarioRun): Promise<void> {
  await run.kubectl(['scale', 'deployment/etcd-operator', '--replicas=0', '--namespace', operatorNamespace]);
  await until('the operator to end', async () => {
    const left = await operatorPodNames(run);
    return left.length === 0 ? { is: true } : { seen: left.join(', ') };
  });
}
