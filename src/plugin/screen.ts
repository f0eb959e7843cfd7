// The status of a cluster on one screen: can it serve, can it lose one more member, what happens, and what must the user do. Pure.
import type { Condition, EtcdCluster, EtcdClusterStatus, MemberStatus } from '../crd/schema/etcdcluster.ts';
import { isPausedByAnnotation } from '../crd/labels.ts';
import { reasons, isReason } from '../crd/reasons.ts';
import { printable } from '../values/printable.ts';
import { indented, table } from '../values/table.ts';
import { milliseconds } from '../values/time.ts';
import { commandFor, keyOf } from './command.ts';
import { historyLine } from './history-line.ts';
import { copyHeadline, nextOnWay, wayOf } from './move-in/way.ts';
import type { Sign } from './operator.ts';
import { age, wrapped } from './words.ts';

export interface Seen {
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** The operator's last heartbeat in the namespace. `never`: no operator works there. Absent: the user is not allowed to know. */
  readonly operator?: Sign | 'never' | undefined;
  /** Gives a text a colour, where the terminal has colours. */
  readonly paint?: Paint;
  /** Of the terminal, in characters. Absent or 0: unknown. */
  readonly width?: number | undefined;
}

export type Paint = (colour: Colour, text: string) => string;
type Colour = 'red' | 'yellow' | 'green' | 'bold';

/** Longer lines are hard to read, also in a wide terminal. */
const widest = 96;
const widthOf = ({ width = 0 }: Seen): number => (width === 0 ? widest : Math.min(width, widest));

const plain: Paint = (_, text) => text;

export function screen(cluster: EtcdCluster, seen: Seen): string {
  const { metadata, status } = cluster;
  const { now, paint = plain } = seen;
  const title = `${paint('bold', keyOf(cluster))}  ${headline(status, seen)}`;
  if (status?.plan === undefined) return lines([title, '', ...labelled([['NOW', waiting]], seen)]);
  const isOld = silence(seen) !== undefined;
  const actions = isOld ? [findOperator] : actionsOf(cluster);
  const isEdited = status.observedGeneration !== metadata?.generation;
  return lines([
    title,
    ...indented(
      [facts(status, now), ...part(status.backup, historyLine)].flatMap((text) => wrapped(text, widthOf(seen) - 2)),
    ),
    '',
    ...labelled(
      [
        ...(isOld ? [['OLD', 'All that follows is from before.'] as const] : []),
        ['NOW', `${status.plan.message} (for ${age(now - milliseconds(status.plan.sinceTime))})`],
        ...alsoOf(status).map((text) => ['ALSO', text] as const),
        ...nextOf(status, now).map((text) => ['NEXT', text] as const),
        ...(isEdited ? [['NEXT', 'The operator has not looked at the last change of the spec yet.'] as const] : []),
        ...(actions.length === 0 ? [lastWord(status)] : actions).map((text) => ['YOU', text] as const),
      ],
      seen,
    ),
    ...stepsOf(cluster, seen),
    ...membersOf(status, seen),
  ]);
}

/** A line for each cluster, and what the user must do there. */
export function overview(clusters: readonly EtcdCluster[], seenIn: (namespace: string) => Seen): string {
  const longest = Math.max(...clusters.map((cluster) => keyOf(cluster).length));
  return lines(
    clusters.flatMap((cluster) => {
      const seen = seenIn(cluster.metadata?.namespace ?? '');
      const width = widthOf(seen) - longest - 2;
      const actions = actionsOf(cluster).flatMap((text) => indented(wrapped(text, width), longest + 2));
      return [lineOf(cluster, longest, seen), ...actions];
    }),
  );
}

const lineOf = (cluster: EtcdCluster, length: number, seen: Seen): string =>
  `${(seen.paint ?? plain)('bold', keyOf(cluster).padEnd(length))}  ${headline(cluster.status, seen)}`;

const waiting = 'No operator has looked at this cluster yet. If this lasts, read the log of the operator.';

const lines = (all: readonly string[]): string => `${all.join('\n')}\n`;

/** Whether clients are served, in capital letters, and what the cluster can lose. */
function headline(status: EtcdClusterStatus | undefined, seen: Seen): string {
  const { paint = plain } = seen;
  const silent = silence(seen);
  if (silent !== undefined) return `${paint('red', 'UNKNOWN')}: ${silent}`;
  const available = status?.conditions?.find(({ type }) => type === 'Available');
  if (status === undefined || available === undefined) return paint('yellow', 'NEW');
  return available.status === 'True' ? serving(status, paint) : notServing(status, available, paint);
}

function notServing(status: EtcdClusterStatus, available: Condition, paint: Paint): string {
  const message = printable(available.message);
  if (available.status === 'Unknown') return `${paint('yellow', 'UNKNOWN')}: ${message}`;
  const asked = copyHeadline(status) ?? onPurpose[available.reason];
  return asked === undefined ? `${paint('red', 'NO WRITES')}: ${message}` : paint('yellow', asked);
}

const onPurpose: Readonly<Partial<Record<string, string>>> = {
  NotBootstrapped: 'IS BEING CREATED',
  Hibernated: 'HIBERNATED',
  Deleting: 'IS BEING DELETED',
};

function serving({ failuresTolerated, size }: EtcdClusterStatus, paint: Paint): string {
  if (failuresTolerated === undefined) return paint('green', 'WORKS');
  if (failuresTolerated > 0) {
    const members = failuresTolerated === 1 ? 'member' : 'members';
    return `${paint('green', 'WORKS')}, can lose ${String(failuresTolerated)} more ${members}`;
  }
  return `${paint(size === 1 ? 'green' : 'yellow', 'WORKS')}, cannot lose ${size === 1 ? 'its only member' : 'another member'}`;
}

