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

/** Asks etcd for the granted TTLs of those leases that `ttls` lacks, and adds them. After an error, it has the ones that were answered. */
export async function lookUpTTLs(
  connection: MemberConnection,
  leases: readonly bigint[],
  ttls: Map<bigint, bigint>,
): Promise<void> {
  const missing = [...new Set(leases)].filter((lease) => !ttls.has(lease));
  // In rounds, so that many requests share one write to the socket.
  while (missing.length > 0)
    await connection.readGrantedTTLs(
      missing.splice(0, ttlLookupsPerRound),
      Date.now() + leaseCallTimeoutMs,
      (lease, ttl) => ttls.set(lease, ttl || fallbackTTLSeconds),
    );
}
