// What people type after --at: one meaning, or a refusal that says what to write.
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CliError } from '../../../src/plugin/kubectl.ts';
import {
  formatExactUTC,
  formatLocalTime,
  parseRecoveryTarget,
  type LocalClock,
} from '../../../src/plugin/recovery-target.ts';
import { utcOffsetResolver } from '../../../src/values/time.ts';

const clockIn = (zone: string, now = '2026-12-26T14:00:00.400Z'): LocalClock => ({
  now: Date.parse(now),
  zone: utcOffsetResolver(zone) ?? (() => Number.NaN),
});
const berlin = clockIn('Europe/Berlin');
const at = (time: string) => ({ target: 'Time', time: Date.parse(time) });

test.each([
  ['10 minutes ago', '2026-12-26T13:50:00Z'],
  [' 1  Minute AGO ', '2026-12-26T13:59:00Z'],
  ['1h30m ago', '2026-12-26T12:30:00Z'],
  ['1 hour and 30 mins ago', '2026-12-26T12:30:00Z'],
  ['1.5h ago', '2026-12-26T12:30:00Z'],
  ['an hour ago', '2026-12-26T13:00:00Z'],
  ['2 days, 5 sec ago', '2026-12-24T13:59:55Z'],
  ['90s', '2026-12-26T13:58:30Z'],
  ['-10m', '2026-12-26T13:50:00Z'],
  ['now-1h', '2026-12-26T13:00:00Z'],
  ['10:15', '2026-12-26T09:15:00Z'],
  ['today 9:05:30', '2026-12-26T08:05:30Z'],
  ['yesterday 10:15', '2026-12-25T09:15:00Z'],
  ['Yesterday at 3pm', '2026-12-25T14:00:00Z'],
  ['11:15 PM yesterday', '2026-12-25T22:15:00Z'],
  ['12:30am', '2026-12-25T23:30:00Z'],
  ['12pm', '2026-12-26T11:00:00Z'],
  ['10:15 UTC', '2026-12-26T10:15:00Z'],
  ['10:15 Asia/Kolkata', '2026-12-26T04:45:00Z'],
  // There it is already the 27th.
  ['yesterday 10:15 +13:00', '2026-12-25T21:15:00Z'],
  ['2026-12-26 10:15:00', '2026-12-26T09:15:00Z'],
  ['2026/7/1 10:15', '2026-07-01T08:15:00Z'],
  ['2026-12-26T10:15:00Z', '2026-12-26T10:15:00Z'],
  ['2026-12-26t10:15:00.123956789z', '2026-12-26T10:15:00.123Z'],
  ['2026-12-26T07:15:00.5-05:30', '2026-12-26T12:45:00.500Z'],
  ['2026-12-26 10:15:00 +0100 CET', '2026-12-26T09:15:00Z'],
  ['2026-12-26T10:15:00,123456789+00:00', '2026-12-26T10:15:00.123Z'],
  ['20261226T101500Z', '2026-12-26T10:15:00Z'],
  ['Sat Dec  5 10:15:00 UTC 2026', '2026-12-05T10:15:00Z'],
  ['Sat Dec 26 10:15:00 AM +03 2026', '2026-12-26T07:15:00Z'],
  ['@1798280100', '2026-12-26T10:15:00Z'],
  ['2026-10-25 02:30 +01', '2026-10-25T01:30:00Z'],
])('%s is %s in Berlin', (text, time) => {
  expect(parseRecoveryTarget(text, berlin)).toEqual(at(time));
});

test.each([
  ['newest', { target: 'Newest' }],
  ['NOW', { target: 'Newest' }],
  ['4711', { target: 'Revision', revision: 4711 }],
  ['revision 1000000123', { target: 'Revision', revision: 1_000_000_123 }],
])('%s is no time', (text, moment) => {
  expect(parseRecoveryTarget(text, berlin)).toEqual(moment);
});

