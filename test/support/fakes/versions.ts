// Version handling in FakeEtcd: the cluster version rises once all members run a newer one, and falls on a downgrade. A
// version may be unable to start on data that another wrote.
import { minorNumber } from '../../../src/etcd/upgrade-path.ts';
import { isVersionAtLeast } from '../../../src/etcd/versions.ts';
import type { LogEntry, FakeDisk, RunningMember } from './raft-log.ts';

/** The etcd cluster version (X.Y) in a fake raft log. Undefined until a leader has decided. */
export const clusterVersionOf = (log: readonly LogEntry[]): string | undefined =>
  log.findLast((entry) => entry.type === 'clusterVersion')?.is;

/** The target X.Y of the downgrade in progress. */
export const downgradeOf = (log: readonly LogEntry[]): string | undefined =>
  log.findLast((entry) => entry.type === 'downgrade')?.to;

/**
 * The raft entries with which a fake leader sets the cluster version or ends a downgrade, once it knows the version of
 * every member.
 */
export function versionEntries({ log, version: by }: RunningMember, servers: readonly string[]): readonly LogEntry[] {
  const minors = servers.map(minorNumberOf);
  const lowest = Math.min(...minors);
  const highest = Math.max(...minors);
  const to = downgradeOf(log);
  const now = clusterVersionOf(log);
  const is = (minor: number): readonly LogEntry[] => [{ type: 'clusterVersion', is: `3.${String(minor)}`, by }];
  if (now === undefined) return is(lowest);
  if (to === undefined) return lowest > minorOf(now) ? is(lowest) : [];
  if (highest === minorOf(to)) return [{ type: 'downgrade' }];
  return minorOf(now) > minorOf(to) && highest === minorOf(to) + 1 ? is(minorOf(to)) : [];
}

/** Why a process of this version can't start on this disk. */
export function startRefusal(version: string, { log, snapshotAt }: FakeDisk): string | undefined {
  const now = clusterVersionOf(log);
  if (now !== undefined && minorNumberOf(version) < minorOf(now))
    return 'invalid downgrade; server version is lower than determined cluster version';
  const isOfBefore = (entry: LogEntry) =>
    (entry.type === 'publish' || entry.type === 'clusterVersion') && minorNumberOf(entry.by) < 6;
  const isInTheWay =
    minorNumberOf(version) >= 7 && !isVersionAtLeast(version, '3.7.4') && log.slice(snapshotAt).some(isOfBefore);
  return isInTheWay ? 'panic: unmarshal should never fail: invalid wire-format data' : undefined;
}

/** Why a member with an empty disk and this version cannot join the cluster. */
export function joinRefusal(version: string, log: readonly LogEntry[]): string | undefined {
  const now = clusterVersionOf(log);
  const is = minorNumberOf(version);
  const fits = now === undefined || is === minorOf(now) || is === minorOf(now) + 1;
  return fits && downgradeOf(log) === undefined ? undefined : 'incompatible with current running cluster';
}

/** Describes an unsafe start that etcd does not prevent, and that a cluster would not survive. */
export function versionDanger(version: string, log: readonly LogEntry[]): string | undefined {
  const now = clusterVersionOf(log);
  return now !== undefined && minorNumberOf(version) > minorOf(now) + 1
    ? `etcd ${version} was started on data of ${now}`
    : undefined;
}

/** The storage version that a fake etcd member reports. Undefined before 3.6. */
export const storageVersionOf = (version: string, log: readonly LogEntry[]): string | undefined =>
  minorNumberOf(version) < 6 ? undefined : `${clusterVersionOf(log) ?? minorText(version)}.0`;

/** The X.Y of a version X.Y.Z. */
const minorText = (version: string): string => version.replace(/\.\d+$/, '');
/** The number Y of an etcd cluster version X.Y. */
const minorOf = (clusterVersion: string): number => minorNumberOf(`${clusterVersion}.0`);
/** The number Y of a version X.Y.Z, or 0 if it cannot be parsed. */
export const minorNumberOf = (version: string): number => minorNumber(version) ?? 0;
