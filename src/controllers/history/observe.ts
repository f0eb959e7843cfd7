// One observation of the history of a cluster: all reads of a reconcile.
import type { HistoryLine } from '../../agent/protocol/record-task.ts';
import { agentContainer } from '../../agent/protocol/task.ts';
import { briefSnapshot } from '../../crd/helpers/brief-snapshot.ts';
import { withDefaults } from '../../crd/defaults.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { historyNoteName } from '../../crd/helpers/history-note.ts';
import { etcdClusters, etcdSnapshots, etcdSnapshotSchedules } from '../../crd/kinds.ts';
import { annotations, labels } from '../../crd/labels.ts';
import { KubeError } from '../../errors.ts';
import { orAbsent, orUnknown } from '../../kube/absent.ts';
import type { Cache } from '../../kube/cache-budget.ts';
import type { Kube, Name } from '../../kube/kube.ts';
import { claims, configMaps, pods, type KubeObject, type Pod } from '../../kube/objects.ts';
import { isRecord, same } from '../../values/same.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { parsed } from '../agent-pod/answer.ts';
import { sharingLabels } from '../agent-pod/node.ts';
import { programOf, type AgentSource } from '../agent-pod/program.ts';
import { containerAtWork } from '../agent-pod/state.ts';
import { membersOf } from '../shared/healthy-members.ts';
import type { PassSources } from '../runtime/passes.ts';
import { isBaseDue } from './bases.ts';
import { clockSkewMs } from './clock-skew.ts';
import { isMarkingDone } from './missing-data.ts';
import type { Heard, ObservedHistory, StoreVolume } from './observed.ts';
import { idOf } from './recorder-pod.ts';
import { recorderOf, saidForSpec } from './recorder.ts';
import { trialLabels } from './trial-pod.ts';
import { dueSchedule } from './trials.ts';
import { neverReuse, type Reuse } from './watched-reads.ts';

export interface HistorySources extends PassSources {
  readonly agents: AgentSource;
  /** By `namespace/name`. Without it, the recovery window in the status is as old as the last note. */
  readonly last: Cache<Remembered>;
}

/** What one reconcile of a history keeps in memory for the next. */
export interface Remembered {
  /** Of the EtcdCluster. */
  readonly uid: string;
  readonly heard: Heard | undefined;
  /** EtcdSnapshots that made a base needless, and when they were read. */
  readonly listed: Listed | undefined;
  /** When the log was last read. */
  readonly readAt: number | undefined;
  /** The IDs of the stored snapshots with which the marks on all EtcdSnapshots agreed. */
  readonly checkedIDs: readonly string[] | undefined;
}

interface Listed {
  readonly at: number;
  readonly others: readonly EtcdSnapshot[];
}

/**
 * Reads a cluster's recorder, bases and trials. Undefined if the cluster does not exist or is being deleted. Kubernetes then deletes the recorder, together
 * with the members.
 */
export async function observeHistory(
  sources: HistorySources,
  at: Required<Name>,
  reuse: Reuse = neverReuse,
): Promise<ObservedHistory | undefined> {
  const { kube, last } = sources;
  const key = `${at.namespace}/${at.name}`;
  const stored = await orAbsent(reuse(etcdClusters, at.name, () => kube.get(etcdClusters, at)));
  const cluster = isThere(stored) ? { ...stored, spec: withDefaults(stored.spec) } : undefined;
  const objects = cluster && (await objectsOf(sources, at, cluster, reuse));
  if (objects?.cluster.spec.backup?.history !== undefined) return withRecorder(sources, key, objects);
  last.delete(key);
  return objects;
}

const isThere = (cluster: EtcdCluster | undefined): cluster is EtcdCluster =>
  cluster !== undefined && cluster.metadata?.deletionTimestamp === undefined;

