// The schema of fields with a cron schedule and its time zone, and their rules. windows.ts checks what needs a calendar.
import type { TUnsafe } from '@sinclair/typebox';
import { months, weekdays } from '../../values/cron.ts';
import { zoneFolders, zonesOfMachine } from '../../values/time.ts';
import { text, type Rule } from './schema.ts';

const form =
  'five cron fields: minute, hour, day of the month, month, day of the week. "0 2 * * Sat" means Saturday at 02:00. If you set both days, either of them counts. @hourly, @daily, @weekly and @monthly work too.';

export const cronSchedule = (description: string, rules?: readonly Rule[]): TUnsafe<string> =>
  text(`${description}, as ${form}`, { maxLength: 128, ...(rules && { rules }) });

export const timeZone = (rules?: readonly Rule[]): TUnsafe<string> =>
  text('The time zone of the schedule, such as Europe/Berlin. Default: UTC.', {
    maxLength: 64,
    ...(rules && { rules }),
  });

const listOf = (item: string): string => `${item}(,${item})*`;

/** `*`, values, ranges, steps, and lists of these. A step is at most as long as its field: each 90th minute of an hour does not exist. */
const field = (value: string, step: string): string => listOf(`([*]|${value}(-${value})?)(/(${step}))?`);

/** Matches names whole, or by their first three letters. */
const named = (names: readonly string[]): string =>
  names.map((name) => name.replace(/^(...)(.+)/, '$1($2)?')).join('|');

const fields = [
  field('[0-5]?[0-9]', '[1-9]|[1-5][0-9]|60'),
  field('([01]?[0-9]|2[0-3])', '[1-9]|1[0-9]|2[0-4]'),
  `([?]|${field('(0?[1-9]|[12][0-9]|3[01])', '[1-9]|[12][0-9]|3[01]')})`,
  field(`(0?[1-9]|1[0-2]|${named(months)})`, '[1-9]|1[0-2]'),
  `([?]|${field(`([0-7]|${named(weekdays)})`, '[1-7]')})`,
];

const schedule = `(?i)^(${fields.join(' +')}|@(hourly|daily|midnight|weekly|monthly|yearly|annually))$`;

const february = '0?2|feb[a-z]*';
const shortMonths = `${february}|0?[469]|11|(apr|jun|sep|nov)[a-z]*`;

/** February 30 or April 31, without a day of the week that counts instead. */
const never = `(?i) (${listOf('(30|31|30-31)')} +${listOf(`(${february})`)}|31 +${listOf(`(${shortMonths})`)}) +[*?]$`;

/** CEL: the value is a cron schedule. It is trimmed, because a block of YAML ends with a line break. */
export const isCron = (value: string): string =>
  `(${value}.trim().matches('${schedule}') && !${value}.trim().matches('${never}'))`;

/** CEL: the value is a time zone. For a zone that the API server does not know, it puts its own error before the sentence of the rule. */
export const isZone = (value: string): string =>
  [
    `${value}.matches('^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+)*$')`,
    `!${value}.matches('${zonesOfMachine}|${zoneFolders}')`,
    `timestamp('2026-01-01T00:00:00Z').getHours(${value}) >= 0`,
  ].join(' && ');
