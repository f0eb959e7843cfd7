// Histories in a store in memory, written by the code of the recorder, with snapshots that have a manifest and no real data.
import { Chain, type Batch } from '../../../src/agent/history/chain.ts';
import type { Entry } from '../../../src/agent/history/entry.ts';
import type { Part } from '../../../src/agent/history/names.ts';
import { entriesOf } from '../../../src/agent/history/reader.ts';
import { Shelf } from '../../../src/agent/history/shelf.ts';
import { stretchesOf } from '../../../src/agent/history/stretches.ts';
import { wayTo, type Moment } from '../../../src/agent/history/way.ts';
import { namesOf } from '../../../src/agent/protocol/names.ts';
import type { Manifest } from '../../../src/agent/protocol/task.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { MemoryStore } from '../fakes/memory-store.ts';
import { task } from './snapshot-task.ts';
import { manifest } from '../loop/snapshots.ts';

/** The time some seconds after the beginning of all these histories. */
export const at = (seconds: number): number => Date.parse('2026-12-18T03:00:00Z') + seconds * 1000;

/** Numbers below a limit: the same ones for each seed. */
export function numbersOf(seed: number): (below: number) => number {
  let state = seed + 1;
  return (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

export async function allOf<T>(batches: AsyncIterable<readonly T[]>): Promise<readonly T[]> {
  const all: (readonly T[])[] = [];
  for await (const batch of batches) all.push(batch);
  return all.flat();
}

export class WrittenHistory {
  readonly store = new MemoryStore();
  readonly shelf = new Shelf(this.store, task.destination, task.cluster);

  /** Begins a timeline with an empty segment, as the recorder does. */
  async part(second: number, revision: number, more: Partial<Part> = {}): Promise<WrittenPart> {
    const chain = new Chain(this.shelf, [], { clusterID: 'cafe', begin: at(second), cause: 'NewCluster', ...more });
    const part = new WrittenPart(chain, revision);
    await part.upTo(second, revision);
    return part;
  }

  /** Adds a snapshot that starts and completes at `second`. Returns the name of its manifest. */
  snapshot(second: number, revision: number, more: Partial<Manifest> = {}, recipients: readonly string[] = []): string {
    const startTime = rfc3339(at(second));
    const names = namesOf({ ...task, startTime });
    const times = { startTime, completionTime: startTime };
    const object = { ...manifest.object, name: names.data, size: 1, recipients };
    const all = { ...manifest, cluster: task.cluster, ...times, revision: String(revision), object, ...more };
    this.store.objects.set(names.data, Buffer.alloc(1));
    this.store.objects.set(names.manifest, Buffer.from(JSON.stringify(all)));
    return names.manifest;
  }

  async stretches() {
    return stretchesOf(await this.shelf.listing());
  }

  /** The revisions of the base and of the transactions that a restore applies, or why the target cannot be restored. */
  async restored(moment: Moment) {
    const way = wayTo(await this.stretches(), moment);
    if (way.kind !== 'Way') return way;
    const reading = { stretch: way.stretch, after: way.base.revision, moment, identities: '' };
    const entries = await allOf(entriesOf(this.shelf, reading));
    return [way.base, ...entries].map(({ revision }) => Number(revision));
  }

  /** The names of the segments. */
  segments(): readonly string[] {
    return [...this.store.objects.keys()].filter((name) => name.endsWith('.zst') && name.includes('_history/'));
  }
}

export class WrittenPart {
  readonly chain: Chain;
  #last: number;

  constructor(chain: Chain, last: number) {
    this.chain = chain;
    this.#last = last;
  }

  /** One segment with a transaction for each revision, all at this time. */
  upTo(second: number, revision: number, more: Partial<Batch> = {}) {
    const [after, time] = [BigInt(this.#last), at(second)];
    const entries = Array.from({ length: revision - this.#last }, (_, index): Entry => {
      return { kind: 'Transaction', revision: after + BigInt(index + 1), time, request: Buffer.from([index]) };
    });
    this.#last = revision;
    const about = { after, last: BigInt(revision), time, member: 'a', digest: '0'.repeat(16) };
    return this.chain.add({ ...about, entries, ...more });
  }
}
