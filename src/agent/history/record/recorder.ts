// The task `Record`: continuous backup. A `ChangeStream` delivers the entries of the cluster, a `SegmentBatcher` makes segments of them, and an `UploadQueue`
// stores those. Beside that, a `RetentionManager` lists and deletes. The store is the only state: a new recorder resumes after the last segment.
import { setTimeout as delay } from 'node:timers/promises';
import type { Identity } from '../../../etcd/credentials.ts';
import { fromHex } from '../../../etcd/endpoint.ts';
import type { Store } from '../../../stores/store.ts';
import { aborted } from '../../../values/aborted.ts';
import { milliseconds } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { Chain } from '../chain.ts';
import { Follower, type FollowerPace } from '../follow/follower.ts';
import type { Listener, Pause, Position } from '../follow/listener.ts';
import { Source } from '../follow/source.ts';
import type { Part, Segment } from '../names.ts';
import type { HistoryLine, HistoryState, RecordTask } from '../../protocol/record-task.ts';
import { Shelf } from '../shelf.ts';
import { completedBefore } from '../stretches.ts';
import { Cutter } from './cutter.ts';
import { Keeper } from './keeper.ts';
import { exactly, storedStateOf } from './state.ts';
import { Succession } from './succession.ts';
import { Troubles } from './troubles.ts';
import { Uploads } from './uploads.ts';

/** The intervals of the recorder, in milliseconds. */
export interface Pace extends FollowerPace {
  /** Between two lines of the log. */
  readonly lineMs: number;
  /** Between two lists of the snapshots, and for each hour of the history between two lists of everything. */
  readonly listMs: number;
  /** After an error of the store, and between two lists of the snapshots while the history waits for a base. */
  readonly againMs: number;
}

export const usualPace: Pace = {
  lookMs: 1_000,
  firstHashMs: 60_000,
  hashMs: 3_600_000,
  lineMs: 5_000,
  listMs: 30_000,
  againMs: 2_000,
};

/** The memory for segments that wait for the store: hours of 200 writes a second, if they are as alike as those of Kubernetes. */
export const usualWaitingBytes = 16 * 2 ** 20;

/** How long the last poll can take at shutdown. A member that hangs must not keep the store from getting what the recorder has. */
const lastLookMs = 2_000;

export interface RecordTools {
  readonly store: Store;
  readonly identity: () => Promise<Identity>;
  readonly say: (line: HistoryLine) => unknown;
  /** The recorder stores what it has, and ends. */
  readonly stopping: AbortSignal;
  readonly pace: Pace;
  readonly waitingBytes: number;
  /** A pause of the watch while no segment waits. It can stop the whole process. */
  readonly standStill: Pause;
}

export class Recorder {
  readonly #task: RecordTask;
  readonly #tools: RecordTools;
  readonly #shelf: Shelf;
  readonly #keeper: Keeper;
  readonly #succession: Succession;
  readonly #troubles: Troubles;
  readonly #uploads: Uploads;
  readonly #ended = new AbortController();
  #part: Part | undefined;
  #cutter: Cutter | undefined;
  /** The store has all writes before this time. */
  #completeTime = 0;
  /** When this recorder found that the newest writes have no base. */
  #baseMissingSince: number | undefined;
  /** As of the last report. */
  #hasBase = false;
  #isDue = false;

