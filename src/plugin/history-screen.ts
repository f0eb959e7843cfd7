// The points in time to which a cluster can be restored, on one screen. Pure.
import type { EtcdCluster } from '../crd/schema/etcdcluster.ts';
import type { BackupStatus } from '../crd/schema/history.ts';
import { listedSpans } from '../crd/helpers/listed-spans.ts';
import { printableParagraphs } from '../values/printable.ts';
import { table } from '../values/table.ts';
import { milliseconds } from '../values/time.ts';
import { commandFor, keyOf } from './command.ts';
import { goesOn } from './covered.ts';
import { local, shown, type Clock } from './moment.ts';
import { age, wrapped } from './words.ts';

export function historyScreen(cluster: EtcdCluster, clock: Clock): string {
  const backup = cluster.status?.backup ?? {};
  const parts = [
    [`${keyOf(cluster)}  ${headlineOf(backup)}`],
    table([...rangeOf(cluster, clock), ...trialOf(backup, clock), ...troubleOf(cluster)]),
    gapsOf(backup, clock),
    newerVersionsOf(backup, clock),
    backup.from === undefined ? [] : [exampleOf(cluster, milliseconds(backup.from), clock)],
  ];
  return printableParagraphs(parts);
}

/** An example command that restores the data of ten minutes ago, or of the beginning of a younger history. */
function exampleOf(cluster: EtcdCluster, from: number, clock: Clock): string {
  const at = clock.now - from < 600_000 ? local(from, clock) : '10 minutes ago';
  return `To restore a copy: ${commandFor(cluster, 'restore')} NEW --at '${at}'`;
}

function headlineOf({ from, interruptions = [], lateSpans = [] }: BackupStatus): string {
  if (from === undefined) return 'Nothing can be restored yet.';
  const gaps = interruptions.length + lateSpans.length;
  return `A restore is possible to any time between FROM and UNTIL${gaps === 0 ? '' : ', except in the gaps below'}.`;
}

function rangeOf(cluster: EtcdCluster, clock: Clock): string[][] {
  const { from, until, size = '0' } = cluster.status?.backup ?? {};
  if (from === undefined || until === undefined) return [];
  const when = (time: string): string => `${shown(milliseconds(time), clock)}, ${ago(time, clock)}`;
  return [
    ['FROM', when(from)],
    ['UNTIL', when(until)],
    ...(goesOn(cluster, clock.now) ? [['', 'The status is up to a minute behind the store.']] : []),
    ['SIZE', `${size} without the snapshots. Writes are kept for ${cluster.spec.backup?.history?.keep ?? ''}.`],
  ];
}

function trialOf({ from, trial }: BackupStatus, clock: Clock): string[][] {
  if (trial === undefined)
    return from === undefined
      ? []
      : [['TRIAL', 'None yet. The first one follows the next run of a schedule with `verify: Restore`.']];
  const { result, reason, message, time, lastSuccessTime } = trial;
  const before =
    lastSuccessTime === undefined ? 'None has worked yet.' : `The last one worked ${ago(lastSuccessTime, clock)}.`;
  const headline =
    result === 'Succeeded' ? `Worked ${ago(time, clock)}.` : `FAILED ${ago(time, clock)}: ${reason}. ${before}`;
  return [['TRIAL', headline], ...wrapped(message, 90).map((line) => ['', line])];
}

const ago = (time: string, { now }: Clock): string => `${age(now - milliseconds(time))} ago`;

function troubleOf({ status }: EtcdCluster): string[][] {
  const backedUp = status?.conditions?.find(({ type }) => type === 'BackedUp');
  return backedUp === undefined || backedUp.status === 'True'
    ? []
    : [['NOW', `${backedUp.reason}: ${backedUp.message}`]];
}

function gapsOf({ interruptions = [], lateSpans = [] }: BackupStatus, clock: Clock): string[] {
  const at = (time: string): string => local(milliseconds(time), clock);
  const gaps = [
    ...interruptions.map((each) => ({ ...each, why: `interrupted: ${each.cause}` })),
    ...lateSpans.map((each) => ({ ...each, why: 'recorder late: restore by revision' })),
  ].toSorted((a, b) => milliseconds(a.from) - milliseconds(b.from));
  const rows = gaps.map(({ from, until, why }) => [
    at(from),
    until === undefined ? 'the next snapshot' : at(until),
    why,
  ]);
  const isCut = [interruptions, lateSpans].some(({ length }) => length >= listedSpans);
  const more = isCut
    ? [`The status lists only the newest ${String(listedSpans)} of each kind. A restore names older gaps.`]
    : [];
  return rows.length === 0 ? [] : [...table([['GAP AFTER', 'BEFORE', 'WHY'], ...rows]), ...more];
}

function newerVersionsOf({ newerVersions = [] }: BackupStatus, clock: Clock): string[] {
  const rows = newerVersions.map(({ from, until, version }) => [
    local(milliseconds(from), clock),
    local(milliseconds(until), clock),
    `etcd ${version} or newer`,
  ]);
  return rows.length === 0 ? [] : table([['ALSO FROM', 'UNTIL', 'NEEDS'], ...rows]);
}
