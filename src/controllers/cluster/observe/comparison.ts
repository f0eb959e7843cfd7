// Asks voters for a hash of their data.
import { toEtcdEndpoint, type MemberTarget } from '../../../etcd/endpoint.ts';
import type { DataHash, Endpoint, Etcd, EtcdStatus } from '../../../etcd/etcd.ts';
import { reasonsToCompare, canSkipLeaderHash } from '../assess/comparison.ts';
import { healthyVoters, voterCount } from '../assess/members.ts';
import type { CompactionHashCheck, HashComparison } from '../observed/answer.ts';
import type { Observed } from '../observed/observed.ts';
import { needsComparison } from './what-to-read.ts';
import { withLongDeadline } from '../../../kube/request-counts.ts';
import { readAllowanceMs } from '../assess/space.ts';
import { quorumSize } from '../../../etcd/quorum.ts';

/** Compares the HashKV of the healthy voters, if there is a reason and it is due. `last`: the comparison of the last observation. */
export async function compareData(
  etcd: Etcd,
  asked: readonly MemberTarget[],
  o: Observed,
  last: HashComparison | undefined,
): Promise<HashComparison | undefined> {
  const reasons = reasonsToCompare(o);
  if (reasons.length === 0) return undefined;
  if (!needsComparison(o, last)) return last;
  const voters = healthyVoters(o).map(({ name, pod }) => ({ name, container: pod?.containerID ?? '' }));
  const targets = asked.filter(({ name }) => voters.some((voter) => voter.name === name));
  const hashes = await withLongDeadline(hashDeadlineMs(o), () => fetchHashes(etcd, targets, o));
  const containers = voters.map(({ container }) => container);
  const found = Object.fromEntries(voters.map(({ name, container }) => [container, hashes[name] ?? '']));
  const before = agreementPattern(containers, last?.hashes ?? {});
  const now = agreementPattern(containers, found);
  // Answers that are not comparable prove nothing about an earlier difference.
  if (last !== undefined && now === '' && showsDifference(before)) return { ...last, reasons };
  return { since: last !== undefined && before === now ? last.since : o.now, at: o.now, reasons, hashes: found };
}

/** The deadline of one HashKV call. Generous: etcd hashes on after a timeout, and the next attempt would block the member again. */
const hashDeadlineMs = (o: Observed): number => 60_000 + 2 * readAllowanceMs(o);

/**
 * Encodes which voters have equal hashes. `001`: only the last voter has other data. Empty: the answers are not comparable. Undefined: not all of these
 * voters were asked.
 */
function agreementPattern(containers: readonly string[], hashes: Hashes): string | undefined {
  const all = containers.map((container) => hashes[container]);
  if (all.includes(undefined)) return undefined;
  return all.includes('') ? '' : all.map((hash) => all.indexOf(hash)).join('');
}

/** Whether a pattern from `agreementPattern` says that voters have different data hashes. */
const showsDifference = (pattern: string | undefined): boolean => /[1-9]/.test(pattern ?? '');

/** The HashKV results of the voters, by member name or container ID. */
type Hashes = Readonly<Record<string, string>>;

/** The hash of each voter, by name. Empty where a member does not answer, or where the answers are not comparable: a later observation tries again. */
async function fetchHashes(etcd: Etcd, asked: readonly MemberTarget[], o: Observed): Promise<Hashes> {
  try {
    const voters = await Promise.all(
      asked.map(async (a): Promise<Voter> => {
        const at = toEtcdEndpoint(a);
        return { name: a.name, at, status: await etcd.status(at) };
      }),
    );
    const lowest = voters.map(({ status }) => status.header.revision).reduce((a, b) => (a < b ? a : b), maxRevision);
    // Members keep hashes of earlier compactions. Others cannot compute these, but all compute the hash of their latest revision.
    return (await fetchHashesAt(etcd, voters, lowest, o)) ?? (await fetchHashesAt(etcd, voters, 0n, o)) ?? {};
  } catch {
    return {};
  }
}

/** The highest possible etcd revision (int64). */
const maxRevision = 2n ** 63n - 1n;

/** A voter whose data hash is to be fetched: its name, endpoint and Status response. */
interface Voter {
  readonly name: string;
  readonly at: Endpoint;
  readonly status: EtcdStatus;
}

