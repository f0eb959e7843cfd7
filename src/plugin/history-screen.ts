// The points in time to which a cluster can be restored, on one screen. Pure.
import type { EtcdCluster } from '../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../crd/schema/etcdsnapshot.ts';
import type { BackupStatus } from '../crd/schema/history.ts';
import { maxListedSpans } from '../crd/helpers/listed-spans.ts';
import { printableParagraphs } from '../values/printable.ts';
import { describeBytes, wholeQuantity } from '../values/quantity.ts';
import { formatTable } from '../values/table.ts';
import { parseTimeMs } from '../values/time.ts';
import { pluginCommandFor, clusterDisplayKey } from './command.ts';
import { isStillRecording } from './history-coverage.ts';
import { formatLocalTime, formatLocalAndUTC, type LocalClock } from './recovery-target.ts';
import { restoreTestsOf, type RestoreTest } from './restore-tests.ts';
import { formatAge, wrapText } from './text.ts';

/** `snapshots`: those of the cluster's namespace. Undefined if the user cannot list them. */
export function historyScreen(
  cluster: EtcdCluster,
  clock: LocalClock,
  snapshots: readonly EtcdSnapshot[] | undefined,
): string {
  const backup = cluster.status?.backup ?? {};
  const parts = [
    [`${clusterDisplayKey(cluster)}  ${headlineOf(backup)}`],
    formatTable([
      ...recoveryWindowRows(cluster, clock),
      ...restoreTestRows(restoreTestsOf(cluster, snapshots, clock.now)),
      ...backupProblemRows(cluster),
    ]),
    gapTable(backup, clock),
    newerVersionTable(backup, clock),
    backup.from === undefined ? [] : restoreCommands(cluster, parseTimeMs(backup.from), clock),
  ];
  return printableParagraphs(parts);
}

/** The example of an earlier time is ten minutes ago, or the start of a younger continuous backup. */
function restoreCommands(cluster: EtcdCluster, from: number, clock: LocalClock): readonly string[] {
  const earlier = clock.now - from < 600_000 ? formatLocalTime(from, clock) : '10 minutes ago';
  return [
    `To restore into a new cluster: ${pluginCommandFor(cluster, 'restore')} NEW --at newest`,
    `To leave out the writes after a time, name it instead, such as --at '${earlier}'`,
  ];
}

/** The first sentence of `kubectl etcdc history`: whether a point-in-time restore is possible. */
function headlineOf({ from, interruptions = [], lateSpans = [] }: BackupStatus): string {
  if (from === undefined) return 'Nothing can be restored yet.';
  const gaps = interruptions.length + lateSpans.length;
  return `A restore is possible to any time between FROM and UNTIL${gaps === 0 ? '' : ', except in the gaps below'}.`;
}

function recoveryWindowRows(cluster: EtcdCluster, clock: LocalClock): string[][] {
  const { from, until, size = '0' } = cluster.status?.backup ?? {};
  if (from === undefined || until === undefined) return [];
  const stored = describeSize(size);
  const when = (time: string): string => `${formatLocalAndUTC(parseTimeMs(time), clock)}, ${formatAgo(time, clock)}`;
  return [
    ['FROM', when(from)],
    ['UNTIL', when(until)],
    ...(isStillRecording(cluster, clock.now) ? [['', 'The status is up to a minute behind the store.']] : []),
    ['SIZE', `${stored} without the snapshots. Writes are kept for ${cluster.spec.backup?.history?.keep ?? ''}.`],
  ];
}

const describeSize = (quantity: string): string => describeBytes(wholeQuantity(quantity) ?? 0);

const restoreTestRows = (tests: readonly RestoreTest[]): string[][] =>
  tests
    .flatMap(({ headline, detail }) => [headline, detail].flatMap((text) => wrapText(text, 90)))
    .map((line, index) => [index === 0 ? 'RESTORE TEST' : '', line]);

const formatAgo = (time: string, { now }: LocalClock): string => `${formatAge(now - parseTimeMs(time))} ago`;

/** The table row of `kubectl etcdc history` that says why the condition BackedUp is not True, if so. */
function backupProblemRows({ status }: EtcdCluster): string[][] {
  const backedUp = status?.conditions?.find(({ type }) => type === 'BackedUp');
  return backedUp === undefined || backedUp.status === 'True'
    ? []
    : [['NOW', `${backedUp.reason}: ${backedUp.message}`]];
}

/** The table of time spans to which no restore by time is possible, with their causes. */
function gapTable({ interruptions = [], lateSpans = [] }: BackupStatus, clock: LocalClock): string[] {
  const at = (time: string): string => formatLocalTime(parseTimeMs(time), clock);
  const gaps = [
    ...interruptions.map((each) => ({ ...each, why: `interrupted: ${each.cause}` })),
    ...lateSpans.map((each) => ({ ...each, why: 'recorder late: restore by revision' })),
  ].toSorted((a, b) => parseTimeMs(a.from) - parseTimeMs(b.from));
  const rows = gaps.map(({ from, until, why }) => [
    at(from),
    until === undefined ? 'the next snapshot' : at(until),
    why,
  ]);
  const isCut = [interruptions, lateSpans].some(({ length }) => length >= maxListedSpans);
  const more = isCut
    ? [`The status lists only the newest ${String(maxListedSpans)} of each kind. A restore names older gaps.`]
    : [];
  return rows.length === 0 ? [] : [...formatTable([['GAP AFTER', 'BEFORE', 'WHY'], ...rows]), ...more];
}

function newerVersionTable({ newerVersions = [] }: BackupStatus, clock: LocalClock): string[] {
  const rows = newerVersions.map(({ from, until, version }) => [
    formatLocalTime(parseTimeMs(from), clock),
    formatLocalTime(parseTimeMs(until), clock),
    `etcd ${version} or newer`,
  ]);
  return rows.length === 0 ? [] : formatTable([['ALSO FROM', 'UNTIL', 'NEEDS'], ...rows]);
}
