// Runs a command line.
import { parseCommandLine } from './command-line.ts';
import { kubectlWith, type Invocation } from './command.ts';
import { printsData } from './output.ts';
import { writeError } from './terminal.ts';

/** Resolves to the exit code. */
export async function runPlugin(
  words: readonly string[],
  print: Invocation['print'],
  ask?: Invocation['ask'],
): Promise<number> {
  const line = parseCommandLine(words);
  if ('help' in line) {
    print(line.help);
    return 0;
  }
  return (await line.command.run(invocationOf(line, { print, warn: writeError, ask }))) ?? 0;
}

export const invocationOf = (
  { args, options }: Pick<Invocation, 'args' | 'options'>,
  terminal: Pick<Invocation, 'print' | 'warn' | 'ask'>,
): Invocation => ({
  ...terminal,
  kubectl: kubectlWith(options),
  args,
  options,
  say: printsData({ options }) ? terminal.warn : terminal.print,
});
