// Which installation of the operator works in a namespace: the one that holds the Lease there. Two installations can
// watch the same namespace, but only one of them works. All replicas of an installation are the same holder, and each
// one asks for the namespaces of its shards.
// Danger avoided: whoever has `edit` in a namespace can write its Leases. So no Lease stops the work in another
// namespace.
import { isTerminatingNamespaceError, KubeError } from '../../errors.ts';
import { sleepOnClock, type Clock } from '../clock.ts';
import { HeldLease, isWriteConflict, type HeldLeaseOptions } from './held-lease.ts';
import { observationAnnotations, type ObservationAges } from './observation-ages.ts';
import type { Kube } from '../kube.ts';
import type { Shards } from './owned-shards.ts';

export interface NamespaceLeasesOptions {
  readonly kube: Kube;
  readonly clock: Clock;
  /** The namespaces of this installation. Empty: all. */
  readonly namespaces: readonly string[];
  readonly shards: Pick<Shards, 'isOpen' | 'size' | 'listen'>;
  /** Names this installation: `namespace/name` of the Lease that its replicas share. */
  readonly installation: string;
  /** Called when another installation is found to work there. */
  readonly onOther: (why: string) => void;
  /** Published with each renewal of the namespace's Lease. */
  readonly observationAges?: (namespace: string) => ObservationAges;
  /** The time of day for the Leases. Renewals only need different times. */
  readonly now?: () => Date;
}

/** The name of the Lease in each namespace with clusters. */
export const namespaceLeaseName = 'etcdclusters.etcdoperator.dev';

/** The Lease of installations that watch all namespaces: its holder has the first choice of each free namespace. */
export const allNamespacesLease = { namespace: 'default', name: 'all-namespaces.etcdoperator.dev' };

/** What messages call the scope of `allNamespacesLease`. */
const allNamespacesLabel = 'all namespaces';

/**
 * The default Lease duration. Long, because the namespaces must not change hands while the replicas of an installation
 * restart.
 */
const durationMs = 60_000;
/** The longest Lease duration: what a replica with 18,000 namespaces asks for. */
const maxDurationMs = 7_200_000;
/** The default time between two renewals of a namespace's Lease. */
const renewMs = 30_000;
/**
 * The share of the renewal interval for each namespace Lease: a replica with many namespaces renews five a second, and
 * asks for longer Leases.
 */
const renewMsPerLease = 200;
/**
 * The safety margin between our last write in a namespace and the time when another installation can take its Lease.
 */
const marginMs = 1_000;
/** How long the holder of `allNamespacesLease` has to take a free namespace. */
const firstChoiceMs = 10_000;
/** How long another installation has to finish the deletion of a namespace, in which no Lease can exist. */
const deletionGraceMs = 300_000;

/**
 * This installation's state for one namespace's Lease: until when it is safe, when it is due, and why it is not held.
 */
interface LeaseState {
  readonly lease: HeldLease;
  readonly description: string;
  /** No other installation works there before this time. */
  until: number;
  dueAt: number;
  asking: Promise<void> | undefined;
  /** Why this installation does not work there. */
  lastError: string | undefined;
  /** Since when the Lease has been missing or without a holder, and not taken by this installation. */
  freeSince: number | undefined;
}

/** Holds a Lease in each namespace, so that only one installation of the operator works there. */
export class NamespaceLeases {
  readonly #options: NamespaceLeasesOptions;
  /** By namespace. */
  readonly #leases = new Map<string, LeaseState>();
  readonly #allNamespaces: LeaseState;

  constructor(options: NamespaceLeasesOptions) {
    this.#options = options;
    this.#allNamespaces = this.#newState(allNamespacesLease, allNamespacesLabel, durationMs);
    options.shards.listen({
      opened: () => void this.#renewOwn(),
      // The next replica possibly asks for a shorter Lease.
      left: (among) => this.#forget((namespace) => among(namespace)),
    });
  }

