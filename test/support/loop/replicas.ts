// Replicas of the operator without controllers, on the fake API server and one fake clock. Each has a connection to the
// server that can be slow or cut, and can be frozen or killed.
import { KubeError } from '../../../src/errors.ts';
import { sleepOnClock, type Clock } from '../../../src/kube/clock.ts';
import { HeldLease, leaseDeadlineMs } from '../../../src/kube/sharding/held-lease.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import { joinSharding, type ShardMembership } from '../../../src/kube/sharding/lease.ts';
import { leaseKind, type Lease } from '../../../src/kube/objects.ts';
import { OwnedShards } from '../../../src/kube/sharding/owned-shards.ts';
import { allShards, shardOf, type HandoverState } from '../../../src/kube/sharding/shard-table.ts';
import { FakeClock } from '../fakes/clock.ts';
import { FakeKube, type FakeKubeOptions } from '../fakes/kube.ts';

/** Namespace and name of the Lease through which the simulated operator replicas coordinate. */
export const leaseAt = { namespace: 'system', name: 'etcd-operator' };

/** Generated namespace names, enough to find one for each shard. */
const candidateNamespaces = Array.from({ length: 3_000 }, (_, n) => `team-${String(n)}`);
/** Maps each shard to one namespace name that hashes to it. */
const namespaceByShard = new Map(candidateNamespaces.map((namespace) => [shardOf(namespace), namespace]));

/** One namespace of each shard. */
export const namespaces: readonly string[] = allShards.map((share) => namespaceByShard.get(share) ?? '');

/**
 * A simulated link to the API server: returns the milliseconds until a request arrives, and until its answer is back.
 */
export type Latency = (isChange: boolean) => readonly [there: number, back: number];

export const noLatency: Latency = () => [0, 0];
/** The latency of a cut link to the API server: no request ever arrives. */
export const disconnected: Latency = () => [Infinity, 0];

/** The sharding code of one version of the operator, and the timeout that this version gives its requests. */
export interface ShardingVersion {
  readonly joinSharding: typeof joinSharding;
  readonly OwnedShards: typeof OwnedShards;
  readonly deadlineMs: number;
}

export const currentVersion: ShardingVersion = { joinSharding, OwnedShards, deadlineMs: leaseDeadlineMs };

/** Round trips of `ms` ± 20 %, in which the request arrives at any time. */
export const roundTrips =
  (ms: number, draw: () => number): Latency =>
  () => {
    const total = ms * (0.8 + 0.4 * draw());
    const there = total * draw();
    return [there, total - there];
  };

/** How many shards each replica works in. */
export const shardCounts = (...replicas: readonly Replica[]) =>
  replicas.map((replica) => replica.openNamespaces().length);

