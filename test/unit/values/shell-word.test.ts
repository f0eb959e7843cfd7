// Real shells read the quoted words.
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { shellQuote } from '../../../src/values/shell-word.ts';
import { restrictBash, untrustedTexts } from '../../support/builders/untrusted-text.ts';

const texts = await untrustedTexts(2_000);
const script = `printf '%s\\0' ${texts.map(shellQuote).join(' ')}\n`;

const wordsIn = (shell: string, ...setup: string[]): readonly string[] =>
  execFileSync(shell, { input: [...setup, script].join('\n'), encoding: 'utf8' })
    .split('\0')
    .slice(0, -1);

test('bash reads each text as one word, unchanged', () => {
  expect(wordsIn('bash', restrictBash)).toEqual(texts);
});

test('also with the history expansion of an interactive bash', () => {
  expect(wordsIn('bash', 'unset HISTFILE', restrictBash, 'set -o history -o histexpand')).toEqual(texts);
});

test("sh reads each text as one word, at worst with the escapes of $'…' as text", () => {
  // sh has no restricted mode, so it gets only a script that bash has read as words.
  expect(wordsIn('bash', restrictBash)).toEqual(texts);
  const words = wordsIn('sh');
  const undecoded = texts.map((text) => shellQuote(text).replace(/^\$'(.*)'$/, '$$$1'));
  expect(words).toHaveLength(texts.length);
  expect(words.filter((word, index) => word !== texts[index] && word !== undecoded[index])).toEqual([]);
});

test('a word has no control character, and no backtick that would end a command in a message', () => {
  expect(texts.map(shellQuote).filter((word) => /[\p{C}\p{Zl}\p{Zp}`]/u.test(word))).toEqual([]);
});

test.each([
  ['statefulset/etcd-0', 'statefulset/etcd-0'],
  ['--context=prod', '--context=prod'],
  ['/shop/a b', "'/shop/a b'"],
  ['/läden/東京', "'/läden/東京'"],
  ['', "''"],
])('%j stays readable', (text, word) => {
  expect(shellQuote(text)).toBe(word);
});
