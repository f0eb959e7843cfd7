// Three members with TLS, users and a continuous backup go from an early patch of etcd 3.4 to 3.7 under writes. Then
// they are restored in place to a point in time. One application with a password works through all of that, and is
// never restarted.
import { versions } from '../../../tools/build/catalog.mjs';
import { hasPrebuilt } from '../../../tools/build/conda.mjs';
import { ensureEarlyEtcdImage } from '../../../tools/build/images.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  waitForBackedUp,
  expectBeforeMistake,
  adminUserFlag,
  pointInTime,
  restoreInPlace,
  secureSpec,
  timeBeforeMistake,
} from '../../support/e2e/histories.ts';
import { memberPods, namesOf, type MemberPod } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim, expectAllWrites, volumeDestination } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { v34, v37 } from '../../support/e2e/version-changes.ts';
import { expectNoOutage, type Writer } from '../../support/e2e/writer.ts';
import { startPasswordWriter } from '../../support/tenants/scenario.ts';

const spec = { ...secureSpec, size: 3, backup: { destination: volumeDestination, history: {} } };

export const upgradeAndRestore: Scenario = {
  name: 'upgrade-and-restore',
  level: 'full',
  builds: ['etcd-3.4', 'etcd-3.5', 'etcd-3.7'],
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    await Promise.all([createBackupClaim(run), createSecret(run, 'login', { password: 'the-password' })]);
    await applyCluster(run, 'etcd', { ...spec, version: await oldestVersion(run) });
    await waitUntilSettled(run, 'etcd');
    const writer = await startPasswordWriter(run);
    await waitForBackedUp(run, 'True HistoryOnTime');

    await upgrade(run);
    await eachClientWrites(run, writer);
    expectNoOutage(await writer.progress());
    await expectAllWrites(run, 'etcd', await writer.acknowledged(), adminUserFlag);
    const { interruptions } = await waitForBackedUp(run, 'True HistoryOnTime');
    assertInvariant(
      interruptions === undefined,
      `the upgrade has interrupted the backup: ${JSON.stringify(interruptions)}`,
    );

    const { time, written } = await timeBeforeMistake(run, writer);
    // The restore drops the later writes on purpose, so the final check of the writer must not look for them.
    run.atEnd(async () => {
      await writer.stopUnverified();
    });
    await restoreInPlace(run, pointInTime(run, time));
    await waitUntilSettled(run, 'etcd');
    const later = await eachClientWrites(run, writer);
    await expectBeforeMistake(run, 'etcd', [...written, ...later]);
    await waitForBackedUp(run, 'True HistoryOnTime');
  },
};

/**
 * The restore tool of an early patch resolves the name of the new member, which has no Service yet. Members that join
 * then need a restart to accept passwords.
 */
export const restoreOnEarlyPatch: Scenario = {
  name: 'restore-on-early-patch',
  level: 'full',
  builds: ['etcd-3.4'],
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    await Promise.all([createBackupClaim(run), createSecret(run, 'login', { password: 'the-password' })]);
    await applyCluster(run, 'etcd', { ...spec, version: await oldestVersion(run) });
    await waitUntilSettled(run, 'etcd');
    const writer = await startPasswordWriter(run);
    await waitForBackedUp(run, 'True HistoryOnTime');
    const { time, written } = await timeBeforeMistake(run, writer);
    await writer.verify(3);
    await restoreInPlace(run, pointInTime(run, time));
    await waitUntilSettled(run, 'etcd');
    for (const member of namesOf(await memberPods(run, 'etcd')))
      await etcdctl(run, member, adminUserFlag, '--command-timeout=60s', 'get', 'any');
    await expectBeforeMistake(run, 'etcd', written);
  },
};

/** Only conda-forge has the early patch. */
async function oldestVersion(run: ScenarioRun): Promise<string> {
  if (!hasPrebuilt()) {
    run.logProgress(`without micromamba, the members begin with etcd ${v34} instead of ${versions.prebuilt.etcd}`);
    return v34;
  }
  await run.local?.loadImage((await ensureEarlyEtcdImage((line) => run.logProgress(line))).archive);
  return versions.prebuilt.etcd;
}

async function upgrade(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'etcd', { ...spec, version: v37 });
  await until(`all members to run ${v37}`, async () => {
    const crashed = namesOf((await memberPods(run, 'etcd')).filter(hasPanicked));
    assertInvariant(crashed.length === 0, `etcd has crashed during the upgrade: ${crashed.join(', ')}`);
    const { status } = await getCluster(run, 'etcd');
    return status?.version === v37 ? { is: true } : { seen: status?.plan?.message ?? '' };
  });
  await waitUntilSettled(run, 'etcd');
}

/** A panic of etcd ends with the exit code 2. */
const hasPanicked = ({ status }: MemberPod): boolean =>
  (status?.containerStatuses ?? [])
    .flatMap(({ state, lastState }) => [state, lastState])
    .some((state) => state?.terminated?.exitCode === 2);

/** Far more than a new login needs. A client with a token that etcd never answers waits for ever. */
const loginSeconds = 120;

/**
 * Waits until each client of the writer has a new acknowledged write, and returns the new writes. Each client has its
 * own token.
 */
async function eachClientWrites(run: ScenarioRun, writer: Writer) {
  const before = await writer.acknowledged();
  const clientsIn = (writes: typeof before) => new Set(writes.map(({ key }) => key.replace(/\d+$/, ''))).size;
  const look = async () => {
    const added = (await writer.acknowledged()).slice(before.length);
    return clientsIn(added) === clientsIn(before) ? { is: added } : { seen: `${clientsIn(added)} clients write` };
  };
  const added = await until('each client with a password to write', look, loginSeconds);
  run.logProgress(`each client writes, longest gap ${(await writer.progress()).longestGap.ms} ms`);
  return added;
}
