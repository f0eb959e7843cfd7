// Replicates the changes of the source to the members, keeps their users and passwords up to date, and compares both sides. It ends with the first error that
// the standby cannot go on from.
import { setTimeout as delay } from 'node:timers/promises';
import { Lease } from '../../etcd/gen/stream_pb.ts';
import { isAtLeast } from '../../etcd/versions.ts';
import { isNeeded, type Content } from '../history/entry.ts';
import type { StoredHoldings } from '../history/holdings.ts';
import { encodeRequest, Requests } from '../history/requests.ts';
import { Defragmenter } from './defragmenter.ts';
import type { FedCopy } from '../protocol/feed-task.ts';
import { refuseUncheckedChange } from './fence-rights.ts';
import { hashAt, verdictOf, type Hash } from './hash.ts';
import type { Members } from './members.ts';
import type { Reading } from './reading.ts';
import type { SourceLine } from './source-line.ts';
import type { FeedTools } from './tools.ts';
import { beyondComparison, Halt, isAboutSource, ofSource, Trouble, type Problem } from './trouble.ts';
import { changedPasswords, hasAuth, userChanges, type Users } from './users.ts';
import { pause, Turns } from './waiting.ts';

/** How long entries are collected before they are sent. Each message costs each member a write to its disk. */
const gatherMs = 20;

const usersMs = 1_000;
const spaceMs = 1_000;
const compareMs = 600_000;

/**
 * The largest database that is hashed again behind the fence, where the source accepts no writes. A hash takes about 3 s for each GB in memory, and far longer
 * from the disk.
 */
const largestBehindFence = 16n << 20n;

export interface Fed {
  readonly copy: FedCopy;
  readonly members: Members;
  readonly reading: Reading;
  /** The leases and users of the members, at the beginning. */
  readonly holdings: StoredHoldings;
}

export class Feeding {
  /** The members were compared, and get entries. */
  hasBegun = false;
  hasUsers = false;
  /** The standby has all writes that the source had acknowledged before this time, in milliseconds since the epoch. */
  completeTime: number | undefined;
  compared: { readonly revision: bigint; readonly time: number } | undefined;
  readonly #fed: Fed;
  readonly #defragmenter: Defragmenter;
  readonly #tools: FeedTools;
  readonly #requests: Requests;
  readonly #turns = { members: new Turns(), users: new Turns(), hashes: new Turns() };
  readonly #problems = new Map<unknown, Problem>();
  #users: Users;
  /** What `#users` was last found equal to. */
  #given: Users | undefined;
  /** Until it is aborted, a switch runs. `isSealed`: the standby has all, and an entry that is still on its way is older than that. */
  #switch: { readonly signal: AbortSignal; isSealed: boolean } | undefined;

  constructor(fed: Fed, tools: FeedTools) {
    this.#fed = fed;
    this.#tools = tools;
    this.#requests = new Requests(fed.holdings);
    this.#users = fed.holdings;
    this.#defragmenter = new Defragmenter(fed.members, tools.source, this.#turns.members);
  }

