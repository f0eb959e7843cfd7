// Volumes that are full, read-only or failing, and damaged files, each under a writer on a cluster of its own. The
// status names the cause, and its command is run unchanged. Afterwards clients write again, and each member has all
// writes but those that the status has given up.
import { join } from 'node:path';
import type { PlanStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { originalValue, putValue } from '../../support/e2e/damage.ts';
import { failExpansion, failVolume, fillVolume, makeReadOnly, sizedClass } from '../../support/e2e/disks.ts';
import { fillUntilNoSpace, revisionsOf } from '../../support/e2e/etcd.ts';
import { deleteCluster, isSettled, untilCluster, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberClaims, memberPods, namesOf, type MemberPod } from '../../support/e2e/members.ts';
import { localClusterOf } from '../../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  createBackupClaim,
  createSnapshot,
  expectMemberHasWrites,
  waitForSnapshot,
} from '../../support/e2e/snapshots.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { v34, v35, v37 } from '../../support/e2e/version-changes.ts';
import { volumeFolderOf } from '../../support/e2e/volumes.ts';
import type { TimedWrite } from '../../support/e2e/writer.ts';
import { forEachConcurrently } from '../../support/environments/bulk-client.ts';
import { damageWALRecord, zeroDatabasePages } from '../../support/file-damage.ts';
import { run as runProgram } from '../../support/move-in/steps.ts';
import { commandsIn, textOf } from '../../support/wording.ts';

/** Injects a fault into these members. Can resolve to the repair that an administrator of the storage makes. */
type Fault = (run: ScenarioRun, victims: readonly MemberPod[]) => Promise<(() => Promise<unknown>) | undefined>;

/** A status to wait for. */
interface Advice {
  /** What the message of the plan says. */
  readonly cause: RegExp;
  /** Which command of the action is run. Absent: the operator ends the outage by itself. */
  readonly command?: RegExp;
}

interface Outage extends Advice {
  /** Also the name of its cluster. */
  readonly name: string;
  readonly spec: ClusterSpecInput & { readonly size: number };
  readonly victims: number;
  readonly fault: Fault;
  /** The next status, if the first command does not bring all members back. */
  readonly next?: Advice;
  /** The storage is repaired before the command, as the action says. */
  readonly isRepaired?: true;
  /** What the status says can be lost. Default: nothing. */
  readonly loss?: { readonly of: 'the last second' | 'all after the snapshot'; readonly said: RegExp };
  readonly keepsPVCs?: true;
}

const wal = (dataDir: string) => damageWALRecord(dataDir, originalValue);

/** Stops all victims at once, damages the files of each in turn, and lets the kubelets restart them. */
const damaged =
  (...damages: readonly ((dataDir: string) => Promise<void>)[]): Fault =>
  async (run, victims) => {
    const aims = namesOf(victims).map((name) => ({ namespace: run.namespace, name, container: 'etcd' }));
    const signals = await Promise.all(aims.map((aim) => localClusterOf(run).preparePodSignal(aim)));
    const folders = await Promise.all(victims.map((pod) => volumeFolderOf(run, pod)));
    for (const send of signals) send('SIGSTOP');
    for (const [at, folder] of folders.entries()) await damages[at % damages.length]?.(join(folder, 'data'));
    for (const send of signals) send('SIGKILL');
    return undefined;
  };

const brokenMounts =
  (breakMount: typeof failVolume, permanent: boolean): Fault =>
  async (run, victims) => {
    const repairs = await Promise.all(victims.map((pod) => breakMount(run, pod, { permanent })));
    return () => Promise.all(repairs.map((repair) => repair()));
  };

/** Fills the volumes, and writes until etcd needs more space. The first `stuck` of them cannot be expanded. */
const filled =
  (stuck = 0): Fault =>
  async (run, victims) => {
    await Promise.all(victims.slice(0, stuck).map((pod) => failExpansion(run, pod)));
    await Promise.all(victims.map((pod) => fillVolume(run, pod)));
    // The write that finds no space fails, and so can be the last one.
    await fillUntilNoSpace(run, namesOf(victims)[0] ?? '', 'many keys').catch(() => undefined);
    return undefined;
  };

