// Lets restored data continue above the revisions of the replaced cluster, or at one that follows the clock. A fixed
// jump gives the same revisions each time that a backup is restored.
// Danger avoided: a client has watched an earlier cluster, and silently waits for a revision that the next one has not
// reached.
import { open } from 'node:fs/promises';
import { defaultRevisionJump } from '../../crd/helpers/recovery.ts';
import {
  childPageOf,
  elementOffset,
  keyOffsetOf,
  inlineBucketPage,
  readBucket,
  readPageHeader,
} from '../formats/bbolt.ts';
import { keyBucket } from '../formats/bucket-facts.ts';
import { readNewestMeta, readPage, readRootBucketPages } from '../formats/database-file.ts';
import { editBuckets, pageValue, writePage } from './edit-database.ts';

/** The start of 2026: the time from which a restore's clock-derived etcd revision is counted. */
const clockRevisionEpochMs = Date.parse('2026-01-01T00:00:00Z');

/**
 * How fast a restore's clock-derived revision grows: faster than any etcd writes. For 30 years, the revisions have at
 * most 14 digits, which clients in Lua print exactly.
 */
const revisionsPerMs = 100;

/**
 * The revision that restored data jumps to, derived from the current time. Undefined if it is not above that of the
 * data: then this clock is wrong, or an earlier one was. Pure.
 */
export function clockRevision(ofData: bigint, nowMs: number): bigint | undefined {
  const revision = BigInt(Math.floor(nowMs - clockRevisionEpochMs) * revisionsPerMs);
  return revision > ofData + 1n ? revision : undefined;
}

/**
 * The revision at which restored data continues. `bumped`: by the fixed jump. `replaced`: the highest that the operator
 * has seen. The old members can have gone on since, so a whole jump is added to it. The clock needs no such margin,
 * because it is faster than they are. Pure.
 */
export function firstRevision(bumped: bigint, ofClock: bigint | undefined, replaced = 0): bigint {
  if (ofClock !== undefined && ofClock > replaced) return ofClock;
  const least = BigInt(replaced) + BigInt(defaultRevisionJump);
  return bumped > least ? bumped : least;
}

/**
 * Rewrites a restored database file so that the revision bump of `--bump-revision --mark-compacted` ends where `choose`
 * says. Changes both parts of the bump: the empty last key, and the compaction at its revision.
 */
export async function moveRevisionJump(path: string, choose: (bumped: bigint) => bigint): Promise<void> {
  let jump: Buffer | undefined;
  await editBuckets(path, {
    meta(page) {
      const compaction = pageValue(page, 'scheduledCompactRev');
      jump = compaction && Buffer.from(compaction);
      compaction?.writeBigInt64BE(choose(compaction.readBigInt64BE()));
    },
  });
  if (jump === undefined || !(await renameLastKey(path, jump, choose(jump.readBigInt64BE()))))
    throw new Error('the restored data has no revision jump');
}

/**
 * Changes the revision of the last key in an etcd database file, also in each bbolt branch page that has it. False if
 * the last key is another one.
 */
async function renameLastKey(path: string, expected: Buffer, revision: bigint): Promise<boolean> {
  await using file = await open(path, 'r+');
  const meta = await readNewestMeta(file);
  const list = (await readRootBucketPages(file, meta)).find(({ bytes }) => pageValue(bytes, keyBucket) !== undefined);
  const bucket = list && pageValue(list.bytes, keyBucket);
  if (list === undefined || bucket === undefined) return false;
  for (let number = readBucket(bucket).root; ;) {
    const page = number === 0 ? list : await readPage(file, meta, number);
    const { key, child } = lastElementOf(number === 0 ? inlineBucketPage(bucket) : page.bytes);
    const isExpected = key.subarray(0, expected.length).equals(expected);
    if (isExpected) key.writeBigInt64BE(revision);
    await writePage(file, page);
    if (child === undefined) return isExpected;
    number = child;
  }
}

/** The last element of a bbolt page. `key`: a view from the start of its key. Only a branch page has a `child`. */
function lastElementOf(page: Buffer): { readonly key: Buffer; readonly child?: number } {
  const { kind, elements } = readPageHeader(page);
  const element = elementOffset(elements - 1);
  return kind === 'leaf'
    ? { key: page.subarray(keyOffsetOf(page, element)) }
    : { key: page.subarray(element + page.readUInt32LE(element)), child: childPageOf(page, element) };
}
