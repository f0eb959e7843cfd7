// Whether this member can give a snapshot, and the hash of its keys.
import { setTimeout as delay } from 'node:timers/promises';
import { EtcdError, type EtcdCode } from '../../errors.ts';
import { endpointOf } from '../../etcd/endpoint.ts';
import type { DataHash, Endpoint, Etcd, Status } from '../../etcd/etcd.ts';
import { readingMs } from '../../etcd/snapshot.ts';
import type { Contents } from '../formats/database-reader.ts';
import { Failure, wordsOf } from '../failure.ts';
import type { Manifest, SnapshotTask } from '../protocol/task.ts';

export type MemberCalls = Pick<Etcd, 'status' | 'hashKV'>;

/** A member that was checked to be fit for giving a snapshot. */
export interface ReadyMember {
  readonly at: Endpoint;
  readonly status: Status;
  /** The snapshot needs its hash, also if clients have to wait. */
  readonly needsHash: boolean;
}

export interface MemberTools {
  readonly etcd: MemberCalls;
  /** How long the first call waits for a connection, in milliseconds. The proxy of a mesh can start later than the agent. */
  readonly connectMs: number;
}

export async function readyMember(tools: MemberTools, task: SnapshotTask): Promise<ReadyMember> {
  const { member, cluster, ignoreAlarms } = task;
  const at = endpointOf({ ...member, clusterID: cluster.id, memberID: member.id });
  const status = await firstStatus(tools, at);
  const { isLearner, leader, downgradeTo, alarms } = status;
  if (isLearner || leader === 0n) {
    throw new Failure('MemberChanged', `The member ${member.name} ${isLearner ? 'is a learner' : 'knows no leader'}.`);
  }
  if (downgradeTo !== undefined) {
    throw new Failure('WaitingForDowngrade', `The cluster is being downgraded to ${downgradeTo}.`);
  }
  if (!ignoreAlarms && alarms.some(({ type }) => type === 'CORRUPT')) {
    throw new Failure('HeldByCorrupt', 'Etcd has the alarm CORRUPT: the data of its members differs.');
  }
  return { at, status, needsHash: task.verify === 'Restore' };
}

const notConnected: readonly EtcdCode[] = ['Unavailable', 'ConnectionRefused', 'ConnectionEnded', 'DeadlineExceeded'];

async function firstStatus({ etcd, connectMs }: MemberTools, at: Endpoint): Promise<Status> {
  const end = performance.now() + connectMs;
  for (;;) {
    try {
      return await etcd.status(at);
    } catch (error) {
      // The network of a new Pod needs a moment. The last error is thrown.
      const waits = error instanceof EtcdError && notConnected.includes(error.code) && performance.now() < end;
      if (!waits) throw error;
      await delay(250);
    }
  }
}

/**
 * The largest database for which a leader is asked for an optional hash. A member answers no client while it hashes, about 3 s for each GB, and a leader can
 * lose its leadership by that.
 */
export const largestOnLeader = 64n * 1024n * 1024n;

/** Why a snapshot has no HashKV. It is good without one, unless a restore is compared with it. */
interface NoHash {
  /** A sentence with the cause. */
  readonly warning: string;
  /** Another request would end the same way. */
  readonly lasts: boolean;
}

const noHash = (why: string, lasts = false): NoHash => ({ warning: `${why}, so the snapshot has no hash.`, lasts });

const compacted = noHash('Etcd has compacted revisions meanwhile');

/** Gets the HashKV before the stream, because etcd possibly compacts this revision during a long transfer. Throws if a required hash cannot be had. */
export async function firstHash(etcd: MemberCalls, member: ReadyMember): Promise<DataHash | NoHash> {
  const hash = await hashOf(etcd, member, member.status.header.revision);
  if ('warning' in hash && hash.lasts) allowWithout(member, hash);
  return hash;
}

/**
 * Revision 0, which asks HashKV for the current one. For a quiet cluster that has compacted its last revision: asked for that one by its number, etcd gives its
 * hash from before the compaction, or refuses.
 */
export const latest = 0n;

/** The hash for the manifest, requested again if necessary: it says something about the snapshot only if both have the same compact revision. */
export async function matchingHash(
  etcd: MemberCalls,
  member: ReadyMember,
  first: DataHash | NoHash,
  { revision, compactRevision }: Contents,
): Promise<Pick<Manifest, 'hashKV'> & { readonly warning?: string }> {
  const stands = 'warning' in first ? first.lasts : first.compactRevision === compactRevision;
  const hash = stands ? first : await hashOf(etcd, member, revision === compactRevision ? latest : revision);
  if ('warning' in hash) return allowWithout(member, hash);
  if (hash.compactRevision !== compactRevision || hash.revision > revision) return allowWithout(member, compacted);
  return { hashKV: { hash: hash.hash, revision: String(hash.revision), compactRevision: String(compactRevision) } };
}

function allowWithout({ needsHash }: ReadyMember, { warning }: NoHash): { readonly warning: string } {
  if (needsHash) throw new Failure('SnapshotInterrupted', warning);
  return { warning };
}

async function hashOf(
  etcd: MemberCalls,
  { at, status, needsHash }: ReadyMember,
  revision: bigint,
): Promise<DataHash | NoHash> {
  const isLeader = status.leader === status.header.memberID;
  if (isLeader && !needsHash && status.dbSize > largestOnLeader) {
    return noHash('The member is the leader, and must not keep clients waiting', true);
  }
  const ms = 120_000 + readingMs(Number(status.dbSize));
  try {
    const hash = await etcd.hashKV(at, revision, ms);
    // Etcd answers -1 if nothing was compacted.
    return { ...hash, compactRevision: hash.compactRevision < 0n ? 0n : hash.compactRevision };
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    return whyNoHash(error, ms);
  }
}

function whyNoHash(error: EtcdError, ms: number): NoHash {
  if (error.code === 'Compacted') return compacted;
  if (error.code === 'DeadlineExceeded') return noHash(`The member did not read all keys within ${ms / 1000} s`, true);
  return noHash(`The member has failed (${wordsOf(error).slice(0, 200)})`);
}
