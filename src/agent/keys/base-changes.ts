// Reads the changes of some keys in a database file, a page at a time. Etcd keeps each change under its revision, so
// the oldest comes first.
import { open } from 'node:fs/promises';
import { readerOf, readKeyValue, type KeyMutation } from '../../etcd/txn-bytes.ts';
import { isTombstone, readKeyPages } from '../formats/key-bucket.ts';
import type { ProgressTools } from '../progress.ts';
import type { KeySelection } from './key-selection.ts';

/** Yields the puts and deletes of the selected keys that a base snapshot has, the oldest first. */
export async function* changesInBase(
  path: string,
  selection: KeySelection,
  report: ProgressTools['progress'],
): AsyncGenerator<readonly KeyMutation[]> {
  await using file = await open(path);
  for await (const { entries, done, total } of readKeyPages(file)) {
    report({ done, total, unit: 'Bytes' });
    yield entries
      .filter(([, stored]) => selection.mayOccurIn(stored))
      .map(([revision, stored]): KeyMutation => {
        const put = readKeyValue(readerOf(stored), stored.length);
        return isTombstone(revision) ? { key: put.key } : { key: put.key, put };
      })
      .filter(({ key }) => selection.has(key));
  }
}
