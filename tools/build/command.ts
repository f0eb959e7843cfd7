// Runs a long command and hands on each line that it writes. The last lines are shown when it fails.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** How many of a command's last output lines go into the error when it fails. */
const linesKeptForAnError = 30;

/** The options for running a long command: its folder, its environment, and a callback for each output line. */
export interface StreamingOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly onLine: (line: string) => void;
}

/** Runs the command, and passes on each line of its output. Rejects unless it exits with 0. */
export async function runStreaming(command: readonly string[], { cwd, env, onLine }: StreamingOptions): Promise<void> {
  const [file = '', ...args] = command;
  const child = spawn(file, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = Promise.withResolvers<number | NodeJS.Signals | null>();
  child.once('error', ended.reject);
  child.once('close', (code, signal) => ended.resolve(code ?? signal));
  let lastLines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    createInterface({ input: stream }).on('line', (line) => {
      lastLines = [...lastLines, line].slice(-linesKeptForAnError);
      onLine(line);
    });
  }
  const ending = await ended.promise;
  if (ending !== 0) throw new Error(`${lastLines.join('\n')}\nended with ${ending}, in ${cwd}`);
}
