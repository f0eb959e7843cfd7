// The status of a cluster on one screen: can it serve, can it lose one more member, what happens, and what must the
// user do. Pure.
import type { EtcdCluster, EtcdClusterStatus, MemberStatus } from '../crd/schema/etcdcluster.ts';
import type { EtcdOperation } from '../crd/schema/etcdoperation.ts';
import { printable } from '../values/printable.ts';
import { indented, formatTable } from '../values/table.ts';
import { parseTimeMs } from '../values/time.ts';
import { pluginCommandFor, clusterDisplayKey } from './command.ts';
import { sharedSecretOf } from './clients/secrets.ts';
import { externalAddressOf, isAuthOn } from './connect/connection-info.ts';
import { freshnessOf, type Freshness, type OperatorContext } from './freshness.ts';
import { historyLine } from './history-line.ts';
import { migrationProgressTable } from './move-in/migration-progress.ts';
import { noColour, type Paint, type Terminal } from './paint.ts';
import { formatProgressBar } from './progress-bar.ts';
import { backupProblemOf, defaultAction, userActionsOf } from './status/actions.ts';
import { headlineOf, type Headline } from './status/headline.ts';
import { formatAge, textWidthOf, wrapText } from './text.ts';

export interface ScreenContext extends OperatorContext, Terminal {
  /**
   * The unfinished operations of the cluster. Read only while no operator works, because the status then lacks them.
   */
  readonly openOperations?: readonly EtcdOperation[];
}

export function statusScreen(cluster: EtcdCluster, context: ScreenContext): string {
  const { metadata, status } = cluster;
  const { now, paint = noColour } = context;
  const freshness = freshnessOf(cluster, context);
  const title = `${paint('bold', clusterDisplayKey(cluster))}  ${formatHeadline(headlineOf(status, freshness), paint)}`;
  if (status?.plan === undefined)
    return joinLines([title, '', ...formatLabelled([['NOW', notObservedMessage]], context)]);
  const isOld = freshness.state === 'old';
  const actions = isOld ? [...openOperationLines(context), freshness.action] : adviceLines(cluster, now);
  const isEdited = status.observedGeneration !== metadata?.generation;
  return joinLines([
    title,
    ...indented(
      [
        ...(isOld ? [] : failureDomainLines(status)),
        summaryLine(status, now),
        ...optionalText(externalAddressOf(status), (urls) => `Outside Kubernetes: ${urls}`),
        ...optionalText(status.backup, historyLine),
        ...observationLines(freshness, now),
      ].flatMap((text) => wrapText(text, textWidthOf(context) - 2)),
    ),
    ...indented(clientsLines(cluster).map(printable)),
    '',
    ...formatLabelled(
      [
        ...(isOld ? [['OLD', 'All that follows is from before.'] as const] : []),
        ['NOW', `${status.plan.message} (for ${formatAge(now - parseTimeMs(status.plan.sinceTime))})`],
        ...optionalText(status.plan.progress, formatProgressBar).map((text) => ['NOW', text] as const),
        ...otherFindings(cluster, now).map((text) => ['ALSO', text] as const),
        ...[...nextStepLines(status, now), ...rebalanceLines(status, now)].map((text) => ['NEXT', text] as const),
        ...(isEdited ? [['NEXT', 'The operator has not looked at the last change of the spec yet.'] as const] : []),
        ...actions.map((text) => ['YOU', text] as const),
      ],
      context,
    ),
    ...migrationLines(cluster, context),
    ...memberTable(status, context),
  ]);
}

const notObservedMessage = 'No operator has looked at this cluster yet. If this lasts, read the log of the operator.';

const joinLines = (all: readonly string[]): string => `${all.join('\n')}\n`;

const formatHeadline = ({ state, colour, remark, cause }: Headline, paint: Paint): string =>
  `${paint(colour, state)}${remark === undefined ? '' : `, ${remark}`}${cause === undefined ? '' : `: ${printable(cause)}`}`;

/** The address and the Secret. It is not wrapped, so that a script or a person finds both in one line. */
function clientsLines(cluster: EtcdCluster): readonly string[] {
  const secret = sharedSecretOf(cluster);
  const login = isAuthOn(cluster) ? ', with the Secret of their user' : '';
  return optionalText(
    cluster.status?.endpoint,
    (address) => `clients: ${address}${secret === undefined ? login : `, Secret ${secret}`}`,
  );
}

function observationLines(freshness: Freshness, now: number): readonly string[] {
  if (freshness.state === 'unknown') return [`last observation unknown: ${freshness.cause}`];
  return freshness.state === 'old' ? [] : [`observed within the last ${formatAge(now - freshness.observedAt)}`];
}

/** Says how many nodes and zones can fail. Nothing for a cluster that accepts no writes anyway. */
function failureDomainLines(status: EtcdClusterStatus): readonly string[] {
  const { nodeFailuresTolerated: nodes, zoneFailuresTolerated: zones, conditions = [] } = status;
  if (nodes === undefined || !conditions.some((each) => each.type === 'Available' && each.status === 'True')) return [];
  const failures = (count: number, domain: string): string =>
    `${String(count)} ${domain} failure${count === 1 ? '' : 's'}`;
  return [`tolerates ${failures(nodes, 'node')}, ${zones === undefined ? 'zones unknown' : failures(zones, 'zone')}`];
}

