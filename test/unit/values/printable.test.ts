import { describe, expect, test } from '@jest/globals';
import {
  hangingIndent,
  printable,
  printableJSON,
  printableLines,
  printableText,
} from '../../../src/values/printable.ts';
import { truncate } from '../../../src/values/sentence.ts';
import { commandsIn, controlCharacter, untrustedTexts } from '../../support/builders/untrusted-text.ts';

const texts = await untrustedTexts(2_000);

test('no control character is left, and each text is one line', () => {
  const output = printableLines(texts);
  expect(output).not.toMatch(controlCharacter);
  expect(output.split('\n')).toHaveLength(texts.length + 1);
});

test('escaping twice changes nothing more', () => {
  expect(texts.map((text) => printableText(printable(text)))).toEqual(texts.map(printable));
});

test.each(['Größe: 東京', 'שלום', 'می\u200Cخواهم', '👩\u200D💻 ❤\uFE0F', 'a\tb', String.raw`C:\etcd "a"`])(
  '%s stays as it is',
  (text) => expect(printable(text)).toBe(text),
);

test('the reader sees which character it was', () => {
  expect(printableText('a\u001B[31m\r\nb\rc\u202E')).toBe('a\\u{1b}[31m\nb\\u{d}c\\u{202e}');
});

test('only the first line of a message starts at the margin', () => {
  expect(hangingIndent('panic\nmain.go:1')).toEqual(['panic', '    main.go:1']);
});

test('JSON keeps its data', () => {
  const data = texts.map((text) => ({ [text]: text }));
  const json = printableJSON(JSON.stringify(data, undefined, 2));
  expect(json).not.toMatch(controlCharacter);
  expect(JSON.parse(json)).toEqual(data);
});

describe('a truncated message', () => {
  const message = 'Run `kubectl delete statefulset/a --cascade=orphan`, 😀 then `kubectl delete pod a-10`.';
  const lengths = Array.from({ length: message.length + 1 }, (_, index) => index + 1);

  test('has only whole commands and whole characters, at each length', () => {
    for (const length of lengths) {
      const text = truncate(message, length);
      expect(text.length).toBeLessThanOrEqual(length);
      expect(text.isWellFormed()).toBe(true);
      expect(commandsIn(message)).toEqual(expect.arrayContaining([...commandsIn(text)]));
    }
  });

  test('keeps all that fits', () => {
    expect([truncate(message, message.length), truncate(message, 54), truncate('a `b c d', 6)]).toEqual([
      message,
      'Run `kubectl delete statefulset/a --cascade=orphan`, …',
      'a `b …',
    ]);
  });
});
