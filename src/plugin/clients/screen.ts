// The screen of `clients`. Pure. Long lists are shortened, and `--output` has them whole.
import { joinKey } from '../../values/object-key.ts';
import { printable } from '../../values/printable.ts';
import { formatShortList, quoteIfUnusual } from '../../values/sentence.ts';
import { formatTable, indented } from '../../values/table.ts';
import { parseTimeMs } from '../../values/time.ts';
import { noColour, type Terminal } from '../paint.ts';
import { formatAge, textWidthOf, wrapText } from '../text.ts';
import type { ClientsReport, RefusedClient } from './report.ts';

interface Context extends Terminal {
  readonly now: number;
}

export function clientsScreen(report: ClientsReport, context: Context): string {
  const { paint = noColour } = context;
  const { namespace, name, state, cause, address = 'none yet', externalAddress } = report;
  const sections = [
    [
      `${paint('bold', joinKey(namespace, name))}  ${state}${cause === undefined ? '' : `: ${printable(cause)}`}`,
      ...labelled('Address: ', address, context),
      ...(externalAddress === undefined ? [] : labelled('Outside: ', externalAddress, context)),
      ...labelled('Mode:    ', modeOf(report), context),
    ],
    secretLines(report, context),
    podLines(report, context),
    refusalLines(report, context),
    report.unread.length === 0
      ? []
      : [paint('bold', 'NOT READ'), ...report.unread.flatMap((text) => labelled('', text, context))],
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

const labelled = (label: string, text: string, context: Context): readonly string[] =>
  wrapText(text, textWidthOf(context) - label.length - 2).map(
    (line, index) => `  ${(index === 0 ? label : '').padEnd(label.length)}${line}`,
  );

function modeOf({ mode, requiresCertificate, authEnabled }: ClientsReport): string {
  const https = requiresCertificate ? 'https with a client certificate' : 'https without a client certificate';
  const schemes = { Disabled: 'Only plain http', Allow: `Plain http, or ${https}`, Require: `Only ${https}` };
  const [, text = 'The members change their TLS mode'] = Object.entries(schemes).find(([key]) => key === mode) ?? [];
  return `${text}. ${authEnabled ? 'Each client needs a user' : 'Authentication is off'}.`;
}

const maxRows = 20;
const dayMs = 86_400_000;

function firstOf<T>(items: readonly T[], most: number, format: (some: readonly T[]) => readonly string[]) {
  const more = items.length - most;
  return [...format(items.slice(0, most)), ...(more > 0 ? [`  and ${String(more)} more, which -o json lists`] : [])];
}

const table = (heading: readonly string[], rows: readonly (readonly string[])[], { paint = noColour }: Context) =>
  formatTable([heading, ...rows]).map((line, index) => (index === 0 ? paint('bold', line) : line));

const formatEnd = (time: string, { now }: Context): string =>
  `${parseTimeMs(time) - now < 2 * dayMs ? time : time.slice(0, 10)} (${parseTimeMs(time) > now ? `in ${formatAge(parseTimeMs(time) - now)}` : 'ended'})`;

const ago = (time: string, { now }: Context): string => `${formatAge(now - parseTimeMs(time))} ago`;

function secretLines({ secrets, authEnabled }: ClientsReport, context: Context): readonly string[] {
  if (secrets.length === 0) return [];
  const rows = secrets.map(({ namespace, name, user, keys, expiryTime, replacedExpiryTimes }) => [
    joinKey(namespace, name),
    authEnabled && user !== undefined ? quoteIfUnusual(user) : '-',
    keys.map(quoteIfUnusual).join(),
    expiryTime === undefined ? '-' : formatEnd(expiryTime, context),
    replacedExpiryTimes.map((time) => formatEnd(time, context)).join(', ') || '-',
  ]);
  const heading = ['SECRET', 'USER', 'KEYS', 'CERTIFICATE ENDS', 'REPLACED ONES END'];
  return firstOf(rows, maxRows, (some) => table(heading, some, context));
}

const fileStates = {
  MustRestart: 'MUST RESTART',
  Until: '',
  Unknown: 'unknown: no status lists its certificate',
  NoEnd: 'no end',
  NotRunning: 'gets current files at its next start',
};

const endRemarks = {
  Certificate: '',
  CAChange: ', when the CA changes',
  ReplacedLogin: ', when its former login ends',
};

/** A Pod gets its restart command on the screen when its files have less time left than this. */
const restartSoonMs = 90 * dayMs;

function podLines({ secrets, pods }: ClientsReport, context: Context): readonly string[] {
  if (secrets.length === 0) return [];
  if (pods.length === 0) return ['No Pod was found that mounts one of these Secrets.'];
  const rows = pods.map(({ namespace, name, secret, startTime, files, untilTime, endedBy }) => [
    joinKey(namespace, name),
    secret,
    startTime === undefined ? '-' : ago(startTime, context),
    untilTime === undefined
      ? fileStates[files]
      : `${formatEnd(untilTime, context)}${endRemarks[endedBy ?? 'Certificate']}`,
  ]);
  const newest = new Map(secrets.map(({ namespace, name, expiryTime }) => [joinKey(namespace, name), expiryTime]));
  const due = pods.filter(
    ({ namespace, secret, files, untilTime = '', endedBy }) =>
      files === 'MustRestart' ||
      endedBy === 'CAChange' ||
      (parseTimeMs(untilTime) - context.now < restartSoonMs && untilTime !== newest.get(joinKey(namespace, secret))),
  );
  const commands = [...new Set(due.map(({ restartCommand }) => restartCommand))];
  return [
    ...firstOf(rows, maxRows, (some) =>
      table(['POD', 'SECRET', 'STARTED', 'FILES OF ITS START WORK UNTIL'], some, context),
    ),
    ...(commands.length === 0
      ? []
      : ['Restarts that are due. A process that reads its files again needs one only after a replaced login:']),
    ...firstOf(commands, maxRows, (some) => indented(some)),
  ];
}

function refusalLines({ refused, since, mode }: ClientsReport, context: Context): readonly string[] {
  const { paint = noColour } = context;
  const heading = paint('bold', `REFUSED in the last ${printable(since)}`);
  if (refused === undefined) return [heading, '  Unknown: no log was read.'];
  // A client that has been repaired often leaves only the address of its former Pod, so those come last.
  const named = refused.toSorted((a, b) => Number(isStranger(a)) - Number(isStranger(b)));
  const groups = [...Map.groupBy(named, ({ message, action }) => `${message} ${action}`).values()];
  const unlogged = `Not in the logs: a client that a NetworkPolicy or a wrong address keeps away, ${mode === 'Disabled' ? 'one that tries https' : 'one that hangs up without a TLS alert'}, and a denied read.${refused.length === 0 ? '' : ' After a repair, --since=1m leaves out the earlier refusals.'}`;
  return [
    heading,
    ...(refused.length === 0 ? ['  Nobody, in the logs that were read.'] : []),
    ...firstOf(groups, maxRows, (some) => some.flatMap((group) => [...groupLines(group, context), ''])),
    ...labelled('', unlogged, context),
  ];
}

const isStranger = ({ address, pods }: RefusedClient): boolean => address !== undefined && pods.length === 0;

/** Clients with the same cause and cure, such as the Pods of one Deployment. */
function groupLines(group: readonly RefusedClient[], context: Context): readonly string[] {
  const { paint = noColour } = context;
  const { message = '', action = '' } = group[0] ?? {};
  const lineOf = (client: RefusedClient): string => {
    const times = client.count === 1 ? 'once,' : `${String(client.count)} times, last`;
    return `  ${paint('yellow', printable(clientName(client)))}: ${times} ${ago(client.lastTime, context)}`;
  };
  return [
    ...firstOf(group, 5, (some) => some.map(lineOf)),
    ...labelled('  Cause: ', message, context),
    ...labelled('  Cure:  ', action, context),
  ];
}

function clientName({ pods, address = '', node, user }: RefusedClient): string {
  if (user === '') return 'A client without a user';
  if (user !== undefined)
    return `User ${quoteIfUnusual(user)}${pods.length === 0 ? '' : ` (its Secret is mounted by ${formatShortList(pods, 2)})`}`;
  if (pods.length > 0) return `Pod ${pods.join()} (${address})`;
  if (node !== undefined) return `${address} (node ${node}: a Pod with hostNetwork, or a client from outside)`;
  return /^(127\.|::1$)/.test(address)
    ? `${address} (a port-forward, or a process in the member's Pod)`
    : `${address} (a Pod that has gone, or an unknown client)`;
}
