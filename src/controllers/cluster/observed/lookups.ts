// The failed DNS lookups in the logs of members. etcd has no metric for them. Pure.

/** What the logs of the members say about DNS. */
export interface LookupFacts {
  /** When the logs were read, or when a member was first seen unhealthy; milliseconds since the epoch. */
  readonly at: number;
  /** By member whose log was read: whether it has just failed to resolve the name of another member. */
  readonly failed: Readonly<Record<string, boolean>>;
}

/**
 * Whether a log has a failed lookup of one of these hosts. The Go of early etcd 3.4 names no host if a lookup times
 * out, and no address either, unlike for a connection that times out.
 */
export const hasFailedLookup = (log: string, hosts: readonly string[]): boolean =>
  log.includes('dial tcp: i/o timeout') ||
  [...log.matchAll(/dial tcp: lookup ([\w.-]+)/g)].some(([, host = '']) => hosts.includes(host));