  constructor(task: RecordTask, tools: RecordTools) {
    this.#task = task;
    this.#tools = tools;
    this.#shelf = new Shelf(tools.store, task.destination, task.cluster);
    this.#keeper = new Keeper(this.#shelf, task);
    this.#succession = new Succession(this.#shelf, task);
    this.#troubles = new Troubles(tools.pace.againMs, this.#ended.signal);
    this.#uploads = new Uploads(this.#troubles, tools.waitingBytes, (run) => {
      this.#keeper.stored(run);
      this.#succession.lookSoon();
      this.#completeFor(run.end.time);
      if (this.#isDue) this.#cutIfFree();
    });
  }

  /** Records until `stopping`, and resolves when the store has everything. */
  async run(): Promise<void> {
    const { pace, stopping } = this.#tools;
    const reporting = setInterval(() => this.#report(), pace.lineMs);
    const cutting = setInterval(() => this.#cutIfFree(), this.#task.intervalMs);
    try {
      const starting = this.#troubles.outlast('listing', () =>
        this.#succession.look().then(() => this.#keeper.start()),
      );
      // Rejects only with the abort itself.
      const stopped = aborted(stopping).catch(() => undefined);
      const last = await Promise.race([starting, stopped]);
      if (stopping.aborted) return;
      const position = last && this.#continue(last.part, last.end);
      const overdue = stopped.then(() => delay(lastLookMs, undefined, { signal: this.#ended.signal }));
      const guarding = this.#succession.keep(this.#source(), this.#troubles);
      await Promise.race([this.#follower(position).run(), this.#keep(), guarding, overdue]);
      this.#cutter?.cutRest();
      await this.#uploads.done();
      this.#report();
    } finally {
      clearInterval(reporting);
      clearInterval(cutting);
      this.#ended.abort();
    }
  }

  /**
   * Flushes only while no upload waits. So a store that needs longer than the interval gets larger segments: with more of them, the recorder would never catch
   * up.
   */
  #cutIfFree(): void {
    this.#isDue = !this.#uploads.isEmpty;
    if (!this.#isDue) this.#cutter?.cutIfDue();
  }

  /** Advances `#completeTime`. It never goes back, unless the clock has. */
  #completeFor(time: number): void {
    this.#completeTime = this.#completeTime > Date.now() ? time : Math.max(this.#completeTime, time);
  }

  #continue(part: Part, end: Segment): Position {
    const position = { revision: end.last, digest: () => end.digest, time: end.time };
    this.#completeTime = end.time;
    const latest = Math.max(end.time, end.late?.until ?? 0);
    this.#cutInto(new Chain(this.#shelf, this.#task.recipients, part, end), position, end.member, latest);
    return position;
  }

  #cutInto(chain: Chain, position: Position, member: string, latest?: number): Cutter {
    this.#part = chain.part;
    this.#cutter = new Cutter(position, member, (batch) => this.#uploads.add(chain, batch), latest);
    return this.#cutter;
  }

  #follower(position: Position | undefined): Follower {
    const [{ cluster, salt, recipients }, { pace, stopping, standStill }] = [this.#task, this.#tools];
    const listener: Listener = {
      begin: (cause, position, member) => {
        this.#cutter?.cutRest();
        // Generations are ordered by this time, also if the clock of this node is behind that of the last one.
        const latest = Math.max(this.#keeper.latestBegin, this.#part?.begin ?? 0, this.#cutter?.latestTime ?? 0);
        const begin = Math.max(position.time, latest + 1);
        const chain = new Chain(this.#shelf, recipients, { clusterID: cluster.id, begin, cause });
        this.#cutInto(chain, position, member).cut();
      },
      hear: (entries, position, member) => this.#cutter?.hear(entries, position, member),
      complete: (time) => {
        this.#cutter?.complete(time, Date.now());
        if (this.#uploads.isEmpty && this.#cutter !== undefined) this.#completeFor(this.#cutter.cutTime);
      },
      connected: (version) => (this.#keeper.etcdVersion = version),
      room: () => this.#uploads.room(),
      pause: (ms) => (this.#uploads.isEmpty ? standStill(ms) : delay(ms)),
      trouble: (error) =>
        error === undefined ? this.#troubles.clear('following') : this.#troubles.note('following', error),
    };
    return new Follower({ source: this.#source(), listener, salt, pace, stopping }, position);
  }

  #source(): Source {
    const { cluster, endpoints, divergent } = this.#task;
    const shunned = divergent.map(({ id }) => fromHex(id));
    return new Source({ clusterID: fromHex(cluster.id), endpoints, shunned, identity: this.#tools.identity });
  }

  /** Lists the store and deletes expired hours, until the recorder ends. */
  async #keep(): Promise<void> {
    const [keeper, { listMs, againMs }] = [this.#keeper, this.#tools.pace];
    for (let listedAt = -Infinity; ;) {
      const listsAll = performance.now() - listedAt >= listMs * (keeper.hours + 1);
      await this.#troubles.outlast('listing', () => (listsAll ? keeper.listAll() : keeper.listSnapshots()));
      if (listedAt === -Infinity) this.#report();
      if (listsAll) listedAt = performance.now();
      this.#noteUnreadable();
      this.#reachSnapshots();
      this.#succession.lookSoon();
      await keeper.deleteOld().then(
        () => this.#troubles.clear('deleting'),
        (error: unknown) => this.#troubles.note('deleting', error),
      );
      for (let waited = 0; waited < listMs; waited += againMs) {
        await delay(againMs, undefined, { signal: this.#ended.signal });
        if (!this.#hasBase) break;
      }
    }
  }

  #noteUnreadable(): void {
    const { unreadable } = this.#shelf;
    if (unreadable === undefined) this.#troubles.clear('reading');
    else this.#troubles.note('reading', unreadable);
  }

  #reachSnapshots(): void {
    for (const { manifest } of this.#keeper.listing?.snapshots ?? []) {
      if (milliseconds(manifest.completionTime) <= Date.now()) this.#cutter?.reach(completedBefore(manifest));
    }
  }

  #state(): HistoryState {
    const { listing, expired, abilities, storedSnapshots } = this.#keeper;
    const nothing = { runs: [], voids: [], snapshots: [], now: Date.now() };
    const stored = storedStateOf(listing ?? nothing, this.#task.cluster.id, expired, abilities);
    return withoutUndefined<HistoryState>({
      time: exactly(Date.now()),
      ...stored,
      needsBaseSince: this.#needsBaseSince(stored.needsBaseSince),
      storedSnapshots,
      completeTime: listing === undefined || this.#completeTime === 0 ? undefined : exactly(this.#completeTime),
      replacedBy: this.#succession.found,
      trouble: this.#troubles.worst(this.#tools.pace.lineMs),
    });
  }

  /** The time after which a new base must begin. The snapshots so far are gone, or of no use. So the operator must not wait for this recorder to find one. */
  #needsBaseSince(earliest: string | undefined): string | undefined {
    const now = Date.now();
    this.#baseMissingSince = earliest === undefined ? undefined : Math.min(this.#baseMissingSince ?? now, now);
    return earliest && exactly(Math.max(milliseconds(earliest), this.#baseMissingSince ?? 0));
  }

  /** Logs the state. Before the first list only with an error: the line would say that nothing can be restored. */
  #report(): void {
    const history = this.#state();
    this.#hasBase = history.newestBase !== undefined;
    if (history.completeTime !== undefined || history.trouble !== undefined) this.#tools.say({ history });
  }
}
