// A cluster, its recorders and its store in simulated time. The segments come from the recorder's own code, and the simulation knows the truth.
import { Chain, type Batch } from '../../../src/agent/history/chain.ts';
import { noDigest } from '../../../src/agent/history/follow/transactions.ts';
import type { Cause, RecordTask } from '../../../src/agent/protocol/record-task.ts';
import { Cutter } from '../../../src/agent/history/record/cutter.ts';
import { graceMs, Keeper } from '../../../src/agent/history/record/keeper.ts';
import { storedStateOf } from '../../../src/agent/history/record/state.ts';
import { Shelf } from '../../../src/agent/history/shelf.ts';
import { at, WrittenHistory } from '../builders/histories.ts';
import { task as example } from '../builders/snapshot-task.ts';

export const minute = 60_000;
export const keepMs = 60 * minute;

/** The data of a cluster. Each write has a unique name. */
export interface Data {
  readonly clusterID: string;
  readonly revision: number;
  readonly writes: readonly string[];
  /** Counts how often volumes went back in time, or a restore replaced the data. */
  readonly timeline: number;
}

/** Does what the class Recorder does with the answers of etcd. */
export class SimulatedRecorder {
  skewMs: number;
  readonly keeper: Keeper;
  readonly #world: SimulatedBackup;
  readonly #shelf: Shelf;
  readonly #batches: (readonly [Chain, Batch])[] = [];
  readonly #clusterID: string;
  #cutter: Cutter | undefined;
  #heard: Data | undefined;
  #begin = 0;
  #uptimeMs = 0;

  constructor(world: SimulatedBackup, skewMs: number) {
    this.#world = world;
    this.skewMs = skewMs;
    this.#clusterID = world.data.clusterID;
    this.#shelf = new Shelf(world.history.store, example.destination, example.cluster, () => this.#now);
    this.keeper = new Keeper(this.#shelf, world.task, () => this.#uptimeMs);
  }

  get #now(): number {
    return this.#world.now + this.skewMs;
  }

  async start(): Promise<this> {
    const last = await this.keeper.start();
    this.#begin = this.keeper.latestBegin;
    if (last === undefined) return this;
    const { last: revision, time, late, digest } = last.end;
    this.#heard = this.#world.states.find(({ data }) => digestOf(data) === digest)?.data;
    this.#cutInto(new Chain(this.#shelf, [], last.part, last.end), revision, time, Math.max(time, late?.until ?? 0));
    return this;
  }

