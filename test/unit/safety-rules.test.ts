// test/safety-rules.yaml names the tests that hold safety rules. It follows when such a file moves.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';

const listed: Readonly<Record<string, unknown>> = parse(readFileSync('test/safety-rules.yaml', 'utf8'));

/**
 * Whether the file, or a contract suite that it imports, defines a test with an assertion. A table of a rule asserts
 * for its cases.
 */
function hasAssertions(file: string): boolean {
  const code = existsSync(file) ? readFileSync(file, 'utf8').replaceAll(/^\s*(\/\/|\/?\*).*$/gm, '') : '';
  const suites = [...code.matchAll(/ from '(\.[^']+\.contract\.ts)'/g)].map(([, path = '']) =>
    join(dirname(file), path),
  );
  return (
    /\btestRuleTable\(/.test(code) ||
    (/\b(test|linuxTest)[.(]/.test(code) && /\bexpect\w*\(/.test(code)) ||
    suites.some(hasAssertions)
  );
}

test('each file that holds a safety rule has tests with assertions', () => {
  expect(Object.keys(listed).filter((file) => !hasAssertions(file))).toEqual([]);
});

test('a file that is missing, or has no tests, does not count', () => {
  expect(['test/missing.test.ts', 'test/support/wording.ts'].filter(hasAssertions)).toEqual([]);
});

test('each file in the list has safety rules, as sentences', () => {
  const hasSentences = (rules: unknown) => Array.isArray(rules) && rules.every((rule) => typeof rule === 'string');
  expect(Object.keys(listed).filter((file) => !hasSentences(listed[file]))).toEqual([]);
});
