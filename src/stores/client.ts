// What a kind of store must offer. `patient.ts` makes a Store of it: it ends calls that hang, repeats them, and translates their errors.
import type { Failure } from './failures.ts';
import type { Ask } from './patience.ts';
import type { StoredObject } from './store.ts';

/** A call with a signal is one try. A call of several requests sends each with `ask`. All throw the errors of their library, or a StoreError. */
export interface Client {
  write(name: string, body: AsyncIterable<Uint8Array>, writing: Writing): Promise<void>;
  /** Asks for the content from this byte on. The signal also ends the body. */
  read(name: string, from: number, signal: AbortSignal): Promise<Download>;
  /** In any order. */
  list(prefix: string, ask: Ask): Promise<readonly StoredObject[]>;
  delete(name: string, signal: AbortSignal): Promise<void>;
  clean(prefix: string, ask: Ask): Promise<void>;
  readonly failureOf: (error: unknown) => Failure;
  /** Values that no message contains. The name of an account or the ID of a key is none. */
  readonly secrets: readonly string[];
  /** No answer can get lost. So a write that failed is not durable, even if its object can be read. */
  readonly isLocal?: boolean;
}

export interface Writing {
  readonly expectedSize: number | undefined;
  /** Aborted when the write has stalled. */
  readonly signal: AbortSignal;
  readonly ask: Ask;
}

export interface Download {
  /** The byte that the body begins with. 0 if the store or a proxy has ignored the range. */
  readonly start: number;
  /** Of the whole object, if the answer says it. */
  readonly size: number | undefined;
  /** Differs for another object of the same name, such as an ETag. */
  readonly version: string | undefined;
  readonly body: AsyncIterable<Uint8Array>;
}

/** From the headers Content-Range and Content-Length of an answer. */
export function extentOf(
  range: string | undefined,
  length: number | string | undefined,
): Pick<Download, 'start' | 'size'> {
  const [, start, size] = /^(?:bytes[ =])?(\d+)-\d+\/(?:(\d+)|\*)$/.exec(range ?? '') ?? [];
  if (start === undefined) return { start: 0, size: length === undefined ? undefined : Number(length) };
  return { start: Number(start), size: size === undefined ? undefined : Number(size) };
}
