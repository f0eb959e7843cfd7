// The names of a snapshot in its store: PREFIX/NAMESPACE/CLUSTER/SNAPSHOT_UID_START with an extension. The names of
// Kubernetes have no underscore. So no snapshot has names that begin like those of another one.
import type { Destination } from '../../crd/schema/destination.ts';
import type { SnapshotManifest, SnapshotTask } from './task.ts';

export interface SnapshotObjectNames {
  /** The prefix of all names of this snapshot, also those of earlier attempts. */
  readonly own: string;
  readonly data: string;
  readonly manifest: string;
}

export function snapshotObjectNames(task: SnapshotTask): SnapshotObjectNames {
  const { snapshot, cluster, destination, compression, recipients, startTime } = task;
  const own = `${clusterPrefix(destination, cluster)}${snapshot.name}_${snapshot.uid.slice(0, 8)}_`;
  const name = `${own}${startTime.replace(/\.\d+|[-:]/g, '')}`;
  const endings = ['.db', compression === 'Zstd' ? '.zst' : '', recipients.length > 0 ? encryptedSuffix : ''];
  return { own, data: `${name}${endings.join('')}`, manifest: `${name}${manifestSuffix}` };
}

/** The prefix of the names of a cluster's objects in the backup store. */
export const clusterPrefix = (
  { prefix }: Destination,
  { namespace, name }: Omit<SnapshotManifest['cluster'], 'id'>,
): string => [...(prefix === undefined ? [] : [prefix]), namespace, name, ''].join('/');

export const isManifestName = (name: string): boolean => name.endsWith(manifestSuffix);

/** The prefix of all object names of the snapshot with this manifest. Undefined if the name is not one of ours. */
export const snapshotPrefixOf = (manifest: string): string | undefined =>
  /^(.+\/[^/_]+_[0-9a-f]{8}_)\d{8}T\d{6}Z\.json$/.exec(manifest)?.[1];

/** Whether this manifest is that of a snapshot of a cluster with this namespace and name, below any prefix. */
export const isSnapshotOf = ({ namespace, name }: Omit<SnapshotManifest['cluster'], 'id'>, manifest: string): boolean =>
  isManifestName(manifest) && `/${manifest.slice(0, folderLength(manifest))}`.endsWith(`/${namespace}/${name}/`);

/** The 8 digits of the EtcdSnapshot's UID in the name of a manifest. */
export const snapshotID = (manifest: string): string | undefined => snapshotPrefixOf(manifest)?.slice(-9, -1);

/**
 * The name that a manifest gets when its restore test fails. Nothing chooses such a snapshot automatically, but people
 * can restore it by this name.
 */
export const rejectedManifestName = (manifest: string): string =>
  manifest.replace(/\.json$/, `.rejected${manifestSuffix}`);

/**
 * The manifests among these names, the newest first. A store that refuses deletions has both names of a rejected one.
 */
export function manifestsNewestFirst(names: readonly string[]): readonly string[] {
  const all = new Set(names);
  const manifests = names.filter(
    (name) => snapshotPrefixOf(name) !== undefined && !all.has(rejectedManifestName(name)),
  );
  return manifests.sort((a, b) => (startTimeInName(a) < startTimeInName(b) ? 1 : -1));
}

/** The start time of a snapshot, as the object name of its manifest has it. */
export const startTimeInName = (manifest: string): string => manifest.slice(manifest.lastIndexOf('_') + 1);

/** The names that the data object of this snapshot manifest can have: with and without compression and encryption. */
export function possibleDataNames(manifest: string): readonly string[] {
  const name = manifest.replace(/(\.rejected)?\.json$/, '');
  return ['.db', '.db.zst'].flatMap((ending) => [`${name}${ending}`, `${name}${ending}${encryptedSuffix}`]);
}

/**
 * The name of a snapshot's data object. It is beside the manifest, also after somebody has copied both to another
 * place.
 */
export const dataObjectName = (manifestName: string, { object }: SnapshotManifest): string =>
  `${manifestName.slice(0, folderLength(manifestName))}${object.name.slice(folderLength(object.name))}`;

const folderLength = (name: string): number => name.lastIndexOf('/') + 1;

const manifestSuffix = '.json';
/** The file extension of objects that are encrypted with age. */
export const encryptedSuffix = '.age';
