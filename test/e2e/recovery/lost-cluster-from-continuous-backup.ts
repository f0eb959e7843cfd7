// A cluster with TLS, users and encryption is lost under writes, with its object, its Pods and its volumes. A new
// EtcdCluster brings it back from the store, and is then restored itself. Recorder and operator are killed during an
// upload, agent and operator during the replay.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { agentContainer } from '../../../src/agent/protocol/task.ts';
import { labels } from '../../../src/crd/labels.ts';
import { applyCluster, deleteCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  etcdctlAsAdmin,
  containerSignaller,
  readLeasesAndAuth,
  changeByHand,
  hashOf,
} from '../../support/e2e/histories.ts';
import {
  expectLossWithinRPO,
  putAsAdmin,
  waitUntilRecorded,
  restoreInPlace,
  secureSpec,
} from '../../support/e2e/histories.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import { memberClaims, memberPods, namesOf } from '../../support/e2e/members.ts';
import { killOperator } from '../../support/e2e/operator.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createSnapshot } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';

export const historyLost: Scenario = {
  name: 'history-lost',
  level: 'full',
  group: 'operator',
  onlyLocal: true,
  causes: { stalls: ['StoreRefused', 'RestoreFailed'] },
  run: async (run) => {
    const key = await generateX25519Identity();
    await createSecret(run, 'age', { key });
    await Promise.all([createS3Credentials(run), createSecret(run, 'login', { password: 'the-password' })]);
    const destination = await startS3(run);
    const encryption = { recipients: [await identityToRecipient(key)] };
    const backup = { destination, encryption, history: { interval: '1s' } };
    const spec: ClusterSpecInput = { ...secureSpec, backup, storage: { retention: { whenDeleted: 'Delete' } } };
    await applyCluster(run, 'etcd', spec);
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    await waitUntilRecorded(run);
    await changeByHand(run);
    await killDuringUpload(run, writer);

    const revision = await putAsAdmin(run, '/shop/price', '1');
    const read = async () => `${await hashOf(run, 'etcd', revision)}\n${await readLeasesAndAuth(run, 'etcd')}`;
    const original = await read();
    await writer.waitForWrites(100);
    await loseEverything(run);
    const writes = await writer.stopUnverified();

    const location = { destination, cluster: { namespace: run.namespace, name: 'etcd' } };
    const source = { source: 'Location', location, decryptionSecret: 'age' } as const;
    // The jump would compact the revision of the hash.
    const restore = { ...source, target: 'Newest', revisionJump: 0 } as const;
    await applyCluster(run, 'etcd', { ...spec, bootstrap: { restore } });
    await killDuringReplay(run);
    await waitUntilSettled(run, 'etcd');
    await expectLossWithinRPO(run, writes);
    const restored = await read();
    assertInvariant(restored === original, `the restored cluster has ${restored}\ninstead of ${original}`);

    await waitUntilRecorded(run);
    await etcdctlAsAdmin(run, 'etcd', 'user', 'add', 'late:its-password');
    await etcdctlAsAdmin(run, 'etcd', 'user', 'grant-role', 'late', 'shop');
    await putAsAdmin(run, '/shop/price', '2');
    const second = await readLeasesAndAuth(run, 'etcd');
    const time = new Date().toISOString();
    await etcdctlAsAdmin(run, 'etcd', 'del', '/shop/', '--prefix');
    await createSnapshot(run, 'after', { destination });
    await waitForSnapshot(run, 'after');
    await restoreInPlace(run, { ...source, target: 'Time', time });
    const again = await readLeasesAndAuth(run, 'etcd');
    assertInvariant(again === second, `the second restore has ${again}\ninstead of ${second}`);
    await etcdctl(run, 'svc/etcd-client', '--user=late:its-password', 'get', '/shop/price');
  },
};

/** Resolves to what lets the store go on. */
async function freezeStore(run: ScenarioRun): Promise<() => void> {
  const send = await containerSignaller(run, 's3', 's3');
  send('SIGSTOP');
  run.atEnd(async () => send('SIGCONT'));
  return () => send('SIGCONT');
}

/** The store gets the request of a recorder that is dead by then. */
async function killDuringUpload(run: ScenarioRun, writer: Writer): Promise<void> {
  const send = await containerSignaller(run, 'etcd-recorder', agentContainer);
  const thaw = await freezeStore(run);
  // The writes of more than one interval.
  await writer.waitForWrites(40);
  send('SIGKILL');
  await killOperator(run);
  thaw();
  const { interruptions } = await waitUntilRecorded(run);
  assertInvariant(interruptions.length === 0, `the history has ${JSON.stringify(interruptions)}`);
}

/** No process stores a last write. */
async function loseEverything(run: ScenarioRun): Promise<void> {
  const members = namesOf(await memberPods(run, 'etcd')).map((name) => containerSignaller(run, name, 'etcd'));
  const all = await Promise.all([containerSignaller(run, 'etcd-recorder', agentContainer), ...members]);
  for (const send of all) send('SIGSTOP');
  await deleteCluster(run, 'etcd');
  for (const send of all) send('SIGKILL');
  await until('the volumes to be deleted', async () => {
    const left = namesOf(await memberClaims(run, 'etcd'));
    return left.length === 0 ? { is: true } : { seen: left.join() };
  });
}

/** The agent leads the etcd that replays, and waits for segments. */
async function killDuringReplay(run: ScenarioRun): Promise<void> {
  const { api, namespace } = run;
  const name = await until('the base to be downloaded', async () => {
    const [pod] = await api.list(podKind, { namespace, labels: labels.restores });
    const [fetch] = pod?.status?.initContainerStatuses ?? [];
    const isFetched = pod !== undefined && fetch?.state?.terminated?.exitCode === 0;
    return isFetched ? { is: pod.metadata.name } : { seen: JSON.stringify(fetch) };
  });
  const thaw = await freezeStore(run);
  const send = await containerSignaller(run, name, 'replay');
  await until('the replay to report', async () => {
    const log = await run.kubectl(['logs', '--namespace', namespace, name, '--container=replay']);
    return log.includes('Revisions') ? { is: true } : { seen: log };
  });
  send('SIGKILL');
  run.logProgress('killed the agent that replays');
  await killOperator(run);
  thaw();
}
