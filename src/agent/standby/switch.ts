// One switch (cutover), as the feeder does it. The feeder begins nothing by itself: it promotes only after TakeOver, and ends the fence only after TakeBack.
// Each step finds out what an earlier feeder has done of it, so an order can be repeated at any time.
// Danger avoided: the source accepts a write that the standby does not get.
import { wordsOf } from '../failure.ts';
import { AttemptFence, Expired, type FenceTools } from './attempt-fence.ts';
import type { Copying } from './copying.ts';
import type { SwitchFailure, SwitchState } from '../protocol/feed-task.ts';
import type { Feeding } from './feeding.ts';
import { FenceRefused } from '../history/fence.ts';
import type { FeedTools } from './tools.ts';
import { Halt, isAboutSource, ofSource, shown, Trouble } from './trouble.ts';
import { pause, unless } from './waiting.ts';

export interface SwitchTools extends FeedTools, FenceTools {
  /** Brings the state of the source up to date. */
  readonly look: () => Promise<void>;
  readonly stopping: AbortSignal;
}

const againMs = 50;
const guardMs = 500;

/** How long a takeover waits for the source, longer than an election. After this, the standby takes over without it. */
const forSourceMs = 3_000;

/** How long an unanswered call can still take effect. Etcd gives a request up after 7 s. */
const lateMs = 8_000;

/** The state machine of one cutover: fence the source, and then take over or take back. */
export class Switch {
  readonly operation: string;
  phase: SwitchState['phase'] | undefined;
  readonly #attempt: AttemptFence;
  readonly #tools: SwitchTools;
  /** Aborted when the switch is taken back. */
  readonly #forward = new AbortController();
  #order = new AbortController();
  #revision: bigint | undefined;
  #failure: SwitchState['failure'];
  #raisedAgain = 0;

  /** `clusterID`: of the standby. */
  constructor(operation: string, clusterID: string, tools: SwitchTools) {
    this.operation = operation;
    this.#attempt = new AttemptFence(clusterID, operation, tools);
    this.#tools = tools;
  }

  get state(): SwitchState {
    const [{ operation, phase = 'Fencing' }, revision, failure] = [this, this.#revision, this.#failure];
    const reached = revision === undefined ? {} : { revision: String(revision) };
    return { operation, phase, ...reached, ...(failure && { failure }), raisedAgain: this.#raisedAgain };
  }

  get isForward(): boolean {
    return this.phase === 'TakingOver' || this.phase === 'TakenOver';
  }

  /** Starts fencing, or renews the order. `ageMs`: how long it has been in transit. */
  fence(copying: Copying, ageMs: number): void {
    this.#attempt.renew(ageMs);
    if (this.phase === undefined) void this.#do('Fencing', 'Equal', (signal) => this.#fence(copying, signal), copying);
  }

  takeOver(copying: Copying, revision: bigint): void {
    if (this.isForward) return;
    this.#revision = revision;
    void this.#do('TakingOver', 'TakenOver', (signal) => this.#takeOver(copying, revision, signal)).then(() =>
      this.#guard(),
    );
  }

  takeBack(): void {
    if (this.phase === 'TakingBack') return;
    this.#forward.abort();
    void this.#do('TakingBack', 'TakenBack', (signal) => this.#takeBack(signal));
  }

  /** Aborts this switch, because another one takes its place. */
  end(): void {
    this.#forward.abort();
    this.#order.abort();
  }

  /** Repeats the work until it succeeds, or until the next order. With `copying`, some failures are final. */
  async #do(
    phase: SwitchState['phase'],
    done: SwitchState['phase'],
    work: (signal: AbortSignal) => Promise<void>,
    copying?: Copying,
  ): Promise<void> {
    this.#order.abort();
    this.#order = new AbortController();
    const signal = AbortSignal.any([this.#order.signal, this.#tools.stopping]);
    this.#enter(phase, undefined);
    for (let pauseMs = againMs; !signal.aborted; await pause(Math.min((pauseMs += againMs), 500), signal)) {
      try {
        await unless(signal, work(signal));
        return this.#enter(done, undefined);
      } catch (error) {
        if (signal.aborted) return;
        const { isFinal, ...failure } = failureOf(error);
        if (copying === undefined || !isFinal) this.#enter(phase, shown(failure));
        else {
          if (error instanceof Halt && !isAboutSource(error)) copying.giveUp(error);
          return this.#enter('Failed', shown(failure));
        }
      }
    }
  }

  #enter(phase: SwitchState['phase'], failure: SwitchState['failure']): void {
    [this.phase, this.#failure] = [phase, failure];
    this.#tools.bell.ring();
  }

  async #fence(copying: Copying, signal: AbortSignal): Promise<void> {
    const { source, bell } = this.#tools;
    const feeding = await this.#following(copying, signal);
    // All that can take long comes before the outage.
    const before = await source.use((line) => line.call().catchUp());
    await Promise.all([
      feeding.giveUsers('BeforeFence'),
      bell.until(() => feeding.revision >= before || copying.feeding !== feeding, signal),
    ]);
    feeding.switching(this.#forward.signal);
    await feeding.quiet();
    if (copying.feeding !== feeding) throw notFollowing(copying);
    const revision = await this.#attempt.raise(signal);
    await whileFed(copying, feeding, bell, signal, (fed) => feeding.settle(revision, fed));
    const [isEqual] = await Promise.all([feeding.compareLast(), feeding.giveUsers('BehindFence')]);
    if (!isEqual) throw new Trouble('SourceRefused', 'The source and the copy have compacted different revisions.');
    signal.throwIfAborted();
    this.#revision = revision;
  }

  async #following(copying: Copying, signal: AbortSignal): Promise<Feeding> {
    const isOver = () => copying.halt !== undefined || copying.isTakenOver;
    await this.#tools.bell.until(() => copying.feeding?.hasBegun === true || isOver(), signal);
    if (copying.feeding === undefined || isOver()) throw notFollowing(copying);
    return copying.feeding;
  }

  async #takeOver(copying: Copying, revision: bigint, signal: AbortSignal): Promise<void> {
    const isLed = () => copying.members?.revision !== undefined && copying.members.ended === undefined;
    await this.#tools.bell.until(() => copying.isTakenOver || isLed(), signal);
    const { members } = copying;
    if (members === undefined) throw notFollowing(copying);
    if (!copying.isTakenOver) {
      await this.#lastWrites(copying, signal);
      const { revision: reached = 0n } = members;
      if (reached < revision)
        throw new Trouble('MembersUnreachable', `The members have revision ${reached} instead of ${revision}.`);
      await members.takeOver();
      [this.#revision, copying.isTakenOver] = [reached, true];
    }
    await members.finish();
  }

  /** Fences again and replicates any last writes. The order can come long after the comparison, and somebody can have ended the alarm in between. */
  async #lastWrites(copying: Copying, signal: AbortSignal): Promise<void> {
    const { bell } = this.#tools;
    const late = AbortSignal.any([signal, AbortSignal.timeout(forSourceMs)]);
    const found = await this.#lastAtSource(late, signal);
    if (copying.halt !== undefined) return;
    if (found === undefined) return copying.feeding?.flush(AbortSignal.any([signal, AbortSignal.timeout(forSourceMs)]));
    const { wasOpen, last } = found;
    if (wasOpen || last > (copying.members?.revision ?? 0n)) {
      const feeding = await this.#following(copying, signal);
      feeding.switching(this.#forward.signal);
      // The next attempt goes on, unless the source has gone.
      const patience = AbortSignal.any([signal, AbortSignal.timeout(forSourceMs)]);
      await whileFed(copying, feeding, bell, patience, (fed) => feeding.settle(last, fed));
    }
    // A fence does not stop changes of users.
    // Users were equal at the comparison. No cluster accepts writes meanwhile, so a failure here does not hold the takeover back.
    if (copying.feeding?.hasBegun === true)
      await unless(late, copying.feeding.giveUsers('BehindFence')).catch(() => undefined);
  }

  /** Raises the fence again if necessary, and reads the source's last revision. Undefined if the source does not answer until `late`. */
  async #lastAtSource(late: AbortSignal, signal: AbortSignal) {
    const ask = async () => ({
      wasOpen: await this.#keep(signal),
      last: await this.#tools.source.use((line) => line.call().catchUp()),
    });
    for (; !late.aborted; await pause(againMs, late)) {
      // The takeover goes on without the source. Afterwards, the guard reports an error that stays.
      const found = await unless(late, ask()).catch(() => undefined);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  async #keep(signal: AbortSignal): Promise<boolean> {
    const wasOpen = await this.#attempt.keep(signal);
    if (wasOpen) this.#raisedAgain += 1;
    return wasOpen;
  }

  /** Keeps the fence up after the takeover, for as long as the source answers. Its operator or a person can end the alarm. */
  async #guard(): Promise<void> {
    const { stopping } = this.#tools;
    for (; !stopping.aborted; await pause(guardMs, stopping)) {
      try {
        await this.#keep(stopping);
        this.#failure = undefined;
      } catch (error) {
        this.#failure = shown(failureOf(error));
      }
    }
  }

