// Which snapshots a cluster can restore with its version of etcd and the keys of its history. Pure.
// Danger avoided: the status offers times whose only base is too new for the cluster, or is encrypted for an offline key.
import { createHash } from 'node:crypto';
import { compareVersions, parseVersion } from '../../etcd/versions.ts';
import type { Manifest } from '../task.ts';
import { shorten } from '../wanted.ts';

type Written = Pick<Manifest, 'storageVersion' | 'etcdVersion'>;

/** The oldest minor version of etcd that reads this snapshot is that of this version. */
export const writtenBy = ({ storageVersion, etcdVersion }: Written): string => storageVersion ?? etcdVersion;

export function isReadableBy(manifest: Written, version: string): boolean {
  const writer = parseVersion(writtenBy(manifest));
  const reader = parseVersion(version);
  if (writer === undefined || reader === undefined) return false;
  return compareVersions({ ...writer, patch: 0 }, { ...reader, patch: 0 }) <= 0;
}

/** The recipients of age, each as 8 hexadecimal digits. Short enough for the name of an object. */
export type KeySet = readonly string[];

export const keySetOf = (recipients: readonly string[]): KeySet =>
  recipients.map((each) => createHash('sha256').update(shorten(each)).digest('hex').slice(0, 8)).sort();

/** `keySets`: all that the history was ever encrypted for. Each key of one set must open the snapshot, because a user has any one of them. */
function opensWith({ object, snapshot, cluster }: Manifest, keySets: readonly KeySet[]): boolean {
  // The operator takes its own bases with the keys of the history, also before a recorder wrote its key set down.
  if (object.recipients.length === 0 || snapshot.name.startsWith(`${cluster.name}-base-`)) return true;
  const own = keySetOf(object.recipients);
  return keySets.some((keys) => keys.length > 0 && keys.every((key) => own.includes(key)));
}

/** What a restore of this cluster has to open a snapshot with. */
export interface Abilities {
  readonly keySets: readonly KeySet[];
  /** Of etcd. Undefined: any. */
  readonly version: string | undefined;
}

export const isUsable = (manifest: Manifest, { keySets, version }: Abilities): boolean =>
  opensWith(manifest, keySets) && (version === undefined || isReadableBy(manifest, version));