const ofDatabaseFile = { of: 'the last second', said: /those of the last second/ } as const;
const ofOtherMembers = { of: 'the last second', said: /Later writes are lost if only other members had/ } as const;
/** Waits longer than the proof of damage takes, so that the status shows it before the operator acts. */
const automatic = { quorumLoss: { policy: 'Survivor', after: '45s' } };

const outages: readonly Outage[] = [
  {
    name: 'only-wal',
    spec: { size: 1 },
    victims: 1,
    fault: damaged(wal),
    cause: /WAL of \S+ is damaged/,
    command: /RecoverQuorum/,
    loss: ofDatabaseFile,
    keepsPVCs: true,
  },
  {
    name: 'one-database',
    spec: { size: 3 },
    victims: 1,
    fault: damaged(zeroDatabasePages),
    cause: /its database is damaged: .*panic: assertion failed/,
    command: /ReplaceMember/,
    keepsPVCs: true,
  },
  {
    name: 'two-databases',
    spec: { size: 3, version: v37 },
    victims: 2,
    fault: damaged(zeroDatabasePages),
    cause: /database of \S+ and \S+ is damaged/,
    command: /RecoverQuorum/,
    loss: ofOtherMembers,
    keepsPVCs: true,
  },
  {
    name: 'with-policy',
    spec: { size: 3, version: v34, recovery: automatic },
    victims: 2,
    fault: damaged(wal, zeroDatabasePages),
    cause: /WAL of \S+ is damaged and the database of/,
    loss: ofOtherMembers,
    keepsPVCs: true,
  },
  {
    name: 'all-wals',
    spec: { size: 3, version: v35, recovery: automatic },
    victims: 3,
    fault: damaged(wal),
    cause: /WAL of \S+, \S+ and \S+ is damaged/,
    command: /RecoverQuorum/,
    loss: ofDatabaseFile,
    keepsPVCs: true,
  },
  {
    name: 'all-databases',
    spec: { size: 3 },
    victims: 3,
    fault: damaged(zeroDatabasePages),
    cause: /database of \S+, \S+ and \S+ is damaged/,
    command: /"Restore"/,
    loss: { of: 'all after the snapshot', said: /loses the writes after its backup/ },
    keepsPVCs: true,
  },
  {
    name: 'remounted',
    spec: { size: 3 },
    victims: 3,
    fault: brokenMounts(makeReadOnly, false),
    cause: /is read-only or has I\/O errors/,
  },
  {
    name: 'only-read-only',
    spec: { size: 1 },
    victims: 1,
    fault: brokenMounts(makeReadOnly, true),
    cause: /crashed with a read-only volume/,
    command: /RecoverQuorum/,
  },
  {
    name: 'one-failing',
    spec: { size: 3 },
    victims: 1,
    fault: brokenMounts(failVolume, true),
    cause: /its volume has failed/,
    command: /ReplaceMember/,
  },
  {
    name: 'two-failing',
    spec: { size: 3 },
    victims: 2,
    fault: brokenMounts(failVolume, true),
    cause: /wait for their failed volumes/,
    command: /delete pod/,
    isRepaired: true,
  },
  {
    name: 'all-full',
    spec: { size: 3 },
    victims: 3,
    fault: filled(),
    cause: /quorum is lost.*full volume/,
    command: /patch/,
  },
  {
    name: 'one-stays-full',
    spec: { size: 3 },
    victims: 3,
    fault: filled(1),
    cause: /quorum is lost.*full volume/,
    command: /patch/,
    next: { cause: /is not healthy/, command: /ReplaceMember/ },
  },
  {
    name: 'only-stays-full',
    spec: { size: 1 },
    victims: 1,
    fault: filled(1),
    cause: /quorum is lost.*full volume/,
    command: /patch/,
    next: { cause: /quorum is lost/, command: /RecoverQuorum/ },
  },
];

/** More clusters at once would starve each other of CPU. */
const sideBySide = 4;

export const diskOutages: Scenario = {
  name: 'disk-outages',
  level: 'full',
  group: 'nodes',
  needs: ['loop'],
  builds: ['etcd-3.4', 'etcd-3.5', 'etcd-3.7'],
  timeoutSeconds: 1800,
  causes: { stalls: 'any', unstartablePods: true },
  run: async (run) => {
    await createBackupClaim(run);
    await forEachConcurrently(outages.length, sideBySide, async (at) => {
      const outage = outages[at];
      if (outage !== undefined) await play(run, outage);
    });
  },
};

