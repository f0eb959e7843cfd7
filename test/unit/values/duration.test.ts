// Durations as people write them, and as etcd gets them.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { durationMs, toGoDuration } from '../../../src/values/duration.ts';
import { anyDuration } from '../../support/builders/spellings.ts';

test.each([
  ['30d', '720h'],
  ['1w', '168h'],
  ['1.5h', '90m'],
  ['1.5d', '36h'],
  ['1h30m', '90m'],
  ['1d12h', '36h'],
  ['2160h0m0s', '2160h'],
  ['05m', '5m'],
  ['1.1s', '1100ms'],
  ['60m', '60m'],
  ['3600s', '3600s'],
  ['0s', '0s'],
])('%s is %s', (typed, plain) => {
  expect([toGoDuration(typed), durationMs(typed)]).toEqual([plain, durationMs(plain)]);
});

test.each(['', '30', 'd', '30 days', '30 d', '30D', '1y', '6mo', '-1h', '1h1d', '1,5h'])('"%s" is none', (text) => {
  expect(durationMs(text)).toBeNaN();
});

test('the plain spelling of any duration is as long, and has one unit of Go', async () => {
  const validDuration = anyDuration.filter((text) => durationMs(text) < 3e11);
  const property = fc.property(validDuration, (text) => {
    const plain = toGoDuration(text);
    const [, count, unit = ''] = /^(\d+)(ms|s|m|h)$/.exec(plain) ?? [];
    expect(Number(count) * durationMs(`1${unit}`)).toBe(durationMs(text));
    expect(toGoDuration(plain)).toBe(plain);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_500 });
});