async function withRecorder(
  { kube, last }: HistorySources,
  key: string,
  objects: ObservedHistory,
): Promise<ObservedHistory> {
  const { uid } = idOf(objects.cluster);
  const before = last.get(key)?.uid === uid ? last.get(key) : undefined;
  const read = await listen(kube, objects.cluster, recorderOf(objects));
  const o = withHeard({ ...objects, ...read }, before);
  const { listed, checkedIDs } = await withOthers(kube, o, before);
  const remembered = { uid, heard: o.heard, listed, checkedIDs, readAt: read.heard && o.now };
  last.set(key, remembered);
  // The list is most of it, and can be read again.
  if (last.get(key) === undefined) last.set(key, { ...remembered, listed: undefined });
  const [member] = dueSchedule(o) === undefined ? [] : await membersOf(kube, o.cluster);
  return { ...o, others: listed?.others ?? [], ...(member && { member }) };
}

/** Falls back on the last recorder's report while a new one still reads the store, unless the new one has an error. */
function withHeard(o: ObservedHistory, before: Remembered | undefined): ObservedHistory {
  const { heard } = o;
  const { heard: earlier, readAt } = before ?? {};
  if (earlier === undefined) return o;
  if (heard === undefined || (heard.state.completeTime ?? heard.state.trouble) === undefined)
    return { ...o, heard: earlier };
  if (heard.pod !== earlier.pod) return o;
  const writtenAfter = heard.state.time === earlier.state.time ? earlier.writtenAfter : readAt;
  return { ...o, heard: withoutUndefined<Heard>({ ...heard, writtenAfter }) };
}

async function objectsOf(
  sources: HistorySources,
  at: Required<Name>,
  cluster: EtcdCluster,
  reuse: Reuse,
): Promise<ObservedHistory> {
  const { kube, agents, now } = sources;
  const { namespace, name } = at;
  const [recorders, published, { program }, volume, bases, ofTrials] = await Promise.all([
    reuse(pods, `recorders of ${name}`, () =>
      kube.list(pods, { namespace, labels: { [labels.records]: name }, cached: true }),
    ),
    orUnknown(reuse(configMaps, name, () => kube.get(configMaps, { namespace, name: historyNoteName(name) }))),
    reuse(pods, 'program', async () => ({ program: await programOf(kube, agents) })),
    volumeOf(kube, namespace, cluster),
    orUnknown(
      reuse(etcdSnapshots, name, () =>
        kube.list(etcdSnapshots, { namespace, labels: { [labels.baseOf]: name }, cached: true }),
      ),
    ),
    trialsOf(kube, cluster, reuse),
  ]);
  return withoutUndefined<ObservedHistory>({
    now: now(),
    cluster,
    recorders: recorders.items,
    // A ConfigMap of somebody else can have this name.
    published: published?.metadata?.labels?.[labels.records] === name ? published : undefined,
    program,
    volume,
    bases: bases?.items ?? [],
    others: [],
    ...ofTrials,
  });
}

async function trialsOf(
  kube: Kube,
  cluster: EtcdCluster,
  reuse: Reuse,
): Promise<Pick<ObservedHistory, 'schedules' | 'trials'>> {
  const { namespace, name } = idOf(cluster);
  const [{ items }, listed] = await Promise.all([
    reuse(pods, 'trials', () => kube.list(pods, { namespace, labels: trialLabels, cached: true })),
    orUnknown(reuse(etcdSnapshotSchedules, 'all', () => kube.list(etcdSnapshotSchedules, { namespace, cached: true }))),
  ]);
  const trials = items.filter((pod) => isOwnedBy(cluster, pod));
  if (cluster.spec.backup?.history === undefined) return { trials, schedules: [] };
  const schedules = listed?.items.filter(
    ({ spec }) => spec.clusterName === name && spec.template.spec.verify === 'Restore',
  );
  return { trials, ...(schedules && { schedules }) };
}

const isOwnedBy = ({ metadata }: EtcdCluster, pod: Pod): boolean =>
  pod.metadata?.ownerReferences?.some(({ uid }) => uid === metadata?.uid) === true;

