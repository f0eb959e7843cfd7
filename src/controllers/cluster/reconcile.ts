// One reconcile of one cluster: observe → plan → report → act. The operator writes the status before it acts, under the resourceVersion that it
// has read. If two operators decide the same, one of them gets a Conflict and does not act.
import type { EtcdCluster, EtcdClusterStatus } from '../../crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { natureOf } from '../../crd/reasons.ts';
import { disposition, EtcdError, isRefusal, KubeError, PasswordRefused } from '../../errors.ts';
import type { Told } from '../../kube/events.ts';
import { same } from '../../values/same.ts';
import { milliseconds } from '../../values/time.ts';
import { observeAgainMs } from '../runtime/passes.ts';
import { writeStatus } from '../runtime/status.ts';
import { actAside } from './aside.ts';
import { clusterName } from './assess/identity.ts';
import { decide } from './decide.ts';
import type { Act } from './gates/rule.ts';
import type { Memory } from './memory.ts';
import type { Denied } from './observe/kube.ts';
import { observeCluster, type Observation, type Remembered, type Sources } from './observe/observe.ts';
import { isAsObserved } from './observe/pulse.ts';
import type { Observed } from './observed/observed.ts';
import type { Plan } from './plan.ts';
import { eventsOf } from './report/plan.ts';
import { statusOf } from './report/status.ts';
import { forbidden, tooManyObjects } from './report/unobserved.ts';
import { pulseEveryMs, restsUntil } from './scheduling/rest.ts';
import type { Clients } from './steps/definition.ts';
import { execute, isFinal, type Step, type StepKind } from './steps/step.ts';

/** The clients and hooks with which steps are executed. */
export interface Actors extends Clients {
  /** Throws if another replica or operator can soon work in the namespace. */
  readonly mayWrite: (namespace: string) => void;
  readonly onStep: (kind: StepKind, result: 'ok' | 'failed') => void;
}

/** The dependencies of a reconcile: what it reads from, acts through, remembers in and reports to. */
export interface Ports {
  readonly sources: Sources;
  readonly actors: Actors;
  readonly memory: Memory;
  /** Requeues the cluster after this many milliseconds. */
  readonly later: (key: string, ms: number) => void;
  /** For the log and the Events: called when the plan has changed, and for each new warning. */
  readonly onDecision: (cluster: EtcdCluster, status: EtcdClusterStatus, plan: Plan, event: Told) => void;
  /** For the metrics: called at every observation, without a status when the EtcdCluster is deleted. */
  readonly onObservation: (key: string, status: EtcdClusterStatus | undefined) => void;
  /** `denied`: why the operator is not allowed to read the EtcdCluster or to write its status, which is then old. Undefined: it is allowed. */
  readonly onAccess: (key: string, denied: string | undefined) => void;
}

/** Probes an idle cluster, and runs a full reconcile if it is not idle or has changed. `key` is `namespace/name`. A throw makes the queue back off. */
export async function reconcileCluster(ports: Ports, key: string): Promise<void> {
  const pulse = ports.memory.pulse(key, ports.sources.now());
  if (pulse !== undefined && (await isAsObserved(ports.sources.etcd, pulse)))
    return ports.later(key, pulseEveryMs(ports.memory.size()));
  return passOver(ports, key);
}

async function passOver(ports: Ports, key: string): Promise<void> {
  const observation = withinBudget(ports, key, await observeToDecide(ports, key));
  if (observation === undefined) return forget(ports, key);
  // The watch that reported the terminating member has also enqueued the next reconcile.
  if (observation === 'outdated') return;
  if ('denied' in observation) return reportDenied(ports, key, observation);
  closeConnections(ports, ports.memory.noteObservation(key, observation));
  const { decided, aside, bug } = decide(observation.observed);
  try {
    const reported = await reportCluster(ports, key, observation, decided, aside !== undefined);
    if (bug !== undefined) throw bug;
    if (decided.kind === 'act')
      await carryOut(ports, key, reported, decided).catch(async (error: unknown) => {
        await carryOutAside(ports, key, reported, aside);
        throw error;
      });
    const asideMs = decided.kind === 'act' ? settledMs : await carryOutAside(ports, key, reported, aside);
    ports.memory.succeeded(key, observation, decided);
    if (reported === observation) ports.memory.rests(key, restsUntil(observation));
    ports.later(key, Math.min(asideMs, nextPassMs(observation, decided)));
  } catch (error) {
    if (error instanceof PasswordRefused) goOnWithout(ports, key, error);
    else failed(ports, key, decided, error);
  }
}

