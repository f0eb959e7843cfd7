// Reads and writes the summaries of a history. A summary that is missing, refused or damaged only costs time.
import { StoreError } from '../../errors.ts';
import type { Store } from '../../stores/store.ts';
import { readBounded } from '../formats/manifest.ts';
import { hourFolder, summaryName, type HistoryIndex, type StoredSummary } from './names.ts';
import type { SegmentRun } from './runs.ts';
import { closedHours, decodeSummary, encodeSummary, maxSummaryBytes, summaryHash } from './summary.ts';

const summariesOf = ({ summaries }: HistoryIndex, id: string): readonly StoredSummary[] =>
  summaries.filter(({ clusterID }) => clusterID === id);

/** Ignores an error of the store: the next list writes the summary, and the uploads report what is wrong. */
export function ignoreSummaryError(error: unknown): void {
  if (!(error instanceof StoreError)) throw error;
}

export class SummaryStore {
  readonly #store: Store;
  readonly #folder: string;
  /** The last summary of each cluster ID that was read or written. */
  readonly #cache = new Map<string, { readonly hash: string; readonly bytes: Uint8Array }>();

  constructor(store: Store, folder: string) {
    this.#store = store;
    this.#folder = folder;
  }

  /** The runs in the newest summary of a cluster ID. Throws only while the store is unreachable. */
  async read(index: HistoryIndex, clusterID: string): Promise<readonly SegmentRun[]> {
    const newest = summariesOf(index, clusterID).at(-1);
    if (newest === undefined) return [];
    const cached = this.#cache.get(clusterID);
    const bytes = cached?.hash === newest.hash ? cached.bytes : await this.#download(newest);
    if (bytes === undefined || summaryHash(bytes) !== newest.hash) return [];
    this.#cache.set(clusterID, { hash: newest.hash, bytes });
    return decodeSummary(bytes, index.hours);
  }

  async #download(summary: StoredSummary): Promise<Uint8Array | undefined> {
    try {
      return await readBounded(this.#store.read(`${this.#folder}${summaryName(summary)}`), maxSummaryBytes);
    } catch (error) {
      if (!(error instanceof StoreError) || error.code === 'Unreachable') throw error;
      return undefined;
    }
  }

  /**
   * Stores the runs of a cluster ID, unless they tell a reader nothing new. The summary before stays, because a reader
   * can have found its name.
   */
  async write(index: HistoryIndex, clusterID: string, runs: readonly SegmentRun[]): Promise<void> {
    const usefulPart = (all: readonly SegmentRun[]): string => {
      const closed = [...closedHours(all, index.reopened).values()].flat();
      return closed.length === 0 ? '' : [summaryHash(encodeSummary(closed)), ...new Set(all.map(hourFolder))].join();
    };
    const earlier = summariesOf(index, clusterID);
    if (runs.length === 0) return this.#delete(earlier);
    if (usefulPart(runs) === usefulPart(await this.read(index, clusterID))) return;
    const bytes = encodeSummary(runs);
    const summary = { clusterID, number: (earlier.at(-1)?.number ?? 0) + 1, hash: summaryHash(bytes) };
    await this.#store.write(`${this.#folder}${summaryName(summary)}`, bytes);
    this.#cache.set(clusterID, { hash: summary.hash, bytes });
    await this.#delete(earlier.slice(0, -1));
  }

  async #delete(summaries: readonly StoredSummary[]): Promise<void> {
    for (const each of summaries) await this.#store.delete(`${this.#folder}${summaryName(each)}`);
  }
}