  get problem(): Problem | undefined {
    return [...this.#problems.values()][0] ?? this.#fed.reading.problem;
  }

  get defragmentationFailure(): string | undefined {
    return this.#defragmenter.failure;
  }

  get revision(): bigint {
    return this.#fed.members.revision ?? 0n;
  }

  /** Compares hashes before the first entry. Members of different snapshots can have equal logs, and a source can have got another history. */
  async begin(signal: AbortSignal): Promise<void> {
    await this.#patiently(() => this.compare(), signal);
    if (this.compared === undefined && this.#tools.source.isInDoubt) throw beyondComparison();
    this.hasBegun = true;
    this.#tools.bell.ring();
  }

  /** Replicates, and periodically syncs users, compares and defragments. Ends only with an error. */
  async run(signal: AbortSignal): Promise<void> {
    const repeat = async (work: () => Promise<unknown>, pauseMs: (tookMs: number) => number, first = 0) => {
      for (let next = first; ;) {
        await pause(next, signal);
        const start = performance.now();
        await this.#patiently(work, signal);
        next = pauseMs(Math.min(performance.now() - start, 60_000));
      }
    };
    // A hash reads all keys, and new passwords need a snapshot. So both keep the source busy for a small part of the time.
    const untilHash = (tookMs: number) =>
      this.compared === undefined ? usersMs + 5 * tookMs : compareMs + 100 * tookMs;
    await Promise.race([
      this.#pump(signal),
      repeat(
        () => this.giveUsers('Routine'),
        (tookMs) => usersMs + tookMs,
      ),
      repeat(() => this.compare(), untilHash, untilHash(0)),
      repeat(
        () => this.#turns.hashes.take(() => this.#defragmenter.defragmentIfNeeded()),
        () => spaceMs,
      ),
    ]);
  }

  /** Suspends background work that would prolong the outage, until the signal. */
  switching(signal: AbortSignal): void {
    if (this.#switch?.signal !== signal) this.#switch = { signal, isSealed: false };
  }

  /** Resolves when what had begun in the background is done. */
  async quiet(): Promise<void> {
    await Promise.all([this.#turns.users, this.#turns.hashes].map((turns) => turns.take(() => Promise.resolve())));
  }

  /** For a source that accepts no writes. Resolves when the standby has this revision, and exactly the leases of the source. */
  async settle(revision: bigint, signal: AbortSignal): Promise<void> {
    const { source } = this.#tools;
    const running = this.#switch;
    await this.#reach(revision, signal);
    await this.#turns.members.take(async () => {
      const contents = await source.use((line) => this.#leasesAt(line));
      const at = { revision, time: 0 };
      await this.#fed.members.apply(contents.flatMap((content) => this.#requests.of({ ...content, ...at })));
      if (running !== undefined) running.isSealed = true;
    });
  }

  /** For a source that has gone. Resolves when the standby has each write that the feeder has received. */
  async flush(signal: AbortSignal): Promise<void> {
    const { heard } = this.#fed.reading;
    if (heard > this.revision) await this.#reach(heard, signal);
  }

  /** Resolves to whether all members have the hash of the source. Throws a `HaltError` if they differ. False: compactions were in the way. */
  compare(): Promise<boolean> {
    return this.#turns.hashes.take(async () => {
      // While etcd deletes old values in the background, some can still count.
      for (let left = 3; ; left -= 1) {
        const { revision } = this;
        const [own, theirs] = await this.#hashes(revision);
        const verdict = verdictOf([...own, theirs]);
        if (verdict === 'Equal') {
          this.compared = { revision, time: Date.now() };
          this.#tools.source.isInDoubt = false;
          return true;
        }
        if (verdict === 'Unknown' && verdictOf(own) !== 'Different') return false;
        if (left === 0) throw different(own, revision);
        await delay(100);
      }
    });
  }

  /** The final comparison, behind the fence. For much data, the last equal hash counts: each member has confirmed each revision since. */
  async compareLast(): Promise<boolean> {
    const { dbSizeInUse } = await this.#tools.source.use((line) => line.call().status());
    return (dbSizeInUse > largestBehindFence && this.compared !== undefined) || this.compare();
  }

  /**
   * Gives the members the users, roles and passwords of the source. Only `Routine` can miss a recent change. Behind the fence, that change would be refused.
   */
  giveUsers(occasion: 'Routine' | 'BeforeFence' | 'BehindFence'): Promise<void> {
    const { users } = this.#tools;
    const isFenced = occasion === 'BehindFence';
    return this.#turns.users.take(async () => {
      const known = await users.known(occasion !== 'Routine');
      this.hasUsers = known !== undefined && known === this.#given;
      if (this.hasUsers) return;
      const wanted = known ?? (await users.read(isFenced));
      if (userChanges(this.#users, wanted).length > 0) await this.#change(wanted, isFenced);
      [this.#given, this.hasUsers] = [wanted, true];
    });
  }

  get #isSwitching(): boolean {
    return this.#switch?.signal.aborted === false;
  }

  #reach(revision: bigint, signal: AbortSignal): Promise<void> {
    if (this.#switch !== undefined) this.#switch.isSealed = false;
    this.#tools.bell.ring();
    return this.#tools.bell.until(() => this.revision >= revision, signal);
  }

  async #pump(signal: AbortSignal): Promise<void> {
    const { members, reading } = this.#fed;
    const { spool } = reading;
    const { bell } = this.#tools;
    const isOpen = () => !(this.#isSwitching && this.#switch?.isSealed === true);
    const next = async (): Promise<void> => {
      if (!isOpen()) return;
      const batch = spool.take();
      if (batch === undefined) throw reading.end;
      bell.ring();
      const entries = batch.entries.filter((entry) => isNeeded(entry, this.revision));
      await members.apply(
        entries.flatMap((entry) => this.#requests.of(entry)),
        entries.at(-1)?.revision,
      );
      this.completeTime = batch.completeTime ?? this.completeTime;
    };
    const hasWork = () => isOpen() && (spool.batches > 0 || reading.end !== undefined);
    for (;;) {
      await bell.until(() => hasWork() || members.ended !== undefined, signal);
      if (members.ended !== undefined) throw members.ended;
      if (!this.#isSwitching && spool.batches === 1) await pause(gatherMs, signal);
      signal.throwIfAborted();
      await this.#turns.members.take(next);
    }
  }

  /** Repeats the work until it succeeds, but not during a switch. */
  async #patiently(work: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
    for (let pauseMs = 250; ; await pause((pauseMs = Math.min(2 * pauseMs, 4_000)), signal)) {
      await this.#tools.bell.until(() => !this.#isSwitching, signal);
      try {
        await work();
        return void this.#problems.delete(work);
      } catch (error) {
        if (!(error instanceof Trouble) && !isAboutSource(error)) throw error;
        this.#problems.set(work, error);
      }
    }
  }

  /** The hashes of the members and of the source. The members first get the compaction that the source has done. */
  async #hashes(revision: bigint): Promise<readonly [readonly (Hash | undefined)[], Hash | undefined]> {
    const { members } = this.#fed;
    const [own, theirs] = await Promise.all([members.hashes(revision), this.#hashOfSource(revision)]);
    if (
      theirs === undefined ||
      !own.some((each) => each !== undefined && each.compactRevision < theirs.compactRevision)
    )
      return [own, theirs];
    const compaction = encodeRequest({ compaction: { revision: theirs.compactRevision } });
    await this.#turns.members.take(() => members.apply([compaction]));
    return [await members.hashes(revision), theirs];
  }

  async #hashOfSource(revision: bigint): Promise<Hash | undefined> {
    const { source } = this.#tools;
    const at = async (line: SourceLine) => (await line.call().catchUp(), hashAt(line, revision));
    if (this.#isSwitching) return source.use(at);
    using line = await source.connectToFollower();
    return await at(line).catch((error: unknown) => Promise.reject(ofSource(error)));
  }

  /** The entries that give the standby the source's current leases. The stream reports a lease without keys, and the end of a lease, up to a second late. */
  async #leasesAt(line: SourceLine): Promise<readonly Content[]> {
    await line.call().catchUp();
    const leases = (await line.call().ask(Lease.method.leaseLeases, {})).leases.map(({ ID }) => ID);
    const grant = async (lease: bigint): Promise<Content> => {
      const { grantedTTL: ttl } = await line.call().ask(Lease.method.leaseTimeToLive, { ID: lease });
      return { kind: 'Grant', lease, ttl };
    };
    const grants = await Promise.all(leases.filter((lease) => !this.#requests.hasLease(lease)).map(grant));
    // Otherwise the standby would delete the keys of a lease by itself.
    if ((await line.call().catchUp()) !== this.revision)
      throw new Trouble('SourceRefused', 'The source accepts writes.');
    return [...grants, { kind: 'Leases', leases }];
  }

  async #change(wanted: Users, isFenced: boolean): Promise<void> {
    const { copy, members } = this.#fed;
    await refuseUncheckedChange(this.#tools.source, this.#users, wanted, isFenced);
    if (hasAuth(wanted) && !copy.members.every(({ clientURL }) => clientURL.startsWith('https:')))
      throw new Trouble(
        'CopyNeedsTLS',
        'The source has turned authentication on. The copy needs `tls.client.mode` Allow or Require for that.',
      );
    if (changedPasswords(this.#users, wanted).length > 0 && !members.versions.every((each) => isAtLeast(each, '3.5.0')))
      throw new Halt(
        'PasswordChanged',
        'The source has a new password, which members with etcd 3.4 get only with a new snapshot.',
      );
    await this.#turns.members.take(() => members.apply(userChanges(this.#users, wanted)));
    // An entry about users fails silently.
    this.#users = await members.holdings();
    if (userChanges(this.#users, wanted).length > 0)
      throw new Halt('CopyDiffers', 'The members have not accepted a change of users and roles.');
  }
}

const different = (own: readonly (Hash | undefined)[], revision: bigint): Halt =>
  verdictOf(own) === 'Different'
    ? new Halt('CopyDiffers', `At revision ${revision}, the members of the copy have different data.`)
    : new Halt('OtherHistory', `At revision ${revision}, the source has other data than all members of the copy.`);
