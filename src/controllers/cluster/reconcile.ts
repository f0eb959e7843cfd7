// One reconcile of one cluster: observe → plan → report → act. The operator writes the status before it acts, under the
// resourceVersion that it has read. If two operators decide the same, one of them gets a Conflict and does not act.
import { etcdClusters } from '../../crd/kinds.ts';
import type { EtcdCluster, EtcdClusterStatus } from '../../crd/schema/etcdcluster.ts';
import { dispositionOf, EtcdError, KubeError, OutdatedCRDError, ValueRefusedError } from '../../errors.ts';
import type { EventContent } from '../../kube/events.ts';
import { reportingWrites } from '../../kube/reporting-writes.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { splitKey } from '../../values/object-key.ts';
import { observeAgainMs } from '../runtime/generic-controller.ts';
import { outdatedCRDEvent, writeStatus } from '../runtime/status.ts';
import { clusterName } from './assess/identity.ts';
import type { Attempt } from './attempts.ts';
import { attemptOf, executePlan, executeQuietAct, type Actors } from './execute.ts';
import { decide } from './decide.ts';
import type { ClusterMemory } from './memory.ts';
import { probeIsUnchanged } from './observe/health-probe.ts';
import type { DeniedObservation } from './observe/kube.ts';
import { observeCluster, type Observation } from './observe/observe.ts';
import { revalidateReads } from './observe/revalidate.ts';
import type { ObservationContext, Sources } from './observe/sources.ts';
import type { Observed } from './observed/observed.ts';
import { refusedQuietSteps } from './observed/refusals.ts';
import type { Plan } from './plan.ts';
import { statusChangeEvents } from './report/plan.ts';
import { clusterStatusOf } from './report/status.ts';
import { reportMissingPermission, reportTooManyObjects } from './report/unobserved.ts';
import { stepsOf } from './rules/shared/rule.ts';
import { healthProbeIntervalMs, idleUntil } from './scheduling/idle.ts';
import { requeueDelayMs, settledRequeueMs } from './scheduling/requeue.ts';
import { isIrreversibleStep, recordsEvent, type Step } from './steps/step.ts';

/** The dependencies of a reconcile: what it reads from, acts through, remembers in and reports to. */
export interface Ports {
  readonly sources: Sources;
  readonly actors: Actors;
  readonly memory: ClusterMemory;
  /** Requeues the cluster after this many milliseconds. */
  readonly later: (key: string, ms: number) => void;
  /** For the log and the Events: called when the plan has changed, and for each new warning. */
  readonly onDecision: (cluster: EtcdCluster, status: EtcdClusterStatus, plan: Plan, event: EventContent) => void;
  /** For the metrics: called at every observation, without a status when the EtcdCluster is deleted. */
  readonly onObservation: (key: string, status: EtcdClusterStatus | undefined) => void;
  /**
   * `denied`: why the operator cannot read the EtcdCluster or write its status, which is then old. Undefined: it can.
   */
  readonly onAccess: (key: string, denied: string | undefined) => void;
}

/**
 * Probes an idle cluster, and runs a full reconcile if it is not idle or has changed. `key` is `namespace/name`. A
 * throw makes the queue back off.
 */
export async function reconcileCluster(shared: Ports, key: string): Promise<void> {
  const ports = { ...shared, sources: { ...shared.sources, ...shared.memory.synchronize(key, shared.sources) } };
  const probe = ports.memory.beginHealthProbe(key, ports.sources.now());
  if (probe === undefined || !(await probeIsUnchanged(ports.sources, probe))) return fullReconcile(ports, key);
  ports.memory.recordConfirmed(key, ports.sources.now());
  return ports.later(key, healthProbeIntervalMs(ports.memory.size()));
}

/** Observes a cluster, plans, writes the status, executes the plan and requeues. */
async function fullReconcile(ports: Ports, key: string): Promise<void> {
  const observation = enforceMemoryBudget(ports, key, await observeForReconcile(ports, key));
  if (observation === undefined) return forgetCluster(ports, key);
  // A member began to terminate during the observation. The watch that reported it has enqueued the next reconcile.
  if (observation === 'outdated') return;
  if ('denied' in observation) return reportDenied(ports, key, observation);
  closeConnections(ports, ports.memory.recordObservation(key, observation));
  const { decided, bug } = decide(observation.observed);
  try {
    const reported = await reportCluster(ports, key, observation, decided);
    if (bug !== undefined) throw bug;
    if (decided.kind === 'act') {
      ports.memory.recordAct(key, reported.observed, decided.steps);
      await executePlan(invalidatingActors(ports, key), ports.memory.attemptsOf(key), reported.observed, decided).catch(
        async (error: unknown) => {
          await actQuietly(ports, key, reported, decided);
          throw error;
        },
      );
    }
    const quietMs = decided.kind === 'act' ? settledRequeueMs : await actQuietly(ports, key, reported, decided);
    ports.memory.recordSuccess(key, observation, decided);
    if (reported === observation) ports.memory.setIdleUntil(key, idleUntil(observation));
    ports.later(key, Math.min(quietMs, requeueDelayMs(observation, decided, ports.sources.now())));
  } catch (error) {
    ports.memory.recordChange(key, undefined);
    handleFailure(ports, key, attemptOf(observation.observed, decided, ports.sources.now()), error);
  }
}

