// The loop of every controller: watches fill a work queue, and the queue runs reconciles, one at a time for each object.
import { isInEndingNamespace, isRefusal, isTooLarge, Throttled } from '../../errors.ts';
import type { BackOff } from '../../values/backoff.ts';
import { monotonicClock } from '../../kube/clock.ts';
import { Watcher, type Watched, type WatcherOptions } from '../../kube/watcher.ts';
import type { EventRecorder } from '../../kube/events.ts';
import type { Kube, Scope } from '../../kube/kube.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { workersFor, type Priority } from '../../kube/queue/lanes.ts';
import { allOpen, type Shares } from '../../kube/sharding/own-shares.ts';
import type { Pressure } from '../../kube/pressure.ts';
import { Queue } from '../../kube/queue/queue.ts';
import { namespaceIn } from '../../kube/sharding/share-table.ts';
import { countedIn, nothingSpent, type Spending } from '../../kube/spending.ts';
import { onceUntilItChanges, whyFields, type Logger } from '../../process/log.ts';
import type { Metrics } from '../../process/metrics.ts';
import type { Budgets } from './budgets.ts';
import { ParkedKeys } from './parked-keys.ts';
import { reportTooLarge } from './too-large.ts';

/** What every controller works with. */
export interface ControllerOptions {
  /** For reads and watches. With a `pressure`, fewer reconciles run while the API server is slow. */
  readonly kube: Kube & { readonly pressure?: Pressure };
  /** For writes: refuses a write that could still run when the lease passes to another replica. */
  readonly writer: Kube;
  /** The namespaces to watch. Empty: all. */
  readonly namespaces: readonly string[];
  /** The shards of these namespaces that this replica works in. Default: all. */
  readonly shares?: Shares;
  /** Whether this operator works in the namespace, and not another one. */
  readonly worksIn: (namespace: string) => Promise<boolean>;
  /** Throws when a Lease is about to pass to another replica or operator. */
  readonly mayWrite: (namespace: string) => void;
  readonly budgets: Budgets;
  readonly events: EventRecorder;
  readonly log: Logger;
  readonly metrics: Metrics;
}

/** The handle of a running controller: its health probes, and `stop`. */
export interface Controller {
  /** Which reconcile hangs, for the liveness probe: it would block its object for ever. Undefined: none hangs. */
  readonly stuck: () => string | undefined;
  /** Which necessary permission is missing, for the readiness probe. Undefined: all are there. */
  readonly denied: () => string | undefined;
  /** Whether silence can be trusted: every watch is open and was heard lately. */
  readonly isWatching: () => boolean;
  /** Resolves when the running reconciles have ended. */
  readonly stop: () => Promise<void>;
}

export interface LoopOptions {
  /** What a key names, in logs and metrics. */
  readonly subject: 'cluster' | 'operation' | 'snapshot' | 'schedule' | 'certificates' | 'history' | 'user';
  /** The first one is of the objects that the keys name. */
  readonly watches: readonly Watched[];
  /** A watched object changed. Calls `enqueue` for each object that needs a reconcile. */
  readonly onChange: WatcherOptions['onChange'];
  /** A watch broke and is open again: changes were possibly missed. */
  readonly onGap?: () => void;
  /** Kubernetes refuses the Lease of the namespace, so this object is not reconciled. Resolves to whether it exists. Default: as watched. */
  readonly onRefused?: (key: string, refusal: Error) => Promise<boolean>;
  /** Another replica can work on this object now, or it gets no last reconcile: the controller forgets it, and removes its metrics. */
  readonly onLeft?: (key: string) => void;
  /** Reconciles the object with this key, `namespace/name`. A throw lets the key back off. */
  readonly pass: (key: string) => Promise<void>;
  /** Concurrent reconciles, for the priority `usual`. Default: 4. */
  readonly workers?: number;
  /** While this is true, the priority has only one worker. */
  readonly givesWay?: (priority: Priority) => boolean;
  /** Default: usual. */
  readonly priorityOf?: (key: string) => Priority;
  readonly backOff?: BackOff;
}

/** A running controller with access to its work queue. */
export interface Loop extends Controller {
  readonly enqueue: (key: string) => void;
  /** Schedules a reconcile in this many milliseconds. */
  readonly later: (key: string, ms: number) => void;
  /** How many objects have a running or scheduled reconcile. */
  readonly size: () => number;
}

/** Without progress for this long, a reconcile is stuck. Twice the longest deadline of one call, which is that of a hash. */
const stuckAfterMs = 120_000;

/** By key: the request counts of each running reconcile. */
type RunningPasses = Map<string, Spending>;

/**
 * Names a reconcile in which no call has ended for too long. Its total time does not count: a slow member or a slow node prolongs it, and a restart of the
 * operator helps with neither.
 */
function stuckPass(subject: LoopOptions['subject'], passes: RunningPasses): string | undefined {
  for (const [key, { progressAt }] of passes) {
    const idleMs = monotonicClock.now() - progressAt;
    if (idleMs >= stuckAfterMs)
      return `the pass over ${subject} ${key} has made no progress for ${String(Math.round(idleMs / 1000))} s`;
  }
  return undefined;
}

/** Time between two checks of a namespace in which another operator works. */
const elsewhereMs = 15_000;

/** Retry delay after a refusal in a namespace that is being deleted. Kubernetes mostly deletes the object before. */
const endingMs = 5_000;

/** Retry delay after a list that was too large. The client remembers that refusal for half of this time. */
const tooLargeMs = 60_000;

