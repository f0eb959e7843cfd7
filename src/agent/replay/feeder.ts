// The agent as the raft leader of restored members. They were restored with as many further voters as they are: the votes of the feeder. So they
// elect nobody, let no lease expire, and accept no write of a client: their revisions come only from the entries that they are fed, in their order.
// Through the client port, order would be lost or calls would be too slow, and leases would expire.
// Danger avoided: an entry is committed that one member lacks. Another feeder would replace it there, and the data would differ without an error.
// Why like this: docs/decisions/0037-the-feeder-and-the-fence.md
import { MessageType, type RaftMessage } from '../../etcd/gen/raft_pb.ts';
import { quorum } from '../../etcd/quorum.ts';
import type { Position } from './common-log.ts';
import { asRoot, emptyEntry, kindOf, removalOf, type Content } from './entries.ts';
import { findCommonEnd } from './first-steps.ts';
import type { Follower } from './follower.ts';
import { Followers, type Leading } from './followers.ts';
import { LeadError, lostEntries, takenOver } from './lead-error.ts';
import { encode } from './peer-port.ts';
import { handOver } from './takeover.ts';

const heartbeatMs = 100;

/** Limits on the queued proposals of members. Members and clients repeat what is dropped. */
const mostProposed = { entries: 1_000, bytesOfOne: 8_192 };

/** So long, a takeover waits for all members. The source accepts no writes meanwhile. */
const forAllMs = 500;

/** Acts as the raft leader of restored members, and appends requests to their logs. */
export class Feeder implements Disposable {
  readonly #followers: Followers;
  readonly #heartbeats = setInterval(() => this.#beat(), heartbeatMs);
  /** The last entry that all members have confirmed, and so the commit index. Undefined while the feeder does not lead. */
  #end: Position | undefined;
  /** Serializes appends: one message with entries is in flight at a time, and the feeder keeps no other entries. */
  #turn: Promise<unknown> = Promise.resolve();
  #proposed: Content[] = [];
  #answering = 0;

  private constructor(leading: Leading) {
    this.#followers = new Followers(leading, (follower, message) => this.#hear(follower, message));
  }

  /** Resolves when the ports of the votes are open. */
  static async open(leading: Leading): Promise<Feeder> {
    const { ownURLs, peerURLs, lostURLs = [] } = leading;
    if (ownURLs.length !== peerURLs.length + lostURLs.length)
      throw new LeadError('WrongMembers', 'A feeder needs as many votes as the copy has members.');
    // The others can have taken over and accepted writes. Only a majority has a member that knows of it.
    if (peerURLs.length < quorum(ownURLs.length))
      throw new LeadError('WrongMembers', 'Most members of the copy are lost.');
    const feeder = new Feeder(leading);
    try {
      await feeder.#followers.port.listen();
      return feeder;
    } catch (error) {
      feeder[Symbol.dispose]();
      throw error;
    }
  }

  /** The members that the feeder has not heard for some seconds, with the error of the last request. */
  get silent(): readonly { readonly peerURL: string; readonly error?: string }[] {
    return this.#followers.all
      .filter(({ isSilent }) => isSilent)
      .map(({ peerURL, error }) => (error === undefined ? { peerURL } : { peerURL, error }));
  }

  /** What each further call throws: a `LeadError`, unless the Pod must end. Can also come while nothing is fed. */
  get ended(): Error | undefined {
    return this.#followers.ended;
  }

