// Reads the entries of a history in their order. Each segment must have the hash that the next one builds on.
import { buffer } from 'node:stream/consumers';
import { Bug, StoreError } from '../../errors.ts';
import { Failure } from '../failure.ts';
import { isNeeded, type Entry } from './entry.ts';
import { hourFolder, segmentName, type Hour } from './names.ts';
import { recoveryWindows } from './recovery-windows.ts';
import type { Listed, Run } from './runs.ts';
import { unpackSegment } from './segment.ts';
import type { Shelf } from './shelf.ts';
import { contains } from './spans.ts';
import type { Stretch } from './stretches.ts';
import type { Moment } from './way.ts';

/** Which part of a history to read: from a revision up to a recovery target. */
export interface Reading {
  readonly stretch: Stretch;
  /** The revision that the receiver has already, such as that of the base. */
  readonly after: bigint;
  readonly moment: Moment;
  /** A folder with the identities of age. */
  readonly identities: string;
}

/** Yields the entries up to the recovery target, a segment at a time. Throws an `AgentError` or a StoreError, and never leaves one out. */
export async function* entriesOf(shelf: Shelf, reading: Reading): AsyncGenerator<readonly Entry[]> {
  const { stretch, after, moment, identities } = reading;
  if (after < stretch.after) throw missing(after);
  const lastPeriod = periodOf(stretch, moment);
  for (const [period, { runs }] of stretch.periods.slice(0, lastPeriod + 1).entries()) {
    // All writes of an earlier clock period came before the time, whatever their own times say.
    const limit = moment.target === 'Time' && period < lastPeriod ? ({ target: 'Newest' } as const) : moment;
    for await (const packed of downloadAll(shelf, runs, after)) {
      const entries = await unpackSegment(packed, identities);
      const end = entries.findIndex((entry) => entry.kind === 'Transaction' && isPast(entry, limit));
      const wanted = entries.slice(0, end < 0 ? undefined : end).filter((entry) => !isPast(entry, limit));
      yield wanted.filter((entry) => isNeeded(entry, after));
      if (end >= 0 || isPast({ time: packed.segment.time, revision: 0n }, limit)) return;
    }
  }
}

/** The index of the clock period in which the reading ends. */
function periodOf(stretch: Stretch, moment: Moment): number {
  if (moment.target !== 'Time') return stretch.periods.length - 1;
  const window = recoveryWindows([stretch]).findLast((each) => contains(each, moment.time));
  if (window === undefined) throw new Bug('a reading of a time that no recovery window has');
  return window.period;
}

const isPast = ({ time, revision }: Pick<Entry, 'time' | 'revision'>, moment: Moment): boolean =>
  moment.target === 'Time' ? time > moment.time : moment.target === 'Revision' && revision > moment.revision;

async function* downloadAll(shelf: Shelf, runs: readonly Run[], after: bigint) {
  const needed = runs.filter(({ end }) => end.last >= after);
  for (const ofHour of Map.groupBy(needed, hourFolder).values()) yield* download(shelf, ofHour, after);
}

const missing = (revision: bigint): Failure =>
  new Failure('SnapshotNotFound', `The store no longer has all of the history after revision ${revision}.`);

/** How far downloads run ahead. Most segments are small, so the time goes into waiting for the store. */
const ahead = { segments: 16, bytes: 16 * 2 ** 20 };

/** Yields the segments of these runs, all of one hour, in order and with prefetching. */
async function* download(shelf: Shelf, runs: readonly Run[], after: bigint) {
  const [first, last] = [runs[0], runs.at(-1)];
  if (first === undefined || last === undefined) return;
  const segments = linked(await shelf.segments(first), first, last).filter((segment) => segment.last >= after);
  const coming: { readonly segment: Listed; readonly bytes: Promise<Uint8Array> }[] = [];
  const isFull = (): boolean =>
    coming.length >= ahead.segments || coming.reduce((sum, { segment }) => sum + segment.size, 0) >= ahead.bytes;
  for (const [at, segment] of segments.entries()) {
    const bytes = read(shelf, first, segment);
    // The error is thrown when this segment is awaited.
    bytes.catch(() => undefined);
    coming.push({ segment, bytes });
    while (isFull() || at === segments.length - 1) {
      const next = coming.shift();
      if (next === undefined) break;
      yield { segment: next.segment, bytes: await next.bytes };
    }
  }
}

/** The segments from the beginning of one run to the end of another, by their hash links. The store can have changed since the runs were listed. */
function linked(listed: readonly Listed[], first: Run, last: Run): readonly Listed[] {
  const byHash = new Map(listed.map((segment) => [segment.hash, segment]));
  const chain: Listed[] = [];
  for (let hash = last.end.hash; hash !== first.before;) {
    const segment = byHash.get(hash);
    if (segment === undefined) throw missing(first.after);
    byHash.delete(hash);
    chain.push(segment);
    hash = segment.before;
  }
  return chain.reverse();
}

async function read({ store, folder }: Shelf, hour: Hour, segment: Listed): Promise<Uint8Array> {
  try {
    return await buffer(store.read(`${folder}${hourFolder(hour)}${segmentName(segment)}`));
  } catch (error) {
    throw error instanceof StoreError && error.code === 'NotFound' ? missing(segment.after) : error;
  }
}
