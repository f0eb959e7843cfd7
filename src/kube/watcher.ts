// Keeps watches open, and tells when an object changes. The watcher keeps no objects: its listener reads them.
// Silence means "no change" only while all watches are open or resume, and had recent news: see alive().
import { KubeError } from '../errors.ts';
import { backOffMs, type BackOff } from '../values/backoff.ts';
import { sleepOnClock, type Clock } from './clock.ts';
import type { Kube, Scope, WatchEvent } from './kube.ts';
import type { Kind, KubeObject } from './objects.ts';

export interface WatchTarget {
  readonly kind: Kind<KubeObject>;
  readonly scope: Scope;
  /** The operator works without this watch. If the watch is forbidden, the silence of the others still counts. */
  readonly optional?: true;
}

export type WatchChangeType = 'ADDED' | 'MODIFIED' | 'DELETED';

export interface WatcherOptions {
  readonly kube: Kube;
  readonly clock: Clock;
  readonly watches: readonly WatchTarget[];
  /** An object of this kind was added, changed or deleted. */
  readonly onChange: (kind: Kind<KubeObject>, object: KubeObject, change: WatchChangeType) => void;
  /**
   * A broken watch is open again. Changes of this kind were possibly missed. `listsAgain`: it reports all objects that
   * exist, and none that were deleted meanwhile.
   */
  readonly onGap: (kind: Kind<KubeObject>, listsAgain: boolean) => void;
  /**
   * A watch broke, and will be opened again. For an optional watch that is forbidden, called once until it is allowed.
   */
  readonly onError?: (kind: Kind<KubeObject>, error: unknown) => void;
  readonly random?: () => number;
}

const watchBackOff: BackOff = { firstMs: 250, maxMs: 10_000 };

/** Back-off of an optional watch that stays forbidden. Long, because permissions change rarely. */
const forbiddenBackOff: BackOff = { firstMs: 1_000, maxMs: 600_000 };

/** A watch counts as alive for this long after its last event. An open watch sends something about every 60 s. */
const maxSilenceMs = 90_000;

/**
 * A watch that the server has ended counts as alive for this long while it resumes. It misses no change, and only
 * reports one later.
 */
const maxResumeMs = 2_000;

interface WatchState extends WatchTarget {
  open: boolean;
  /** When the last watch ended, on the clock. Undefined unless the next one continues it without a gap. */
  endedAt: number | undefined;
  /** Time of the last event, on the clock. */
  lastActivityAt: number | undefined;
  broken: boolean;
  /** Where the next watch continues. Absent: at the start. */
  resourceVersion: string | undefined;
  /**
   * The watch began at the start, and has only reported objects that exist. Their versions have no order, and more can
   * follow.
   */
  isListing: boolean;
  failures: number;
  /** How many failures in a row were refusals. */
  denials: number;
  /** The answer of a server that forbids the watch. */
  denied: string | undefined;
}

/** Keeps a set of watches open, reconnects them, and reports changes and gaps. */
export class Watcher {
  readonly #options: WatcherOptions;
  readonly #watches: readonly WatchState[];

