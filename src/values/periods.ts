// Which hour, day, week or month a time belongs to, in a time zone. Pure. A cron schedule knows that too, but needs a
// hundred times as long.
import { utcOffsetResolver, rfc3339 } from './time.ts';

/** The calendar periods by which a retention policy keeps snapshots. */
export const periodNames = ['hourly', 'daily', 'weekly', 'monthly'] as const;

/** The hour, day, week and month of a time. Two times have the same value if they are in the same period. */
export type CalendarPeriods = Readonly<Record<(typeof periodNames)[number], number | string>>;

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/**
 * Returns a function that maps milliseconds since the epoch to their periods in this time zone. Undefined for an
 * unknown time zone.
 */
export function periodResolver(timeZone: string): ((at: number) => CalendarPeriods) | undefined {
  const offsetAt = utcOffsetResolver(timeZone);
  if (offsetAt === undefined) return undefined;
  return (at) => {
    const offset = offsetAt(at);
    const local = at + offset;
    const day = Math.floor(local / dayMs);
    return {
      // The start of the hour in UTC, so the hour that repeats when daylight saving ends counts as two.
      hourly: Math.floor(local / hourMs) * hourMs - offset,
      daily: day,
      // Weeks begin on Monday, and day 0 was a Thursday.
      weekly: Math.floor((day + 3) / 7),
      monthly: rfc3339(local).slice(0, 'YYYY-MM'.length),
    };
  };
}
