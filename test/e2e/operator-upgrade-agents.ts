// This version replaces the previous release while the agents of that release work: a recorder, a feeder, or the Pod of a restore.
import { labels } from '../../src/crd/labels.ts';
import { buildEarlier } from '../support/e2e/earlier.ts';
import { applyCluster, getCluster, settled } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import {
  askForRestore,
  backedUp,
  isBeforeMistake,
  login,
  pointInTime,
  putAsAdmin,
  recorded,
  restoreSucceeds,
  secure,
  timeBeforeMistake,
} from '../support/e2e/histories.ts';
import { etcdOperations, pods } from '../support/e2e/kinds.ts';
import { memberURLs } from '../support/e2e/members.ts';
import {
  installEarlier,
  noneRestarted,
  observedAgain,
  replaceOperator,
  startsOf,
} from '../support/e2e/operator-upgrades.ts';
import { operatorNamespace, replicas } from '../support/e2e/operator.ts';
import { createSecret } from '../support/e2e/s3.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { createClaim, hasAll, volume } from '../support/e2e/snapshots.ts';
import { servedThroughout } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter, type Writer } from '../support/e2e/writer.ts';
import { askForSwitch, copy, nothingLost, readyToSwitch, startClients, switched } from '../support/move-in/steps.ts';
import { loginOf, startPasswordWriter, write } from '../support/tenants/trial.ts';

const common = {
  lane: 'operator',
  onlyLocal: true,
  prepare: (report) => buildEarlier(report, 'previous-release'),
} satisfies Partial<Scenario>;

const clusters = ['etcd', 'old', copy];

/** `etcd` has a continuous backup and an EtcdUser. `old` is the source of a migration. */
export const upgradeWithAgents: Scenario = {
  ...common,
  name: 'operator-upgrade-with-agents',
  level: 'core',
  run: async (trial) => {
    const oldImage = await installEarlier(trial, 'previous-release');
    const [backup, migration] = await Promise.all([beginBackup(trial), beginMigration(trial)]);
    const starts = await startsOf(trial, clusters);
    await expectOldAgents(trial, oldImage);

    await replaceOperator(trial);
    await observedAgain(trial, clusters);
    await until('the new operator to replace the old agents', async () => {
      const left = await agentsWith(trial, oldImage);
      return left.length === 0 ? { is: true } : { seen: left.join(', ') };
    });
    await Promise.all([backup.continues(), migration.follows()]);
    await noneRestarted(starts, await startsOf(trial, clusters));
    await Promise.all([backup.restores(), migration.switches()]);
  },
};

/** Old agents usually run only for seconds after the upgrade. Here `--agent-image` keeps them, and the old feeder does the cutover. */
export const upgradeWithOldAgents: Scenario = {
  ...common,
  name: 'operator-upgrade-old-agents',
  level: 'full',
  run: async (trial) => {
    const agentImage = await installEarlier(trial, 'previous-release');
    const [backup, migration] = await Promise.all([beginBackup(trial), beginMigration(trial)]);
    await replaceOperator(trial, { agentImage });
    await observedAgain(trial, clusters);
    await Promise.all([backup.continues(), migration.follows()]);
    await backedUp(trial, 'True HistoryOnTime', Date.now());
    await expectOldAgents(trial, agentImage);
    await migration.switches();
  },
};

export const upgradeDuringRestore: Scenario = {
  ...common,
  name: 'operator-upgrade-during-restore',
  level: 'full',
  run: async (trial) => {
    const { api, namespace } = trial;
    await installEarlier(trial, 'previous-release');
    await createWithBackup(trial, 3);
    const writer = await startWriter(trial, 'etcd');
    const { time, written } = await timeBeforeMistake(trial, writer);
    await writer.verify(3);
    const name = await askForRestore(trial, pointInTime(trial, time));
    await until('the Pod of the restore', async () => {
      const found = await api.list(pods, { namespace, labels: labels.restores });
      return found.length > 0 ? { is: true } : { seen: 'none' };
    });
    // During a rolling update, the old operator could finish the restore by itself.
    await stopOperator(trial);
    const { status } = await api.get(etcdOperations, { namespace, name });
    promise(status?.result === undefined, 'the old operator has finished the restore');
    trial.tell(`the old operator has stopped at: ${status?.message ?? ''}`);

    await replaceOperator(trial);
    await restoreSucceeds(trial, name);
    await settled(trial, 'etcd');
    await isBeforeMistake(trial, 'etcd', written);
    await backedUp(trial, 'True HistoryOnTime');
  },
};

