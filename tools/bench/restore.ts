// The second part of the benchmark `snapshot`: a new cluster starts with a snapshot. The clock stops when three voters serve.
import { randomBytes } from 'node:crypto';
import { applyCluster, deleteCluster, waitUntilSettled } from '../../test/support/e2e/etcdcluster.ts';
import { put } from '../../test/support/e2e/etcd.ts';
import { memberClaims, memberPods } from '../../test/support/e2e/members.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot } from '../../test/support/e2e/snapshots.ts';
import { until } from '../../test/support/e2e/wait.ts';
import { clusterName } from './manifests.ts';
import type { ComparisonRow, Timing } from './page.ts';
import { runProbe } from './probing.ts';
import { inNamespace, type LocalEnv, type LocalTrial } from './trial.ts';

const namespace = 'bench-restore';

/** The cluster that the snapshots are taken of. */
const sourceCluster = 'saved';

/** Of the database. */
const databaseSizeMB = 300;

const snapshotName = 'filled';

export async function measureRestore(
  ground: LocalEnv,
  runs: number,
  report: (line: string) => void,
): Promise<ComparisonRow> {
  return inNamespace(ground, namespace, report, async (trial) => {
    await createBackupClaim(trial);
    await applyCluster(trial, sourceCluster, { size: 1, storage: { size: '2Gi' } });
    await waitUntilSettled(trial, sourceCluster);
    await fill(trial);
    await createSnapshot(trial, snapshotName, { clusterName: sourceCluster });
    await waitForSnapshot(trial, snapshotName);
    const operator: Timing[] = [];
    for (let run = 0; run < runs; run += 1) operator.push({ ms: await restoreOnce(trial) });
    return { title: `restore of ${databaseSizeMB} MB`, operator, hand: [] };
  });
}

/** Fills the database with values of one MB. Half of each is random, so compression saves about half. */
async function fill(trial: LocalTrial): Promise<void> {
  const [member] = await memberPods(trial, sourceCluster);
  for (let key = 0; key < databaseSizeMB; key += 1) {
    const value = `${randomBytes(250_000).toString('hex')}${'a text '.repeat(71_428)}`;
    await put(trial, member?.metadata.name ?? '', `key-${key}`, value);
  }
}

async function restoreOnce(trial: LocalTrial): Promise<number> {
  const act = { kind: 'restore', snapshotName, size: 3 } as const;
  const { ms } = await runProbe(trial.local, { namespace, by: 'operator', act });
  await waitUntilSettled(trial, clusterName);
  await deleteCluster(trial, clusterName);
  await waitUntilDeleted(trial);
  return ms;
}

/** Waits until the Pods and PVCs are gone. The next cluster has the same name, and would wait for them. */
async function waitUntilDeleted(trial: LocalTrial): Promise<void> {
  await until('the Pods and PVCs of the deleted cluster to end', async () => {
    const left = [...(await memberPods(trial, clusterName)), ...(await memberClaims(trial, clusterName))];
    return left.length === 0 ? { is: true } : { seen: `${left.length} left` };
  });
}
