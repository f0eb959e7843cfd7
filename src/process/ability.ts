// Whether this replica is able to work. If not, and others are, they get its shares of the namespaces.

export interface Fitness {
  /** Milliseconds that only increase. */
  readonly now: number;
  readonly isWatching: boolean;
  /** A pass hangs. */
  readonly isStuck: boolean;
  /** The replica renews the Lease, so the API server answers. */
  readonly isInTouch: boolean;
}

/** Watches break whenever an API server restarts, and open again within 10 s. */
const patienceMs = 30_000;

export function ability(): (fitness: Fitness) => boolean {
  /** Undefined: this replica has never watched. */
  let excusedAt: number | undefined;
  return ({ now, isWatching, isStuck, isInTouch }) => {
    if (isWatching || (!isInTouch && excusedAt !== undefined)) excusedAt = now;
    return !isStuck && excusedAt !== undefined && now - excusedAt < patienceMs;
  };
}
