// Which snapshots a cluster can restore with its version of etcd and the keys of its history. Pure.
// Danger avoided: the status offers times whose only base is too new for the cluster, or is encrypted for an offline key.
import { createHash } from 'node:crypto';
import { compareVersions, parseVersion } from '../../etcd/versions.ts';
import { milliseconds } from '../../values/time.ts';
import type { Manifest } from './task.ts';
import { shorten } from './wanted.ts';
import type { KeyChange, KeySet } from '../history/names.ts';

type Written = Pick<Manifest, 'storageVersion' | 'etcdVersion'>;

/** The oldest minor version of etcd that reads this snapshot is that of this version. */
export const writtenBy = ({ storageVersion, etcdVersion }: Written): string => storageVersion ?? etcdVersion;

export function isReadableBy(manifest: Written, version: string): boolean {
  const writer = parseVersion(writtenBy(manifest));
  const reader = parseVersion(version);
  if (writer === undefined || reader === undefined) return false;
  return compareVersions({ ...writer, patch: 0 }, { ...reader, patch: 0 }) <= 0;
}

export const keySetOf = (recipients: readonly string[]): KeySet =>
  recipients.map((each) => createHash('sha256').update(shorten(each)).digest('hex').slice(0, 8)).sort();

/** What a restore of this cluster has to open a snapshot with. */
export interface Abilities {
  /** The oldest first. The last one has the current keys. */
  readonly keyChanges: readonly KeyChange[];
  /** Of etcd. Undefined: any. */
  readonly version: string | undefined;
}

export const isUsable = (manifest: Manifest, { keyChanges, version }: Abilities): boolean =>
  hasKeysOfHistory(manifest, keyChanges) && (version === undefined || isReadableBy(manifest, version));

/** Each key of one set must open the snapshot, because a user has any one of them. A set that was replaced before the snapshot does not count. */
function hasKeysOfHistory(manifest: Manifest, changes: readonly KeyChange[]): boolean {
  const own = keySetOf(manifest.object.recipients);
  const began = milliseconds(manifest.startTime);
  if (own.length === 0 || (began < (changes[0]?.time ?? Infinity) && isTakenByOperator(manifest))) return true;
  return changes.some(
    ({ keys }, at) =>
      began < (changes[at + 1]?.time ?? Infinity) && keys.length > 0 && keys.every((key) => own.includes(key)),
  );
}

/** Such a base has the keys that the history had then. Recorders of earlier releases did not write those down. */
const isTakenByOperator = ({ snapshot, cluster }: Manifest): boolean =>
  snapshot.name.replace(/[\da-f]{7}$/, '') === `${cluster.name}-base-`;
