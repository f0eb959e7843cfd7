// Reads what `clients` needs, as far as the user is allowed to, and names the rest. Each read has a limit.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { isObjectName } from '../../crd/schema/patterns.ts';
import { normalizeArgumentName } from '../../etcd/denied-arguments.ts';
import { podKind, type Pod } from '../../kube/objects.ts';
import { collectionPath } from '../../kube/paths.ts';
import { joinKey } from '../../values/object-key.ts';
import { formatShortList } from '../../values/sentence.ts';
import { namespaceFlagOf } from '../command.ts';
import { listClusterUsers } from '../commands/users.ts';
import { parseSince } from '../commands/logs.ts';
import type { Kubectl } from '../kubectl.ts';
import { formatAge } from '../text.ts';
import { summarizePod, type PodSummary } from './pods.ts';
import { countRefusals, joinRefusals, type CountedRefusal } from './refusal-log.ts';
import { podFinder, type ClientEvidence } from './report.ts';

export const limits = { logLines: 10_000, logBytes: 32 * 1024 ** 2, pods: 20_000, podsPerPage: 1_000, namespaces: 30 };

export async function readEvidence(kubectl: Kubectl, cluster: EtcdCluster, since: string): Promise<ClientEvidence> {
  const home = cluster.metadata?.namespace ?? '';
  const [logs, { users, scope }, near] = await Promise.all([
    readLogs(kubectl, cluster, parseSince(since)),
    listClusterUsers(kubectl, cluster),
    listPods(kubectl, home),
  ]);
  const podAt = podFinder(near.pods);
  const hasStrangers = (logs.refusals ?? []).some((each) => 'address' in each && !podAt(each.address, each.lastAt));
  const delegated = (cluster.spec.auth?.delegations ?? []).flatMap(({ namespaces }) => namespaces).filter(isObjectName);
  const others = new Set([...users.map(({ metadata }) => metadata?.namespace ?? ''), ...delegated]).difference(
    new Set([home]),
  );
  const far = hasStrangers || others.size > 0 ? await listOtherPods(kubectl, [...others]) : { pods: [], unread: [] };
  const pods = new Map([...far.pods, ...near.pods].map((pod) => [joinKey(pod.namespace, pod.name), pod]));
  const unread = [
    ...(near.isComplete ? [] : [incompleteMessage(near, `the namespace ${home}`)]),
    ...far.unread,
    ...logs.unread,
    ...(scope === 'everywhere'
      ? []
      : [`${scope === 'here' ? 'The EtcdUsers of other namespaces' : 'EtcdUsers'}: you cannot list them.`]),
  ];
  return { users, pods: [...pods.values()], refusals: logs.refusals, since, unread };
}

interface PodList {
  readonly pods: readonly PodSummary[];
  readonly isComplete: boolean;
}

/** Reads page by page, and keeps only a summary of each Pod. Without a namespace, it lists all. */
async function listPods(kubectl: Kubectl, namespace?: string): Promise<PodList> {
  const pods: PodSummary[] = [];
  let next: string | undefined;
  do {
    const query = { limit: limits.podsPerPage, continue: next };
    const text = await kubectl.tryRead([
      'get',
      `--raw=${collectionPath(podKind, namespace ? { namespace } : {}, query)}`,
    ]);
    if (text === undefined) return { pods, isComplete: false };
    const page: { readonly items: readonly Pod[]; readonly metadata?: { readonly continue?: string } } =
      JSON.parse(text);
    for (const pod of page.items) pods.push(summarizePod(pod));
    next = page.metadata?.continue || undefined;
  } while (next !== undefined && pods.length < limits.pods);
  return { pods, isComplete: next === undefined };
}

const incompleteMessage = ({ pods }: PodList, place: string): string =>
  `The Pods of ${place}: ${pods.length === 0 ? 'you cannot list them' : `only the first ${String(pods.length)} were read`}.`;

/** The Pods of all namespaces. If that list is not complete, also those of the namespaces where clients are expected. */
async function listOtherPods(kubectl: Kubectl, namespaces: readonly string[]) {
  const all = await listPods(kubectl);
  if (all.isComplete) return { pods: all.pods, unread: [] };
  const lists = [all];
  const missing = namespaces.slice(limits.namespaces);
  for (const namespace of namespaces.slice(0, limits.namespaces)) {
    const list = await listPods(kubectl, namespace);
    lists.push(list);
    if (!list.isComplete) missing.push(namespace);
  }
  const unread = [
    `${incompleteMessage(all, 'all namespaces')} A client there appears by its address.`,
    ...(missing.length === 0 ? [] : [`The Pods of ${formatShortList(missing)}, which can have EtcdUsers.`]),
  ];
  return { pods: lists.flatMap(({ pods }) => pods), unread };
}

interface LogResult {
  readonly refusals: readonly CountedRefusal[] | undefined;
  readonly unread: readonly string[];
}

/** The members come from the status, so the permission for `pods/log` is enough. */
async function readLogs(kubectl: Kubectl, cluster: EtcdCluster, since: string): Promise<LogResult> {
  const setting = settingThatHidesRefusals(cluster);
  if (setting !== undefined)
    return { refusals: undefined, unread: [`Refusals: with this ${setting}, the logs of the Pods lack them.`] };
  const members = (cluster.status?.members ?? []).map(({ name }) => name).filter(isObjectName);
  if (members.length === 0) return { refusals: undefined, unread: ['Logs: the cluster has no member.'] };
  const logs = await Promise.all(members.map((member) => readLog(kubectl, cluster, member, since)));
  const found = logs.flatMap(({ refusals }) => (refusals === undefined ? [] : [refusals]));
  return {
    refusals: found.length === 0 ? undefined : joinRefusals(found),
    unread: logs.flatMap(({ unread }) => unread),
  };
}

function settingThatHidesRefusals({ spec: { etcd } }: EtcdCluster): string | undefined {
  if (etcd.logLevel === 'Error') return 'spec.etcd.logLevel';
  const [, outputs = 'stderr'] =
    Object.entries(etcd.extraArgs ?? {}).find(([name]) => normalizeArgumentName(name) === 'log-outputs') ?? [];
  return /\b(stderr|stdout|default)\b/.test(outputs) ? undefined : 'log-outputs in spec.etcd.extraArgs';
}

async function readLog(kubectl: Kubectl, cluster: EtcdCluster, member: string, since: string): Promise<LogResult> {
  const place = [namespaceFlagOf(cluster), `pod/${member}`, '--container=etcd'];
  const bounds = [`--since=${since}`, `--tail=${String(limits.logLines)}`, `--limit-bytes=${String(limits.logBytes)}`];
  const text = await kubectl.tryRead(['logs', ...place, '--timestamps', ...bounds]);
  if (text === undefined)
    return { refusals: undefined, unread: [`The log of ${member}. \`kubectl logs ${place.join(' ')}\` says why.`] };
  const lines = text.split('\n').slice(0, -1);
  const isCut = lines.length >= limits.logLines || Buffer.byteLength(text) >= limits.logBytes;
  const ageOf = (line = ''): string => formatAge(Date.now() - Date.parse(line.slice(0, line.indexOf(' '))));
  const span = `from ${ageOf(lines[0])} to ${ageOf(lines.at(-1))} ago`;
  return {
    refusals: countRefusals(lines),
    unread: isCut ? [`A part of the log of ${member}: only ${String(lines.length)} lines were read, ${span}.`] : [],
  };
}