  /**
   * Whether this installation works in the namespace. Takes or renews the Lease where necessary. Throws if the Lease
   * cannot be read or written.
   */
  async holds(namespace: string): Promise<boolean> {
    // A quota in `default` can refuse this Lease, and the one of the namespace is enough.
    if (this.#options.namespaces.length === 0) await this.#renewIfDue(this.#allNamespaces).catch(() => undefined);
    // Another replica can have the shard by now, and a renewal could shorten its Lease.
    if (!this.#options.shards.isOpen(namespace)) return false;
    const place = this.#stateOf(namespace);
    await this.#renewIfDue(place);
    return place.lastError === undefined;
  }

  /** On the clock: the time by which all writes in this namespace must have ended. */
  mayWriteUntil(namespace: string): number {
    return this.#stateOf(namespace).until - marginMs;
  }

  /** Renews the Leases that this installation is configured for, also while there are no clusters. */
  async keepRenewing(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#renewOwn();
      // No reconcile has asked for long: the namespace has no clusters any more.
      this.#forget((_, { until, dueAt }) => Math.max(until, dueAt) + durationMs < this.#options.clock.now());
      await sleepOnClock(this.#options.clock, renewMs / 6, signal);
    }
  }

  /**
   * For the readiness probe: why this installation works nowhere. The Leases of one namespace never decide this for
   * others.
   */
  unreadyReason(): string | undefined {
    const { namespaces } = this.#options;
    if (namespaces.length === 0) return this.#isRedundant() ? this.#allNamespaces.lastError : undefined;
    const problems = namespaces.map((namespace) => this.#leases.get(namespace)?.lastError);
    return problems.includes(undefined) ? undefined : problems[0];
  }

  /**
   * Another installation for all namespaces has proved that it exists, by a Lease outside of `default`, and has left
   * none to this replica.
   */
  #isRedundant(): boolean {
    const rival = this.#rival();
    const places = [...this.#leases];
    const isProof = ([namespace, { lease }]: [string, LeaseState]): boolean =>
      namespace !== allNamespacesLease.namespace && lease.holder() === rival;
    return rival !== undefined && places.some(isProof) && places.every(([, { until }]) => until === -Infinity);
  }

  /** The holder of `allNamespacesLease`, if that is another installation. */
  #rival(): string | undefined {
    return this.#otherHolder(this.#allNamespaces);
  }

  #otherHolder({ lease }: LeaseState): string | undefined {
    const holder = lease.holder();
    return holder === '' || holder === this.#options.installation ? undefined : holder;
  }

  /**
   * The configured Leases that this replica renews. Several replicas can renew the one for all namespaces. One without
   * shards needs none.
   */
  #ownLeases(): readonly LeaseState[] {
    const { namespaces, shards } = this.#options;
    if (namespaces.length === 0) return shards.size() > 0 ? [this.#allNamespaces] : [];
    return namespaces.filter((namespace) => shards.isOpen(namespace)).map((namespace) => this.#stateOf(namespace));
  }

  /** Renews the configured Leases. An error is not thrown: it is kept in the Lease's `lastError`. */
  async #renewOwn(): Promise<void> {
    await Promise.all(this.#ownLeases().map((place) => this.#renewIfDue(place).catch(() => undefined)));
  }

  #stateOf(namespace: string): LeaseState {
    const { observationAges } = this.#options;
    const annotationsAt =
      observationAges && ((renewTime: string) => observationAnnotations(observationAges(namespace), renewTime));
    const at = { namespace, name: namespaceLeaseName, annotationsAt };
    return this.#leases.getOrInsertComputed(namespace, () =>
      this.#newState(at, `the namespace ${namespace}`, maxDurationMs),
    );
  }

