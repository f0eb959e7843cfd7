// The watch on the source, into a spool. It ends where the source cannot continue it.
import { randomUUID } from 'node:crypto';
import { Follower } from '../history/follow/follower.ts';
import type { Listener } from '../history/follow/listener.ts';
import { noDigest } from '../history/follow/transactions.ts';
import type { Cause } from '../protocol/record-task.ts';
import { Spool } from './spool.ts';
import type { FeedTools } from './tools.ts';
import { diskFull, Halt, ofSource, type Problem } from './trouble.ts';

/** The intervals of the change stream. It takes no hashes: the feeder compares them by itself. */
const pace = { lookMs: 1_000, firstHashMs: Infinity, hashMs: Infinity };

/** Streams the changes of the source into a spool. */
export class Reading implements Disposable {
  readonly spool: Spool;
  /** The watch runs: the spool gets each later write. */
  isWatching = false;
  /** The last revision that the spool has got. */
  heard = 0n;
  /** Why the watch has ended for good. Nothing follows what the spool has. */
  end: Halt | undefined;
  #problem: Problem | undefined;
  #hasBegun: boolean;
  readonly #stopping = new AbortController();

  /** Without a revision, it begins at the newest one. */
  constructor({ source, folder, limits, bell }: FeedTools, after?: bigint) {
    this.spool = new Spool(folder, limits);
    this.#hasBegun = after !== undefined;
    const stopping = this.#stopping.signal;
    const ifRunning = (change: () => unknown): void => {
      if (!stopping.aborted) change();
      bell.ring();
    };
    const listener: Listener = {
      begin: (cause) => ifRunning(() => this.#begin(cause)),
      hear: (entries, { revision }) => ifRunning(() => ((this.heard = revision), this.spool.add(entries))),
      complete: (time) => ifRunning(() => ((this.isWatching = true), this.spool.complete(time))),
      room: () => bell.until(() => !this.spool.isFull, stopping),
      trouble: (error) => ifRunning(() => (this.#problem = error && ofSource(error))),
    };
    const following = { source, listener, salt: randomUUID(), pace, stopping, withoutUsers: true } as const;
    const position = after === undefined ? undefined : { revision: after, digest: () => noDigest, time: 0 };
    void new Follower(following, position).run();
  }

  get problem(): Problem | undefined {
    return this.spool.isFull ? diskFull() : this.#problem;
  }

  [Symbol.dispose](): void {
    this.#stopping.abort();
    this.spool[Symbol.dispose]();
  }

  #begin(cause: Cause): void {
    if (this.#hasBegun) {
      this.end = haltOf(cause);
      this.#stopping.abort();
    }
    this.#hasBegun = true;
  }
}

function haltOf(cause: Cause): Halt {
  if (cause === 'Compacted') return new Halt(cause, 'The source has compacted revisions that the copy does not have.');
  if (cause === 'RevisionSkipped') return new Halt(cause, 'The source has left out a revision.');
  return new Halt('OtherHistory', 'At the last revision of the copy, the source has another write than the copy.');
}