/** Simulates operator replicas on one fake API server and clock, and fails if two may write in the same namespace. */
export class ReplicaSimulation {
  readonly clock = new FakeClock();
  readonly replicas: Replica[] = [];
  readonly withoutTable: HolderWithoutTable[] = [];
  readonly clusters = new Map<number, number>();
  /** The API server notes when the spec has changed, by its own clock. */
  readonly #options: FakeKubeOptions = {
    admit: (_, item) => {
      const managedFields = [
        { time: new Date(this.clock.now()).toISOString(), fieldsV1: { 'f:spec': {} } },
        { time: '2030-01-01T00:00:00Z', fieldsV1: {} },
      ];
      return { ...item, metadata: { ...item.metadata, managedFields } };
    },
  };
  #overlap: string | undefined;
  readonly server = new FakeKube(this.#options);

  start(identity: string, version = currentVersion): Replica {
    const replica = new Replica(identity, this, version);
    this.replicas.push(replica);
    return replica;
  }

  async startTwo(): Promise<readonly [Replica, Replica]> {
    const a = this.start('a');
    await this.advance(300);
    const b = this.start('b');
    await this.advance(20_000);
    return [a, b];
  }

  async startThree(): Promise<readonly [Replica, Replica, Replica]> {
    const all = [...(await this.startTwo()), this.start('c')] as const;
    await this.advance(20_000);
    return all;
  }

  startWithoutTable(identity: string): HolderWithoutTable {
    const holder = new HolderWithoutTable(identity, this);
    this.withoutTable.push(holder);
    return holder;
  }

  lease(): Promise<Lease> {
    return this.server.get(leaseKind, leaseAt);
  }

  /** Throws if two were allowed to write in one namespace. */
  async advance(ms: number): Promise<void> {
    await this.clock.advance(ms);
    if (this.#overlap !== undefined) throw new Error(this.#overlap);
  }

  /** Called whenever somebody begins to work somewhere. */
  checkOverlap(): void {
    const withoutTable = this.withoutTable.filter((each) => each.writes());
    const current = this.replicas.filter(({ shards }) => shards.isLeaseValid());
    for (const namespace of withoutTable.length + current.length > 1 ? namespaces : []) {
      const all = [...withoutTable, ...current.filter((replica) => replica.writesIn(namespace))];
      if (all.length > 1) this.#overlap ??= `${all.map(({ identity }) => identity).join(' and ')} work in ${namespace}`;
    }
  }
}

/**
 * A simulated operator replica that takes part in sharding but runs no controllers. It can be slowed, disconnected,
 * frozen or stopped.
 */
export class Replica {
  readonly identity: string;
  readonly shards: OwnedShards;
  readonly kube: FakeKube;
  readonly errors: unknown[] = [];
  readonly inherited: HandoverState[] = [];
  line = noLatency;
  /** Then a request fails, and can still arrive. */
  deadlineMs: number;
  isAble = true;
  isCatchingUp = (): boolean => false;
  leads = false;
  hasEnded = false;
  handoverState: HandoverState = {};
  readonly #clock: FakeClock;
  readonly #membership: ShardMembership;
  #thawsAt = -Infinity;

  constructor(identity: string, installation: ReplicaSimulation, version: ShardingVersion) {
    const { clock, server, clusters } = installation;
    this.deadlineMs = version.deadlineMs;
    this.identity = identity;
    this.#clock = clock;
    this.kube = server.again();
    const own: Clock = { now: () => clock.now(), after: (ms, call) => this.#after(ms, call) };
    this.shards = new version.OwnedShards(own);
    this.shards.listen({ opened: (_, state) => Object.keys(state).length > 0 && this.inherited.push(state) });
    this.shards.listen({ opened: () => installation.checkOverlap() });
    this.#membership = version.joinSharding({
      ...leaseAt,
      kube: this.#withLatency(),
      clock: own,
      identity,
      shards: this.shards,
      isAble: () => this.isAble,
      isCatchingUp: () => this.isCatchingUp(),
      clustersIn: (share) => clusters.get(share) ?? 0,
      handoverState: () => JSON.stringify(this.handoverState),
      onLeading: (leads) => (this.leads = leads),
      onError: (error) => this.errors.push(error),
      random: () => 0.5,
      now: () => new Date(clock.now()),
    });
  }

  openNamespaces(): readonly string[] {
    return namespaces.filter((namespace) => this.shards.isOpen(namespace));
  }

  /** A reconcile can begin there, or one that runs can write. */
  writesIn(namespace: string): boolean {
    const isAtWork = this.shards.isOpen(namespace) || !this.shards.isIdle(shardOf(namespace));
    return isAtWork && this.shards.mayWriteUntil(namespace) > this.#clock.now();
  }

  /** Simulates a reconcile of `ms` in this namespace. */
  pass(namespace: string, ms: number): void {
    void this.shards.during(namespace, () => new Promise((resolve) => void this.#after(ms, resolve)));
  }

  stop(): void {
    void this.#membership.stop().then(() => (this.hasEnded = true));
  }

  /** No timer fires, and no answer is read. For ever: it is killed, and what it has sent can still arrive. */
  freeze(ms = Infinity): void {
    this.#thawsAt = Math.max(this.#thawsAt, this.#clock.now() + ms);
  }

  #after(ms: number, call: () => void): () => void {
    const fire = (): void => {
      if (this.#clock.now() >= this.#thawsAt) call();
      else cancel = this.#clock.after(this.#thawsAt - this.#clock.now(), fire);
    };
    let cancel = this.#clock.after(ms, fire);
    return () => cancel();
  }

  #withLatency(): Kube {
    const send = <T>(isChange: boolean, request: () => Promise<T>): Promise<T> =>
      new Promise((resolve, reject) => {
        const [there, back] = this.line(isChange);
        const { deadlineMs } = this;
        if (there + back > deadlineMs) this.#after(deadlineMs, () => reject(new KubeError('Timeout', 'no answer')));
        this.#clock.after(there, () => {
          const answer = request();
          const answered = () => there + back <= deadlineMs && this.#after(back, () => resolve(answer));
          answer.then(answered, answered);
        });
      });
    return {
      ...this.kube.asOther(),
      get: (kind, at) => send(false, () => this.kube.get(kind, at)),
      create: (kind, object, how) => send(true, () => this.kube.create(kind, object, how)),
      patch: (kind, at, patch) =>
        send((patch.expected ?? patch.metadata?.resourceVersion) !== undefined, () => this.kube.patch(kind, at, patch)),
    };
  }
}

/**
 * A simulated holder of the Lease that never writes a table. As the worst case, it works in all namespaces, until 14 s
 * after its last renewal.
 */
export class HolderWithoutTable {
  readonly identity: string;
  readonly lease: HeldLease;
  readonly #clock: FakeClock;
  readonly #killed = new AbortController();
  #renewedAt = -Infinity;

  constructor(identity: string, installation: ReplicaSimulation) {
    const { clock, server } = installation;
    this.identity = identity;
    this.#clock = clock;
    const now = () => new Date(clock.now());
    this.lease = new HeldLease({ ...leaseAt, kube: server.again(), clock, identity, durationMs: 15_000, now });
    void this.#run(installation);
  }

  writes(): boolean {
    return this.#clock.now() < this.#renewedAt + 14_000;
  }

  kill(): void {
    this.#killed.abort();
  }

  async stop(handoverState?: HandoverState): Promise<void> {
    const leads = this.writes();
    this.kill();
    this.#renewedAt = -Infinity;
    if (leads)
      await this.lease
        .release(this.lease.lastSeen() ?? {}, {}, handoverState && JSON.stringify(handoverState))
        .catch(() => undefined);
  }

  async #run(installation: ReplicaSimulation): Promise<void> {
    while (!this.#killed.signal.aborted) {
      this.#renewedAt = (await this.lease.renew().catch(() => this.#renewedAt)) ?? -Infinity;
      if (this.writes()) installation.checkOverlap();
      await sleepOnClock(this.#clock, 2_000, this.#killed.signal);
    }
  }
}
