// The lifecycle of one standby in this feeder: it leads the members, and replicates from the revision that they have. The members are the only state.
import { rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { StoredHoldings } from '../history/holdings.ts';
import { LeadError } from '../replay/lead-error.ts';
import type { BaseTaker } from './base.ts';
import type { CopyState, FedCopy } from '../protocol/feed-task.ts';
import { Feeding } from './feeding.ts';
import { Members } from './members.ts';
import { Reading } from './reading.ts';
import type { FeedTools } from './tools.ts';
import { Halt, ofMembers, type Problem } from './trouble.ts';
import { pause } from './waiting.ts';

const againMs = 1_000;

/** The delay before a retry after `OtherHistory`. It is long, because each attempt reads all data on both sides. */
const otherHistoryMs = (tookMs: number): number => 10 * Math.min(tookMs, 30_000);

/** Leads the members of one standby, and restarts replication to them after errors. */
export class Copying implements Disposable {
  readonly copy: FedCopy;
  members: Members | undefined;
  feeding: Feeding | undefined;
  /** The members have removed the votes. */
  isTakenOver = false;
  /** The base of these members. Absent in a later feeder, and when they follow. */
  base: BaseTaker | undefined;
  readonly #tools: FeedTools;
  readonly #stopping = new AbortController();
  #attempt: AbortController | undefined;
  #problem: Problem | undefined;

  constructor(copy: FedCopy, tools: FeedTools, base: BaseTaker | undefined) {
    this.copy = copy;
    this.#tools = tools;
    this.base = base;
    void this.#run(this.#stopping.signal);
  }

  /** Why the feeder has given up, until the source changes or the standby starts over. */
  get halt(): Halt | undefined {
    return this.#problem instanceof Halt ? this.#problem : undefined;
  }

  get problem(): Problem | undefined {
    return this.halt ?? this.members?.problem ?? this.#problem ?? this.feeding?.problem ?? this.base?.problem;
  }

  get state(): CopyState {
    const { base, members } = this.copy;
    const feeding = this.feeding?.hasBegun === true ? this.feeding : undefined;
    const { revision, completeTime, compared, hasUsers = false, defragmentationFailure } = feeding ?? {};
    return withoutUndefined<CopyState>({
      base,
      ...(this.members?.state ?? { members: members.map(({ name }) => ({ name })) }),
      revision: revision?.toString(),
      completeTime: completeTime === undefined ? undefined : new Date(completeTime).toISOString(),
      compared: compared && { revision: String(compared.revision), time: rfc3339(compared.time) },
      hasUsers,
      defragmentationFailure,
    });
  }

  /** Halts replication. For the order Fence, which has compared too. */
  giveUp(halt: Halt): void {
    this.#attempt?.abort(halt);
  }

  [Symbol.dispose](): void {
    this.#stopping.abort();
    this.members?.[Symbol.dispose]();
    this.base?.[Symbol.dispose]();
  }

  async #run(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await pause(againMs, signal)) {
      try {
        const members = (this.members = await Members.open(this.copy, this.#tools, signal));
        await members.lead();
        this.#problem = undefined;
        for (;;) await this.#feedAndWait(members, signal);
      } catch (error) {
        const why = error instanceof LeadError ? error.why : undefined;
        this.#problem = problemOf(error);
        this.isTakenOver = why === 'TakenOver';
        this.#tools.bell.ring();
        if (this.isTakenOver) return;
        this.members?.[Symbol.dispose]();
        this.feeding = undefined;
        if (why === 'Replaced' || this.halt !== undefined) return;
      }
    }
  }

  /** Replicates until that fails, and then waits for the time to retry. Throws when the feeder leads no longer. */
  async #feedAndWait(members: Members, signal: AbortSignal): Promise<void> {
    const { bell, source } = this.#tools;
    const start = performance.now();
    const attempt = (this.#attempt = new AbortController());
    const failed: unknown = await this.#feed(members, AbortSignal.any([signal, attempt.signal])).catch(
      (error) => error,
    );
    attempt.abort();
    signal.throwIfAborted();
    if (members.ended !== undefined) throw members.ended;
    const { why } = (this.#problem = ofMembers(failed));
    this.feeding = undefined;
    bell.ring();
    source.isInDoubt ||= why === 'OtherHistory';
    const pauseMs = why === 'OtherHistory' ? otherHistoryMs(performance.now() - start) : againMs;
    const isFinal = this.halt !== undefined && why !== 'OtherHistory';
    const end = isFinal ? Infinity : performance.now() + pauseMs;
    await bell.until(() => members.ended !== undefined || performance.now() > end, signal);
  }

  async #feed(members: Members, signal: AbortSignal): Promise<void> {
    const { copy } = this;
    const tools = this.#tools;
    await members.apply([]);
    const { revision = 0n } = members;
    tools.source.advance({ ...copy.origin, revision: String(revision) });
    using reading = this.base?.handOver() ?? new Reading(tools, revision);
    // Makes room for the snapshot of a member.
    this.base?.[Symbol.dispose]();
    this.base = undefined;
    const holdings = await this.#holdingsOf(members, signal);
    const feeding = (this.feeding = new Feeding({ copy, members, reading, holdings }, tools));
    await feeding.begin(signal);
    this.#problem = undefined;
    await feeding.run(signal);
  }

  /** Reads the leases and users of the members, with retries. A brief failure must not cost the watch: the source has possibly compacted what the spool has. */
  async #holdingsOf(members: Members, signal: AbortSignal): Promise<StoredHoldings> {
    for (; ; await pause(againMs, signal)) {
      signal.throwIfAborted();
      try {
        const holdings = await members.holdings();
        if (this.halt === undefined) this.#problem = undefined;
        return holdings;
      } catch (error) {
        if (error instanceof Halt || members.ended !== undefined) throw error;
        this.#problem = this.halt ?? ofMembers(error);
      }
    }
  }
}

const problemOf = (error: unknown): Problem =>
  error instanceof LeadError && error.why === 'LogsDiffer'
    ? new Halt('CopyDiffers', error.message)
    : ofMembers(error, 'The copy');