async function createWithBackup(trial: Trial, size: number): Promise<void> {
  await Promise.all([createClaim(trial), createSecret(trial, 'login', { password: 'the-password' })]);
  await applyCluster(trial, 'etcd', { ...secure, size, backup: { destination: volume, history: {} } });
  await settled(trial, 'etcd');
}

/** Resolves to the checks for the time after the upgrade. */
async function beginBackup(trial: Trial) {
  await createWithBackup(trial, 1);
  const writer = await startPasswordWriter(trial);
  const user = await loginOf(trial, { namespace: trial.namespace, name: 'shop' });
  const { from } = await backedUp(trial, 'True HistoryOnTime');
  const { time, written } = await timeBeforeMistake(trial, writer);
  return {
    async continues() {
      const said = await write({ ...user, prefix: '/writer/' });
      promise(said === 'OK', `the password from before the upgrade does not work: ${said}`);
      const state = await recorded(trial);
      promise(state.interruptions.length === 0, `the recorder says ${JSON.stringify(state)}`);
    },
    async restores() {
      await applyCluster(trial, 'before', { ...secure, bootstrap: { restore: pointInTime(trial, time) } });
      await restoresAcrossUpgrade(trial, writer);
      await settled(trial, 'before');
      await isBeforeMistake(trial, 'before', written);
      const now = await backedUp(trial, 'True HistoryOnTime');
      // The previous release counted a base from the second in which it ended, which is one too early.
      const startsAlike = Date.parse(now.from ?? '') - Date.parse(from ?? '') <= 1_000;
      promise(startsAlike && now.interruptions === undefined, `the backup is ${JSON.stringify(now)}`);
    },
  };
}

/** The only base snapshot is older than the upgrade, so this restore replays all writes during the upgrade. */
async function restoresAcrossUpgrade(trial: Trial, writer: Writer): Promise<void> {
  await servedThroughout(writer, 1);
  // The last segment can have writes behind its own time. So the time to restore is one at which the store had them all.
  await recorded(trial);
  const time = Date.now();
  await putAsAdmin(trial, 'later', 'made');
  await applyCluster(trial, 'after', { ...secure, bootstrap: { restore: pointInTime(trial, time) } });
  await settled(trial, 'after');
  await hasAll(trial, 'after', await writer.acknowledged(), login);
}

/** Resolves to the checks for the time after the upgrade. */
async function beginMigration(trial: Trial) {
  await applyCluster(trial, 'old', { size: 1 });
  const endpoint = (await settled(trial, 'old')).status?.endpoint ?? '';
  await applyCluster(trial, copy, { size: 3, standby: { endpoints: { urls: [endpoint] }, services: ['old-client'] } });
  const clients = await startClients(trial, { endpoint, urls: await memberURLs(trial, 'old'), client: {} });
  await readyToSwitch(trial);
  const { clusterID } = (await getCluster(trial, copy)).status ?? {};
  return {
    async follows() {
      await clients.open.writes(20);
      const revision = (await clients.open.acknowledged()).at(-1)?.revision ?? Infinity;
      await until('the standby to have a write from after the upgrade', async () => {
        const { status } = await getCluster(trial, copy);
        // Each base snapshot gives the standby another cluster ID.
        promise(status?.clusterID === clusterID, 'the migration has restarted from a snapshot');
        return (status?.standby?.revision ?? 0) >= revision ? { is: true } : { seen: JSON.stringify(status?.plan) };
      });
    },
    async switches() {
      await switched(trial, await askForSwitch(trial));
      await nothingLost(trial, clients);
    },
  };
}

/** The names of the running agents with this image. */
async function agentsWith({ api, namespace }: Trial, image: string): Promise<readonly string[]> {
  const running = (await api.list(pods, { namespace })).filter(({ status }) => status?.phase === 'Running');
  return running
    .filter(({ spec }) => spec?.containers.some((container) => container.image === image))
    .map(({ metadata }) => metadata.name);
}

async function expectOldAgents(trial: Trial, image: string): Promise<void> {
  const agents = await agentsWith(trial, image);
  const missing = ['etcd-recorder', `${copy}-feeder`].filter((name) => !agents.some((pod) => pod.startsWith(name)));
  promise(missing.length === 0, `no Pod with the image ${image} runs as ${missing.join(', ')}`);
}

async function stopOperator(trial: Trial): Promise<void> {
  await trial.kubectl(['scale', 'deployment/etcd-operator', '--replicas=0', '--namespace', operatorNamespace]);
  await until('the operator to end', async () => {
    const left = await replicas(trial);
    return left.length === 0 ? { is: true } : { seen: left.join(', ') };
  });
}
