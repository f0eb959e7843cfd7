// One observation of a snapshot: all reads of a reconcile. A finished snapshot needs little besides its own Pods.
import { settingsAt } from '../../crd/helpers/agent-settings.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from '../../crd/schema/etcdsnapshotschedule.ts';
import { etcdClusters, etcdSnapshots, etcdSnapshotSchedules, group } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { isSought, isUnseen } from '../../crd/helpers/origin.ts';
import { KubeError } from '../../errors.ts';
import { isNamespaceEnding, orAbsent, orUnknown } from '../../kube/absent.ts';
import type { Kube, Name } from '../../kube/kube.ts';
import { configMaps, definitions, namespaces, pods, type KubeObject, type Pod } from '../../kube/objects.ts';
import { milliseconds } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { agentContainer } from '../../agent/protocol/task.ts';
import type { PassSources } from '../runtime/passes.ts';
import { agentSeen } from '../agent-pod/seen.ts';
import { programOf, type AgentSource } from '../agent-pod/program.ts';
import { containerAtWork } from '../agent-pod/state.ts';
import { membersOf } from '../shared/healthy-members.ts';
import { isAwaited } from './awaited.ts';
import { agentAppName, agentSteps } from './desired/agent-pod.ts';
import type { AgentSeen, Keeps, ObservedSnapshot } from './observed.ts';
import { hasSnapshot } from './others.ts';
import { restrictionsWithoutCluster } from '../shared/restrictions.ts';
import { restoredNow } from '../shared/restored.ts';
import {
  deletesData,
  hasDeletionBegun,
  isBeingDeleted,
  isComplete,
  isCopy,
  isEdited,
  isNewest,
  isOver,
  keepsSettingsLater,
  limitMinutes,
} from './assess/state.ts';

export interface SnapshotSources extends PassSources {
  readonly agents: AgentSource;
}

/** Reads an EtcdSnapshot, its agents and what they need. Undefined if the snapshot does not exist. */
export async function observeSnapshot(
  sources: SnapshotSources,
  at: Required<Name>,
): Promise<ObservedSnapshot | undefined> {
  const { kube, now } = sources;
  const snapshot = await orAbsent(kube.get(etcdSnapshots, at));
  if (snapshot === undefined) return undefined;
  const agents = await agentsOf(kube, snapshot);
  if (isOver(snapshot)) return { now: now(), snapshot, agents, members: [], ...(await forLater(kube, snapshot)) };
  // A running agent goes on: its snapshot is possibly the last one of this cluster.
  if (agents.every(isStopped) && !isBeingDeleted(snapshot) && (await isNamespaceEnding(kube, at.namespace)))
    return { now: now(), snapshot, agents, members: [], isNamespaceEnding: true };
  const observed = await observeForWork(sources, snapshot, agents);
  if (await mustWait(kube, observed)) return { ...observed, isCrowded: true };
  return (await isRestored(kube, observed)) ? { ...observed, isRestored: true } : observed;
}

const isStopped = ({ endsAt, answer }: AgentSeen): boolean => endsAt !== undefined && answer?.ok !== true;

/** Whether an open restore names this snapshot. Asked only before an agent deletes data, because a namespace can have thousands of EtcdOperations. */
async function isRestored(kube: Kube, { snapshot, agents, keeps }: ObservedSnapshot): Promise<boolean> {
  if (agents.length > 0 || keeps !== undefined || !isComplete(snapshot) || !deletesData(snapshot)) return false;
  const { namespace = '', name = '' } = snapshot.metadata ?? {};
  return (await restoredNow(kube, namespace)).includes(name);
}

async function observeForWork(
  sources: SnapshotSources,
  snapshot: EtcdSnapshot,
  agents: readonly AgentSeen[],
): Promise<ObservedSnapshot> {
  const { kube, now } = sources;
  const { cluster, keptSettings, restrictions } = await settingsOf(kube, snapshot);
  const members = cluster === undefined ? [] : await membersOf(kube, cluster);
  const program = await programOf(kube, sources.agents);
  const keeps = deletesData(snapshot) ? await keepsOf(kube, snapshot) : undefined;
  return withoutUndefined<ObservedSnapshot>({
    now: now(),
    snapshot,
    agents,
    cluster,
    keptSettings,
    restrictions,
    members,
    program,
    keeps,
    isNeededAsNewest: (keeps === 'Newest' && (await hasUndecided(kube, snapshot))) || undefined,
    isSought: isSought(snapshot, { cluster, schedule: await scheduleOf(kube, snapshot) }) || undefined,
  });
}

/** With this many agents in a namespace, no further Pod starts to find or delete data. */
const mostAgents = 8;

