// Keeps the cache folder small: of everything that is made anew when its content changes, the two used last stay.
// Two, because what still runs may be of the one before: a cluster restarts its programs from the cache.
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

/** How many versions of one binary, image or package folder the build cache keeps. */
const maxEntriesPerName = 2;

/**
 * Marks a build cache entry as used, and removes the least recently used entries of the same name. Names end in
 * `-<12 hex digits>`. A build that still runs has another name, so it does not count.
 */
export async function touchAndPrune(used: string): Promise<void> {
  const now = new Date();
  await utimes(used, now, now);
  const others = (await readdir(dirname(used)))
    .filter((entry) => entry !== basename(used) && nameOf(entry) === nameOf(basename(used)))
    .map((entry) => join(dirname(used), entry));
  const byUse = await Promise.all(others.map(async (path) => ({ path, usedAt: (await stat(path)).mtimeMs })));
  byUse.sort((a, b) => b.usedAt - a.usedAt);
  for (const { path } of byUse.slice(maxEntriesPerName - 1)) await rm(path, { recursive: true, force: true });
}

/** The name of a build cache entry without its content hash. */
function nameOf(entry: string): string {
  return entry.replace(/-[0-9a-f]{12}(\.tar)?$/, '');
}

/** Where one build makes a cache entry. Scenarios that run side by side in one process can make the same entry. */
export const temporaryPath = (entry: string): string => `${entry}.${randomUUID()}.tmp`;

/**
 * Moves a finished folder into the cache atomically. If a concurrent process has made the same entry first, that one
 * stays.
 */
export async function moveIntoCache(finished: string, entry: string): Promise<void> {
  try {
    await rename(finished, entry);
  } catch (error) {
    if (!existsSync(entry)) throw error;
  }
}
