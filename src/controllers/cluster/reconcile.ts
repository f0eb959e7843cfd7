// One pass over one cluster: observe → plan → report → act. The operator writes the status before it acts, under the resourceVersion that it
// has read. If two operators decide the same, one of them gets a Conflict and does not act.
import type { EtcdCluster, EtcdClusterStatus } from '../../crd/etcdcluster.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { natureOf } from '../../crd/reasons.ts';
import { disposition, EtcdError, isRefusal, KubeError } from '../../errors.ts';
import { oncePerObject } from '../../values/memo.ts';
import { same } from '../../values/same.ts';
import { milliseconds } from '../../values/time.ts';
import { writeStatus } from '../status.ts';
import { clusterName } from './assess/identity.ts';
import type { Act } from './gates/rule.ts';
import type { Memory } from './memory.ts';
import type { Denied } from './observe/kube.ts';
import { observe, type Look, type Remembered, type Sources } from './observe/observe.ts';
import type { Observed } from './observed/observed.ts';
import { faultPlan, plan, type Plan } from './plan.ts';
import { forbidden, isNews } from './report/plan.ts';
import { statusOf } from './report/status.ts';
import type { Clients } from './steps/definition.ts';
import { execute, isFinal, type Step, type StepKind } from './steps/step.ts';

/** What executes the steps. */
export interface Actors extends Clients {
  /** Throws if another replica or operator can soon work in the namespace. */
  readonly mayWrite: (namespace: string) => void;
  readonly onStep: (kind: StepKind, result: 'ok' | 'failed') => void;
}

export interface Ports {
  readonly sources: Sources;
  readonly actors: Actors;
  readonly memory: Memory;
  /** Asks for the next pass, in milliseconds. */
  readonly later: (key: string, ms: number) => void;
  /** For the log and the Events: called when the plan has changed. */
  readonly onDecision: (cluster: EtcdCluster, status: EtcdClusterStatus, plan: Plan) => void;
  /** For the metrics: called at every look, without a status when the EtcdCluster is deleted. */
  readonly onLook: (key: string, status: EtcdClusterStatus | undefined) => void;
  /** `denied`: why the operator is not allowed to read the EtcdCluster or to write its status, which is then old. Undefined: it is allowed. */
  readonly onAccess: (key: string, denied: string | undefined) => void;
}

/** `key` is `namespace/name`. A throw makes the queue back off. */
export async function reconcile(ports: Ports, key: string): Promise<void> {
  const look = await observeToDecide(ports, key);
  if (look === undefined) return forget(ports, key);
  // The watch that reported the end of a member has also asked for the next pass.
  if (look === 'outdated') return;
  if ('denied' in look) return reportDenied(ports, key, look);
  closeConnections(ports, ports.memory.looked(key, look));
  const { decided, bug } = decide(look.observed);
  try {
    const reported = await report(ports, key, look, decided);
    if (bug !== undefined) throw bug;
    if (decided.kind === 'act') await carryOut(ports, key, reported, decided);
    ports.memory.succeeded(key, look, decided);
    ports.later(key, nextLook(look, decided));
  } catch (error) {
    failed(ports, key, decided, error);
  }
}

/** A rule that throws is a fault of the operator. The pass fails, and the status says so. */
const decide = oncePerObject((o: Observed): { readonly decided: Plan; readonly bug?: unknown } => {
  try {
    return { decided: plan(o) };
  } catch (bug) {
    return { decided: faultPlan(bug), bug };
  }
});

/** If the same steps repeat, something else undoes them. The error makes the queue back off: otherwise the two would write without a pause. */
async function carryOut(ports: Ports, key: string, { observed }: Look, { steps, message }: Plan & Act): Promise<void> {
  ports.memory.trying(key, observed, steps);
  await act(ports.actors, observed, steps);
  const { inARow, lately } = ports.memory.carriedOut(key, observed.now, steps);
  if (inARow <= mostInARow && lately <= mostLately) return;
  throw new KubeError('Undone', `${message} Something else undoes this change each time`);
}

