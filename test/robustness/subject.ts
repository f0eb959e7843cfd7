// The cluster under test: its creation from a configuration, and what the steps of a run share.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import type { Destination } from '../../src/crd/schema/destination.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { waitForBackedUp } from '../support/e2e/histories.ts';
import { etcdClusters, etcdOperations, etcdSnapshots } from '../support/e2e/kinds.ts';
import { infrastructureNode } from '../support/e2e/nodes.ts';
import { createS3Credentials, createSecret, startS3 } from '../support/e2e/s3.ts';
import type { ScenarioRun } from '../support/e2e/scenario.ts';
import { createBackupClaim, volumeDestination } from '../support/e2e/snapshots.ts';
import { until } from '../support/e2e/wait.ts';
import { standbyName } from '../support/move-in/steps.ts';
import type { Configuration, Step } from './schedule.ts';

export interface Subject extends ScenarioRun {
  readonly configuration: Configuration;
  readonly destination: Destination;
  /** The steps that have begun and not ended. */
  readonly running: Set<Step>;
  /** The EtcdCluster that serves the clients. A migration changes it. */
  name: string;
  /** The size to which a hibernation returns. */
  size: number;
}

/** The EtcdCluster at the start. Clients use its Service until the end. */
export const firstName = 'etcd';

/** The clusters into which points in time are restored at the end. */
export const restoredNames = ['first-half', 'second-half', 'newest'] as const;

/** The `spec.tls` with which a standby or a restored cluster serves the clients of the first cluster. */
export const sharedTLS = {
  client: {
    issuer: { type: 'Secret', secretName: `${firstName}-server-tls` },
    trustedCAs: [{ name: `${firstName}-client-tls` }],
  },
};

export const password = 'the-password';

/** The name that the status proposes for the Secret with the private key. */
const keySecret = 'decryption-key';

export async function createSubject(
  run: ScenarioRun,
  configuration: Configuration,
  storage: { readonly storageClassName?: string },
): Promise<Subject> {
  const { size, version, store, encryption } = configuration;
  const key = await generateX25519Identity();
  await Promise.all([
    createSecret(run, keySecret, { key }),
    createSecret(run, 'login', { password }),
    store === 's3' ? createS3Credentials(run) : createBackupClaim(run),
  ]);
  const destination = store === 's3' ? await startS3(run, infrastructureNode) : volumeDestination;
  const backup = {
    destination,
    history: {},
    ...(encryption && { encryption: { recipients: [await identityToRecipient(key)] } }),
  };
  await applyCluster(run, firstName, { size, version, storage, backup, ...accessSpec(run, configuration) });
  await waitUntilSettled(run, firstName);
  await waitForBackedUp(run, 'True HistoryOnTime');
  return { ...run, configuration, destination, running: new Set(), name: firstName, size };
}

function accessSpec({ namespace }: ScenarioRun, { access }: Configuration) {
  const extraNames = [standbyName, ...restoredNames].flatMap((name) => [
    `${name}-client.${namespace}.svc`,
    `*.${name}-peers.${namespace}.svc`,
  ]);
  const tls = { client: { extraNames } };
  // The clients compact, which only root may do.
  const users = [
    { name: 'client', roles: ['root'] },
    { name: 'admin', roles: ['root'], passwordSecret: { name: 'login' } },
  ];
  return access === 'tls'
    ? { tls }
    : { tls, auth: { enabled: true, roles: [], users, rootPasswordSecret: { name: 'login' } } };
}

export const currentCluster = (subject: Subject) => getCluster(subject, subject.name);

/**
 * Throws until the cluster has a snapshot. Without one, lost volumes can leave nothing to restore, and so nothing to
 * test.
 */
export async function assertHasSnapshot({ api, namespace, name }: Subject): Promise<void> {
  const snapshots = await api.list(etcdSnapshots, { namespace });
  if (!snapshots.some(({ spec, status }) => spec.clusterName === name && status?.result === 'Succeeded'))
    throw new Error(`${name} has no snapshot yet`);
}

export async function patchSpec(subject: Subject, spec: object, name = subject.name): Promise<void> {
  await subject.api.patch(etcdClusters, { namespace: subject.namespace, name }, { spec });
  subject.logProgress(`patched ${name}: ${JSON.stringify(spec)}`);
}

/**
 * Undoes a temporary edit. It retries while the API server is stopped: otherwise the edit would last for the rest of
 * the run.
 */
export const revertSpec = (subject: Subject, spec: () => object): Promise<void> =>
  until('the edit to be undone', async () => ({ is: await patchSpec(subject, spec()) }));

export async function createOperation(subject: Subject, name: string, spec: object): Promise<void> {
  const object: object = {
    metadata: { name, namespace: subject.namespace },
    spec: { clusterName: subject.name, ...spec },
  };
  await subject.api.create(etcdOperations, object);
  subject.logProgress(
    `created ${name}: ${JSON.stringify(spec, (key, value: unknown) => (key === 'location' ? undefined : value))}`,
  );
}

export const decryptionOf = ({ configuration }: Subject) =>
  configuration.encryption ? { decryptionSecret: keySecret } : {};

/** The fields of a restore that select the continuous backup of the cluster. */
export const historyOf = (subject: Subject, name = subject.name) => ({
  source: 'Location' as const,
  location: { destination: subject.destination, cluster: { namespace: subject.namespace, name } },
  ...decryptionOf(subject),
});
