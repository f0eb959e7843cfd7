// What people typed for the previous release is still understood.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { optionsOf } from '../../../src/plugin/command.ts';
import { commands } from '../../../src/plugin/commands.ts';
import { runPlugin } from '../../../src/plugin/run.ts';
import { readConfig } from '../../../src/process/config.ts';
import { helpOf, isCommand } from '../../../tools/help.mjs';
import { releasedText } from '../../support/released.ts';

type Fields = Record<string, unknown>;
type Start = { title: string; args: string[]; environment: Record<string, string>; config: Fields };
type PluginCommand = { name: string; words: [number, number]; options: Record<string, Fields> };

const starts: Start[] = parse(releasedText('flags.yaml'));
const plugin: PluginCommand[] = parse(releasedText('plugin.yaml'));
const npmRun: Record<string, string[]> = parse(releasedText('npm-run.yaml'));

test.each(starts)('the operator has the same settings with $title', ({ args, environment, config }) => {
  expect(readConfig(args, environment, () => '')).toMatchObject(config);
});

test.each(plugin)(
  'kubectl etcdc $name takes its words and options',
  async ({ name, words: [least, most], options }) => {
    const today = commands[name];
    expect(today?.argCount[0]).toBeLessThanOrEqual(least);
    expect(today?.argCount[1]).toBeGreaterThanOrEqual(most);
    const withAnyHelp = Object.entries(options).map(([option, form]) => [
      option,
      { ...form, does: expect.any(String) },
    ]);
    expect(today && optionsOf(today)).toMatchObject(Object.fromEntries(withAnyHelp));
    const ofAll = ['-n', 'a', '--namespace=a', '--context=b', '--kubeconfig=c', '-h', '--help'];
    expect(await runPlugin([name, ...ofAll], () => undefined)).toBe(0);
  },
);

test.each(Object.entries(npmRun))('npm run %s exists, and its help lists its options', (name, options) => {
  expect(JSON.parse(readFileSync('package.json', 'utf8'))).toHaveProperty(['scripts', name]);
  if (!isCommand(name)) throw new Error(`there is no command ${name}`);
  expect(options.filter((option) => !helpOf(name).includes(`\n  ${option} `))).toEqual([]);
});
