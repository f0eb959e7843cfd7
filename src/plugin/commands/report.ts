// Everything that a bug report needs, in one file.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { etcdOperations, etcdSnapshots, etcdSnapshotSchedules, group } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { printableJSON, printableText } from '../../values/printable.ts';
import { operatorVersion } from '../../version.ts';
import {
  clusterResource,
  getNamedCluster,
  namespaceFlagOf,
  clusterDisplayKey,
  type Invocation,
  type Command,
} from '../command.ts';
import { historyScreen } from '../history-screen.ts';
import { CliError, KubectlError, nameArgument, type Kubectl } from '../kubectl.ts';
import { tryListObjects } from '../list.ts';
import { localZone } from '../recovery-target.ts';
import { fetchDebugPage, findOwningReplica, readOperatorHeartbeats } from '../operator.ts';
import { statusScreen } from '../status-screen.ts';
import { memberLogsArgs, recorderLogsArgs, recorderSelectorOf } from './logs.ts';
import { listClusterUsers } from './users.ts';

export const reportCommand: Command = {
  kind: 'other',
  group: 'Inspect',
  usage: 'NAME',
  does: 'Writes a file for a bug report, without secrets',
  examples: [{ does: 'Write etcdc-report-shop.tgz', line: 'report shop' }],
  argCount: [1, 1],
  async run(call) {
    const cluster = await getNamedCluster(call);
    const name = `etcdc-report-${cluster.metadata?.name ?? ''}`;
    const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
    try {
      await mkdir(join(folder, name));
      const missing = await writeReportFiles(reportFilesOf(call, cluster), join(folder, name));
      await createArchive(folder, name, resolve(`${name}.tgz`));
      const without = missing.length === 0 ? '' : `Missing: ${missing.join(', ')}. `;
      call.say(`${without}Look at the report before you send it: ${name}.tgz\n`);
    } finally {
      await rm(folder, { recursive: true });
    }
  },
};

/** The files of a bug report: each name, and the function that produces its content. */
type ReportFiles = Readonly<Record<string, () => Promise<string> | string>>;

/** The files of a bug report about one cluster, each with the function that collects its content. */
function reportFilesOf({ kubectl }: Invocation, cluster: EtcdCluster): ReportFiles {
  const here = namespaceFlagOf(cluster);
  const ofCluster = `--selector=${labels.cluster}=${cluster.metadata?.name ?? ''}`;
  const tasks = [etcdOperations, etcdSnapshots, etcdSnapshotSchedules].map(({ plural }) => `${plural}.${group}`);
  const ask = (page: '/explain' | '/observed') => () => fetchDebugPage(kubectl, page, clusterDisplayKey(cluster));
  return {
    'plugin-version.txt': () => operatorVersion,
    'status.txt': async () => {
      const operator = (await readOperatorHeartbeats(kubectl, {}))?.get(cluster.metadata?.namespace ?? '');
      return statusScreen(cluster, { now: Date.now(), operator });
    },
    'cluster.yaml': () => kubectl.read(['get', here, clusterResource, cluster.metadata?.name ?? '', '--output=yaml']),
    'tasks.yaml': () => kubectl.read(['get', here, tasks.join(), '--output=yaml']),
    'etcdusers.json': () => etcdUsersOf(kubectl, cluster),
    'objects.txt': () => kubectl.read(['get', here, 'pods,pvc,services,pdb', ofCluster, '--output=wide']),
    'events.txt': () => eventsOf(kubectl, cluster),
    'kubernetes-version.txt': () => kubectl.read(['version']),
    'dump.json': ask('/observed'),
    'explain.txt': ask('/explain'),
    'members.log': () => kubectl.read(memberLogsArgs(cluster, { tail: '2000' })),
    'operator.log': () => operatorLog(kubectl, cluster),
    ...(cluster.spec.backup?.history && historyReportFiles(kubectl, cluster)),
  };
}

/** The files of a bug report about continuous backup: the history screen, and the recorder's Pod and logs. */
function historyReportFiles(kubectl: Kubectl, cluster: EtcdCluster): ReportFiles {
  const logs = recorderLogsArgs(cluster, { tail: '2000' });
  return {
    'history.txt': async () =>
      historyScreen(cluster, { now: Date.now(), zone: localZone }, await tryListObjects(kubectl, etcdSnapshots, {})),
    'recorder.txt': () =>
      kubectl.read(['get', namespaceFlagOf(cluster), 'pods', recorderSelectorOf(cluster), '--output=wide']),
    'recorder.log': () => kubectl.read(logs),
    // Only a recorder that has crashed has this log.
    'recorder-before.log': async () => (await kubectl.tryRead([...logs, '--previous'])) ?? '',
  };
}

/**
 * The cluster's EtcdUsers as JSON, with the scope that the reader can list. Those of other clusters do not belong into
 * the report.
 */
async function etcdUsersOf(kubectl: Kubectl, cluster: EtcdCluster): Promise<string> {
  const { scope, users } = await listClusterUsers(kubectl, cluster);
  if (scope === 'nowhere') throw new CliError('Kubernetes refuses the list of EtcdUsers.');
  return JSON.stringify({ listed: scope, items: users }, undefined, 2);
}

