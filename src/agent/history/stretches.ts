// The unbroken stretches of a history, and the snapshots that a restore of each can begin with. Pure.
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

/** What the store has. */
export interface Listing {
  readonly runs: readonly Run[];
  readonly voids: readonly Void[];
  /** Those that the folder of the cluster lists as whole, and that were not taken of a corrupt cluster. The newest first. */
  readonly snapshots: readonly Snapshot[];
  /** By the clock of the reader. */
  readonly now: number;
}

export interface Base extends Snapshot {
  readonly revision: bigint;
  /** The index of the clock period in which the recorder reached this revision. */
  readonly period: number;
  /** The first time that it can restore in that period. */
  readonly from: number;
}

export interface Stretch extends PlacedBranch {
  /** The oldest first. Without one, nothing of this stretch can be restored. */
  readonly bases: readonly Base[];
  /** From the earliest to the latest time of its segments. A snapshot within these times is a base. */
  readonly times: Span;
}

/** The last one has the newest writes. */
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

/** The same stretches for a reader who can use only some of the snapshots. */
export const withBases = (stretches: readonly Stretch[], isUsable: (base: Base) => boolean): readonly Stretch[] =>
  stretches.map((stretch) => ({ ...stretch, bases: stretch.bases.filter(isUsable) }));

/** The first time that a base can restore in a clock period. The times of earlier periods say nothing about it. */
export function firstTimeOf({ period, from, manifest }: Base, inPeriod: number): number {
  if (period === inPeriod) return from;
  return period < inPeriod ? completedBefore(manifest) : Infinity;
}

/** The times of a manifest are rounded down to seconds, so the snapshot can have writes of up to a second later. */
export const completedBefore = ({ completionTime }: Manifest): number => milliseconds(completionTime) + 1000;

/** Without those of a member that had other data than most voters. */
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

/** The times of a manifest have whole seconds. */
const beganSince = ({ startTime }: Manifest, time: number): boolean =>
  milliseconds(startTime) >= Math.floor(time / 1000) * 1000;

const beganWithin = (manifest: Manifest, { part, times }: WithoutBases): boolean =>
  manifest.cluster.id === part.clusterID &&
  beganSince(manifest, Math.min(part.begin, times.from)) &&
  milliseconds(manifest.startTime) <= times.until;

/** Only the time tells, because timelines of one cluster ID have the same revisions. Undefined: none has this time, or several do. */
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

/** Revisions decide. Times only exclude. */
function baseOf(snapshot: Snapshot, stretch: WithoutBases): readonly Base[] {
  const { manifest } = snapshot;
  const { after, times, periods } = stretch;
  const revision = BigInt(manifest.revision);
  const completed = milliseconds(manifest.completionTime);
  // A segment before this stretch can have a user or a lease of the same revision, which came after the snapshot.
  const lacksNothing = revision > after || (revision === after && beganSince(manifest, times.from));
  if (!lacksNothing || !beganWithin(manifest, stretch) || completed > times.until) return [];
  const reaches = ({ end }: Run): boolean => end.last >= revision;
  const period = periods.findIndex(({ runs }) => runs.some(reaches));
  const reached = periods[period]?.runs.find(reaches);
  if (reached === undefined) return [];
  const time = reached.after >= revision ? reached.since : reached.end.time;
  return [{ ...snapshot, revision, period, from: Math.max(completedBefore(manifest), time) }];
}
