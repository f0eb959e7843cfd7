import { expect, test } from '@jest/globals';
import { deepEqual } from '../../../src/values/deep-equal.ts';

test.each<[string, unknown, unknown]>([
  ['fields in another order', { a: 1, b: [2] }, { b: [2], a: 1 }],
  ['an undefined field and an absent one', { a: undefined, b: 1 }, { b: 1 }],
  ['different undefined fields', { a: undefined }, { b: undefined }],
  ['an undefined field inside a list', [{ a: { b: undefined } }], [{ a: {} }]],
  ['an undefined field with the name of an inherited one', { constructor: undefined }, {}],
  ['equal bigints', { id: 1n }, { id: 1n }],
])('%s: the same in both directions', (_, a, b) => {
  expect([deepEqual(a, b), deepEqual(b, a)]).toEqual([true, true]);
});

test.each<[string, unknown, unknown]>([
  ['an undefined field and another field with a value', { a: undefined }, { b: 1 }],
  ['the same inside a list', [{ x: { a: undefined } }], [{ x: { b: 1 } }]],
  ['an undefined field and a value', { a: undefined }, { a: 1 }],
  ['one more field', { a: 1 }, { a: 1, b: 2 }],
  ['a field with the name of an inherited one', JSON.parse('{"__proto__":{}}'), { b: 1 }],
  ['null and an absent field', { a: null }, {}],
  ['an empty object and an absent field', { a: {} }, {}],
  ['an empty list and an empty object', [], {}],
  ['items in another order', [1, 2], [2, 1]],
  ['one more item', [1], [1, undefined]],
  ['a number and its text', 1, '1'],
])('%s: different in both directions', (_, a, b) => {
  expect([deepEqual(a, b), deepEqual(b, a)]).toEqual([false, false]);
});
