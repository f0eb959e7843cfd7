// The latch: notes about a member on its PVC (with storage in memory: on its Pod). The notes outlive Pods and
// operators. Pure.
import type { LastRaftEntry } from '../../../agent/protocol/task.ts';
import { damagedFiles, type DamagedFile } from '../../../crd/helpers/recovery.ts';
import { annotations } from '../../../crd/labels.ts';
import type { ReachedStatus } from '../../../crd/schema/restore.ts';
import type { Claim, Pod } from '../../../kube/objects.ts';
import { isRecord } from '../../../values/deep-equal.ts';
import { parseJsonAs } from '../../agent-pod/answer.ts';
import { isIncident, type Incident } from './degraded.ts';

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
  /**
   * Of a member that has joined as a learner. `Voter` is written before the promotion, so the member can still be a
   * learner. Absent on first members. Other stored PVCs can lack it too.
   */
  readonly memberRole?: 'Learner' | 'Voter';
  /** UID of the Pod in which the member has caught up as a learner. Only where it must restart before its promotion. */
  readonly joinPodUID?: string;
  /** UID of the Pod that can still have a watch of a revoked user. Empty once it has none. */
  readonly revocationPodUID?: string;
  /** The last etcd version that the operator gave the member, or the newer one that its data needs. */
  readonly version?: string;
  /**
   * The version, of a newer minor, from which the member was rolled back without quorum. Its data possibly needs that
   * minor. Empty once it serves.
   */
  readonly rolledBackFrom?: string;
  /**
   * The version that the member had before an upgrade that the operator did not make. Empty once the spec and its Pod
   * have the newer minor.
   */
  readonly upgradedFrom?: string;
  /**
   * The cluster version (X.Y) under which the member has written a raft snapshot. `none`: no longer true. See
   * assess/versions/upgrade-path.ts.
   */
  readonly raftSnapshot?: string;
  /** The DNS domain in the member's peer URL. */
  readonly clusterDomain?: string;
  /** How the member uses TLS, for its next Pod: see desired/tls.ts. */
  readonly peerTLS?: string;
  readonly clientTLS?: string;
  /**
   * `Differs`: etcd's check at boot, or the operator, found other data than other members have. `Same`: no longer true.
   */
  readonly data?: 'Differs' | 'Same';
  readonly damage?: DamageNote;
  /** UID of the Pod that the operator has replaced because its mount had failed. Empty once the member is healthy. */
  readonly failedMount?: string;
  /** ID of the last container that was compared, or needed no comparison. At first possibly the UID of its Pod. */
  readonly checkedContainer?: string;
  /** RFC 3339: when the operator last defragmented the database while the member ran. */
  readonly defragmented?: string;
  /** The current or last time that the member was slow, stuck or partitioned. */
  readonly degraded?: Incident;
  /** After an adoption: the UID of the first EtcdCluster with this data. Its continuous backup goes on under that. */
  readonly originalUID?: string;
  /** The size that `storage.maxSize` has let the volumes of the cluster grow to. */
  readonly grownSize?: string;
  /** `pending`: the volume gets the data of a snapshot, and no member starts there before that. */
  readonly restored?: { readonly state: 'pending' } | { readonly state: 'done'; readonly manifest: string };
  /** On the PVC of a restore in place: dry runs have shown that the old members can be stopped. */
  readonly deletionChecked?: 'Yes';
  /** The result of a point-in-time restore, or of the restore of a plain file. */
  readonly reached?: ReachedStatus;
  /** How far the data goes that is left after a loss of quorum. */
  readonly lastEntry?: LastRaftEntry;
  /**
   * The last raft entry of the old member whose data this one has got. Unlike `lastEntry`, it says nothing about a
   * later loss of quorum.
   */
  readonly copiedEntry?: LastRaftEntry;
  /**
   * `Follows`: the volume only replicates another etcd. `TakenOver`: it can have writes of its own. Written before the
   * promotion.
   */
  readonly standby?: 'Follows' | 'TakenOver';
  /** Which etcd the volume replicates, and how far. Null: that is not known. */
  readonly copyOf?: ReplicationNote | null;
  /**
   * Why the operator removes the member. Written before the removal, so a member with this note can still be in the
   * list.
   */
  readonly removed?: RemovalReason;
  /** Written with `removed`, before the operator evicts the Pod of a voter that it is going to remove. */
  readonly stopped?: StopNote;
}

