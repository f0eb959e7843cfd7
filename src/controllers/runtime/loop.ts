// The loop of every controller: watches fill a work queue, and the queue runs reconciles, one at a time for each
// object.
import { isTerminatingNamespaceError, isKubeRejection, isTooLarge, ThrottledError } from '../../errors.ts';
import type { BackOff } from '../../values/backoff.ts';
import { monotonicClock } from '../../kube/clock.ts';
import { Watcher, type WatchTarget, type WatcherOptions } from '../../kube/watcher.ts';
import type { Scope } from '../../kube/kube.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { workersFor, type Priority } from '../../kube/queue/priority-queues.ts';
import { unsharded } from '../../kube/sharding/owned-shards.ts';
import { WorkQueue } from '../../kube/queue/queue.ts';
import { runWithRequestCounts, newRequestCounts, type RequestCounts } from '../../kube/request-counts.ts';
import { createLogDeduplicator, errorLogFields } from '../../process/log.ts';
import { namespaceOfKey, joinKey } from '../../values/object-key.ts';
import type { ControllerOptions } from './options.ts';
import { ParkedKeys } from './parked-keys.ts';
import { reportTooLarge } from './too-large.ts';

export interface Controller {
  /** Whether objects of a shard that has opened still wait for their first reconcile. */
  readonly isCatchingUp: () => boolean;
  /** Which reconcile hangs, for the liveness probe: it would block its object for ever. Undefined: none hangs. */
  readonly stuck: () => string | undefined;
  /** Which necessary permission is missing, for the readiness probe. Undefined: all are there. */
  readonly denied: () => string | undefined;
  /** Whether silence can be trusted: every watch is alive. With a kind, only its watches count, and none is forbidden. */
  readonly isWatching: (kind?: WatchTarget['kind']) => boolean;
  /** Resolves when the running reconciles have ended. */
  readonly stop: () => Promise<void>;
}

export interface LoopOptions {
  /** What a key names, in logs and metrics. */
  readonly subject: 'cluster' | 'operation' | 'snapshot' | 'schedule' | 'certificates' | 'history' | 'user';
  /** The first watch must be of the kind that the controller reconciles. */
  readonly watches: readonly WatchTarget[];
  /** A watched object changed. Calls `enqueue` for each object that needs a reconcile. */
  readonly onChange: WatcherOptions['onChange'];
  /** A watch broke and is open again: changes were possibly missed. */
  readonly onGap?: WatcherOptions['onGap'];
  /**
   * Called if Kubernetes refuses the Lease of the namespace, so that this object is not reconciled. Resolves to whether
   * the object exists. Default: what the watch has reported.
   */
  readonly onRefused?: (key: string, refusal: Error) => Promise<boolean>;
  /**
   * Another replica can work on this object now, or it gets no last reconcile: the controller forgets it, and removes
   * its metrics.
   */
  readonly onLeft?: (key: string) => void;
  /** Reconciles the object with this key, `namespace/name`. A throw lets the key back off. */
  readonly reconcile: (key: string) => Promise<void>;
  /** Concurrent reconciles, for the priority `usual`. Default: 4. */
  readonly workers?: number;
  /** While this is true, the priority has only one worker. */
  readonly givesWay?: (priority: Priority) => boolean;
  /** Default: usual. */
  readonly priorityOf?: (key: string) => Priority;
  readonly backOff?: BackOff;
}

export interface ControllerLoop extends Controller {
  readonly enqueue: (key: string) => void;
  /** Schedules a reconcile in this many milliseconds. */
  readonly later: (key: string, ms: number) => void;
  /** How many objects have a running or scheduled reconcile. */
  readonly size: () => number;
}

/**
 * How long a reconcile may make no progress before it counts as stuck. Twice the longest fixed deadline of one call.
 */
const stuckAfterMs = 120_000;

/** By key: the request counts of each running reconcile. */
type RunningReconciles = Map<string, RequestCounts>;

/**
 * Names a reconcile in which no call has ended for too long. Its total time does not count: a slow member or a slow
 * node prolongs it, and a restart of the operator helps with neither.
 */
function findStuckReconcile(subject: LoopOptions['subject'], reconciles: RunningReconciles): string | undefined {
  for (const [key, { progressAt, longDeadlineMs = 0 }] of reconciles) {
    const idleMs = monotonicClock.now() - progressAt;
    if (idleMs >= stuckAfterMs + longDeadlineMs)
      return `the reconcile of ${subject} ${key} has made no progress for ${String(Math.round(idleMs / 1000))} s`;
  }
  return undefined;
}

/** Time between two checks of a namespace in which another operator works. */
const otherOperatorRetryMs = 15_000;

/** Retry delay after a refusal in a namespace that is being deleted. Kubernetes mostly deletes the object before. */
const terminatingNamespaceRetryMs = 5_000;

/** Retry delay after a list that was too large. The client remembers that refusal for half of this time. */
const tooLargeRetryMs = 60_000;

/**
 * Runs the reconcile. After a refusal that a back-off does not help with, resolves to the milliseconds until the next
 * one. Throws other errors.
 */
async function reconcileOrDefer(shared: ControllerOptions, { reconcile, watches }: LoopOptions, key: string) {
  try {
    await reconcile(key);
    return undefined;
  } catch (error) {
    if (isTerminatingNamespaceError(error)) return terminatingNamespaceRetryMs;
    if (!isTooLarge(error) || watches[0] === undefined) throw error;
    await reportTooLarge(shared, watches[0].kind, key, error);
    return tooLargeRetryMs;
  }
}