/** The Events of the cluster. Other Events of the namespace do not belong into the report. */
async function eventsOf(kubectl: Kubectl, cluster: EtcdCluster): Promise<string> {
  const all = await kubectl.read(['get', namespaceFlagOf(cluster), 'events', '--sort-by=.lastTimestamp']);
  return eventLinesOf(all, cluster.metadata?.name ?? '');
}

/**
 * The lines of `kubectl get events` that name the cluster, or an object whose name begins with `NAME-`, as those of its
 * Pods and PVCs do.
 */
export const eventLinesOf = (table: string, name: string): string =>
  table
    .split('\n')
    .filter((line) =>
      line
        .split(`/${name}`)
        .slice(1)
        .some((rest) => !/^[a-z\d]/.test(rest)),
    )
    .join('\n');

/** Reads the recent log of the operator replica that owns the cluster's namespace. */
async function operatorLog(kubectl: Kubectl, { metadata }: EtcdCluster): Promise<string> {
  const { namespace, pod } = await findOwningReplica(kubectl, metadata?.namespace ?? '');
  return kubectl.read(['logs', `--namespace=${namespace}`, nameArgument(pod), '--tail=5000']);
}

/** Writes the redacted files. Resolves to the names of those that could not be read: kubectl has said why. */
async function writeReportFiles(parts: ReportFiles, folder: string): Promise<readonly string[]> {
  const missing = await Promise.all(
    Object.entries(parts).map(async ([file, read]) => {
      try {
        await writeFile(join(folder, file), printableFile(file, redactSecrets(await read())));
        return [];
      } catch (error) {
        if (error instanceof KubectlError || error instanceof CliError) return [file];
        throw error;
      }
    }),
  );
  return missing.flat();
}

/**
 * Escapes control characters in a file of a bug report, which people read in a terminal. JSON keeps its data, and
 * kubectl has escaped the YAML.
 */
function printableFile(file: string, text: string): string {
  if (file.endsWith('.yaml')) return text;
  return file.endsWith('.json') ? printableJSON(text) : printableText(text);
}

/** Packs a folder into a .tar.gz file with the program tar. */
async function createArchive(folder: string, name: string, archive: string): Promise<void> {
  const [code]: unknown[] = await once(
    spawn('tar', ['-czf', archive, '-C', folder, name], { stdio: 'inherit' }),
    'close',
  );
  if (code !== 0) throw new CliError(`The program tar cannot write ${archive}.`);
}

const redactionMarker = 'REMOVED';

/** Matches a field or a flag with the name of a secret, up to its value. */
const secretFieldPattern = String.raw`(?:password|passwd|passphrase|secretaccesskey|accesskeyid|accountkey|session-?token|api-?key)\\?["']?\s*[:=]\s*`;

/** The patterns of what is redacted. `$1`: what stays before the secret. */
const secretPatterns: readonly RegExp[] = [
  // Private keys, also where a JSON text has them in one line.
  /(-----BEGIN [A-Z ]*PRIVATE KEY-----)[^]*?(?=-----END)/g,
  /()AGE-SECRET-KEY-[A-Z0-9-]+/g,
  /(\b(?:Bearer|Authorization\W+Basic) )[\w.~+/=-]+/gi,
  // JSON Web Tokens.
  /()\beyJ[\w-]+\.eyJ[\w-]+\.[\w-]+/g,
  // Names and passwords in a URL.
  /(\b[a-z][a-z0-9+.-]*:\/\/)[^\s/@"']+(?=@)/gi,
  // Signed addresses of object stores.
  /([?&](?:sig|x-amz-signature|x-amz-security-token|x-goog-signature)=)[^&\s"'\\]+/gi,
  // `etcdctl --user root:PASSWORD`.
  /(--user[= ][^\s:]+:)[^\s"'\\]+/g,
  // Keys, values and passwords in the log of etcd, about slow requests and at level Debug. A quote inside has more
  // backslashes than the last one.
  /(\b(?:key|range_end|value|simple_token|(?:hashed_)?password):(?<before>\\*)").*?(?<!\\)(?=\k<before>")/gs,
  // The value first up to its closing quote. Without one, up to a space or the end of a list.
  new RegExp(String.raw`(${secretFieldPattern}(?<before>\\*)(?<quote>["'])).*?(?<!\\)(?=\k<before>\k<quote>)`, 'gi'),
  new RegExp(String.raw`(${secretFieldPattern}\\*["']?)(?:[^\s"'\\,;}]|[,;}](?![\s"'\\}]|$))+`, 'gim'),
  // Keys in the traces of etcd. Another field or the end follows.
  /(\b(?:key|range_begin|range_end):)[^\s"\\;].*?(?=; (?:[a-z_]+:|\}))/g,
];

/**
 * Redacts private keys, tokens, passwords and etcd data in a bug report. Names of objects, nodes and addresses stay: a
 * report is useless without them.
 */
export const redactSecrets = (text: string): string =>
  secretPatterns.reduce((rest, secret) => rest.replace(secret, `$1${redactionMarker}`), text);
