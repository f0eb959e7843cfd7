// Chooses the history and snapshot for a point-in-time recovery, or says why it refuses the target. The status has room for about 140 characters. Pure.
// Danger avoided: a restore brings another point in time or another history than the one that was asked for, and nobody notices.
import { clockSlackMs, milliseconds, rfc3339, whyNoTime } from '../../values/time.ts';
import { Failure } from '../failure.ts';
import {
  completedBefore,
  stretchesOf,
  trustedSnapshots,
  type Listing,
  type Snapshot,
  type Stretch,
} from '../history/stretches.ts';
import { edgesOf, wayTo, type Moment, type Nearest, type NoWay, type Way } from '../history/way.ts';
import { withMoreHistory } from '../protocol/wanted.ts';
import type { Replay, Target } from '../protocol/replay-task.ts';

export interface Choice {
  readonly snapshot: Snapshot;
  /** Absent: nothing is replayed. */
  readonly way?: Way;
  readonly warning?: string;
}

/** Chooses the snapshot and what to replay on it. `named`: the snapshot that the restore names. Throws an `AgentError`. */
export const choose = (listing: Listing, replay: Replay, named?: Snapshot): Choice =>
  replay.trialMs === undefined ? forRestore(listing, replay, named) : forTrial(stretchesOf(listing), replay.trialMs);

/** Chooses a base that is at least `trialMs` old, if there is one: after the newest snapshot come only some seconds, and no hash. */
function forTrial(stretches: readonly Stretch[], trialMs: number): Choice {
  const way = wayTo(stretches, { target: 'Newest' });
  if (way.kind !== 'Way') throw whyNot(way, stretches);
  const { bases, until } = way.stretch;
  const base = bases.findLast(({ from }) => from <= until - trialMs) ?? bases[0] ?? way.base;
  return { snapshot: base, way: { ...way, base } };
}

function forRestore(all: Listing, replay: Replay, named: Snapshot | undefined): Choice {
  const own = replay.ofAnyCluster === true ? undefined : named;
  const listing = own === undefined ? all : ofClusterID(all, own.manifest.cluster.id);
  const ofCluster = stretchesOf(listing);
  const stretches = replay.orLess === true && replay.target === 'Newest' ? ofCluster : timelineOf(ofCluster, own);
  const way = wayTo(stretches, momentOf(replay));
  if (way.kind !== 'Way') return withoutWay(whyNot(way, stretches), replay, named);
  if (isAfterAsked(replay)) throw future(stretches);
  if (replay.target !== 'Newest') return { snapshot: way.base, way };
  return newest(way, stretches, stretches.at(-1) === ofCluster.at(-1) ? trustedSnapshots(listing) : [], replay);
}

const ofClusterID = (listing: Listing, id: string): Listing => ({
  ...listing,
  runs: listing.runs.filter(({ part }) => part.clusterID === id),
  snapshots: listing.snapshots.filter(({ manifest }) => manifest.cluster.id === id),
});

function momentOf(asked: Target): Moment {
  if (asked.target === 'Newest') return { target: 'Newest' };
  if (asked.target === 'Revision') return { target: 'Revision', revision: BigInt(asked.revision) };
  const unreadable = whyNoTime(asked.time);
  if (unreadable !== undefined) throw notCovered(unreadable);
  return { target: 'Time', time: milliseconds(asked.time) };
}

/** The ranges in the timeline of the named snapshot, or else all. One cluster ID has two timelines after its volumes went back in time. */
function timelineOf(stretches: readonly Stretch[], named: Snapshot | undefined): readonly Stretch[] {
  const own = stretches.find(({ bases }) => bases.some((base) => base.manifestName === named?.manifestName));
  return own === undefined ? stretches : stretches.filter(({ timeline }) => timeline === own.timeline);
}

function withoutWay(why: Failure, { orLess }: Replay, named: Snapshot | undefined): Choice {
  if (orLess !== true || named === undefined) throw why;
  return { snapshot: named, warning: `Only the snapshot was restored. ${why.message}` };
}

/** The choice for the target Newest. The history can end before a snapshot, and its newest writes can lack one. */
function newest(way: Way, stretches: readonly Stretch[], snapshots: readonly Snapshot[], { orLess }: Replay): Choice {
  const { part, last, timeline } = way.stretch;
  const later = laterSnapshot(way.stretch, stretches, snapshots);
  const [clusterID, revision] = [later?.manifest.cluster.id ?? part.clusterID, later?.manifest.revision ?? last];
  refuseDoubtful({ clusterID, revision: String(revision) }, stretches);
  const end = inWords(endOf(way.stretch));
  if (later !== undefined) return onlySnapshot(later, stretches, end);
  if (stretches.at(-1)?.timeline === timeline && timeline.last === last) return { snapshot: way.base, way };
  const gap = `The history is interrupted after ${end}, and later writes have no snapshot`;
  if (orLess !== true) throw notCovered(`${gap}. Set \`target\` to Revision`);
  return { snapshot: way.base, way, warning: `${gap}, so they are lost.` };
}

