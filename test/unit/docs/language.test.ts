// Messages for the status are short, and have no words that only this project knows.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { lintText } from '../../support/wording.ts';

/** Braces with templates, and with up to `depth` more levels of braces inside. */
const braces = (depth: number): string => `\\{(?:[^\`{}]|\`[^\`]*\`${depth === 0 ? '' : `|${braces(depth - 1)}`})*\\}`;

/** The value in a template. */
const value = new RegExp(`\\$${braces(4)}`, 'g');

/** A comment, or a literal between single quotes, double quotes or backticks. */
const token = new RegExp(
  String.raw`\/\/.*|\/\*[^]*?\*\/|'((?:[^'\\\n]|\\.)*)'|"([^"\n]*)"|${'`'}((?:[^${'`'}$\\]|\\.|\$(?!\{)|${value.source})*)${'`'}`,
  'g',
);

/** The literals that are prose. A value in a template counts as one word. */
const messagesIn = (source: string): readonly string[] =>
  [...source.matchAll(token)]
    .map(([, single, double, template = '']) => single ?? double ?? template.replaceAll(value, 'VALUE'))
    .map((text) => text.replaceAll('\\`', '`'))
    .filter((text) => /[a-z]{2,} [a-z]{2,}/.test(text));

test('the messages of controllers and agents have at most 200 characters, and no house words', () => {
  const files = globSync(['src/{controllers,agent}/**/*.ts', 'src/crd/schema/messages.ts']);
  expect(files).toContain('src/crd/schema/messages.ts');
  const messages = files.flatMap((file) => messagesIn(readFileSync(file, 'utf8')));
  expect(messages.length).toBeGreaterThan(500);
  expect(messages.flatMap(lintText)).toEqual([]);
});

test.each([
  ['a long message is a fault', `'${'it waits '.repeat(23)}'`, 1],
  ['a house word is a fault', '`The ticket of ${name} is missing.`', 1],
  ['a comment can have house words', "// 'The ticket is missing.'", 0],
  ['a command can be long', `'To continue, run \`${'kubectl '.repeat(30)}\`.'`, 0],
])('%s', (_, source, faults) => {
  expect(messagesIn(source).flatMap(lintText)).toHaveLength(faults);
});
