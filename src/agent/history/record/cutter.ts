// Batches the entries of a change stream into segments, and gives each its time. Knows neither a store nor a timer.
import type { Batch } from '../chain.ts';
import type { Entry } from '../entry.ts';
import { maxClockStepMs, type Position } from '../follow/listener.ts';
import type { Span } from '../names.ts';

/** A transaction is late if the recorder receives it so long after its last linearizable read. */
export const lateMs = 5_000;

/** A quiet cluster gets an empty segment so often, which says that the history is complete until then. */
const quietMs = 60_000;

/** About the most bytes of memory for the entries of one segment. One transaction can have more. */
const mostBytes = 2 * 2 ** 20;

const sizeOf = (entry: Entry): number => 200 + (entry.kind === 'Transaction' ? entry.request.length : 0);

export class Cutter {
  /** The last linearizable read that all entries so far are complete for. */
  #complete: number;
  readonly #take: (batch: Batch) => void;
  #position: Position;
  #member: string;
  #entries: Entry[] = [];
  #bytes = 0;
  #late: Span | undefined;
  /** The revision and time of the last segment. */
  #cut: { readonly revision: bigint; readonly time: number };
  /** The history should reach this time. */
  #wanted = 0;
  /** The latest time of an entry or a read since the last clock step. */
  #latest: number;
  /** The clock went back, and no linearizable read has followed yet. */
  #isAfterClockStep = false;

  /** `position.time`: what the generation is complete for. `latest`: its entries can have later times, up to this one. */
  constructor(position: Position, member: string, take: (batch: Batch) => void, latest = position.time) {
    this.#latest = latest;
    this.#position = position;
    this.#cut = position;
    this.#complete = position.time;
    this.#member = member;
    this.#take = take;
  }

  get latestTime(): number {
    return this.#latest;
  }

  /** The segments so far have all writes before this time. */
  get cutTime(): number {
    return this.#position.revision === this.#cut.revision ? this.#complete : this.#cut.time;
  }

  hear(entries: readonly Entry[], position: Position, member: string): void {
    this.#readClock(position.time);
    if (member !== this.#member && this.#entries.length > 0) this.cut();
    [this.#position, this.#member] = [position, member];
    for (const entry of entries) {
      this.#entries.push(entry);
      this.#bytes += sizeOf(entry);
      this.#wanted = Math.max(this.#wanted, entry.time);
      if (entry.kind === 'Transaction' && (this.#isAfterClockStep || entry.time - this.#complete > lateMs)) {
        this.#late = { from: this.#late?.from ?? this.#complete, until: entry.time };
      }
    }
    if (this.#bytes >= mostBytes) this.cut();
  }

  /** Notes that all writes before `time` were received. `now`: a read takes a while, and the clock can have gone back meanwhile. */
  complete(time: number, now = time): void {
    this.#readClock(now);
    if (time > now) return;
    this.#isAfterClockStep = false;
    this.#complete = Math.max(this.#complete, time);
  }

  /** Detects a backward clock step. Times then follow the new clock at once: waiting for the old time would leave all writes until then without a time. */
  #readClock(now: number): void {
    if (this.#latest - now <= maxClockStepMs) {
      this.#latest = Math.max(this.#latest, now);
      return;
    }
    if (this.#entries.length > 0) this.cut();
    this.#late = { from: Math.min(now, this.#cut.time) - 1, until: now + 1 };
    this.#complete = now;
    this.#latest = now;
    this.#wanted = now + 1;
    this.#isAfterClockStep = true;
    this.cut();
  }

  /** Asks for a segment that reaches this time, even an empty one: a snapshot is a base only when a segment has passed its end. */
  reach(time: number): void {
    this.#wanted = Math.max(this.#wanted, time);
  }

  /** Emits a segment if there are entries, a requested time is reached, or an idle minute has passed. Called once in each interval. */
  cutIfDue(): void {
    const { time } = this.#cut;
    const isWanted = time < this.#wanted && this.#wanted <= this.#complete;
    if (this.#entries.length > 0 || isWanted || this.#complete - time >= quietMs) this.cut();
  }

  /** Emits what is left, before the generation or the recorder ends. */
  cutRest(): void {
    if (this.#entries.length > 0 || this.#complete > this.#cut.time) this.cut();
  }

  cut(): void {
    const [{ revision, digest }, time] = [this.#position, this.#complete];
    const about = { after: this.#cut.revision, last: revision, time, member: this.#member, digest: digest() };
    this.#take({ ...about, ...(this.#late === undefined ? {} : { late: this.#late }), entries: this.#entries });
    [this.#entries, this.#bytes, this.#late, this.#cut] = [[], 0, undefined, { revision, time }];
  }
}
