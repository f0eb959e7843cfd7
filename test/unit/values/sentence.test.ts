import { expect, test } from '@jest/globals';
import { truncate } from '../../../src/values/sentence.ts';

test.each([
  ['keeps a text that fits', 'abcde', 'abcde'],
  ['counts the ellipsis', 'abcdef', 'abcd…'],
  ['leaves out a command that does not fit', 'a `b c d`', 'a …'],
  ['does not split a character', 'abc😀d', 'abc…'],
])('truncation %s', (_, text, expected) => {
  expect(truncate(text, 5)).toBe(expected);
});
