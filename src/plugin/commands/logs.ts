// The logs of all members and of the recorder as one.
import { labels } from '../../crd/labels.ts';
import { plainDuration } from '../../values/duration.ts';
import { hangingIndent, printableLines } from '../../values/printable.ts';
import { clusterOf, inNamespaceOf, type Call, type Command } from '../command.ts';
import { Complaint, KubectlFailed } from '../kubectl.ts';
import { stateInWords } from '../recorder-log.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';

export const logs: Command = {
  usage: 'NAME',
  does: 'Shows the logs of members and recorder by time. * marks the leader',
  words: [1, 1],
  options: {
    follow: { type: 'boolean', short: 'f', does: 'follow the logs' },
    since: { type: 'string', does: 'only newer lines, for example 10m or 2d' },
    tail: { type: 'string', default: '100', does: 'number of lines of each Pod, -1: all. Default: 100' },
  },
  async run(call) {
    const cluster = await clusterOf(call);
    const entries: LogEntry[] = [];
    const show = ({ text }: LogEntry): void => call.say(printableLines(hangingIndent(text)));
    const take = call.options['follow'] === true ? show : (entry: LogEntry): void => void entries.push(entry);
    await Promise.all([readMembers(call, cluster, take), readRecorder(call, cluster, take)]);
    for (const entry of entries.sort((a, b) => (a.at < b.at ? -1 : 1))) show(entry);
  },
};

type Take = (entry: LogEntry) => void;

async function readMembers({ kubectl, options }: Call, cluster: EtcdCluster, take: Take): Promise<void> {
  for await (const line of kubectl.lines(logsOf(cluster, options))) take(logEntry(line, cluster.status?.leader));
}

/** Reads the recorder's log, without lines that repeat the one before. A recorder that does not start hides no log of a member: kubectl has said why. */
async function readRecorder({ kubectl, options }: Call, cluster: EtcdCluster, take: Take): Promise<void> {
  if (cluster.spec.backup?.history === undefined) return;
  let before = '';
  try {
    for await (const line of kubectl.lines(recorderLogsOf(cluster, options))) {
      const entry = logEntry(line, undefined);
      const words = entry.text.replace(/^\S+/, '');
      if (words !== before) take(entry);
      before = words;
    }
  } catch (error) {
    if (!(error instanceof KubectlFailed)) throw error;
  }
}

/** What kubectl needs for the logs of all members. */
export const logsOf = (cluster: EtcdCluster, options: Call['options']): readonly string[] => [
  ...anyLogs(cluster, options),
  `--selector=${labels.cluster}=${cluster.metadata?.name ?? ''},${labels.member}`,
  '--container=etcd',
];

export const recordersOf = ({ metadata }: EtcdCluster): string =>
  `--selector=${labels.records}=${metadata?.name ?? ''}`;

export const recorderLogsOf = (cluster: EtcdCluster, options: Call['options']): readonly string[] => [
  ...anyLogs(cluster, options),
  recordersOf(cluster),
  '--container=agent',
];

const anyLogs = (cluster: EtcdCluster, { follow, since, tail }: Call['options']): readonly string[] => [
  'logs',
  inNamespaceOf(cluster),
  '--prefix',
  '--timestamps',
  // At most 9 members, and their replacements.
  '--max-log-requests=20',
  `--tail=${lineCount(String(tail))}`,
  ...(typeof since === 'string' ? [`--since=${forKubectl(since)}`] : []),
  ...(follow === true ? ['--follow'] : []),
];

/** Converts --since for kubectl, which reads the durations of Go: they have neither days nor weeks. */
function forKubectl(since: string): string {
  const plain = plainDuration(since);
  if (/^[+]?(0|([0-9.]+([nuµm]?s|m|h))+)$/.test(plain)) return plain;
  throw new Complaint('--since must be a duration such as 10m or 2d. The units are s, m, h, d and w.');
}

function lineCount(tail: string): string {
  if (/^[+-]?[0-9]+$/.test(tail)) return tail;
  throw new Complaint('--tail must be a number of lines such as 100, or -1 for all.');
}

/** A line of a log, as people read it. */
interface LogEntry {
  /** RFC 3339. */
  readonly at: string;
  readonly text: string;
}

/** `line`: from `kubectl logs --prefix --timestamps`. */
export function logEntry(line: string, leader: string | undefined): LogEntry {
  const [, pod, at, said = ''] = /^\[pod\/([^/]+)\/[^\]]*\] (\S+) ?(.*)$/s.exec(line) ?? [];
  if (pod === undefined || at === undefined) return { at: '', text: line };
  const time = at.replace(/^.*T([\d:]{8}).*$/, '$1');
  return { at, text: `${time} ${pod}${pod === leader ? '*' : ' '} ${stateInWords(said) ?? inWords(said)}` };
}

/** Formats a JSON log line of etcd. Other lines, which etcd 3.4 also writes, stay as they are. */
function inWords(said: string): string {
  if (!said.startsWith('{')) return said;
  try {
    const { level, ts: _, caller: _caller, logger: _logger, msg, ...more }: Record<string, unknown> = JSON.parse(said);
    const details = Object.entries(more).map(([name, value]) => `${name}=${valueOf(value)}`);
    return [String(level).padEnd(5), String(msg), ...details].join(' ').trimEnd();
  } catch {
    return said;
  }
}

const valueOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
