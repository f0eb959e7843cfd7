// The package `yaml` reads what the plugin writes. test/contract/plugin/plugin-untrusted-text.test.ts gives the same to
// kubectl.
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { yamlComment, yamlDocument } from '../../../src/plugin/yaml.ts';
import { printableText } from '../../../src/values/printable.ts';
import { yamlPairs as pairs, yamlTexts as texts } from '../../support/builders/yaml-texts.ts';

const comment = yamlComment(texts);
const document = yamlDocument(pairs);

describe.each(['1.1', '1.2'] as const)('in YAML %s', (version) => {
  test('a comment adds no data', () => expect(parse(`${comment}a: b`, { version })).toEqual({ a: 'b' }));

  test('keys and values of a document stay as they are', () => expect(parse(document, { version })).toEqual(pairs));
});

test('each line of a comment starts with #, whichever characters end a line', () => {
  expect(comment.split(/[\n\r\u0085\u2028\u2029]/).filter((line) => !line.startsWith('#'))).toEqual(['']);
});

test('the escaping for the terminal finds nothing to change', () => {
  const all = `${comment}${document}`;
  expect(printableText(all)).toBe(all);
});