async function mustWait(kube: Kube, { snapshot, agents, isSought, now }: ObservedSnapshot): Promise<boolean> {
  if (agents.length > 0 || !(isSought ?? deletesData(snapshot))) return false;
  const namespace = snapshot.metadata?.namespace ?? '';
  const { items } = await kube.list(pods, { namespace, labels: { [labels.name]: agentAppName }, cached: true });
  // A Pod that deletes data has no owner. It stays for ever if somebody removes the finalizer of its EtcdSnapshot.
  const isRecent = ({ metadata }: Pod): boolean =>
    now - milliseconds(metadata?.creationTimestamp ?? '') < limitMinutes * 60_000;
  const isFull = items.filter((pod) => !isEnding(pod) && isRecent(pod)).length >= mostAgents;
  return isFull && (isBeingDeleted(snapshot) || !(await isAwaited(kube, snapshot, now)));
}

type WithSettings = Pick<ObservedSnapshot, 'cluster' | 'keptSettings' | 'restrictions'>;

async function settingsOf(kube: Kube, snapshot: EtcdSnapshot): Promise<WithSettings> {
  const at = settingsAt(snapshot);
  const cluster = await orAbsent(kube.get(etcdClusters, { ...at, name: snapshot.spec.clusterName }));
  const keptSettings = await orUnknown(kube.get(configMaps, at));
  const restrictions = cluster ? undefined : await restrictionsWithoutCluster(kube, at.namespace, keptSettings);
  return withoutUndefined<WithSettings>({ cluster, keptSettings, restrictions });
}

/** The settings, for a finished snapshot: a deletion needs the kept settings, and a deletion or a restore uses an edited destination. */
const forLater = async (kube: Kube, snapshot: EtcdSnapshot): Promise<WithSettings> =>
  keepsSettingsLater(snapshot) || isEdited(snapshot) ? settingsOf(kube, snapshot) : {};

/** The snapshot's schedule, only in the first reconcile: it decides whether the snapshot is a new run. */
async function scheduleOf(kube: Kube, snapshot: EtcdSnapshot): Promise<EtcdSnapshotSchedule | undefined> {
  const { namespace = '', labels: its } = snapshot.metadata ?? {};
  const name = its?.[labels.schedule] ?? '';
  return name === '' || !isUnseen(snapshot)
    ? undefined
    : orUnknown(kube.get(etcdSnapshotSchedules, { namespace, name }));
}

async function agentsOf(kube: Kube, { metadata }: EtcdSnapshot): Promise<readonly AgentSeen[]> {
  const { namespace = '', uid = '' } = metadata ?? {};
  const { items } = await kube.list(pods, { namespace, labels: { [labels.snapshotUID]: uid } });
  return Promise.all(items.map(async (pod) => agentSeen(pod, await lastLine(kube, pod), agentSteps)));
}

/** The agent's last log line, which has its progress. It writes one every few seconds. */
async function lastLine(kube: Kube, pod: Pod): Promise<string> {
  if (containerAtWork(pod, [agentContainer])?.state?.running === undefined) return '';
  const { namespace = '', name = '' } = pod.metadata ?? {};
  try {
    return await kube.log({ namespace, name }, agentContainer, 1);
  } catch (error) {
    // Only the progress is unknown then: the kubelet of the node does not answer, for example.
    if (error instanceof KubeError) return '';
    throw error;
  }
}

/**
 * Why the data must outlive its EtcdSnapshot, if it must. Danger avoided: the backups are deleted together with a namespace, with the operator, or with a copy
 * of their EtcdSnapshot.
 */
async function keepsOf(kube: Kube, snapshot: EtcdSnapshot): Promise<Keeps | undefined> {
  if (isCopy(snapshot)) return 'Copy';
  const namespace = snapshot.metadata?.namespace ?? '';
  const [space, kind] = await Promise.all([
    orUnknown(kube.get(namespaces, { name: namespace })),
    orUnknown(kube.get(definitions, { name: `${etcdSnapshots.plural}.${group}` })),
  ]);
  if (space === undefined || kind === undefined) return 'Unknown';
  if (isEnding(space)) return 'Namespace';
  if (isEnding(kind)) return 'Kind';
  return (await countsAsNewest(kube, namespace, snapshot)) ? 'Newest' : undefined;
}

async function countsAsNewest(kube: Kube, namespace: string, snapshot: EtcdSnapshot): Promise<boolean> {
  if (!isComplete(snapshot) || hasDeletionBegun(snapshot)) return false;
  const isNewer = (other: EtcdSnapshot): boolean => !isNewest(snapshot, [other]);
  return !(await hasSnapshot(kube, namespace, `ID ${snapshot.status?.clusterID ?? ''}`, isNewer));
}

function hasUndecided(kube: Kube, newest: EtcdSnapshot): Promise<boolean> {
  const isUndecided = (other: EtcdSnapshot): boolean =>
    isComplete(other) && deletesData(other) && !hasDeletionBegun(other) && !isNewest(other, [newest]);
  return hasSnapshot(kube, newest.metadata?.namespace ?? '', `older ${newest.status?.clusterID ?? ''}`, isUndecided);
}

const isEnding = ({ metadata }: KubeObject): boolean => metadata?.deletionTimestamp !== undefined;