async function play(run: ScenarioRun, outage: Outage): Promise<void> {
  const { name, spec, loss } = outage;
  const storage = { storageClassName: sizedClass, ...spec.storage };
  const { writer } = await createClusterWithWriter(run, name, { ...spec, storage });
  const victims = (await memberPods(run, name)).slice(0, outage.victims);
  await putValue(run, namesOf(victims)[0] ?? '');
  const savedUntil = loss?.of === 'all after the snapshot' ? await takeSnapshot(run, name) : undefined;
  await writer.waitForWrites(50);

  const faultAt = Date.now();
  const reportedAt = await injectAndFollowAdvice(run, outage, victims);
  await untilCluster(run, name, 'to be settled again', (seen) =>
    isSettled(seen) ? { is: true } : { seen: JSON.stringify(seen.status?.plan) },
  );
  await writer.waitForWrites(20);
  run.logProgress(`${name}: recovered ${Math.round((Date.now() - faultAt) / 1000)} s after the fault`);
  const lostFrom = loss === undefined ? Infinity : (savedUntil ?? faultAt - 1000);
  await expectWrites(run, name, await writer.stopUnverified(), ({ time }) => time < lostFrom || time > reportedAt);
  if (outage.keepsPVCs) await expectClaimsKept(run, name, victims);
  await deleteCluster(run, name);
}

/** Resolves to a time before which the snapshot has all writes. */
async function takeSnapshot(run: ScenarioRun, cluster: string): Promise<number> {
  const askedAt = Date.now();
  await createSnapshot(run, cluster, { clusterName: cluster, deletionPolicy: 'Retain' });
  await waitForSnapshot(run, cluster);
  return askedAt;
}

/** Resolves to the time at which the status has reported the fault. */
async function injectAndFollowAdvice(run: ScenarioRun, outage: Outage, victims: readonly MemberPod[]): Promise<number> {
  const { name, loss, next } = outage;
  const [plan, repair] = await Promise.all([untilReported(run, name, outage), outage.fault(run, victims)]);
  const reportedAt = Date.now();
  assertInvariant(loss?.said.test(textOf(plan)) !== false, `${name} does not say what can be lost`);
  if (outage.isRepaired) await repair?.();
  await runAdvised(run, outage, plan);
  if (next !== undefined) await runAdvised(run, next, await untilReported(run, name, next));
  return reportedAt;
}

const commandOf = ({ command }: Advice, plan: PlanStatus): string | undefined =>
  commandsIn(plan).find((each) => command?.test(each));

async function runAdvised(run: ScenarioRun, advice: Advice, plan: PlanStatus): Promise<void> {
  const command = commandOf(advice, plan);
  if (command !== undefined) await runProgram(run, 'bash', ['-c', command]);
}

async function untilReported(run: ScenarioRun, cluster: string, advice: Advice): Promise<PlanStatus> {
  const isReported = (plan: PlanStatus) =>
    advice.cause.test(plan.message) && (advice.command === undefined || commandOf(advice, plan) !== undefined);
  const found = await untilCluster(run, cluster, 'to name the cause and the way out', ({ status: { plan } = {} }) =>
    plan !== undefined && isReported(plan) ? { is: plan } : { seen: JSON.stringify(plan) },
  );
  run.logProgress(`${cluster}: ${textOf(found).replaceAll('\n', ' ')}`);
  return found;
}

async function expectWrites(
  run: ScenarioRun,
  cluster: string,
  acknowledged: readonly TimedWrite[],
  isPromised: (write: TimedWrite) => boolean,
): Promise<void> {
  for (const member of namesOf(await memberPods(run, cluster))) {
    const found = await revisionsOf(run, member);
    expectMemberHasWrites(member, found, acknowledged.filter(isPromised));
    const lost = acknowledged.filter(({ key }) => !found.has(key));
    run.logProgress(`${member} lacks ${lost.length} of ${acknowledged.length} acknowledged writes`);
  }
}

async function expectClaimsKept(run: ScenarioRun, cluster: string, victims: readonly MemberPod[]): Promise<void> {
  const kept = namesOf((await memberClaims(run, cluster)).filter(({ metadata }) => !metadata.deletionTimestamp));
  const deleted = namesOf(victims).filter((name) => !kept.includes(name));
  assertInvariant(deleted.length === 0, `the damaged PVC ${deleted.join()} is deleted`);
}
