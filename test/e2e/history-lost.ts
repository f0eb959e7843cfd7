// A cluster with TLS, users and encryption is lost under writes, with its object, its Pods and its volumes. A new EtcdCluster brings it back
// from the store, and is then restored itself. Recorder and operator are killed during an upload, agent and operator during the replay.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { agentContainer } from '../../src/agent/protocol/task.ts';
import { labels } from '../../src/crd/labels.ts';
import { applyCluster, deleteCluster, waitUntilSettled, type ClusterSpecInput } from '../support/e2e/etcdcluster.ts';
import { etcdctl } from '../support/e2e/etcdctl.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import {
  etcdctlAsAdmin,
  containerSignaller,
  readLeasesAndAuth,
  changeByHand,
  hashOf,
} from '../support/e2e/histories.ts';
import {
  expectLossWithinRPO,
  putAsAdmin,
  waitUntilRecorded,
  restoreInPlace,
  secureSpec,
} from '../support/e2e/histories.ts';
import { podKind } from '../support/e2e/kinds.ts';
import { memberClaims, memberPods, namesOf } from '../support/e2e/members.ts';
import { killOperator } from '../support/e2e/operator.ts';
import { createS3Credentials, createSecret, startS3 } from '../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { waitForSnapshot, createSnapshot } from '../support/e2e/snapshots.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter, type Writer } from '../support/e2e/writer.ts';

export const historyLost: Scenario = {
  name: 'history-lost',
  level: 'full',
  lane: 'operator',
  onlyLocal: true,
  run: async (trial) => {
    const key = await generateX25519Identity();
    await createSecret(trial, 'age', { key });
    await Promise.all([createS3Credentials(trial), createSecret(trial, 'login', { password: 'the-password' })]);
    const destination = await startS3(trial);
    const encryption = { recipients: [await identityToRecipient(key)] };
    const backup = { destination, encryption, history: { interval: '1s' } };
    const wish: ClusterSpecInput = { ...secureSpec, backup, storage: { retention: { whenDeleted: 'Delete' } } };
    await applyCluster(trial, 'etcd', wish);
    await waitUntilSettled(trial, 'etcd');
    const writer = await startWriter(trial, 'etcd');
    await waitUntilRecorded(trial);
    await changeByHand(trial);
    await killDuringUpload(trial, writer);

    const revision = await putAsAdmin(trial, '/shop/price', '1');
    const read = async () => `${await hashOf(trial, 'etcd', revision)}\n${await readLeasesAndAuth(trial, 'etcd')}`;
    const original = await read();
    await writer.waitForWrites(100);
    await loseEverything(trial);
    const writes = await writer.stopUnverified();

    const location = { destination, cluster: { namespace: trial.namespace, name: 'etcd' } };
    const source = { source: 'Location', location, decryptionSecret: 'age' } as const;
    // The jump would compact the revision of the hash.
    const restore = { ...source, target: 'Newest', revisionJump: 0 } as const;
    await applyCluster(trial, 'etcd', { ...wish, bootstrap: { restore } });
    await killDuringReplay(trial);
    await waitUntilSettled(trial, 'etcd');
    await expectLossWithinRPO(trial, writes);
    const restored = await read();
    assertInvariant(restored === original, `the restored cluster has ${restored}\ninstead of ${original}`);

    await waitUntilRecorded(trial);
    await etcdctlAsAdmin(trial, 'etcd', 'user', 'add', 'late:its-password');
    await etcdctlAsAdmin(trial, 'etcd', 'user', 'grant-role', 'late', 'shop');
    await putAsAdmin(trial, '/shop/price', '2');
    const second = await readLeasesAndAuth(trial, 'etcd');
    const time = new Date().toISOString();
    await etcdctlAsAdmin(trial, 'etcd', 'del', '/shop/', '--prefix');
    await createSnapshot(trial, 'after', { destination });
    await waitForSnapshot(trial, 'after');
    await restoreInPlace(trial, { ...source, target: 'Time', time });
    const again = await readLeasesAndAuth(trial, 'etcd');
    assertInvariant(again === second, `the second restore has ${again}\ninstead of ${second}`);
    await etcdctl(trial, 'svc/etcd-client', '--user=late:its-password', '--dial-timeout=60s', 'get', '/shop/price');
  },
};

/** Resolves to what lets the store go on. */
async function freezeStore(trial: ScenarioRun): Promise<() => void> {
  const send = await containerSignaller(trial, 's3', 's3');
  send('SIGSTOP');
  trial.atEnd(async () => send('SIGCONT'));
  return () => send('SIGCONT');
}

/** The store gets the request of a recorder that is dead by then. */
async function killDuringUpload(trial: ScenarioRun, writer: Writer): Promise<void> {
  const send = await containerSignaller(trial, 'etcd-recorder', agentContainer);
  const thaw = await freezeStore(trial);
  // The writes of more than one interval.
  await writer.waitForWrites(40);
  send('SIGKILL');
  await killOperator(trial);
  thaw();
  const { interruptions } = await waitUntilRecorded(trial);
  assertInvariant(interruptions.length === 0, `the history has ${JSON.stringify(interruptions)}`);
}

/** No process stores a last write. */
async function loseEverything(trial: ScenarioRun): Promise<void> {
  const members = namesOf(await memberPods(trial, 'etcd')).map((name) => containerSignaller(trial, name, 'etcd'));
  const all = await Promise.all([containerSignaller(trial, 'etcd-recorder', agentContainer), ...members]);
  for (const send of all) send('SIGSTOP');
  await deleteCluster(trial, 'etcd');
  for (const send of all) send('SIGKILL');
  await until('the volumes to be deleted', async () => {
    const left = namesOf(await memberClaims(trial, 'etcd'));
    return left.length === 0 ? { is: true } : { seen: left.join() };
  });
}

/** The agent leads the etcd that replays, and waits for segments. */
async function killDuringReplay(trial: ScenarioRun): Promise<void> {
  const { api, namespace } = trial;
  const name = await until('the base to be downloaded', async () => {
    const [pod] = await api.list(podKind, { namespace, labels: labels.restores });
    const [fetch] = pod?.status?.initContainerStatuses ?? [];
    const isFetched = pod !== undefined && fetch?.state?.terminated?.exitCode === 0;
    return isFetched ? { is: pod.metadata.name } : { seen: JSON.stringify(fetch) };
  });
  const thaw = await freezeStore(trial);
  const send = await containerSignaller(trial, name, 'replay');
  await until('the replay to report', async () => {
    const log = await trial.kubectl(['logs', '--namespace', namespace, name, '--container=replay']);
    return log.includes('Revisions') ? { is: true } : { seen: log };
  });
  send('SIGKILL');
  trial.logProgress('killed the agent that replays');
  await killOperator(trial);
  thaw();
}
