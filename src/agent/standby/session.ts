// The lifecycle of one standby in this feeder: it leads the members, and replicates from the revision that they have.
// The members are the only state.
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { StoredLeasesAndAuth } from '../history/leases-and-auth.ts';
import { LeadershipError } from '../replay/lead-error.ts';
import type { BaseSnapshotter } from './base.ts';
import type { ReplicationState, StandbyTarget } from '../protocol/feed-task.ts';
import { Replicator } from './replicator.ts';
import type { LastComparison } from './comparer.ts';
import { StandbyMembers } from './members.ts';
import type { PhaseTimer } from './phase-timer.ts';
import { SourceWatch } from './source-watch.ts';
import type { FeederContext } from './tools.ts';
import { HaltError, toMemberError, type FeederError } from './errors.ts';
import { abortableSleep, retryPauseMs } from '../waiting.ts';

/** The pause before replication to a standby is restarted after an error. */
const retryDelayMs = 1_000;

/**
 * The delay before replication is retried after it has halted because the source's data differs from the standby's
 * (`OtherHistory`). It is long, because each attempt reads all data on both sides.
 */
const otherHistoryRetryMs = (tookMs: number): number => 10 * Math.min(tookMs, 30_000);

/** Acts as the raft leader of one standby's members, and restarts replication to them after errors. */
export class StandbySession implements Disposable {
  readonly copy: StandbyTarget;
  members: StandbyMembers | undefined;
  replicator: Replicator | undefined;
  /** The members have removed the votes. */
  isTakenOver = false;
  /** The base of these members. Absent in a later feeder, and when they follow. */
  base: BaseSnapshotter | undefined;
  readonly #tools: FeederContext;
  readonly #timer: PhaseTimer;
  readonly #stopping = new AbortController();
  #attempt: AbortController | undefined;
  readonly #lastComparison: LastComparison;
  #problem: FeederError | undefined;

  constructor(standby: StandbyTarget, tools: FeederContext, base: BaseSnapshotter | undefined) {
    this.copy = standby;
    this.#tools = tools;
    this.base = base;
    this.#lastComparison = { compared: standby.compared, leaderCheck: standby.leaderCheck ?? '' };
    this.#timer = base?.timer ?? tools.createTimer();
    this.#timer.begin('startMembers');
    void this.#run(this.#stopping.signal);
  }

  /** Why the feeder has given up, until the source changes or the standby starts over. */
  get halt(): HaltError | undefined {
    return this.#problem instanceof HaltError ? this.#problem : undefined;
  }

  get problem(): FeederError | undefined {
    return this.halt ?? this.members?.problem ?? this.#problem ?? this.replicator?.problem ?? this.base?.problem;
  }

  get state(): ReplicationState {
    const { base, members } = this.copy;
    const feeding = this.replicator?.hasBegun === true ? this.replicator : undefined;
    const { revision, completeTime, compared, hasUsers = false, defragmentationFailure } = feeding ?? {};
    return withoutUndefined<ReplicationState>({
      base,
      ...(this.members?.state ?? { members: members.map(({ name }) => ({ name })) }),
      revision: revision?.toString(),
      completeTime: completeTime === undefined ? undefined : new Date(completeTime).toISOString(),
      compared,
      equalBytes: this.replicator?.equalBytes,
      leaderCheck: this.#lastComparison.leaderCheck,
      hasUsers,
      defragmentationFailure,
    });
  }

  /** Halts replication. For the order Fence, which has compared too. */
  haltWith(halt: HaltError): void {
    this.#attempt?.abort(halt);
  }

  [Symbol.dispose](): void {
    this.#stopping.abort();
    this.members?.[Symbol.dispose]();
    this.base?.[Symbol.dispose]();
  }

