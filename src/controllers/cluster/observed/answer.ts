// What etcd has answered: the state of a member, the membership list, and hashes of the data. Pure.
import { EtcdError, LoginRefusedError, type EtcdCode, errorMessage } from '../../../errors.ts';
import { toHex } from '../../../etcd/endpoint.ts';
import type {
  Alarm,
  CompactionCounts,
  RaftMetrics,
  MemberListEntry as EtcdMember,
  EtcdStatus,
} from '../../../etcd/etcd.ts';
import type { Latency } from './degraded.ts';

export interface AlarmFacts {
  /** `UNKNOWN`: an alarm that only a newer etcd has. */
  readonly type: 'NOSPACE' | 'CORRUPT' | 'UNKNOWN';
  /** Hex. Only a hint: etcd sometimes names the wrong member. Absent if etcd names none. */
  readonly memberID?: string;
}

export type MemberAnswer =
  | {
      readonly reachable: false;
      readonly why: string;
      /** The connection was refused: the host works, and etcd starts or stops. */
      readonly refused?: true;
      /** The connection was made, and then one side ended it. With TLS, mostly because of a certificate. */
      readonly ended?: true;
      /** The operator has no certificate for the cluster. */
      readonly withoutCertificate?: true;
      /** Authentication is on in etcd, and the operator has no user. */
      readonly asksForUser?: true;
      /** The likely cause, if etcd has refused a password. */
      readonly passwordHint?: string;
      /** The member gives unused space of its database back to the disk. It votes meanwhile, and answers no client. */
      readonly defragmenting?: true;
      /** The member runs and has its data, but there is no leader. */
      readonly leaderless?: true;
      /** The client port accepts connections, but etcd has not answered in time. */
      readonly slow?: true;
      /**
       * etcd runs without any data: it ended at its first start, before it had written the membership. Read only while
       * first members start.
       */
      readonly hasEmptyLog?: true;
      /** A new member has data, and serves clients when it finds the announcement of its address in the raft log. */
      readonly announcing?: true;
      /** A new learner gets the data of the leader. */
      readonly copying?: true;
      /** With `copying`, where it is known: about how much has arrived. */
      readonly receivedBytes?: number;
      /** With `announcing`: the last raft log entry that the member has applied. */
      readonly raftAppliedIndex?: number;
      readonly latency?: Latency;
      /** Read with `slow` or `leaderless`. */
      readonly raft?: RaftMetrics;
    }
  | {
      readonly reachable: true;
      /** Hex. */
      readonly clusterID: string;
      /** Hex. */
      readonly memberID: string;
      readonly version: string;
      /** Hex. Absent if the member knows no leader. */
      readonly leader?: string;
      readonly isLearner: boolean;
      readonly raftIndex: number;
      readonly raftAppliedIndex: number;
      readonly raftTerm: number;
      /** Bytes. */
      readonly dbSize: number;
      readonly dbSizeInUse: number;
      readonly quota?: number;
      /** X.Y.Z, the format of the data. From 3.6 on. */
      readonly storageVersion?: string;
      /** X.Y, the target of a downgrade in progress. From 3.6 on. */
      readonly downgradeTo?: string;
      readonly alarms: readonly AlarmFacts[];
      /** The member has answered a linearizable read, so it is connected to a quorum. Always false for learners. */
      readonly linearizable: boolean;
      readonly linearizableError?: string;
      /** The linearizable read has timed out. */
      readonly slow?: true;
      /** etcd refuses the password of the operator. An earlier one, or that of root, has let the operator in. */
      readonly isStandIn?: true;
      readonly asksForUser?: true;
      readonly passwordHint?: string;
      /** Members with a live raft connection to this one, in hex. Read only if a decision can depend on them. */
      readonly activePeers?: readonly string[];
      /** By peer (hex): the number of probe results that etcd has read. See assess/connections.ts. */
      readonly probes?: Readonly<Record<string, number>>;
      /** X.Y. The leader raises it after all members run that version. Read only while the version changes. */
      readonly clusterVersion?: string;
      /** Number of raft snapshots that this process has written. Read with `activePeers`. */
      readonly raftSnapshots?: number;
      /** The revision in the header of the answer. Unlike `revision`, it is read each time. */
      readonly headerRevision: number;
      /** The latest revision. Read with `activePeers`. */
      readonly revision?: number;
      /** The member has deleted older values up to this revision. Read with `activePeers`. */
      readonly compactRevision?: number;
      /** Read with `activePeers`. */
      readonly compactions?: CompactionCounts;
      /** The most bytes that Go has needed in this process. Read with `activePeers`. */
      readonly peakMemory?: number;
      /** Read with `activePeers`. */
      readonly raft?: RaftMetrics;
      /** Absent if both calls were quick. */
      readonly latency?: Latency;
    };

/**
 * Whether the member is unreachable without refusing the connection. A host that refuses it works: its etcd starts or
 * stops.
 */
export const isSilentAnswer = (answer: MemberAnswer): boolean => !answer.reachable && answer.refused !== true;

export type UnreachableAnswer = Extract<MemberAnswer, { reachable: false }>;
export type ReachableAnswer = Extract<MemberAnswer, { reachable: true }>;
/** The fields of an answer that come from the metrics endpoint of the member. */
export type AnswerMetrics = Pick<
  ReachableAnswer,
  | 'activePeers'
  | 'probes'
  | 'clusterVersion'
  | 'raftSnapshots'
  | 'revision'
  | 'compactRevision'
  | 'compactions'
  | 'peakMemory'
  | 'raft'
>;
/** The fields of a member's answer that say whether a linearizable read has succeeded. */
type LinearizableReadFields = Pick<
  ReachableAnswer,
  'linearizable' | 'linearizableError' | 'slow' | 'asksForUser' | 'passwordHint'
