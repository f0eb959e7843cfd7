// Patroni, Vault, Traefik, etcd3 for Node and a kube-apiserver, set up as docs/integrations.md says, while their cluster of
// three members changes.
import { tlsNames } from '../../../src/crd/tls-names.ts';
import { domain } from '../../../tools/cluster/layout.ts';
import { realApplications, type ApplicationSet, type TLSFile } from '../../support/connect/applications/catalog.ts';
import { installApplications } from '../../support/connect/applications/install.ts';
import { runMatrix, type ClusterEvent } from '../../support/connect/applications/matrix.ts';
import { clusterName } from '../../support/connect/applications/program.ts';
import { applicationSecrets, type RunningApplications } from '../../support/connect/applications/worker-client.ts';
import { applyCluster, getCluster, waitUntilSettled, waitUntilUnlisted } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdClusters, etcdOperations } from '../../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim, createSnapshot, waitForSnapshot } from '../../support/e2e/snapshots.ts';
import { v35, v36 } from '../../support/e2e/version-changes.ts';
import { until, waitTimeoutSeconds } from '../../support/e2e/wait.ts';
import {
  leaveStandby,
  requestSwitch,
  standbyName,
  waitForSwitch,
  waitUntilReadyToSwitch,
} from '../../support/move-in/steps.ts';
import { applyUser, secretAt, untilUser } from '../../support/tenants/scenario.ts';

const scenarioOf = (
  name: string,
  version: string,
  events: readonly ClusterEvent[],
  set: ApplicationSet = 'guides',
): Scenario => ({
  name: `applications-${name}`,
  level: 'full',
  builds: version === v35 ? ['etcd-3.5'] : [],
  needs: ['apt', 'micromamba'],
  group: 'namespace',
  onlyLocal: true,
  timeoutSeconds: 3600,
  weight: 2,
  prepare: installApplications,
  async run(run) {
    await createCluster(run, version);
    await runMatrix(run, set, events);
  },
});

export const applications = [
  scenarioOf('ca-rotation', v36, [{ name: 'CA rotation', run: rotateCA }]),
  scenarioOf('maintenance', v35, [
    { name: 'rolling restart', run: (run) => operate(run, 'restart', { type: 'Restart' }) },
    { name: 'upgrade', run: upgrade },
    { name: 'all members replaced', run: replaceAllMembers },
    { name: 'restore', isOutage: true, run: restore },
  ]),
  { ...scenarioOf('migration', v36, [{ name: 'migration', run: migrate }]), causes: { stalls: ['Replaced'] } },
  // With etcd 3.6, Debian's Patroni can fail to log in at a new member.
  scenarioOf(
    'discovery',
    v35,
    [{ name: 'all members replaced', run: (run) => replaceAllMembers(run).then(() => assertEachMemberAnswers(run)) }],
    'discovering',
  ),
];

/** `client`: more fields of `tls.client`. */
const specWith = (version: string, client: object) =>
  ({
    size: 3,
    version,
    tls: { client },
    // etcdctl in the Pod of a member logs in as `client`.
    auth: { enabled: true, roles: [], users: [{ name: 'client', roles: ['root'], certificate: false }] },
  }) as const;

async function createCluster(run: ScenarioRun, version: string): Promise<void> {
  const { namespace } = run;
  // In a migration, the standby shows the same certificate.
  const extraNames = [`${standbyName}-client`, `*.${standbyName}-peers`].flatMap((host) => [
    `${host}.${namespace}.svc`,
    `${host}.${namespace}.svc.${domain}`,
  ]);
  await applyCluster(run, clusterName, specWith(version, { extraNames }));
  const users = realApplications.map(({ user }) => user);
  for (const { metadata, spec } of users) await applyUser(run, { ...metadata, namespace }, spec);
  for (const { metadata } of users) await untilUser(run, { ...metadata, namespace });
  await waitUntilSettled(run, clusterName);
}

