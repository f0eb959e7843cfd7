// The answer of a usage report in a few sentences: what fills the file, whose it is, and the remedy. Pure.
import { kubernetesPrefixes } from '../../crd/helpers/kubernetes-keys.ts';
import { storedBytesOf } from '../../crd/helpers/usage.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { RankedName, UsageReport } from '../../crd/schema/usage.ts';
import { formatBytes, describeBytes } from '../../values/quantity.ts';
import { pluginCommandFor } from '../command.ts';
import { formatCount, formatShare, formatWriters } from './tables.ts';

export interface UsageResult {
  readonly title: string;
  readonly report: UsageReport;
  /** Absent for a local file. */
  readonly cluster?: EtcdCluster;
}

/** The part of the file that decides the remedy. */
type MainPart = 'liveBytes' | 'oldBytes' | 'freeBytes';

/** The size of a database, what causes it, and what to do. */
export interface Verdict {
  readonly size: string;
  readonly causes: readonly string[];
  readonly remedy: 'None' | 'DeleteOrGrow' | 'Compact' | 'Defragment' | 'RevokeLeases';
  readonly action: string;
}

const remedies = { liveBytes: 'DeleteOrGrow', oldBytes: 'Compact', freeBytes: 'Defragment' } as const;
const partNames = { liveBytes: 'live data', oldBytes: 'old revisions', freeBytes: 'free space' };

/** Below this size, the proportions of a file mean nothing. */
const tinyBytes = 2 ** 20;

export function verdictOf({ report, cluster }: UsageResult): Verdict {
  const { fileBytes, quotaBytes, hasNoSpaceAlarm } = report;
  const part = mainPartOf(report);
  // A file does not tell its quota, so only a tiny one needs nothing.
  const hasRoom = !hasNoSpaceAlarm && fileBytes < (quotaBytes === undefined ? tinyBytes : quotaBytes / 2);
  const remedy = hasRoom ? 'None' : remedyFor(report, part);
  const quota =
    quotaBytes === undefined
      ? ''
      : `, ${formatShare(fileBytes, quotaBytes)} of the quota of ${formatBytes(quotaBytes)}`;
  const alarm = hasNoSpaceAlarm ? ', refuses writes (NOSPACE)' : '';
  return {
    size: `database ${formatBytes(fileBytes)}${quota}${alarm}`,
    causes: [
      ...unmatchedPrefixOf(report),
      ...contentsOf(report, part),
      // Rewrites add no live data, so their writer must not look like the cause.
      ...(remedy === 'DeleteOrGrow' ? [] : hotKeyOf(report)),
    ],
    remedy,
    action: remedy === 'None' ? 'Nothing to do about the size.' : actionsFor(report, cluster)[remedy],
  };
}

const remedyFor = (report: UsageReport, part: MainPart) => (hasLeakedLeases(report) ? 'RevokeLeases' : remedies[part]);

/** Says what takes most of the file, and whose it is. */
function contentsOf(report: UsageReport, part: MainPart): readonly string[] {
  if (hasLeakedLeases(report)) return [describeLeakedLeases(report)];
  const amount = describeBytes(report[part]);
  return [`The file has ${amount} of ${partNames[part]}.`, ...originOf(report, part), ...overheadOf(report)];
}

/** A key has one lease at most, so at least this many leases have none. */
const unusedLeasesOf = ({ leases, leasedKeys }: UsageReport): number => leases - leasedKeys;

/** Whether leases without keys outnumber the keys in a file that is mostly overhead. */
const hasLeakedLeases = (report: UsageReport): boolean =>
  isMostlyOverhead(report) && unusedLeasesOf(report) > report.keys;

function describeLeakedLeases(report: UsageReport): string {
  const { longestLeaseSeconds: seconds } = report;
  const ttl = seconds === undefined ? '' : ` Their TTLs are up to ${formatCount(seconds)} s.`;
  return `Leases fill the file: at least ${formatCount(unusedLeasesOf(report))} have no key, so a client probably leaks them.${ttl}`;
}

/** Live data if it takes half of the file, or else the larger of the rest. Overhead counts with its keys. */
function mainPartOf(report: UsageReport): MainPart {
  const { fileBytes, liveBytes, oldBytes, freeBytes } = report;
  const withOverhead = (fileBytes - freeBytes) / Math.max(1, storedBytesOf(report));
  if (liveBytes * withOverhead >= fileBytes / 2) return 'liveBytes';
  return oldBytes * withOverhead > freeBytes ? 'oldBytes' : 'freeBytes';
}

