// Appends segments to one generation of a history. One segment is one object, so an upload that is interrupted leaves
// nothing.
import { StoreError } from '../../errors.ts';
import type { HistoryEntry } from './entry.ts';
import {
  followsClockStep,
  hourAt,
  hourFolder,
  hourMarkers,
  noHash,
  segmentName,
  type Generation,
  type Segment,
} from './names.ts';
import { runOf, type SegmentRun } from './runs.ts';
import { packSegment, type PackedSegment } from './segment.ts';
import type { HistoryCatalog } from './catalog.ts';

/** The recorded etcd changes and the metadata that become one backup segment. */
export interface SegmentBatch extends Pick<Segment, 'after' | 'last' | 'time' | 'late' | 'member' | 'digest'> {
  readonly entries: readonly HistoryEntry[];
}

/** Numbers, hash-links and uploads the backup segments of one generation. */
export class SegmentChain {
  readonly part: Generation;
  readonly #catalog: HistoryCatalog;
  readonly #recipients: readonly string[];
  #end: Segment | undefined;
  #markedHour = '';

  /** `end`: the last segment, to continue a generation that exists. */
  constructor(catalog: HistoryCatalog, recipients: readonly string[], generation: Generation, end?: Segment) {
    this.#catalog = catalog;
    this.#recipients = recipients;
    this.part = generation;
    this.#end = end;
  }

  async add(batch: SegmentBatch): Promise<SegmentRun> {
    return this.upload(await this.pack(batch));
  }

  /**
   * Encodes the next segment. Call it for one at a time. The next one can be packed before this one is in the store.
   */
  async pack({ entries, ...about }: SegmentBatch): Promise<PackedSegment> {
    const { number = -1, hash: before = noHash, time = 0 } = this.#end ?? {};
    const earliest = followsClockStep({ time }, about.late) ? 0 : time;
    const place = { number: number + 1, before, time: Math.max(about.time, earliest) };
    const packed = await packSegment({ ...about, ...place }, entries, this.#recipients);
    this.#end = packed.segment;
    return packed;
  }

  /**
   * Uploads a segment, in the order of `pack`. After an error, call it again: the store has possibly taken the segment,
   * and then has it once.
   */
  async upload({ segment, bytes }: PackedSegment): Promise<SegmentRun> {
    const hour = { part: this.part, hour: hourAt(segment.time) };
    if (hour.hour !== this.#markedHour) for (const name of hourMarkers(hour)) await writeMarker(this.#catalog, name);
    this.#markedHour = hour.hour;
    await writeIdempotently(this.#catalog, `${hourFolder(hour)}${segmentName(segment)}`, bytes);
    return runOf(hour, { ...segment, size: bytes.length });
  }
}

/** Writes a marker object of the continuous backup's index to the store. All of its information is in its name. */
export const writeMarker = (catalog: HistoryCatalog, name: string): Promise<void> =>
  writeIdempotently(catalog, name, Buffer.from('\n'));

/**
 * Writes an object, and accepts that it exists: the name of a segment has its hash, so an object with this name has
 * this content.
 */
async function writeIdempotently({ store, folder }: HistoryCatalog, name: string, bytes: Uint8Array): Promise<void> {
  await store.write(`${folder}${name}`, bytes).catch((error: unknown) => {
    if (!(error instanceof StoreError) || error.code !== 'Exists') throw error;
  });
}
