// A store in memory. The contract of all stores holds for it, too.
import { StoreError } from '../../../src/errors.ts';
import type { Store } from '../../../src/stores/store.ts';

/** An in-memory backup store for tests, which records each change and meets the same contract as the real stores. */
export class MemoryStore implements Store {
  readonly objects: Map<string, Buffer>;
  /** What interrupted writes have left. */
  readonly parts = new Set<string>();
  /** Each change, such as `write NAME`. */
  readonly changes: string[] = [];

  /** With a copy of these objects. */
  constructor(objects: ReadonlyMap<string, Buffer> = new Map()) {
    this.objects = new Map(objects);
  }

  async write(name: string, body: AsyncIterable<Uint8Array> | Uint8Array): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of Symbol.asyncIterator in body ? body : [body]) pieces.push(Buffer.from(piece));
    if (this.objects.has(name)) throw new StoreError('Exists', `${name} exists`);
    this.objects.set(name, Buffer.concat(pieces));
    this.changes.push(`write ${name}`);
  }

  async *read(name: string): AsyncGenerator<Uint8Array> {
    const object = this.objects.get(name);
    if (object === undefined) throw new StoreError('NotFound', `${name} does not exist`);
    for (let at = 0; at < object.length; at += 1000) yield object.subarray(at, at + 1000);
  }

  async list(prefix: string) {
    return [...this.objects]
      .filter(([name]) => name.startsWith(prefix))
      .map(([name, { length: size }]) => ({ name, size }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  async delete(name: string): Promise<void> {
    if (this.objects.delete(name)) this.changes.push(`delete ${name}`);
  }

  async clean(prefix: string): Promise<void> {
    for (const name of this.parts) if (name.startsWith(prefix)) this.parts.delete(name);
  }
}