/** Says that no key has the chosen prefix, because the empty tables alone look like an empty database. */
const unmatchedPrefixOf = ({ prefixes: [root] }: UsageReport): readonly string[] =>
  root !== undefined && root.name !== '' && storedBytesOf(root) === 0
    ? [`No key begins with ${root.name}: check --prefix.`]
    : [];

/** Names the key, or else the longest prefix, that has most of this part among the listed keys. */
function originOf(report: UsageReport, part: MainPart): readonly string[] {
  if (part === 'freeBytes') return ['Deleted keys and compacted revisions have left it behind.'];
  const [root, ...below] = report.prefixes.map((prefix) => ({ ...prefix, amount: prefix[part] }));
  const isMost = ({ amount }: RankedName): boolean => amount > (root?.amount ?? 0) / 2;
  const key = (part === 'liveBytes' ? report.largestKeys : report.oldKeys).find(isMost);
  const origin = key ?? below.findLast(isMost) ?? root;
  if (origin === undefined || origin.amount === 0) return [];
  if (origin.name === '') return ['No single prefix has most of it.'];
  const where = key === undefined ? 'below' : 'in the key';
  return [`${formatShare(origin.amount, report[part])} of it is ${where} ${withWriters(origin)}.`];
}

const isMostlyOverhead = ({ overheadBytes, fileBytes }: UsageReport): boolean =>
  overheadBytes > Math.max(tinyBytes, fileBytes / 2);

/** Explains a file that is much larger than its contents, as with tiny keys. */
const overheadOf = (report: UsageReport): readonly string[] =>
  isMostlyOverhead(report)
    ? [`Most of the file is overhead, for ${formatCount(report.keys)} keys and ${formatCount(report.leases)} leases.`]
    : [];

/** Names a key that gets most writes: now, or since the cluster exists. A compaction hides neither. */
function hotKeyOf({ sample, rewrittenKeys, revision }: UsageReport): readonly string[] {
  const now = sample?.keys.find(({ amount }) => amount > sample.writes / 2 && amount >= sample.seconds);
  if (sample !== undefined && now !== undefined)
    return [`Most writes, ${formatCount(now.amount / sample.seconds)} a second, go to the key ${withWriters(now)}.`];
  const ever = rewrittenKeys.find(({ amount }) => amount > revision / 2 && amount >= 100);
  return ever === undefined ? [] : [`Most writes, ${formatCount(ever.amount)}, went to the key ${withWriters(ever)}.`];
}

const withWriters = (row: RankedName): string =>
  row.writers === undefined ? row.name : `${row.name}, where ${formatWriters(row)} can write`;

const revokeLeasesAction =
  'Stop the client that grants the leases. Then wait until they expire, or revoke those without keys: see `etcdctl lease list`, `lease timetolive --keys ID` and `lease revoke ID`.';

/** What to do for each remedy: with this operator for a cluster, and with etcd's own tools for a file. */
function actionsFor({ revision, prefixes }: UsageReport, cluster: EtcdCluster | undefined) {
  // A delete in etcd bypasses the finalizers and the admission of Kubernetes.
  const root = kubernetesPrefixes.find((prefix) => prefixes.some(({ name }) => name.startsWith(prefix)));
  const kubernetes =
    root === undefined
      ? ''
      : ` Keys below ${root} are Kubernetes objects: delete them with \`kubectl delete\`, not with etcdctl.`;
  if (cluster === undefined)
    return {
      DeleteOrGrow: `If space is short, delete keys, or raise \`--quota-backend-bytes\`.${kubernetes}`,
      Compact: `Run \`etcdctl compact ${revision}\`, and then \`etcdctl defrag\` on one member at a time. Set a shorter \`--auto-compaction-retention\`.`,
      Defragment: 'Run `etcdctl defrag` on one member at a time.',
      RevokeLeases: `${revokeLeasesAction} Afterwards, run \`etcdctl defrag\` on one member at a time.`,
    };
  const defragment = pluginCommandFor(cluster, 'defragment');
  const quota = cluster.spec.etcd.backendQuota === undefined ? '' : '`spec.etcd.backendQuota`, and if needed ';
  return {
    DeleteOrGrow: `Delete keys, or raise ${quota}\`spec.storage.size\`.${kubernetes}`,
    Compact: `Run \`${defragment} --compact\`. Then write less, or keep less in \`spec.etcd.autoCompaction\`.`,
    Defragment: `Run \`${defragment}\`.`,
    RevokeLeases: revokeLeasesAction,
  };
}
