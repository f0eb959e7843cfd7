// EtcdSnapshots in a scenario: taken, waited for, and brought back.
import type { EtcdSnapshot } from '../../../src/crd/schema/etcdsnapshot.ts';
import type { Stored } from './api.ts';
import { etcdctl } from './etcdctl.ts';
import { assertInvariant } from './failures.ts';
import { claimKind, etcdOperations, etcdSnapshots } from './kinds.ts';
import { memberPods } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';
import type { Write, Writer } from './writer.ts';

/** Creates the PVC `backups`, in which a scenario stores snapshots. */
export async function createBackupClaim({ api, namespace }: ScenarioRun): Promise<void> {
  const resources = { requests: { storage: '1Gi' } };
  const spec = { accessModes: ['ReadWriteOnce'], resources };
  await api.create(claimKind, { metadata: { name: 'backups', namespace }, spec });
}

/** The backup destination for the PVC `backups`. */
export const volumeDestination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;

/** Applies an EtcdSnapshot of the cluster `etcd`, stored on the backup PVC. `spec` adds or overrides fields. */
export async function createSnapshot({ api, namespace }: ScenarioRun, name: string, spec: object = {}): Promise<void> {
  const object: object = {
    metadata: { name, namespace },
    spec: { clusterName: 'etcd', destination: volumeDestination, deletionPolicy: 'Delete', ...spec },
  };
  await api.apply(etcdSnapshots, object);
}

/** Waits until an EtcdSnapshot has succeeded, and returns it. */
export async function waitForSnapshot(run: ScenarioRun, name: string): Promise<Stored<EtcdSnapshot>> {
  const startedAt = performance.now();
  const done = await until(`the snapshot ${name} to be complete`, async () => {
    const found = await run.api.get(etcdSnapshots, { namespace: run.namespace, name });
    assertInvariant(found.status?.result !== 'Failed', `the snapshot ${name} has failed: ${found.status?.message}`);
    return found.status?.result === 'Succeeded' ? { is: found } : { seen: found.status?.message ?? 'no status yet' };
  });
  run.logProgress(
    `${name}: ${done.status?.message ?? ''} It took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`,
  );
  return done;
}

/** Takes a snapshot while the writer writes. Resolves to all writes that were acknowledged before. */
export async function snapshotUnderLoad(
  writer: Writer,
  run: ScenarioRun,
  name = 'first',
  spec = {},
): Promise<readonly Write[]> {
  await writer.waitForWrites(200);
  const written = await writer.acknowledged();
  await createSnapshot(run, name, spec);
  await waitForSnapshot(run, name);
  return written;
}

/** Creates an EtcdOperation that restores the cluster `etcd` from this EtcdSnapshot. */
export async function requestSnapshotRestore(
  run: ScenarioRun,
  name: string,
  clusterID: string,
  snapshotName: string,
): Promise<void> {
  const object: object = {
    metadata: { name, namespace: run.namespace },
    spec: { clusterName: 'etcd', type: 'Restore', clusterID, restore: { source: 'Snapshot', snapshotName } },
  };
  await run.api.create(etcdOperations, object);
}

/** Restores the EtcdSnapshot named `first` with an EtcdOperation, and resolves to that operation's result. */
export async function restoreFirstSnapshot(run: ScenarioRun, name: string, clusterID: string): Promise<string> {
  const { api, namespace } = run;
  await requestSnapshotRestore(run, name, clusterID, 'first');
  return until(`the operation ${name} to end`, async () => {
    const { status } = await api.get(etcdOperations, { namespace, name });
    if (status?.result === undefined) return { seen: status?.message ?? 'no status yet' };
    run.logProgress(`${name}: ${status.message ?? ''}`);
    return { is: status.result };
  });
}

/**
 * Asserts that a member has these writes, or later ones to the same keys. `found`: the revision of the last write to
 * each key.
 */
export function expectMemberHasWrites(
  member: string,
  found: ReadonlyMap<string, number>,
  written: readonly Write[],
): void {
  const lost = written.filter(({ key, revision }) => (found.get(key) ?? 0) < revision);
  const first = lost[0]?.key ?? '';
  assertInvariant(lost.length === 0, `${member} lacks ${String(lost.length)} acknowledged writes, first ${first}`);
}

/** Asserts that each member answers this user, and has these writes or later ones to the same keys. */
export async function expectAllWrites(
  run: ScenarioRun,
  cluster: string,
  written: readonly Write[],
  ...login: readonly string[]
) {
  const question = [...login, 'get', '--prefix', '/writer/', '--keys-only', '--write-out=json'];
  for (const { metadata } of await memberPods(run, cluster)) {
    const { name } = metadata;
    const answer = await until(`${name} to answer`, async () => ({ is: await etcdctl(run, name, ...question) }));
    const { kvs = [] }: { kvs?: { key: string; mod_revision: number }[] } = JSON.parse(answer);
    const revisions = kvs.map((kv) => [Buffer.from(kv.key, 'base64').toString(), kv.mod_revision] as const);
    expectMemberHasWrites(name, new Map(revisions), written);
  }
  run.logProgress(`all ${String(written.length)} writes that were acknowledged before the snapshot are on each member`);
}
