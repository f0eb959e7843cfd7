// The keys at the recovery target, and which of them were modified since the preview. In a SQLite file, because a prefix can be larger than the memory.
import { DatabaseSync, type SQLOutputValue, type StatementSync } from 'node:sqlite';
import type { KeyMutation, LeasedValue } from '../../etcd/txn-bytes.ts';

/** An etcd key with the value and lease that it had at the recovery target. */
export interface HistoricalKey extends LeasedValue {
  readonly key: Uint8Array;
}

/** The most keys and bytes in one batch of a key restore. */
export interface BatchLimits {
  readonly keys: number;
  readonly bytes: number;
}

type KeyLayout = readonly [keyLength: number, valueLength: number, lease: string];

/** About what etcd stores for a key besides its name and value. */
const keyOverheadBytes = 64;

/** A temporary SQLite database of the keys at the recovery target, and of which were modified since the preview. */
export class HistoricalKeyStore implements Disposable {
  readonly #database: DatabaseSync;
  readonly #statements: Readonly<Record<keyof typeof sqlStatements, StatementSync>>;

  /** Creates the database. The file ends with the Pod, so it needs no journal. */
  constructor(path: string) {
    this.#database = new DatabaseSync(path, { readBigInts: true });
    this.#database.exec(`
      PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF;
      CREATE TABLE keys (key BLOB PRIMARY KEY, lease INTEGER, value BLOB);
      CREATE TABLE touched (key BLOB PRIMARY KEY) WITHOUT ROWID;
      BEGIN`);
    const prepared = (name: keyof typeof sqlStatements) => this.#database.prepare(sqlStatements[name]);
    this.#statements = {
      put: prepared('put'),
      remove: prepared('remove'),
      layout: prepared('layout'),
      content: prepared('content'),
      touch: prepared('touch'),
      isTouched: prepared('isTouched'),
    };
  }

  apply(changes: Iterable<KeyMutation>): void {
    for (const { key, put } of changes) {
      if (put === undefined) this.#statements.remove.run(key);
      else this.#statements.put.run(key, put.lease, put.value);
    }
  }

  count(): number {
    return Number(this.#database.prepare('SELECT count(*) AS count FROM keys').get()?.['count']);
  }

  /** The next keys in the order of etcd, at least one if there is one. `last` undefined: the first ones. */
  nextBatch(last: Uint8Array | undefined, limits: BatchLimits): readonly HistoricalKey[] {
    const layout: KeyLayout[] = JSON.parse(String(this.#statements.layout.get(last ?? '', limits.keys)?.['layout']));
    let bytes = 0;
    const fitting = layout.filter(([keyLength, valueLength], index) => {
      bytes += keyLength + valueLength + keyOverheadBytes;
      return bytes <= limits.bytes || index === 0;
    });
    const content = bytesOfColumn(this.#statements.content.get(last ?? '', fitting.length)?.['content']);
    let end = 0;
    const take = (length: number) => {
      end += length;
      return content.subarray(end - length, end);
    };
    return fitting.map(([keyLength, valueLength, lease]) => ({
      key: take(keyLength),
      value: take(valueLength),
      lease: BigInt(lease),
    }));
  }

  markModified(key: Uint8Array): void {
    this.#statements.touch.run(key);
  }

  isModified(key: Uint8Array): boolean {
    return this.#statements.isTouched.get(key) !== undefined;
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}

/** The SQL of the store. SQLite compares bytes as etcd does, and each text is less than all bytes. */
const sqlStatements = {
  put: 'INSERT OR REPLACE INTO keys VALUES (?, ?, ?)',
  remove: 'DELETE FROM keys WHERE key = ?',
  // One row for a whole batch: Node's work for each row and BLOB costs more than the query. An empty value can be stored as NULL.
  layout: `SELECT json_group_array(json_array(length(key), size, CAST(lease AS TEXT)) ORDER BY key) AS layout
    FROM (SELECT key, ifnull(length(value), 0) AS size, lease FROM keys WHERE key > ? ORDER BY key LIMIT ?)`,
  content: `SELECT CAST(group_concat(key || ifnull(value, ''), '' ORDER BY key) AS BLOB) AS content
    FROM (SELECT key, value FROM keys WHERE key > ? ORDER BY key LIMIT ?)`,
  touch: 'INSERT OR IGNORE INTO touched VALUES (?)',
  isTouched: 'SELECT 1 FROM touched WHERE key = ?',
};

/** The bytes of a BLOB column. */
const bytesOfColumn = (stored: SQLOutputValue | undefined): Uint8Array =>
  stored instanceof Uint8Array ? stored : new Uint8Array();

/** About the bytes in the database of etcd. */
export const estimatedKeyBytes = ({ key, value }: HistoricalKey): number =>
  key.length + value.length + keyOverheadBytes;