/** A snapshot that is newer than the end of this range. In one timeline the revision tells what is later: the clock of the recorder can be ahead. */
function laterSnapshot({ part, last, timeline }: Stretch, all: readonly Stretch[], snapshots: readonly Snapshot[]) {
  const current = all.findLast((each) => each.part.clusterID === part.clusterID)?.timeline ?? timeline;
  return snapshots.find(({ manifest }) =>
    manifest.cluster.id === part.clusterID
      ? completedBefore(manifest) > Math.min(current.from, current.until) && BigInt(manifest.revision) > last
      : completedBefore(manifest) > timeline.until,
  );
}

function onlySnapshot(snapshot: Snapshot, stretches: readonly Stretch[], end: string): Choice {
  const { cluster, revision } = snapshot.manifest;
  const newest = stretches.at(-1)?.timeline;
  const hasLaterWrites = newest?.clusterID === cluster.id && newest.last > BigInt(revision);
  const why = hasLaterWrites
    ? 'the later writes in the history do not continue it'
    : `the history ends earlier, at ${end}`;
  return { snapshot, warning: `Only the snapshot was restored: ${why}.` };
}

/** Throws SnapshotUnclear if another etcd cluster's history has a higher revision: a lost cluster is often created again first, but empty. */
function refuseDoubtful(chosen: { clusterID: string; revision: string }, stretches: readonly Stretch[]): void {
  const all = stretches.map(({ part, last }) => ({ clusterID: part.clusterID, revision: String(last) }));
  const other = withMoreHistory([chosen, ...all.toReversed()]);
  if (other === undefined) return;
  const but = `but that of the etcd cluster ${other.clusterID} has revision ${other.revision}`;
  throw new Failure('SnapshotUnclear', `The newest history has revision ${chosen.revision}, ${but}.`);
}

/** Whether `time`, in milliseconds since the epoch, is after the restore was requested, allowing for clock skew. */
export const isLaterThanAsked = (time: number, askedTime: string | undefined): boolean =>
  askedTime !== undefined && time > milliseconds(askedTime) + clockSlackMs;

const isAfterAsked = (replay: Replay): boolean =>
  replay.target === 'Time' && isLaterThanAsked(milliseconds(replay.time), replay.askedTime);

export const future = (stretches: readonly Stretch[]): Failure =>
  notCovered(`The moment came after the EtcdOperation. ${rangeOf(stretches)}`);

function whyNot(noWay: NoWay, stretches: readonly Stretch[]): Failure {
  if (noWay.kind === 'Unclear') {
    const ends = noWay.timelines.slice(-2).map(({ until }) => rfc3339(until));
    return new Failure('SnapshotUnclear', `Several histories have this moment. They end at ${ends.join(' and ')}.`);
  }
  if (noWay.kind === 'Late') {
    const span = `from ${rfc3339(noWay.span.from)} to ${rfc3339(roundedUp(noWay.span.until))}`;
    return notCovered(`The recorder was late or had a wrong clock ${span}. Use another time, or \`target: Revision\``);
  }
  const { before, after } = noWay;
  return before === undefined || after === undefined
    ? notCovered(rangeOf(stretches))
    : notCovered(`The history is interrupted between ${inWords(before)} and ${inWords(beginning(after))}`);
}

function rangeOf(stretches: readonly Stretch[]): string {
  if (stretches.length === 0)
    return 'The store has no history beside the snapshots. Without `target`, a snapshot is enough';
  const { starts, ends } = edgesOf(stretches);
  const [first] = starts;
  const last = ends.at(-1);
  if (first !== undefined && last !== undefined)
    return `The history reaches only from ${inWords(beginning(first))} to ${inWords(last)}`;
  const based = stretches.findLast(({ bases }) => bases.length > 0);
  if (based === undefined) return 'The history has no whole snapshot to begin with';
  return `The history has no reliable times. Set \`target\` to Revision, from ${based.bases[0]?.revision} to ${based.last}`;
}

const notCovered = (words: string): Failure => new Failure('MomentNotCovered', `${words}.`);

const endOf = ({ until, last }: Stretch): Nearest => ({ time: until, revision: last });

/** Rounds the start of a range up to a whole second. People copy these times, so each must be one that a restore accepts. */
const beginning = (nearest: Nearest): Nearest => ({ ...nearest, time: roundedUp(nearest.time) });
const roundedUp = (time: number): number => Math.ceil(time / 1000) * 1000;

const inWords = ({ time, revision }: Nearest): string => `${rfc3339(time)} (revision ${revision})`;
