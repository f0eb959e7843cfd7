// The members that a feeder leads: who they are, in which term the feeder speaks to them, and when it must stop for good.
// Danger avoided: a feeder disturbs a leader that the members have elected, or a feeder that has replaced it.
import { MessageType, type RaftMessage } from '../../etcd/gen/raft_pb.ts';
import { votersOf, type Voters } from './common-log.ts';
import { Follower } from './follower.ts';
import { LeadError } from './lead-error.ts';
import { PeerPort, type Outgoing, type PortSettings } from './peer-port.ts';

export interface Leading extends PortSettings {
  /** The peer URLs of the members. Together with `lostURLs`, as many as `ownURLs`. */
  readonly peerURLs: readonly string[];
  /** Members whose data is lost for good: a minority. They stay voters, and the feeder does not wait for them. */
  readonly lostURLs?: readonly string[];
  /** Higher for each new feeder of a standby. Its terms begin there, so the members ignore each earlier one. */
  readonly number: number;
  readonly stopping: AbortSignal;
  /** How long a member can be silent, in milliseconds. This includes its start. */
  readonly patienceMs: number;
}

/** The range of raft terms that each feeder number owns. A member without a leader and without pre-votes uses up one term a second. */
const termsOfOne = 1n << 24n;

const isOfLeader = ({ type }: RaftMessage): boolean =>
  type === MessageType.MSG_APP || type === MessageType.MSG_HEARTBEAT;

export class Followers implements Disposable {
  readonly all: readonly Follower[];
  /** The number of members, with the lost ones. */
  readonly size: number;
  readonly port: PeerPort;
  /** Undefined until all members have answered. */
  voters: Voters | undefined;
  ended: Error | undefined;
  readonly #leading: Leading;
  readonly #lowest: bigint;
  /** Undefined until the feeder speaks. */
  #since: bigint | undefined;
  #term = 0n;
  /** The highest term that a member is in. */
  #heard = 0n;
  #isLooking = false;
  /** How often a member has sent what only a leader sends. */
  #leaderMessages = 0;
  /** The members that are being asked whether they have taken over. */
  readonly #verifying = new Set<Follower>();
  #wake = (): void => undefined;

  constructor(leading: Leading, hear: (follower: Follower, message: RaftMessage) => void) {
    this.#leading = leading;
    this.size = leading.ownURLs.length;
    this.#lowest = BigInt(leading.number) * termsOfOne;
    this.port = new PeerPort(leading, (message, clusterID) => {
      const follower = this.all.find(({ id }) => id === message.from);
      if (follower === undefined || clusterID !== this.voters?.clusterID || this.ended !== undefined) return false;
      if (isOfLeader(message)) {
        this.#verifyTakeover(follower);
        return false;
      }
      this.#hear(follower, message);
      hear(follower, message);
      this.#wake();
      return true;
    });
    this.all = leading.peerURLs.map((url) => new Follower(url, this.port));
  }

  /** A message of the feeder as the leader. */
  message(type: MessageType, content: Outgoing): Outgoing {
    const { index = 0n, logTerm = 0n, commit = 0n, entries = [] } = content;
    return { type, index, logTerm, commit, entries, from: this.voters?.votes[0] ?? 0n, term: this.#term };
  }

  /**
   * Resolves to whether all members have answered, and still have all votes. Only then can the feeder take a new term: a member that leads
   * has removed a vote. False also if a leader's message has arrived meanwhile, because the lists can be older than that leader.
   */
  async look(): Promise<boolean> {
    const leaderMessages = this.#leaderMessages;
    const lists = await Promise.all(this.all.map((follower) => follower.list()));
    const voters = votersOf(lists, this.#leading);
    if (voters === undefined || this.#leaderMessages !== leaderMessages) return false;
    if (voters.clusterID !== (this.voters ?? voters).clusterID)
      throw new LeadError('WrongMembers', 'The members of the copy have another cluster ID than before.');
    this.voters = voters;
    for (const [at, follower] of this.all.entries()) follower.id = voters.members[at] ?? 0n;
    return true;
  }

  /** Takes a term above all that were seen. Call it right after `verifyMembership`. */
  takeTerm(): void {
    this.#term = (this.#heard > this.#lowest ? this.#heard : this.#lowest) + 1n;
    this.#since ??= this.#term;
  }

  /** The members have said something, but not in a term of this feeder's number. */
  get areInEarlierTerm(): boolean {
    return this.#heard > 0n && this.#heard < this.#lowest;
  }

  /**
   * At each heartbeat: checks the membership if a member refuses the feeder or has a higher term, and takes a new term in the latter case. A member has a
   * higher term after it has missed heartbeats, and refuses a vote that it has removed.
   */
  watch(): void {
    if (this.#isLooking || !(this.#heard > this.#term || this.all.some(({ isRefusing }) => isRefusing))) return;
    this.#isLooking = true;
    this.look()
      .then((isSo) => isSo && this.#heard > this.#term && this.takeTerm())
      .catch((error: Error) => this.end(error))
      .finally(() => (this.#isLooking = false));
  }

  /** Waits until `isSo` holds, or throws after the timeout. `ask` is called at each message and each heartbeat. One caller waits at a time. */
  async until(isSo: () => boolean, ask: () => unknown): Promise<void> {
    const { stopping, patienceMs } = this.#leading;
    const end = performance.now() + patienceMs;
    for (;;) {
      if (this.ended !== undefined) throw this.ended;
      if (isSo()) return;
      stopping.throwIfAborted();
      if (performance.now() > end) throw this.#silence();
      const woken = new Promise<void>((resolve) => (this.#wake = resolve));
      await ask();
      if (!isSo()) await woken;
    }
  }

  wake(): void {
    this.#wake();
  }

  end(error: Error): void {
    this.ended ??= error;
    for (const follower of this.all) follower.beat(undefined);
    this.#wake();
  }

  [Symbol.dispose](): void {
    this.end(new LeadError('Silent', 'The feeder was closed.'));
    this.port[Symbol.dispose]();
  }

  #hear(follower: Follower, message: RaftMessage): void {
    const { type } = message;
    // A pre-vote names the term that the member would take.
    const term = type === MessageType.MSG_PRE_VOTE ? message.term - 1n : message.term;
    if (term > this.#heard) this.#heard = term;
    follower.hear(message, this.#since);
    if (term >= this.#lowest + termsOfOne)
      this.end(new LeadError('Replaced', 'A feeder with a higher number leads the members of the copy.'));
  }

  /**
   * Ends the feeder if the member's own list lacks a vote. Its message proves nothing: without peer TLS, anybody can send one. Until the list arrives, a real
   * leader is safe: its followers reject the feeder's term, and `verifyMembership` allows no new one. It also repeats its message.
   */
  #verifyTakeover(follower: Follower): void {
    this.#leaderMessages += 1;
    if (this.#verifying.has(follower)) return;
    this.#verifying.add(follower);
    follower
      .list()
      .then((list) => votersOf([list], this.#leading))
      .catch((error: Error) => this.end(error))
      .finally(() => this.#verifying.delete(follower));
  }

  #silence(): LeadError {
    const { peerURL, error } = this.all.find(({ isSilent }) => isSilent) ?? {};
    const who = peerURL === undefined ? 'The copy' : `The member of the copy at ${peerURL}`;
    const words = `${who} did not answer for ${this.#leading.patienceMs / 1000} s`;
    return new LeadError('Silent', `${words}${error === undefined ? '' : `: ${error}`}.`);
  }
}