/** The actors, whose writes invalidate the cached reads of their kind: the watch reports them only later. */
const invalidatingActors = ({ actors, memory }: Ports, key: string): Actors => ({
  ...actors,
  kube: reportingWrites(actors.kube, (kind) => memory.recordChange(key, undefined, kind)),
});

/**
 * Executes the quiet act, if any. Its failure does not end the reconcile. Resolves to the time until the next one.
 * That is never zero, because something else can undo the act each time.
 */
async function actQuietly(ports: Ports, key: string, { observed }: Observation, { quietAct }: Plan): Promise<number> {
  if (quietAct === undefined) return settledRequeueMs;
  const isDone = await executeQuietAct(ports.actors, ports.memory.attemptsOf(key), observed, quietAct);
  ports.memory.recordChange(key, undefined);
  if (!isDone) return quietRetryMs(observed);
  const { reason, message, steps } = quietAct;
  if (recordsEvent(steps[0]))
    ports.onDecision(
      observed.cluster,
      observed.cluster.status ?? { observedGeneration: -1 },
      { ...quietAct, held: [] },
      { type: 'Normal', reason, message },
    );
  return observeAgainMs;
}

/** The requeue delay after a step of the quiet act has failed. It doubles while Kubernetes or etcd refuses a step. */
function quietRetryMs({ now, refusals }: Observed): number {
  const since = refusedQuietSteps(refusals).at(-1)?.since ?? now;
  return Math.min(Math.max(now - since, 1_000), settledRequeueMs);
}

/** An observation, a denial, `outdated`, or undefined for a deleted cluster. */
type ObserveResult = Awaited<ReturnType<typeof observeCluster>>;

const isObservation = (result: ObserveResult): result is Observation =>
  typeof result === 'object' && 'observed' in result;

/** Observes the cluster, from scratch if it was recreated. A failed or denied observation restarts the timers. */
async function observeForReconcile(ports: Ports, key: string): Promise<ObserveResult> {
  try {
    const observation = await observeFreshIfActing(ports, key);
    if (isRecreated(ports.memory.observed(key), observation)) {
      forgetCluster(ports, key);
      ports.memory.synchronize(key, ports.sources);
      return await observeFreshIfActing(ports, key);
    }
    if (typeof observation === 'object' && 'denied' in observation) ports.memory.resetTimers(key);
    return observation;
  } catch (error) {
    ports.memory.resetTimers(key);
    recordIfInaccessible(ports, key, error);
    throw error;
  }
}

/**
 * Whether the EtcdCluster was deleted and created again between two reconciles. Timers and refusals of the deleted one
 * have gone into this observation.
 */
function isRecreated(remembered: Observed | undefined, observation: ObserveResult): boolean {
  const { last } = asLastObservation(observation);
  return remembered !== undefined && last !== undefined && clusterName(remembered).uid !== clusterName(last).uid;
}

/**
 * Observes from cached reads, which are good enough for doing nothing. Before an act it reads everything again, and
 * before a step that cannot be undone it uses consistent lists.
 */
async function observeFreshIfActing(ports: Ports, key: string): Promise<ObserveResult> {
  const at = splitKey(key);
  const { reads, reused, ...context } = ports.memory.beginObservation(key, ports.sources.now());
  const observeWith = (more: Partial<ObservationContext>) => observeCluster(ports.sources, at, { ...context, ...more });
  const isFresh = async (seen: ObserveResult): Promise<boolean> =>
    reused === undefined
      ? reads === undefined
      : isObservation(seen) && revalidateReads(ports.sources, at, { ...reused, reads: seen.reads });
  // The spread decompresses the Pods of an idle cluster, once for the whole reconcile.
  let observation = await observeWith({ ...(reads && { reads: { ...reads } }), ...(reused && { reused }) });
  const steps = plannedSteps(observation);
  if (steps.length > 0 && !steps.some(isIrreversibleStep) && !(await isFresh(observation)))
    observation = await observeWith(asLastObservation(observation));
  return plannedSteps(observation).some(isIrreversibleStep)
    ? observeWith({ ...asLastObservation(observation), consistent: true })
    : observation;
}

/** The steps that this observation leads to: those of the plan and of the quiet act. */
function plannedSteps(observation: ObserveResult): readonly Step[] {
  if (!isObservation(observation)) return [];
  const { decided } = decide(observation.observed);
  return [...stepsOf(decided), ...(decided.quietAct?.steps ?? [])];
}

/** Passes the result of one observation to the next one, as `last`. Empty if it has no observation. */
const asLastObservation = (observation: ObserveResult): Partial<ObservationContext> =>
  isObservation(observation) ? { last: observation.observed } : {};