  #cutInto(chain: Chain, revision: bigint, time: number, latest: number): Cutter {
    const digest = this.#heard === undefined ? noDigest : digestOf(this.#heard);
    const position = { revision, time, digest: () => digest };
    this.#cutter = new Cutter(position, 'a', (batch) => this.#batches.push([chain, batch]), latest);
    return this.#cutter;
  }

  /** Reads the new writes, then makes a linearizable read, and stores a segment. */
  async follow(): Promise<void> {
    const { data, version } = this.#world;
    this.keeper.etcdVersion = version;
    const cause = this.#whyBroken();
    if (cause !== undefined) this.#beginPart(cause);
    const missed = data.revision - (this.#heard?.revision ?? 0);
    const entries = data.writes.slice(data.writes.length - missed).map((write, index) => {
      const revision = BigInt(data.revision - missed + index + 1);
      return { kind: 'Transaction', revision, time: this.#now, request: Buffer.from(write) } as const;
    });
    const position = { revision: BigInt(data.revision), time: this.#now, digest: () => digestOf(data) };
    if (missed > 0) this.#cutter?.hear(entries, position, 'a');
    this.#heard = data;
    this.#cutter?.complete(this.#now);
    this.#cutter?.cutRest();
    for (const [chain, batch] of this.#batches.splice(0)) this.keeper.stored(await chain.add(batch));
  }

  /** A linearizable read that finds nothing new, as once a second. */
  look(): void {
    if (this.#heard === this.#world.data) this.#cutter?.complete(this.#now);
  }

  #whyBroken(): Cause | undefined {
    const { data, compacted } = this.#world;
    if (this.#heard === undefined) return 'NewCluster';
    if (this.#heard.writes.some((write, index) => data.writes[index] !== write)) return 'Diverged';
    return this.#heard.revision < compacted ? 'Compacted' : undefined;
  }

  #beginPart(cause: Cause): void {
    this.#heard = this.#world.data;
    this.#begin = Math.max(this.#now, this.#begin + 1, (this.#cutter?.latestTime ?? 0) + 1);
    const chain = new Chain(this.#shelf, [], { clusterID: this.#clusterID, begin: this.#begin, cause });
    this.#cutInto(chain, BigInt(this.#heard.revision), this.#now, this.#now).cut();
  }

  /** Lists the store, and deletes all that has expired. */
  async deleteExpired(): Promise<void> {
    await this.keeper.listAll();
    this.#uptimeMs += graceMs;
    for (let left = this.keeper.hours; left > 0; left -= 1) await this.keeper.deleteOld();
  }

  async state() {
    await this.keeper.listAll();
    const { listing, expired, abilities } = this.keeper;
    return listing && storedStateOf(listing, this.#clusterID, expired, abilities);
  }
}

const digestOf = ({ revision, writes }: Data): string =>
  `${revision.toString(16).padStart(8, '0')}${Number(writes.at(-1) ?? 0)
    .toString(16)
    .padStart(8, '0')}`;

export class SimulatedBackup {
  readonly history = new WrittenHistory();
  now = at(0);
  data: Data = { clusterID: 'c0', revision: 1, writes: [], timeline: 0 };
  /** Since when the cluster had which data, the oldest first. */
  readonly states = [{ since: this.now, data: this.data }];
  /** By the name of the manifest. */
  readonly snapshots = new Map<string, Data>();
  version = '3.6.18';
  compacted = 0;
  /** All that the history was encrypted for, the current one last. The segments here are plain, which keeps the simulation fast. */
  readonly keys = ['age1-first'];
  readonly #earlierIDs: string[] = [];
  #written = 0;

  get task(): RecordTask {
    const cluster = { ...example.cluster, id: this.data.clusterID };
    const settings = { destination: example.destination, recipients: this.keys.slice(-1), keepMs, intervalMs: 2_000 };
    return {
      kind: 'Record',
      cluster,
      earlierIDs: [...this.#earlierIDs],
      endpoints: [],
      salt: '',
      divergent: [],
      ...settings,
    };
  }

  dataAt(time: number): Data | undefined {
    return this.states.findLast(({ since }) => since <= time)?.data;
  }

  recorder(skewMs = 0): Promise<SimulatedRecorder> {
    return new SimulatedRecorder(this, skewMs).start();
  }

  /** Advances the clock while the recorders follow. One write a minute if `isBusy`. */
  async pass(minutes: number, isBusy: boolean, ...recorders: readonly SimulatedRecorder[]): Promise<void> {
    for (let left = minutes; left > 0; left -= 1) {
      this.now += minute - 1_000;
      for (const recorder of recorders) recorder.look();
      this.now += 1_000;
      const { revision, writes } = this.data;
      if (isBusy) this.#become({ revision: revision + 1, writes: [...writes, String((this.#written += 1))] });
      for (const recorder of recorders) await recorder.follow();
    }
  }

  snapshot(recipients = this.keys.slice(-1)): void {
    this.now += 1_000;
    const cluster = { ...example.cluster, id: this.data.clusterID };
    const more = { cluster, etcdVersion: this.version, storageVersion: this.version };
    const name = this.history.snapshot((this.now - at(0)) / 1000, this.data.revision, more, recipients);
    this.snapshots.set(name, this.data);
    this.now += 1_000;
  }

  /** The volumes go back by some writes. */
  rollBack(count: number): void {
    const { revision, writes, timeline } = this.data;
    const lost = Math.min(count, (revision % 1_000_000) - 1);
    this.compacted = 0;
    this.now += minute;
    this.#become({ revision: revision - lost, writes: writes.slice(0, writes.length - lost), timeline: timeline + 1 });
  }

  /** A restore in place: another cluster ID, and a jump of revisions. */
  replace(): void {
    const { clusterID, revision, timeline } = this.data;
    this.#earlierIDs.push(clusterID);
    this.now += minute;
    const jumped = (Math.floor(revision / 1_000_000) + 1) * 1_000_000 + 1;
    this.#become({ clusterID: `c${this.#earlierIDs.length}`, revision: jumped, timeline: timeline + 1 });
  }

  #become(change: Partial<Data>): void {
    this.data = { ...this.data, ...change };
    this.states.push({ since: this.now, data: this.data });
  }
}
