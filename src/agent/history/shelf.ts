// Lists the history of one cluster in its store, an hour at a time, so that a long history needs little memory.
import type { Destination } from '../../crd/schema/destination.ts';
import { StoreError } from '../../errors.ts';
import type { Store } from '../../stores/store.ts';
import { Failure } from '../failure.ts';
import { tryManifest } from '../formats/manifest.ts';
import { dataNames, dataOf, folderOf, manifestsIn } from '../protocol/names.ts';
import type { Manifest } from '../protocol/task.ts';
import { isCorrupt } from '../protocol/wanted.ts';
import { historyFolderOf, hourFolder, indexFolder, indexIn, segmentIn } from './names.ts';
import type { Hour, Index, Void } from './names.ts';
import { condense, type Listed, type Run } from './runs.ts';
import type { Listing, Snapshot } from './stretches.ts';

/** Lists the index, segments and snapshots of one cluster's history in its store. */
export class Shelf {
  readonly store: Store;
  /** The beginning of all names of the history. */
  readonly folder: string;
  /** The clock of the reader. */
  readonly now: () => number;
  /** The manifests whose data the last list of snapshots had, also those that are no base. */
  present: readonly string[] = [];
  /** Why the last list could not read the manifest of the newest snapshot. */
  unreadable: Error | undefined;
  readonly #snapshotFolder: string;
  /** A cache by name: a manifest never changes. Undefined: it is damaged. */
  #manifests = new Map<string, Manifest | undefined>();

  constructor(store: Store, destination: Destination, cluster: Parameters<typeof folderOf>[1], now = () => Date.now()) {
    this.now = now;
    this.store = store;
    this.folder = historyFolderOf(destination, cluster);
    this.#snapshotFolder = folderOf(destination, cluster);
  }

  /** Lists everything, of all cluster IDs. `continuousRangesOf` says what can be restored with it. */
  async listing(): Promise<Listing> {
    const { hours, voids, hasNewerFormat } = await this.index();
    if (hasNewerFormat) {
      throw new Failure('SnapshotTooNew', `A newer operator has written ${this.folder}. Upgrade this operator first.`);
    }
    const snapshots = hours.length === 0 ? [] : await this.snapshots();
    return { runs: await this.runs(hours, revisionsOf(snapshots, voids)), voids, snapshots, now: this.now() };
  }

  async index(): Promise<Index> {
    const objects = await this.store.list(`${this.folder}${indexFolder}`);
    return indexIn(objects.map(({ name }) => name.slice(this.folder.length)));
  }

  /** The runs of all branches in these hours. `endsRun`: a run must end with the segment that has this hash, because the caller has the next one. */
  async runs(
    hours: readonly Hour[],
    revisions: readonly bigint[],
    endsRun: (hash: string) => boolean = () => false,
  ): Promise<readonly Run[]> {
    const runs: Run[] = [];
    const continued = new Set<string>();
    const isContinued = (hash: string): boolean => continued.has(hash) || endsRun(hash);
    // The newest first: a branch can begin in the middle of an earlier hour.
    for (const hour of hours.toReversed()) {
      const ofHour = condense(hour, await this.segments(hour), { revisions, isContinued });
      for (const { before } of ofHour) continued.add(before);
      runs.unshift(...ofHour);
    }
    return runs;
  }

  async segments(hour: Hour): Promise<readonly Listed[]> {
    const folder = `${this.folder}${hourFolder(hour)}`;
    return (await this.store.list(folder)).flatMap(({ name, size }) => {
      const segment = segmentIn(name.slice(folder.length));
      return segment === undefined ? [] : [{ ...segment, size }];
    });
  }

  /** The snapshots that have all their data, and were not taken of a corrupt cluster. */
  async snapshots(): Promise<readonly Snapshot[]> {
    const sizes = new Map((await this.store.list(this.#snapshotFolder)).map(({ name, size }) => [name, size]));
    const names = manifestsIn([...sizes.keys()]);
    this.present = names.filter((name) => dataNames(name).some((data) => sizes.has(data)));
    this.#manifests = new Map([...this.#manifests].filter(([name]) => sizes.has(name)));
    const unread = names.filter((name) => !this.#manifests.has(name));
    const errors: (Error | undefined)[] = [];
    for (let at = 0; at < unread.length; at += readsAtOnce) {
      const batch = unread.slice(at, at + readsAtOnce);
      errors.push(...(await Promise.all(batch.map((name) => this.#read(name, sizes.get(name))))));
    }
    this.unreadable = unread[0] === names[0] ? errors[0] : undefined;
    return names.flatMap((manifestName) => {
      const manifest = this.#manifests.get(manifestName);
      if (manifest === undefined || isCorrupt(manifest.contains)) return [];
      return sizes.get(dataOf(manifestName, manifest)) === manifest.object.size ? [{ manifestName, manifest }] : [];
    });
  }

  /** Reads a manifest into the cache. One that the store refuses, as in an archive tier, is no base: returns that error. An outage says nothing, and throws. */
  async #read(name: string, size: number | undefined): Promise<Error | undefined> {
    const manifest = await tryManifest(name, this.store, size);
    if (manifest instanceof StoreError && manifest.code === 'Unreachable') throw manifest;
    if (manifest instanceof Error) return manifest;
    this.#manifests.set(name, manifest);
    return undefined;
  }
}

const readsAtOnce = 8;

/** The revisions at which the time of a run must stay exact: those of snapshots and invalidations. */
export const revisionsOf = (snapshots: readonly Snapshot[], voids: readonly Void[]): readonly bigint[] =>
  [...snapshots.map(({ manifest }) => manifest.revision), ...voids.map(({ equalRevision }) => equalRevision)].map(
    BigInt,
  );
