// The names of a snapshot in its store: PREFIX/NAMESPACE/CLUSTER/SNAPSHOT_UID_START with an extension. The names of Kubernetes have no
// underscore. So no snapshot has names that begin like those of another one.
import type { Destination } from '../../crd/schema/destination.ts';
import type { Manifest, SnapshotTask } from './task.ts';

export interface Names {
  /** The prefix of all names of this snapshot, also those of earlier attempts. */
  readonly own: string;
  readonly data: string;
  readonly manifest: string;
}

export function namesOf(task: SnapshotTask): Names {
  const { snapshot, cluster, destination, compression, recipients, startTime } = task;
  const own = `${folderOf(destination, cluster)}${snapshot.name}_${snapshot.uid.slice(0, 8)}_`;
  const name = `${own}${startTime.replace(/\.\d+|[-:]/g, '')}`;
  const endings = ['.db', compression === 'Zstd' ? '.zst' : '', recipients.length > 0 ? encryptedEnding : ''];
  return { own, data: `${name}${endings.join('')}`, manifest: `${name}${manifestEnding}` };
}

/** The prefix of all object names of a cluster. */
export const folderOf = ({ prefix }: Destination, { namespace, name }: Omit<Manifest['cluster'], 'id'>): string =>
  [...(prefix === undefined ? [] : [prefix]), namespace, name, ''].join('/');

export const isManifest = (name: string): boolean => name.endsWith(manifestEnding);

/** The prefix of all object names of the snapshot with this manifest. Undefined if the name is not one of ours. */
export const ownNames = (manifest: string): string | undefined =>
  /^(.+\/[^/_]+_[0-9a-f]{8}_)\d{8}T\d{6}Z\.json$/.exec(manifest)?.[1];

/** The 8 digits of the EtcdSnapshot's UID in the name of a manifest. */
export const snapshotID = (manifest: string): string | undefined => ownNames(manifest)?.slice(-9, -1);

/** The name that a manifest gets when its restore test fails. Nothing chooses such a snapshot automatically, but people can restore it by this name. */
export const rejectedName = (manifest: string): string => manifest.replace(/\.json$/, `.rejected${manifestEnding}`);

/** The manifests among these names, the newest first. A store that refuses deletions has both names of a rejected one. */
export function manifestsIn(names: readonly string[]): readonly string[] {
  const all = new Set(names);
  const manifests = names.filter((name) => ownNames(name) !== undefined && !all.has(rejectedName(name)));
  return manifests.sort((a, b) => (startIn(a) < startIn(b) ? 1 : -1));
}

/** The time in the name of a manifest. */
export const startIn = (manifest: string): string => manifest.slice(manifest.lastIndexOf('_') + 1);

/** The data of this manifest has one of these names. */
export function dataNames(manifest: string): readonly string[] {
  const name = manifest.replace(/(\.rejected)?\.json$/, '');
  return ['.db', '.db.zst'].flatMap((ending) => [`${name}${ending}`, `${name}${ending}${encryptedEnding}`]);
}

/** The name of a snapshot's data object. It is beside the manifest, also after somebody has copied both to another place. */
export const dataOf = (manifestName: string, { object }: Manifest): string =>
  `${manifestName.slice(0, endOfFolder(manifestName))}${object.name.slice(endOfFolder(object.name))}`;

const endOfFolder = (name: string): number => name.lastIndexOf('/') + 1;

const manifestEnding = '.json';
export const encryptedEnding = '.age';
