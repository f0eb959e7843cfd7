// Histories in a store in memory, written by the code of the recorder, with snapshots that have a manifest and no real
// data.
import { SegmentChain, type SegmentBatch } from '../../../src/agent/history/chain.ts';
import type { HistoryEntry } from '../../../src/agent/history/entry.ts';
import type { Generation } from '../../../src/agent/history/names.ts';
import { readHistoryEntries } from '../../../src/agent/history/reader.ts';
import { HistoryCatalog } from '../../../src/agent/history/catalog.ts';
import { continuousRangesOf } from '../../../src/agent/history/continuous-ranges.ts';
import { planRestore, type RecoveryTarget } from '../../../src/agent/history/restore-plan.ts';
import { snapshotObjectNames } from '../../../src/agent/protocol/names.ts';
import type { SnapshotManifest } from '../../../src/agent/protocol/task.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { MemoryStore } from '../fakes/memory-store.ts';
import { task } from './snapshot-task.ts';
import { manifest } from '../loop/snapshots.ts';

/** The epoch milliseconds this many seconds after the fixed start time of the test backup histories. */
export const atSecond = (seconds: number): number => Date.parse('2026-12-18T03:00:00Z') + seconds * 1000;

/** Collects an async stream of arrays into one flat array. */
export async function flattenBatches<T>(batches: AsyncIterable<readonly T[]>): Promise<readonly T[]> {
  const all: (readonly T[])[] = [];
  for await (const batch of batches) all.push(batch);
  return all.flat();
}

/**
 * Builds a backup history of snapshots and transaction segments in an in-memory store, for tests of point-in-time
 * recovery.
 */
export class HistoryBuilder {
  readonly store = new MemoryStore();
  readonly catalog = new HistoryCatalog(this.store, task.destination, task.cluster);

  /** Begins a timeline with an empty segment, as the recorder does. */
  async beginTimeline(second: number, revision: number, more: Partial<Generation> = {}): Promise<TimelineBuilder> {
    const chain = new SegmentChain(this.catalog, [], {
      clusterID: 'cafe',
      begin: atSecond(second),
      cause: 'NewCluster',
      ...more,
    });
    const part = new TimelineBuilder(chain, revision);
    await part.appendUpTo(second, revision);
    return part;
  }

  /** Adds a snapshot that starts and completes at `second`. Returns the name of its manifest. */
  snapshot(
    second: number,
    revision: number,
    more: Partial<SnapshotManifest> = {},
    recipients: readonly string[] = [],
  ): string {
    const startTime = rfc3339(atSecond(second));
    const names = snapshotObjectNames({ ...task, startTime });
    const times = { startTime, completionTime: startTime };
    const object = { ...manifest.object, name: names.data, size: 1, recipients };
    const all = { ...manifest, cluster: task.cluster, ...times, revision: String(revision), object, ...more };
    this.store.objects.set(names.data, Buffer.alloc(1));
    this.store.objects.set(names.manifest, Buffer.from(JSON.stringify(all)));
    return names.manifest;
  }

  async recoveryWindows() {
    return continuousRangesOf(await this.catalog.listAll());
  }

  /** The revisions of the base and of the transactions that a restore applies, or why the target cannot be restored. */
  async restoredRevisions(target: RecoveryTarget) {
    const plan = planRestore(await this.recoveryWindows(), target);
    if (plan.kind !== 'Restorable') return plan;
    const reading = { range: plan.range, after: plan.base.revision, target, identities: '' };
    const entries = await flattenBatches(readHistoryEntries(this.catalog, reading));
    return [plan.base, ...entries].map(({ revision }) => Number(revision));
  }

  /** The names of the segments. */
  segments(): readonly string[] {
    return [...this.store.objects.keys()].filter((name) => name.endsWith('.zst') && name.includes('_history/'));
  }
}

/** Appends segments of synthetic transactions to one timeline of a test backup history. */
export class TimelineBuilder {
  readonly chain: SegmentChain;
  #last: number;

  constructor(chain: SegmentChain, last: number) {
    this.chain = chain;
    this.#last = last;
  }

  /** One segment with a transaction for each revision, all at this time. */
  appendUpTo(second: number, revision: number, more: Partial<SegmentBatch> = {}) {
    const after = BigInt(this.#last);
    const time = atSecond(second);
    const entries = Array.from({ length: revision - this.#last }, (_, index): HistoryEntry => {
      return { kind: 'Transaction', revision: after + BigInt(index + 1), time, request: Buffer.from([index]) };
    });
    this.#last = revision;
    const about = { after, last: BigInt(revision), time, member: 'a', digest: '0'.repeat(16) };
    return this.chain.add({ ...about, entries, ...more });
  }
}
