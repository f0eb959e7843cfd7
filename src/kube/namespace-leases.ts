// Which installation of the operator works in a namespace: the one that holds the Lease there. Two installations can watch the same namespace,
// but only one of them works. All replicas of an installation are the same holder, because only their leader asks.
import { isInEndingNamespace, KubeError } from '../errors.ts';
import { pause, type Clock } from './clock.ts';
import { HeldLease } from './held-lease.ts';
import type { Kube } from './kube.ts';

export interface NamespaceLeasesOptions {
  readonly kube: Kube;
  readonly clock: Clock;
  /** The namespaces of this installation. Empty: all. */
  readonly namespaces: readonly string[];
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
/** Time between our last write and another installation. */
const marginMs = 1_000;

interface Place {
  readonly lease: HeldLease;
  readonly words: string;
  /** When the last successful renewal was sent. */
  renewedAt: number;
  askedAt: number;
  asking: Promise<void> | undefined;
  /** Why this installation does not work there. */
  trouble: string | undefined;
}

export class NamespaceLeases {
  readonly #options: NamespaceLeasesOptions;
  readonly #places = new Map<string, Place>();

  constructor(options: NamespaceLeasesOptions) {
    this.#options = options;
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
    return Math.min(...this.#placesOf(namespace).map(({ renewedAt }) => renewedAt + durationMs - marginMs));
  }

  /** Holds what this installation is for, also while there are no clusters. */
  async keep(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await Promise.all(this.#own().map((place) => this.#ask(place).catch(() => undefined)));
      await pause(this.#options.clock, renewMs, signal);
    }
  }

  /** Why this installation does not do all that it is for. */
  trouble(): string | undefined {
    return this.#own().find(({ trouble }) => trouble !== undefined)?.trouble;
  }

  #own(): readonly Place[] {
    const { namespaces } = this.#options;
    return namespaces.length === 0 ? [this.#everywhere()] : namespaces.map((namespace) => this.#inside(namespace));
  }

  #placesOf(namespace: string): readonly Place[] {
    const inside = this.#inside(namespace);
    return this.#options.namespaces.length === 0 ? [this.#everywhere(), inside] : [inside];
  }

  #everywhere = (): Place => this.#place(everywhere, 'all namespaces');

  #inside = (namespace: string): Place =>
    this.#place({ namespace, name: namespaceLease }, `the namespace ${namespace}`);

  #place(at: { readonly namespace: string; readonly name: string }, words: string): Place {
    const key = `${at.namespace}/${at.name}`;
    const { kube, clock, installation: identity, now } = this.#options;
    const place = this.#places.get(key) ?? {
      lease: new HeldLease({ kube, clock, ...at, identity, durationMs, now }),
      words,
      renewedAt: -Infinity,
      askedAt: -Infinity,
      asking: undefined,
      trouble: undefined,
    };
    this.#places.set(key, place);
    return place;
  }

  /** Many passes ask at the same time, and one request is enough for all. */
  async #ask(place: Place): Promise<void> {
    if (this.#options.clock.now() - place.askedAt < renewMs) return place.asking;
    place.askedAt = this.#options.clock.now();
    place.asking = this.#renew(place);
    try {
      await place.asking;
    } catch (error) {
      // The next pass asks again.
      place.askedAt = -Infinity;
      place.trouble = `the operator cannot hold the Lease for ${place.words}: ${String(error)}`;
      throw error;
    }
  }

  async #renew(place: Place): Promise<void> {
    const renewedAt = await place.lease.renew().catch(unlessEnding(this.#options.clock.now()));
    if (renewedAt !== undefined) {
      place.renewedAt = renewedAt;
      place.trouble = undefined;
      return;
    }
    const why = idleWords(place.words, place.lease.holder() ?? '');
    if (place.trouble !== why) this.#options.onOther(why);
    place.trouble = why;
    place.renewedAt = -Infinity;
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
