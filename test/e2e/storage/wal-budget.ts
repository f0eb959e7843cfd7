// A client overwrites one large key on volumes of 1Gi. The defaults keep the WAL small. Beside that cluster, one with a
// high `snapshotCount` gets a warning, and grows before any member crashes.
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { sizedClass, volumeUsage } from '../../support/e2e/disks.ts';
import { compact, put, statusOf } from '../../support/e2e/etcd.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';

const value = randomBytes(250_000).toString('hex');
const writesPerSecond = 4;
const secondsPerCompaction = 10;
const storage = { size: '1Gi', storageClassName: sizedClass };

export const walBudget: Scenario = {
  name: 'wal-budget',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  needs: ['loop'],
  timeoutSeconds: 1200,
  weight: 2,
  async run(run) {
    await Promise.all([survivesWithDefaults(run, 'defaults'), growsInTime(run, 'outrun')]);
  },
};

async function survivesWithDefaults(run: ScenarioRun, cluster: string): Promise<void> {
  await applyCluster(run, cluster, { size: 3, storage });
  await waitUntilSettled(run, cluster);
  let peak = 0;
  for await (const second of overwrite(run, cluster, 600)) {
    const pods = await memberPods(run, cluster);
    for (const pod of pods) peak = Math.max(peak, (await volumeUsage(run, pod)).used);
    assertInvariant(!(await warnsOfWAL(run, cluster)), `${cluster} warns of its WAL after ${second} s`);
  }
  run.logProgress(`${cluster}: at most ${Math.round(peak / 2 ** 20)}Mi of a volume were used`);
}

/** Without growth, the volumes would be full after about 400 s. */
async function growsInTime(run: ScenarioRun, cluster: string): Promise<void> {
  await applyCluster(run, cluster, { size: 3, storage, etcd: { snapshotCount: 100_000 } });
  await waitUntilSettled(run, cluster);
  let warnedAt: number | undefined;
  for await (const second of overwrite(run, cluster, 450)) {
    if (warnedAt !== undefined || !(await warnsOfWAL(run, cluster))) continue;
    warnedAt = second;
    run.logProgress(`${cluster}: the warning came after ${second} s`);
    await applyCluster(run, cluster, {
      size: 3,
      storage: { ...storage, maxSize: '2Gi' },
      etcd: { snapshotCount: 100_000 },
    });
  }
  const { status } = await waitUntilSettled(run, cluster);
  assertInvariant(status?.volumeSize === '2Gi', `the volumes have ${status?.volumeSize}`);
}

const warnsOfWAL = async (run: ScenarioRun, cluster: string): Promise<boolean> =>
  (await getCluster(run, cluster)).status?.plan?.also?.some(({ reason }) => reason === 'WALFillsVolume') === true;

/** Writes 2 MB a second, and yields the time after each compaction. Fails if a member crashes. */
async function* overwrite(run: ScenarioRun, cluster: string, seconds: number): AsyncGenerator<number> {
  const names = namesOf(await memberPods(run, cluster));
  let turn = 0;
  const atAnyMember = (call: (member: string) => Promise<void>) =>
    until('a member to accept a call', async () => {
      await call(names[turn % names.length] ?? '').catch((error: unknown) => {
        turn += 1;
        throw error;
      });
      return { is: true };
    });
  const startedAt = Date.now();
  for (let n = 1; n <= seconds * writesPerSecond; n += 1) {
    await atAnyMember((member) => put(run, member, 'large', value));
    await delay(Math.max(0, startedAt + (1000 * n) / writesPerSecond - Date.now()));
    if (n % (secondsPerCompaction * writesPerSecond) !== 0) continue;
    await atAnyMember(async (member) => compact(run, member, (await statusOf(run, member)).revision));
    for (const { metadata, status } of await memberPods(run, cluster))
      assertInvariant((status?.containerStatuses?.[0]?.restartCount ?? 0) === 0, `${metadata.name} has crashed`);
    yield Math.round((Date.now() - startedAt) / 1000);
  }
  run.logProgress(`${cluster}: wrote ${2 * seconds} MB in ${Math.round((Date.now() - startedAt) / 1000)} s`);
}
