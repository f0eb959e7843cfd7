// What the operator remembers between reconciles: it saves requests and shows changes. Losing it only delays decisions:
// timers begin again, and refused steps are tried again. So no safety pause belongs here.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { KubeError } from '../../errors.ts';
import type { MemberTarget } from '../../etcd/endpoint.ts';
import { endpointSliceKind, nodeKind, podKind, type Kind, type KubeObject } from '../../kube/objects.ts';
import { readMonotonic, steadyClockOf, type WallClock } from '../../kube/operator-clock.ts';
import { createNamespaceBudgets } from '../runtime/budgets.ts';
import type { ObservationAges } from '../../kube/sharding/observation-ages.ts';
import { splitKey } from '../../values/object-key.ts';
import { OpenOperations } from '../shared/open-operations.ts';
import { isContinuous, toEarlierObservation, withSizesWritten } from './assess/carry-over.ts';
import { serializeTimers, parseHandedOverTimers } from './assess/running-timers.ts';
import { Attempts } from './attempts.ts';
import { LeadershipMoves } from './leadership-moves.ts';
import type { HealthProbe } from './observe/health-probe.ts';
import { reusableKinds, type KubeReads } from './observe/kube.ts';
import { NodeCache } from './observe/node-cache.ts';
import type { Observation } from './observe/observe.ts';
import type { ObservationContext } from './observe/sources.ts';
import { areWatched } from './observe/watched.ts';
import { WatchedZones } from './observe/zones.ts';
import { shiftEarlierObservation, shiftObservation } from './observed/clock-step.ts';
import type { EarlierObservation, Observed } from './observed/observed.ts';
import { isTimerOfKind } from './observed/timers.ts';
import type { Plan } from './plan.ts';
import { WatchedSchedules } from './schedules-watch.ts';
import { compressReads } from './scheduling/compressed-reads.ts';
import { MemoryBudget } from './scheduling/memory-budget.ts';
import { announcedEndOf } from './scheduling/requeue.ts';
import type { Step } from './steps/step.ts';
import { WatchedUsers } from './users-watch.ts';

/** Whether all watches, or those of this kind, are alive. Then without an event, nothing has changed. */
type WatchesAlive = (kind?: Kind<KubeObject>) => boolean;

interface ClusterEntry {
  /** All times of this entry are readings of the monotonic clock plus this. */
  clockOrigin?: number;
  reads?: KubeReads | undefined;
  /** When an observation last read all objects. */
  readAt?: number;
  /** When the wait of the last plan ends. An act is likely then, so cached reads would cost a second observation. */
  waitEndsAt?: number | undefined;
  observed?: Observed;
  /** The members that the last observation has asked. */
  asked?: readonly MemberTarget[];
  /** The cluster is idle until then: a health probe replaces the observation. */
  idleUntil?: number | undefined;
  /** On the monotonic clock: the last observation or health probe that the stored status agrees with. */
  confirmedAt?: number;
  /** The number of health probes so far. */
  probes?: number;
  /** The kinds of object that have not changed since the last observation began. Cached reads of others are stale. */
  unchanged: readonly Kind<KubeObject>[];
  /** Aborts the running observation. */
  outdated?: AbortController;
  earlier?: EarlierObservation | undefined;
  readonly attempts: Attempts;
  readonly leadershipMoves: LeadershipMoves;
  /** The resourceVersion of the operator's own last write: the watch reports this write as a change, too. */
  writtenVersion?: string | undefined;
}

/**
 * In-memory state of all clusters between reconciles: cached reads, the last observation, timers and failures. Keys are
 * `namespace/name`.
 */
