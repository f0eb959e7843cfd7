// Streams the changes of an etcd cluster from 3.4 on through its client port, and gives a listener each entry once.
// After an error it resumes at another member. Where the source cannot continue, or the backlog is too large, it says
// so, and begins again at the newest revision.
import { toHex } from '../../../etcd/endpoint.ts';
import { toEtcdError } from '../../../etcd/grpc-errors.ts';
import { exponentialDelayMs } from '../../../values/backoff.ts';
import { abortableSleep } from '../../waiting.ts';
import { defaultBacklogLimits, type BacklogLimits } from './backlog.ts';
import { BacklogGuard } from './backlog-guard.ts';
import { CallRetrier } from './call-retrier.ts';
import { LeasePoller } from './lease-poller.ts';
import { TTLLookups, type LeaseTable } from './lease-lookups.ts';
import type { InterruptionCause } from '../../protocol/record-task.ts';
import type { MemberConnection } from './member-connection.ts';
import { DiscontinuityError, type ChangeListener, type StreamPosition } from './listener.ts';
import { MetadataPoller } from './metadata-poller.ts';
import type { SourceCluster } from './source.ts';
import { WatchTail } from './tail.ts';
import { noDigest } from './transactions.ts';

/** How often a stream of etcd changes polls the cluster and takes a hash, in milliseconds. */
export interface ChangeStreamIntervals {
  /** The interval between two polls, and between two linearizable reads. */
  readonly lookMs: number;
  /** The time until the first hash. Infinity: no hashes. */
  readonly firstHashMs: number;
  /** The longest time between two hashes. */
  readonly hashMs: number;
}

export interface ChangeStreamOptions {
  readonly source: Pick<SourceCluster, 'connect' | 'connectToFollower' | 'connectToMember'>;
  /** The listener gets no entries about users and roles. */
  readonly withoutUsers?: true;
  readonly listener: ChangeListener;
  /** The salt for the digests of transactions. */
  readonly salt: string;
  readonly pace: ChangeStreamIntervals;
  readonly backlogLimits?: BacklogLimits | undefined;
  /** When this signal aborts, the stream polls a last time, and ends. */
  readonly stopping: AbortSignal;
}

/**
 * The backoff before a change stream reconnects. It doubles with each watch that ends before it has caught up: for a
 * new one, etcd reads the whole backlog again and blocks writes meanwhile.
 */
const reconnectBackOff = { firstMs: 250, maxMs: 60_000 };
/**
 * How long calls to the watched member can fail before a change stream tries another. Doubles with each watch that ends
 * before it catches up.
 */
const failoverBackOff = { firstMs: 2_500, maxMs: 600_000 };
/** How long a watch that owes a revision can be silent. Doubles with each watch that ends before it catches up. */
const silenceBackOff = { firstMs: 30_000, maxMs: 600_000 };

/** A watch that brings so many revisions and TTLs resets the backoffs: a proxy can end connections by a count. */
const minProgress = 100;

/** How many poll intervals a watch can lag before its backlog is checked. */
const pollsPerBacklogCheck = 5;

/** Delivers all changes of an etcd cluster to a listener, from a watch and from polls, across reconnects. */
export class ChangeStream {
  readonly #options: ChangeStreamOptions;
  /** Where to go on, or why to begin again. */
  #next: StreamPosition | InterruptionCause;
  #nextHashAt: number;
  readonly #startedAt = performance.now();
  readonly #leases: LeaseTable = new Map();
  readonly #lookups = new TTLLookups();
  readonly #backlog: BacklogGuard;
  /** How many watches in a row have ended before they had caught up or made progress. */
  #failedWatches = 0;

  /** Without a position, it begins at the newest revision. */
  constructor(options: ChangeStreamOptions, position?: StreamPosition) {
    this.#options = options;
    this.#next = position ?? 'NewCluster';
    const { pace, backlogLimits = defaultBacklogLimits } = options;
    this.#nextHashAt = performance.now() + pace.firstHashMs;
    this.#backlog = new BacklogGuard(backlogLimits, pollsPerBacklogCheck * pace.lookMs);
  }

  async run(): Promise<void> {
    const { stopping } = this.#options;
    let replacement: MemberConnection | undefined;
    while (!stopping.aborted) {
      const failedBefore = this.#failedWatches;
      using connections = new DisposableStack();
      let connection: MemberConnection | undefined;
      try {
        connection = connections.use(replacement) ?? (await this.#connect(connections));
        replacement = undefined;
        replacement = await this.#follow(connection);
      } catch (error) {
        await this.#handleError(error, connection);
        connections.dispose();
        const doublings = this.#failedWatches > failedBefore ? failedBefore : 0;
        await abortableSleep(exponentialDelayMs(reconnectBackOff, doublings), stopping);
      }
    }
    replacement?.[Symbol.dispose]();
  }

  /** Connects once the listener has room. With a backlog it prefers a follower: a leader's crash stops all clients. */
  async #connect(connections: DisposableStack): Promise<MemberConnection> {
    const { source, listener } = this.#options;
    await listener.waitForCapacity();
    const first = connections.use(await source.connect());
    if (typeof this.#next === 'string' || !(await this.#backlog.needsFollower(first, this.#next.revision)))
      return first;
    // If no follower answers, the leader has to do.
    return connections.use(await source.connectToFollower(first, first.memberID).catch(() => undefined)) ?? first;
  }

  async #handleError(error: unknown, connection: MemberConnection | undefined): Promise<void> {
    const { source, listener, stopping } = this.#options;
    if (error instanceof DiscontinuityError) {
      this.#next = error.why;
      // The next watch has no backlog, so it needs no backoff.
      if (error.why === 'Backlog') this.#failedWatches = 0;
      return;
    }
    listener.onError(toEtcdError('The member', error));
    if (connection !== undefined) await this.#backlog.waitIfMemberLost(connection, source, stopping);
  }

