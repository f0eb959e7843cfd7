// Starts the controller of EtcdClusters: which objects it watches, and how it reports to log, Events and metrics.
import { feeders } from '../../agent/protocol/ask-feeder.ts';
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { etcdClusters, etcdOperations, etcdSnapshotSchedules, etcdUsers } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import type { Etcd } from '../../etcd/etcd.ts';
import type { BackOff } from '../../values/backoff.ts';
import { monotonicClock } from '../../kube/clock.ts';
import type { EventRecorder } from '../../kube/events.ts';
import {
  budgets as disruptionBudgets,
  claims,
  configMaps,
  networkPolicies,
  nodes,
  pods,
  services,
  type KubeObject,
  type Pod,
} from '../../kube/objects.ts';
import { allOpen, type Shares } from '../../kube/sharding/own-shares.ts';
import { namespaceIn } from '../../kube/sharding/share-table.ts';
import type { Change, Watched } from '../../kube/watcher.ts';
import type { Metrics } from '../../process/metrics.ts';
import type { Settings } from '../../process/settings.ts';
import type { AgentSource } from '../agent-pod/program.ts';
import {
  keyOf,
  scopesOf,
  startLoop,
  type Controller,
  type ControllerOptions,
  type Loop,
  type LoopOptions,
} from '../runtime/loop.ts';
import { isNews } from '../shared/open-operations.ts';
import { isOfKind } from '../runtime/passes.ts';
import { Census } from './scheduling/census.ts';
import { ClusterLimit, recheckMs } from './scheduling/cluster-limit.ts';
import { Inaccessible } from './inaccessible.ts';
import { Memory } from './memory.ts';
import { memberOf } from './observe/join.ts';
import type { SharedNodes } from './observe/shared-nodes.ts';
import { nodeFacts, type NodeObject } from './observed/node.ts';
import type { Observed } from './observed/observed.ts';
import { Precedence } from './scheduling/precedence.ts';
import { forget, reconcileCluster, type Ports } from './reconcile.ts';
import { onBeat } from './scheduling/rest.ts';
import { targetOf } from './steps/step.ts';
import { Turns } from './scheduling/turns.ts';
import { visit } from './visit.ts';

export interface ClusterOptions extends ControllerOptions {
  readonly etcd: Etcd;
  readonly settings: Settings;
  readonly agents: AgentSource;
}

export interface ClusterController extends Controller {
  /** The number of clusters in a shard of the namespaces, whichever replica owns it. */
  readonly clustersIn: (share: number) => number;
  /** Serializes the running timers, as a handover note for the next replica. */
  readonly note: () => string | undefined;
  /** The last observation of this cluster (`namespace/name`). */
  readonly observed: (key: string) => Observed | undefined;
  /** Observes a cluster that another replica works on, and changes nothing. Undefined for all other keys. */
  readonly visit: (key: string) => Promise<Observed | undefined>;
}

/** Retry backoff of a failed reconcile. Shorter than a minute: after a longer gap between two observations all timers restart (assess/timers.ts). */
const backOff: BackOff = { firstMs: 250, maxMs: 30_000 };

export function startClusters(options: ClusterOptions): ClusterController {
  const inaccessible = new Inaccessible(options);
  const memory = new Memory(() => loop.isWatching(), options.budgets);
  const limit = new ClusterLimit(options.budgets.limits.clusters);
  const { shares = allOpen } = options;
  const census = new Census();
  // Registered before the loop's own listener, which begins the first reconciles.
  shares.listen({ opened: (_, notes) => memory.inherit(JSON.stringify(notes), Date.now()) });
  const turns = new Turns(Date.now, (key) => memory.noteChange(key, undefined) && loop.enqueue(key));
  const precedence = new Precedence((key) => turns.isStuck(key));
  // After a start, a refused cluster must not take the slot of one that the watch reports later.
  const askForPass = (key: string, ms = limit.isTold(key) ? recheckMs : turns.gatherMs(key)): void =>
    ms > 0 ? loop.later(key, ms) : loop.enqueue(key);
  const loop: Loop = startLoop(options, {
    subject: 'cluster',
    watches: watched(options.namespaces),
    onChange: listener(options.etcd, { memory, precedence, census, shares, limit }, askForPass),
    onGap: () => memory.noteGap(),
    onRefused(key, refusal) {
      // Otherwise its metrics would keep showing the last state.
      forget(ports, key);
      return inaccessible.noteRefusedLease(key, refusal);
    },
    onLeft: (key) => forget(ports, key),
    async pass(key) {
      precedence.notePass(key);
      if (!(await limit.admits(ports, key))) return;
      await reconcileCluster(ports, key);
      // A watch can miss a deletion.
      census.note(key, memory.knows(key));
      if (!memory.knows(key)) limit.forget(key);
    },
    // A refusal is cheap, and must not wait behind the creations of its namespace.
    priorityOf: (key) => (limit.isCandidate(key) ? 'lowest' : precedence.priorityOf(key)),
    givesWay: (priority) => priority === 'low' && turns.isRepairing(),
    // Many, because reconciles mostly wait.
    workers: 16,
    backOff,
  });
  const plain = portsOf({ ...options, events: withoutSteps(options.events, turns) }, memory, loop, inaccessible);
  const ports = withTurns(plain, turns, options.metrics);
  return {
    ...loop,
    denied: () => loop.denied() ?? inaccessible.denied(),
    note: () => memory.note(Date.now()),
    observed: (key) => memory.observed(key),
    clustersIn: (share) => census.clustersIn(share),
    visit: async (key) =>
      census.has(key) && !shares.isOpen(namespaceIn(key)) ? visit(plain.sources, memory, key) : undefined,
  };
}