/** Turns an observation that exceeds the memory budget of its namespace into a denial. */
function enforceMemoryBudget({ memory }: Ports, key: string, seen: ObserveResult): ObserveResult {
  if (!isObservation(seen)) return seen;
  const denied = memory.reserveObservation(key, seen.observed);
  return denied === undefined ? seen : { cluster: seen.observed.cluster, denied };
}

/**
 * Writes to the status which permission is missing, or which limit is reached. Then throws, so that the queue backs
 * off.
 */
async function reportDenied(ports: Ports, key: string, { cluster, denied }: DeniedObservation): Promise<void> {
  const report = denied.code === 'TooLarge' ? reportTooManyObjects : reportMissingPermission;
  await publishStatus(ports, key, { cluster, ...report(cluster, ports.sources.now(), denied.message) });
  throw denied;
}

/** Drops the state, connections and metrics of a cluster that is deleted, or that this replica does not work on. */
export function forgetCluster(ports: Ports, key: string): void {
  closeConnections(ports, ports.memory.forget(key));
  ports.onObservation(key, undefined);
  ports.onAccess(key, undefined);
}

/**
 * Closes the connections to terminating or deleted Pods. gRPC would reconnect for ever, and another Pod can get the
 * same address. An open connection also delays the end of etcd by 50 ms. If all members end together, that is enough
 * for two of them to hand leadership to each other, and to wait 7 s.
 */
function closeConnections({ sources }: Ports, addresses: readonly string[]): void {
  for (const address of addresses) sources.etcd.forget(address);
}

/**
 * Computes and writes the status. Resolves to the observation with the new resourceVersion, which the next write to the
 * EtcdCluster needs.
 */
async function reportCluster(ports: Ports, key: string, observation: Observation, decided: Plan): Promise<Observation> {
  const { cluster } = observation.observed;
  const status = clusterStatusOf(observation.observed, decided, ports.memory.attemptsOf(key).failureOf(decided));
  const written = await publishStatus(ports, key, { cluster, status, decided });
  ports.memory.recordConfirmed(key, observation.observed.now);
  if (written === undefined) return observation;
  ports.memory.recordStatusWrite(key, observation.reads, written);
  return { ...observation, observed: { ...observation.observed, cluster: { ...cluster, metadata: written.metadata } } };
}

interface StatusReport {
  readonly cluster: EtcdCluster;
  readonly status: EtcdClusterStatus;
  readonly decided: Plan;
}

/**
 * Writes the status where it differs, and before every act: the write proves that no other operator has decided
 * meanwhile. Else it throws a Conflict, which ends the reconcile. Resolves to the written cluster.
 */
async function publishStatus(ports: Ports, key: string, report: StatusReport): Promise<EtcdCluster | undefined> {
  const { cluster, status, decided } = report;
  ports.onObservation(key, status);
  if (decided.kind !== 'act' && decided.quietAct === undefined && deepEqual(status, cluster.status)) {
    ports.onAccess(key, undefined);
    return undefined;
  }
  const written = await writeStatusRecordingAccess(ports, key, report);
  for (const event of statusChangeEvents(cluster.status, status, decided))
    ports.onDecision(cluster, status, decided, event);
  return written;
}

/** Writes the status, and records whether Kubernetes has accepted it. */
async function writeStatusRecordingAccess(
  ports: Ports,
  key: string,
  { cluster, status, decided }: StatusReport,
): Promise<EtcdCluster> {
  try {
    const written = await writeStatus(ports.actors, etcdClusters, cluster, status);
    ports.onAccess(key, undefined);
    return written;
  } catch (error) {
    if (error instanceof OutdatedCRDError) ports.onDecision(cluster, status, decided, outdatedCRDEvent(error));
    recordIfInaccessible(ports, key, error);
    throw error;
  }
}

/**
 * Marks the cluster as inaccessible if the installation lacks a permission or a field of the CRD. After other errors,
 * the status is only late.
 */
function recordIfInaccessible(ports: Ports, key: string, error: unknown): void {
  if (error instanceof OutdatedCRDError || (error instanceof KubeError && error.code === 'Forbidden'))
    ports.onAccess(key, error.message);
}

/**
 * Records a failure, which the next reconcile reports with the plan that caused it, and requeues or rethrows. A stale
 * view shows in the status only if observing again did not help. Refusals of etcd mostly end within seconds, so the
 * operator retries soon instead of backing off.
 */
function handleFailure(ports: Ports, key: string, attempt: Attempt, error: unknown): void {
  if (error instanceof ValueRefusedError) {
    // The next plan leaves this value out, and writes the others.
    ports.memory.attemptsOf(key).recordRefusedValue(attempt, error);
    return ports.later(key, observeAgainMs);
  }
  const failingMs = ports.memory.attemptsOf(key).recordFailure(attempt, error);
  const next = dispositionOf(error);
  if (next === 'observeAgain' || (next === 'retry' && error instanceof EtcdError))
    return ports.later(key, Math.min(settledRequeueMs, Math.max(observeAgainMs, failingMs / 20)));
  throw error;
}
