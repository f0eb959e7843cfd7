// What happens in a simulated year: the settings of its backups, and its faults. Times are true times.
import * as fc from 'fast-check';
import type { SnapshotRetentionPolicy } from '../../../src/values/retention.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;
export const begin = Date.parse('2026-01-01T12:00:00Z');

export type Fault = { readonly fromDay: number; readonly days: number } & (
  | { readonly kind: 'no operator' | 'store down' | 'deletions refused' }
  /** At its end, the clock jumps back to the truth. `all`: also the clocks of the agents. */
  | { readonly kind: 'clock'; readonly of: 'operator' | 'API server' | 'all'; readonly errorMs: number }
);

export interface Story {
  readonly days: number;
  readonly runs: keyof typeof schedules;
  readonly retention: SnapshotRetentionPolicy;
  /** `backup.history.keep`. Absent: no continuous backup. */
  readonly keepDays?: number | undefined;
  readonly faults: readonly Fault[];
}

export const schedules = {
  daily: { schedule: '0 2 * * *', intervalMs: dayMs },
  weekly: { schedule: '0 2 * * 0', intervalMs: 7 * dayMs },
};

export const startOf = ({ fromDay }: Fault): number => begin + Math.round(fromDay * 1440) * minuteMs;
export const endOf = (fault: Fault): number => startOf(fault) + Math.round(fault.days * 1440) * minuteMs;

/** Minutes, hours, days or weeks, as a number of days. */
const length = fc
  .tuple(fc.constantFrom(15, 300, 2 * 1440, 21 * 1440), fc.integer({ min: 50, max: 200 }))
  .map(([minutes, percent]) => Math.round((minutes * percent) / 100) / 1440);

/** The last 100 days have no new fault, so that all times of a wrong clock have passed in the end. */
const fromDay = fc.integer({ min: 1440, max: 280 * 1440 }).map((minutes) => minutes / 1440);

const outage = fc.record({
  kind: fc.constantFrom('no operator', 'store down', 'deletions refused'),
  fromDay,
  days: fc.oneof(length, fc.integer({ min: 7, max: 28 })),
});

const clockError = fc.record({
  kind: fc.constant('clock'),
  of: fc.constantFrom('operator', 'API server', 'all'),
  errorMs: fc.tuple(fc.constantFrom(-1, 1), length).map(([sign, days]) => sign * Math.round(days * 1440) * minuteMs),
  fromDay,
  days: length,
});

const story: fc.Arbitrary<Story> = fc.record({
  days: fc.constant(400),
  runs: fc.constantFrom('daily', 'daily', 'weekly'),
  retention: fc.constantFrom({ last: 1 }, { last: 3, daily: 7, monthly: 3 }, { maxAge: '15d' }),
  keepDays: fc.constantFrom(undefined, 3, 3),
  faults: fc
    .tuple(fc.array(clockError, { minLength: 10, maxLength: 10 }), fc.array(outage, { minLength: 6, maxLength: 6 }))
    .map((faults) => faults.flat().toSorted((a, b) => a.fromDay - b.fromDay)),
});

export async function storyOf(seed: number): Promise<Story> {
  const [found] = await fc.sample<Story>(story, { seed, numRuns: 1, plugins: [fc.unbiased()] });
  if (found === undefined) throw new Error('no story');
  return found;
}
