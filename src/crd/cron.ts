// The schema of fields with a cron schedule and its time zone. windows.ts checks what needs a calendar.
import type { TUnsafe } from '@sinclair/typebox';
import { patterns } from './patterns.ts';
import { text } from './schema.ts';

const form =
  'five cron fields: minute, hour, day of the month, month, day of the week. "0 2 * * 6" means Saturday at 02:00. If you set both days, either of them counts.';

export const cronSchedule = (description: string, message: string): TUnsafe<string> =>
  text(`${description}, as ${form}`, {
    maxLength: 128,
    rules: [{ rule: `self.matches('${patterns.schedule}')`, message }],
  });

export const timeZone = (message: string): TUnsafe<string> =>
  text('The time zone of the schedule, such as Europe/Berlin. Default: UTC.', {
    maxLength: 64,
    rules: [
      {
        // For an unknown zone, the server adds its own error to this sentence.
        rule: `self.matches('${patterns.timeZone}') && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0`,
        message,
      },
    ],
  });
