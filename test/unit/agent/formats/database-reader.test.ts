// What is read out of a snapshot while it passes: real databases of each minor, and rare forms that are made by hand.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { DatabaseReader, type SnapshotContents } from '../../../../src/agent/formats/database-reader.ts';
import { databaseOf, databaseWithAuth } from '../../../support/builders/databases.ts';
import { syntheticDatabase } from '../../../support/builders/synthetic-database.ts';

function read(database: Buffer, pieceSize = 32 * 1024): SnapshotContents {
  const reader = new DatabaseReader();
  for (let at = 0; at < database.length; at += pieceSize) reader.add(database.subarray(at, at + pieceSize));
  expect([reader.bytesRead, reader.size]).toEqual([database.length, database.length]);
  return reader.contents();
}

describe('a database of etcd', () => {
  test.each([
    { name: '3.4', storageVersion: undefined, downgrade: [] },
    { name: '3.5', storageVersion: undefined, downgrade: [] },
    { name: '3.6', storageVersion: '3.6.0', downgrade: ['Downgrade'] },
    { name: '3.7', storageVersion: '3.7.0', downgrade: ['Downgrade'] },
  ] as const)('$name has a revision and what comes back with it', ({ name, storageVersion, downgrade }) => {
    const contains = ['NoSpace', 'Corrupt', ...downgrade];
    const expected = { revision: 243n, compactRevision: 150n, contains, storageVersion };
    const database = databaseOf(name);
    for (const size of [32 * 1024, 4096, 1000, 5003, 1 << 20]) expect(read(database, size)).toEqual(expected);
  });

  test('that is new has the first revision', () => {
    expect(read(databaseOf('3.7-new'))).toMatchObject({ revision: 1n, compactRevision: 0n, contains: [] });
  });

  test('has authentication only while it is on', () => {
    expect(read(databaseOf('3.6-auth-was-on')).contains).toEqual([]);
    expect(read(databaseWithAuth()).contains).toEqual(['Auth']);
  });

  test('is told from other files', () => {
    expect(() => new DatabaseReader().add(Buffer.alloc(4096))).toThrow('not a database of etcd');
  });
});

const pageSize = 4096;

interface Element {
  readonly key: Buffer | string;
  readonly value: Buffer;
  readonly isBucket?: true;
}

/** A leaf page, and the pages that it needs besides. */
const leaf = (number: number, elements: readonly Element[]): Buffer => padded(number, leafWith(elements));

function leafWith(elements: readonly Element[]): Buffer {
  const header = Buffer.alloc(16 + elements.length * 16);
  const contents = elements.flatMap(({ key, value }) => [Buffer.from(key), value]);
  let end = header.length;
  for (const [index, { key, value, isBucket }] of elements.entries()) {
    const at = 16 + index * 16;
    header.writeUInt32LE(isBucket === true ? 1 : 0, at);
    header.writeUInt32LE(end - at, at + 4);
    header.writeUInt32LE(Buffer.from(key).length, at + 8);
    header.writeUInt32LE(value.length, at + 12);
    end += Buffer.from(key).length + value.length;
  }
  header.writeUInt16LE(2, 8);
  header.writeUInt16LE(elements.length, 10);
  return Buffer.concat([header, ...contents]);
}

function branch(number: number, children: readonly number[]): Buffer {
  const page = Buffer.alloc(16 + children.length * 16);
  for (const [index, child] of children.entries()) page.writeBigUInt64LE(BigInt(child), 16 + index * 16 + 8);
  page.writeUInt16LE(1, 8);
  page.writeUInt16LE(children.length, 10);
  return padded(number, page);
}

function padded(number: number, used: Buffer): Buffer {
  const pages = Math.ceil(used.length / pageSize);
  const page = Buffer.concat([used, Buffer.alloc(pages * pageSize - used.length)]);
  page.writeBigUInt64LE(BigInt(number), 0);
  page.writeUInt32LE(pages - 1, 12);
  return page;
}

function file(root: number, pages: readonly Buffer[]): Buffer {
  const all = Buffer.concat([Buffer.alloc(2 * pageSize), ...pages]);
  all.writeUInt32LE(0xed0cdaed, 16);
  all.writeUInt32LE(2, 20);
  all.writeUInt32LE(pageSize, 24);
  all.writeBigUInt64LE(BigInt(root), 32);
  all.writeBigUInt64LE(BigInt(all.length / pageSize), 56);
  return all;
}

const int64 = (value: bigint): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
};

const bucket = (name: string, root: number, inside: Buffer = Buffer.alloc(0)): Element => {
  const header = Buffer.alloc(16);
  header.writeBigUInt64LE(BigInt(root));
  return { key: name, value: Buffer.concat([header, inside]), isBucket: true };
};

const small = (name: string, ...elements: readonly Element[]): Element => bucket(name, 0, leafWith(elements));

const compactedAt = (revision: bigint) => small('meta', { key: 'finishedCompactRev', value: int64(revision) });

const keyAt = (revision: bigint, size = 10): Element => ({ key: int64(revision), value: Buffer.alloc(size) });

