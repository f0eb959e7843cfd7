// Parses and verifies a snapshot while it streams from etcd. Etcd sends its digest at the end. The stream ends without an error only if the digest is right, so
// a store never completes a damaged object.
import { createHash } from 'node:crypto';
import { Bug, EtcdError } from '../../errors.ts';
import { DatabaseReader, type Contents } from './database-reader.ts';
import { Failure } from '../failure.ts';

const digestSize = 32;

export interface Database {
  readonly contents: Contents;
  /** Bytes, without the digest. */
  readonly size: number;
  /** Hexadecimal. */
  readonly sha256: string;
}

export class CheckedStream {
  readonly #pieces: AsyncIterable<Buffer>;
  /** The snapshot must contain this revision. */
  readonly #revision: bigint;
  readonly #hash = createHash('sha256');
  readonly #reader: DatabaseReader;
  #database: Database | undefined;

  constructor(pieces: AsyncIterable<Buffer>, revision: bigint) {
    this.#pieces = pieces;
    this.#revision = revision;
    this.#reader = new DatabaseReader(revision);
  }

  /** The fraction of the database that was read, between 0 and 1. */
  get progress(): number {
    return this.#reader.passed / Math.max(this.#reader.size, 1);
  }

  /** The contents, size and digest of the database. Only available after the end of the stream. */
  database(): Database {
    if (this.#database === undefined) throw new Bug('the store ended before the snapshot');
    return this.#database;
  }

  /** The database and its digest: `etcdutl snapshot restore` reads both. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Buffer> {
    // The last bytes are the digest, so one piece is always held back.
    let held: Buffer = Buffer.alloc(0);
    for await (const piece of interrupted(this.#pieces)) {
      if (piece.length < digestSize) held = Buffer.concat([held, piece]);
      else {
        if (held.length > 0) yield this.#pass(held);
        held = piece;
      }
    }
    const end = Math.max(held.length - digestSize, 0);
    if (end > 0) yield this.#pass(held.subarray(0, end));
    this.#database = this.#check(held.subarray(end));
    yield held.subarray(end);
  }

  #pass(piece: Buffer): Buffer {
    this.#hash.update(piece);
    this.#reader.add(piece);
    return piece;
  }

  #check(digest: Buffer): Database {
    const { size, passed } = this.#reader;
    if (size === 0 || passed < size) {
      throw new Failure('SnapshotInterrupted', `Etcd ended the snapshot after ${passed} of ${size} bytes.`);
    }
    const found = this.#hash.digest();
    if (!found.equals(digest)) {
      throw new Failure('DigestMismatch', 'The snapshot does not have the digest that etcd sent.');
    }
    const contents = this.#reader.contents();
    if (contents.revision < this.#revision) {
      throw new Failure(
        'MemberChanged',
        `The snapshot ends before ${this.#revision}, the revision that the member had.`,
      );
    }
    return { contents, size, sha256: found.toString('hex') };
  }
}

/** Passes the chunks through, and reports an error of etcd as SnapshotInterrupted. */
async function* interrupted(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  try {
    yield* pieces;
  } catch (error) {
    throw error instanceof EtcdError
      ? new Failure('SnapshotInterrupted', `The stream ended: ${error.message}.`, { cause: error })
      : error;
  }
}
