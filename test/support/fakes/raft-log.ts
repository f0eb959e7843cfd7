// The state of a member of the fake etcd: its log, its disk and its process.
import type { AuthEntry } from '../../../src/etcd/auth.ts';
import type { MemberListEntry } from '../../../src/etcd/etcd.ts';

/**
 * A change to the fake etcd's authentication: an entry such as a user or role is added or removed, or a password is
 * set.
 */
export type AuthChange =
  | { readonly entry: AuthEntry; readonly isWanted: boolean }
  /** In base64. Absent: a random one. */
  | { readonly user: string; readonly password: string | undefined };

/** An entry in the raft log of the fake etcd. */
export type LogEntry =
  | { readonly type: 'bootstrap'; readonly members: readonly MemberListEntry[] }
  | { readonly type: 'lead'; readonly term: number }
  | { readonly type: 'write'; readonly key: string }
  | { readonly type: 'add'; readonly member: MemberListEntry }
  | { readonly type: 'promote'; readonly id: bigint }
  | { readonly type: 'update'; readonly id: bigint; readonly peerURL: string }
  | { readonly type: 'remove'; readonly id: bigint }
  | {
      readonly type: 'publish';
      readonly id: bigint;
      readonly name: string;
      readonly clientURL: string;
      readonly by: string;
    }
  /** X.Y; written by a leader of version X.Y.Z. */
  | { readonly type: 'clusterVersion'; readonly is: string; readonly by: string }
  /** Absent: there is none any more. */
  | { readonly type: 'downgrade'; readonly to?: string }
  | { readonly type: 'compact'; readonly revision: bigint }
  | { readonly type: 'auth'; readonly change: AuthChange }
  /** Deletes the keys of all tests. */
  | { readonly type: 'clean' }
  | { readonly type: 'nothing' };

/** The cluster ID, member ID, name and peer URL that a fake etcd member keeps on its disk. */
export interface Identity {
  readonly clusterID: bigint;
  readonly memberID: bigint;
  readonly name: string;
  readonly peerURL: string;
}

/** The volume of a fake etcd member, with its identity and raft log. Empty until an etcd has started on it. */
export class FakeDisk {
  identity: Identity | undefined;
  log: readonly LogEntry[] = [];
  /** How long the log was at the last raft snapshot. */
  snapshotAt = 0;
  /** Some values on it are others than were written: which ones. Empty: none. */
  damage = '';
}

/** The state of a running fake etcd process: its identity, disk, raft log and role. */
export interface RunningMember extends Identity {
  readonly host: string;
  readonly version: string;
  readonly disk: FakeDisk;
  /** After so many entries of real etcd it writes a raft snapshot. */
  readonly snapshotCount: number;
  /** Bytes. */
  readonly quota: number;
  /** False after a wipe under it: it runs on, what it writes is lost. */
  diskKeepsIt: boolean;
  log: readonly LogEntry[];
  /** What it was told of the others before it has a log of its own. */
  readonly joined: readonly MemberListEntry[];
  leads: boolean;
  leader: bigint;
  /** It serves clients only after it published itself, which takes a leader. */
  serves: boolean;
  /** Ticks it was fed as a learner. */
  fed: number;
  /** Raft snapshots that this process has written. */
  snapshots: number;
  /** Open watch streams of clients. They end with the process. */
  watchStreams?: number;
  /** How long its log was when the process started. */
  readonly startedAt: number;
}
