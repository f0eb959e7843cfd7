// What the operator remembers between reconciles: it saves requests and shows changes. Losing it only delays decisions: timers begin again.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { KubeError, PasswordRefusedError } from '../../errors.ts';
import type { MemberTarget } from '../../etcd/endpoint.ts';
import { createNamespaceBudgets } from '../runtime/budgets.ts';
import { OpenOperations } from '../shared/open-operations.ts';
import { recentRefusals, updateRefusedSteps, type BackgroundOutcome } from './background.ts';
import { leaderOf } from './assess/members.ts';
import { serializeTimers, parseTimerNote, runningTimers } from './assess/running-timers.ts';
import { sizeUpdateIntervalMs } from './assess/space.ts';
import { isTimerOfKind } from './assess/timers.ts';
import { raftSnapshotBaselines } from './assess/upgrade-path.ts';
import type { ObservationContext } from './observe/sources.ts';
import { MemoryBudget } from './scheduling/memory-budget.ts';
import type { KubeReads } from './observe/kube.ts';
import type { Observation } from './observe/observe.ts';
import type { HealthProbe } from './observe/health-probe.ts';
import { NodeCache } from './observe/node-cache.ts';
import { withRefusedPassword, type RefusedPassword } from './observed/auth/auth.ts';
import type { RefusedStep } from './observed/auth/grants.ts';
import type { EarlierObservation, Observed, Timers } from './observed/observed.ts';
import { compressReads } from './scheduling/compressed-reads.ts';
import type { Plan } from './plan.ts';
import type { ReportedFailure } from './report/plan.ts';
import { WatchedSchedules } from './schedules-watch.ts';
import { stepTargetOf, type Step } from './steps/step.ts';
import { WatchedUsers } from './users-watch.ts';
import { learnerLagOf } from './assess/down.ts';

/** The operator's in-memory state of one EtcdCluster between reconciles. */
interface ClusterEntry {
  reads?: KubeReads | undefined;
  /** When an observation last read all objects. */
  readAt?: number;
  observed?: Observed;
  /** The members that the last observation has asked. */
  asked?: readonly MemberTarget[];
  /** The cluster is idle until then: a health probe replaces the observation. */
  restsUntil?: number | undefined;
  /** The number of health probes so far. */
  pulses?: number;
  /** An object has changed since the last observation began, so what that observation has read is possibly old. */
  changed: boolean;
  /** Aborts the running observation. */
  outdated?: AbortController;
  earlier?: EarlierObservation | undefined;
  refusal?: RecordedFailure | undefined;
  /** The failure of the reconcile before. Two acts take turns if both are refused. */
  previousRefusal?: RecordedFailure | undefined;
  /** Every reconcile since then has failed. */
  failingSince?: number | undefined;
  /** The steps of the last reconcile, and how many reconciles in a row executed the same steps. */
  carriedOut?: { readonly steps: string; readonly times: number } | undefined;
  /** The steps of each act of the last minute. */
  acts?: readonly { readonly steps: string; readonly at: number }[];
  /** The member that leadership moved away from last, how often in a row, and when. */
  moved?: LeadershipMoves;
  imagePodsRefused?: RefusedImagePods;
  passwordsRefused?: readonly RefusedPassword[];
  refusedAside?: readonly RefusedStep[];
  /** The resourceVersion of the operator's own last write: the watch reports this write as a change, too. */
  writtenVersion?: string | undefined;
}

/** The recent leadership transfers of a cluster: away from which member, how often in a row, and when. */
interface LeadershipMoves {
  readonly from: string;
  readonly times: number;
  readonly at: number;
}

/** The record that Kubernetes has refused to create the Pods that check new images. `at`: when. */
interface RefusedImagePods extends NonNullable<EarlierObservation['imagePodsRefused']> {
  readonly at: number;
}

/** The remembered failure of a reconcile's steps: why they failed, and the reason of their plan. */
export interface RecordedFailure extends ReportedFailure {
  readonly plan: string;
  /** Kubernetes does not accept the object. */
  readonly isRefused?: boolean;
}

