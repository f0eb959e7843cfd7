// What a follower tells, and to whom: the recorder, or anything else that wants the entries of a cluster.
import type { EtcdError } from '../../../errors.ts';
import type { Entry } from '../entry.ts';
import type { Cause } from '../../protocol/record-task.ts';

/** Enough to go on, and to notice that the source has another history. */
export interface Position {
  readonly revision: bigint;
  /** Of the transaction with this revision. Computed on demand, because only one of many is stored. */
  readonly digest: () => string;
  /** No later entry has an earlier time, unless the clock goes back by more than `maxClockStepMs`. Milliseconds since the epoch. */
  readonly time: number;
}

/** If the clock goes back by at most this, times stand still until it has caught up. After a larger step, they follow the clock. */
export const maxClockStepMs = 5_000;

export type Pause = (milliseconds: number) => Promise<void> | void;

export interface Listener {
  /** What follows continues nothing. The source had this revision at this time. `member`: its ID in hexadecimal. */
  begin(cause: Cause, position: Position, member: string): void;
  /** `position`: behind these entries. */
  hear(entries: readonly Entry[], position: Position, member: string): void;
  /** The listener has heard all writes that were acknowledged before this time. */
  complete(time: number): void;
  /** The follower has a new connection, to a member with this version of etcd. */
  connected?(version: string): unknown;
  /** The follower reads nothing until this resolves. */
  room(): Promise<void>;
  /** For a pause of the watch, while the follower asks nothing else. Default: a timer. */
  readonly pause?: Pause;
  /** The follower tries again. Undefined: everything works again. */
  trouble(error: EtcdError | undefined): void;
}

/** The source cannot continue the position. */
export class Broken extends Error {
  override readonly name = 'Broken';
  readonly why: Cause;
  constructor(why: Cause) {
    super(why);
    this.why = why;
  }
}
