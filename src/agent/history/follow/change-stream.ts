// Streams the changes of an etcd cluster from 3.4 on through its client port, and gives a listener each entry once. After an error it resumes at another
// member. Where the source cannot continue, it says so, and begins again at the newest revision.
import { setTimeout as delay } from 'node:timers/promises';
import { toHex } from '../../../etcd/endpoint.ts';
import { toEtcdError } from '../../../etcd/grpc-errors.ts';
import type { InterruptionCause } from '../../protocol/record-task.ts';
import type { MemberConnection } from './member-connection.ts';
import { DiscontinuityError, type ChangeListener, type StreamPosition } from './listener.ts';
import { MetadataPoller } from './metadata-poller.ts';
import type { SourceCluster } from './source.ts';
import { WatchTail } from './tail.ts';
import { noDigest } from './transactions.ts';

/** The intervals of a change stream, in milliseconds. */
export interface ChangeStreamIntervals {
  /** Between two polls, and between two linearizable reads. */
  readonly lookMs: number;
  /** Until the first hash, and between two of them. */
  readonly firstHashMs: number;
  readonly hashMs: number;
}

/** The source cluster, listener and intervals of a stream of etcd changes. */
export interface ChangeStreamOptions {
  readonly source: Pick<SourceCluster, 'connect' | 'connectToFollower'>;
  /** The listener gets no entries about users and roles. */
  readonly withoutUsers?: true;
  readonly listener: ChangeListener;
  /** For the digests of transactions. */
  readonly salt: string;
  readonly pace: ChangeStreamIntervals;
  /** The stream polls a last time, and ends. */
  readonly stopping: AbortSignal;
}

const reconnectDelayMs = 250;

/** Delivers all changes of an etcd cluster to a listener, from a watch and from polls, across reconnects. */
export class ChangeStream {
  readonly #options: ChangeStreamOptions;
  /** Where to go on, or why to begin again. */
  #next: StreamPosition | InterruptionCause;
  #nextHashAt: number;

  /** Without a position, it begins at the newest revision. */
  constructor(following: ChangeStreamOptions, position?: StreamPosition) {
    this.#options = following;
    this.#next = position ?? 'NewCluster';
    this.#nextHashAt = performance.now() + following.pace.firstHashMs;
  }

  async run(): Promise<void> {
    const { source, listener, stopping } = this.#options;
    while (!stopping.aborted) {
      try {
        using line = await source.connect();
        await this.#follow(line);
      } catch (error) {
        if (error instanceof DiscontinuityError) this.#next = error.why;
        else listener.onError(toEtcdError('the member', error));
        await delay(reconnectDelayMs);
      }
    }
  }

  async #follow(line: MemberConnection): Promise<void> {
    const { listener, salt } = this.#options;
    listener.onConnected?.((await line.call().identity()).version);
    const position = typeof this.#next === 'string' ? await this.#beginAtNewest(line, this.#next) : this.#next;
    const ending = new AbortController();
    const tail = new WatchTail(line, position, listener, salt, ending.signal);
    try {
      await Promise.race([tail.watch(), this.#runPolls(tail, ending.signal)]);
    } finally {
      ending.abort();
      this.#next = tail.position;
    }
  }

  async #beginAtNewest(line: MemberConnection, cause: InterruptionCause): Promise<StreamPosition> {
    const time = Date.now();
    const position = { revision: await line.call().linearizableRead(), digest: () => noDigest, time };
    this.#options.listener.onBegin(cause, position, toHex(line.memberID));
    return position;
  }

  /** Runs each poll in a loop of its own: a slow one must not make the history lag. */
  async #runPolls(tail: WatchTail, ended: AbortSignal): Promise<void> {
    const { listener, pace, stopping, withoutUsers } = this.#options;
    const looks = new MetadataPoller(tail);
    const signal = AbortSignal.any([stopping, ended]);
    // A poll that fails each time stays an error, also if the others work.
    const untried = new Set<unknown>();
    const repeat = async (look: () => Promise<void>, pauseMs = () => pace.lookMs): Promise<void> => {
      untried.add(look);
      // An abort only ends the pause.
      for (let isLast = false; !isLast; await delay(pauseMs(), undefined, { signal }).catch(() => undefined)) {
        ended.throwIfAborted();
        isLast = stopping.aborted;
        await look();
        if (untried.delete(look) && untried.size === 0) listener.onError(undefined);
      }
    };
    const complete = async (): Promise<void> => {
      const time = Date.now();
      await tail.waitUntilCaughtUp();
      listener.onCaughtUp(time);
    };
    await tail.waitForRevision(0n);
    await Promise.all([
      repeat(complete),
      // A list of 100,000 leases keeps both sides busy.
      repeat(
        () => looks.pollLeases(),
        () => Math.max(pace.lookMs, tail.leases.size / 5),
      ),
      repeat(() => looks.pollCompaction()),
      withoutUsers ?? repeat(() => looks.pollAuth(stopping.aborted)),
      repeat(async () => void this.#hashIfDue(looks)),
    ]);
  }

  /** Takes a HashKV if one is due. The history is good without a hash, so a failure only waits for the next one. */
  async #hashIfDue(looks: MetadataPoller): Promise<void> {
    const { source, pace, stopping } = this.#options;
    if (stopping.aborted || performance.now() < this.#nextHashAt) return;
    this.#nextHashAt = performance.now() + pace.hashMs;
    await looks.pollHash(source).catch(() => undefined);
  }
}