/** In-memory state of all clusters between reconciles: cached reads, the last observation, timers and failures. Keys are `namespace/name`. */
export class ClusterMemory {
  readonly #entries = new Map<string, ClusterEntry>();
  readonly #watchesAlive: () => boolean;
  readonly #budget: MemoryBudget;
  readonly schedules = new WatchedSchedules();
  readonly nodes = new NodeCache();
  readonly users = new WatchedUsers();
  readonly operations = new OpenOperations(() => this.#watchesAlive());

  /** `watchesAlive`: every watch has sent something in the last 90 s. So without news nothing has changed. */
  constructor(watchesAlive: () => boolean, budgets = createNamespaceBudgets()) {
    this.#watchesAlive = watchesAlive;
    this.#budget = new MemoryBudget(budgets);
  }

  /** Serializes the running timers for the next operator process. */
  handoverNote(now: number): string | undefined {
    const observations = [...this.#entries].flatMap(([key, { earlier }]) =>
      earlier === undefined ? [] : [[key, earlier] as const],
    );
    return serializeTimers(new Map(observations), now);
  }

  /** Resumes the timers in the handover note of the previous operator process. */
  inherit(note: string | undefined, now: number): void {
    this.operations.clear();
    for (const [key, earlier] of parseTimerNote(note, now)) this.#entry(key).earlier = earlier;
  }

  /**
   * Returns the input of the next health probe. Undefined: the cluster is not idle, so a full reconcile is due. A probe counts as an observation that sees
   * no timer.
   */
  beginHealthProbe(key: string, now: number): HealthProbe | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || this.#validReads(entry, now) === undefined) return undefined;
    const { observed, earlier, asked = [], restsUntil = 0, pulses = 0 } = entry;
    if (observed === undefined || earlier === undefined || now < earlier.now || now >= restsUntil) return undefined;
    Object.assign(entry, { pulses: pulses + 1, earlier: { ...earlier, now } });
    return { observed, asked, turn: pulses };
  }

  /** Marks the cluster as idle until this time, and compresses its cached reads. Undefined: it is not idle. */
  setIdleUntil(key: string, until: number | undefined): void {
    const entry = this.#entry(key);
    entry.restsUntil = until;
    if (until !== undefined && entry.reads !== undefined) entry.reads = compressReads(entry.reads);
  }

