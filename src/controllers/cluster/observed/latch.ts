// The latch: notes about a member on its PVC (with storage in memory: on its Pod). The notes outlive Pods and
// operators. Pure.
import { damagedFiles, type DamagedFile } from '../../../crd/helpers/recovery.ts';
import { annotations } from '../../../crd/labels.ts';
import type { Claim, Pod } from '../../../kube/objects.ts';

/** Durable facts about a member, stored as annotations on its PVC (with storage in memory: on its Pod). */
export interface Latch {
  /** Hex. */
  readonly clusterID?: string;
  /** Hex. */
  readonly memberID?: string;
  /** UIDs of the PVC and of the volume where the member started for the first time. */
  readonly claimUID?: string;
  readonly volumeUID?: string;
  /** RFC 3339: when the operator first saw the member run. From then on its data can have confirmed writes. */
  readonly started?: string;
  /** UID of the Pod in which the member has caught up as a learner. Only where it must restart before its promotion. */
  readonly joinPodUID?: string;
  /** The last etcd version that the operator gave the member. */
  readonly version?: string;
  /**
   * The version, of a newer minor, from which the member was rolled back without quorum. Its data possibly needs that
   * minor. Empty once it serves.
   */
  readonly rolledBackFrom?: string;
  /**
   * The cluster version (X.Y) under which the member has written a raft snapshot. `none`: no longer true. See
   * assess/upgrade-path.ts.
   */
  readonly raftSnapshot?: string;
  /** How the member uses TLS, for its next Pod: see desired/tls.ts. */
  readonly peerTLS?: string;
  readonly clientTLS?: string;
  /**
   * `Differs`: etcd's check at boot, or the operator, found other data than other members have. `Same`: no longer true.
   */
  readonly data?: string;
  /**
   * `WAL` or `Database`: two starts of etcd have found this file damaged. After only one, a space and the time of that
   * crash follow. Empty once etcd has started again.
   */
  readonly damage?: string;
  /** UID of the Pod that the operator has replaced because its mount had failed. Empty once the member is healthy. */
  readonly failedMount?: string;
  /** ID of the last container that was compared, or needed no comparison. At first possibly the UID of its Pod. */
  readonly checkedContainer?: string;
  /** RFC 3339: when the operator last defragmented the database while the member ran. */
  readonly defragmented?: string;
  /** JSON: the current or last time that the member was slow, stuck or partitioned. See degraded.ts. */
  readonly degraded?: string;
  /** After an adoption: the UID of the first EtcdCluster with this data. Its continuous backup goes on under that. */
  readonly originalUID?: string;
  /** The size that `storage.maxSize` has let the volumes of the cluster grow to. */
  readonly grownSize?: string;
  /**
   * `No`: the volume gets the data of a snapshot, and no member starts there before that. Afterwards: the manifest of
   * the snapshot.
   */
  readonly restored?: string;
  /** JSON: the result of a point-in-time restore, or of the restore of a plain file. See reached.ts. */
  readonly reached?: string;
  /**
   * How far the data goes that is left after a loss of quorum: the term and the index of the last log entry, such as
   * `2/399`.
   */
  readonly lastEntry?: string;
  /** The same of the old member whose data this one has got. A later loss of quorum is not about that entry. */
  readonly copiedEntry?: string;
  /**
   * `Follows`: the volume only replicates another etcd. `TakenOver`: it can have writes of its own. Written before the
   * promotion.
   */
  readonly standby?: 'Follows' | 'TakenOver';
  /** JSON: which etcd the volume replicates, and how far. See standby.ts. */
  readonly copyOf?: string;
  /**
   * Why the operator removes the member. Written before the removal, so a member with this note can still be in the
   * list.
   */
  readonly removed?: RemovalReason;
}

/**
 * Why a member is removed. `NeverJoined`: the member never had data. `NeverVoted`: a learner, so no write depends on
 * its data. `ByHand`: another tool removed it. `Corrupt`: most voters had other data. `Superseded`: other data has
 * replaced that of the whole cluster: a snapshot, or what was left after a loss of quorum. Only a person deletes such a
 * PVC.
 */
export const removalReasons = [
  'Scaled',
  'Replaced',
  'Corrupt',
  'NeverJoined',
  'NeverVoted',
  'ByHand',
  'Superseded',
] as const;
/** Why a member is removed from the etcd cluster, as recorded in the annotations of its PVC or Pod (its latch). */
export type RemovalReason = (typeof removalReasons)[number];

/**
 * Whether the member was removed as corrupt or superseded. Only a person deletes such a PVC, and no cluster uses it
 * again.
 */
export const isQuarantined = ({ removed }: Latch): boolean => removed === 'Corrupt' || removed === 'Superseded';

/**
 * Whether the annotations of a member's PVC or Pod (its latch) say that its data differs, or possibly differs, from
 * that of other members.
 */
export const hasSuspectData = ({ data }: Latch): boolean => data === 'Differs';

/** The file that repeated starts of the member have found damaged. */
export const notedDamageOf = ({ damage }: Latch): DamagedFile | undefined =>
  damagedFiles.find((file) => file === damage);

/**
 * Whether this removal reason is one with which the operator removes a voter. Until etcd has done that, the member
 * still votes.
 */
export const isVoterRemoval = (removed: RemovalReason | undefined): boolean =>
  removed === 'Scaled' || removed === 'Replaced' || removed === 'Corrupt';

/**
 * The fields of a member's latch (durable facts in the annotations of its PVC or Pod) that are stored as plain strings.
 */
const latchKeys = [
  'clusterID',
  'memberID',
  'claimUID',
  'volumeUID',
  'started',
  'version',
  'rolledBackFrom',
  'raftSnapshot',
  'peerTLS',
  'clientTLS',
  'data',
  'damage',
  'failedMount',
  'checkedContainer',
  'defragmented',
  'degraded',
  'originalUID',
  'grownSize',
  'restored',
  'reached',
  'lastEntry',
  'copiedEntry',
  'joinPodUID',
  'copyOf',
] as const satisfies readonly (keyof Latch)[];

/** Reads the latch from a PVC or a Pod. */
export function latchOf(object: Claim | Pod | undefined): Latch {
  const found = object?.metadata?.annotations ?? {};
  const latch: Record<string, string> = {};
  for (const key of latchKeys) {
    const value = found[annotations[key]];
    if (value !== undefined) latch[key] = value;
  }
  const removed = removalReasons.find((removal) => removal === found[annotations.removed]);
  const standby = (['Follows', 'TakenOver'] as const).find((note) => note === found[annotations.standby]);
  return { ...latch, ...(removed === undefined ? {} : { removed }), ...(standby === undefined ? {} : { standby }) };
}

/** Converts a latch, the durable facts about a member, to annotations for its PVC or Pod. */
export function latchAnnotations(latch: Latch): Record<string, string> {
  const written: Record<string, string> = {};
  for (const key of latchKeys) {
    const value = latch[key];
    if (value !== undefined) written[annotations[key]] = value;
  }
  if (latch.removed !== undefined) written[annotations.removed] = latch.removed;
  if (latch.standby !== undefined) written[annotations.standby] = latch.standby;
  return written;
}