const isEnding = (object: KubeObject | undefined): boolean => object?.metadata?.deletionTimestamp !== undefined;

async function volumeOf(kube: Kube, namespace: string, { spec }: EtcdCluster): Promise<StoreVolume | undefined> {
  const claim = spec.backup?.destination?.volumeClaim?.claimName;
  if (claim === undefined) return undefined;
  const found = await orUnknown(kube.get(claims, { namespace, name: claim }));
  const [modes, isDeleted] = [found?.spec?.accessModes ?? [], isEnding(found)];
  if (modes.includes('ReadWriteMany')) return { claim, isDeleted, isFor: 'AllNodes', sharers: [] };
  const { items } = await kube.list(pods, { namespace, labels: sharingLabels(claim), cached: true });
  return { claim, isDeleted, isFor: modes.includes('ReadWriteOncePod') ? 'OnePod' : 'OneNode', sharers: items };
}

/** Reads the recorder's state from its log. It writes a line every 5 s, and each one has the whole state. */
async function listen(
  kube: Kube,
  cluster: EtcdCluster,
  pod: Pod | undefined,
): Promise<Pick<ObservedHistory, 'heard' | 'deaf'>> {
  if (pod === undefined || !runsFor(cluster, pod)) return {};
  const { namespace, name, uid } = idOf(pod);
  const clusterID = pod.metadata?.annotations?.[annotations.clusterID] ?? '';
  try {
    const lines = (await kube.log({ namespace, name }, agentContainer, 2)).split('\n');
    const state = lines.flatMap((line) => parsed(line, isLine)?.history ?? []).at(-1);
    return state === undefined ? {} : { heard: { pod: uid, clusterID, state } };
  } catch (error) {
    if (error instanceof KubeError) return { deaf: error.message };
    throw error;
  }
}

/** Whether the Pod is a running recorder of this very cluster. That of a deleted cluster with the same name reports another history. */
const runsFor = (cluster: EtcdCluster, pod: Pod): boolean =>
  isOwnedBy(cluster, pod) && containerAtWork(pod, [agentContainer])?.state?.running !== undefined;

const isLine = (value: object): value is HistoryLine => 'history' in value && isRecord(value.history);

/** Lists the cluster's other EtcdSnapshots, but only before a base, or when the snapshots in the store change: a namespace can have 10,000. */
async function withOthers(
  kube: Kube,
  o: ObservedHistory,
  before: Remembered | undefined,
): Promise<Pick<Remembered, 'listed' | 'checkedIDs'>> {
  const ids = saidForSpec(o)?.storedSnapshots?.ids;
  const checkedIDs = before?.checkedIDs;
  if (ids === undefined || clockSkewMs(o) !== undefined || same(ids, checkedIDs))
    return { listed: await beforeBase(kube, o, before?.listed), checkedIDs };
  const listed = await othersOf(kube, o);
  return { listed, checkedIDs: isMarkingDone({ ...o, others: listed.others }) ? ids : undefined };
}

/** Lists the other snapshots if a base is due. A list that makes a base needless is reused for 30 s. */
async function beforeBase(kube: Kube, o: ObservedHistory, earlier: Listed | undefined): Promise<Listed | undefined> {
  if (!isBaseDue(o)) return undefined;
  if (earlier !== undefined && o.now - earlier.at < 30_000 && !isBaseDue({ ...o, others: earlier.others }))
    return earlier;
  return othersOf(kube, o);
}

async function othersOf(kube: Kube, o: ObservedHistory): Promise<Listed> {
  const { namespace = '', name } = o.cluster.metadata ?? {};
  const isOther = ({ metadata, spec }: EtcdSnapshot): boolean =>
    spec.clusterName === name && metadata?.labels?.[labels.baseOf] !== name;
  const found = await orUnknown(kube.list(etcdSnapshots, { namespace, where: isOther, brief: briefSnapshot }));
  return { at: o.now, others: found?.items ?? [] };
}
