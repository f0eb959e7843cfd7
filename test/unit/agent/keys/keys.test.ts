// The decisions of the agent that brings keys back: which keys are meant, what becomes of each, and what the status learns.
import { describe, expect, test } from '@jest/globals';
import { KeySelection } from '../../../../src/agent/keys/key-range.ts';
import { HistoricalKeyStore } from '../../../../src/agent/keys/historical-keys.ts';
import {
  printableKeyName,
  OutcomeTally,
  decideKey,
  type KeyFacts,
  type KeyOutcome,
} from '../../../../src/agent/keys/outcome.ts';
import { quotaProblem } from '../../../../src/agent/keys/quota-check.ts';
import { seededIntegers } from '../../../support/builders/histories.ts';

const other = { hasOldValue: false, isCreatedSincePreview: false };
const same = { ...other, hasOldValue: true };

test.each<[string, Partial<KeyFacts>, string, string]>([
  ['is missing', {}, 'missing, written', 'missing, written'],
  ['has its value', { now: same, hasLeaseEnded: true }, 'unchanged', 'unchanged'],
  ['has another value', { now: other }, 'changed', 'changed, written'],
  ['was written since the preview', { now: other, isTouched: true }, 'writtenSince', 'writtenSince'],
  ['was deleted since the preview', { isTouched: true }, 'writtenSince', 'writtenSince'],
  [
    'an earlier agent has written',
    { now: { ...same, isCreatedSincePreview: true }, isTouched: true },
    'missing',
    'missing',
  ],
  ['has lost its lease', { hasLeaseEnded: true }, 'leaseEnded', 'leaseEnded'],
  ['is a lock with another owner', { now: other, hasLeaseEnded: true }, 'changed', 'leaseEnded'],
])('a key that %s, without and with overwrite', (_, facts, ...expected) => {
  const verdicts = [false, true].map((overwrite) =>
    decideKey({ isTouched: false, hasLeaseEnded: false, ...facts }, overwrite),
  );
  expect(verdicts.map(({ fate, writes }) => (writes ? `${fate}, written` : fate))).toEqual(expected);
});

describe('for any bytes', () => {
  const number = seededIntegers(33);
  const bytesOf = (most: number, from?: readonly number[]) =>
    Buffer.from(Array.from({ length: 1 + number(most) }, () => from?.[number(from.length)] ?? number(256)));
  const few = [0, 0x2f, 0x30, 0x7f, 0x80, 0xc3, 0xbf, 0xc0, 0xff];

  test.each(['/', '/0', '\u007f', 'ÿ', '\0'])('a range has the keys that begin with %j, or only that key', (text) => {
    const bytes = Buffer.from(text);
    const prefix = new KeySelection({ prefix: text });
    const key = new KeySelection({ key: text });
    for (const each of Array.from({ length: 2_000 }, () => bytesOf(3, few)))
      expect([prefix.has(each), key.has(each)]).toEqual([each.indexOf(bytes) === 0, each.equals(bytes)]);
  });

  test('the keys of the moment come once each, in the order of etcd', () => {
    using old = new HistoricalKeyStore(':memory:');
    const keys = Array.from({ length: 500 }, () => bytesOf(3, few));
    old.apply(keys.map((key) => ({ key, put: { value: bytesOf(300), lease: -1n } })));
    const found = new Array<Uint8Array>();
    const limits = { keys: 4, bytes: 300 };
    for (let some = old.nextBatch(undefined, limits); some.length > 0; some = old.nextBatch(found.at(-1), limits))
      found.push(...some.map(({ key }) => key));
    const hex = (key: Uint8Array) => Buffer.from(key).toString('hex');
    expect(found.map(hex)).toEqual([...new Set(keys.map(hex))].sort());
  });

  test('no name has a sign that a terminal obeys, and the answer fits into a termination message', () => {
    const fates: readonly KeyOutcome[] = ['missing', 'changed', 'leaseEnded', 'writtenSince', 'tooLarge'];
    for (const most of [2, 30, 2_000]) {
      const tally = new OutcomeTally();
      for (const fate of fates) for (let n = 0; n < 100; n += 1) tally.add(bytesOf(most), fate);
      expect(tally.counts.missing.count).toBe(100);
      expect(tally.counts.missing.names.join('')).toMatch(/^\P{C}+$/u);
      expect(Buffer.byteLength(JSON.stringify(tally.counts))).toBeLessThan(3_500);
    }
  });
});

test.each([
  ['/shop/käse', '/shop/käse'],
  ['/shop/a b', '"/shop/a b"'],
  ['/shop/\u001b[2J\n', String.raw`"/shop/\u{1b}[2J\u{a}"`],
  [`/${'a'.repeat(200)}/end`, `"/${'a'.repeat(39)}…${'a'.repeat(36)}/end"`],
])('the name of the key %j', (key, name) => {
  expect(printableKeyName(Buffer.from(key))).toBe(name);
});

test.each<[string, object, number, string | undefined]>([
  ['fit', {}, 400, undefined],
  ['would leave clients less than a tenth', {}, 401, 'quota'],
  ['would raise the alarm, because the file is large', { dbSize: 990n }, 10, 'quota'],
  ['meet an alarm', { errors: ['memberID:1 alarm:CORRUPT '] }, 1, 'CORRUPT'],
])('keys that %s', (_, status, size, word) => {
  const why = quotaProblem({ errors: [], dbSize: 500n, dbSizeInUse: 500n, ...status }, size, 1_000);
  expect(why?.match(/quota|CORRUPT/)?.[0]).toBe(word);
});