describe('rare forms', () => {
  test('buckets that need several pages', () => {
    const pages = [leaf(2, [bucket('key', 5)]), branch(3, [2, 4]), leaf(4, [compactedAt(7n)]), leaf(5, [keyAt(9n)])];
    expect(read(file(3, pages))).toMatchObject({ revision: 9n, compactRevision: 7n });
  });

  test('a list of buckets that goes on in the next page', () => {
    const long = { key: 'other', value: Buffer.alloc(pageSize - 150), isBucket: true } as const;
    const list = leaf(2, [bucket('key', 4), long, compactedAt(7n)]);
    expect(list).toHaveLength(2 * pageSize);
    expect(read(file(2, [list, leaf(4, [keyAt(9n)])]))).toMatchObject({ revision: 9n, compactRevision: 7n });
  });

  test('old copies of lists do not count', () => {
    const old = leaf(2, [bucket('key', 5), compactedAt(70n)]);
    const pages = [old, leaf(3, [bucket('key', 4), compactedAt(7n)]), leaf(4, [keyAt(9n)]), leaf(5, [keyAt(90n)])];
    expect(read(file(3, pages))).toMatchObject({ revision: 9n, compactRevision: 7n });
  });

  test.each([0, 1, 4, 7, 8, 9])('a last key that begins %i bytes before the next page', (bytes) => {
    const first = keyAt(8n, pageSize - 16 - 32 - 8 - bytes);
    const pages = [leaf(2, [bucket('key', 3)]), leaf(3, [first, keyAt(0x1122334455667788n, 5000)])];
    for (const size of [pageSize, 1 << 20, 999]) {
      expect(read(file(2, pages), size).revision).toBe(0x1122334455667788n);
    }
  });

  test('a large value that looks like a list', () => {
    const look = leaf(4, [bucket('key', 0)]);
    look.writeUInt32LE(0xffffffff, 16 + 4);
    const value = Buffer.concat([Buffer.alloc(pageSize - 16 - 16 - 8), look]);
    const pages = [leaf(2, [bucket('key', 3)]), leaf(3, [{ key: int64(9n), value }])];
    expect(read(file(2, pages)).revision).toBe(9n);
  });

  test('after a compaction of everything, the last key is older than the revision', () => {
    const pages = [leaf(2, [bucket('key', 3), compactedAt(12n)]), leaf(3, [keyAt(9n)])];
    expect(read(file(2, pages)).revision).toBe(12n);
  });

  test('a file without the keys of etcd', () => {
    expect(() => read(file(2, [leaf(2, [compactedAt(7n)])]))).toThrow('no bucket with the keys of etcd');
  });
});

describe('a large database', () => {
  function revisionOf(pieces: Iterable<Buffer>, least: bigint): bigint {
    const reader = new DatabaseReader(least);
    for (const piece of pieces) reader.add(piece);
    return reader.contents().revision;
  }

  test('has the revision of its last live page, wherever that is, and whatever etcd writes meanwhile', async () => {
    const anyShape = fc.integer({ min: 1_000, max: 81_000 }).chain((pages) =>
      fc.record({
        pages: fc.constant(pages),
        revision: fc.integer({ min: 1, max: pages }),
        lastLeaf: fc.nat(999).map((thousandths) => thousandths / 1_000),
      }),
    );
    const property = fc.property(anyShape, fc.nat(999), (shape, behind) => {
      const least = BigInt(Math.max(shape.revision - behind, 0));
      expect(revisionOf(syntheticDatabase({ ...shape, pageSize: 256 }), least)).toBe(BigInt(shape.revision));
    });
    await fc.assert(property, { seed: 1, numRuns: 12, plugins: [fc.unbiased()] });
  });

  test('has its revision also if the known one is far behind, or else none', () => {
    const shape = { pages: 80_000, pageSize: 256, lastLeaf: 0.1 };
    expect(revisionOf(syntheticDatabase({ ...shape, revision: 80_000 }), 1n)).toBe(80_000n);
    expect(() => revisionOf(syntheticDatabase({ ...shape, revision: 40_000 }), 1n)).toThrow('revision is unknown');
  });

  test('needs less than a byte of memory for each page', async () => {
    const pages = 4_000_000;
    const program = `
      import { DatabaseReader } from './src/agent/formats/database-reader.ts';
      import { syntheticDatabase } from './test/support/builders/synthetic-database.ts';
      const used = () => (gc(), gc(), process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers);
      const [before, reader] = [used(), new DatabaseReader(${pages}n)];
      for (const piece of syntheticDatabase({ pages: ${pages}, pageSize: 256, revision: ${pages} })) reader.add(piece);
      console.log(JSON.stringify([used() - before, String(reader.contents().revision)]));`;
    const { stdout } = await promisify(execFile)(process.execPath, [
      '--expose-gc',
      '--input-type=module',
      '-e',
      program,
    ]);
    const [bytes, revision] = JSON.parse(stdout);
    expect(revision).toBe(String(pages));
    expect(bytes).toBeLessThan(pages);
  }, 120_000);
});
