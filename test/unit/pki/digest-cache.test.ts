import { expect, test } from '@jest/globals';
import { cacheByDigest, maxCachedResults, maxCachedTextLength } from '../../../src/pki/digest-cache.ts';

/** A cached function whose result is the number of computations so far. */
function counter() {
  let count = 0;
  return cacheByDigest<string[], number>(() => (count += 1));
}

test('computes once for the same texts, and again if one differs', () => {
  const cached = counter();
  expect([cached('a', 'b'), cached('a', 'b'), cached('a', 'c'), cached('ab', '')]).toEqual([1, 1, 2, 3]);
});

test('drops the least recently used result when it is full', () => {
  const cached = counter();
  for (let n = 1; n <= maxCachedResults; n += 1) cached(String(n));
  cached('1');
  cached('one more');
  expect([cached('1'), cached('2')]).toEqual([1, maxCachedResults + 2]);
});

test('keeps no result of a long text', () => {
  const cached = counter();
  const long = 'x'.repeat(maxCachedTextLength + 1);
  expect([cached(long), cached(long)]).toEqual([1, 2]);
});