/** `at`: milliseconds since the epoch. */
export interface StopNote {
  readonly podUID: string;
  readonly at: number;
}

const isStopNote = (value: unknown): value is StopNote =>
  isRecord(value) && typeof value['podUID'] === 'string' && Number.isFinite(value['at']);

/**
 * Whether etcd has found a file damaged: at one start (`suspected`), or at two (`confirmed`). `none`: etcd has started
 * again. `crashedAt`: milliseconds since the epoch, if the kubelet knows.
 */
export type DamageNote =
  | { readonly state: 'none' }
  | { readonly state: 'suspected'; readonly file: DamagedFile; readonly crashedAt: number | undefined }
  | { readonly state: 'confirmed'; readonly file: DamagedFile };

export const noDamage: DamageNote = { state: 'none' };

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
export type RemovalReason = (typeof removalReasons)[number];

/**
 * Whether the member was removed as corrupt or superseded. Only a person deletes such a PVC, and no cluster uses it
 * again.
 */
export const isQuarantined = ({ removed }: Latch): boolean => removed === 'Corrupt' || removed === 'Superseded';

/** Whether the latch says that the member's data differs, or possibly differs, from that of other members. */
export const hasSuspectData = ({ data }: Latch): boolean => data === 'Differs';

/** Whether the latch has an incident that has not ended. */
export const hasOpenNote = ({ degraded }: Latch): boolean => degraded !== undefined && degraded.endedAt === undefined;

/** The file that repeated starts of the member have found damaged. */
export const notedDamageOf = ({ damage }: Latch): DamagedFile | undefined =>
  damage?.state === 'confirmed' ? damage.file : undefined;

/** The last raft entry that is noted on a PVC whose data is damaged, lost or stale: any other data is better. */
export const noLogEntry: LastRaftEntry = { term: 0, index: 0 };

export const hasNoLogEntry = ({ lastEntry }: Latch): boolean => lastEntry?.term === 0 && lastEntry.index === 0;

/**
 * Whether this removal reason is one with which the operator removes a voter. Until etcd has done that, the member
 * still votes.
 */
export const isVoterRemoval = (removed: RemovalReason | undefined): boolean =>
  removed === 'Scaled' || removed === 'Replaced' || removed === 'Corrupt';

/** The cluster ID of the source, and the revision and term that it had reached. */
export interface ReplicatedPosition {
  /** Hex. */
  readonly clusterID: string;
  readonly revision: number;
  readonly term: number;
}

/**
 * The note `copyOf` on a standby's PVC: which etcd cluster and base snapshot its data comes from.
 * It has the revision of the base, and the last one when the replication starts over.
 */
export interface ReplicationNote extends ReplicatedPosition {
  /** The ID of the snapshot that the volume begins with. */
  readonly base: string;
}

const isReplicationNote = (value: unknown): value is ReplicationNote =>
  isRecord(value) &&
  ['base', 'clusterID'].every((field) => typeof value[field] === 'string') &&
  ['revision', 'term'].every((field) => Number.isSafeInteger(value[field]));

/** Checks the shape, because people can edit annotations. */
const isReachedNote = (value: unknown): value is ReachedStatus =>
  isRecord(value) && typeof value['revision'] === 'string' && typeof value['readTime'] === 'string';

/** How a note is stored in its annotation. `parse` returns undefined for a text that this version cannot read. */
interface NoteFormat<T> {
  readonly parse: (text: string) => T | undefined;
  readonly format: (note: T) => string;
}

const text: NoteFormat<string> = { parse: (note) => note, format: (note) => note };

const hostName: NoteFormat<string> = { parse: (note) => /^[\w.-]+$/.exec(note)?.[0], format: (note) => note };