  async #run(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await abortableSleep(retryDelayMs, signal)) {
      try {
        const members = (this.members = await StandbyMembers.open(this.copy, this.#tools, signal));
        await members.lead();
        this.#problem = undefined;
        for (;;) await this.#replicateThenBackOff(members, signal);
      } catch (error) {
        const why = error instanceof LeadershipError ? error.why : undefined;
        this.#problem = toStandbyError(error);
        this.isTakenOver = why === 'TakenOver';
        this.#tools.notifier.notify();
        if (this.isTakenOver) return;
        this.members?.[Symbol.dispose]();
        this.replicator = undefined;
        if (why === 'Replaced' || this.halt !== undefined) return;
      }
    }
  }

  /** Replicates until that fails, and then waits for the time to retry. Throws when the feeder leads no longer. */
  async #replicateThenBackOff(members: StandbyMembers, signal: AbortSignal): Promise<void> {
    const { notifier, source } = this.#tools;
    const start = performance.now();
    const attempt = (this.#attempt = new AbortController());
    const failed: unknown = await this.#replicate(members, AbortSignal.any([signal, attempt.signal])).catch(
      (error) => error,
    );
    attempt.abort();
    signal.throwIfAborted();
    if (members.fatalError !== undefined) throw members.fatalError;
    const { why } = (this.#problem = toMemberError(failed));
    this.replicator = undefined;
    notifier.notify();
    source.isInDoubt ||= why === 'OtherHistory';
    const pauseMs = why === 'OtherHistory' ? otherHistoryRetryMs(performance.now() - start) : retryDelayMs;
    const isFinal = this.halt !== undefined && why !== 'OtherHistory';
    const end = isFinal ? Infinity : performance.now() + pauseMs;
    await notifier.waitUntil(() => members.fatalError !== undefined || performance.now() > end, signal);
  }

  async #replicate(members: StandbyMembers, signal: AbortSignal): Promise<void> {
    const { copy } = this;
    const tools = this.#tools;
    const timer = this.#timer;
    await members.apply([]);
    const { revision = 0n } = members;
    tools.source.advancePosition({ ...copy.origin, revision: String(revision) });
    using reading = this.base?.releaseWatch() ?? new SourceWatch(tools, revision);
    const ofBase = this.base?.leasesAndAuthAt(revision);
    timer.begin('snapshotHash');
    const baseHash = ofBase && (await this.base?.taken?.hash);
    // Makes room for the snapshot of a member.
    this.base?.[Symbol.dispose]();
    this.base = undefined;
    timer.begin('readLeasesAndUsers');
    const leasesAndAuth = await this.#readLeasesAndAuth(members, ofBase, signal);
    const inputs = { copy, members, reading, leasesAndAuth, baseHash, timer, lastComparison: this.#lastComparison };
    const feeding = (this.replicator = new Replicator(inputs, tools));
    await feeding.begin(signal);
    this.#problem = undefined;
    await feeding.run(signal);
  }

  /**
   * Reads the leases and users of the members, with retries. A brief failure must not cost the watch: the source has
   * possibly compacted what the spool has.
   */
  async #readLeasesAndAuth(
    members: StandbyMembers,
    known: StoredLeasesAndAuth | undefined,
    signal: AbortSignal,
  ): Promise<StoredLeasesAndAuth> {
    for (let retries = 0; ; retries += 1) {
      const start = performance.now();
      signal.throwIfAborted();
      try {
        const leasesAndAuth = await members.readLeasesAndAuth(known);
        if (this.halt === undefined) this.#problem = undefined;
        return leasesAndAuth;
      } catch (error) {
        if (error instanceof HaltError || members.fatalError !== undefined) throw error;
        this.#problem = this.halt ?? toMemberError(error);
      }
      await abortableSleep(retryPauseMs(retries, performance.now() - start), signal);
    }
  }
}

/** Classifies an error of leading the standby's members. Lost raft entries halt replication. */
const toStandbyError = (error: unknown): FeederError =>
  error instanceof LeadershipError && error.why === 'LogsDiffer'
    ? new HaltError('CopyDiffers', error.message)
    : toMemberError(error, 'The standby');
