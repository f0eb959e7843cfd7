// Runs the programs of node_modules with the Node that runs us, never with another that happens to be in the PATH.
import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkout } from '../build/catalog.mjs';
import type { StepResult } from './stage.ts';
import { countOfJest, failedJestFiles, failedJestTests, type JestResult } from './tally.ts';

/**
 * Runs a tool from node_modules as a check step. Passes when it exits with 0; its output is reported only when it does
 * not.
 */
export async function runProgram(script: string, args: readonly string[], advice: string): Promise<StepResult> {
  const child = spawn(process.execPath, [join(checkout, 'node_modules', script), ...args], {
    cwd: checkout,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  }
  const [code] = await once(child, 'close');
  if (code === 0) return { passed: 1, failed: 0, details: '' };
  return { passed: 0, failed: 1, details: `${output.trimEnd()}\n${advice}` };
}

/** Runs the tests in files whose path matches; Jest's own lines are shown while it runs. */
export async function runJest(
  patterns: readonly string[],
  options: readonly string[] = [],
  env: NodeJS.ProcessEnv = {},
): Promise<StepResult> {
  const { code, result } = await runJestProcess([...options, ...patterns], env);
  if (result === undefined) return { passed: 0, failed: 1, details: `Jest ended with ${code} and told no results` };
  return { ...countOfJest(result), details: failedJestTests(result).join('\n'), rerun: failedJestFiles(result) };
}

/** The Node.js flag that silences warnings about experimental features. */
const noWarningsFlag = '--disable-warning=ExperimentalWarning';

/** Starts Jest with ES modules, in the same Node.js as this process. */
const startJest = (args: readonly string[], stdio: StdioOptions, env: NodeJS.ProcessEnv = {}): ChildProcess =>
  spawn(process.execPath, [noWarningsFlag, '--experimental-vm-modules', jestProgram, ...args], {
    cwd: checkout,
    env: { ...process.env, ...env, NODE_OPTIONS: noWarningsFlag },
    stdio,
    // Only a test that hangs takes two hours. All contract tests can take more than one on a slow machine.
    timeout: 7_200_000,
  });

/** The path of Jest's command-line script. */
const jestProgram = join(checkout, 'node_modules/jest/bin/jest.js');

/** Runs Jest to its end. Resolves to its exit code and its JSON results, which are undefined if it wrote none. */
async function runJestProcess(args: readonly string[], env: NodeJS.ProcessEnv) {
  const folder = await mkdtemp(join(tmpdir(), 'jest-'));
  const results = join(folder, 'results.json');
  // Jest tells people on standard error; what it would say on the other is in the file.
  const child = startJest(['--json', `--outputFile=${results}`, ...args], ['ignore', 'ignore', 'inherit'], env);
  const [code]: unknown[] = await once(child, 'close');
  try {
    const result: JestResult = JSON.parse(await readFile(results, 'utf8'));
    return { code: String(code), result };
  } catch {
    return { code: String(code), result: undefined };
  } finally {
    await rm(folder, { recursive: true });
  }
}
