// Start scripts are read as a shell reads them.
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { readScript } from '../../../../src/plugin/move-in/shell.ts';
import { seededIntegers } from '../../../support/builders/histories.ts';

const pieces = [
  'a',
  '--b=1',
  'x#y',
  "'c $A; d'",
  "'\"'",
  '"e $A # f"',
  '"${A}g\\""',
  '"\\$A"',
  '\\;',
  '\\ ',
  '${B:-h}',
  '-$A-',
  '"\n"',
];
const gaps = [' ', '  \t', ' \\\n  '];
const ends = ['\n', '; ', ' && ', " # it's a comment\n"];

test('made-up scripts have the words that sh finds', () => {
  const scripts = Array.from({ length: 300 }, (_, seed) => {
    const next = seededIntegers(seed);
    const one = (all: readonly string[]) => all[next(all.length)] ?? '';
    const some = (part: () => string) => Array.from({ length: 1 + next(3) }, part).join('');
    const word = () => `${one(gaps)}${some(() => one(pieces))}`;
    return `A=v${String(seed)}\n${some(() => `show${some(word)}${one(ends)}`)}show end\n`;
  });
  const input = `show() { printf '%s|' "$@"; printf '~'; }\n${scripts.join('')}`;
  const ofShell = execFileSync('/bin/sh', { input, encoding: 'utf8', env: {} }).split(/(?<=end\|~)/);
  const read = scripts.map((script) =>
    readScript(script, new Map())
      .commands.map(([, ...words]) => `${words.join('|')}|~`)
      .join(''),
  );
  expect(read).toEqual(ofShell);
});

test.each(['"open', "it's", '$(a (b', '\\', '${', '`', '"$(a "b")"', '$('.repeat(2000)])(
  'a broken script throws nothing: %#',
  (text) => {
    expect(readScript(`etcd --a=1\n${text}`, new Map()).commands[0]).toEqual(['etcd', '--a=1']);
  },
);

test('what only the running shell knows keeps its $', () => {
  expect(readScript('etcd $(cat /a; b) "$IP"', new Map()).commands).toEqual([['etcd', '$(cat /a; b)', '$IP']]);
});
