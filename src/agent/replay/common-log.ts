// What a new feeder concludes from the answers of the members: who they are, and where their logs are the same. Pure.
import { LeadError, lostEntries, takenOver } from './lead-error.ts';
import type { MemberList } from './peer-port.ts';

/** The index and term of a raft log entry. */
export interface Position {
  readonly index: bigint;
  readonly logTerm: bigint;
}

export interface Voters {
  readonly clusterID: string;
  /** In the order of their URLs. */
  readonly members: readonly bigint[];
  readonly votes: readonly bigint[];
}

interface URLs {
  readonly peerURLs: readonly string[];
  readonly lostURLs?: readonly string[];
  readonly ownURLs: readonly string[];
}

/** The voters according to the `lists` of all members. Undefined if one did not answer, unless another list is reason to throw. */
export function votersOf(lists: readonly (MemberList | undefined)[], urls: URLs): Voters | undefined {
  const all = lists.filter((list) => list !== undefined).map((list) => votersIn(list, urls));
  if (new Set(all.map(({ clusterID }) => clusterID)).size > 1)
    throw new LeadError('WrongMembers', 'The members of the copy have different cluster IDs.');
  return all.length === lists.length ? all[0] : undefined;
}

function votersIn({ clusterID, members: listed }: MemberList, { peerURLs, lostURLs = [], ownURLs }: URLs): Voters {
  const idsAt = (urls: readonly string[]) =>
    urls.flatMap((url) => listed.filter((each) => each.peerURLs.includes(url)).map(({ id }) => id));
  const [members, votes] = [idsAt(peerURLs), idsAt(ownURLs)];
  const expected = peerURLs.length + lostURLs.length + ownURLs.length;
  if (votes.length < ownURLs.length && listed.length < expected) throw takenOver();
  if (listed.length !== expected || members.length + idsAt(lostURLs).length + votes.length !== expected)
    throw new LeadError('WrongMembers', 'A member of the copy was restored with other peer URLs than the feeder has.');
  return { clusterID, members, votes };
}

/** What one member has said about its log. */
export interface Log {
  readonly peerURL: string;
  readonly end: Position;
  readonly committed: bigint;
  /** Its last entry up to `lowestTerm`. Etcd 3.4 names its end instead, and no term. */
  readonly hint: Position;
}

export const lowestTerm = (ends: readonly Position[]): bigint =>
  ends.map(({ logTerm }) => logTerm).reduce((a, b) => (a < b ? a : b));

/**
 * The last entry that all members have. Only that can be committed, so a new feeder replaces what follows. The commit index of a member
 * would be too early: etcd does not sync it to the disk.
 */
export function commonEnd(logs: readonly Log[]): Position {
  const logTerm = lowestTerm(logs.map(({ end }) => end));
  // A feeder sends nothing behind its first entry before all members have that one.
  const guess = (end: Position) => ({ index: end.logTerm > logTerm ? end.index - 1n : end.index, logTerm });
  const { peerURL, last } = logs
    .map((log) => ({ ...log, last: log.hint.logTerm === 0n ? guess(log.end) : log.hint }))
    .reduce((a, b) => (b.last.index < a.last.index ? b : a));
  if (logs.some(({ committed }) => committed > last.index)) throw lostEntries(peerURL);
  return last;
}