/**
 * Calls HashKV at this revision. Undefined if the hashes cover different revisions. The leader comes last: while it reads its data, the clients of all
 * members wait.
 */
async function fetchHashesAt(
  etcd: Etcd,
  voters: readonly Voter[],
  revision: bigint,
  o: Observed,
): Promise<Hashes | undefined> {
  // A member that is too slow must not keep clients away from the majority.
  const ask = ({ name, at }: Voter) =>
    etcd.hashKV(at, revision, hashDeadlineMs(o)).then(
      (hash) => [{ name, ...hash }],
      () => [],
    );
  const followers = (await Promise.all(voters.filter((v) => !isLeader(v)).map(ask))).flat();
  const isDecided =
    followers.length >= quorumSize(voterCount(o)) && new Set(followers.map(({ hash }) => hash)).size === 1;
  const leaders = isDecided && canSkipLeaderHash(o) ? [] : voters.filter(isLeader);
  const all = [...followers, ...(await Promise.all(leaders.map(ask))).flat()];
  const covered = new Set(all.map((h) => `${String(h.revision)} ${String(h.compactRevision)}`));
  return covered.size === 1 ? Object.fromEntries(all.map(({ name, hash }) => [name, hash.toString(16)])) : undefined;
}

const isLeader = ({ status }: Voter): boolean => status.leader === status.header.memberID;

// Finds different data without an alarm, and without cost for clients: each voter keeps a hash of its data at each compaction.

/** How often the last compaction is looked up. The metrics page with the compacted revision is long, and compactions are some minutes apart. */
export const compactionCheckIntervalMs = 60_000;

/** After a new compaction, compares the hashes that the voters have kept. `last`: from the last observation. */
export async function compareCompaction(
  etcd: Etcd,
  asked: readonly MemberTarget[],
  o: Observed,
  last: CompactionHashCheck | undefined,
): Promise<CompactionHashCheck | undefined> {
  if (last !== undefined && o.now - last.at < compactionCheckIntervalMs) return last;
  const names = healthyVoters(o).map(({ name }) => name);
  const voters = asked.filter(({ name }) => names.includes(name));
  const [first] = voters;
  if (first === undefined || voters.length === 1) return last;
  const revision = await fetchCompactRevision(etcd, first);
  if (revision === undefined || revision === last?.revision) return { ...last, at: o.now };
  return { at: o.now, revision, ...(await compareKeptHashes(etcd, voters, last?.revision, voterCount(o))) };
}

/** Reads a member's last compacted revision from its metrics. Undefined if the request fails or the metrics show no compaction. */
async function fetchCompactRevision(etcd: Etcd, at: MemberTarget): Promise<number | undefined> {
  const { compactRevision = 0 } = (await undefinedOnError(etcd.metrics(toEtcdEndpoint(at)))) ?? {};
  return compactRevision > 0 ? compactRevision : undefined;
}

/**
 * Compares the hashes that the voters have kept. Only for the compaction before the last one. A member that has started since then has no hash of it, and
 * says so at once. For the last one, such a member would read all its data.
 */
async function compareKeptHashes(
  etcd: Etcd,
  asked: readonly MemberTarget[],
  before: number | undefined,
  voters: number,
): Promise<Pick<CompactionHashCheck, 'differs' | 'equal'>> {
  if (before === undefined) return {};
  const kept = await Promise.all(asked.map((a) => undefinedOnError(etcd.hashKV(toEtcdEndpoint(a), BigInt(before)))));
  const found = kept.filter((hash) => hash !== undefined);
  if (found.some((a) => found.some((b) => hashesDiffer(a, b)))) return { differs: true };
  const comparable = found.filter(({ compactRevision }) => compactRevision === found[0]?.compactRevision);
  return comparable.length === voters ? { equal: before } : {};
}

/** Whether two HashKV results prove different data: the same compact revision, but another hash. */
const hashesDiffer = (a: DataHash, b: DataHash): boolean =>
  a.compactRevision === b.compactRevision && a.hash !== b.hash;

const undefinedOnError = <T>(answer: Promise<T>): Promise<T | undefined> => answer.catch(() => undefined);
