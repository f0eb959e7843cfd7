// Models how etcd treats versions, as far as the simulation needs it. test/contract/etcd/etcd-versions.contract.ts
// checks most of it with real processes.
import { minorNumber } from '../../src/etcd/upgrade-path.ts';
import { hasQuorum, isListed, answersOperator, isUp, type SimState, type SimMember } from './state.ts';

const minorNumberCache = new Map<string, number>();

/** The minor in X.Y or X.Y.Z. */
export function minorNumberOf(version: string): number {
  const known = minorNumberCache.get(version);
  if (known !== undefined) return known;
  const number = minorNumber(version) ?? minorNumber(`${version}.0`) ?? 0;
  minorNumberCache.set(version, number);
  return number;
}

const formatMinor = (number: number): string => `3.${String(number)}`;

/** Why a process of this version would not start on what this member has; undefined where it does. */
export function startFailureReason(w: SimState, m: SimMember, version: string): string | undefined {
  const is = minorNumberOf(version);
  const at = minorNumberOf(w.clusterVersion);
  if (is < at) return `below the cluster version`;
  if (is > at + 1) return `two minors above the cluster version`;
  if (is < minorNumberOf(m.stored)) return 'on data of a newer form';
  return is >= 7 && m.hasOldEntries ? 'on entries that etcd before 3.6 wrote' : undefined;
}

/**
 * Whether a member reports an enabled downgrade. etcd before 3.6 does not; and under such a leader, the downgrade ends
 * in a moment.
 */
export const isDowngradeVisible = (w: SimState): boolean =>
  w.downgrade !== undefined && w.members.some((m) => answersOperator(m) && minorNumberOf(m.image) >= 6);

/** Why an empty member of this version could not join and get its data from the others; undefined if it can. */
export function joinFailureReason(w: SimState, version: string): string | undefined {
  if (isDowngradeVisible(w)) return 'while a downgrade is enabled';
  const above = minorNumberOf(version) - minorNumberOf(w.clusterVersion);
  if (above !== 0 && above !== 1) return 'on a version that does not fit';
  const leader = w.members.find(({ name }) => name === w.leader);
  return minorNumberOf(version) >= 7 && leader?.hasOldEntries === true
    ? 'on entries that etcd before 3.6 wrote'
    : undefined;
}

/** A member of 3.5 publishes itself at every start, into the logs of all. */
export function afterPublish(w: SimState, version: string): SimState {
  if (minorNumberOf(version) >= 6) return w;
  return { ...w, members: w.members.map((m) => (isListed(m) && !m.hasOldEntries ? { ...m, hasOldEntries: true } : m)) };
}

/**
 * The leader decides the cluster version once it hears from every member; then each member stores its data in that
 * version.
 */
export function negotiateClusterVersion(w: SimState): SimState {
  if (w.leader === undefined || !hasQuorum(w)) return w;
  const stored = migrateStorageVersions(w);
  if (stored !== w) return stored;
  const listed = w.members.filter(isListed);
  const leader = listed.find(({ name }) => name === w.leader);
  if (!listed.every((m) => isUp(m) && m.joined) || leader === undefined) return w;
  return nextClusterVersion(
    w,
    listed.map(({ image }) => minorNumberOf(image)),
    minorNumberOf(leader.image),
  );
}

function nextClusterVersion(w: SimState, all: readonly number[], leader: number): SimState {
  const at = minorNumberOf(w.clusterVersion);
  const lowest = Math.min(...all);
  const highest = Math.max(...all);
  if (w.downgrade === undefined) return lowest > at ? { ...w, clusterVersion: formatMinor(lowest) } : w;
  const to = minorNumberOf(w.downgrade);
  if (at > to) return highest === to + 1 ? { ...w, clusterVersion: w.downgrade } : w;
  // A leader of 3.5 looks at the cluster version alone, and ends it early.
  return highest === to || leader < 6 ? { ...w, downgrade: undefined } : w;
}

function migrateStorageVersions(w: SimState): SimState {
  const isLate = (m: SimMember) =>
    isListed(m) && isUp(m) && m.joined && minorNumberOf(m.image) >= 6 && m.stored !== w.clusterVersion;
  if (!w.members.some(isLate)) return w;
  return { ...w, members: w.members.map((m) => (isLate(m) ? { ...m, stored: w.clusterVersion } : m)) };
}

/** etcd's own check: no downgrade is under way, and the target is the next minor below. */
export const etcdAcceptsDowngrade = (w: SimState, to: string): boolean =>
  hasQuorum(w) && w.downgrade === undefined && minorNumberOf(to) === minorNumberOf(w.clusterVersion) - 1;

/** Applies `WriteEntries`. Every second time, the connected members have written enough for a raft snapshot. */
export function withEntries(w: SimState): SimState {
  if (!w.isHalfWritten) return { ...w, isHalfWritten: true };
  const writes = (m: SimMember) => isListed(m) && isUp(m) && m.joined && !m.behind;
  const members = w.members.map((m) => (writes(m) ? { ...m, hasOldEntries: false, snapshots: m.snapshots + 1 } : m));
  return { ...w, members, isHalfWritten: false };
}
