// What must be done before members change to the next version on the upgrade path. The cluster version, which is the
// version that all members understand, says whether that is an upgrade, a downgrade, or a rollback. Pure.
//
// Dangers avoided, each seen with real etcd:
// - etcd 3.7.3 cannot read what 3.5 wrote to the log, and 3.6 panics on the entry that 3.4 writes for each request to
//   /health. So each member first writes a raft snapshot while all members run the minor between.
// - A recorder of an earlier release crashes the members before 3.4.31 as soon as one member runs 3.5.
// - A member with a version below the cluster version ends with a panic.
// - No empty member can join while a downgrade is enabled.
// Why the operator writes entries that delete nothing: docs/decisions/0008-changes-of-version.md
import type { EtcdSnapshot } from '../../../crd/schema/etcdsnapshot.ts';
import { etcdSnapshots, group } from '../../../crd/kinds.ts';
import { labels as ownLabels } from '../../../crd/labels.ts';
import { isReservedLabelOnClaims } from '../../../crd/schema/patterns.ts';
import { allowedHost } from '../../../etcd/endpoint.ts';
import { panicsOnAuthStatus } from '../../../etcd/rpc-versions.ts';
import { isMinorAbove, olderFirst } from '../../../etcd/upgrade-path.ts';
import { minorOf } from '../../../etcd/versions.ts';
import { hash } from '../../../values/hash.ts';
import { oncePerObject } from '../../../values/memo.ts';
import { withFullStop } from '../../../values/sentence.ts';
import { clusterName } from '../assess/identity.ts';
import { answerOf, healthyVoters, leaderOf, namesOf, voters } from '../assess/members.ts';
import {
  clusterVersionOf,
  downgradeTo,
  hasSnapshot,
  pathInWords,
  pathNow,
  versionsOf,
  type UpgradePath,
} from '../assess/upgrade-path.ts';
import { clusterLabels, type ClusterName } from '../desired/names.ts';
import { withInherited } from '../desired/user-fields.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import type { VersionSnapshot } from '../observed/snapshots.ts';
import { latchStep } from '../steps/claim.ts';
import type { Step } from '../steps/step.ts';
import { snapshotCountOf } from '../steps/ticket.ts';
import { kubectl } from './commands.ts';
import { imageGate } from './images.ts';
import { act, actIfAny, stalled, wait, type Held, type Verdict } from './rule.ts';

/** The version that a member can be changed to now. */
export const versionAllowedNow = (o: Observed, m: Member): string | undefined => {
  const path = pathNow(o);
  return path === undefined || isVersionHeld(o) ? m.latch.version : path.path[0];
};

/** Whether the version gate or the snapshot gate keeps all members at their version. */
export const isVersionHeld = (o: Observed): boolean => versionGate(o) !== undefined || snapshotGate(o) !== undefined;

/** What the operator must do or wait for before a member changes its version. Undefined: nothing, or no member changes its version. */
export const versionGate: (o: Observed) => Verdict | undefined = oncePerObject((o) => {
  const path = pathNow(o);
  return path === undefined ? undefined : gate(o, path);
});

/** X.Y of a version, or the version itself if the operator does not know that minor. */
const minor = (version: string): string => minorOf(version) ?? version;

/** Compares the next version with the cluster version, and applies the gate for an upgrade, a downgrade or the same minor. */
function gate(o: Observed, path: UpgradePath): Verdict | undefined {
  const to = path.path[0] ?? path.from;
  const silent = healthyVoters(o).filter((m) => clusterVersionOf(m) === undefined);
  const [clusterVersion] = voters(o)
    .flatMap((m) => clusterVersionOf(m) ?? [])
    .map((version) => `${version}.0`)
    .sort(olderFirst);
  if (silent.length > 0 || clusterVersion === undefined) return versionUnknown(o, path, silent);
  if (isMinorAbove(to, clusterVersion)) return up(o, path, { to, clusterVersion });
  return isMinorAbove(clusterVersion, to) ? down(o, path, to) : within(o, path, to);
}

