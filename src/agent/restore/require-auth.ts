// Refuses restored data without authentication, whatever its source is. It reads the very file that the member would
// start with.
// Danger avoided: a member that starts on such data gives each certificate of a tenant all keys, at its own address,
// before it is ready.
import { open } from 'node:fs/promises';
import { leafEntries } from '../formats/bbolt.ts';
import { bucketFacts } from '../formats/bucket-facts.ts';
import { readRootBucketPages, readNewestMeta } from '../formats/database-file.ts';
import { AgentError } from '../failure.ts';

/** Throws SnapshotLacksAuth unless authentication is on in the database at `path`, which no process must use. */
export async function assertAuthEnabled(path: string): Promise<void> {
  await using file = await open(path, 'r');
  const lists = await readRootBucketPages(file, await readNewestMeta(file));
  const [, bucket] =
    lists.flatMap(({ bytes }) => leafEntries(bytes)).find(([name]) => name.toString() === 'auth') ?? [];
  if (bucket !== undefined && bucketFacts('auth', bucket).contains?.includes('Auth') === true) return;
  throw new AgentError(
    'SnapshotLacksAuth',
    'Authentication is off in this data, so each tenant of `auth.delegations` could use all keys.',
  );
}