/**
 * Executes the steps of the plan, and throws if they repeat too often. If the same steps repeat, something else undoes them. The error makes the queue
 * back off: otherwise the two would write without a pause.
 */
async function carryOut(
  ports: Ports,
  key: string,
  { observed }: Observation,
  { steps, message }: Plan & Act,
): Promise<void> {
  ports.memory.trying(key, observed, steps);
  await actOnCluster(ports.actors, observed, steps);
  const { inARow, lately } = ports.memory.carriedOut(key, observed.now, steps);
  if (inARow <= mostInARow && lately <= mostLately) return;
  throw new KubeError('Undone', `${message} Something else undoes this change each time`);
}

/** Executes the background act, if any. Resolves to the time until the next reconcile. Never zero: something else can undo the act each time. */
async function carryOutAside(
  ports: Ports,
  key: string,
  { observed }: Observation,
  aside: Act | undefined,
): Promise<number> {
  if (aside === undefined) return settledMs;
  const outcome = await actAside(aside, (step) => actOnCluster(ports.actors, observed, [step]));
  ports.memory.actedAside(key, observed.now, outcome);
  const { reason, message, steps } = aside;
  if (outcome.isWhole && steps[0].kind === 'ChangeAccount')
    ports.onDecision(
      observed.cluster,
      observed.cluster.status ?? { observedGeneration: -1 },
      { ...aside, held: [] },
      { type: 'Normal', reason, message },
    );
  return outcome.isWhole ? observeAgainMs : asideAgainMs;
}

const asideAgainMs = 1_000;

/** Executes the steps in order. A step that fails ends the reconcile, and the next observation decides again. */
export async function actOnCluster(actors: Actors, o: Observed, steps: readonly Step[]): Promise<void> {
  for (const step of steps) {
    actors.mayWrite(clusterName(o).namespace);
    try {
      await execute(actors, o, step);
    } catch (error) {
      actors.onStep(step.kind, 'failed');
      throw error;
    }
    actors.onStep(step.kind, 'ok');
  }
}

/** How many reconciles in a row can execute the same steps before that is an error. */
const mostInARow = 5;

/** How often the same steps can run in a minute. More than once in two seconds, because the operator notifies a silent kubelet that often. */
const mostLately = 40;

type Seen = Awaited<ReturnType<typeof observeCluster>>;

/** Observes the cluster, from scratch if it was recreated. A failed or denied observation restarts the timers. */
async function observeToDecide(ports: Ports, key: string): Promise<Seen> {
  try {
    const observation = await observeAgainToAct(ports, key);
    if (isCreatedAgain(ports.memory.observed(key), observation)) {
      forget(ports, key);
      return await observeAgainToAct(ports, key);
    }
    if (typeof observation === 'object' && 'denied' in observation) ports.memory.observationFailed(key);
    return observation;
  } catch (error) {
    ports.memory.observationFailed(key);
    noteIfForbidden(ports, key, error);
    throw error;
  }
}

/** The cluster was deleted and created again between two reconciles. Timers and refusals of the deleted one have gone into this observation. */
function isCreatedAgain(remembered: Observed | undefined, observation: Seen): boolean {
  const { last } = lastOf(observation);
  return remembered !== undefined && last !== undefined && clusterName(remembered).uid !== clusterName(last).uid;
}

/**
 * Observes from cached reads, which are good enough for doing nothing. Before an act it reads everything again, and before a step that cannot be undone it
 * uses consistent lists.
 */
