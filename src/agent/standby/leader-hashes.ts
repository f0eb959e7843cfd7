// Limits the hashes of the leader, or only member, of a large source. It applies no write while it reads all keys.
// Danger avoided: a standby stops the clients of its source again and again.
import type { MemberConnection } from '../history/follow/member-connection.ts';
import type { StandbyTarget } from '../protocol/feed-task.ts';
import { maxHashBytesOnLeader } from '../snapshot/member.ts';
import { abortableSleep } from '../waiting.ts';

/**
 * The backoff before a failed or inconclusive HashKV check is repeated on a source leader with a large database: a multiple of the time that all such hashes
 * took.
 */
const leaderHashBackOff = { factor: 10, maxMs: 3_600_000 };

/** Whether this member of the source is the leader, with a database so large that a HashKV stops its clients for a noticeable time. */
export async function isLargeLeader(connection: MemberConnection): Promise<boolean> {
  const { leader, dbSize } = await connection.call().status();
  return leader === connection.memberID && dbSize > maxHashBytesOnLeader;
}

/**
 * Limits HashKV calls to a source leader with a large database, which stall its clients: remembers which check has passed for one standby, and delays retries.
 */
export class LeaderHashes {
  /** The check that has passed, with the ID of the base. Empty if none has. The operator keeps it for the next feeder. */
  passed: string;
  readonly #base: string;
  readonly #stopping: AbortSignal;
  #spentMs = 0;
  #notBefore = 0;

  constructor({ base, leaderCheck = '' }: StandbyTarget, stopping: AbortSignal) {
    this.passed = leaderCheck;
    this.#base = base;
    this.#stopping = stopping;
  }

  hasPassed(check: string): boolean {
    return this.passed === `${this.#base}/${check}`;
  }

  /** Ends the backoff. Without `check`, the result is of no use to a later feeder. */
  recordPass(check: string | undefined): void {
    if (check !== undefined) this.passed = `${this.#base}/${check}`;
    this.#spentMs = 0;
    this.#notBefore = 0;
  }

  /** Runs calls that hash a large leader. They count as failed until `recordPass`. */
  async run<T>(calls: () => Promise<T>): Promise<T> {
    const start = performance.now();
    try {
      return await calls();
    } finally {
      this.#spentMs += performance.now() - start;
      this.#notBefore = performance.now() + Math.min(leaderHashBackOff.maxMs, leaderHashBackOff.factor * this.#spentMs);
    }
  }

  async waitForBackOff(signal = this.#stopping): Promise<void> {
    const leftMs = this.#notBefore - performance.now();
    if (leftMs > 0) await abortableSleep(leftMs, signal);
    signal.throwIfAborted();
  }
}
