// Follows the writes of one member by a watch, until its connection ends. The watch begins with the last transaction that is known.
// Danger avoided: volumes go back in time, the cluster counts the same revisions again, and two histories become one.
import { EventEmitter, once } from 'node:events';
import { EtcdError } from '../../../errors.ts';
import { toHex } from '../../../etcd/endpoint.ts';
import { Lease, type WatchResponse } from '../../../etcd/gen/stream_pb.ts';
import type { Content } from '../entry.ts';
import type { Line } from './line.ts';
import { Broken, maxClockStepMs, type Listener, type Position } from './listener.ts';
import { digestOf, gather, hasLeftValues, haveLeftTheSame, leasesOf, noDigest, requestOf } from './transactions.ts';
import type { Transaction } from './transactions.ts';

/** A watch that has a transaction to send is never silent for so long. */
const silenceMs = 30_000;

/** The TTL that is recorded for a lease that has ended before its own could be read. */
const unknownTTL = 60n;

const callsAtOnce = 32;

type Told = Content & { readonly revision: bigint };

/** Turns the watch on one connection into entries, after verifying that it continues the known position. */
export class Tail {
  readonly line: Line;
  /** The leases that the listener has received on this connection: the TTL of each, and the last revision that named it. */
  readonly leases = new Map<bigint, { readonly ttl: bigint; readonly named: bigint }>();
  position: Position;
  readonly #listener: Listener;
  readonly #salt: string;
  readonly #signal: AbortSignal;
  readonly #progress = new EventEmitter();
  /** The source has the same last transaction. Before that, the listener gets nothing. */
  #isSame = false;

  /** `signal`: the connection has ended. */
  constructor(line: Line, position: Position, listener: Listener, salt: string, signal: AbortSignal) {
    this.line = line;
    this.position = position;
    this.#listener = listener;
    this.#salt = salt;
    this.#signal = signal;
  }

  /** Runs the watch. Ends only with an error. */
  async watch(): Promise<void> {
    const start = this.position.revision;
    // A watch from a revision that the member does not have yet waits without a word.
    if ((await this.line.call().catchUp()) < start) throw new Broken('Diverged');
    // The first revision has no transaction, and a compaction can drop all events of its own revision.
    this.#isSame = start <= 1n || (!hasLeftValues(this.position.digest()) && (await this.#isCompacted()));
    this.#progress.emit('progress');
    await Promise.all([this.#read(start), this.#expectFirst()]);
  }

  /** Resolves when the listener has received this revision. */
  async reached(revision: bigint, signal = this.#signal): Promise<void> {
    while (!this.#isSame || this.position.revision < revision) await once(this.#progress, 'progress', { signal });
  }

  /** Makes a linearizable read, and resolves when the listener has received all writes that were acknowledged before. */
  async caughtUp(): Promise<void> {
    await this.reached(await this.line.call().catchUp());
  }

  /** Delivers entries that make no revision. Call `waitUntilCaughtUp` first: a restore skips an entry with a lower revision than its snapshot. */
  tell(contents: readonly Content[]): void {
    const { revision } = this.position;
    this.#pass(
      contents.map((content) => ({ ...content, revision })),
      this.position,
    );
  }

  /** Looks up the granted TTLs of leases, which a watch does not carry. */
  async ttlsOf(leases: readonly bigint[]): Promise<ReadonlyMap<bigint, bigint>> {
    const [ttls, all] = [new Map<bigint, bigint>(), [...new Set(leases)]];
    const ask = async (ID: bigint): Promise<bigint> =>
      (await this.line.call().ask(Lease.method.leaseTimeToLive, { ID })).grantedTTL;
    const find = async (lease: bigint) =>
      ttls.set(lease, this.leases.get(lease)?.ttl ?? ((await ask(lease)) || unknownTTL));
    for (let at = 0; at < all.length; at += callsAtOnce) await Promise.all(all.slice(at, at + callsAtOnce).map(find));
    return ttls;
  }

  async #read(start: bigint): Promise<void> {
    const gathered: Transaction[] = [];
    for await (const answer of this.line.watch(start, this.#listener.pause)) {
      if (answer.canceled) throw endOf(answer);
      gather(gathered, answer.events);
      // The last transaction of a fragment can go on in the next one.
      const whole = gathered.splice(0, gathered.length - (answer.fragment ? 1 : 0));
      if (whole[0]?.revision === start || !this.#isSame) await this.#compare(whole[0]);
      await this.#take(whole.filter(({ revision }) => revision > start));
      await this.#listener.room();
    }
  }

  async #compare(first: Transaction | undefined): Promise<void> {
    if (first === undefined) return;
    const [{ revision }, digest] = [this.position, this.position.digest()];
    const found = first.revision === revision ? digestOf(first, this.#salt) : noDigest;
    const isSame =
      [found, noDigest].includes(digest) || (haveLeftTheSame(found, digest) && (await this.#isCompacted()));
    if (!isSame) throw new Broken('Diverged');
    this.#isSame = true;
    this.#pass([], { revision, digest: () => (digest === noDigest ? found : digest) });
  }

  async #expectFirst(): Promise<void> {
    try {
      await this.reached(0n, AbortSignal.any([this.#signal, AbortSignal.timeout(silenceMs)]));
    } catch {
      this.#signal.throwIfAborted();
      if (hasLeftValues(this.position.digest()) && (await this.#isCompacted())) throw new Broken('Diverged');
      throw new EtcdError('DeadlineExceeded', `the watch was silent for ${silenceMs / 1000} s`);
    }
  }

  #isCompacted(): Promise<boolean> {
    return this.line.hasForgotten(this.position.revision - 1n);
  }

  async #take(transactions: readonly Transaction[]): Promise<void> {
    const last = transactions.at(-1);
    if (last === undefined) return;
    const next = this.position.revision + 1n;
    if (transactions.some(({ revision }, at) => revision !== next + BigInt(at))) throw new Broken('RevisionSkipped');
    const ttls = await this.ttlsOf(transactions.flatMap(leasesOf));
    // Each transaction brings its leases: a client can grant the same ID again, and a snapshot from in between lacks it.
    const contents = transactions.flatMap((transaction): readonly Told[] => {
      const { revision } = transaction;
      const grants = leasesOf(transaction).map((lease) => ({ lease, ttl: ttls.get(lease) ?? unknownTTL }));
      for (const { lease, ttl } of grants) this.leases.set(lease, { ttl, named: revision });
      return [
        ...grants.map((grant) => ({ kind: 'Grant', ...grant, revision: revision - 1n }) as const),
        { kind: 'Transaction', request: requestOf(transaction), revision },
      ];
    });
    this.#pass(contents, { revision: last.revision, digest: () => digestOf(last, this.#salt) });
  }

  #pass(contents: readonly Told[], behind: Omit<Position, 'time'>): void {
    // The answer to a call can come after the end, when another connection goes on from this position.
    this.#signal.throwIfAborted();
    const now = Date.now();
    const time = this.position.time - now > maxClockStepMs ? now : Math.max(now, this.position.time);
    this.position = { ...behind, time };
    const entries = contents.map((content) => ({ ...content, time }));
    this.#listener.hear(entries, this.position, toHex(this.line.memberID));
    this.#progress.emit('progress');
  }
}

const endOf = ({ compactRevision, cancelReason }: WatchResponse): Error =>
  compactRevision > 0n
    ? new Broken('Compacted')
    : new EtcdError('Refused', `the member has ended the watch: ${cancelReason}`);
