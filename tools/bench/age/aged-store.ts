// The names of an old continuous backup, as a release without summaries leaves it. Those of segments are computed when
// they are listed: 300 days have 13 million.
import { historyFolderOf, hourAt, hourFolder, hourMarker, segmentName } from '../../../src/agent/history/names.ts';
import { snapshotObjectNames } from '../../../src/agent/protocol/names.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { task } from '../../../test/support/builders/snapshot-task.ts';
import { MemoryStore } from '../../../test/support/fakes/memory-store.ts';
import { manifest } from '../../../test/support/loop/snapshots.ts';

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;
const intervalMs = 2_000;
const revisionsPerSegment = 10;
const folder = historyFolderOf(task.destination, task.cluster);

const hashOf = (number: number): string => (number + 1).toString(16).padStart(16, '0');

/** A segment every 2 s until `end`, and a daily base. The next base is just due, so a restore replays a whole day. */
export class AgedStore extends MemoryStore {
  readonly end: number;
  readonly #begin: number;
  /** The start of each hour, by its folder. */
  readonly #hours = new Map<string, number>();

  constructor(days: number, end: number) {
    super();
    this.end = end;
    this.#begin = end - days * dayMs;
    const part = { clusterID: task.cluster.id, begin: this.#begin, cause: 'NewCluster' } as const;
    for (let time = Math.floor(this.#begin / hourMs) * hourMs; time <= end; time += hourMs) {
      this.#hours.set(`${folder}${hourFolder({ part, hour: hourAt(time) })}`, time);
      this.objects.set(`${folder}${hourMarker({ part, hour: hourAt(time) })}`, Buffer.from('\n'));
    }
    for (let time = this.#begin + 60_000; time < end; time += dayMs) this.#addBase(time);
  }

  #addBase(time: number): void {
    const startTime = rfc3339(time);
    const names = snapshotObjectNames({ ...task, startTime });
    const revision = String(((time - this.#begin) / intervalMs) * revisionsPerSegment + 1);
    const object = { ...manifest.object, name: names.data, size: 1 };
    const all = { ...manifest, cluster: task.cluster, startTime, completionTime: startTime, revision, object };
    this.objects.set(names.data, Buffer.alloc(1));
    this.objects.set(names.manifest, Buffer.from(JSON.stringify(all)));
  }

  override async list(prefix: string) {
    const start = this.#hours.get(prefix);
    if (start === undefined) return super.list(prefix);
    const first = Math.max(0, Math.ceil((start - this.#begin) / intervalMs));
    const last = Math.floor((Math.min(start + hourMs - 1, this.end) - this.#begin) / intervalMs);
    return Array.from({ length: last - first + 1 }, (_, at) => ({
      name: prefix + this.#nameOf(first + at),
      size: 900,
    }));
  }

  #nameOf(number: number): string {
    return segmentName({
      number,
      after: BigInt(Math.max(0, number - 1) * revisionsPerSegment + 1),
      last: BigInt(number * revisionsPerSegment + 1),
      time: this.#begin + number * intervalMs,
      member: 'a1b2c3d4e5f60718',
      digest: hashOf(number),
      before: hashOf(number - 1),
      hash: hashOf(number),
      isEncrypted: false,
    });
  }
}