/** One line of a cluster's key figures, such as ready members, version and rollout progress. */
function summaryLine({ phase, size = 0, ...status }: EtcdClusterStatus, now: number): string {
  const { rollout, quota } = status;
  const to = rollout?.to === undefined ? '' : ` -> ${rollout.to}`;
  const ofQuota = quota === undefined ? '' : ` of ${quota}`;
  const isSlow = status.conditions?.some(({ reason }) => reason === 'MembersSlow') === true;
  const members = isSlow ? 'members answer in time' : 'members ready';
  const found = [
    ...(phase === 'Hibernated' ? [] : optionalText(status.membersReady, (ready) => `${ready} ${members}`)),
    ...optionalText(status.version, (version) => `etcd ${version}${to}`),
    ...optionalText(rollout, ({ updated }) => `${String(updated)} of ${String(size)} updated`),
    ...optionalText(status.dbSize, (dbSize) => `database ${dbSize}${ofQuota}`),
    ...optionalText(status.lastSnapshot, ({ time }) => `last snapshot ${formatAge(now - parseTimeMs(time))} ago`),
  ];
  return found.join(', ');
}

const optionalText = <T>(value: T | undefined, format: (value: T) => string): readonly string[] =>
  value === undefined ? [] : [format(value)];

/** Which EtcdOperations wait while no operator runs. */
const openOperationLines = ({ openOperations = [] }: ScreenContext): readonly string[] =>
  openOperations.map(
    ({ metadata, spec }) =>
      `The EtcdOperation ${metadata?.name ?? ''} (${spec.type}) is open, and runs when an operator is back.`,
  );

/** The messages in `status.plan.also` with their progress bars, and a problem of the backups. */
const otherFindings = (cluster: EtcdCluster, now: number): readonly string[] => [
  ...(cluster.status?.plan?.also ?? []).flatMap(({ message, progress }) => [
    message,
    ...optionalText(progress, formatProgressBar),
  ]),
  ...optionalText(backupProblemOf(cluster, now), ({ message }) => message),
];

function adviceLines(cluster: EtcdCluster, now: number): readonly string[] {
  const actions = userActionsOf(cluster).map(({ action }) => action);
  const latency = `For the latency and the lag of each member, run \`${pluginCommandFor(cluster, 'status')} --latency\`.`;
  const isSlow = cluster.status?.conditions?.some(({ reason }) => slowReasons.has(reason)) === true;
  return [...(actions.length === 0 ? [defaultAction(cluster, now)] : actions), ...(isSlow ? [latency] : [])];
}

const slowReasons = new Set(['MembersSlow', 'ClusterSlow', 'MemberDegraded']);

/** What the operator does next and when, for the status screen. */
function nextStepLines({ plan }: EtcdClusterStatus, now: number): readonly string[] {
  const until = plan?.untilTime === undefined ? undefined : parseTimeMs(plan.untilTime) - now;
  const next = plan?.next ?? '';
  if (until === undefined || until < 0) return next === '' ? [] : [next];
  return [next === '' ? `The wait ends in ${formatAge(until)}.` : `${next} (in ${formatAge(until)})`];
}

/** When the operator next tries to move a member, and why the last attempt has failed. */
function rebalanceLines({ rebalance = {}, plan }: EtcdClusterStatus, now: number): readonly string[] {
  const { nextAttemptTime, failedAttempts = 0, lastFailure } = rebalance;
  const isImbalanced = plan?.also?.some(({ reason }) => reason.startsWith('QuorumDependsOn')) === true;
  if (nextAttemptTime === undefined || !isImbalanced) return [];
  const ms = parseTimeMs(nextAttemptTime) - now;
  const when = ms > 0 ? `in ${formatAge(ms)}` : 'when the cluster is settled, and maintenance windows allow it';
  return [
    `The operator tries to move a member ${when}.`,
    ...optionalText(lastFailure, (why) => `Attempt ${String(failedAttempts)} has failed, because ${why}.`),
  ];
}

/** Formats texts of the status screen beside their labels, and prints a repeated label only once. */
function formatLabelled(texts: readonly (readonly [string, string])[], context: ScreenContext): readonly string[] {
  const { paint = noColour } = context;
  return texts.flatMap(([label, text], index) => {
    const shown = texts[index - 1]?.[0] === label ? '' : label;
    return wrapText(text, textWidthOf(context) - 6).map((line, i) =>
      `${paint('bold', (i === 0 ? shown : '').padEnd(6))}${line}`.trimEnd(),
    );
  });
}

function migrationLines(cluster: EtcdCluster, { now, paint = noColour }: ScreenContext): readonly string[] {
  const [heading, ...rows] = migrationProgressTable(cluster, now);
  return heading === undefined ? [] : ['', paint('bold', heading), ...rows];
}

function memberTable({ members = [], phase }: EtcdClusterStatus, context: ScreenContext): readonly string[] {
  const { now, paint = noColour } = context;
  if (members.length === 0 || phase === 'Hibernated') return [];
  const [heading = '', ...rows] = formatTable([columns, ...members.map((member) => memberRow(member, now))]);
  const lines = rows.flatMap((row, index) => {
    const { healthy, message = '' } = members[index] ?? { healthy: true };
    return healthy && message === ''
      ? [row]
      : [paint('yellow', row), ...indented(wrapText(message, textWidthOf(context) - 4), 4)];
  });
  return ['', paint('bold', heading), ...lines];
}

const columns = ['MEMBER', 'ROLE', 'READY', 'NODE', 'ZONE', 'VERSION', 'DB', 'SINCE'];

const memberRow = (
  { name, role, leader, healthy, heldBackBy, node, zone, version, dbSize, sinceTime }: MemberStatus,
  now: number,
): string[] => [
  name,
  leader === true ? 'leader' : role,
  healthy && heldBackBy === undefined ? 'yes' : 'NO',
  node ?? '-',
  zone ?? '-',
  version ?? '-',
  dbSize ?? '-',
  sinceTime === undefined ? '-' : formatAge(now - parseTimeMs(sinceTime)),
];
