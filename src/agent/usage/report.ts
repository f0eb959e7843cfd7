// Builds a usage report of bounded size from an analysis: chooses the rows, makes their names printable, and adds who
// can write there. Pure.
import { parseAccountRole } from '../../crd/helpers/accounts.ts';
import { storedBytesOf } from '../../crd/helpers/usage.ts';
import type { RankedName, UsageReport } from '../../crd/schema/usage.ts';
import { rangeOfBytePrefix, type AuthEntry, type AuthKeyRange } from '../../etcd/auth.ts';
import { doRangesOverlap } from '../../etcd/ranges.ts';
import { printableKeyName } from '../keys/outcome.ts';
import { encryptedLengthOf } from '../protocol/encrypted-result.ts';
import type { Analysis } from './analyze.ts';
import type { KeyAmounts, KeyCounts } from './count-keys.ts';
import { rankingLength, type HeavyHitters, type Ranking } from './rankings.ts';

/** The puts and deletes during some seconds. */
export interface WriteSample {
  readonly seconds: number;
  readonly writes: number;
  readonly prefixes: HeavyHitters;
  readonly keys: HeavyHitters;
}

/** Builds the report with at most `rows` rows in each list. */
export function buildUsageReport({ totals, counts, auth }: Analysis, rows: number, sample?: WriteSample): UsageReport {
  const writersOf = writerLookupOf(auth);
  const describe = (name: string, range: AuthKeyRange) => ({
    name: name === '' ? '' : printableKeyName(Buffer.from(name, 'latin1')),
    ...writersOf(range),
  });
  const top = (ranking: Ranking, rangeOf = (key: string): AuthKeyRange => ({ key, rangeEnd: '' })): RankedName[] =>
    ranking
      .slice(0, Math.min(rows, rankingLength))
      .map(([name, amount]) => ({ ...describe(name, rangeOf(name)), amount }));
  const prefixes = choosePrefixes(counts, rows);
  return {
    ...totals,
    prefixes: prefixes.map(({ name, depth, amounts }) => ({
      ...describe(name, rangeOfBytePrefix(name)),
      depth,
      ...amounts,
    })),
    omittedPrefixes: counts.prefixes.size + 1 - prefixes.length,
    largestKeys: top(counts.largest.ranking),
    rewrittenKeys: top(counts.rewritten.ranking),
    oldKeys: top(counts.old.ranking),
    ...(sample && {
      sample: {
        ...sample,
        prefixes: top(withoutRedundantParents(sample.prefixes.ranking.slice(0, 100)), rangeOfBytePrefix),
        keys: top(sample.keys.ranking),
      },
    }),
    isApproximate:
      counts.lacksPrefixes || [counts.old, sample?.prefixes, sample?.keys].some((each) => each?.isApproximate),
  };
}

/** Builds the report with as many rows as fit into `maxBytes`, once it is encrypted. */
export function fitUsageReport(analysis: Analysis, maxBytes: number, sample: WriteSample): UsageReport {
  for (let rows = 150; ; rows = Math.floor(rows * 0.9)) {
    const report = buildUsageReport(analysis, rows, sample);
    if (rows === 0 || encryptedLengthOf(report) <= maxBytes) return report;
  }
}

/** Leaves out each prefix whose amount is nearly all in one longer prefix. */
const withoutRedundantParents = (ranking: Ranking): Ranking =>
  ranking.filter(
    ([name, amount]) => !ranking.some(([other, its]) => other !== name && other.startsWith(name) && its > 0.9 * amount),
  );

interface PrefixRow {
  readonly name: string;
  readonly depth: number;
  readonly amounts: KeyAmounts;
  /** Never above that of the parent, so a chosen prefix has its parent. */
  readonly priority: number;
}

/**
 * The root and the largest prefixes, in preorder. The priority falls with the rank among siblings, so that a thousand
 * similar prefixes leave room for the rest of the tree.
 */
function choosePrefixes({ names, root, prefixes }: KeyCounts, rows: number): readonly PrefixRow[] {
  const sorted = [...prefixes].sort(([, a], [, b]) => storedBytesOf(b) - storedBytesOf(a));
  const children = Map.groupBy(sorted, ([name]) => names.prefixesOf(name).at(-2) ?? names.root);
  const subtreeOf = (row: PrefixRow): readonly PrefixRow[] => [
    row,
    ...(children.get(row.name) ?? []).slice(0, rows).flatMap(([name, amounts], rank) => {
      const priority = Math.min(row.priority, storedBytesOf(amounts) / (rank + 1) ** 2);
      return subtreeOf({ name, depth: row.depth + 1, amounts, priority });
    }),
  ];
  const all = subtreeOf({ name: names.root, depth: 0, amounts: root, priority: Infinity });
  const chosen = new Set(all.toSorted((a, b) => b.priority - a.priority).slice(0, rows + 1));
  return all.filter((row) => chosen.has(row));
}

/** How many users a row names. */
const maxWriters = 3;

/** Returns a function that names the users who can write some key of a range. The role root has no permissions. */
function writerLookupOf(auth: readonly AuthEntry[]) {
  const permissions = auth.filter((entry) => entry.kind === 'Permission').filter(({ access }) => access !== 'Read');
  const grants = auth.filter((entry) => entry.kind === 'UserRole').map((each) => ({ ...each, name: writerName(each) }));
  return (range: AuthKeyRange): Pick<RankedName, 'writers' | 'moreWriters'> => {
    const roles = new Set(permissions.filter((each) => doRangesOverlap(each, range)).map(({ role }) => role));
    const all = [...new Set(grants.filter(({ role }) => roles.has(role)).map(({ name }) => name))];
    if (all.length > maxWriters) return { writers: all.slice(0, maxWriters), moreWriters: all.length - maxWriters };
    return all.length === 0 ? {} : { writers: all };
  };
}

/** The printable name of a user. All users of an EtcdUser get the same one. */
function writerName({ user, role }: { readonly user: string; readonly role: string }): string {
  const account = parseAccountRole(role);
  if (account === undefined) return printableName(user);
  // Outside of the cluster's namespace, the user of an EtcdUser is NAMESPACE_NAME_UID.
  const [namespace, name, uid] = account.user.split('_');
  return namespace === account.namespace && uid !== undefined
    ? `EtcdUser ${printableName(`${namespace}/${name}`)}`
    : `${printableName(account.user)} (EtcdUser)`;
}

const printableName = (text: string): string => printableKeyName(Buffer.from(text));
