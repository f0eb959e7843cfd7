// Polls the Lease of the replicas, and writes this replica's heartbeats. A heartbeat does not wait for earlier
// requests, so the replica keeps its shards while the API server is slow.
// Danger avoided: answers arrive in any order, and an old table could open a shard that has moved. So a poll only
// returns the answer to a request that was sent during that poll.
import type { Clock } from '../clock.ts';
import type { Lease } from '../objects.ts';
import type { HeldLease } from './held-lease.ts';
import type { OwnedShards } from './owned-shards.ts';
import { replicaGoneAfterMs } from './shard-plan.ts';
import { heartbeatAnnotations, parseShardTable, type ReplicaHeartbeat } from './shard-table.ts';

/** What a replica's heartbeats say, where they go, and which shards they keep. */
export interface HeartbeatOptions {
  readonly clock: Clock;
  readonly lease: HeldLease;
  readonly shards: OwnedShards;
  readonly content: () => Omit<ReplicaHeartbeat, 'count'>;
  /** Whether heartbeats are needed besides those of polls. */
  readonly isNeeded: () => boolean;
  readonly onAnswer: () => void;
}

/** The answer to a read or a heartbeat. */
export interface PolledLease {
  /** Undefined: it does not exist. */
  readonly lease: Lease | undefined;
  /** For a heartbeat: until when the replica can write in the shards that this Lease gives it. */
  readonly validUntil?: number;
}

/** From this time after the last heartbeat on, a poll writes the next one. */
const minIntervalMs = 1_500;
/** This long after the last heartbeat, the next one is sent without a poll. */
const maxIntervalMs = 2_500;

/**
 * The safety margin between a replica's last write and the next owner of its shards.
 * Clocks differ in speed, and a server can finish a write that we gave up.
 */
const marginMs = 1_000;

/** The reads and heartbeats of one replica. */
export class Heartbeats {
  readonly #options: HeartbeatOptions;
  #count = 0;
  /** Undefined: the next poll writes a heartbeat. */
  #lastSent: { readonly state: ReplicaHeartbeat['state']; readonly at: number } | undefined;
  #polledUID: string | undefined;
  #answerPoll: (answer: PolledLease) => void = () => undefined;
  #cancelTimer: () => void = () => undefined;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
  }

  /** Reads the Lease, or writes a heartbeat if one is due. If a later heartbeat is answered first, returns that. */
  async poll(): Promise<PolledLease> {
    const later = new Promise<PolledLease>((resolve) => (this.#answerPoll = resolve));
    const own = this.#isDue() ? this.#send() : this.#options.lease.read().then((lease) => ({ lease }));
    const answer = await Promise.race([own, later]);
    this.#polledUID = answer.lease?.metadata?.uid;
    return answer;
  }

  stop(): void {
    this.#cancelTimer();
  }

  #isDue(): boolean {
    const { clock, shards, content } = this.#options;
    const last = this.#lastSent;
    return last?.state !== content().state || clock.now() - last.at >= minIntervalMs || !shards.isLeaseValid();
  }

  async #send(): Promise<PolledLease> {
    const { clock, lease: held, shards, content, onAnswer } = this.#options;
    this.#count += 1;
    const heartbeat = { ...content(), count: this.#count };
    const validUntil = clock.now() + replicaGoneAfterMs - marginMs;
    this.#lastSent = { state: heartbeat.state, at: clock.now() };
    this.#cancelTimer();
    this.#cancelTimer = clock.after(maxIntervalMs, () => this.#sendOverdue());
    const lease = await held.touch(heartbeatAnnotations(heartbeat)).catch((error: unknown) => {
      this.#lastSent = undefined;
      throw error;
    });
    onAnswer();
    // After an expiry, shards have possibly moved. Then only a poll renews the ownership, together with its table.
    if (shards.isLeaseValid() && this.#isStillShared(lease)) shards.keepUntil(validUntil);
    return { lease, validUntil };
  }

  #sendOverdue(): void {
    // The error is dropped: the next poll writes a heartbeat too, and reports a failure that lasts.
    if (this.#options.isNeeded()) this.#send().then(this.#answerPoll, () => undefined);
  }

  /** Whether this is the Lease of the last poll, and it still has a table. */
  #isStillShared(lease: Lease | undefined): boolean {
    return lease !== undefined && lease.metadata?.uid === this.#polledUID && parseShardTable(lease) !== undefined;
  }
}