  constructor(options: WatcherOptions) {
    this.#options = options;
    this.#watches = options.watches.map((watched) => ({
      ...watched,
      open: false,
      endedAt: undefined,
      lastActivityAt: undefined,
      broken: false,
      resourceVersion: undefined,
      isListing: false,
      failures: 0,
      denials: 0,
      denied: undefined,
    }));
  }

  /** Watches until the signal fires. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#watches.map((watch) => this.#keepOpen(watch, signal)));
  }

  /** True if all watches are alive, apart from optional ones that are forbidden. A change would have arrived by now. */
  alive(): boolean {
    return this.#watches.every(
      (watch) => (watch.optional === true && watch.denied !== undefined) || this.#isAlive(watch),
    );
  }

  /** True if the watches of this kind are alive. A forbidden one is not. */
  reports(kind: Kind<KubeObject>): boolean {
    const watches = this.#watches.filter((watch) => watch.kind === kind);
    return watches.length > 0 && watches.every((watch) => this.#isAlive(watch));
  }

  /** Whether the watch is open or resumes, and had an event in the last 90 s. */
  #isAlive({ open, endedAt = -Infinity, lastActivityAt = -Infinity }: WatchState): boolean {
    const now = this.#options.clock.now();
    return (open || now - endedAt <= maxResumeMs) && now - lastActivityAt <= maxSilenceMs;
  }

  /** The answer of the server if it forbids a necessary watch. */
  denied(): string | undefined {
    return this.#watches.find(({ optional, denied }) => optional !== true && denied !== undefined)?.denied;
  }

  /**
   * When the watch of this kind that has been silent longest had its last event, on the clock. Undefined if one had
   * none.
   */
  lastHeard(kind: Kind<KubeObject>): number | undefined {
    const times = this.#watches.filter((watch) => watch.kind === kind).map(({ lastActivityAt }) => lastActivityAt);
    return times.reduce((a, b) => (a === undefined || b === undefined ? undefined : Math.min(a, b)));
  }

  async #keepOpen(watch: WatchState, signal: AbortSignal): Promise<void> {
    const { clock, onError, random = Math.random } = this.#options;
    while (!signal.aborted) {
      const openedAt = clock.now();
      try {
        await this.#watchOnce(watch, signal);
        watch.endedAt = watch.open && !watch.isListing && !signal.aborted ? clock.now() : undefined;
        // The server ends each watch after minutes. Without this delay, a watch that ends at once would make a busy
        // loop.
        if (clock.now() - openedAt >= watchBackOff.firstMs) continue;
      } catch (error) {
        if (this.#recordFailure(watch, error)) onError?.(watch.kind, error);
      } finally {
        watch.open = false;
      }
      watch.failures += 1;
      const isLeft = watch.optional === true && watch.denied !== undefined;
      const ms = isLeft
        ? backOffMs(forbiddenBackOff, watch.denials, random)
        : backOffMs(watchBackOff, watch.failures, random);
      await sleepOnClock(clock, ms, signal);
    }
  }

  /** Records a failure, and returns whether to report it to the listener. */
  #recordFailure(watch: WatchState, error: unknown): boolean {
    const wasDenied = watch.denied !== undefined;
    const code = error instanceof KubeError ? error.code : undefined;
    if (code === 'Expired') watch.resourceVersion = undefined;
    watch.denied = error instanceof KubeError && code === 'Forbidden' ? error.message : undefined;
    watch.denials = wasDenied ? watch.denials + 1 : 1;
    watch.broken = true;
    watch.endedAt = undefined;
    return !(watch.optional === true && wasDenied && code === 'Forbidden');
  }

  async #watchOnce(watch: WatchState, signal: AbortSignal): Promise<void> {
    const { kind, scope, resourceVersion } = watch;
    const from = resourceVersion === undefined ? {} : { resourceVersion };
    for await (const event of this.#options.kube.watch(kind, { ...scope, ...from, signal })) {
      watch.lastActivityAt = this.#options.clock.now();
      this.#handleEvent(watch, event);
    }
  }

  #handleEvent(watch: WatchState, event: WatchEvent<KubeObject>): void {
    if (event.type === 'OPEN') {
      watch.open = true;
      watch.denied = undefined;
      if (watch.broken || watch.isListing) this.#options.onGap(watch.kind, watch.resourceVersion === undefined);
      watch.broken = watch.isListing = false;
      return;
    }
    watch.isListing = event.type === 'ADDED' && watch.resourceVersion === undefined;
    const version = event.type === 'BOOKMARK' ? event.resourceVersion : event.object.metadata?.resourceVersion;
    if (!watch.isListing) Object.assign(watch, { resourceVersion: version, failures: 0 });
    if (event.type === 'BOOKMARK' || isFinalUpdateBeforeDeletion(event)) return;
    this.#options.onChange(watch.kind, event.object, event.type);
  }
}

/**
 * Whether this is the kubelet's deletion of a Pod with a grace period of 0 s. DELETED follows within milliseconds, and
 * only that changes something.
 */
const isFinalUpdateBeforeDeletion = ({
  type,
  object: { metadata },
}: Exclude<WatchEvent<KubeObject>, { type: 'OPEN' | 'BOOKMARK' }>) =>
  type === 'MODIFIED' && metadata?.deletionGracePeriodSeconds === 0 && (metadata.finalizers ?? []).length === 0;
