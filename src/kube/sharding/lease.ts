// Shards the namespaces among replicas. All replicas use one Lease: each writes its heartbeat there, and follows the shard table.
// The table changes only under the resourceVersion that was read. A replica gives a shard away when its reconciles there have ended. It takes one only from a
// replica whose heartbeat has not changed for 13 s, and that replica ends its writes 12 s after it has sent the heartbeat.
// A Lease does not stop a replica that was frozen in the middle of a write. So important writes have a resourceVersion or UID.
// Older operators, and why like this: docs/decisions/0040-shares.md
import { KubeError } from '../../errors.ts';
import { same } from '../../values/same.ts';
import { pause, type Clock } from '../clock.ts';
import { HeardReplicas } from './heard-replicas.ts';
import { HeldLease, isOvertaken } from './held-lease.ts';
import type { Kube } from '../kube.ts';
import type { Lease } from '../objects.ts';
import type { OwnShares } from './own-shares.ts';
import { clustersInStep, goneAfterMs, planShares, type Replica, type SharePlan } from './share-plan.ts';
import {
  allShares,
  notesFor,
  notesIn,
  removedSigns,
  sharesOf,
  signsIn,
  tableIn,
  writtenSign,
  writtenTable,
  type Notes,
  type Sign,
  type Table,
} from './share-table.ts';

export interface LeaseOptions {
  /** Its calls must end within about 4 s, so that there is time for another try. */
  readonly kube: Kube;
  readonly clock: Clock;
  readonly namespace: string;
  readonly name: string;
  /** Unique for this process: two processes with the same identity would both work. */
  readonly identity: string;
  readonly shares: OwnShares;
  /** Whether this replica is able to work. While not, those that are get its shards. */
  readonly isAble: () => boolean;
  /** The number of clusters in a shard, whoever has it. */
  readonly clustersIn: (share: number) => number;
  /** What the next replica should know: a JSON object by `namespace/name`. */
  readonly note: () => string | undefined;
  /** This replica has become the holder of the Lease, or is no longer. The holder has no other task than the others. */
  readonly onLeading: (leads: boolean) => void;
  readonly onError: (error: unknown) => void;
  readonly random?: () => number;
  /** The time of day for the Lease. No decision uses it. */
  readonly now?: () => Date;
}

/** The handle of a replica's participation in sharding. */
export interface Membership {
  /** Gives each shard to other replicas as soon as its reconciles have ended. The last replica releases the Lease. */
  stop(): Promise<void>;
}

/** An older operator waits this long after the last change of the Lease that it saw. */
const durationMs = 15_000;

/** Time between the last write and the next owner. Clocks differ in speed, and a server can finish a write that we gave up. */
const marginMs = 1_000;

/** Time between two polls of the Lease. Every second poll writes a heartbeat. */
const lookMs = 1_000;
const signMs = 1_500;

/** The poll interval while shards are about to move. */
const hurryMs = 200;

/** After a replica has handed clusters over, it pauses this long for each of them, up to a whole batch. */
const pauseMsPerCluster = 200;

/** After so long without an answer, the API server was possibly down for all. Then the silence of others means nothing. */
const outOfTouchMs = 8_000;

/** Starts this replica's loop of heartbeats and shard moves. */
export function takePart(options: LeaseOptions): Membership {
  const member = new Member(options);
  const running = member.run();
  return {
    stop() {
      member.stop();
      return running;
    },
  };
}

/** One replica's loop: sends heartbeats, follows the shard table, and moves shards. */
class Member {
  readonly #options: LeaseOptions;
  readonly #lease: HeldLease;
  readonly #others = new HeardReplicas();
  readonly #stopping = new AbortController();
  /** The shard table as last seen. Undefined: this replica takes no part, and only waits for the Lease. */
  #table: Table | undefined;
  /** Undefined: the next poll writes a heartbeat. */
  #signed: { readonly state: Sign['state']; readonly at: number } | undefined;
  #count = 0;
  #answeredAt = -Infinity;
  #givesAt = -Infinity;
  #leads = false;

  constructor(options: LeaseOptions) {
    this.#options = options;
    this.#lease = new HeldLease({ ...options, durationMs });
  }

