// The figures of a restore: its outage, the Pod starts that it has waited for, and its phases. Pure.
import { restoreContainerNames } from '../../../src/controllers/cluster/desired/restore-pod.ts';
import { labels } from '../../../src/crd/labels.ts';
import { connectionGaps, type Span } from '../../../test/support/e2e/client-impact.ts';
import type { WriteAttempt } from '../../../test/support/e2e/writer.ts';
import { table } from '../page.ts';
import type { TimelineEntry } from './timeline.ts';

/** The longest time after `from` in which no client had a write acknowledged. */
export function longestOutage(attempts: readonly WriteAttempt[], from: number): Span {
  const ofAll = attempts.map((attempt) => ({ ...attempt, client: 0 })).sort((a, b) => a.end - b.end);
  return connectionGaps(ofAll, { from, to: ofAll.at(-1)?.end ?? from })
    .map((gap) => ({ from: Math.max(from, gap.from), to: gap.to }))
    .reduce((longest, gap) => (gap.to - gap.from > longest.to - longest.from ? gap : longest), { from, to: from });
}

/**
 * The longest chain of Pod starts that do not overlap, among those that end in the span. Nothing in the span can have
 * waited for a start that ends later.
 */
export function countStartsInARow(entries: readonly TimelineEntry[], span: Span): number {
  const ends = entries.filter(({ event, time }) => event === 'started' && span.from <= time && time <= span.to);
  let count = 0;
  let chainEnd = -Infinity;
  for (const { uid, time } of ends.sort((a, b) => a.time - b.time)) {
    const created = entries.find((entry) => entry.uid === uid && entry.event === 'created');
    if ((created?.time ?? -Infinity) < chainEnd) continue;
    count += 1;
    chainEnd = time;
  }
  return count;
}

/**
 * The Pod starts in a row that the end of an outage has waited for: those of restore Pods, and of the members that get
 * their data from one. Other members join a cluster that already serves.
 */
export function countStartsInOutage(entries: readonly TimelineEntry[], outage: Span): number {
  const restored = entries.flatMap((entry) => entry.labels[labels.restores] ?? []);
  const needed = entries.filter((entry) => isRestorePod(entry) || restored.includes(entry.name));
  return countStartsInARow(needed, outage);
}

/** A table of the phases of a restore in place, in the order of their ends. */
export function formatPhases(entries: readonly TimelineEntry[], from: number, outage: Span): string {
  const created = entries.filter(({ event }) => event === 'created').map(({ uid }) => uid);
  const { newMembers = [], oldMembers = [] } = Object.groupBy(
    entries.filter((entry) => labels.member in entry.labels),
    ({ uid }) => (created.includes(uid) ? 'newMembers' : 'oldMembers'),
  );
  const restorePods = entries.filter(isRestorePod);
  const timesOf = (of: readonly TimelineEntry[], wanted: string) =>
    of.filter(({ event }) => event === wanted).map(({ time }) => time);
  const ends: (readonly [string, number | undefined])[] = [
    ['until the restore Pod exists', timesOf(restorePods, 'created').at(0)],
    ['start of the restore Pod', timesOf(restorePods, 'started').at(-1)],
    ...restoreContainerNames.map((name) => [name, timesOf(restorePods, `${name} ended`).at(-1)] as const),
    ['until the old members begin to stop', timesOf(oldMembers, 'terminating').at(0)],
    ['until the old members are gone', timesOf(oldMembers, 'gone').at(-1)],
    ['until the first write', outage.to],
    ['until all members are Ready', timesOf(newMembers, 'Ready').at(-1)],
  ];
  const seconds = (ms: number) => (ms / 1000).toFixed(1);
  const rows = ends
    .flatMap(([title, time]) => (time === undefined ? [] : [{ title, time }]))
    .sort((a, b) => a.time - b.time)
    .map(({ title, time }, index, all) => [
      title,
      seconds(time - (all[index - 1]?.time ?? from)),
      seconds(time - from),
    ]);
  return table(['phase', 's', 'since the request, s'], rows);
}

const isRestorePod = (entry: TimelineEntry): boolean => labels.restores in entry.labels;