async function observeAgainToAct(ports: Ports, key: string): Promise<Seen> {
  const [namespace = '', name = ''] = key.split('/');
  const { reads, ...remembered } = ports.memory.recall(key, ports.sources.now());
  const observeWith = (more: Partial<Remembered>) =>
    observeCluster(ports.sources, { namespace, name }, { ...remembered, ...more });
  // The spread decompresses the Pods of an idle cluster, once for the whole reconcile.
  let observation = await observeWith(reads === undefined ? {} : { reads: { ...reads } });
  if (reads !== undefined && stepsAfter(observation).length > 0) observation = await observeWith(lastOf(observation));
  return stepsAfter(observation).some(isFinal)
    ? observeWith({ ...lastOf(observation), consistent: true })
    : observation;
}

/** The steps that this observation leads to: those of the plan and of the background act. */
function stepsAfter(observation: Seen): readonly Step[] {
  if (typeof observation !== 'object' || 'denied' in observation) return [];
  const { decided, aside } = decide(observation.observed);
  return [...(decided.kind === 'act' ? decided.steps : []), ...(aside?.steps ?? [])];
}

const lastOf = (observation: Seen): Partial<Remembered> =>
  typeof observation === 'object' && 'observed' in observation ? { last: observation.observed } : {};

/** Turns an observation that exceeds the memory budget of its namespace into a denial. */
function withinBudget({ memory }: Ports, key: string, seen: Seen): Seen {
  if (typeof seen !== 'object' || 'denied' in seen) return seen;
  const denied = memory.refusalToKeep(key, seen.observed);
  return denied === undefined ? seen : { cluster: seen.observed.cluster, denied };
}

/** Writes to the status which permission is missing, or which limit is reached. Then throws, so that the queue backs off. */
async function reportDenied(ports: Ports, key: string, { cluster, denied }: Denied): Promise<void> {
  const report = denied.code === 'TooLarge' ? tooManyObjects : forbidden;
  await write(ports, key, { cluster, ...report(cluster, ports.sources.now(), denied.message) });
  throw denied;
}

/** Drops the state, connections and metrics of a cluster that is deleted, or that this replica does not work on. */
export function forget(ports: Ports, key: string): void {
  closeConnections(ports, ports.memory.forget(key));
  ports.onObservation(key, undefined);
  ports.onAccess(key, undefined);
}

/**
 * Closes the connections to terminating or deleted Pods. gRPC would reconnect for ever, and another Pod can get the same address. An open connection also
 * delays the end of etcd by 50 ms. If all members end together, that is enough for two of them to hand leadership to each other, and to wait 7 s.
 */
function closeConnections({ sources }: Ports, addresses: readonly string[]): void {
  for (const address of addresses) sources.etcd.forget(address);
}

/** Computes and writes the status. Resolves to the observation with the new resourceVersion, which the next write to the EtcdCluster needs. */
async function reportCluster(
  ports: Ports,
  key: string,
  observation: Observation,
  decided: Plan,
  actsAside: boolean,
): Promise<Observation> {
  const { cluster } = observation.observed;
  const status = statusOf(observation.observed, decided, ports.memory.refusal(key, decided));
  const written = await write(ports, key, { cluster, status, decided, actsAside });
  if (written === undefined) return observation;
  ports.memory.reported(key, observation.reads, written);
  return { ...observation, observed: { ...observation.observed, cluster: { ...cluster, metadata: written.metadata } } };
}

interface Report {
  readonly cluster: EtcdCluster;
  readonly status: EtcdClusterStatus;
  readonly decided: Plan;
  readonly actsAside?: boolean;
}

/**
 * Writes the status where it differs, and before every act: the write proves that no other operator has decided meanwhile. Else it throws a
 * Conflict, which ends the reconcile. Resolves to the written cluster.
 */
async function write(ports: Ports, key: string, report: Report): Promise<EtcdCluster | undefined> {
  const { cluster, status, decided } = report;
  ports.onObservation(key, status);
  if (decided.kind !== 'act' && report.actsAside !== true && same(status, cluster.status)) {
    ports.onAccess(key, undefined);
    return undefined;
  }
  const written = await writeAndNote(ports, key, report);
  for (const event of eventsOf(cluster.status, status, decided)) ports.onDecision(cluster, status, decided, event);
  return written;
}