/** Runs the reconcile. After a refusal that a back-off does not help with, resolves to the milliseconds until the next one. Throws other errors. */
async function retryMsAfter(shared: ControllerOptions, { pass, watches }: LoopOptions, key: string) {
  try {
    await pass(key);
    return undefined;
  } catch (error) {
    if (isInEndingNamespace(error)) return endingMs;
    if (!isTooLarge(error) || watches[0] === undefined) throw error;
    await reportTooLarge(shared, watches[0].kind, key, error);
    return tooLargeMs;
  }
}

/** Decides who reconciles the key: another process can have the Lease of the namespace. A deleted object does not wait for a refused Lease. */
async function placeOf(
  key: string,
  worksIn: ControllerOptions['worksIn'],
  exists: (key: string, refusal: Error) => Promise<boolean>,
): Promise<'here' | 'elsewhere' | 'nowhere'> {
  try {
    return (await worksIn(namespaceIn(key))) ? 'here' : 'elsewhere';
  } catch (error) {
    if (error instanceof Error && isRefusal(error) && !(await exists(key, error))) return 'nowhere';
    throw error;
  }
}

const usual = (): Priority => 'usual';

function queueOf(shared: ControllerOptions, options: LoopOptions, parked: ParkedKeys, spent: RunningPasses): Queue {
  const { kube, worksIn, log, metrics, budgets } = shared;
  const { subject, onRefused, workers = 4, backOff, priorityOf = usual } = options;
  const exists = async (key: string, refusal: Error): Promise<boolean> =>
    (await onRefused?.(key, refusal)) ?? !parked.isDeleted(key);
  async function run(key: string): Promise<void> {
    const place = await placeOf(key, worksIn, exists);
    if (place === 'nowhere') options.onLeft?.(key);
    if (place === 'elsewhere') queue.later(key, elsewhereMs);
    const retryMs = place === 'here' ? await retryMsAfter(shared, options, key) : undefined;
    if (retryMs !== undefined) queue.later(key, retryMs);
  }
  const queue: Queue = new Queue({
    clock: monotonicClock,
    run(key) {
      const spending = { ...nothingSpent(), memory: budgets.passes.begin(namespaceIn(key)) };
      spent.set(key, spending);
      return parked.run(key, () => countedIn(spending, () => run(key))).finally(() => spending.memory.release());
    },
    workers(priority) {
      const all = options.givesWay?.(priority) === true ? 1 : workersFor(priority, workers);
      return kube.pressure?.workers(all, priority) ?? all;
    },
    priorityOf,
    // Without open requests, it waits for members, up to nine seconds. A reconcile that waits for the API server keeps its worker: all need that server.
    waitsAlone: (key) => spent.get(key)?.openRequests === 0,
    retryAfterMs: (error) => (error instanceof Throttled ? error.retryAfterMs : 0),
    ...(backOff === undefined ? {} : { backOff: () => backOff }),
    onPass(report) {
      const { failure, key } = report;
      metrics.spent(subject, report, spent.get(key) ?? nothingSpent());
      spent.delete(key);
      metrics.pass(subject, report, queue.depth());
      if (failure !== undefined)
        log.warn({ [subject]: key, err: failure.error, retryMs: failure.retryMs }, 'pass failed');
    },
  });
  metrics.backlog(subject, { lagMs: (priority) => queue.lagMs(priority), share: () => kube.pressure?.share() ?? 1 });
  return queue;
}

/** Starts the watches and the work queue of a controller. */
export function startLoop(shared: ControllerOptions, options: LoopOptions): Loop {
  const { kube, events, log, shares = allOpen } = shared;
  const { subject, watches, onChange, onLeft, onGap = () => undefined } = options;
  const stopping = new AbortController();
  const isNews = onceUntilItChanges(monotonicClock);
  const enqueue = (key: string): void => {
    if (parked.admits(key)) queue.enqueue(key);
  };
  const isUrgent = (key: string): boolean => options.priorityOf?.(key) === 'urgent';
  const parked = new ParkedKeys({ shares, clock: monotonicClock, enqueue, isUrgent, onLeft });
  const passes: RunningPasses = new Map();
  const queue = queueOf(shared, options, parked, passes);
  const watcher = new Watcher({
    kube,
    clock: monotonicClock,
    watches,
    onChange(kind, object, change) {
      if (kind === watches[0]?.kind) parked.note(keyOf(object), change);
      try {
        onChange(kind, object, change);
      } catch (error) {
        // Otherwise one odd object would break the watch of all namespaces, again and again.
        log.error({ kind: kind.kind, object: keyOf(object), err: error }, 'change not handled');
      }
    },
    onGap,
    onError({ kind }, error) {
      if (isNews(kind, String(error))) log.info({ kind, ...whyFields(error) }, 'watch broke, trying again');
    },
  });
  const watching = watcher.run(stopping.signal);
  return {
    enqueue,
    later: (key, ms) => queue.later(key, ms),
    size: () => queue.size(),
    isWatching: () => watcher.alive(),
    stuck: () => stuckPass(subject, passes),
    denied: () => watcher.denied(),
    async stop() {
      stopping.abort();
      await Promise.all([queue.stop(), watching]);
      await events.flush();
    },
  };
}

/** The scopes of watches: one for each namespace, or one for all. */
export const scopesOf = (namespaces: readonly string[]): readonly Scope[] =>
  namespaces.length === 0 ? [{}] : namespaces.map((namespace) => ({ namespace }));

/** The `namespace/name` of an object. */
export const keyOf = ({ metadata: { namespace = '', name = '' } = {} }: KubeObject): string => `${namespace}/${name}`;