/** Creates an EtcdOperation, and waits for its success. */
async function operate(run: ScenarioRun, name: string, spec: object, seconds = waitTimeoutSeconds): Promise<void> {
  const metadata = { namespace: run.namespace, name };
  const object: object = { metadata, spec: { clusterName, ...spec } };
  await run.api.create(etcdOperations, object);
  const look = async () => {
    const { status } = await run.api.get(etcdOperations, metadata);
    return status?.result === undefined ? { seen: status?.message ?? 'no status yet' } : { is: status };
  };
  const { result, message } = await until(`the end of the operation ${name}`, look, seconds);
  assertInvariant(result === 'Succeeded', `${name} ends with ${result}: ${message}`);
}

async function upgrade(run: ScenarioRun): Promise<void> {
  await run.api.patch(etcdClusters, { namespace: run.namespace, name: clusterName }, { spec: { version: v36 } });
  const { status } = await waitUntilSettled(run, clusterName);
  assertInvariant(status?.version === v36, `the cluster runs ${status?.version}`);
}

async function replaceAllMembers(run: ScenarioRun): Promise<void> {
  const { clusterID, members = [] } = (await waitUntilSettled(run, clusterName)).status ?? {};
  for (const { name: member } of members) {
    await operate(run, `replace-${member}`, { type: 'ReplaceMember', clusterID, member });
    await waitUntilUnlisted(run, clusterName, member);
    await waitUntilSettled(run, clusterName);
  }
}

/** `etcdctl --cluster` reaches each member at its own name, and finds every advertised URL healthy. */
async function assertEachMemberAnswers(run: ScenarioRun): Promise<void> {
  const { members = [] } = (await getCluster(run, clusterName)).status ?? {};
  const endpoint = (...args: readonly string[]) =>
    etcdctl(run, `svc/${clusterName}-client`, 'endpoint', ...args, '--cluster');
  const lines = await endpoint('status');
  run.logProgress(lines);
  for (const { name, id } of members)
    assertInvariant(
      new RegExp(`^https://${name}[.]\\S+, ${id},`, 'm').test(lines),
      `${name} does not answer: ${lines}`,
    );
  await endpoint('health');
}

async function restore(run: ScenarioRun): Promise<void> {
  await createBackupClaim(run);
  await createSnapshot(run, 'first', { clusterName });
  await waitForSnapshot(run, 'first');
  const { clusterID } = (await getCluster(run, clusterName)).status ?? {};
  await operate(run, 'restore', {
    type: 'Restore',
    clusterID,
    restore: { source: 'Snapshot', snapshotName: 'first' },
  });
}

/** The applications keep their Service, their CA and their logins. */
async function migrate(run: ScenarioRun): Promise<void> {
  const { server, client, operator } = tlsNames(clusterName);
  const { endpoint } = (await getCluster(run, clusterName)).status ?? {};
  await applyCluster(run, standbyName, {
    ...specWith(v36, { issuer: { type: 'Secret', secretName: server }, trustedCAs: [{ name: client }] }),
    standby: { endpoints: { urls: [endpoint], tlsSecret: operator }, services: [`${clusterName}-client`] },
  });
  await waitUntilReadyToSwitch(run);
  await waitForSwitch(run, await requestSwitch(run));
  await leaveStandby(run);
}

/** Applications get ten minutes for each step, so a rotation mostly waits. */
const rotationSeconds = 2700;

/** With the restarts that the guides name, and no others. */
async function rotateCA(run: ScenarioRun, running: RunningApplications): Promise<void> {
  const read = (name: string) => secretAt(run, { namespace: run.namespace, name });
  const before = await Promise.all(applicationSecrets.map(read));
  const restartAfterNew = async (file: TLSFile) => {
    for (const [at, name] of applicationSecrets.entries()) {
      const look = async () =>
        (await read(name))[file] === before[at]?.[file] ? { seen: 'the old one' } : { is: true };
      await until(`a new ${file} in ${name}`, look, rotationSeconds);
    }
    await running.restartFor(file);
    run.logProgress(`restarted the applications that read ${file} only once`);
  };
  await Promise.all([
    operate(run, 'rotate', { type: 'RotateCertificates' }, rotationSeconds),
    restartAfterNew('ca.crt').then(() => restartAfterNew('tls.crt')),
  ]);
}
