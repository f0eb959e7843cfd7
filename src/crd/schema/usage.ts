// The EtcdOperation AnalyzeUsage: what it asks for, and its report. The report has names, counts and sizes, no values.
import { Type, type Static } from '@sinclair/typebox';
import { maxUsageDepth } from '../helpers/usage.ts';
import { flag, integer, list, object, text } from './schema.ts';

export const usageSchema = object('For the type AnalyzeUsage: which keys the lists cover. Default: all.', {
  prefix: Type.Optional(text('Only keys that begin with this text. Default: all keys.', { maxLength: 1024 })),
  depth: Type.Optional(
    integer(`How many levels below the prefix are listed. A slash ends a level. Default: ${maxUsageDepth}.`, {
      minimum: 1,
      maximum: maxUsageDepth,
    }),
  ),
});

const count = (description: string) => integer(description, { format: 'int64' });

const nameFields = {
  name: text(
    'The key or prefix. A name with special characters is quoted and escaped, and a long one is shortened in the middle.',
    { maxLength: 1024 },
  ),
  writers: Type.Optional(
    list('Users who can write there, besides those with the role root.', text('A user.', { maxLength: 2048 }), 3),
  ),
  moreWriters: Type.Optional(count('Number of further such users.')),
};

const amountFields = {
  keys: count('Number of live keys.'),
  liveBytes: count('Bytes of their names and values.'),
  leasedKeys: count('Number of live keys with a lease.'),
  oldBytes: count('Bytes of the names and values in old revisions, also of deleted keys.'),
};

const prefixSchema = object('All keys with one prefix.', {
  ...nameFields,
  depth: integer('The level below usage.prefix, which has 0.'),
  ...amountFields,
});

const rankedSchema = object('A key or a prefix.', { ...nameFields, amount: count('What the list is sorted by.') });

const ranking = (description: string) => list(description, rankedSchema, 10);

export const usageReportSchema = object(
  'For the type AnalyzeUsage: the result. It has no values. In the status, its lists are empty: the Secret that status.message names has the whole report, in usage.json.',
  {
    revision: count('The last revision in the database.'),
    fileBytes: count('Size of the database file.'),
    quotaBytes: Type.Optional(count('The quota for that size, rounded as in status.quota of the EtcdCluster.')),
    hasNoSpaceAlarm: flag('The alarm NOSPACE is raised, so etcd refuses writes.'),
    ...amountFields,
    freeBytes: count('Bytes of free pages.'),
    overheadBytes: count('The rest of the file: metadata, partly filled pages, leases and users.'),
    leases: count('Number of leases.'),
    longestLeaseSeconds: Type.Optional(count('The longest TTL with which one of them was granted.')),
    prefixes: list('The largest prefixes as a tree: each is followed by those below it.', prefixSchema, 200),
    omittedPrefixes: count('At least so many smaller prefixes are not listed.'),
    largestKeys: ranking('Live keys by their bytes.'),
    rewrittenKeys: ranking('Live keys by their writes since they were created.'),
    oldKeys: ranking('Keys by the bytes of their old revisions.'),
    sample: Type.Optional(
      object('The puts and deletes during a short time.', {
        seconds: integer('Length of the sample.'),
        writes: count('Number of puts and deletes.'),
        prefixes: ranking('Prefixes by their writes.'),
        keys: ranking('Keys by their writes.'),
      }),
    ),
    isApproximate: flag(
      'There were too many names to count each. Small prefixes can be missing, and amounts in oldKeys and in the lists of sample can be too low.',
    ),
  },
);

/** Which keys a usage report lists. */
export type UsageScope = Static<typeof usageSchema>;
/** What fills an etcd database, and what is written most. */
export type UsageReport = Static<typeof usageReportSchema>;
/** The keys and bytes below one prefix. */
export type PrefixUsage = Static<typeof prefixSchema>;
/** A key or a prefix in a ranking of a usage report. */
export type RankedName = Static<typeof rankedSchema>;
