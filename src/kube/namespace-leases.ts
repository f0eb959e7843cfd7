// Which installation of the operator works in a namespace: the one that holds the Lease there. Two installations can watch the same namespace,
// but only one of them works. All replicas of an installation are the same holder, and each one asks for its share of the namespaces.
import { isInEndingNamespace, KubeError } from '../errors.ts';
import { pause, type Clock } from './clock.ts';
import { HeldLease, isOvertaken } from './held-lease.ts';
import type { Kube } from './kube.ts';
import type { Shares } from './own-shares.ts';

export interface NamespaceLeasesOptions {
  readonly kube: Kube;
  readonly clock: Clock;
  /** The namespaces of this installation. Empty: all. */
  readonly namespaces: readonly string[];
  readonly shares: Pick<Shares, 'isOpen' | 'size' | 'listen'>;
  /** Names this installation: `namespace/name` of the Lease that its replicas share. */
  readonly installation: string;
  /** Called when another installation is found to work there. */
  readonly onOther: (why: string) => void;
  /** The time of day for the Leases. Renewals only need different times. */
  readonly now?: () => Date;
}

/** In each namespace with clusters. */
export const namespaceLease = 'etcdclusters.etcdoperator.dev';

/** Of two installations for all namespaces, only one works at all. This namespace exists in each Kubernetes cluster. */
export const everywhere = { namespace: 'default', name: 'all-namespaces.etcdoperator.dev' };

/** Long, because the namespaces must not change hands while the replicas of an installation restart. */
const durationMs = 60_000;
const renewMs = 30_000;
/** A replica with many namespaces renews five Leases a second, and asks for longer Leases. */
const renewMsPerPlace = 200;
/** Time between our last write and another installation. */
const marginMs = 1_000;

interface Place {
  readonly lease: HeldLease;
  readonly words: string;
  /** No other installation works there before this moment. */
  until: number;
  dueAt: number;
  asking: Promise<void> | undefined;
  /** Why this installation does not work there. */
  trouble: string | undefined;
}

export class NamespaceLeases {
  readonly #options: NamespaceLeasesOptions;
  /** By namespace. */
  readonly #places = new Map<string, Place>();
  readonly #everywhere: Place;

  constructor(options: NamespaceLeasesOptions) {
    this.#options = options;
    this.#everywhere = this.#place(everywhere, 'all namespaces');
    options.shares.listen({
      opened: () => void this.#askOwn(),
      // The next replica possibly asks for a shorter Lease.
      left: (among) => this.#forget((namespace) => among(namespace)),
    });
  }

  /** Whether this installation works in the namespace. Takes or renews the Lease where necessary. Throws if the Lease cannot be read or written. */
  async holds(namespace: string): Promise<boolean> {
    for (const place of this.#placesOf(namespace)) {
      await this.#ask(place);
      if (place.trouble !== undefined) return false;
    }
    return true;
  }

  /** On the clock: no write in this namespace is in progress after this moment. */
  mayWriteUntil(namespace: string): number {
    return Math.min(...this.#placesOf(namespace).map(({ until }) => until - marginMs));
  }

  /** Holds what this installation is for, also while there are no clusters. */
  async keep(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#askOwn();
      // No pass has asked for long: the namespace has no clusters any more.
      this.#forget((_, { until, dueAt }) => Math.max(until, dueAt) + durationMs < this.#options.clock.now());
      await pause(this.#options.clock, renewMs / 6, signal);
    }
  }

  /** Why this installation does not do all that it is for. */
  trouble(): string | undefined {
    return this.#own().find(({ trouble }) => trouble !== undefined)?.trouble;
  }

  /** Several replicas can renew the Lease for all namespaces. One without shares needs none. */
  #own(): readonly Place[] {
    const { namespaces, shares } = this.#options;
    if (namespaces.length === 0) return shares.size() > 0 ? [this.#everywhere] : [];
    return namespaces.filter((namespace) => shares.isOpen(namespace)).map((namespace) => this.#inside(namespace));
  }

  async #askOwn(): Promise<void> {
    await Promise.all(this.#own().map((place) => this.#ask(place).catch(() => undefined)));
  }

  #placesOf(namespace: string): readonly Place[] {
    const inside = this.#inside(namespace);
    return this.#options.namespaces.length === 0 ? [this.#everywhere, inside] : [inside];
  }

  #inside(namespace: string): Place {
    const at = { namespace, name: namespaceLease };
    const place = this.#places.get(namespace) ?? this.#place(at, `the namespace ${namespace}`);
    this.#places.set(namespace, place);
    return place;
  }

  #place(at: { readonly namespace: string; readonly name: string }, words: string): Place {
    const { kube, clock, installation: identity, now } = this.#options;
    const lease = new HeldLease({ kube, clock, ...at, identity, durationMs, now });
    return { lease, words, until: -Infinity, dueAt: -Infinity, asking: undefined, trouble: undefined };
  }

  #forget(isOver: (namespace: string, place: Place) => boolean): void {
    for (const [namespace, place] of this.#places) if (isOver(namespace, place)) this.#places.delete(namespace);
  }

  /** Many passes ask at the same time, and one request is enough for all. */
  async #ask(place: Place): Promise<void> {
    const now = this.#options.clock.now();
    if (now < place.dueAt) return place.asking;
    place.dueAt = now + renewMs;
    place.asking = this.#renew(place, now);
    try {
      await place.asking;
    } catch (error) {
      // The next pass asks again.
      place.dueAt = -Infinity;
      place.trouble = `the operator cannot hold the Lease for ${place.words}: ${String(error)}`;
      throw error;
    }
  }

  async #renew(place: Place, now: number): Promise<void> {
    const everyMs = place === this.#everywhere ? renewMs : Math.max(renewMs, this.#places.size * renewMsPerPlace);
    const lastsMs = (everyMs * durationMs) / renewMs;
    // A renewal can shorten the Lease, also one without an answer.
    place.until = Math.min(place.until, now + lastsMs);
    const renewedAt = await despiteReplicas(() => place.lease.renew(lastsMs)).catch(unlessEnding(now));
    if (renewedAt !== undefined) {
      Object.assign(place, { until: renewedAt + lastsMs, dueAt: now + everyMs, trouble: undefined });
      return;
    }
    const why = idleWords(place.words, place.lease.holder() ?? '');
    if (place.trouble !== why) this.#options.onOther(why);
    place.trouble = why;
    place.until = -Infinity;
  }
}

/** Replicas that get shares at the same moment also renew the Lease for all namespaces at the same moment. */
async function despiteReplicas<T>(renew: () => Promise<T>, tries = 5): Promise<T> {
  try {
    return await renew();
  } catch (error) {
    if (tries === 1 || !isOvertaken(error)) throw error;
    return despiteReplicas(renew, tries - 1);
  }
}

function idleWords(where: string, holder: string): string {
  const [namespace, name] = holder.split('/');
  return (
    `Another operator works in ${where}: ${String(name)} in the namespace ${String(namespace)}. ` +
    'This operator changes nothing there, until the other operator has stopped for one minute.'
  );
}

/** Without its Lease, a namespace can only be deleted: Kubernetes creates nothing there any more. Deletion must not wait for a Lease. */
function unlessEnding(now: number) {
  return (error: unknown): number => {
    if (!(error instanceof KubeError)) throw error;
    const isEnding = error.code === 'NotFound' || isInEndingNamespace(error);
    if (!isEnding) throw error;
    return now;
  };
}
