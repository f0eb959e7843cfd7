// The first step of a point-in-time recovery: plans it, downloads its base snapshot, and leaves the plan for the task Replay.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import { Bug } from '../../errors.ts';
import { copyServerName, restorePaths } from '../../etcd/restore.ts';
import { minorOf } from '../../etcd/versions.ts';
import type { Store } from '../../stores/store.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { emptyFolder, download, type FetchTools } from '../restore/download.ts';
import { Failure } from '../failure.ts';
import { refuseUnfit } from '../restore/find-snapshot.ts';
import { readSuccessor } from '../history/replaced.ts';
import { Shelf } from '../history/shelf.ts';
import type { Snapshot } from '../history/stretches.ts';
import { isReadableBy, writtenBy } from '../protocol/usable-bases.ts';
import { writeIdentity } from '../identity.ts';
import { readManifest } from '../formats/manifest.ts';
import { seal } from '../formats/sealed-file.ts';
import type { Answer, FetchTask } from '../protocol/task.ts';
import { turnOff } from '../restore/turn-off.ts';
import { choose, type Choice } from './choose.ts';
import { listingFor } from './last-minute.ts';
import { newerThan } from './passwords.ts';
import type { Replay } from '../protocol/replay-task.ts';
import { withUsableBase } from './usable-base.ts';

/** The plan that the Fetch container leaves for the Replay container. */
export interface Route extends Choice {
  readonly replay: Replay;
  /** Has the passwords, unless the base is the newest snapshot. */
  readonly newest: Snapshot | undefined;
  /** Where the history is. */
  readonly place: Pick<FetchTask, 'destination'> & Required<Pick<FetchTask, 'cluster'>>;
}

const routeFile = 'route';

export const routeIn = async (copy: string): Promise<Route> => deserialize(await readFile(join(copy, routeFile)));

export async function fetchBase(task: FetchTask, replay: Replay, tools: FetchTools): Promise<Answer> {
  const { store } = tools;
  const place = placeOf(task);
  const given = await givenIn(task, store);
  const waiting = { now: Date.now, pause: () => delay(2_000, undefined, { signal: tools.stopping }) };
  const shelf = new Shelf(store, place.destination, place.cluster);
  const listing = await listingFor(shelf, replay, waiting);
  const choice = await downloadBase(task, await withSuccessor(shelf, replay, choose(listing, replay, given)), tools);
  const path = restorePaths(task.folder).snapshot;
  // With an alarm, the replaying etcd would refuse all writes.
  await turnOff(path, { auth: false });
  await seal(path);
  await rm(replay.copy, { recursive: true, force: true });
  await mkdir(replay.copy, { mode: 0o700 });
  await writeIdentity(replay.copy, copyServerName);
  const route: Route = { ...choice, replay, place, newest: newerThan(choice.snapshot, listing.snapshots) };
  await writeFile(join(replay.copy, routeFile), serialize(route));
  return { ok: true, manifestName: choice.snapshot.manifestName };
}

/**
 * Warns, or throws in an unattended restore, if another cluster has taken over and has the newest writes. A person can want the old data, but the operator must
 * not start it by itself.
 */
async function withSuccessor(shelf: Shelf, { target, orLess, trialMs }: Replay, choice: Choice): Promise<Choice> {
  const isForNewest = target === 'Newest' && trialMs === undefined;
  const by = isForNewest ? await readSuccessor(shelf, choice.snapshot.manifest.cluster.id) : undefined;
  if (by === undefined) return choice;
  const later = `Later writes are only in EtcdCluster ${by.name} (cluster ID ${by.clusterID}), which has taken over.`;
  if (orLess === true) throw new Failure('MomentNotCovered', later);
  return { ...choice, warning: `${later} ${choice.warning ?? ''}`.trim() };
}

const givenIn = async ({ manifest }: FetchTask, store: Store): Promise<Snapshot | undefined> =>
  manifest === undefined ? undefined : { manifestName: manifest, manifest: await readManifest(manifest, store) };

async function downloadBase(task: FetchTask, choice: Choice, tools: FetchTools): Promise<Choice> {
  if (choice.way === undefined) {
    await downloadSnapshot(task, choice.snapshot, tools);
    return choice;
  }
  const { base, stretch } = choice.way;
  if (choice.way.moment.target !== 'Newest')
    refuseTooNew(stretch.bases.slice(0, stretch.bases.indexOf(base) + 1), task);
  const way = await withUsableBase(choice.way, (base) => downloadSnapshot(task, base, tools));
  return { ...choice, snapshot: way.base, way };
}

function refuseTooNew(bases: readonly Snapshot[], { version }: FetchTask): void {
  const [oldest] = bases;
  if (oldest === undefined || bases.some(({ manifest }) => isReadableBy(manifest, version))) return;
  const needed = minorOf(writtenBy(oldest.manifest)) ?? writtenBy(oldest.manifest);
  const fix = `Set spec.version to ${needed} or newer, or choose a moment after the downgrade`;
  throw new Failure('SnapshotTooNew', `Etcd ${version} cannot read the snapshots before this moment. ${fix}.`);
}

async function downloadSnapshot(task: FetchTask, snapshot: Snapshot, tools: FetchTools): Promise<void> {
  // Authentication can be off at the recovery target. The task Replay knows.
  refuseUnfit(snapshot.manifest, { ...task, acceptsAuth: true });
  await emptyFolder(task.folder);
  await download(snapshot, restorePaths(task.folder).snapshot, tools);
}

/** Where the history is: beside the snapshots, also after somebody has copied both to another place. */
function placeOf({ destination, cluster, manifest }: FetchTask): Route['place'] {
  if (cluster !== undefined) return { destination, cluster };
  if (manifest === undefined) throw new Bug('a task that names neither a manifest nor a cluster');
  const [, name = '', namespace = '', ...above] = manifest.split('/').reverse();
  const prefix = above.length === 0 ? undefined : above.reverse().join('/');
  return { destination: withoutUndefined({ ...destination, prefix }), cluster: { namespace, name } };
}
