// Whether the history of a cluster covers a recovery target, as far as the status tells. The agent of the restore makes the final check. Pure.
import type { EtcdCluster } from '../crd/schema/etcdcluster.ts';
import { historyNoteMs } from '../crd/helpers/history-note.ts';
import { durationMs } from '../values/duration.ts';
import { clockSlackMs, milliseconds } from '../values/time.ts';
import { commandFor, keyOf } from './command.ts';
import { local, type Clock, type Moment } from './moment.ts';

export const hasNoHistory = (cluster: EtcdCluster): string =>
  `${keyOf(cluster)} has no history. To get one from now on, set spec.backup.history. For older data, restore an EtcdSnapshot.`;

/** Why the history does not cover the recovery target. Undefined if nothing speaks against it. The status has no revisions. */
export function whyNotCovered(cluster: EtcdCluster, moment: Moment, clock: Clock): string | undefined {
  if (cluster.spec.backup?.history === undefined) return hasNoHistory(cluster);
  const tooNew = moment.target === 'Time' ? whyNewerVersion(cluster, moment.time) : undefined;
  return tooNew ?? whyOutsideRange(cluster, moment, clock);
}

function whyNewerVersion({ status }: EtcdCluster, time: number): string | undefined {
  const span = status?.backup?.newerVersions?.find((each) => isIn(each, time));
  return (
    span &&
    `Only etcd ${span.version} or newer can restore this time, which is from before a downgrade. Raise spec.version and wait until the members run it, or create an EtcdCluster with that version and bootstrap.restore.`
  );
}

function whyOutsideRange(cluster: EtcdCluster, moment: Moment, clock: Clock): string | undefined {
  const { from, until } = cluster.status?.backup ?? {};
  if (from === undefined || until === undefined)
    return `The history of ${keyOf(cluster)} has no moment yet. To see why: ${commandFor(cluster, 'history')}`;
  if (moment.target !== 'Time') return undefined;
  if (moment.time < milliseconds(from)) return `The history begins later. ${nearest([from], clock)}`;
  return whyTooNew(cluster, moment.time, until, clock) ?? whyInGap(cluster, moment.time, clock);
}

const isIn = ({ from, until }: { readonly from: string; readonly until: string }, time: number): boolean =>
  milliseconds(from) <= time && time <= milliseconds(until);

const whyTooNew = (cluster: EtcdCluster, time: number, until: string, clock: Clock): string | undefined =>
  time > milliseconds(until) && !goesOn(cluster, clock.now)
    ? `The history ends earlier. ${nearest([until], clock)}`
    : undefined;

/**
 * Whether the history still grows: `until` is recent, and no interruption is open. `until` is written once a minute, and the recorder of a quiet cluster stores
 * once a minute.
 */
export function goesOn({ spec, status }: EtcdCluster, now: number): boolean {
  const { until = '', interruptions = [] } = status?.backup ?? {};
  const mostMs = 2 * historyNoteMs + durationMs(spec.backup?.history?.interval ?? '') + clockSlackMs;
  return now - milliseconds(until) <= mostMs && interruptions.every((each) => each.until !== undefined);
}

function whyInGap({ status }: EtcdCluster, time: number, clock: Clock): string | undefined {
  const { interruptions = [], lateSpans = [] } = status?.backup ?? {};
  const has = ({ from, until }: { readonly from: string; readonly until?: string }): boolean =>
    milliseconds(from) < time && (until === undefined || time < milliseconds(until));
  const gap = interruptions.find(has);
  if (gap !== undefined)
    return `The history is interrupted there (${gap.cause}). ${nearest([gap.from, gap.until], clock)}`;
  const late = lateSpans.find(has);
  return (
    late &&
    `The recorder was late there or had a wrong clock, so only a revision names the moment. ${nearest([late.from, late.until], clock)}`
  );
}

function nearest(times: readonly (string | undefined)[], clock: Clock): string {
  const options = times.flatMap((time) => (time === undefined ? [] : `--at '${local(milliseconds(time), clock)}'`));
  return `Nearest: ${options.join(' or ')}`;
}
