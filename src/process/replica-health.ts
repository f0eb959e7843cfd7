// Whether this replica is able to work. If not, and others are, they get its shards of the namespaces.

/** The facts that decide whether this operator replica can work: its watches, hanging reconciles and Lease renewals. */
export interface ReplicaHealth {
  /** Monotonic time in milliseconds. */
  readonly now: number;
  readonly isWatching: boolean;
  /** A reconcile hangs. */
  readonly isStuck: boolean;
  /** The replica renews the Lease, so the API server answers. */
  readonly isInTouch: boolean;
}

/** How long watches may be down. They break whenever an API server restarts, and open again within 10 s. */
const watchOutageToleranceMs = 30_000;

/**
 * Returns a stateful check: the replica can work unless a reconcile hangs, or its watches stay down while the API
 * server answers.
 */
export function createCanWorkCheck(): (fitness: ReplicaHealth) => boolean {
  /** When the watches last worked, or the API server was unreachable. Undefined: this replica has never watched. */
  let excusedAt: number | undefined;
  return ({ now, isWatching, isStuck, isInTouch }) => {
    if (isWatching || (!isInTouch && excusedAt !== undefined)) excusedAt = now;
    return !isStuck && excusedAt !== undefined && now - excusedAt < watchOutageToleranceMs;
  };
}
