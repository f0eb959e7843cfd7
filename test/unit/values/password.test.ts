// The password in a Secret.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  passwordFlawsOf,
  passwordHintOf,
  decodePassword,
  withoutFinalLineBreak,
  type PasswordFlaw,
} from '../../../src/values/password.ts';

const base64 = (content: string | Buffer): string => Buffer.from(content).toString('base64');

test.each<[string, string | Buffer, boolean, PasswordFlaw[]]>([
  ['spaces and a byte order mark belong to it', '\uFEFF pass word ', true, []],
  ['the line break at the end of a file belongs to it', 'secret\r\n', true, ['LineBreak']],
  ['72 bytes fit', 'ä'.repeat(36), true, []],
  ['the limit counts bytes', `${'ä'.repeat(36)}\n`, true, ['TooLong', 'LineBreak']],
  ['an empty file has none', '', false, ['Empty']],
  ['only a line break is none', '\n', false, ['Empty']],
  ['bytes that are no text are none', Buffer.from([0xff, 0x31]), false, ['NoText']],
])('%s', (_, content, isPassword, flaws) => {
  expect(decodePassword(base64(content))).toBe(isPassword ? content : undefined);
  expect(passwordFlawsOf(base64(content))).toEqual(flaws);
});

test.each([
  ['\uFEFFä \r\n', '\uFEFFä '],
  ['a\n\n', 'a\n'],
  ['a\r', 'a\r'],
])('without its final line break, %j is %j', (content, password) => {
  expect(withoutFinalLineBreak(base64(content))).toBe(base64(password));
});

test.each<[string, string | Buffer, string]>([
  ['echo', 'secret\n', 'ends with a line break'],
  ['a file from Windows', 'secret\r\n', 'ends with a line break (CR LF)'],
  ['such a file through $(cat)', 'secret\r', 'ends with a carriage return'],
  ['echo of cmd.exe', 'secret ', 'ends with white space'],
  ['a pasted value', '\tsecret', 'starts with white space'],
  ['Notepad', '\uFEFFsecret', 'starts with a byte order mark'],
  ['> of PowerShell', Buffer.from('\uFEFFsecret\r\n', 'utf16le'), 'is in UTF-16'],
  ['UTF-16 without a mark', Buffer.from('secret', 'utf16le').swap16(), 'is in UTF-16'],
  ['a web page', 'sec\u200Bret', 'has a control or spacing character'],
  ['base64 that wraps its lines', 'sec\nret', 'has a control or spacing character'],
])('the hint names what %s leaves in a password', (_, content, words) => {
  expect(passwordHintOf(base64(content))).toBe(`The password ${words}, which a terminal does not show.`);
});

test.each(['', 'secret', 'two words', 'pässwört😀'])('%j has no hint', (content) => {
  expect(passwordHintOf(base64(content))).toBeUndefined();
});

test('a hint does not depend on the visible characters', async () => {
  const visible = fc.stringMatching(/^[!-~]{1,40}$/);
  const invisible = fc.constantFrom('', ' ', '\n', '\r\n', '\uFEFF', '\u00A0');
  const property = fc.property(invisible, visible, invisible, (before, text, after) => {
    expect(passwordHintOf(base64(before + text + after))).toBe(passwordHintOf(base64(`${before}x${after}`)));
  });
  await fc.assert(property, { seed: 1 });
});
