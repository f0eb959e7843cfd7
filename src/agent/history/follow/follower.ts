// Streams the changes of an etcd cluster from 3.4 on through its client port, and gives a listener each entry once. After an error it resumes at another
// member. Where the source cannot continue, it says so, and begins again at the newest revision.
import { setTimeout as delay } from 'node:timers/promises';
import { toHex } from '../../../etcd/endpoint.ts';
import { etcdError } from '../../../etcd/grpc-errors.ts';
import type { Cause } from '../../protocol/record-task.ts';
import type { Line } from './line.ts';
import { Broken, type Listener, type Position } from './listener.ts';
import { Looks } from './looks.ts';
import type { Source } from './source.ts';
import { Tail } from './tail.ts';
import { noDigest } from './transactions.ts';

/** The intervals of a change stream, in milliseconds. */
export interface FollowerPace {
  /** Between two polls, and between two linearizable reads. */
  readonly lookMs: number;
  /** Until the first hash, and between two of them. */
  readonly firstHashMs: number;
  readonly hashMs: number;
}

export interface Following {
  readonly source: Pick<Source, 'connect' | 'connectToFollower'>;
  /** The listener gets no entries about users and roles. */
  readonly withoutUsers?: true;
  readonly listener: Listener;
  /** For the digests of transactions. */
  readonly salt: string;
  readonly pace: FollowerPace;
  /** The stream polls a last time, and ends. */
  readonly stopping: AbortSignal;
}

const againMs = 250;

/** Delivers all changes of an etcd cluster to a listener, from a watch and from polls, across reconnects. */
export class Follower {
  readonly #following: Following;
  /** Where to go on, or why to begin again. */
  #next: Position | Cause;
  #hashAt: number;

  /** Without a position, it begins at the newest revision. */
  constructor(following: Following, position?: Position) {
    this.#following = following;
    this.#next = position ?? 'NewCluster';
    this.#hashAt = performance.now() + following.pace.firstHashMs;
  }

  async run(): Promise<void> {
    const { source, listener, stopping } = this.#following;
    while (!stopping.aborted) {
      try {
        using line = await source.connect();
        await this.#follow(line);
      } catch (error) {
        if (error instanceof Broken) this.#next = error.why;
        else listener.trouble(etcdError('the member', error));
        await delay(againMs);
      }
    }
  }

  async #follow(line: Line): Promise<void> {
    const { listener, salt } = this.#following;
    listener.connected?.((await line.call().identity()).version);
    const position = typeof this.#next === 'string' ? await this.#begin(line, this.#next) : this.#next;
    const ending = new AbortController();
    const tail = new Tail(line, position, listener, salt, ending.signal);
    try {
      await Promise.race([tail.watch(), this.#look(tail, ending.signal)]);
    } finally {
      ending.abort();
      this.#next = tail.position;
    }
  }

  async #begin(line: Line, cause: Cause): Promise<Position> {
    const time = Date.now();
    const position = { revision: await line.call().catchUp(), digest: () => noDigest, time };
    this.#following.listener.begin(cause, position, toHex(line.memberID));
    return position;
  }

  /** Runs each poll in a loop of its own: a slow one must not make the history lag. */
  async #look(tail: Tail, ended: AbortSignal): Promise<void> {
    const { listener, pace, stopping, withoutUsers } = this.#following;
    const looks = new Looks(tail);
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
        if (untried.delete(look) && untried.size === 0) listener.trouble(undefined);
      }
    };
    const complete = async (): Promise<void> => {
      const time = Date.now();
      await tail.caughtUp();
      listener.complete(time);
    };
    await tail.reached(0n);
    await Promise.all([
      repeat(complete),
      // A list of 100,000 leases keeps both sides busy.
      repeat(
        () => looks.atLeases(),
        () => Math.max(pace.lookMs, tail.leases.size / 5),
      ),
      repeat(() => looks.atCompaction()),
      withoutUsers ?? repeat(() => looks.atAuth(stopping.aborted)),
      repeat(async () => void this.#hashIfDue(looks)),
    ]);
  }

  /** Takes a HashKV if one is due. The history is good without a hash, so a failure only waits for the next one. */
  async #hashIfDue(looks: Looks): Promise<void> {
    const { source, pace, stopping } = this.#following;
    if (stopping.aborted || performance.now() < this.#hashAt) return;
    this.#hashAt = performance.now() + pace.hashMs;
    await looks.atHash(source).catch(() => undefined);
  }
}