export class ClusterMemory {
  readonly #entries = new Map<string, ClusterEntry>();
  readonly #watchesAlive: WatchesAlive;
  readonly #budget: MemoryBudget;
  readonly schedules = new WatchedSchedules();
  readonly nodes = new NodeCache(() => this.#watchesAlive(nodeKind));
  readonly zones = new WatchedZones();
  readonly users = new WatchedUsers();
  readonly operations = new OpenOperations(() => this.#watchesAlive());

  constructor(watchesAlive: WatchesAlive, budgets = createNamespaceBudgets()) {
    this.#watchesAlive = watchesAlive;
    this.#budget = new MemoryBudget(budgets);
  }

  /**
   * Returns the clock for one reconcile of this cluster: the corrected time of day, without the steps that follow.
   * What the operator remembers moves along with the steps since the last reconcile, so its ages are monotonic.
   */
  synchronize(key: string, clock: WallClock): WallClock {
    const entry = this.#entry(key);
    const { origin, ...steady } = steadyClockOf(clock, entry.clockOrigin);
    const stepMs = origin - (entry.clockOrigin ?? origin);
    if (stepMs !== 0) shiftTimes(entry, stepMs);
    entry.clockOrigin = origin;
    return steady;
  }

  /** Serializes the running timers for the next operator process. */
  handoverState(clock: WallClock): string | undefined {
    const observations = [...this.#entries].flatMap(([key, { earlier, clockOrigin = 0 }]) =>
      earlier === undefined ? [] : [[key, shiftEarlierObservation(earlier, -clockOrigin)] as const],
    );
    return serializeTimers(new Map(observations), readMonotonic(clock));
  }

  /** Resumes the timers in the handover of the previous operator process. */
  inherit(note: string | undefined, clock: WallClock): void {
    this.operations.clear();
    for (const [key, earlier] of parseHandedOverTimers(note)) {
      const now = this.synchronize(key, clock).now();
      this.#entry(key).earlier = shiftEarlierObservation(earlier, now);
    }
  }

  /**
   * Returns the input of the next health probe. Undefined: the cluster is not idle, so a full reconcile is due. A probe
   * counts as an observation that sees no timer.
   */
  beginHealthProbe(key: string, now: number): HealthProbe | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || this.#reusableReads(entry, now).reads === undefined) return undefined;
    const { observed, earlier, asked = [], idleUntil = 0, probes = 0 } = entry;
    if (observed === undefined || earlier === undefined || now >= idleUntil) return undefined;
    Object.assign(entry, { probes: probes + 1, earlier: { ...earlier, now } });
    return { observed, asked, turn: probes };
  }

  /** Records that the stored status was true at this time. */
  recordConfirmed(key: string, at: number): void {
    const entry = this.#entry(key);
    entry.confirmedAt = at - (entry.clockOrigin ?? 0);
  }

  observationAges(namespace: string, clock: WallClock): ObservationAges {
    const now = readMonotonic(clock);
    const ages = new Map<string, number>();
    for (const [key, { confirmedAt }] of this.#entries)
      if (confirmedAt !== undefined && key.startsWith(`${namespace}/`)) ages.set(splitKey(key).name, now - confirmedAt);
    return ages;
  }

  /** Marks the cluster as idle until this time, and compresses its cached reads. Undefined: it is not idle. */
  setIdleUntil(key: string, until: number | undefined): void {
    const entry = this.#entry(key);
    entry.idleUntil = until;
    if (until !== undefined && entry.reads !== undefined) entry.reads = compressReads(entry.reads);
  }

  /** The cached reads, or those of the unchanged kinds. None if a watch is down, they are stale, or an act is due. */
  #reusableReads(entry: ClusterEntry, now: number): Pick<ObservationContext, 'reads' | 'reused'> {
    const { reads, unchanged: kinds, readAt = 0, waitEndsAt = Infinity } = entry;
    if (reads === undefined || !this.#watchesAlive() || hasStaleReads(entry, now) || now >= waitEndsAt) return {};
    if (kinds.length === reusableKinds.length) return { reads };
    return now - readAt < partialReuseMs ? { reused: { reads, kinds } } : {};
  }

  /** Returns what the new observation can reuse, and resets the changes, the idle time and the abort signal. */
  beginObservation(key: string, now: number): ObservationContext {
    const entry = this.#entry(key);
    const { earlier, attempts, leadershipMoves, observed: last } = entry;
    const refusals = attempts.refusals(now);
    const reusable = this.#reusableReads(entry, now);
    if (Object.keys(reusable).length === 0) entry.readAt = now;
    // If this observation fails, partly outdated reads must not count as unchanged.
    entry.reads = reusable.reads;
    entry.unchanged = reusableKinds;
    entry.idleUntil = undefined;
    entry.outdated = new AbortController();
    return {
      ...reusable,
      ...(earlier !== undefined && isContinuous(earlier, now)
        ? { earlier: { ...earlier, ...leadershipMoves.unexpired(now) } }
        : {}),
      ...(last && { last }),
      scheduled: this.schedules.refersTo(key),
      hasEtcdUsers: this.users.refersTo(key),
      outdated: entry.outdated.signal,
      ...(refusals === undefined ? {} : { refusals }),
    };
  }

  /** Whether a reconcile of this cluster has begun, and has not found it deleted. */
  knows(key: string): boolean {
    return this.#entries.has(key);
  }

  size(): number {
    return this.#entries.size;
  }

  observed(key: string): Observed | undefined {
    return this.#entries.get(key)?.observed;
  }

  /** The clusters (`namespace/name`) with a Pod on this node. */
  clustersOn(node: string): readonly string[] {
    const isOn = ({ observed }: ClusterEntry): boolean =>
      observed?.members.some(({ pod }) => pod?.node === node) === true;
    return [...this.#entries].flatMap(([key, entry]) => (isOn(entry) ? [key] : []));
  }

  /**
   * Reserves memory for this observation. Returns an error if its namespace is over budget, and then drops the last
   * observation too.
   */
  reserveObservation(key: string, observed: Observed): KubeError | undefined {
    const refusal = this.#budget.reserveObservation(key, observed);
    if (refusal !== undefined) Object.assign(this.#entry(key), { observed: undefined, reads: undefined });
    return refusal;
  }

  /**
   * Stores the observation. Returns the addresses of members that the previous observation queried, and this one did
   * not.
   */
  recordObservation(key: string, { observed, asked }: Observation): readonly string[] {
    const entry = this.#entry(key);
    const before = entry.asked ?? [];
    entry.asked = asked;
    entry.observed = observed;
    entry.reads = undefined;
    entry.earlier = toEarlierObservation(observed);
    return hostsOf(before).filter((address) => !hostsOf(asked).includes(address));
  }

  /** Invalidates the cached reads of this kind, or all. False if the change is the operator's own status write. */
  recordChange(key: string, version: string | undefined, kind?: Kind<KubeObject>): boolean {
    const entry = this.#entries.get(key);
    if (entry?.writtenVersion !== undefined && entry.writtenVersion === version) return false;
    if (entry !== undefined) invalidateReads(entry, kind);
    return true;
  }

  /** Aborts the running observation, because a member begins to terminate. */
  abortObservation(key: string): void {
    this.#entries.get(key)?.outdated?.abort();
  }

  /** Drops all state of a deleted cluster. Returns the addresses of its members. */
  forget(key: string): readonly string[] {
    const before = this.#entries.get(key)?.asked ?? [];
    this.#entries.delete(key);
    this.#budget.release(key);
    this.operations.forget(key);
    return hostsOf(before);
  }

  /**
   * Invalidates all cached reads: a watch had a gap, so any object has possibly changed. `listsNodesAgain`: it does not
   * report the Nodes that were deleted meanwhile.
   */
  recordGap(listsNodesAgain = false): void {
    if (listsNodesAgain) this.zones.clear();
    this.nodes.clear();
    this.operations.clear();
    for (const entry of this.#entries.values()) invalidateReads(entry);
  }

  attemptsOf(key: string): Attempts {
    return this.#entry(key).attempts;
  }

  /**
   * Restarts the timers after a failed observation. `growing` timers continue: a volume that is still too small has
   * been so all the time.
   */
  resetTimers(key: string): void {
    const entry = this.#entries.get(key);
    if (entry?.earlier === undefined) return;
    const lasting = Object.entries(entry.earlier.since).filter(([timer]) => isTimerOfKind(timer, 'growing'));
    entry.earlier = { ...entry.earlier, since: Object.fromEntries(lasting) };
  }

  /** Caches the written status, and remembers its resourceVersion to recognize the watch event of this write. */
  recordStatusWrite(key: string, reads: KubeReads, written: EtcdCluster): void {
    const entry = this.#entry(key);
    if (entry.unchanged.length > 0) entry.reads = this.#cacheable(key, { ...reads, cluster: written });
    if (entry.earlier !== undefined) entry.earlier = withSizesWritten(entry.earlier);
    entry.writtenVersion = written.metadata?.resourceVersion;
  }

  /**
   * Records the steps of an act before they run. The next observation lists Pods and EndpointSlices, whatever the act
   * writes. So it also reuses nothing that this one has read from etcd.
   */
  recordAct(key: string, o: Observed, steps: readonly Step[]): void {
    const entry = this.#entry(key);
    entry.leadershipMoves.record(o, steps);
    for (const kind of [podKind, endpointSliceKind]) invalidateReads(entry, kind);
  }

  /** Clears the failure state after a successful reconcile, and caches its reads. */
  recordSuccess(key: string, observation: Observation, plan: Plan): void {
    const entry = this.#entry(key);
    entry.attempts.recordSuccess(plan);
    entry.waitEndsAt = announcedEndOf(observation.observed, plan);
    entry.reads = entry.unchanged.length === 0 ? undefined : (entry.reads ?? this.#cacheable(key, observation.reads));
  }

  /** Undefined if no watch would tell that the reads are outdated, or if they exceed the memory budget. */
  #cacheable(key: string, reads: KubeReads): KubeReads | undefined {
    return areWatched(reads) ? this.#budget.reserveReads(key, reads) : undefined;
  }

  #entry(key: string): ClusterEntry {
    return this.#entries.getOrInsertComputed(key, () => ({
      unchanged: reusableKinds,
      attempts: new Attempts(),
      leadershipMoves: new LeadershipMoves(),
    }));
  }
}

/** Follows a step of the clock. That ends an idle period, because a maintenance window can be open now. */
function shiftTimes(entry: ClusterEntry, ms: number): void {
  const { readAt, waitEndsAt, earlier, observed } = entry;
  if (waitEndsAt !== undefined) entry.waitEndsAt = waitEndsAt + ms;
  if (readAt !== undefined) entry.readAt = readAt + ms;
  if (earlier !== undefined) entry.earlier = shiftEarlierObservation(earlier, ms);
  if (observed !== undefined) entry.observed = shiftObservation(observed, ms);
  entry.idleUntil = undefined;
  entry.attempts.shiftTimes(ms);
  entry.leadershipMoves.shiftTimes(ms);
}

/** Marks a kind as changed. Any other change, for example of a Node, invalidates all reads. */
function invalidateReads(entry: ClusterEntry, kind?: Kind<KubeObject>): void {
  const isReusable = kind !== undefined && reusableKinds.includes(kind);
  entry.unchanged = isReusable ? entry.unchanged.filter((each) => each !== kind) : [];
  if (entry.unchanged.length === 0) entry.reads = undefined;
}

/**
 * For this time after a read of all objects, a change invalidates only its kind. So a burst of changes is cheap, and
 * the first change of an idle cluster, which can be a failure, is judged on new reads.
 */
const partialReuseMs = 10_000;

const hostsOf = (asked: readonly MemberTarget[]): readonly string[] => asked.map(({ host }) => host);

/**
 * Whether the cached reads have unwatched objects that are due again. The operator does not watch volumes,
 * StorageClasses and admission policies. While a decision depends on them, it reads them each minute.
 */
const hasStaleReads = ({ reads, readAt = 0 }: ClusterEntry, now: number): boolean =>
  reads !== undefined &&
  now - readAt >= unwatchedReadsTtlMs &&
  (reads.protection !== undefined || Object.keys({ ...reads.volumes, ...reads.classes }).length > 0);

/**
 * How long reads are cached if they include objects without a watch: volumes, StorageClasses and admission policies.
 */
const unwatchedReadsTtlMs = 60_000;