  /**
   * Becomes the leader, and resolves when all members follow. Their Status then tells where to go on. Members from different snapshots can have equal logs, so
   * the caller compares their hashes. If an earlier feeder has given its removals to all members, this completes its takeover, and throws `TakenOver`.
   */
  lead(): Promise<void> {
    return this.#inTurn(async () => {
      this.#end = await findCommonEnd(this.#followers);
      // Commits what an earlier feeder has left in the logs.
      await this.#commit([emptyEntry]);
      // No member confirms this one if a removal was among that.
      await this.#commit([emptyEntry, ...this.#proposed.splice(0)]);
    });
  }

  /**
   * Commits requests, each an InternalRaftRequest without a header. Resolves to the index of the last one, when all members have them on their disks. The
   * members apply them later, and one that fails there makes no revision and no error.
   */
  feed(requests: readonly Uint8Array[]): Promise<bigint> {
    return this.#inTurn(() => this.#commit(requests.map(asRoot)));
  }

  /** Resolves when all members have confirmed a new entry of this feeder. */
  async confirmLead(): Promise<void> {
    await this.#inTurn(() => this.#commit([emptyEntry]));
  }

  /** Runs `calls` while the members answer logins, linearizable reads, and reads of users and roles. At other times a client must not trust a standby. */
  async answering<T>(calls: () => Promise<T>): Promise<T> {
    this.#answering += 1;
    try {
      return await calls();
    } finally {
      this.#answering -= 1;
    }
  }

  /** Removes the votes. Resolves when a member knows that, and `finishTakeover` follows. There is no way back from the call on. */
  async takeOver(): Promise<void> {
    const followers = this.#followers;
    await this.#inTurn(async () => {
      const { all, voters } = followers;
      const start = performance.now();
      // All members have all data. So from here on the rule of raft is enough, and a member that fails now does not prolong the outage.
      const needed = () => (performance.now() - start < forAllMs ? all.length : quorum(followers.size));
      // In one message: with only some of the votes removed, the members would elect a leader that tolerates no failure.
      const last = await this.#append((voters?.votes ?? []).map(removalOf), needed);
      this.#end = undefined;
      await handOver(followers, last);
      followers.end(takenOver());
    }).catch((error: unknown) => {
      // The members have taken over, which is the aim of this call.
      if (!(error instanceof LeadError && error.why === 'TakenOver')) throw error;
    });
  }

  [Symbol.dispose](): void {
    clearInterval(this.#heartbeats);
    this.#followers[Symbol.dispose]();
  }

  #hear(follower: Follower, { type, entries }: RaftMessage): void {
    const end = this.#end;
    if (type === MessageType.MSG_PROP) for (const entry of entries) this.#consider(entry);
    if (end === undefined) return;
    if (follower.refusal !== undefined && follower.refusal.index <= end.index)
      this.#followers.end(lostEntries(follower.peerURL));
    if (type === MessageType.MSG_READ_INDEX && this.#answering > 0)
      void follower.send(this.#followers.message(MessageType.MSG_READ_INDEX_RESP, { index: end.index, entries }));
  }

  #consider({ type, data }: Content): void {
    const kind = kindOf({ type, data });
    if (kind === 'Change' || (kind === 'Question' && this.#answering === 0)) return;
    if (this.#proposed.length >= mostProposed.entries || data.length > mostProposed.bytesOfOne) return;
    if (this.#proposed.push({ type, data }) > 1 || this.#end === undefined) return;
    // `#runExclusive` puts the error into `fatalError`, which each further call throws.
    this.#inTurn(() => this.#commit(this.#proposed.splice(0))).catch(() => undefined);
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(() => (this.ended === undefined ? work() : Promise.reject(this.ended)));
    // After a failure, nobody knows what the members have. So all that follows fails too.
    this.#turn = done.catch((error: Error) => this.#followers.end(error));
    return done;
  }

  async #commit(contents: readonly Content[]): Promise<bigint> {
    const end = await this.#append(contents, () => this.#followers.all.length);
    this.#end = end;
    if (contents.length > 0) this.#beat();
    return end.index;
  }

  /** Appends entries, and waits until `needed` members have confirmed them. */
  async #append(contents: readonly Content[], needed: () => number): Promise<Position> {
    const [followers, before] = [this.#followers, this.#end];
    if (before === undefined) throw new Error('the feeder does not lead');
    if (contents.length === 0) return before;
    const message = () => followers.message(MessageType.MSG_APP, { ...before, commit: before.index });
    const { term = 0n } = message();
    const last = { index: before.index + BigInt(contents.length), logTerm: term };
    const entries = encode({
      entries: contents.map(({ type, data }, at) => ({ type, data, term, index: before.index + BigInt(at + 1) })),
    });
    const lacking = () => followers.all.filter(({ confirmed }) => confirmed < last.index);
    await followers.until(
      () => followers.all.length - lacking().length >= needed(),
      () => lacking().forEach((follower) => follower.repeat(last, message(), entries)),
    );
    return last;
  }

  /** Sends an append without entries. Raft's own heartbeat would make a member panic that has lost its log. */
  #beat(): void {
    const [followers, end] = [this.#followers, this.#end];
    followers.wake();
    if (end === undefined || followers.ended !== undefined) return;
    followers.watch();
    const message = followers.message(MessageType.MSG_APP, { ...end, commit: end.index });
    for (const follower of followers.all) follower.beat(message);
  }
}
