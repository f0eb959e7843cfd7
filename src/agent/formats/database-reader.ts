// Reads what is inside a snapshot while its bytes pass, because etcd does not say which revision it sends. One pass, no file, and little
// memory. Pages come in the order of the file. The live ones are known only at the end.
import { childOf, elementAt, entriesOf, isBucket, keyOf, metaEnd, readHeader, readMeta } from './bbolt.ts';
import type { Header, Meta } from './bbolt.ts';
import { bucketFacts, keyBucket, latest, mergeFacts, type BucketFacts } from './bucket-facts.ts';
import { LastRevisions, PageNumbers } from './page-notes.ts';
import type { Manifest } from '../protocol/task.ts';

export interface Contents {
  readonly revision: bigint;
  /** Zero: nothing was compacted. */
  readonly compactRevision: bigint;
  readonly storageVersion?: string;
  readonly contains: Manifest['contains'];
}

const revisionSize = 8;

/** A streaming bbolt parser that finds the revision and flags of a snapshot. */
export class DatabaseReader {
  #meta: Meta | undefined;
  /** The number of the next page, and its first bytes. */
  #next = 0;
  #rest: Buffer = Buffer.alloc(0);
  /** Of a branch page the last child, and of a list of buckets the page of `keyBucket`. About one page in a hundred is such a page. */
  readonly #below = new PageNumbers();
  readonly #revisions: LastRevisions;
  /** Last keys that stand in a later page than their element. */
  #awaited: { readonly leaf: number; readonly at: number }[] = [];
  /** The end of the previous page: a key can lie across two pages. */
  #previous: Buffer = Buffer.alloc(revisionSize);
  /** The pages that list the buckets. There are several if one is too small. */
  #lists: readonly number[] = [];
  /** The first page of a list that goes on in the next page. */
  #unfinished: Buffer | undefined;
  /** For a page that lists buckets, the index of its facts in `#distinctFacts`. Most of these pages are old copies, so equal facts are kept once. */
  readonly #facts = new PageNumbers();
  readonly #known = new Map<string, { readonly place: number; readonly facts: BucketFacts }>();

  /** `least`: a revision that the database must have. If it does not, `contents` has some lower revision. */
  constructor(least = 0n) {
    this.#revisions = new LastRevisions(least);
  }

  /** Bytes of the whole file. Zero before the first page. */
  get size(): number {
    return this.#meta === undefined ? 0 : this.#meta.pages * this.#meta.pageSize;
  }

  /** The number of bytes added so far. */
  get passed(): number {
    return this.#next * (this.#meta?.pageSize ?? 0) + this.#rest.length;
  }

  /** The next bytes of the file, in pieces of any size. */
  add(piece: Buffer): void {
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    if (this.#meta === undefined && bytes.length >= metaEnd) this.#begin(readMeta(bytes));
    const { pageSize } = this.#meta ?? { pageSize: Infinity };
    let at = 0;
    for (; at + pageSize <= bytes.length; at += pageSize) this.#pass(bytes.subarray(at, at + pageSize));
    this.#rest = Buffer.from(bytes.subarray(at));
  }

  /** The revisions and flags of the snapshot. Call it after the last byte. */
  contents(): Contents {
    const known = [...this.#known.values()];
    const facts = mergeFacts(this.#lists.map((list) => known[this.#facts.get(list) ?? -1]?.facts ?? {}));
    const { lastRevision, compactRevision = 0n, storageVersion, contains = [] } = facts;
    // After a compaction, the last key is possibly older than the last revision. The first revision has no key.
    const revision = latest(lastRevision ?? this.#lastRevision(compactRevision), compactRevision, 1n);
    return { revision, compactRevision, contains, ...(storageVersion === undefined ? {} : { storageVersion }) };
  }

  #lastRevision(compactRevision: bigint): bigint {
    const root = this.#lists.map((list) => this.#below.get(list)).find((page) => page !== undefined && page !== 0);
    if (root === undefined) throw new Error('the database has no bucket with the keys of etcd');
    const revision = this.#revisions.get(this.#lastLeaf(root));
    if (revision === undefined && this.#revisions.forgotten > compactRevision) {
      throw new Error('etcd has written too much while the snapshot began, so its revision is unknown');
    }
    return revision ?? 0n;
  }

  #lastLeaf(page: number): number {
    const child = this.#below.get(page);
    return child === undefined ? page : this.#lastLeaf(child);
  }

  #begin(meta: Meta): void {
    this.#meta = meta;
    this.#lists = [meta.root];
  }

  #pass(page: Buffer): void {
    const number = this.#next;
    const header = readHeader(page);
    if (this.#unfinished !== undefined) this.#passList(Buffer.concat([this.#unfinished, page]), number - 1);
    this.#unfinished = undefined;
    // Other pages were never written, or are the middle of a large value.
    const isPage = header.number === number && header.elements > 0 && elementAt(header.elements) <= page.length;
    if (isPage && header.kind === 'branch') this.#passBranch(page, number, header);
    if (isPage && header.kind === 'leaf') this.#passLeaf(page, number, header);
    this.#readKeys(page, number * page.length);
    this.#next += 1;
  }

  #passBranch(page: Buffer, number: number, { elements }: Header): void {
    const children = Array.from({ length: number === this.#meta?.root ? elements : 0 }, (_, index) =>
      childOf(page, elementAt(index)),
    );
    if (children.length > 0) this.#lists = children;
    this.#below.set(number, childOf(page, elementAt(elements - 1)));
  }

  #passLeaf(page: Buffer, number: number, { elements, more }: Header): void {
    if (!isBucket(page, elementAt(0))) {
      this.#awaited.push({ leaf: number, at: number * page.length + keyOf(page, elementAt(elements - 1)) });
    } else if (more === 0) {
      this.#passList(page, number);
    } else if (more === 1) {
      // A list never needs more pages: its buckets are small, or have their own pages.
      this.#unfinished = Buffer.from(page);
    }
  }

  #readKeys(page: Buffer, start: number): void {
    const end = start + page.length - revisionSize;
    this.#awaited = this.#awaited.filter(({ leaf, at }) => {
      if (at > end) return true;
      const bytes = at < start ? Buffer.concat([this.#previous, page.subarray(0, revisionSize)]) : page;
      this.#revisions.set(leaf, bytes.readBigInt64BE(at < start ? at - start + revisionSize : at - start));
      return false;
    });
    page.copy(this.#previous, 0, page.length - revisionSize);
  }

  #passList(list: Buffer, number: number): void {
    const found = factsIn(list);
    if (found === undefined) return;
    const { lastRevision, compactRevision, storageVersion, contains } = found.facts;
    const key = [lastRevision, compactRevision, storageVersion, contains].join(' ');
    const known = this.#known.get(key) ?? { place: this.#known.size, facts: found.facts };
    this.#known.set(key, known);
    this.#facts.set(number, known.place);
    this.#below.set(number, Number(found.keyRoot));
  }
}

/** Parses a page that lists buckets. Undefined for the middle of a large value that only looks like one. */
function factsIn(list: Buffer): { readonly facts: BucketFacts; readonly keyRoot: bigint } | undefined {
  try {
    const buckets = entriesOf(list).map(([name, value]) => [name.toString(), value] as const);
    const keyRoot = buckets.find(([name]) => name === keyBucket)?.[1].readBigInt64LE(0) ?? 0n;
    return { keyRoot, facts: mergeFacts(buckets.map(([name, value]) => bucketFacts(name, value))) };
  } catch {
    // Bytes that cannot be parsed are no such list.
    return undefined;
  }
}