/** Writes the status, and records whether the operator was allowed to. */
async function writeAndNote(ports: Ports, key: string, { cluster, status }: Report): Promise<EtcdCluster> {
  try {
    const written = await writeAsCRDAllows(ports, cluster, status);
    ports.onAccess(key, undefined);
    return written;
  } catch (error) {
    noteIfForbidden(ports, key, error);
    throw error;
  }
}

/**
 * Writes the status, and retries without `rollout.hop` if that is invalid. An operator that is not allowed to read CRDs can run on those of 0.1.0. They
 * lack `rollout.hop`, which only repeats `rollout.next`.
 */
async function writeAsCRDAllows(ports: Ports, cluster: EtcdCluster, status: EtcdClusterStatus): Promise<EtcdCluster> {
  try {
    return await writeStatus(ports.actors, etcdClusters, cluster, status);
  } catch (error) {
    if (!(error instanceof KubeError) || error.code !== 'Invalid' || status.rollout?.hop === undefined) throw error;
    const { hop: _, ...rollout } = status.rollout;
    return writeStatus(ports.actors, etcdClusters, cluster, { ...status, rollout });
  }
}

/** Marks the cluster as inaccessible after a Forbidden error. Other errors are transient: then the status is only late. */
function noteIfForbidden(ports: Ports, key: string, error: unknown): void {
  if (error instanceof KubeError && error.code === 'Forbidden') ports.onAccess(key, error.message);
}

/**
 * Records a failure, which the next reconcile reports with the plan that caused it, and requeues or rethrows. A stale view shows in the status only if
 * observing again did not help. Refusals of etcd mostly end within seconds, so the operator retries soon instead of backing off.
 */
function failed(ports: Ports, key: string, decided: Plan, error: unknown): void {
  const next = disposition(error);
  const reason = error instanceof KubeError || error instanceof EtcdError ? error.code : 'Bug';
  const message = error instanceof Error ? error.message : String(error);
  const degrades = next === 'retrySlowly' || next === 'bug';
  const refusal = { plan: decided.reason, reason, message, degrades, isRefused: isRefusal(error) };
  const failingMs = ports.memory.failed(key, ports.sources.now(), next === 'observeAgain' ? outdatedMs : 0, refusal);
  if (next === 'observeAgain' || (next === 'retry' && error instanceof EtcdError))
    return ports.later(key, Math.min(settledMs, Math.max(observeAgainMs, failingMs / 20)));
  throw error;
}

/** Records a refused password and requeues. The next plan leaves this password out, so other users get theirs. */
function goOnWithout(ports: Ports, key: string, error: PasswordRefused): void {
  ports.memory.refusedPassword(key, ports.sources.now(), error);
  ports.later(key, observeAgainMs);
}

/**
 * How long errors from a stale view stay out of the status. If the view is still outdated after this time, the cause is another one: for example an object
 * with this name but without our labels.
 */
const outdatedMs = 2_000;
const quickMs = 250;
/** The requeue delay of a settled cluster, and the upper bound of that of a waiting one. */
const settledMs = 5_000;

/**
 * The time until the next reconcile. The longer the same wait lasts, the rarer the observations. Changes in Kubernetes start a reconcile at once, through the
 * watches.
 */
function nextPassMs({ observed }: Observation, decided: Plan): number {
  if (decided.kind === 'act') return 0;
  if (decided.kind !== 'wait') return settledMs;
  if (natureOf(decided.reason) === 'purpose')
    return Math.min(settledMs, Math.max(0, (decided.until ?? Infinity) - observed.now));
  const before = observed.cluster.status?.plan;
  const since = before?.reason === decided.reason ? milliseconds(before.sinceTime) : observed.now;
  return Math.min(settledMs, Math.max(quickMs, (observed.now - since) / 20));
}
