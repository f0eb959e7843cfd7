// The command line: help that fits on a screen, and mistakes that end with a sentence.
import { describe, expect, test } from '@jest/globals';
import { commands } from '../../../src/plugin/commands.ts';
import { completions } from '../../../src/plugin/completion.ts';
import { runPlugin } from '../../../src/plugin/run.ts';

async function said(...args: readonly string[]): Promise<string> {
  const texts: string[] = [];
  expect(await runPlugin(args, (text) => texts.push(text))).toBe(0);
  return texts.join('');
}

const names = Object.keys(commands);

test.each([[], ['help'], ['--help'], ['-h']])('the overview has all commands: %j', async (...args) => {
  const text = await said(...args);
  expect(names.filter((name) => !text.includes(`  ${name} `))).toEqual([]);
  expect(text.split('\n').filter((line) => line.length > 100)).toEqual([]);
});

test.each(names)('%s --help has its usage and options', async (name) => {
  const text = await said(name, '--help');
  expect(text).toContain(`Usage: kubectl etcdc ${name} `);
  expect(Object.keys(commands[name]?.options ?? {}).filter((option) => !text.includes(`--${option}`))).toEqual([]);
  expect(text.split('\n').filter((line) => line.length > 100)).toEqual([]);
});

describe('refused', () => {
  test.each([
    [['stauts'], /^There is no command stauts\./],
    [['status', '--wide'], /Unknown option '--wide'\. Run `kubectl etcdc status --help` to see all options\.$/],
    [['pause'], /^Stops all changes .*Usage: kubectl etcdc pause NAME/s],
    [['pause', 'a', 'b'], /Usage: kubectl etcdc pause NAME/],
    [['ctl', 'etcd', 'get', '/', '--prefix'], /^Unknown option '--prefix'\. Put -- before the arguments/],
    [['ctl', 'etcd'], /Usage: kubectl etcdc ctl NAME -- ARGUMENTS/],
  ])('%j', async (args, sentence) => {
    await expect(runPlugin(args, () => undefined)).rejects.toMatchObject({
      name: 'CliError',
      message: expect.stringMatching(sentence),
    });
  });
});

test.each([
  [['rep'], ['replace-login', 'replace-member', 'report', ':4']],
  [
    ['rotate-ca', 'etcd', '--w'],
    ['--wait', ':4'],
  ],
  [['rotate-ca', '-n', ''], [':4']],
  [['nothing', ''], [':4']],
  // The shell completes the name of the file.
  [['plan', ''], []],
  [['credentials', 'shop', ''], []],
])('after %j follows %j', async (words, lines) => {
  expect(await completions(words)).toEqual(lines);
});
