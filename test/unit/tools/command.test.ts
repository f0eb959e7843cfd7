// A long command, and what is left of it when it fails.
import { expect, test } from '@jest/globals';
import { runStreaming } from '../../../tools/build/command.ts';

const run = (command: readonly string[], onLine: (line: string) => void = () => undefined) =>
  runStreaming(command, { cwd: '/', env: process.env, onLine });

test('each line is handed on', async () => {
  const lines: string[] = [];
  await run(['sh', '-c', 'echo one; echo two'], (line) => lines.push(line));
  expect(lines).toEqual(['one', 'two']);
});

test('a failure says how, where and the last words', async () => {
  await expect(run(['sh', '-c', 'echo "main.go:3: no such thing" >&2; exit 3'])).rejects.toThrow(
    /^main\.go:3: no such thing\nended with 3, in \/$/,
  );
});

test('a command that is not there is an error, not a wait', async () => {
  await expect(run(['/nowhere/at/all'])).rejects.toThrow('ENOENT');
});