/** Waits until all healthy voters report the cluster version. */
function versionUnknown(o: Observed, path: UpgradePath, silent: readonly Member[]): Verdict {
  const why = `the cluster version is still unknown${silent.length === 0 ? '' : ` to ${namesOf(silent)}`}`;
  const list = o.cluster.spec.etcd.extraArgs?.['host-whitelist'];
  if (list === undefined || allowedHost(list) !== undefined) return waitFor(path, why);
  const action =
    'Give `spec.etcd.extraArgs.host-whitelist` a plain host name, such as localhost, and set `spec.version` back until the members have restarted.';
  return { ...waitFor(path, why), action };
}

const waitFor = (path: UpgradePath, why: string): Held =>
  wait('WaitingForVersion', `${pathInWords(path)}. The next member waits: ${why}.`);

/** The target of an upgrade, and the cluster version before it. */
interface Upgrade {
  readonly to: string;
  readonly clusterVersion: string;
}

/** What must happen before members go to a minor above the cluster version. */
function up(o: Observed, path: UpgradePath, { to, clusterVersion }: Upgrade): Verdict | undefined {
  // The cluster version does not rise while a downgrade is enabled.
  const cancel = cancelFirst(o, path);
  if (cancel !== undefined) return cancel;
  if (minor(path.from) !== minor(clusterVersion))
    return waitFor(path, `the cluster version is still ${minor(clusterVersion)}`);
  return isBefore36(to) ? outdatedRecorder(o, path) : provenSnapshots(o, path, minor(to));
}

/**
 * Waits while an outdated recorder could crash members before 3.4.31. The history controller replaces it within seconds, but `version` can change
 * together with the operator.
 */
function outdatedRecorder(o: Observed, path: UpgradePath): Verdict | undefined {
  const isAtRisk = o.members.flatMap(versionsOf).some(panicsOnAuthStatus);
  if (!isAtRisk || o.history === undefined || o.history.hasOutdatedRecorder === false) return undefined;
  const list = kubectl(o, `get pods -l ${ownLabels.records}=${clusterName(o).name}`);
  return {
    ...waitFor(path, 'an outdated recorder can still run, and crash members before 3.4.31'),
    action: `If this lasts, run ${list}, and end the older Pod.`,
  };
}

/** The gate for a target with the minor of the cluster version. Members that run a newer minor go down: in a downgrade, or back from an unfinished upgrade. */
function within(o: Observed, path: UpgradePath, to: string): Verdict | undefined {
  const above = voters(o).filter((m) => isMinorAbove(runningOf(m) ?? to, to));
  if (above.length === 0) return undefined;
  const early = above.filter((m) => !isStoredAs(m, to));
  if (early.length > 0)
    return waitFor(path, `the data of ${namesOf(early)} still has the format of ${storedAs(early)}`);
  if (above.length === voters(o).length && !isOrdered(o, to))
    return waitFor(
      path,
      `all members run ${minor(above.map(runningOf)[0] ?? to)}, so the cluster version is about to rise`,
    );
  return forgetSnapshots(o, to);
}

/** What must happen before members go to a minor below the cluster version. Ends with enabling the downgrade in etcd. */
function down(o: Observed, path: UpgradePath, to: string): Verdict | undefined {
  if (isOrdered(o, to)) return waitFor(path, `etcd is about to lower the cluster version to ${minor(to)}`);
  const leader = leaderOf(o);
  if (leader === undefined) return waitFor(path, 'the cluster has no leader');
  const enable: Step = { kind: 'EnableDowngrade', member: leader.name, version: minor(to) };
  const message = `The operator asks etcd to validate and enable the downgrade to ${minor(to)}.`;
  return (
    cancelFirst(o, path) ??
    forgetSnapshots(o, to) ??
    imageGate(o) ??
    snapshotGate(o) ??
    act('EnablingDowngrade', message, [enable])
  );
}

