// Each command in the documents is run by a test, or is on a list with the reason why not.
import { describe, expect, test } from '@jest/globals';
import { runPlugin } from '../../../src/plugin/run.ts';
import { helpOf, isCommand } from '../../../tools/help.mjs';
import {
  blocksOf,
  commandsOf,
  untestedCommands,
  pages,
  testedByOf,
  type Command,
} from '../../support/documents/commands.ts';

const all = pages.flatMap(blocksOf).flatMap(commandsOf);
const at = (place: ReturnType<typeof testedByOf>) => all.filter((command) => testedByOf(command) === place);
const textsOf = (commands: readonly Command[]) => [...new Set(commands.map(({ text }) => text.replace(/ +#.*/, '')))];

test('commands are found', () => {
  const block = (text: string) => ({ page: '', language: '', text });
  const several = "a=$(b)\ncurl \\\n  x\nkubectl create -f - <<EOF\nkind: x\n\nEOF\nget -o='\nx\ny'\nlast";
  expect(commandsOf(block(several)).map(({ text }) => text)).toEqual([
    'a=$(b)',
    'curl \\\n  x',
    'kubectl create -f - <<EOF\nkind: x\n\nEOF',
    "get -o='\nx\ny'",
    'last',
  ]);
  expect(commandsOf(block('$ one\nOK\n$ two'))).toEqual([
    { text: 'one', output: 'OK' },
    { text: 'two', output: '' },
  ]);
  expect(all.length).toBeGreaterThan(50);
});

test.each([
  ['sh', 1],
  ['bash', 1],
  ['yaml', 0],
])('a block in %s has %d commands', (language, count) => {
  expect(commandsOf({ page: '', language, text: 'kubectl get pods' })).toHaveLength(count);
});

describe('a program knows the options of', () => {
  test.each(textsOf(at('help')).filter((text) => text.startsWith('npm ')))('%s', (text) => {
    const [, first = '', second = ''] = text.split(' ');
    const name = first === 'run' ? second : first;
    if (!isCommand(name)) throw new Error(`there is no command ${name}`);
    const options = text.match(/ --[a-z][\w-]*/g) ?? [];
    expect(options.filter((option) => !helpOf(name).includes(option))).toEqual([]);
  });

  test.each(textsOf(at('help')).filter((text) => text.startsWith('kubectl ')))('%s', async (text) => {
    const said: string[] = [];
    // After `--`, the option --help would be one of etcdctl, and the plugin would ask Kubernetes.
    const [, , ...args] = text.replace(/ -- .*/, '').split(' ');
    const help = args[0] === 'help' ? [] : ['--help'];
    expect(await runPlugin([...args, ...help], (words) => said.push(words))).toBe(0);
    expect(said.join('')).toContain('Usage: kubectl etcdc');
  });
});

test('each other command is run, or there is a reason why not', () => {
  const quickstart = blocksOf('docs/quickstart.md').flatMap(commandsOf);
  const followed = textsOf(quickstart.filter((command) => testedByOf(command) !== 'elsewhere'));
  const others = textsOf([...at('cluster'), ...at('elsewhere')]).filter((text) => !followed.includes(text));
  const reasonOf = (text: string) => Object.keys(untestedCommands).find((start) => text.startsWith(start));
  expect(others.filter((text) => reasonOf(text) === undefined)).toEqual([]);
  expect(new Set(others.map(reasonOf))).toEqual(new Set(Object.keys(untestedCommands)));
});