const oneOf = <T extends string>(...notes: readonly T[]): NoteFormat<T> => ({
  parse: (found) => notes.find((note) => note === found),
  format: (note) => note,
});

const json = <T>(is: (value: object) => value is T & object): NoteFormat<T> => ({
  parse: (found) => parseJsonAs(found, is),
  format: (note) => JSON.stringify(note),
});

/** Term and index, such as `2/399`. */
export const logEntryFormat: NoteFormat<LastRaftEntry> = {
  parse(found) {
    const [, term, index] = /^(\d+)\/(\d+)$/.exec(found) ?? [];
    return term === undefined ? undefined : { term: Number(term), index: Number(index) };
  },
  format: ({ term, index }) => `${String(term)}/${String(index)}`,
};

/** The file. After only one crash, a space and its time follow. Empty for `none`. */
const damageFormat: NoteFormat<DamageNote> = {
  parse(found) {
    const [name, time] = found.split(' ');
    const file = damagedFiles.find((each) => each === name);
    if (file === undefined) return noDamage;
    if (time === undefined) return { state: 'confirmed', file };
    return { state: 'suspected', file, crashedAt: time === 'undefined' ? undefined : Number(time) };
  },
  format(note) {
    if (note.state === 'none') return '';
    return note.state === 'confirmed' ? note.file : `${note.file} ${String(note.crashedAt)}`;
  },
};

type Notes = Required<Latch>;

const noteFormats: { readonly [K in keyof Notes]: NoteFormat<Notes[K]> } = {
  clusterID: text,
  memberID: text,
  claimUID: text,
  volumeUID: text,
  started: text,
  memberRole: oneOf('Learner', 'Voter'),
  version: text,
  rolledBackFrom: text,
  upgradedFrom: text,
  raftSnapshot: text,
  clusterDomain: hostName,
  peerTLS: text,
  clientTLS: text,
  data: oneOf('Differs', 'Same'),
  damage: damageFormat,
  failedMount: text,
  checkedContainer: text,
  defragmented: text,
  degraded: json(isIncident),
  originalUID: text,
  grownSize: text,
  restored: {
    parse: (found) => (found === 'No' ? { state: 'pending' } : { state: 'done', manifest: found }),
    format: (note) => (note.state === 'pending' ? 'No' : note.manifest),
  },
  deletionChecked: oneOf('Yes'),
  reached: json(isReachedNote),
  lastEntry: logEntryFormat,
  copiedEntry: logEntryFormat,
  joinPodUID: text,
  revocationPodUID: text,
  copyOf: {
    parse: (found) => parseJsonAs(found, isReplicationNote) ?? null,
    format: (note) => JSON.stringify(note ?? {}),
  },
  removed: oneOf(...removalReasons),
  stopped: json(isStopNote),
  standby: oneOf('Follows', 'TakenOver'),
};

const noteNames = Object.keys(noteFormats).filter((name): name is keyof Notes => name in noteFormats);

/** Parses the text that `textOf` has for each note. */
export function parseNotes(textOf: (name: keyof Latch) => string | undefined): Latch {
  const latch: Record<string, unknown> = {};
  for (const name of noteNames) {
    const found = textOf(name);
    const note = found === undefined ? undefined : noteFormats[name].parse(found);
    if (note !== undefined) latch[name] = note;
  }
  return latch;
}

/** The text of each note, under the key that `keyOf` gives. Default: its name. */
export function formatNotes(latch: Latch, keyOf = (name: keyof Latch): string => name): Record<string, string> {
  const texts: Record<string, string> = {};
  const add = <K extends keyof Notes>(name: K, note: Notes[K] | undefined): void => {
    if (note !== undefined) texts[keyOf(name)] = noteFormats[name].format(note);
  };
  for (const name of noteNames) add(name, latch[name]);
  return texts;
}

export const latchOf = (object: Claim | Pod | undefined): Latch =>
  parseNotes((name) => object?.metadata?.annotations?.[annotations[name]]);

export const latchAnnotations = (latch: Latch): Record<string, string> =>
  formatNotes(latch, (name) => annotations[name]);
