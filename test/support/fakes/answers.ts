// What a member of FakeEtcd answers about itself.
import { createHash } from 'node:crypto';
import type { DataHash, EtcdResponseHeader, MemberMetrics, JoinProgress, EtcdStatus } from '../../../src/etcd/etcd.ts';
import { isVersionAtLeast } from '../../../src/etcd/versions.ts';
import { withoutUndefined } from '../../../src/values/without-undefined.ts';
import { etcdRefusal } from './etcd-errors.ts';
import type { LogEntry, RunningMember } from './raft-log.ts';
import { revisionOf, termOf } from './raft.ts';
import { clusterVersionOf, downgradeOf, minorNumberOf, storageVersionOf } from './versions.ts';

/** The parts of a fake member's status that come from its cluster: leader, learner flag, alarms and database sizes. */
interface ClusterView extends Pick<EtcdStatus, 'leader' | 'isLearner' | 'alarms'> {
  readonly sizes: { readonly dbSize: number; readonly dbSizeInUse: number };
}

/** Builds a fake etcd member's Status response, with only the fields that its version has. */
export function statusOf(run: RunningMember, { sizes, ...seen }: ClusterView): EtcdStatus {
  const index = BigInt(run.log.length);
  return {
    ...seen,
    header: headerOf(run),
    version: run.version,
    raftIndex: index,
    raftAppliedIndex: index,
    dbSize: BigInt(sizes.dbSize),
    dbSizeInUse: BigInt(sizes.dbSizeInUse),
    ...(isVersionAtLeast(run.version, '3.6.6') ? { dbSizeQuota: BigInt(run.quota) } : {}),
    ...withoutUndefined({
      storageVersion: storageVersionOf(run.version, run.log),
      downgradeTo: minorNumberOf(run.version) < 6 ? undefined : downgradeOf(run.log),
    }),
  };
}

/** Builds a fake etcd member's response header: cluster ID, member ID, revision and raft term. */
const headerOf = ({ clusterID, memberID, log }: RunningMember): EtcdResponseHeader => ({
  clusterID,
  memberID,
  revision: revisionOf(log),
  raftTerm: BigInt(termOf(log)),
});

/**
 * A fake etcd member's HashKV response for a revision, where 0 is the latest. Throws as etcd does for a compacted or
 * future one.
 */
export function dataHashOf(run: RunningMember, asked: bigint): DataHash {
  const latest = revisionOf(run.log);
  const revision = asked === 0n ? latest : asked;
  const compactRevision = lastCompacted(run.log);
  // The latest revision is read anew, also if it is compacted.
  const kept = compactionHash(run, asked);
  if (kept !== undefined) return kept;
  if (revision < compactRevision) throw etcdRefusal('Refused', 'mvcc: required revision has been compacted');
  if (revision > latest) throw etcdRefusal('Refused', 'mvcc: required revision is a future revision');
  return hashOf(run, revision, compactRevision);
}

/** The revision of the last compaction in a fake raft log, or -1. */
export const lastCompacted = (log: readonly LogEntry[]): bigint =>
  log.reduce((last, entry) => (entry.type === 'compact' ? entry.revision : last), -1n);

/**
 * The hash that a fake member kept from its compaction at this revision. Only etcd 3.5 and later keep them, and only
 * the last ten since the process started.
 */
function compactionHash(run: RunningMember, revision: bigint): DataHash | undefined {
  const at = run.log.findIndex((entry) => entry.type === 'compact' && entry.revision === revision);
  if (at < run.startedAt || minorNumberOf(run.version) < 5) return undefined;
  if (run.log.slice(at).filter(({ type }) => type === 'compact').length > 10) return undefined;
  return hashOf(run, revision, lastCompacted(run.log.slice(0, at)));
}

/** Computes a fake member's hash of its keys up to a revision. Damage on its disk changes the hash. */
function hashOf({ disk, log }: RunningMember, revision: bigint, compactRevision: bigint): DataHash {
  const keys = log.flatMap((entry) => (entry.type === 'write' ? [entry.key] : [])).slice(0, Number(revision) - 1);
  const data = [String(compactRevision), disk.damage, ...keys].join();
  return { hash: createHash('sha1').update(data).digest().readUInt32BE(), revision, compactRevision };
}

/**
 * How far a joining fake member has applied its raft log, and whether it still waits to serve. `run` is undefined where
 * no process runs.
 */
export const progressOf = (run: RunningMember | undefined): JoinProgress =>
  run === undefined
    ? { applied: 0, isWaiting: false, isCopying: false }
    : {
        applied: run.log.length,
        isWaiting: !run.serves,
        isCopying: false,
        ...(run.leader === 0n && { isLeaderless: true }),
      };

/** The metrics that a fake etcd member reports. `connected`: the member itself, and those that it reaches. */
export const metricsOf = (run: RunningMember, connected: readonly RunningMember[]): MemberMetrics => ({
  active: connected.flatMap((other) => (other === run ? [] : [other.memberID])),
  probes: [],
  ...withoutUndefined({ clusterVersion: clusterVersionOf(run.log) }),
  raftSnapshots: run.snapshots,
  watchStreams: run.watchStreams ?? 0,
  revision: Number(revisionOf(run.log)),
  compactRevision: Number(lastCompacted(run.log)),
  compactions: {
    finished: run.log.slice(run.startedAt).filter(({ type }) => type === 'compact').length,
    isRunning: false,
  },
});
