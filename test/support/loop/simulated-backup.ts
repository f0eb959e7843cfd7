// A cluster, its recorders and its store in simulated time. The segments come from the recorder's own code, and the
// simulation knows the truth.
import { SegmentChain, type SegmentBatch } from '../../../src/agent/history/chain.ts';
import { noDigest } from '../../../src/agent/history/follow/transactions.ts';
import type { InterruptionCause, RecordTask } from '../../../src/agent/protocol/record-task.ts';
import { SegmentBatcher } from '../../../src/agent/history/record/segment-batcher.ts';
import { deletionGraceMs, RetentionManager } from '../../../src/agent/history/record/retention-manager.ts';
import { storedHistoryStateOf } from '../../../src/agent/history/record/state.ts';
import { HistoryCatalog } from '../../../src/agent/history/catalog.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { atSecond, HistoryBuilder } from '../builders/histories.ts';
import { task as example } from '../builders/snapshot-task.ts';

export const minuteMs = 60_000;
/** The retention period of the simulated continuous backup. */
export const keepMs = 60 * minuteMs;

/**
 * The contents of the simulated etcd cluster at one time: its ID, revision and writes. Each write has a unique name.
 */
export interface ClusterData {
  readonly clusterID: string;
  readonly revision: number;
  readonly writes: readonly string[];
  /** Counts how often volumes went back in time, or a restore replaced the data. */
  readonly timeline: number;
}

/**
 * Records a simulated cluster's writes as backup segments and enforces retention, as the class Recorder does with a
 * real etcd.
 */
export class SimulatedRecorder {
  skewMs: number;
  readonly keeper: RetentionManager;
  readonly #simulation: SimulatedBackup;
  readonly #catalog: HistoryCatalog;
  readonly #batches: (readonly [SegmentChain, SegmentBatch])[] = [];
  readonly #clusterID: string;
  #batcher: SegmentBatcher | undefined;
  #chain: SegmentChain | undefined;
  #lastReceived: ClusterData | undefined;
  #begin = 0;
  #uptimeMs = 0;

  constructor(world: SimulatedBackup, skewMs: number) {
    this.#simulation = world;
    this.skewMs = skewMs;
    this.#clusterID = world.data.clusterID;
    this.#catalog = new HistoryCatalog(world.history.store, example.destination, example.cluster, () => this.#now);
    this.keeper = new RetentionManager(this.#catalog, world.task, () => this.#uptimeMs);
  }

  get #now(): number {
    return this.#simulation.now + this.skewMs;
  }

  async start(): Promise<this> {
    const last = await this.keeper.start();
    this.#begin = this.keeper.latestBegin;
    if (last === undefined) return this;
    const { last: revision, time, late, digest } = last.end;
    this.#lastReceived = this.#simulation.states.find(({ data }) => digestOf(data) === digest)?.data;
    this.#cutInto(
      new SegmentChain(this.#catalog, [], last.part, last.end),
      revision,
      time,
      Math.max(time, late?.until ?? 0),
    );
    return this;
  }