  #newState(
    at: Pick<HeldLeaseOptions, 'namespace' | 'name' | 'annotationsAt'>,
    description: string,
    longestMs: number,
  ): LeaseState {
    const { kube, clock, installation: identity, now } = this.#options;
    const lease = new HeldLease({ kube, clock, ...at, identity, durationMs, maxDurationMs: longestMs, now });
    const unknown = { asking: undefined, lastError: undefined, freeSince: undefined };
    return { lease, description, until: -Infinity, dueAt: -Infinity, ...unknown };
  }

  #forget(isOver: (namespace: string, place: LeaseState) => boolean): void {
    for (const [namespace, place] of this.#leases) if (isOver(namespace, place)) this.#leases.delete(namespace);
  }

  /** Renews the Lease if that is due. Concurrent reconciles share one request. */
  async #renewIfDue(state: LeaseState): Promise<void> {
    const now = this.#options.clock.now();
    if (now < state.dueAt) return state.asking;
    state.dueAt = now + renewMs;
    state.asking = this.#renew(state, now);
    try {
      await state.asking;
    } catch (error) {
      // The next reconcile asks again, if it depends on this Lease.
      if (state !== this.#allNamespaces) state.dueAt = -Infinity;
      state.lastError = `the operator cannot hold the Lease for ${state.description}: ${String(error)}`;
      throw error;
    }
  }

  async #renew(state: LeaseState, now: number): Promise<void> {
    if (await this.#yieldsToRival(state, now)) {
      Object.assign(state, {
        until: -Infinity,
        dueAt: now + firstChoiceMs,
        lastError: this.#allNamespaces.lastError ?? '',
      });
      return;
    }
    const everyMs = state === this.#allNamespaces ? renewMs : this.#renewalMs();
    const lastsMs = (everyMs * durationMs) / renewMs;
    // A renewal can shorten the Lease, also one without an answer.
    state.until = Math.min(state.until, now + lastsMs);
    const renewedAt = await retryOnConflict(() => state.lease.renew(lastsMs)).catch((error: unknown) =>
      this.#withoutLease(state, now, error),
    );
    if (renewedAt !== undefined) {
      Object.assign(state, { until: renewedAt + lastsMs, dueAt: now + everyMs, lastError: undefined });
      state.freeSince = undefined;
      return;
    }
    const why = formatOtherOperatorMessage(state, this.#otherHolder(state) ?? this.#rival() ?? '');
    if (state.lastError !== why) this.#options.onOther(why);
    state.lastError = why;
    state.until = -Infinity;
  }

  #renewalMs(): number {
    return Math.min((maxDurationMs * renewMs) / durationMs, Math.max(renewMs, this.#leases.size * renewMsPerLease));
  }

  /**
   * True while the holder of `allNamespacesLease` has the first choice of this namespace. What this installation holds,
   * it keeps.
   */
  async #yieldsToRival(state: LeaseState, now: number): Promise<boolean> {
    if (state === this.#allNamespaces || this.#rival() === undefined || state.until > now) return false;
    const isFree = ((await state.lease.read())?.spec?.holderIdentity ?? '') === '';
    state.freeSince = isFree ? (state.freeSince ?? now) : undefined;
    return state.freeSince !== undefined && now < state.freeSince + firstChoiceMs;
  }

  /**
   * Decides who works in a terminating namespace: it takes no Lease, and its deletion must not wait for one. Its last
   * holder goes first.
   */
  #withoutLease(state: LeaseState, now: number, error: unknown): number | undefined {
    const isEnding = error instanceof KubeError && (error.code === 'NotFound' || isTerminatingNamespaceError(error));
    if (!isEnding) throw error;
    const isOurs = state.until > now || (this.#otherHolder(state) ?? this.#rival()) === undefined;
    state.freeSince ??= now;
    return isOurs || now >= state.freeSince + deletionGraceMs ? now : undefined;
  }
}

/**
 * Retries after a write conflict. Replicas that get shards at the same time also renew the Lease for all namespaces at
 * the same time.
 */
async function retryOnConflict<T>(renew: () => Promise<T>, tries = 5): Promise<T> {
  try {
    return await renew();
  } catch (error) {
    if (tries === 1 || !isWriteConflict(error)) throw error;
    return retryOnConflict(renew, tries - 1);
  }
}

/**
 * The message that another installation of the operator holds a namespace's Lease, and what this one does meanwhile.
 * The holder is any text that somebody has written, so only the length of two names is quoted.
 */
function formatOtherOperatorMessage({ description, lease }: LeaseState, holder: string): string {
  const [namespace, name] = holder.slice(0, 317).split('/');
  const minutes = Math.ceil(lease.durationMs() / 60_000);
  const time = minutes === 1 ? 'one minute' : `${String(minutes)} minutes`;
  const effect =
    description === allNamespacesLabel
      ? 'This operator works only in namespaces that the other operator does not take.'
      : `This operator changes nothing there, until the other operator has stopped for ${time}.`;
  return `Another operator works in ${description}: ${String(name)} in the namespace ${String(namespace)}. ${effect}`;
}