  async #takeBack(signal: AbortSignal): Promise<void> {
    const { source, users } = this.#tools;
    await this.#attempt.end(signal);
    const refreshed = source.use((line) => users.mark(line, true)).then(this.#tools.look);
    // Only makes the answer current. The next poll does the same, and reports its error.
    await unless(AbortSignal.timeout(guardMs), refreshed).catch(() => undefined);
    if (!this.#attempt.isUnsure) return;
    // If this fails, the state shows the fence, and the operator orders EndFence.
    void pause(lateMs, signal).then(() => this.#attempt.end(signal).catch(() => undefined));
  }
}

class NotFollowing extends Error {}

const notFollowing = ({ problem }: Copying): Error => new NotFollowing(problem?.message ?? 'The copy does not follow.');

/** Runs the work with a signal that is also aborted when this replicator ends. Then it rejects. */
async function whileFed(
  copying: Copying,
  feeding: Feeding,
  bell: FeedTools['bell'],
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const done = new AbortController();
  const both = AbortSignal.any([signal, done.signal]);
  const ended = bell.until(() => copying.feeding !== feeding, both).then(() => Promise.reject(notFollowing(copying)));
  await Promise.race([work(both), ended]).finally(() => done.abort());
}

function failureOf(error: unknown): {
  readonly why: SwitchFailure;
  readonly message: string;
  readonly isFinal: boolean;
} {
  const message = `${wordsOf(error)}.`;
  if (error instanceof NotFollowing || error instanceof Expired) return { why: 'NotFollowing', message, isFinal: true };
  if (error instanceof FenceRefused) return { why: 'SourceHasAlarm', message, isFinal: true };
  const problem = ofSource(error);
  const why = failures[problem.why] ?? 'SourceFailed';
  return { why, message: problem.message, isFinal: problem instanceof Halt || why === 'UsersDiffer' };
}

const failures: Readonly<Partial<Record<(Trouble | Halt)['why'], SwitchFailure>>> = {
  CopyDiffers: 'DataDiffers',
  OtherHistory: 'DataDiffers',
  PasswordChanged: 'UsersDiffer',
  CopyNeedsTLS: 'UsersDiffer',
  UsersUnchecked: 'UsersDiffer',
  MembersUnreachable: 'MembersFailed',
};
