// Follows the writes of one member by a watch, until its connection ends. The watch begins with the last transaction that is known.
// Danger avoided: volumes go back in time, the cluster counts the same revisions again, and two histories become one.
import { EventEmitter, once } from 'node:events';
import { EtcdError } from '../../../errors.ts';
import { toHex } from '../../../etcd/endpoint.ts';
import { Lease, type WatchResponse } from '../../../etcd/gen/stream_pb.ts';
import type { HistoryEntryContent } from '../entry.ts';
import type { MemberConnection } from './member-connection.ts';
import { DiscontinuityError, maxClockStepMs, type ChangeListener, type StreamPosition } from './listener.ts';
import {
  transactionDigest,
  groupByRevision,
  hasFinalValues,
  haveSameFinalValues,
  leasesOf,
  noDigest,
  encodeTxnRequest,
} from './transactions.ts';
import type { Transaction } from './transactions.ts';

/** How long to wait for the first event of a watch. A watch that has a transaction to send is never silent for so long. */
const firstEventTimeoutMs = 30_000;

/** The TTL that is recorded for a lease that has ended before its own could be read. */
const fallbackTTLSeconds = 60n;

const leaseCallConcurrency = 32;

/** A history entry that has no timestamp yet. */
type UntimedEntry = HistoryEntryContent & { readonly revision: bigint };

/** Turns the watch on one connection into entries, after verifying that it continues the known position. */
export class WatchTail {
  readonly line: MemberConnection;
  /** The leases that the listener has received on this connection: the TTL of each, and the last revision that named it. */
  readonly leases = new Map<bigint, { readonly ttl: bigint; readonly named: bigint }>();
  position: StreamPosition;
  readonly #listener: ChangeListener;
  readonly #salt: string;
  readonly #signal: AbortSignal;
  readonly #progress = new EventEmitter();
  /** The source has the same last transaction. Before that, the listener gets nothing. */
  #isContinuityVerified = false;