describe('the plugin does not guess', () => {
  const unknown = ['', 'yesterdy 10:15', '10 minuts ago', '1M ago', '2 months ago', '5ms ago', '1h30 ago', 'in 10m'];
  const unclear = ['03/04/2026 10:15', '10:15 IST', '10.15', 'yesterday 10', 'today 10:15 yesterday', '-5'];
  const impossible = ['2026-02-30 10:15', '2026-13-01 10:15', '24:00', '10:61', '10:15:60', '13pm'];

  test.each([
    ...[...unknown, ...unclear].map((text) => [text, `--at does not know "${text}". Write`]),
    ...impossible.map((text) => [text, 'does not exist']),
    ['yesterday', "such as 'yesterday 10:15'"],
    ['2026-12-25', "such as '2026-12-25 10:15'"],
    ['10:15 Europe/Bonn', 'does not know the time zone Europe/Bonn'],
    ['10:15 +25:00', 'does not know the time zone'],
    ['0', 'a revision from 1'],
    ['9007199254740993', 'a revision from 1'],
    ['2026-03-29 02:30', 'the clocks have skipped'],
    ['2026-10-25 02:30', "Write '2026-10-25 02:30:00 +02:00' or '2026-10-25 02:30:00 +01:00'."],
    ['22:15', "write 'yesterday 22:15'"],
    ['2026-12-26T14:00:01Z', 'in the future: 2026-12-26 15:00:01 +01:00 (2026-12-26T14:00:01Z)'],
  ])('"%s": %s', (text, says) => {
    expect(() => parseRecoveryTarget(text, berlin)).toThrow(says);
  });
});

test('yesterday is a day of the calendar, also if that day had 23 hours', () => {
  const clock = clockIn('Europe/Berlin', '2026-03-29T22:30:00Z');
  expect(parseRecoveryTarget('yesterday 1:00', clock)).toEqual(at('2026-03-29T00:00:00Z'));
});

const zones = ['UTC', 'Europe/Berlin', 'America/St_Johns', 'Australia/Lord_Howe', 'Asia/Kathmandu', 'America/Santiago'];

function outcomeOf(text: string, clock: LocalClock): unknown {
  try {
    return parseRecoveryTarget(text, clock);
  } catch (error) {
    if (error instanceof CliError) return error.message;
    throw error;
  }
}

test.each(zones)(
  'in %s, each time reads back as it is shown. Without its offset, it never is another time',
  async (zone) => {
    const clock = clockIn(zone);
    // The days on which these zones change their clocks.
    const days = ['03-08', '03-29', '04-04', '09-06', '10-03', '10-25', '11-01'];
    const property = fc.property(fc.constantFrom(...days), fc.nat(30 * 3_600_000), (day, ms) => {
      const time = Date.parse(`2026-${day}T00:00:00Z`) + ms;
      const text = formatLocalTime(time, clock);
      const moment = { target: 'Time', time };
      expect([parseRecoveryTarget(text, clock), parseRecoveryTarget(formatExactUTC(time), clock)]).toEqual([
        moment,
        moment,
      ]);
      const outcome = outcomeOf(text.replace(/ \S+$/, ''), clock);
      expect(outcome).toEqual(typeof outcome === 'string' ? expect.stringContaining(`'${text}'`) : moment);
    });
    await fc.assert(property, { seed: zones.indexOf(zone), numRuns: 200 });
  },
);

test('any text gives a moment that has come, or a refusal', async () => {
  const pieces = '10|999999|0|:15|:| | |ago|m|h|w|yesterday|2026-12-26|0000-00-00|T|Z|+01:00|-|.|pm|a/b|an '.split('|');
  const property = fc.property(fc.string({ unit: fc.constantFrom(...pieces), minLength: 1, maxLength: 5 }), (text) => {
    const outcome = outcomeOf(text, berlin);
    const { time = 0 } = { time: undefined, ...(typeof outcome === 'object' && outcome) };
    expect(time).toBeLessThanOrEqual(berlin.now);
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});