  #cutInto(chain: SegmentChain, revision: bigint, time: number, latest: number): SegmentBatcher {
    const digest = this.#lastReceived === undefined ? noDigest : digestOf(this.#lastReceived);
    const position = { revision, time, digest: () => digest };
    this.#chain = chain;
    this.#batcher = new SegmentBatcher(position, 'a', (batch) => this.#batches.push([chain, batch]), latest);
    return this.#batcher;
  }

  /** Reads the new writes, then makes a linearizable read, and stores a segment. */
  async follow(): Promise<void> {
    const { data, version } = this.#simulation;
    this.keeper.etcdVersion = version;
    const cause = this.#interruptionCause();
    if (cause !== undefined) this.#beginTimeline(cause);
    const missed = data.revision - (this.#lastReceived?.revision ?? 0);
    const entries = data.writes.slice(data.writes.length - missed).map((write, index) => {
      const revision = BigInt(data.revision - missed + index + 1);
      return { kind: 'Transaction', revision, time: this.#now, request: Buffer.from(write) } as const;
    });
    const position = { revision: BigInt(data.revision), time: this.#now, digest: () => digestOf(data) };
    if (missed > 0) this.#batcher?.addEntries(entries, position, 'a');
    this.#lastReceived = data;
    this.#batcher?.markComplete(this.#now);
    this.#batcher?.flushRemaining();
    for (const [chain, batch] of this.#batches.splice(0)) this.keeper.addStoredRun(await chain.add(batch));
  }

  /** As by SIGTERM. */
  async stop(): Promise<void> {
    await this.#chain?.close();
  }

  /** A linearizable read that finds nothing new, as once a second. */
  poll(): void {
    if (this.#lastReceived === this.#simulation.data) this.#batcher?.markComplete(this.#now);
  }

  #interruptionCause(): InterruptionCause | undefined {
    const { data, compacted } = this.#simulation;
    if (this.#lastReceived === undefined) return 'NewCluster';
    if (this.#lastReceived.writes.some((write, index) => data.writes[index] !== write)) return 'Diverged';
    return this.#lastReceived.revision < compacted ? 'Compacted' : undefined;
  }

  #beginTimeline(cause: InterruptionCause): void {
    this.#lastReceived = this.#simulation.data;
    this.#begin = Math.max(this.#now, this.#begin + 1, (this.#batcher?.latestTime ?? 0) + 1);
    const chain = new SegmentChain(this.#catalog, [], { clusterID: this.#clusterID, begin: this.#begin, cause });
    this.#cutInto(chain, BigInt(this.#lastReceived.revision), this.#now, this.#now).flush();
  }

  /** Lists the store, and deletes all that has expired. */
  async deleteExpired(): Promise<void> {
    await this.keeper.listAll();
    this.#uptimeMs += deletionGraceMs;
    for (let left = this.keeper.hourCount; left > 0; left -= 1) await this.keeper.deleteExpired();
  }

  async state() {
    await this.keeper.listAll();
    const { listing, expired, abilities } = this.keeper;
    return listing && storedHistoryStateOf(listing, this.#clusterID, expired, abilities);
  }
}

/** A stand-in digest of a simulated cluster's data: its revision and its last write, in hex. */
const digestOf = ({ revision, writes }: ClusterData): string =>
  `${revision.toString(16).padStart(8, '0')}${Number(writes.at(-1) ?? 0)
    .toString(16)
    .padStart(8, '0')}`;

/**
 * Simulates a cluster and the store of its continuous backup over time. It keeps every past state, so that tests can
 * check what a restore gives.
 */
export class SimulatedBackup {
  readonly history = new HistoryBuilder();
  now = atSecond(0);
  data: ClusterData = { clusterID: 'c0', revision: 1, writes: [], timeline: 0 };
  /** Since when the cluster had which data, the oldest first. */
  readonly states = [{ since: this.now, data: this.data }];
  /** By the name of the manifest. */
  readonly snapshots = new Map<string, ClusterData>();
  version = '3.6.18';
  compacted = 0;
  /**
   * All that the history was encrypted for, the current one last. The segments here are plain, which keeps the
   * simulation fast.
   */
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

  dataAt(time: number): ClusterData | undefined {
    return this.states.findLast(({ since }) => since <= time)?.data;
  }

  recorder(skewMs = 0): Promise<SimulatedRecorder> {
    return new SimulatedRecorder(this, skewMs).start();
  }

  /** Advances the clock while the recorders follow. One write a minute if `isBusy`. */
  async advanceMinutes(minutes: number, isBusy: boolean, ...recorders: readonly SimulatedRecorder[]): Promise<void> {
    for (let left = minutes; left > 0; left -= 1) {
      this.now += minuteMs - 1_000;
      for (const recorder of recorders) recorder.poll();
      this.now += 1_000;
      const { revision, writes } = this.data;
      if (isBusy) this.#changeData({ revision: revision + 1, writes: [...writes, String((this.#written += 1))] });
      for (const recorder of recorders) await recorder.follow();
    }
  }

  /** `skewMs`: of the agent's clock, which gives the completion time. The start time comes from the operator. */
  snapshot({ recipients = this.keys.slice(-1), skewMs = 0 } = {}): void {
    this.now += 1_000;
    const cluster = { ...example.cluster, id: this.data.clusterID };
    const completionTime = rfc3339(this.now + skewMs);
    const more = { cluster, completionTime, etcdVersion: this.version, storageVersion: this.version };
    const name = this.history.snapshot((this.now - atSecond(0)) / 1000, this.data.revision, more, recipients);
    this.snapshots.set(name, this.data);
    this.now += 1_000;
  }

  /** The volumes go back by some writes. */
  rollBack(count: number): void {
    const { revision, writes, timeline } = this.data;
    const lost = Math.min(count, (revision % 1_000_000) - 1);
    this.compacted = 0;
    this.now += minuteMs;
    this.#changeData({
      revision: revision - lost,
      writes: writes.slice(0, writes.length - lost),
      timeline: timeline + 1,
    });
  }

  /** A restore in place: another cluster ID, and a jump of revisions. */
  replace(): void {
    const { clusterID, revision, timeline } = this.data;
    this.#earlierIDs.push(clusterID);
    this.now += minuteMs;
    const jumped = (Math.floor(revision / 1_000_000) + 1) * 1_000_000 + 1;
    this.#changeData({ clusterID: `c${this.#earlierIDs.length}`, revision: jumped, timeline: timeline + 1 });
  }

  #changeData(change: Partial<ClusterData>): void {
    this.data = { ...this.data, ...change };
    this.states.push({ since: this.now, data: this.data });
  }
}
