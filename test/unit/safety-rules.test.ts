// test/safety-rules.yaml names the tests that hold safety rules. It follows when such a file moves.
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';

const listed: Readonly<Record<string, unknown>> = parse(readFileSync('test/safety-rules.yaml', 'utf8'));

test('each file of tests that holds a safety rule exists', () => {
  expect(Object.keys(listed).filter((file) => !existsSync(file))).toEqual([]);
});

test('each file in the list has safety rules, as sentences', () => {
  const hasSentences = (rules: unknown) => Array.isArray(rules) && rules.every((rule) => typeof rule === 'string');
  expect(Object.keys(listed).filter((file) => !hasSentences(listed[file]))).toEqual([]);
});