/**
 * Decides who reconciles the key: another process can have the Lease of the namespace. A deleted object does not wait
 * for a refused Lease.
 */
async function whereToReconcile(
  key: string,
  worksIn: ControllerOptions['worksIn'],
  exists: (key: string, refusal: Error) => Promise<boolean>,
): Promise<'here' | 'elsewhere' | 'nowhere'> {
  try {
    return (await worksIn(namespaceOfKey(key))) ? 'here' : 'elsewhere';
  } catch (error) {
    if (error instanceof Error && isKubeRejection(error) && !(await exists(key, error))) return 'nowhere';
    throw error;
  }
}

const defaultPriority = (): Priority => 'usual';

/** Creates a controller's work queue, which runs a reconcile only where this replica is in charge of the namespace. */
function createQueue(
  shared: ControllerOptions,
  options: LoopOptions,
  parked: ParkedKeys,
  spent: RunningReconciles,
): WorkQueue {
  const { kube, worksIn, log, metrics, budgets } = shared;
  const { subject, onRefused, workers = 4, backOff, priorityOf = defaultPriority } = options;
  const exists = async (key: string, refusal: Error): Promise<boolean> =>
    (await onRefused?.(key, refusal)) ?? !parked.isDeleted(key);
  async function run(key: string): Promise<void> {
    const place = await whereToReconcile(key, worksIn, exists);
    if (place === 'nowhere') options.onLeft?.(key);
    if (place === 'elsewhere') queue.enqueueAfter(key, otherOperatorRetryMs);
    const retryMs = place === 'here' ? await reconcileOrDefer(shared, options, key) : undefined;
    if (retryMs !== undefined) queue.enqueueAfter(key, retryMs);
  }
  const queue: WorkQueue = new WorkQueue({
    clock: monotonicClock,
    run(key) {
      const spending = { ...newRequestCounts(), memory: budgets.passes.begin(namespaceOfKey(key)) };
      spent.set(key, spending);
      return parked
        .run(key, () => runWithRequestCounts(spending, () => run(key)))
        .finally(() => spending.memory.release());
    },
    workers(priority) {
      const all = options.givesWay?.(priority) === true ? 1 : workersFor(priority, workers);
      return kube.pressure?.workers(all, priority) ?? all;
    },
    priorityOf,
    // A reconcile without open requests to Kubernetes waits for members, up to nine seconds, and can free its worker.
    // One that waits for the API server keeps its worker: all others need that server too.
    waitsAlone: (key) => spent.get(key)?.openRequests === 0,
    retryAfterMs: (error) => (error instanceof ThrottledError ? error.retryAfterMs : 0),
    ...(backOff === undefined ? {} : { backOff: () => backOff }),
    onPass(report) {
      const { failure, key } = report;
      metrics.spent(subject, report, spent.get(key) ?? newRequestCounts());
      spent.delete(key);
      metrics.pass(subject, report, queue.depth());
      if (failure !== undefined)
        log.warn({ [subject]: key, err: failure.error, retryMs: failure.retryMs }, 'pass failed');
    },
  });
  metrics.backlog(subject, {
    lagMs: (priority) => queue.lagMs(priority),
    workerRatio: () => kube.pressure?.workerFraction() ?? 1,
  });
  return queue;
}

export function startLoop(shared: ControllerOptions, options: LoopOptions): ControllerLoop {
  const { kube, events, log, shards = unsharded } = shared;
  const { subject, watches, onChange, onLeft, onGap = () => undefined } = options;
  const stopping = new AbortController();
  const shouldLog = createLogDeduplicator(monotonicClock);
  const enqueue = (key: string): void => {
    if (parked.admits(key)) queue.enqueue(key);
  };
  const isUrgent = (key: string): boolean => options.priorityOf?.(key) === 'urgent';
  const parked = new ParkedKeys({ shards, clock: monotonicClock, enqueue, isUrgent, onLeft });
  const reconciles: RunningReconciles = new Map();
  const queue = createQueue(shared, options, parked, reconciles);
  const watcher = new Watcher({
    kube,
    clock: monotonicClock,
    watches,
    onChange(kind, object, change) {
      if (kind === watches[0]?.kind) parked.onChange(objectKeyOf(object), change);
      try {
        onChange(kind, object, change);
      } catch (error) {
        // The error is only logged: a throw for one odd object would break the watch of all namespaces, again and
        // again.
        log.error({ kind: kind.kind, object: objectKeyOf(object), err: error }, 'change not handled');
      }
    },
    onGap,
    onError({ kind }, error) {
      if (shouldLog(kind, String(error))) log.info({ kind, ...errorLogFields(error) }, 'watch broke, trying again');
    },
  });
  const watching = watcher.run(stopping.signal);
  return {
    enqueue,
    later: (key, ms) => queue.enqueueAfter(key, ms),
    size: () => queue.size(),
    isCatchingUp: () => parked.isCatchingUp(),
    isWatching: (kind) => (kind === undefined ? watcher.alive() : watcher.reports(kind)),
    stuck: () => findStuckReconcile(subject, reconciles),
    denied: () => watcher.denied(),
    async stop() {
      stopping.abort();
      await Promise.all([queue.stop(), watching]);
      await events.flush();
    },
  };
}

/** The scopes of watches: one for each namespace, or one for all. */
export const watchScopesOf = (namespaces: readonly string[]): readonly Scope[] =>
  namespaces.length === 0 ? [{}] : namespaces.map((namespace) => ({ namespace }));

export const objectKeyOf = ({ metadata: { namespace = '', name = '' } = {} }: KubeObject): string =>
  joinKey(namespace, name);