>;
/** The fields of an answer that come from the Status RPC. */
type StatusFields = Omit<ReachableAnswer, keyof LinearizableReadFields | keyof AnswerMetrics>;
const alarmFacts = ({ type, memberID }: Alarm): AlarmFacts => ({
  type,
  ...(memberID === undefined ? {} : { memberID: toHex(memberID) }),
});

export const answerOfStatus = (s: EtcdStatus): StatusFields => ({
  reachable: true,
  clusterID: toHex(s.header.clusterID),
  memberID: toHex(s.header.memberID),
  version: s.version,
  isLearner: s.isLearner,
  raftIndex: Number(s.raftIndex),
  raftAppliedIndex: Number(s.raftAppliedIndex),
  raftTerm: Number(s.header.raftTerm),
  headerRevision: Number(s.header.revision),
  dbSize: Number(s.dbSize),
  dbSizeInUse: Number(s.dbSizeInUse),
  alarms: s.alarms.map(alarmFacts),
  ...(s.storageVersion === undefined ? {} : { storageVersion: s.storageVersion }),
  ...(s.downgradeTo === undefined ? {} : { downgradeTo: s.downgradeTo }),
  ...(s.isStandIn === undefined ? {} : { isStandIn: s.isStandIn }),
  ...(s.leader === 0n ? {} : { leader: toHex(s.leader) }),
  ...(s.dbSizeQuota === undefined || s.dbSizeQuota === 0n ? {} : { quota: Number(s.dbSizeQuota) }),
});

export const answerOfFailure = (error: unknown): UnreachableAnswer => ({
  reachable: false,
  why: errorMessage(error),
  ...(hasCode(error, 'ConnectionRefused') ? { refused: true } : {}),
  ...(hasCode(error, 'ConnectionEnded') ? { ended: true } : {}),
  ...(hasCode(error, 'NoCertificate') ? { withoutCertificate: true } : {}),
  ...userRequiredField(error),
});

/** What a failed linearizable read says about a member that answers other calls. */
export const failedReadFields = (error: unknown): LinearizableReadFields => ({
  linearizable: false,
  linearizableError: errorMessage(error),
  ...(hasCode(error, 'DeadlineExceeded') ? { slow: true } : {}),
  ...userRequiredField(error),
});

const userRequiredField = (error: unknown): Pick<LinearizableReadFields, 'asksForUser' | 'passwordHint'> => ({
  ...(hasCode(error, 'UserRequired') && { asksForUser: true }),
  ...(error instanceof LoginRefusedError && error.hint !== undefined && { passwordHint: error.hint }),
});

const hasCode = (error: unknown, code: EtcdCode): boolean => error instanceof EtcdError && error.code === code;

// The membership list of etcd.

export interface ListedMember {
  /** Hex. */
  readonly id: string;
  /** Empty until the member starts for the first time. */
  readonly name: string;
  readonly peerURLs: readonly string[];
  readonly isLearner: boolean;
  /** The member has published its client URLs, so it has run. */
  readonly published?: boolean;
}

/** The membership list from linearizable reads, or why there is none. */
export type ObservedMembership =
  | {
      readonly known: true;
      readonly members: readonly ListedMember[];
      /** Each voter that has another list, with that list as text. Absent where all agree. */
      readonly disagreeing?: readonly string[];
    }
  | { readonly known: false; readonly why: string };

export const toListedMember = (m: EtcdMember): ListedMember => ({
  id: toHex(m.id),
  name: m.name,
  peerURLs: m.peerURLs,
  isLearner: m.isLearner,
  published: m.clientURLs.length > 0,
});

// What the operator found when it compared the data of the voters.

export interface HashComparison {
  /**
   * Milliseconds since the epoch: when the operator first asked these voters about this difference, and when it asked
   * last.
   */
  readonly since: number;
  readonly at: number;
  /** Why the operator compared: see `reasonsToCompare`. */
  readonly reasons: readonly string[];
  /** By container ID: the hash of the data. Empty: the answers were not comparable. */
  readonly hashes: Readonly<Record<string, string>>;
}

/** A compaction that the operator asks for only to compare its hashes. */
export interface HashCompaction {
  readonly revision: number;
  /** When the operator chose it; milliseconds since the epoch. */
  readonly at: number;
  /** 1 for the first compaction of a comparison. */
  readonly attempt: number;
  /** By container ID: how many compactions the voter had finished before. */
  readonly finishedBefore: Readonly<Record<string, number>>;
  /** The operator has read its hashes, or no longer waits for them. */
  readonly isOver?: true;
}

/**
 * The result of comparing the hashes that voters keep of a compaction. From 3.5 on, etcd hashes all data there, so the
 * operator gets it at no cost.
 */
export interface CompactionHashCheck {
  /** Milliseconds since the epoch: when the operator asked for the last compaction. */
  readonly at: number;
  /** The applied raft index just before `revision` was last read. */
  readonly appliedIndex?: number;
  /** The revision that was compacted last. Absent before the first compaction. */
  readonly revision?: number;
  /** Two voters have kept different hashes of the compaction that was compared last. */
  readonly differs?: true;
  /** The revision of that compaction, if all voters have kept the same hash of it. */
  readonly equal?: number;
  /** No voter had a hash of that compaction any more. */
  readonly isExpired?: true;
  /** Of a large cluster: a compaction after which all voters were idle, and how many each container had finished. */
  readonly finished?: { readonly revision: number; readonly counts: Readonly<Record<string, number>> };
  /** The latest revision, and since when the operator sees it. */
  readonly head: { readonly revision: number; readonly since: number };
}
