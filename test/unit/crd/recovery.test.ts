// How long a member is waited for, as the spec says it.
import { describe, expect, test } from '@jest/globals';
import { replaceAfterMs } from '../../../src/crd/helpers/recovery.ts';
import { exampleSpec } from '../controllers/cluster/desired/example.ts';

const read = (replaceAfter: string) => replaceAfterMs(exampleSpec({ recovery: { replaceAfter } }));

describe('replaceAfter', () => {
  test.each([
    ['10s', 10_000],
    ['90s', 90_000],
    ['5m', 300_000],
    ['720h', 2_592_000_000],
  ])('%s is %d ms', (text, ms) => {
    expect(read(text)).toBe(ms);
  });

  test('Never is no time', () => {
    expect(read('Never')).toBeUndefined();
  });
});
