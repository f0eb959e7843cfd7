// Appends segments to one generation of a history. One segment is one object, so an upload that is interrupted leaves nothing.
import { StoreError } from '../../errors.ts';
import type { Entry } from './entry.ts';
import {
  followsClockStep,
  hourAt,
  hourFolder,
  hourMarker,
  noHash,
  segmentName,
  type Part,
  type Segment,
} from './names.ts';
import { runOf, type Run } from './runs.ts';
import { onePiece, packSegment, type Packed } from './segment.ts';
import type { Shelf } from './shelf.ts';

/** The entries and metadata that become one segment. */
export interface Batch extends Pick<Segment, 'after' | 'last' | 'time' | 'late' | 'member' | 'digest'> {
  readonly entries: readonly Entry[];
}

/** Numbers, hash-links and uploads the segments of one generation. */
export class Chain {
  readonly part: Part;
  readonly #shelf: Shelf;
  readonly #recipients: readonly string[];
  #end: Segment | undefined;
  #markedHour = '';

  /** `end`: the last segment, to continue a generation that exists. */
  constructor(shelf: Shelf, recipients: readonly string[], part: Part, end?: Segment) {
    this.#shelf = shelf;
    this.#recipients = recipients;
    this.part = part;
    this.#end = end;
  }

  async add(batch: Batch): Promise<Run> {
    return this.put(await this.pack(batch));
  }

  /** Encodes the next segment. Call it for one at a time. The next one can be packed before this one is in the store. */
  async pack({ entries, ...about }: Batch): Promise<Packed> {
    const { number = -1, hash: before = noHash, time = 0 } = this.#end ?? {};
    const earliest = followsClockStep({ time }, about.late) ? 0 : time;
    const place = { number: number + 1, before, time: Math.max(about.time, earliest) };
    const packed = await packSegment({ ...about, ...place }, entries, this.#recipients);
    this.#end = packed.segment;
    return packed;
  }

  /** Uploads a segment, in the order of `pack`. After an error, call it again: the store has possibly taken the segment, and then has it once. */
  async put({ segment, bytes }: Packed): Promise<Run> {
    const hour = { part: this.part, hour: hourAt(segment.time) };
    if (hour.hour !== this.#markedHour) await mark(this.#shelf, hourMarker(hour));
    this.#markedHour = hour.hour;
    await write(this.#shelf, `${hourFolder(hour)}${segmentName(segment)}`, bytes);
    return runOf(hour, { ...segment, size: bytes.length });
  }
}

/** Writes a marker object. All that it says is in its name. */
export const mark = (shelf: Shelf, name: string): Promise<void> => write(shelf, name, Buffer.from('\n'));

/** Writes an object, and accepts that it exists: the name of a segment has its hash, so an object with this name has this content. */
async function write({ store, folder }: Shelf, name: string, bytes: Uint8Array): Promise<void> {
  await store.write(`${folder}${name}`, onePiece(bytes), bytes.length).catch((error: unknown) => {
    if (!(error instanceof StoreError) || error.code !== 'Exists') throw error;
  });
}