/** Cancels an enabled downgrade to another version than the next one on the path. */
function cancelFirst(o: Observed, { path }: UpgradePath): Verdict | undefined {
  const under = downgradeTo(o);
  if (under === undefined) return undefined;
  return cancelDowngrade(o, `The operator cancels the downgrade to ${under}: the target is now ${path.at(-1) ?? ''}.`);
}

/** Cancels the enabled downgrade, through a member that reports it. */
export function cancelDowngrade(o: Observed, message: string, details: { next?: string } = {}): Verdict | undefined {
  const [reporter] = o.members.filter((m) => answerOf(m)?.downgradeTo !== undefined);
  return reporter && act('CancellingDowngrade', message, [{ kind: 'CancelDowngrade', member: reporter.name }], details);
}

const isOrdered = (o: Observed, to: string): boolean => downgradeTo(o) === minor(to);

const runningOf = (m: Member): string | undefined => answerOf(m)?.version ?? m.latch.version;
const isBefore36 = (version: string): boolean => isMinorAbove('3.6.0', version);

/**
 * Whether the member's storage version allows a start with version `to`. etcd does not start on data of a newer format. 3.5 does not report its format.
 * False for a member that does not answer: the member has perhaps not heard of the lower cluster version.
 */
function isStoredAs(m: Member, to: string): boolean {
  const answer = answerOf(m);
  if (answer === undefined) return false;
  const stored = answer.storageVersion;
  return stored === undefined ? isBefore36(to) : !isMinorAbove(stored, to);
}

/** The storage version of the first member, for messages. */
const storedAs = ([m]: readonly Member[]): string =>
  (m === undefined ? undefined : answerOf(m)?.storageVersion) ?? 'an unknown version';

/**
 * Each voter must have written a raft snapshot under the current cluster version. The log after that snapshot has
 * nothing of an earlier minor. `next`: X.Y.
 */
function provenSnapshots(o: Observed, path: UpgradePath, next: string): Verdict | undefined {
  const isBelow = (m: Member) => minor(m.latch.version ?? '') !== next;
  const unproven = voters(o).filter((m) => isBelow(m) && m.latch.raftSnapshot !== clusterVersionOf(m));
  if (unproven.length === 0) return undefined;
  const proven = unproven.filter((m) => hasSnapshot(o, m));
  const noted = proven.flatMap((m) => latchStep(m, { raftSnapshot: clusterVersionOf(m) ?? '' }));
  const message = `The operator notes that ${namesOf(proven)} wrote a raft snapshot, from which etcd ${next} can start.`;
  return actIfAny('RecordingSnapshots', message, noted) ?? writeEntries(o, path, unproven, next);
}

/** Writes log entries that change no key, so that these members write a raft snapshot. */
function writeEntries(o: Observed, path: UpgradePath, unproven: readonly Member[], next: string): Verdict {
  const leader = leaderOf(o);
  if (leader === undefined) return waitFor(path, 'the cluster has no leader');
  const after = answerOf(leader)?.raftIndex ?? 0;
  const enough = Math.max(...unproven.map((m) => snapshotCountOf(o, m)));
  const entries: Step = { kind: 'WriteEntries', member: leader.name, entries: Math.min(enough, mostEntries), after };
  return act(
    'WritingEntries',
    `Before etcd ${next}, ${namesOf(unproven)} must write a raft snapshot. So the operator writes log entries, which change no key and no revision.`,
    [entries],
  );
}

/** More entries take longer than a step is allowed to take. */
const mostEntries = 5_000;

/**
 * Invalidates the recorded raft snapshots before a change to a version below 3.6. A member of 3.5 writes to the log of all members, so they prove
 * nothing any more.
 */
function forgetSnapshots(o: Observed, to: string): Verdict | undefined {
  if (!isBefore36(to)) return undefined;
  const proven = o.members.filter((m) => !['none', undefined].includes(m.latch.raftSnapshot));
  return actIfAny(
    'ResettingSnapshots',
    `The operator notes that the raft snapshots of ${namesOf(proven)} no longer count: etcd ${minor(to)} will write to the log.`,
    proven.flatMap((m) => latchStep(m, { raftSnapshot: 'none' })),
  );
}

