// Runs a program and collects its stdout and stderr. A failure is returned like any other output.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';

/** Options for running a program in a test: its standard input, and a pattern in its output at which it is killed. */
export interface RunOptions {
  readonly input?: string;
  /** For a command that does not end by itself, such as a watch. */
  readonly until?: RegExp;
  /** Gets all output so far, each time that there is more. */
  readonly onOutput?: (output: string) => void;
  /** How long the program can run before it is killed. Default: a minute. */
  readonly timeoutMs?: number;
}

/** A function that runs etcdctl as one user, and resolves to its output, also after a failure. */
export type Etcdctl = (args: readonly string[], asked?: RunOptions) => Promise<string>;

/** A running child process with piped stdio, and a function that signals it. */
export interface StartedProcess {
  /** With three pipes. */
  readonly child: ChildProcess;
  kill(signal: NodeJS.Signals): void;
}

/** Sends a process its input, and resolves to its stdout and stderr together when it ends, whatever the exit code. */
export async function collectOutput(
  started: StartedProcess,
  { input = '', until, onOutput, timeoutMs = 60_000 }: RunOptions = {},
): Promise<string> {
  const { child } = started;
  const late = setTimeout(() => started.kill('SIGKILL'), timeoutMs);
  let said = '';
  for (const output of [child.stdout, child.stderr])
    output?.setEncoding('utf8').on('data', (text: string) => {
      said += text;
      onOutput?.(said);
      if (until?.test(said) === true) started.kill('SIGKILL');
    });
  child.stdin?.on('error', () => undefined).write(input);
  if (until === undefined) child.stdin?.end();
  await once(child, 'close').finally(() => clearTimeout(late));
  return said.trim();
}

/** Spawns a program as a child process with piped stdio. */
export function startProcess(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  cwd?: string,
): StartedProcess {
  const child = spawn(program, args, { env, cwd });
  return { child, kill: (signal) => void child.kill(signal) };
}