function facts({ phase, size = 0, ...status }: EtcdClusterStatus, now: number): string {
  const { rollout, quota } = status;
  const [to, ofQuota] = [
    rollout?.to === undefined ? '' : ` -> ${rollout.to}`,
    quota === undefined ? '' : ` of ${quota}`,
  ];
  const found = [
    ...(phase === 'Hibernated' ? [] : part(status.membersReady, (ready) => `${ready} members ready`)),
    ...part(status.version, (version) => `etcd ${version}${to}`),
    ...part(rollout, ({ updated }) => `${String(updated)} of ${String(size)} updated`),
    ...part(status.dbSize, (dbSize) => `database ${dbSize}${ofQuota}`),
    ...part(status.lastSnapshot, ({ time }) => `last snapshot ${age(now - milliseconds(time))} ago`),
  ];
  return found.join(', ');
}

const part = <T>(value: T | undefined, inWords: (value: T) => string): readonly string[] =>
  value === undefined ? [] : [inWords(value)];

/** The message that no operator works in the namespace. Undefined while one does, and if the user is not allowed to know. */
export function silence({ now, operator }: Seen): string | undefined {
  if (operator === 'never') return 'no operator works here.';
  if (operator === undefined || now - operator.at <= operator.patienceMs) return undefined;
  return `no operator has worked here for ${age(now - operator.at)}.`;
}

const findOperator =
  'Find out why no operator runs: `kubectl get pods --all-namespaces --selector=app.kubernetes.io/name=etcd-operator`.';

const alsoOf = (status: EtcdClusterStatus): readonly string[] =>
  [...(status.plan?.also ?? []), ...backupTroubles(status)].map(({ message }) => message);

const backupTroubles = ({ conditions = [] }: EtcdClusterStatus): readonly Condition[] =>
  conditions.filter(({ type, status }) => type === 'BackedUp' && status === 'False');

/** The YOU line if there is no action. The plan has none for backups, and they often need a person. */
const lastWord = (status: EtcdClusterStatus): string =>
  backupTroubles(status).length === 0 ? 'Nothing to do.' : 'If the backups stay behind, fix what ALSO names.';

function nextOf({ plan }: EtcdClusterStatus, now: number): readonly string[] {
  const until = plan?.untilTime === undefined ? undefined : milliseconds(plan.untilTime) - now;
  const next = plan?.next ?? '';
  if (until === undefined || until < 0) return next === '' ? [] : [next];
  return [next === '' ? `The wait ends in ${age(until)}.` : `${next} (in ${age(until)})`];
}

/** What the user must do. If the operator needs a person and says no command, the table of reasons has the advice. */
function actionsOf(cluster: EtcdCluster): readonly string[] {
  const { plan } = cluster.status ?? {};
  const all = [plan, ...(plan?.also ?? [])].flatMap((each) => shorter(cluster, each?.reason) ?? each?.action ?? []);
  const said = all.filter((text, index) => !all.slice(0, index).some((earlier) => earlier.startsWith(text)));
  const isSilent = said.length === 0 && plan?.kind === 'Stalled';
  return [...(isSilent && isReason(plan.reason) ? [reasons[plan.reason].action] : said), ...nextOnWay(cluster)];
}

/** A short plugin command in place of the long one in the status, which also works without the plugin. */
const shorter = (cluster: EtcdCluster, reason = ''): string | undefined =>
  reason === 'Paused' && isPausedByAnnotation(cluster)
    ? `To continue, run \`${commandFor(cluster, 'resume')}\`.`
    : undefined;

/** Each text beside its label, and the same label only once. */
function labelled(texts: readonly (readonly [string, string])[], seen: Seen): readonly string[] {
  const { paint = plain } = seen;
  return texts.flatMap(([label, text], index) => {
    const shown = texts[index - 1]?.[0] === label ? '' : label;
    return wrapped(text, widthOf(seen) - 6).map((line, i) =>
      `${paint('bold', (i === 0 ? shown : '').padEnd(6))}${line}`.trimEnd(),
    );
  });
}

function stepsOf(cluster: EtcdCluster, { now, paint = plain }: Seen): readonly string[] {
  const [heading, ...rows] = wayOf(cluster, now);
  return heading === undefined ? [] : ['', paint('bold', heading), ...rows];
}

function membersOf({ members = [], phase }: EtcdClusterStatus, seen: Seen): readonly string[] {
  const { now, paint = plain } = seen;
  if (members.length === 0 || phase === 'Hibernated') return [];
  const [heading = '', ...rows] = table([columns, ...members.map((member) => rowOf(member, now))]);
  const noted = rows.flatMap((row, index) => {
    const { healthy, message = '' } = members[index] ?? { healthy: true };
    return healthy ? [row] : [paint('yellow', row), ...indented(wrapped(message, widthOf(seen) - 4), 4)];
  });
  return ['', paint('bold', heading), ...noted];
}

const columns = ['MEMBER', 'ROLE', 'READY', 'NODE', 'VERSION', 'DB', 'SINCE'];

const rowOf = (
  { name, role, leader, healthy, node, version, dbSize, sinceTime }: MemberStatus,
  now: number,
): string[] => [
  name,
  leader === true ? 'leader' : role,
  healthy ? 'yes' : 'NO',
  node ?? '-',
  version ?? '-',
  dbSize ?? '-',
  sinceTime === undefined ? '-' : age(now - milliseconds(sinceTime)),
];
