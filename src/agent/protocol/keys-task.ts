// What the operator asks of an agent that reads single keys in a history. Times are RFC 3339, IDs are hexadecimal.
import type { KubernetesNamespace } from '../../crd/helpers/kubernetes-keys.ts';
import type { Destination } from '../../crd/schema/destination.ts';
import type { RecordTask } from './record-task.ts';
import type { ReplayTarget } from './replay-task.ts';

/**
 * The fields that tell a RestoreKeys or ListChanges agent which continuous backup to read.
 * Only the backups of these cluster IDs count: another EtcdCluster can have had the same name.
 */
export interface HistoryTaskFields extends Pick<RecordTask, 'cluster' | 'earlierIDs'> {
  readonly destination: Destination;
  /** When the operation was requested. */
  readonly askedTime: string;
  /** How long the recorder usually needs to store a write, in milliseconds. */
  readonly delayMs: number;
}

export type PrefixOrKey = { readonly prefix: string } | { readonly key: string };

/**
 * The agent's task to compare the keys at a point in time with those of the running cluster, and to write them back if
 * `previewRevision` is set.
 */
export interface RestoreKeysTask extends HistoryTaskFields, Pick<RecordTask, 'endpoints'> {
  readonly kind: 'RestoreKeys';
  /** A namespace is no filter beside `prefix`: an agent of another release would ignore it, and restore all keys. */
  readonly keys: PrefixOrKey | KubernetesNamespace;
  /** Absent only for a namespace: the last revision before its newest deletion began. */
  readonly moment?: Exclude<ReplayTarget, { readonly target: 'Newest' }>;
  readonly overwrite: boolean;
  /**
   * Absent: the agent writes nothing. Otherwise it writes only keys that nobody has written or deleted after this
   * revision.
   */
  readonly previewRevision?: number;
  /** IDs of members that have other data than most voters. */
  readonly shunned: readonly string[];
  /** The database quota of the members, in bytes. */
  readonly quota: number;
  /** The work folder for the base and the keys at the recovery target. Its parent is an empty volume. */
  readonly folder: string;
}

/** The agent's task to list the newest changes of one etcd key from the continuous backup. */
export interface ListChangesTask extends HistoryTaskFields, Partial<KubernetesNamespace> {
  readonly kind: 'ListChanges';
  /** Absent: the own key of `kubernetesNamespace`. */
  readonly key?: string;
  /** Later changes do not count. */
  readonly time?: string;
  readonly revision?: number;
}

export type KeysTask = RestoreKeysTask | ListChangesTask;