  /** The cached reads, unless a watch is down or they are stale. */
  #validReads(entry: ClusterEntry, now: number): KubeReads | undefined {
    return this.#watchesAlive() && !hasStaleReads(entry, now) ? entry.reads : undefined;
  }

  /** Returns what the new observation can reuse, and resets the change flag, the idle time and the abort signal. */
  beginObservation(key: string, now: number): ObservationContext {
    const entry = this.#entry(key);
    const { earlier, refusal, observed: last } = entry;
    const reads = this.#validReads(entry, now);
    if (reads === undefined) entry.readAt = now;
    entry.changed = false;
    entry.restsUntil = undefined;
    entry.outdated = new AbortController();
    // If the clock was set back by an hour, every timer would need an hour more.
    const isFresh =
      earlier !== undefined && now - earlier.now < maxObservationGapMs && earlier.now - now < maxClockSetbackMs;
    return {
      ...(reads === undefined ? {} : { reads }),
      ...(isFresh ? { earlier: { ...earlier, ...recentAttempts(entry, now) } } : {}),
      ...(last === undefined ? {} : { last }),
      scheduled: this.schedules.refersTo(key),
      hasEtcdUsers: this.users.refersTo(key),
      outdated: entry.outdated.signal,
      ...(refusal === undefined ? {} : { refused: { plan: refusal.plan, message: refusal.message } }),
    };
  }

  /** A reconcile of this cluster has begun, and has not found it deleted. */
  knows(key: string): boolean {
    return this.#entries.has(key);
  }

  /** The number of clusters that it knows. */
  size(): number {
    return this.#entries.size;
  }

  /** The last observation of the cluster. */
  observed(key: string): Observed | undefined {
    return this.#entries.get(key)?.observed;
  }

  /** The clusters (`namespace/name`) with a Pod on this node. */
  clustersOn(node: string): readonly string[] {
    const isOn = ({ observed }: ClusterEntry): boolean =>
      observed?.members.some(({ pod }) => pod?.node === node) === true;
    return [...this.#entries].flatMap(([key, entry]) => (isOn(entry) ? [key] : []));
  }

  /** Reserves memory for this observation. Returns an error if its namespace is over budget, and then drops the last observation too. */
  reserveObservation(key: string, observed: Observed): KubeError | undefined {
    const refusal = this.#budget.reserveObservation(key, observed);
    if (refusal !== undefined) Object.assign(this.#entry(key), { observed: undefined, reads: undefined });
    return refusal;
  }

  /** Stores the observation. Returns the addresses of members that the previous observation queried, and this one did not. */
  recordObservation(key: string, { observed, asked }: Observation): readonly string[] {
    const entry = this.#entry(key);
    const before = entry.asked ?? [];
    entry.asked = asked;
    entry.observed = observed;
    entry.reads = undefined;
    entry.earlier = toEarlierObservation(observed);
    return hostsOf(before).filter((address) => !hostsOf(asked).includes(address));
  }

  /** Invalidates the cached reads after a watch event. False if the change is only the operator's own write of the status. */
  noteChange(key: string, version: string | undefined): boolean {
    const entry = this.#entries.get(key);
    if (entry?.writtenVersion !== undefined && entry.writtenVersion === version) return false;
    if (entry !== undefined) Object.assign(entry, { reads: undefined, changed: true });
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

  /** Invalidates all cached reads: a watch had a gap, so any object has possibly changed. */
  noteGap(): void {
    this.operations.clear();
    for (const entry of this.#entries.values()) Object.assign(entry, { reads: undefined, changed: true });
  }

  /** Why the operator could not execute this plan, one that waits behind it, or the refused one just before it. */
  lastFailure(key: string, { kind, reason, held }: Plan): ReportedFailure | undefined {
    const { refusal, previousRefusal, failingSince } = this.#entries.get(key) ?? {};
    if (kind !== 'act' || refusal === undefined) return undefined;
    const own = [refusal, previousRefusal].filter((each) => each?.plan === reason);
    // A transient failure does not show that a refusal has ended.
    if (own.length > 0) return own.find((each) => each?.degrades === true) ?? own[0];
    const isCurrent =
      (failingSince !== undefined && carriesRefusalOver(refusal)) || held.some((h) => h.reason === refusal.plan);
    return refusal.degrades && isCurrent ? refusal : undefined;
  }

  /** Records a failed reconcile, and returns for how long reconciles have failed. After `patienceMs`, the status shows the failure. */
  recordFailure(key: string, now: number, patienceMs: number, refusal: RecordedFailure): number {
    const entry = this.#entry(key);
    entry.reads = undefined;
    entry.failingSince ??= now;
    const failingMs = now - entry.failingSince;
    entry.previousRefusal = entry.refusal;
    if (failingMs >= patienceMs) entry.refusal = refusal;
    if (refusal.plan === 'PullingImages' && refusal.isRefused === true)
      entry.imagePodsRefused = {
        generation: entry.observed?.cluster.metadata?.generation,
        message: refusal.message,
        at: now,
      };
    return failingMs;
  }

  recordRefusedPassword(key: string, now: number, error: PasswordRefusedError): void {
    const entry = this.#entry(key);
    entry.reads = undefined;
    entry.passwordsRefused = withRefusedPassword(entry.passwordsRefused ?? [], error, now);
  }

  recordBackgroundOutcome(key: string, now: number, outcome: BackgroundOutcome): void {
    const entry = this.#entry(key);
    const refusedAside = updateRefusedSteps(entry.refusedAside ?? [], outcome, now);
    Object.assign(entry, { reads: undefined, changed: true, refusedAside });
  }

  /** Restarts the timers after a failed observation. `growing` timers continue: a volume that is still too small has been so all the time. */
  resetTimers(key: string): void {
    const entry = this.#entries.get(key);
    if (entry?.earlier === undefined) return;
    const lasting = Object.entries(entry.earlier.since).filter(([timer]) => isTimerOfKind(timer, 'growing'));
    entry.earlier = { ...entry.earlier, since: Object.fromEntries(lasting) };
  }

  /** Counts a planned leadership transfer. Called before the steps, so a transfer also counts when it fails: some never succeed. */
  recordLeadershipMove(key: string, o: Observed, planned: readonly Step[]): void {
    if (!planned.some(({ kind }) => kind === 'MoveLeader')) return;
    const entry = this.#entry(key);
    const from = leaderOf(o)?.listed?.id ?? '';
    const before = recentAttempts(entry, o.now).moved;
    entry.moved = { from, times: before?.from === from ? before.times + 1 : 1, at: o.now };
  }

  /** Returns how many reconciles have executed the same steps: in a row, and in the last minute. */
  recordExecutedSteps(
    key: string,
    now: number,
    planned: readonly Step[],
  ): { readonly inARow: number; readonly lately: number } {
    const entry = this.#entry(key);
    const steps = planned.map((step) => `${step.kind} ${stepTargetOf(step)}`).join();
    const inARow = entry.carriedOut?.steps === steps ? entry.carriedOut.times + 1 : 1;
    entry.carriedOut = { steps, times: inARow };
    entry.acts = [...(entry.acts ?? []), { steps, at: now }]
      .filter(({ at }) => now - at < repeatWindowMs)
      .slice(-maxRecordedActs);
    return { inARow, lately: entry.acts.filter((each) => each.steps === steps).length };
  }

  /** Caches the written cluster, and remembers its resourceVersion to recognize the watch event of this write. */
  recordStatusWrite(key: string, reads: KubeReads, written: EtcdCluster): void {
    const entry = this.#entry(key);
    if (!entry.changed) entry.reads = this.#budget.reserveReads(key, { ...reads, cluster: written });
    if (entry.earlier !== undefined) entry.earlier = withSizesWritten(entry.earlier);
    entry.writtenVersion = written.metadata?.resourceVersion;
  }

  /** Clears the failure state after a successful reconcile. Keeps the cached reads only if there was no act and no change. */
  recordSuccess(key: string, observation: Observation, plan: Plan): void {
    const entry = this.#entry(key);
    if (plan.kind !== 'act') entry.carriedOut = undefined;
    entry.reads =
      plan.kind === 'act' || entry.changed
        ? undefined
        : (entry.reads ?? this.#budget.reserveReads(key, observation.reads));
    entry.failingSince = undefined;
    entry.previousRefusal = undefined;
    if (plan.kind !== 'act' || plan.reason === entry.refusal?.plan) entry.refusal = undefined;
  }

  #entry(key: string): ClusterEntry {
    const entry = this.#entries.get(key) ?? { changed: false };
    this.#entries.set(key, entry);
    return entry;
  }
}

/**
 * Whether a recorded failure is a refusal by Kubernetes that the next reconcile must remember: another rule can finish the half-done steps, and be
 * refused too. Not for image checks, which are skipped instead.
 */
const carriesRefusalOver = ({ isRefused, plan }: RecordedFailure): boolean =>
  isRefused === true && plan !== 'PullingImages';

/** The addresses of the queried members. */
const hostsOf = (asked: readonly MemberTarget[]): readonly string[] => asked.map(({ host }) => host);

/** How long leadership transfers are remembered. Afterwards a transfer is tried again. */
const leadershipMovesTtlMs = 600_000;

/** How long a refusal of image check Pods is remembered. Afterwards the operator tries to create them again. */
const imagePodRefusalTtlMs = 300_000;

/** The leadership transfers and refusals that have not expired, for the next observation. */
function recentAttempts(
  { moved, imagePodsRefused: refused, passwordsRefused, refusedAside = [] }: ClusterEntry,
  now: number,
): Pick<EarlierObservation, 'moved' | 'imagePodsRefused' | 'passwordsRefused' | 'refusedAside'> {
  const isMoved = moved !== undefined && now - moved.at < leadershipMovesTtlMs;
  const isRefused = refused !== undefined && now - refused.at < imagePodRefusalTtlMs;
  return {
    ...(isMoved ? { moved: { from: moved.from, times: moved.times } } : {}),
    ...(passwordsRefused === undefined ? {} : { passwordsRefused }),
    ...(refusedAside.length === 0 ? {} : { refusedAside: recentRefusals(refusedAside, now) }),
    ...(isRefused ? { imagePodsRefused: { generation: refused.generation, message: refused.message } } : {}),
  };
}

/** The time window in which repeats of the same reconcile steps are counted. */
const repeatWindowMs = 60_000;

/**
 * Whether the cached reads have unwatched objects that are due again. The operator does not watch volumes, StorageClasses and admission policies. While a
 * decision depends on them, it reads them each minute.
 */
const hasStaleReads = ({ reads, readAt = 0 }: ClusterEntry, now: number): boolean =>
  reads !== undefined &&
  now - readAt >= unwatchedReadsTtlMs &&
  (reads.protection !== undefined || Object.keys({ ...reads.volumes, ...reads.classes }).length > 0);

/** How long reads are cached if they include objects without a watch: volumes, StorageClasses and admission policies. */
const unwatchedReadsTtlMs = 60_000;

/** How many of a cluster's last executed reconcile plans are remembered, to count repeats. More than any cluster needs in a minute. */
const maxRecordedActs = 300;

/** The longest gap between two observations of a cluster over which its timers keep running. After a longer one, every timer restarts. */
const maxObservationGapMs = 60_000;

/** Timers restart if the clock goes back by this much. Time synchronization sets clocks back by less. */
const maxClockSetbackMs = 1_000;

/** Extracts what the next observation needs from this one: learner lag, raft snapshot counts and timers. */
function toEarlierObservation(o: Observed): EarlierObservation {
  const learners: Record<string, number> = {};
  for (const m of o.members) {
    const lag = m.listed?.isLearner === true ? learnerLagOf(o, m) : undefined;
    if (m.listed !== undefined && lag !== undefined) learners[m.listed.id] = lag;
  }
  const raftSnapshots = raftSnapshotBaselines(o);
  return { now: o.now, learners, raftSnapshots, numbersAt: o.earlier?.numbersAt ?? 0, since: timerStarts(o) };
}

/** Sets `numbersAt`, the time of the last update of database sizes in the status, after a status write in which they were due. */
const withSizesWritten = (observation: EarlierObservation): EarlierObservation =>
  observation.now - observation.numbersAt >= sizeUpdateIntervalMs
    ? { ...observation, numbersAt: observation.now }
    : observation;

/** When each timer of this observation began. A timer that this observation does not see ends. */
function timerStarts(o: Observed): Timers {
  return Object.fromEntries(runningTimers(o).map((timer) => [timer, o.earlier?.since[timer] ?? o.now]));
}