  /** `signal`: the connection has ended. */
  constructor(
    line: MemberConnection,
    position: StreamPosition,
    listener: ChangeListener,
    salt: string,
    signal: AbortSignal,
  ) {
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
    if ((await this.line.call().linearizableRead()) < start) throw new DiscontinuityError('Diverged');
    // The first revision has no transaction, and a compaction can drop all events of its own revision.
    this.#isContinuityVerified =
      start <= 1n || (!hasFinalValues(this.position.digest()) && (await this.#isCompacted()));
    this.#progress.emit('progress');
    await Promise.all([this.#read(start), this.#expectFirstEvent()]);
  }

  /** Resolves when the listener has received this revision. */
  async waitForRevision(revision: bigint, signal = this.#signal): Promise<void> {
    while (!this.#isContinuityVerified || this.position.revision < revision)
      await once(this.#progress, 'progress', { signal });
  }

  /** Makes a linearizable read, and resolves when the listener has received all writes that were acknowledged before. */
  async waitUntilCaughtUp(): Promise<void> {
    await this.waitForRevision(await this.line.call().linearizableRead());
  }

  /** Delivers entries that make no revision. Call `waitUntilCaughtUp` first: a restore skips an entry with a lower revision than its snapshot. */
  emitMetadata(contents: readonly HistoryEntryContent[]): void {
    const { revision } = this.position;
    this.#deliver(
      contents.map((content) => ({ ...content, revision })),
      this.position,
    );
  }

  /** Looks up the granted TTLs of leases, which a watch does not carry. */
  async ttlsOf(leases: readonly bigint[]): Promise<ReadonlyMap<bigint, bigint>> {
    const ttls = new Map<bigint, bigint>();
    const all = [...new Set(leases)];
    const ask = async (ID: bigint): Promise<bigint> =>
      (await this.line.call().sendUnary(Lease.method.leaseTimeToLive, { ID })).grantedTTL;
    const find = async (lease: bigint) =>
      ttls.set(lease, this.leases.get(lease)?.ttl ?? ((await ask(lease)) || fallbackTTLSeconds));
    for (let at = 0; at < all.length; at += leaseCallConcurrency)
      await Promise.all(all.slice(at, at + leaseCallConcurrency).map(find));
    return ttls;
  }

  async #read(start: bigint): Promise<void> {
    const gathered: Transaction[] = [];
    for await (const answer of this.line.watch(start, this.#listener.pause)) {
      if (answer.canceled) throw watchCanceledError(answer);
      groupByRevision(gathered, answer.events);
      // The last transaction of a fragment can go on in the next one.
      const whole = gathered.splice(0, gathered.length - (answer.fragment ? 1 : 0));
      if (whole[0]?.revision === start || !this.#isContinuityVerified) await this.#verifyContinuity(whole[0]);
      await this.#emitTransactions(whole.filter(({ revision }) => revision > start));
      await this.#listener.waitForCapacity();
    }
  }

  async #verifyContinuity(first: Transaction | undefined): Promise<void> {
    if (first === undefined) return;
    const { revision } = this.position;
    const digest = this.position.digest();
    const found = first.revision === revision ? transactionDigest(first, this.#salt) : noDigest;
    const isSame =
      [found, noDigest].includes(digest) || (haveSameFinalValues(found, digest) && (await this.#isCompacted()));
    if (!isSame) throw new DiscontinuityError('Diverged');
    this.#isContinuityVerified = true;
    this.#deliver([], { revision, digest: () => (digest === noDigest ? found : digest) });
  }

  async #expectFirstEvent(): Promise<void> {
    try {
      await this.waitForRevision(0n, AbortSignal.any([this.#signal, AbortSignal.timeout(firstEventTimeoutMs)]));
    } catch {
      this.#signal.throwIfAborted();
      if (hasFinalValues(this.position.digest()) && (await this.#isCompacted()))
        throw new DiscontinuityError('Diverged');
      throw new EtcdError('DeadlineExceeded', `the watch was silent for ${firstEventTimeoutMs / 1000} s`);
    }
  }

  #isCompacted(): Promise<boolean> {
    return this.line.isCompacted(this.position.revision - 1n);
  }

  async #emitTransactions(transactions: readonly Transaction[]): Promise<void> {
    const last = transactions.at(-1);
    if (last === undefined) return;
    const next = this.position.revision + 1n;
    if (transactions.some(({ revision }, at) => revision !== next + BigInt(at)))
      throw new DiscontinuityError('RevisionSkipped');
    const ttls = await this.ttlsOf(transactions.flatMap(leasesOf));
    // Each transaction brings its leases: a client can grant the same ID again, and a snapshot from in between lacks it.
    const contents = transactions.flatMap((transaction): readonly UntimedEntry[] => {
      const { revision } = transaction;
      const grants = leasesOf(transaction).map((lease) => ({ lease, ttl: ttls.get(lease) ?? fallbackTTLSeconds }));
      for (const { lease, ttl } of grants) this.leases.set(lease, { ttl, named: revision });
      return [
        ...grants.map((grant) => ({ kind: 'Grant', ...grant, revision: revision - 1n }) as const),
        { kind: 'Transaction', request: encodeTxnRequest(transaction), revision },
      ];
    });
    this.#deliver(contents, { revision: last.revision, digest: () => transactionDigest(last, this.#salt) });
  }

  #deliver(contents: readonly UntimedEntry[], behind: Omit<StreamPosition, 'time'>): void {
    // The answer to a call can come after the end, when another connection goes on from this position.
    this.#signal.throwIfAborted();
    const now = Date.now();
    const time = this.position.time - now > maxClockStepMs ? now : Math.max(now, this.position.time);
    this.position = { ...behind, time };
    const entries = contents.map((content) => ({ ...content, time }));
    this.#listener.onEntries(entries, this.position, toHex(this.line.memberID));
    this.#progress.emit('progress');
  }
}

const watchCanceledError = ({ compactRevision, cancelReason }: WatchResponse): Error =>
  compactRevision > 0n
    ? new DiscontinuityError('Compacted')
    : new EtcdError('Refused', `the member has ended the watch: ${cancelReason}`);