/** A step that fails ends the pass, and the next look decides again. */
export async function act(actors: Actors, o: Observed, steps: readonly Step[]): Promise<void> {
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

const mostInARow = 5;

/** In a minute. More than one each two seconds, because the operator notifies a silent kubelet that often. */
const mostLately = 40;

type Seen = Awaited<ReturnType<typeof observe>>;

async function observeToDecide(ports: Ports, key: string): Promise<Seen> {
  try {
    const look = await lookAgainToAct(ports, key);
    if (typeof look === 'object' && 'denied' in look) ports.memory.lookFailed(key);
    return look;
  } catch (error) {
    ports.memory.lookFailed(key);
    noteIfForbidden(ports, key, error);
    throw error;
  }
}

/**
 * The remembered Kubernetes half is good enough for doing nothing. Before an act the operator reads everything again. Before a step that cannot be
 * undone, its lists are consistent.
 */
async function lookAgainToAct(ports: Ports, key: string): Promise<Seen> {
  const [namespace = '', name = ''] = key.split('/');
  const { half, ...remembered } = ports.memory.recall(key, ports.sources.now());
  const lookWith = (more: Partial<Remembered>) =>
    observe(ports.sources, { namespace, name }, { ...remembered, ...more });
  let look = await lookWith(half === undefined ? {} : { half });
  if (half !== undefined && stepsAfter(look).length > 0) look = await lookWith(lastOf(look));
  return stepsAfter(look).some(isFinal) ? lookWith({ ...lastOf(look), consistent: true }) : look;
}

function stepsAfter(look: Seen): readonly Step[] {
  if (typeof look !== 'object' || 'denied' in look) return [];
  const { decided } = decide(look.observed);
  return decided.kind === 'act' ? decided.steps : [];
}

const lastOf = (look: Seen): Partial<Remembered> =>
  typeof look === 'object' && 'observed' in look ? { last: look.observed } : {};

/** The status says which permission is missing. The pass fails, so the queue backs off. */
async function reportDenied(ports: Ports, key: string, { cluster, denied }: Denied): Promise<void> {
  await write(ports, key, { cluster, ...forbidden(cluster, ports.sources.now(), denied.message) });
  throw denied;
}

function forget(ports: Ports, key: string): void {
  closeConnections(ports, ports.memory.forget(key));
  ports.onLook(key, undefined);
  ports.onAccess(key, undefined);
}

/**
 * To Pods that end or no longer exist. gRPC would reconnect for ever, and another Pod can get the same address. An open connection also delays
 * the end of etcd by 50 ms. If all members end together, that is enough for two of them to hand leadership to each other, and to wait 7 s.
 */
function closeConnections({ sources }: Ports, addresses: readonly string[]): void {
  for (const address of addresses) sources.etcd.forget(address);
}

/** Resolves to the look with the new resourceVersion, which the next write to the EtcdCluster needs. */
async function report(ports: Ports, key: string, look: Look, decided: Plan): Promise<Look> {
  const { cluster } = look.observed;
  const status = statusOf(look.observed, decided, ports.memory.refusal(key, decided));
  const written = await write(ports, key, { cluster, status, decided });
  if (written === undefined) return look;
  ports.memory.reported(key, look.half, written);
  return { ...look, observed: { ...look.observed, cluster: { ...cluster, metadata: written.metadata } } };
}

interface Report {
  readonly cluster: EtcdCluster;
  readonly status: EtcdClusterStatus;
  readonly decided: Plan;
}

/**
 * Writes the status where it differs, and before every act: the write proves that no other operator has decided meanwhile. Else it throws a
 * Conflict, which ends the pass. Resolves to the written cluster.
 */
async function write(ports: Ports, key: string, report: Report): Promise<EtcdCluster | undefined> {
  const { cluster, status, decided } = report;
  ports.onLook(key, status);
  if (decided.kind !== 'act' && same(status, cluster.status)) {
    ports.onAccess(key, undefined);
    return undefined;
  }
  const written = await writeAndNote(ports, key, report);
  if (isNews(cluster.status, status)) ports.onDecision(cluster, status, decided);
  return written;
}

async function writeAndNote(ports: Ports, key: string, { cluster, status }: Report): Promise<EtcdCluster> {
  try {
    const written = await writeStatus(ports.actors, etcdClusters, cluster, status);
    ports.onAccess(key, undefined);
    return written;
  } catch (error) {
    noteIfForbidden(ports, key, error);
    throw error;
  }
}

/** Other errors end by themselves: then the status is only late. */
export function noteIfForbidden(ports: Ports, key: string, error: unknown): void {
  if (error instanceof KubeError && error.code === 'Forbidden') ports.onAccess(key, error.message);
}

/**
 * The next pass reports the failure with the plan that caused it. If the view was outdated, the status says so only when looking again did
 * not help. Refusals of etcd mostly end within seconds, so the operator soon tries again instead of backing off.
 */
function failed(ports: Ports, key: string, decided: Plan, error: unknown): void {
  const next = disposition(error);
  const reason = error instanceof KubeError || error instanceof EtcdError ? error.code : 'Bug';
  const message = error instanceof Error ? error.message : String(error);
  const degrades = next === 'retrySlowly' || next === 'bug';
  const refusal = { plan: decided.reason, reason, message, degrades, isRefused: isRefusal(error) };
  const failingMs = ports.memory.failed(key, ports.sources.now(), next === 'observeAgain' ? outdatedMs : 0, refusal);
  if (next === 'observeAgain' || (next === 'retry' && error instanceof EtcdError))
    return ports.later(key, Math.min(settledMs, Math.max(lookAgainMs, failingMs / 20)));
  throw error;
}

/** If the view is still outdated after this time, the cause is another one: for example an object with this name but without our labels. */
const outdatedMs = 2_000;
const lookAgainMs = 200;
const quickMs = 250;
const settledMs = 5_000;

/** The longer the same wait lasts, the rarer the looks. Changes in Kubernetes start a pass at once, through the watches. */
function nextLook({ observed }: Look, decided: Plan): number {
  if (decided.kind === 'act') return 0;
  if (decided.kind !== 'wait') return settledMs;
  if (natureOf(decided.reason) === 'purpose')
    return Math.min(settledMs, Math.max(0, (decided.until ?? Infinity) - observed.now));
  const before = observed.cluster.status?.plan;
  const since = before?.reason === decided.reason ? milliseconds(before.sinceTime) : observed.now;
  return Math.min(settledMs, Math.max(quickMs, (observed.now - since) / 20));
}