// A snapshot before the version changes: only before the first member changes, and before etcd enables a downgrade.
// Danger avoided: the change damages the data, and the last snapshot is from last week.

/** Creates or awaits the snapshot before a version change. Undefined: it is complete, not wanted, or too late. */
export const snapshotGate: (o: Observed) => Verdict | undefined = oncePerObject((o) => {
  const path = pathNow(o);
  if (path === undefined || !isWanted(o) || hasBegun(o)) return undefined;
  const { versionSnapshot: last } = o;
  if (last === undefined || isTooOld(o, last)) return create(o, path);
  return last.state === 'complete' ? undefined : waitForSnapshot(o, path, last);
});

function isWanted({ cluster: { spec } }: Observed): boolean {
  const { snapshotBefore } = spec.rollout;
  return snapshotBefore === 'Always' || (snapshotBefore === 'IfDestination' && spec.backup?.destination !== undefined);
}

/** Whether a downgrade is enabled, or voters differ in version. They must not wait for a store then. */
const hasBegun = (o: Observed): boolean =>
  downgradeTo(o) !== undefined || new Set(voters(o).flatMap(versionsOf)).size > 1;

/** Whether the snapshot has failed for good, or is older than a day, for example because the rollout was paused after it. */
const isTooOld = ({ now }: Observed, { state, completedAt = now }: VersionSnapshot): boolean =>
  state === 'over' || now - completedAt > dayMs;

const dayMs = 86_400_000;

function create(o: Observed, path: UpgradePath): Verdict {
  const [cluster, last] = [clusterName(o), o.versionSnapshot];
  const noted = last === undefined ? o.cluster.status?.rollout?.snapshot : undefined;
  const name = noted ?? versionSnapshotName(cluster, [o.cluster.metadata?.generation, last?.name]);
  const snapshot = desiredVersionSnapshot(cluster, name);
  return act('CreatingSnapshot', `${pathInWords(path)}. Before that, the operator takes a snapshot.`, [
    { kind: 'CreateSnapshot', snapshot },
  ]);
}

function waitForSnapshot(o: Observed, { from, path }: UpgradePath, { name, trouble }: VersionSnapshot): Verdict {
  const next = `etcd then changes to ${path[0] ?? ''}.`;
  if (trouble === undefined)
    return wait('WaitingForBackup', `etcd stays at ${from} until EtcdSnapshot ${name} is complete.`, { next });
  const message = `etcd stays at ${from}, because its snapshot is not complete. ${withFullStop(trouble.words)}`;
  // The status has room only for the beginning of a long cause.
  const see = kubectl(o, `describe ${etcdSnapshots.plural}.${group} ${name}`);
  const action = `Fix the cause: ${see} has all of it. To continue without a snapshot, set \`spec.rollout.snapshotBefore\` to Never.`;
  return trouble.needsPerson
    ? stalled('BackupFailed', message, { next, action })
    : wait('WaitingForBackup', message, { next, action });
}

/** A name for the snapshot that is derived from the change, so that a restarted operator creates the same one. */
const versionSnapshotName = ({ name, uid }: ClusterName, change: readonly unknown[]): string =>
  `${name}-before-${hash([uid, ...change]).slice(0, 5)}`;

/**
 * The EtcdSnapshot before a version change. It outlives its cluster, so it has no owner, and no label by which another tool would delete it. The
 * destination and the recipients are those of the cluster.
 */
function desiredVersionSnapshot(cluster: ClusterName, name: string): EtcdSnapshot {
  const { labels, annotations } = withInherited(cluster);
  const kept = Object.entries(labels).filter(([label]) => !isReservedLabelOnClaims(label));
  return {
    metadata: {
      name,
      namespace: cluster.namespace,
      labels: { ...Object.fromEntries(kept), ...clusterLabels(cluster) },
      annotations: { ...annotations },
    },
    spec: {
      clusterName: cluster.name,
      compression: 'Zstd',
      verify: 'Checksum',
      timeout: '24h',
      ignoreAlarms: false,
      deletionPolicy: 'Retain',
    },
  };
}
