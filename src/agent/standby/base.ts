// The one snapshot that all members of a standby are restored from, and the writes after it.
// Danger avoided: the source compacts while the members are restored. So the watch runs before the snapshot begins.
import { randomBytes } from 'node:crypto';
import { firstIndex } from '../../etcd/first-index.ts';
import type { Base, FeederState, Origin } from '../protocol/feed-task.ts';
import type { BaseHeader } from './fetch-base.ts';
import { Reading } from './reading.ts';
import { saveSnapshot, type SnapshotFile } from './snapshot-file.ts';
import type { FeedTools } from './tools.ts';
import { field, ofSource, Trouble, type Problem } from './trouble.ts';
import { hasAuth } from './users.ts';
import { pause } from './waiting.ts';

/** A finished base snapshot: its file, and its metadata for the operator and the restore Pods. */
export interface Taken {
  readonly base: Base;
  readonly header: BaseHeader;
  readonly file: SnapshotFile;
}

export const severalClusters = (): Trouble =>
  new Trouble('SeveralClusters', `${field('urls')} lead to different etcd clusters. Name the members of one.`);

/** Starts a watch on the source, and then takes the base snapshot. Retries until it succeeds. */
export class BaseTaker implements Disposable {
  taken: Taken | undefined;
  readonly #tools: FeedTools;
  readonly #stopping = new AbortController();
  #reading: Reading | undefined;
  #problem: Problem | undefined;
  #progress = (): number => 0;

  /** `origin`: what the source must continue. */
  constructor(tools: FeedTools, origin: Origin | undefined) {
    this.#tools = tools;
    void this.#run(origin, this.#stopping.signal);
  }

  get state(): NonNullable<FeederState['base']> {
    return this.taken?.base ?? { progressPercent: Math.floor(this.#progress() * 100) };
  }

  get problem(): Problem | undefined {
    return (this.taken && this.#reading?.end) ?? this.#problem ?? this.#reading?.problem;
  }

  /** Returns the watch on the source. The caller owns it from now on. */
  handOver(): Reading | undefined {
    const reading = this.#reading;
    this.#reading = undefined;
    return reading;
  }

  [Symbol.dispose](): void {
    this.#stopping.abort();
    this.#reading?.[Symbol.dispose]();
    void this.taken?.file[Symbol.asyncDispose]();
  }

  async #run(origin: Origin | undefined, signal: AbortSignal): Promise<void> {
    // Each snapshot costs the source, so a failure that stays is repeated more and more slowly.
    for (let pauseMs = 500; !signal.aborted; await pause(pauseMs, signal)) {
      try {
        this.taken = await this.#take(signal);
        this.#problem = undefined;
        if (signal.aborted) this[Symbol.dispose]();
        return this.#tools.bell.ring();
      } catch (error) {
        this.#problem = ofSource(error);
        // Nothing was copied, so any source will still do.
        if (origin === undefined && !signal.aborted) this.#tools.source.expect(undefined);
        this.handOver()?.[Symbol.dispose]();
        if (this.#progress() > 0) pauseMs = Math.min(pauseMs * 2, 60_000);
        this.#progress = () => 0;
      }
    }
  }

  async #take(signal: AbortSignal): Promise<Taken> {
    const { source, users, folder, bell } = this.#tools;
    using line = await source.connect();
    if ((await source.survey([])).clusters > 1) throw severalClusters();
    // A user that can read keys but is not root gets its cause here.
    await users.mark(line, true);
    const origin = await source.originAt(line);
    signal.throwIfAborted();
    source.expect(origin);
    this.#problem = undefined;
    const reading = (this.#reading = new Reading(this.#tools));
    await bell.until(() => reading.isWatching || reading.end !== undefined, signal);
    const began = (progress: () => number) => void (this.#progress = progress);
    const revision = await line.call().catchUp();
    const { version, raftIndex } = await line.call().status();
    const file = await saveSnapshot(line, { folder, revision, signal, began });
    const { contents, size } = file.database;
    const { storageVersion, contains } = contents;
    users.learn(file.holdings);
    const id = randomBytes(8).toString('hex');
    const versions = { etcdVersion: version, ...(storageVersion === undefined ? {} : { storageVersion }) };
    const indexes = { raftIndex: String(raftIndex), firstIndex: String(firstIndex(raftIndex, Date.now())) };
    return {
      base: { id, origin: { ...origin, revision: String(contents.revision) }, size, hasAuth: hasAuth(file.holdings) },
      header: { ...versions, contains, database: { size }, ...indexes },
      file,
    };
  }
}
