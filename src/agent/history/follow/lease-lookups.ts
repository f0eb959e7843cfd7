// The granted TTLs of leases, which a watch does not carry. Etcd tells them only one at a time.
import { ttlLookupsPerRound, type MemberConnection } from './member-connection.ts';

/** The leases of the source, as far as a change stream has got. It outlasts connections. */
export type LeaseTable = Map<bigint, KnownLease>;

/** What a change stream knows about a lease. */
export interface KnownLease {
  /** Absent: the lease was only listed, and the listener has no grant for it yet. */
  readonly ttl?: bigint;
  /** The last revision with a put that has this lease. Zero: none was seen. */
  readonly lastPutRevision: bigint;
}

/** The TTL that is recorded for a lease that has ended before its own could be read. */
export const fallbackTTLSeconds = 60n;

/** The timeout of a call about leases. The calls of other polls notice earlier that a member hangs. */
export const leaseCallTimeoutMs = 30_000;

/**
 * Looks up granted TTLs, and keeps each answer until its grant is emitted. It outlasts connections: a proxy can end
 * each one after fewer calls than a batch needs.
 */
export class TTLLookups {
  /** How many answers have arrived so far. */
  answerCount = 0;
  readonly #answers = new Map<bigint, bigint>();

  async lookUp(connection: MemberConnection, leases: readonly bigint[]): Promise<ReadonlyMap<bigint, bigint>> {
    // A copy, because another caller can forget an answer meanwhile.
    const ttls = new Map(leases.map((lease) => [lease, this.#answers.get(lease) ?? 0n]));
    const missing = leases.filter((lease) => !this.#answers.has(lease));
    const onTTL = (lease: bigint, ttl: bigint): void => {
      ttls.set(lease, ttl || fallbackTTLSeconds);
      this.#answers.set(lease, ttl || fallbackTTLSeconds);
      this.answerCount += 1;
    };
    // In rounds, so that many requests share one write to the socket.
    while (missing.length > 0)
      await connection.readGrantedTTLs(missing.splice(0, ttlLookupsPerRound), Date.now() + leaseCallTimeoutMs, onTTL);
    return ttls;
  }

  /** Drops the answers for these leases, by default for all. */
  forget(leases: Iterable<bigint> = this.#answers.keys()): void {
    for (const lease of leases) this.#answers.delete(lease);
  }
}
