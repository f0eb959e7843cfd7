// Applies the entries of a history to the replaying etcd in batches, and verifies each hash that the recorder has stored.
import type { DataHash } from '../../etcd/etcd.ts';
import { etcdError } from '../../etcd/grpc-errors.ts';
import { Failure } from '../failure.ts';
import type { Entry } from '../history/entry.ts';
import type { Requests } from '../history/requests.ts';
import type { Copy } from './copy.ts';
import type { Reached } from '../protocol/replay-task.ts';

/** The size of one batch. Each costs a write to the disk and a status call. Larger ones gain nothing. */
const most = { requests: 2_000, bytes: 2 ** 20 };

/** How far the database can exceed the quota during the replay, because a compaction can come soon. */
const overQuota = 1.25;

export class Player {
  /** The revision of the last entry that was added. */
  revision: bigint;
  /** The time of the last transaction that was added. */
  time: number | undefined;
  compared: Pick<Reached, 'comparedRevision'> = {};
  readonly #copy: Copy;
  readonly #requests: Requests;
  readonly #quota: number;
  #waiting: Uint8Array[] = [];
  #bytes = 0;
  /** The batch in flight. Etcd applies it while the agent reads the entries of the next one. */
  #applied: Promise<void> = Promise.resolve();

  constructor(copy: Copy, requests: Requests, quota: number) {
    this.#copy = copy;
    this.#requests = requests;
    this.#quota = quota;
    this.revision = copy.revision;
  }

  async add(entries: readonly Entry[]): Promise<void> {
    for (const entry of entries) {
      this.revision = entry.revision;
      if (entry.kind === 'Transaction') this.time = entry.time;
      this.#hold(this.#requests.of(entry));
      if (entry.kind === 'Hash') await this.#compare(entry.hash);
      if (this.#waiting.length >= most.requests || this.#bytes >= most.bytes) await this.#send();
    }
  }

  /** Applies the rest. Afterwards etcd has the keys, leases, users and roles of the last entry. */
  async close(): Promise<void> {
    this.#hold(this.#requests.closing());
    await this.#send();
    await this.#applied;
    await this.#copy.keepBelow(this.#quota, this.#quota);
  }

  #hold(requests: readonly Uint8Array[]): void {
    for (const request of requests) {
      this.#waiting.push(request);
      this.#bytes += request.length;
    }
  }

  async #send(): Promise<void> {
    const requests = this.#waiting;
    [this.#waiting, this.#bytes] = [[], 0];
    await this.#applied;
    this.#applied = this.#copy
      .apply(requests, this.revision)
      .then(() => this.#copy.keepBelow(this.#quota * overQuota, this.#quota));
    // The error is thrown when the next batch awaits this one.
    this.#applied.catch(() => undefined);
  }

  /** Throws if the replayed data has another hash than the recorded one. Skipped unless both have the same compact revision. */
  async #compare({ hash, revision, compactRevision }: DataHash): Promise<void> {
    await this.#send();
    await this.#applied;
    const own = await this.#copy.hash(revision).catch(unlessCompacted);
    if (own?.compactRevision !== compactRevision) return;
    if (own.hash !== hash) {
      const found = `At revision ${revision}, the replayed history has the hash ${own.hash} instead of ${hash}.`;
      throw new Failure('VerificationFailed', found);
    }
    this.compared = { comparedRevision: String(revision) };
  }
}

function unlessCompacted(error: unknown): undefined {
  if (etcdError('hashKV', error).code === 'Compacted') return undefined;
  throw error;
}
