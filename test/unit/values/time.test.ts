import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { isJustCreated, parseTimeMs } from '../../../src/values/time.ts';

const date = fc.date({ min: new Date(0), max: new Date('2100-01-01T00:00:00Z'), noInvalidDate: true });

test('a time reads the same with a comma, in lower case, with more digits, and in any zone', async () => {
  const property = fc.property(date, fc.integer({ min: 0, max: 14 }), (time, hours) => {
    const text = time.toISOString();
    const inZone = new Date(time.getTime() + hours * 3_600_000).toISOString();
    const offset = `999999+${String(hours).padStart(2, '0')}:00`;
    const forms = [text.replace('.', ','), text.toLowerCase(), inZone.replace('Z', offset).replace('.', ',')];
    expect(forms.map(parseTimeMs)).toEqual(forms.map(() => time.getTime()));
  });
  await fc.assert(property, { seed: 1 });
});

test.each(['2026-01-31T10:14:59:123Z', '2026-01-31T10:14:59 5Z', '2026-01-31T10:14:59', '2026-01-31', '5', ''])(
  '"%s" is no time',
  (text) => expect(parseTimeMs(text)).toBeNaN(),
);

test('an object that is dated in the future is not just created', () => {
  const now = Date.parse('2026-01-01T00:01:00Z');
  expect(['2026-01-01T00:00:00Z', '2026-02-01T00:00:00Z'].map((time) => isJustCreated(time, now))).toEqual([
    true,
    false,
  ]);
});