/** The state that watch events update. */
interface Known {
  readonly memory: Memory;
  readonly precedence: Precedence;
  readonly census: Census;
  readonly shares: Shares;
  readonly limit: ClusterLimit;
}

/** Returns the handler of watch events: it updates the state, and enqueues the clusters that a change affects. */
function listener(etcd: Etcd, known: Known, askForPass: Loop['enqueue']): LoopOptions['onChange'] {
  const { memory, precedence, census, shares, limit } = known;
  const enqueue = (key: string, change: Change, version?: string): void => {
    if (!memory.noteChange(key, version)) return;
    // A watch that begins reports all objects as added.
    if (change !== 'ADDED') precedence.noteChange(key);
    askForPass(key);
  };
  const podChanged = onPodEnd((pod, address) => {
    if (address !== undefined) etcd.forget(address);
    memory.noteEnd(clusterKeyOf(pod) ?? '');
  });
  const nodeChanged = onNodeChange(memory.nodes, (node, change) =>
    memory.clustersOn(node).forEach((key) => enqueue(key, change)),
  );
  const clusterChanged = (key: string, cluster: EtcdCluster, change: Change): void => {
    precedence.note(key, cluster, change);
    limit.note(key, cluster, change);
    // A refused cluster is no work, so it does not move shards between replicas.
    census.note(key, change !== 'DELETED' && !limit.isTold(key));
    enqueue(key, change, cluster.metadata?.resourceVersion);
    // Mostly a status: the replica that works there has seen the changes so far.
    if (!shares.isOpen(namespaceIn(key))) precedence.notePass(key);
  };
  const changed = (kind: Watched['kind'], object: KubeObject, change: Change): void => {
    if (kind === nodes) return nodeChanged(object, change);
    // Whoever writes an EtcdUser can name any namespace, and a reconcile would take the Lease there.
    if (isOfKind(etcdUsers, object))
      return memory.users.note(object, change).forEach((key) => memory.knows(key) && enqueue(key, change));
    if (kind === pods) podChanged(object, change);
    const key = clusterKeyOf(object);
    if (key === undefined) return;
    if (isOfKind(pods, object)) precedence.notePod(key, object, change);
    if (kind === etcdSnapshotSchedules)
      return memory.schedules.note(key, keyOf(object), change === 'DELETED').forEach((each) => enqueue(each, change));
    return isOfKind(etcdClusters, object) ? clusterChanged(key, object, change) : enqueue(key, change);
  };
  return (kind, object, change) => {
    if (!isOfKind(etcdOperations, object)) return changed(kind, object, change);
    memory.operations.note(object);
    return isNews(object, change) ? changed(kind, object, change) : undefined;
  };
}

/** Wires the dependencies of a reconcile: clients, memory, log, Events and metrics. */
function portsOf(options: ClusterOptions, memory: Memory, loop: Loop, inaccessible: Inaccessible): Ports {
  const { kube, writer, etcd, settings, agents, metrics, log, events, mayWrite, namespaces, budgets } = options;
  return {
    sources: {
      kube,
      etcd,
      feeders,
      settings,
      agents,
      namespaces,
      sizes: budgets.sizes,
      operations: memory.operations,
      nodes: memory.nodes,
      now: () => Date.now(),
    },
    actors: { kube: writer, etcd, feeders, mayWrite, onStep: (kind, result) => metrics.step(kind, result) },
    memory,
    later: loop.later,
    onObservation: (key, status) => metrics.cluster(key, status),
    onAccess: (key, denied) => inaccessible.note(key, denied),
    onDecision(cluster, status, plan, event) {
      const { namespace, name } = cluster.metadata ?? {};
      const { reason, message } = event;
      const steps = plan.kind === 'act' ? plan.steps.map((step) => `${step.kind} ${targetOf(step)}`) : undefined;
      log.info(
        { cluster: `${namespace ?? ''}/${name ?? ''}`, plan: status.plan?.kind, reason, message, steps },
        'decided',
      );
      events.record(cluster, event);
    },
  };
}

