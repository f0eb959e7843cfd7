// Reads `spec.maintenance`: when a window is open. Pure.
import { nextAfter } from '../../values/cron.ts';
import { durationMs } from '../../values/duration.ts';
import { isZoneOfMachine } from '../../values/time.ts';
import type { EtcdClusterSpec } from '../schema/etcdcluster.ts';
import { readAsUTC } from '../schema/messages.ts';

type Window = NonNullable<NonNullable<EtcdClusterSpec['maintenance']>['windows']>[number];

export interface Closed {
  /** When the next window opens, in milliseconds since the epoch. Absent if no window ever opens. */
  readonly until?: number;
}

/** Until when all maintenance windows are closed. Undefined if changes are allowed now: a window is open, or there are no windows. */
export function closedAt(windows: readonly Window[], now: number): Closed | undefined {
  if (windows.length === 0) return undefined;
  const [next] = windows.flatMap((window) => endsOrBegins(window, now) ?? []).sort((a, b) => a - b);
  if (next === undefined) return {};
  return next <= now ? undefined : { until: next };
}

/** The first opening whose window has not ended yet. If the window is open, this time has passed. */
const endsOrBegins = ({ schedule, timeZone = 'UTC', duration }: Window, now: number): number | undefined =>
  nextAfter(schedule, timeZone, now - durationMs(duration));

/** A sentence if a window has a zone such as Local. */
export function zoneNotes({ maintenance }: EtcdClusterSpec): readonly string[] {
  const zone = maintenance?.windows?.map(({ timeZone }) => timeZone).find(isZoneOfMachine);
  return zone === undefined ? [] : [readAsUTC('maintenance.windows: timeZone', zone)];
}

/** Whether the schedule ever fires. False for what earlier CRDs stored, such as February 30, and for rare forms of such days. */
export const isSchedule = (schedule: string): boolean => nextAfter(schedule, 'UTC', 0) !== undefined;

/** Whether the operator knows the time zone. The API server can know more. */
export const isTimeZone = (timeZone = 'UTC'): boolean => nextAfter('0 0 * * *', timeZone, 0) !== undefined;
