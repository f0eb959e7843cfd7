// Start scripts are read as a shell reads them.
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { readScript } from '../../../../src/plugin/move-in/shell.ts';
import { restrictBash } from '../../../support/builders/untrusted-text.ts';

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

const oneToThree = (part: fc.Arbitrary<string>) =>
  fc.array(part, { minLength: 1, maxLength: 3 }).map((parts) => parts.join(''));
const anyWord = fc
  .tuple(fc.constantFrom(...gaps), oneToThree(fc.constantFrom(...pieces)))
  .map(([gap, word]) => gap + word);
const anyCommand = fc.tuple(oneToThree(anyWord), fc.constantFrom(...ends)).map(([words, end]) => `show${words}${end}`);
const anyScript = fc
  .tuple(fc.nat(300), oneToThree(anyCommand))
  .map(([n, commands]) => `A=v${String(n)}\n${commands}show end\n`);

test('made-up scripts have the words that sh finds', async () => {
  // One shell runs many scripts, because starting it takes most of the time.
  const property = fc.property(fc.array(anyScript, { minLength: 1, maxLength: 60, size: 'max' }), (scripts) => {
    const input = `${restrictBash}\nshow() { printf '%s|' "$@"; printf '~'; }\n${scripts.join('')}`;
    const ofShell = execFileSync('bash', ['--posix'], { input, encoding: 'utf8', env: {} }).split(/(?<=end\|~)/);
    const read = scripts.map((script) =>
      readScript(script, new Map())
        .commands.map(([, ...words]) => `${words.join('|')}|~`)
        .join(''),
    );
    expect(read).toEqual(ofShell);
  });
  await fc.assert(property, { seed: 1, numRuns: 12, plugins: [fc.unbiased()] });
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
