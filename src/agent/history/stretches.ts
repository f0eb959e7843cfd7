// The continuous ranges of a history, and the snapshots that a restore of each can begin with. Pure.
// Danger avoided: a restore puts the writes of one timeline on the snapshot of another one with the same cluster ID.
import { milliseconds } from '../../values/time.ts';
import type { Manifest } from '../protocol/task.ts';
import { branchesOf } from './branches.ts';
import type { Span, Void } from './names.ts';
import type { Run } from './runs.ts';
import { contains, widen } from './spans.ts';
import { inTimelines, type PlacedBranch, type Timeline } from './timelines.ts';

export interface Snapshot {
  readonly manifestName: string;
  readonly manifest: Manifest;
}

/** All that the store has of a history: runs of segments, invalidations and snapshots. */
export interface Listing {
  readonly runs: readonly Run[];
  readonly voids: readonly Void[];
  /** Those that the folder of the cluster lists as whole, and that were not taken of a corrupt cluster. The newest first. */
  readonly snapshots: readonly Snapshot[];
  /** By the clock of the reader. */
  readonly now: number;
}

/** A snapshot from which a continuous range can be replayed. */
export interface Base extends Snapshot {
  readonly revision: bigint;
  /** The index of the clock period in which the recorder reached this revision. */
  readonly period: number;
  /** The first time that it can restore in that period. */
  readonly from: number;
}

/** An unbroken sequence of recorded revisions, with its base snapshots. Fields call it `stretch`. */
export interface Stretch extends PlacedBranch {
  /** The oldest first. Without one, nothing of this range can be restored. */
  readonly bases: readonly Base[];
  /** From the earliest to the latest time of its segments. A snapshot within these times is a base. */
  readonly times: Span;
}

/** The continuous ranges in a listing, each with its bases. The last one has the newest writes. */
export function stretchesOf(listing: Listing): readonly Stretch[] {
  const all = inTimelines(branchesOf(listing.runs, listing.voids), listing.now).map((branch) => ({
    ...branch,
    times: timesOf(branch.runs),
  }));
  const byTimeline = Map.groupBy(trustedSnapshots(listing), ({ manifest }) => timelineOf(manifest, all));
  return all.map((stretch) => {
    const bases = (byTimeline.get(stretch.timeline) ?? []).flatMap((snapshot) => baseOf(snapshot, stretch));
    return { ...stretch, bases: bases.sort((a, b) => Number(a.revision - b.revision) || a.from - b.from) };
  });
}

/** The same ranges for a reader who can use only some of the snapshots. */
export const withBases = (stretches: readonly Stretch[], isUsable: (base: Base) => boolean): readonly Stretch[] =>
  stretches.map((stretch) => ({ ...stretch, bases: stretch.bases.filter(isUsable) }));

/** The first time that a base can restore in a clock period. The times of earlier periods say nothing about it. */
export function firstTimeOf({ period, from, manifest }: Base, inPeriod: number): number {
  if (period === inPeriod) return from;
  return period < inPeriod ? completedBefore(manifest) : Infinity;
}

/** The latest time of a write in the snapshot. The times of a manifest are rounded down to seconds, so this is a second later. */
export const completedBefore = ({ completionTime }: Manifest): number => milliseconds(completionTime) + 1000;

/** The listed snapshots, without those of a member that had other data than most voters. */
export const trustedSnapshots = ({ snapshots, voids }: Listing): readonly Snapshot[] =>
  snapshots.filter(({ manifest }) => !voids.some((each) => isOfVoid(manifest, each)));

const isOfVoid = ({ cluster, member, revision, startTime }: Manifest, each: Void): boolean =>
  cluster.id === each.clusterID &&
  member === each.name &&
  BigInt(revision) > BigInt(each.equalRevision) &&
  milliseconds(startTime) <= each.time;

const timesOf = (runs: readonly Run[]): Span => ({
  from: runs.reduce((time, { since }) => Math.min(time, since), Infinity),
  until: runs.reduce((time, { end }) => Math.max(time, end.time), 0),
});

type WithoutBases = Omit<Stretch, 'bases'>;

/** Whether the snapshot began at or after this time, in whole seconds as a manifest has them. */
const beganSince = ({ startTime }: Manifest, time: number): boolean =>
  milliseconds(startTime) >= Math.floor(time / 1000) * 1000;

const beganWithin = (manifest: Manifest, { part, times }: WithoutBases): boolean =>
  manifest.cluster.id === part.clusterID &&
  beganSince(manifest, Math.min(part.begin, times.from)) &&
  milliseconds(manifest.startTime) <= times.until;

/** The timeline that a snapshot belongs to. Only the time tells: timelines of one cluster ID have the same revisions. Undefined if none or several fit. */
function timelineOf(manifest: Manifest, all: readonly WithoutBases[]): Timeline | undefined {
  const possible = all.filter((stretch) => beganWithin(manifest, stretch));
  const start = milliseconds(manifest.startTime);
  const observing = ({ periods }: WithoutBases): boolean =>
    periods.some(({ observed }) => observed.some((span) => contains(widen(span, 1000), start)));
  return onlyTimeline(possible) ?? onlyTimeline(possible.filter(observing));
}

function onlyTimeline([first, ...others]: readonly WithoutBases[]): Timeline | undefined {
  return others.every(({ timeline }) => timeline === first?.timeline) ? first?.timeline : undefined;
}

/** The snapshot as a base of this range, or an empty list if it is none. Revisions decide. Times only exclude. */
function baseOf(snapshot: Snapshot, stretch: WithoutBases): readonly Base[] {
  const { manifest } = snapshot;
  const { after, times, periods } = stretch;
  const revision = BigInt(manifest.revision);
  const completed = milliseconds(manifest.completionTime);
  // A segment before this range can have a user or a lease of the same revision, which came after the snapshot.
  const lacksNothing = revision > after || (revision === after && beganSince(manifest, times.from));
  if (!lacksNothing || !beganWithin(manifest, stretch) || completed > times.until) return [];
  const reaches = ({ end }: Run): boolean => end.last >= revision;
  const period = periods.findIndex(({ runs }) => runs.some(reaches));
  const reached = periods[period]?.runs.find(reaches);
  if (reached === undefined) return [];
  const time = reached.after >= revision ? reached.since : reached.end.time;
  return [{ ...snapshot, revision, period, from: Math.max(completedBefore(manifest), time) }];
}