  /** Follows one member until the stream stops, or resolves to the connection to fail over to. */
  async #follow(connection: MemberConnection): Promise<MemberConnection | undefined> {
    const { source, listener, salt, stopping } = this.#options;
    listener.onConnected?.((await connection.call().identity()).version);
    const position = await this.#startPosition(connection);
    const backlog = this.#backlog;
    const ending = new AbortController();
    const ended = ending.signal;
    const doublings = this.#failedWatches++;
    await backlog.admit(connection, position.revision);
    const failoverMs = exponentialDelayMs(failoverBackOff, doublings);
    const retrier = new CallRetrier({
      connection,
      source,
      listener,
      failoverMs,
      ended: AbortSignal.any([ended, stopping]),
    });
    const lookups = this.#lookups;
    const answersBefore = lookups.answerCount;
    const tail = new WatchTail(
      { connection, listener, salt, leases: this.#leases, lookups, retrier, backlog, ended },
      position,
    );
    try {
      const watching = tail.watch(exponentialDelayMs(silenceBackOff, doublings));
      return await Promise.race([watching, retrier.replacement, this.#runPolls(tail, retrier, ended)]);
    } finally {
      ending.abort();
      this.#next = tail.position;
      const progress = Number(tail.position.revision - position.revision) + lookups.answerCount - answersBefore;
      if (progress >= minProgress) this.#failedWatches = 0;
    }
  }

  /** Where the watch begins: at the known position, or else at the newest revision. */
  async #startPosition(connection: MemberConnection): Promise<StreamPosition> {
    const time = Date.now();
    const revision = await connection.call().linearizableRead();
    if (typeof this.#next !== 'string') {
      // A watch from a revision that the member does not have yet waits without a word.
      if (revision < this.#next.revision) throw new DiscontinuityError('Diverged');
      return this.#next;
    }
    const cause = this.#next;
    const position = { revision, digest: () => noDigest, time };
    this.#next = position;
    this.#backlog.markCaughtUp(performance.now());
    this.#leases.clear();
    this.#lookups.forget();
    this.#options.listener.onBegin(cause, position, toHex(connection.memberID));
    return position;
  }

  /** Runs each poll in a loop of its own: a slow one must not make the history lag. */
  async #runPolls(tail: WatchTail, retrier: CallRetrier, ended: AbortSignal): Promise<undefined> {
    const { listener, pace, stopping, withoutUsers } = this.#options;
    const poller = new MetadataPoller(tail);
    const leases = new LeasePoller(tail, this.#leases, this.#lookups);
    const signal = AbortSignal.any([stopping, ended]);
    // A poll that fails each time stays an error, also if the others work.
    const untried = new Set<unknown>();
    const repeat = async (poll: () => Promise<void>, pauseMs = () => pace.lookMs): Promise<void> => {
      untried.add(poll);
      for (let isLast = false; !isLast; await abortableSleep(pauseMs(), signal)) {
        ended.throwIfAborted();
        isLast = stopping.aborted;
        await retrier.retry(poll);
        ended.throwIfAborted();
        untried.delete(poll);
        if (untried.size === 0 && !retrier.isFailing) listener.onError(undefined);
      }
    };
    const complete = async (): Promise<void> => {
      const time = Date.now();
      const askedAt = performance.now();
      await tail.waitUntilCaughtUp();
      this.#backlog.markCaughtUp(askedAt);
      this.#failedWatches = 0;
      listener.onCaughtUp(time);
    };
    await tail.waitForRevision(0n);
    await Promise.all([
      repeat(complete),
      // A list of 100,000 leases keeps both sides busy.
      repeat(
        () => leases.poll(),
        () => Math.max(pace.lookMs, this.#leases.size / 5),
      ),
      repeat(() => leases.emitPendingGrants()),
      repeat(() => poller.pollCompaction()),
      withoutUsers ?? repeat(() => poller.pollAuth(stopping.aborted)),
      repeat(async () => void this.#hashIfDue(poller)),
    ]);
  }

  /** Takes a HashKV if one is due. The history is good without a hash, so a failure only waits for the next one. */
  async #hashIfDue(poller: MetadataPoller): Promise<void> {
    const { source, pace, stopping } = this.#options;
    if (stopping.aborted || pace.hashMs === Infinity) return;
    await poller.pollCompactionHash().catch(() => undefined);
    if (performance.now() < this.#nextHashAt) return;
    // The interval doubles up to its limit: the first hash is often of an empty database, and proves nothing.
    this.#nextHashAt = performance.now() + Math.min(pace.hashMs, performance.now() - this.#startedAt);
    await poller.pollHash(source).catch(() => undefined);
  }
}