  async run(): Promise<void> {
    const { clock, shares } = this.#options;
    do {
      const ms = await this.#round().catch((error: unknown) => this.#failed(error));
      const { signal } = this.#stopping.signal.aborted ? new AbortController() : this.#stopping;
      if (this.#takesPart()) await pause(clock, ms, signal);
    } while (this.#takesPart());
    shares.loseAll();
    this.#lead(false);
  }

  stop(): void {
    this.#stopping.abort();
  }

  #takesPart = (): boolean => !this.#stopping.signal.aborted || this.#table !== undefined;

  /** Polls the Lease once, and acts on it. Resolves to the time until the next round. */
  async #round(): Promise<number> {
    const { clock, shares } = this.#options;
    const lease = await (this.#table === undefined ? this.#enter() : this.#look());
    const isInTouch = clock.now() - this.#answeredAt < outOfTouchMs;
    this.#answeredAt = clock.now();
    const table = lease && tableIn(lease);
    if (lease === undefined || table === undefined) return this.#wait();
    this.#table = table;
    if (!isInTouch) this.#others.forget();
    if (this.#signed === undefined) return 0;
    shares.keepUntil(this.#signed.at + goneAfterMs - marginMs);
    return this.#decide(table, this.#others.hear(signsIn(lease), table, clock.now()), isInTouch);
  }

  /** Reads the Lease, or takes a free one and creates the table. No heartbeat is written while an older operator holds it: nobody would notice its end. */
  async #enter(): Promise<Lease | undefined> {
    const { identity, namespace, clock } = this.#options;
    const isTaken = (await this.#lease.renew().catch(withAdvice(namespace))) !== undefined;
    const lease = this.#lease.seen();
    if (!isTaken || lease === undefined || tableIn(lease) !== undefined) return lease;
    const table = { leader: identity, owners: allShares.map(() => identity), notes: notesIn(this.#lease.note) };
    const earlier = signsIn(lease).map((sign) => sign.identity);
    this.#answeredAt = clock.now();
    this.#lease.note = undefined;
    return this.#lease.change({ ...removedSigns(earlier), ...writtenTable(table) }, identity);
  }

  async #look(): Promise<Lease | undefined> {
    const { clock, identity, isAble } = this.#options;
    const state = this.#stopping.signal.aborted ? 'Ending' : isAble() ? 'Working' : 'Unable';
    const at = clock.now();
    if (this.#signed?.state === state && at - this.#signed.at < signMs) return this.#lease.read();
    this.#count += 1;
    const lease = await this.#lease.touch(writtenSign({ identity, count: this.#count, state }));
    this.#signed = { state, at };
    return lease;
  }

  #wait(): number {
    const wasPart = this.#options.shares.isInTime();
    this.#table = this.#signed = undefined;
    this.#options.shares.loseAll();
    this.#others.forget();
    this.#lead(false);
    // If somebody has deleted the Lease, the others notice it first.
    return wasPart ? goneAfterMs : lookMs;
  }

  async #decide(table: Table, replicas: readonly Replica[], isInTouch: boolean): Promise<number> {
    const { identity: me, shares, clustersIn, clock } = this.#options;
    const plan = planShares({ me, table, replicas, clustersIn, hasJustGiven: clock.now() < this.#givesAt });
    const keeps = (share: number): boolean => plan.owners[share] === me;
    shares.follow(sharesOf(table.owners, me), keeps, isInTouch ? table.notes : {});
    this.#lead(table.leader === me);
    const next = this.#next(table, plan);
    if (this.#signed?.state === 'Ending' && !next.owners.includes(me)) return this.#leave(next, plan, replicas);
    if (same(next, table) && plan.gone.length === 0) return pauseMs(replicas, same(next.owners, plan.owners));
    await this.#lease.change({ ...removedSigns(plan.gone), ...writtenTable(next) }, next.leader);
    const given = sharesOf(table.owners, me).filter((share) => next.owners[share] !== me);
    const clusters = given.reduce((sum, share) => sum + clustersIn(share), 0);
    if (clusters > 0) this.#givesAt = clock.now() + Math.min(clusters, clustersInStep) * pauseMsPerCluster;
    return 0;
  }

  /** The table to write: the plan, except for own shards in which a reconcile still runs. */
  #next(table: Table, { leader, owners: planned }: SharePlan): Table {
    const { identity: me, shares, note } = this.#options;
    const isMine = (share: number): boolean => table.owners[share] === me;
    const owners = planned.map((owner, share) => (isMine(share) && !shares.isQuiet(share) ? me : owner));
    const moves = (share: number): boolean => owners[share] !== table.owners[share];
    const isGiven = (share: number): boolean => isMine(share) && moves(share);
    const unread = notesFor(table.notes, (share) => !isMine(share) && !moves(share));
    const own: Notes = allShares.some(isGiven) ? notesFor(notesIn(note()), isGiven) : {};
    return { leader, owners, notes: { ...unread, ...own } };
  }

  async #leave(next: Table, { gone }: SharePlan, replicas: readonly Replica[]): Promise<number> {
    const leaving = [...gone, this.#options.identity];
    const isLast = replicas.every(({ identity }) => leaving.includes(identity));
    const annotations = { ...removedSigns(leaving), ...writtenTable(isLast ? undefined : next) };
    const note = Object.keys(next.notes).length === 0 ? undefined : JSON.stringify(next.notes);
    await (isLast ? this.#lease.release(annotations, note) : this.#lease.change(annotations, next.leader));
    this.#table = undefined;
    return 0;
  }

  #failed(error: unknown): number {
    const { onError, shares, random = Math.random } = this.#options;
    if (isOvertaken(error)) return hurryMs * random();
    onError(error);
    // A change of the table without an answer can still arrive. After a new heartbeat it fails, and only then a shard opens again.
    this.#signed = undefined;
    if (!shares.isInTime()) this.#lead(false);
    if (this.#stopping.signal.aborted && allShares.every((share) => shares.isQuiet(share))) this.#table = undefined;
    return lookMs;
  }

  #lead(leads: boolean): void {
    if (leads !== this.#leads) this.#options.onLeading(leads);
    this.#leads = leads;
  }
}

function pauseMs(replicas: readonly Replica[], isDone: boolean): number {
  const isSoonGone = replicas.some(({ silentMs }) => silentMs > goneAfterMs - 2 * lookMs);
  return isDone && !isSoonGone ? lookMs : hurryMs;
}

function withAdvice(namespace: string) {
  return (error: unknown): never => {
    if (!(error instanceof KubeError && error.code === 'NotFound')) throw error;
    const advice = `create the namespace ${namespace}, or name one that exists by --lease-namespace`;
    throw new KubeError('NotFound', `${error.message}; ${advice}`, { cause: error });
  };
}
