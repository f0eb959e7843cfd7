// Gives the users of replayed data the passwords of the newest snapshot. No call of etcd reads the hash of a password,
// so a history has none.
// Danger avoided: a restore brings back a password that was replaced after its base, and locks out who has the new one.
import { open, rm, type FileHandle } from 'node:fs/promises';
import { BinaryReader } from '@bufbuild/protobuf/wire';
import { StoreError } from '../../errors.ts';
import { leafEntries, inlineBucketPage, readBucket } from '../formats/bbolt.ts';
import { readLeafPages, readRootBucketPages, readNewestMeta, type BoltPage } from '../formats/database-file.ts';
import { downloadVerifiedSnapshot, type FetchTools } from '../restore/download.ts';
import { AgentError } from '../failure.ts';
import type { ListedSnapshot } from '../history/continuous-ranges.ts';
import { appendSnapshotDigest } from '../formats/snapshot-digest.ts';

/** The newest snapshot of the base's etcd cluster, or undefined if that is the base. `snapshots`: the newest first. */
export function newestSnapshotAfter(
  base: ListedSnapshot,
  snapshots: readonly ListedSnapshot[],
): ListedSnapshot | undefined {
  const newest = snapshots.find(({ manifest }) => manifest.cluster.id === base.manifest.cluster.id);
  return newest?.manifestName === base.manifestName ? undefined : newest;
}

/**
 * Copies the password hashes of `newest` into the snapshot at `path`. This changes its file, because etcd 3.4 accepts
 * no hash in its log. Resolves to a warning if the newest snapshot is of no use. An outage of the store throws.
 */
export async function applyNewestPasswords(
  path: string,
  newest: ListedSnapshot,
  tools: FetchTools,
): Promise<string | undefined> {
  await using file = await open(path, 'r+');
  const own = await readPasswords(file);
  if (own.length === 0) return undefined;
  let hashes: ReadonlyMap<string, Uint8Array>;
  try {
    hashes = await downloadPasswordHashes(newest, `${path}.newest`, tools);
  } catch (error) {
    if (!isPermanentError(error) || tools.stopping.aborted) throw error;
    return `Passwords are those of the base, because the newest snapshot cannot be read. ${error.message}`;
  }
  for (const { user, hash } of own) {
    const newer = hashes.get(user);
    // All hashes of bcrypt have one length, so nothing moves.
    if (newer?.length === hash.length) hash.set(newer);
  }
  for (const { at, bytes } of new Set(own.map(({ page }) => page))) await file.write(bytes, 0, bytes.length, at);
  await appendSnapshotDigest(path);
  return undefined;
}

/** Whether retrying a download is of no use: the error is the agent's own or the store's, and no outage. */
const isPermanentError = (error: unknown): error is Error =>
  error instanceof AgentError || (error instanceof StoreError && error.code !== 'Unreachable');

/** Downloads a snapshot to a temporary file, and reads the password hash of each etcd user from it. */
async function downloadPasswordHashes(
  snapshot: ListedSnapshot,
  path: string,
  tools: FetchTools,
): Promise<ReadonlyMap<string, Uint8Array>> {
  try {
    await downloadVerifiedSnapshot(snapshot, path, tools);
    await using file = await open(path);
    return new Map((await readPasswords(file)).map(({ user, hash }) => [user, hash]));
  } finally {
    await rm(path, { force: true });
  }
}

/** The password hash of an etcd user, with the bbolt page that has it, for editing in place. */
interface StoredPassword {
  readonly user: string;
  /** A part of the bytes of the page. */
  readonly hash: Uint8Array;
  readonly page: BoltPage;
}

/** Reads the password hashes of all users from an etcd database file. */
async function readPasswords(file: FileHandle): Promise<readonly StoredPassword[]> {
  const meta = await readNewestMeta(file);
  for (const list of await readRootBucketPages(file, meta)) {
    const [, bucket] = leafEntries(list.bytes).find(([name]) => name.toString() === 'authUsers') ?? [];
    if (bucket === undefined) continue;
    const { root } = readBucket(bucket);
    if (root === 0) return passwordsOnPage(list, inlineBucketPage(bucket));
    return (await readLeafPages(file, meta, root)).flatMap((page) => passwordsOnPage(page, page.bytes));
  }
  return [];
}

/** The password hashes of the etcd users on one bbolt leaf page. */
const passwordsOnPage = (page: BoltPage, leaf: Buffer): readonly StoredPassword[] =>
  leafEntries(leaf).flatMap(([name, value]) => {
    const hash = passwordHashOf(value);
    return hash === undefined ? [] : [{ user: name.toString('latin1'), hash, page }];
  });

/** Extracts the password hash (protobuf field 2) from an encoded etcd user. Undefined for a user without a password. */
function passwordHashOf(user: Buffer): Uint8Array | undefined {
  for (const reader = new BinaryReader(user); reader.pos < reader.len;) {
    const [field, type] = reader.tag();
    if (field === 2) return reader.bytes();
    reader.skip(type);
  }
  return undefined;
}
