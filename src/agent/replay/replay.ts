// Replays a history into a temporary etcd, up to the recovery target. Its data then takes the place of the download, and the restore goes on as for any
// snapshot. So the jump of revisions and its compaction come last.
// Danger avoided: the replay has other data than the cluster had, and nobody notices. Why like this: docs/decisions/0033-restores-to-a-moment.md
import { rm, statfs } from 'node:fs/promises';
import { restorePaths } from '../../etcd/restore.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { rfc3339 } from '../../values/time.ts';
import type { SaveTools } from '../restore/copy-member.ts';
import { contentsOf } from '../formats/database-contents.ts';
import type { FetchTools } from '../restore/download.ts';
import { Failure } from '../failure.ts';
import { hasAuth } from '../restore/find-snapshot.ts';
import { correctedTime } from '../history/clock-periods.ts';
import { holdingsIn } from '../history/holdings.ts';
import { entriesOf } from '../history/reader.ts';
import { Requests } from '../history/requests.ts';
import { Shelf } from '../history/shelf.ts';
import type { Way } from '../history/way.ts';
import { noteSnapshotIndex } from '../restore/lift-index.ts';
import { noteSource } from '../formats/restored-volume.ts';
import { databaseSize } from '../formats/sealed-file.ts';
import type { Answer } from '../protocol/task.ts';
import { reporting } from '../snapshot/transfer.ts';
import { future, isLaterThanAsked } from './choose.ts';
import { Copy } from './copy.ts';
import { routeIn, type Route } from './fetch-base.ts';
import { takePasswords } from './passwords.ts';
import { Player } from './player.ts';
import type { Reached, ReplayTask } from '../protocol/replay-task.ts';

export type ReplayTools = FetchTools & SaveTools;

export async function replayHistory(task: ReplayTask, tools: ReplayTools): Promise<Answer> {
  const route = await routeIn(task.copy);
  const { snapshot, way, warning, newest } = route;
  const { revision, startTime, cluster } = snapshot.manifest;
  const ofSnapshot = { revision, time: startTime, clusterID: cluster.id };
  const replayed = way && (await replayTo(task, { ...route, way }, tools));
  const path = restorePaths(task.folder).snapshot;
  const ofPasswords = newest && (await takePasswords(path, newest, tools));
  const warnings = [warning, replayed?.warning, ofPasswords].filter((each) => each !== undefined);
  const reached = withoutUndefined<Reached>({ ...ofSnapshot, ...replayed, warning: warnings.join(' ') || undefined });
  const { contains } = await contentsOf(path);
  if (contains.includes('Auth') && !task.acceptsAuth) throw hasAuth();
  const source = { manifestName: snapshot.manifestName, reached };
  await noteSource(task, source);
  return { ok: true, ...source };
}

type WithWay = Route & { readonly way: Way };

/** Replaces the downloaded snapshot by the replayed data. Returns how the result differs from the snapshot. */
async function replayTo(task: ReplayTask, route: WithWay, tools: ReplayTools): Promise<Partial<Reached>> {
  const path = restorePaths(task.folder).snapshot;
  const requests = new Requests(await holdingsIn(path));
  using copy = await Copy.open(task.copy, await databaseSize(path), tools);
  const player = new Player(copy, requests, task.quota);
  let ended: Pick<Reached, 'time' | 'warning'>;
  try {
    ended = await play(player, route, tools);
  } catch (error) {
    // The replayed data is wrong, and the download is still there.
    if (!isExcused(error, route, ['VerificationFailed'])) throw error;
    return { warning: `Only the snapshot was restored. ${error.message}` };
  }
  await noteSnapshotIndex(task.folder);
  await rm(path);
  await copy.save(path);
  const reached = { ...ended, revision: String(copy.revision), ...player.compared };
  const { bavail, bsize } = await statfs(task.folder);
  if (bavail * bsize < (await databaseSize(path)) + logBytes) await copy.empty();
  return reached;
}

/** The room that etcd's tool needs for a WAL, beside that for the database. */
const logBytes = 256 * 2 ** 20;

async function play(player: Player, route: WithWay, tools: ReplayTools): Promise<Pick<Reached, 'time' | 'warning'>> {
  const { place, way, replay } = route;
  const { base, stretch, moment } = way;
  const shelf = new Shelf(tools.store, place.destination, place.cluster);
  const all = Number((moment.target === 'Revision' ? moment.revision : stretch.last) - base.revision);
  using _ = reporting(tools, () => (Number(player.revision - base.revision) / Math.max(all, 1)) * 100);
  const lastTime = (): number => player.time ?? base.from;
  try {
    for await (const entries of entriesOf(shelf, { stretch, after: base.revision, moment, ...tools }))
      await player.add(entries);
  } catch (error) {
    if (!isExcused(error, route, ['SnapshotDamaged', 'SnapshotNotFound', 'DecryptionFailed'])) throw error;
    await player.close();
    return { time: rfc3339(lastTime()), warning: `Later writes are lost. ${error.message}` };
  }
  await player.close();
  if (moment.target !== 'Revision') return { time: rfc3339(moment.target === 'Time' ? moment.time : stretch.until) };
  const written = correctedTime(stretch.periods, player.revision, player.time ?? 0, Date.now());
  if (isLaterThanAsked(written, replay.askedTime)) throw future([stretch]);
  return { time: rfc3339(lastTime()) };
}

/** Whether an unattended restore goes on with less data after this error. Only if another attempt would meet it again: an outage must not cost writes. */
const isExcused = (error: unknown, { replay }: Route, reasons: readonly Failure['reason'][]): error is Failure =>
  replay.orLess === true && error instanceof Failure && reasons.includes(error.reason);