/** Adds the concurrency limit for new clusters: reconciles acquire and release slots, and are requeued less often while they wait. */
const withTurns = (ports: Ports, turns: Turns, metrics: Metrics): Ports => ({
  ...ports,
  sources: { ...ports.sources, takeTurn: (key) => turns.take(key) },
  later: (key, ms) => ports.later(key, onBeat(Math.max(ms, turns.pauseMs(key)), monotonicClock.now())),
  onObservation(key, status) {
    ports.onObservation(key, status);
    turns.note(key, status);
    metrics.waitingCreations(turns.waiting());
  },
});

/**
 * Drops the Normal Events of a cluster that is being created while others wait for its slot. Each Event is a write to the etcd of Kubernetes.
 * `status.history` and the log still have each step of a creation.
 */
const withoutSteps = (events: EventRecorder, turns: Turns): EventRecorder => ({
  flush: () => events.flush(),
  record(about, told) {
    if (told.type === 'Warning' || !turns.holdsUpOthers(keyOf(about))) events.record(about, told);
  },
});

function watched(namespaces: readonly string[]): readonly Watched[] {
  const ours = { [labels.managedBy]: 'etcd-operator' };
  const ofScopes = scopesOf(namespaces).flatMap((scope): Watched[] => [
    { kind: etcdClusters, scope },
    { kind: etcdOperations, scope },
    { kind: etcdSnapshotSchedules, scope, optional: true },
    { kind: etcdUsers, scope, optional: true },
    { kind: networkPolicies, scope: { ...scope, labels: ours }, optional: true },
    ...[pods, claims, configMaps, services, disruptionBudgets].map((kind): Watched => ({
      kind,
      scope: { ...scope, labels: ours },
    })),
  ]);
  return [...ofScopes, { kind: nodes, scope: {}, optional: true }];
}

/** `namespace/name` of the EtcdCluster that an object belongs to. Undefined if it names no valid one. */
function clusterKeyOf(object: KubeObject & Partial<Pick<EtcdOperation, 'spec'>>): string | undefined {
  const { namespace } = object.metadata ?? {};
  const cluster = clusterOf(object);
  // The name of an owner can be any text. With a slash, two keys would name one cluster.
  const isName = cluster !== undefined && cluster.length <= 253 && !cluster.includes('/');
  return namespace !== undefined && isName ? `${namespace}/${cluster}` : undefined;
}

function clusterOf({ kind, metadata, spec }: KubeObject & Partial<Pick<EtcdOperation, 'spec'>>): string | undefined {
  if (kind === etcdClusters.kind) return metadata?.name;
  return kind === etcdOperations.kind || kind === etcdSnapshotSchedules.kind ? spec?.clusterName : ownerOf(metadata);
}

const ownerOf = (metadata: KubeObject['metadata']): string | undefined =>
  metadata?.ownerReferences?.find((each) => each.kind === etcdClusters.kind)?.name ??
  metadata?.labels?.[labels.cluster];

// Detects when the Pod of a member begins to terminate, and when it is gone. In between, a Pod can change again and again.

type PodObject = KubeObject & Pick<Pod, 'status'>;

/**
 * Returns a watch handler that calls `enqueue` once when a member Pod begins to terminate, and once when it is gone. `address`: of a process that possibly
 * still runs.
 */
export function onPodEnd(
  enqueue: (pod: KubeObject, address?: string) => void,
): (pod: PodObject, change: Change) => void {
  const ending = new Set<string>();
  return (pod, change) => {
    if (memberOf(pod) === '') return;
    const { uid = '', deletionTimestamp } = pod.metadata ?? {};
    if (change === 'DELETED') ending.delete(uid);
    else if (deletionTimestamp === undefined || ending.has(uid)) return;
    else ending.add(uid);
    enqueue(pod, pod.status?.phase === 'Running' ? pod.status.podIP : undefined);
  };
}

// Finds the changes of Nodes that matter. Kubelets update their Nodes every few minutes, and only a few fields decide anything. So this
// remembers only those fields.

/** Calls `enqueue` with the name of a node that is new or deleted, or whose change matters to a Pod there. */
function onNodeChange(
  shared: SharedNodes,
  enqueue: (node: string, change: Change) => void,
): (node: NodeObject, change: Change) => void {
  const known = new Map<string, string>();
  return (node, change) => {
    const name = node.metadata?.name ?? '';
    shared.noteChange(name);
    const fields = change === 'DELETED' ? '' : fieldsOf(node);
    if (known.get(name) === fields) return;
    if (fields === '') known.delete(name);
    else known.set(name, fields);
    enqueue(name, change);
  };
}

/** The fields of a Node that affect decisions, as a string to compare. */
function fieldsOf(node: NodeObject): string {
  const taints = (node.spec?.taints ?? []).map(({ key, value = '', effect }) => `${key}=${value}:${effect}`).sort();
  return JSON.stringify([nodeFacts(node), taints, node.metadata?.deletionTimestamp]);
}
