// The open watches of the members, while a revocation waits for their restart. Pure.

/** How many watch streams the members have. etcd does not say whose they are. */
export interface WatchFacts {
  /** By member name. A member is missing if it is not healthy, or its metrics do not answer. */
  readonly streams: Readonly<Record<string, number>>;
  /**
   * Since when each observation has seen as many streams in the whole cluster as a recorder has, all at one member;
   * milliseconds since the epoch.
   */
  readonly likeRecorderSince?: number;
}
