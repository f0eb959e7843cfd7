// The second part of the benchmark `snapshot`: a new cluster starts with a snapshot. The clock stops when three voters serve.
import { randomBytes } from 'node:crypto';
import { applyCluster, deleteCluster, settled } from '../../test/support/e2e/etcdcluster.ts';
import { put } from '../../test/support/e2e/etcd.ts';
import { memberClaims, memberPods } from '../../test/support/e2e/members.ts';
import { complete, createClaim, take } from '../../test/support/e2e/snapshots.ts';
import { until } from '../../test/support/e2e/wait.ts';
import { clusterName } from './manifests.ts';
import type { Row, Took } from './page.ts';
import { probed } from './probing.ts';
import { inNamespace, type LocalGround, type LocalTrial } from './trial.ts';

const namespace = 'bench-restore';

/** The cluster that the snapshots are taken of. */
const saved = 'saved';

/** Of the database. */
const sizeMB = 300;

const snapshotName = 'filled';

export async function measureRestore(ground: LocalGround, runs: number, report: (line: string) => void): Promise<Row> {
  return inNamespace(ground, namespace, report, async (trial) => {
    await createClaim(trial);
    await applyCluster(trial, saved, { size: 1, storage: { size: '2Gi' } });
    await settled(trial, saved);
    await fill(trial);
    await take(trial, snapshotName, { clusterName: saved });
    await complete(trial, snapshotName);
    const operator: Took[] = [];
    for (let run = 0; run < runs; run += 1) operator.push({ ms: await restoreOnce(trial) });
    return { title: `restore of ${sizeMB} MB`, operator, hand: [] };
  });
}

/** Fills the database with values of one MB. Half of each is random, so compression saves about half. */
async function fill(trial: LocalTrial): Promise<void> {
  const [member] = await memberPods(trial, saved);
  for (let key = 0; key < sizeMB; key += 1) {
    const value = `${randomBytes(250_000).toString('hex')}${'a text '.repeat(71_428)}`;
    await put(trial, member?.metadata.name ?? '', `key-${key}`, value);
  }
}

async function restoreOnce(trial: LocalTrial): Promise<number> {
  const act = { kind: 'restore', snapshotName, size: 3 } as const;
  const { ms } = await probed(trial.local, { namespace, by: 'operator', act });
  await settled(trial, clusterName);
  await deleteCluster(trial, clusterName);
  await ended(trial);
  return ms;
}

/** Waits until the Pods and PVCs are gone. The next cluster has the same name, and would wait for them. */
async function ended(trial: LocalTrial): Promise<void> {
  await until('the Pods and PVCs of the deleted cluster to end', async () => {
    const left = [...(await memberPods(trial, clusterName)), ...(await memberClaims(trial, clusterName))];
    return left.length === 0 ? { is: true } : { seen: `${left.length} left` };
  });
}
