// Runs the programs of node_modules with the Node that runs us, never with another that happens to be in the PATH.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { sampleSeed } from '../../test/support/sampling.ts';
import { checkout } from '../build/catalog.mjs';
import type { Step, StepResult } from './stage.ts';
import {
  countOfJest,
  failedJestFiles,
  failedJestTests,
  relativePath,
  skippedJestTests,
  type JestResult,
} from './tally.ts';
import { testID } from './test-list.ts';
import { timeID, type Times } from './times.ts';

interface ProgramOptions {
  /** What to do after a failure. */
  readonly advice?: string;
  /** The program and its children get only the CPU time that other steps leave. */
  readonly lowPriority?: boolean;
}

/** Runs a script of the checkout as a step. Passes when it exits with 0; its output is reported only if it does not. */
export async function runProgram(
  script: string,
  args: readonly string[],
  { advice = '', lowPriority = false }: ProgramOptions = {},
): Promise<StepResult> {
  const child = spawn(process.execPath, [join(checkout, script), ...args], {
    cwd: checkout,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  if (lowPriority) lowerPriority(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  }
  const [code] = await once(child, 'close');
  if (code === 0) return { passed: 1, failed: 0, details: '' };
  return { passed: 0, failed: 1, details: `${output.trimEnd()}\n${advice}` };
}

function lowerPriority({ pid }: ChildProcess): void {
  if (pid !== undefined) setPriority(pid, constants.priority.PRIORITY_LOW);
}

export interface JestOptions extends Pick<ProgramOptions, 'lowPriority'> {
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** The step that runs these files, whose IDs have this stage. None without files: Jest would then run all tests. */
export function jestSteps(name: string, stage: string, files: readonly string[], options: JestOptions): Step[] {
  const idOf = (file: string) => testID(stage, file);
  const run = async () => {
    const { rerun = [], ...result } = await runJest(files, options);
    return { ...result, rerun: rerun.map(idOf) };
  };
  return files.length === 0 ? [] : [{ name, run, tests: files.map(idOf) }];
}

/** Runs the tests in these files; Jest's own lines are shown while it runs. */
async function runJest(files: readonly string[], options: JestOptions): Promise<StepResult> {
  const args = [...options.args, '--runTestsByPath', ...files];
  const { code, result, ownTimes } = await runJestProcess({ ...options, args });
  if (result === undefined) return { passed: 0, failed: 1, details: `Jest ended with ${code} and told no results` };
  const details = [...skippedJestTests(result), ...failedJestTests(result)].join('\n');
  return { ...countOfJest(result), details, rerun: failedJestFiles(result), times: timesOf(result, ownTimes) };
}

/** Jest's results, with the start and the end of each file in milliseconds. */
interface TimedResult extends JestResult {
  readonly testResults: readonly (JestResult['testResults'][number] & Record<'startTime' | 'endTime', number>)[];
}

/** The times of the files that have passed. `ownTimes`: those that test/support/globals.mjs has written. */
function timesOf({ testResults }: TimedResult, ownTimes: ReadonlyMap<string, number>): Times {
  return Object.fromEntries(
    testResults
      .filter(({ status }) => status === 'passed')
      .map(({ name, startTime, endTime }) => [
        timeID(relativePath(name)),
        ownTimes.get(name) ?? (endTime - startTime) / 1000,
      ]),
  );
}

/** The Node.js flag that silences warnings about experimental features. */
const noWarningsFlag = '--disable-warning=ExperimentalWarning';

/** Starts Jest with ES modules, in the same Node.js as this process. */
function startJest({ args, env, lowPriority = false }: JestOptions): ChildProcess {
  const child = spawn(process.execPath, [noWarningsFlag, '--experimental-vm-modules', jestProgram, ...args], {
    cwd: checkout,
    // A commit during the run must not change the sample.
    env: { ...process.env, SAMPLE_SEED: sampleSeed, ...env, NODE_OPTIONS: noWarningsFlag },
    // Jest tells people on standard error; what it would say on the other is in the file of results.
    stdio: ['ignore', 'ignore', 'inherit'],
    // Only a test that hangs takes two hours, unless other steps keep the CPU from it.
    timeout: lowPriority ? undefined : 7_200_000,
  });
  if (lowPriority) lowerPriority(child);
  return child;
}

/** The path of Jest's command-line script. */
const jestProgram = join(checkout, 'node_modules/jest/bin/jest.js');

/** Runs Jest to its end. Resolves to its exit code and its JSON results, which are undefined if it wrote none. */
async function runJestProcess(options: JestOptions) {
  const folder = await mkdtemp(join(tmpdir(), 'jest-'));
  const results = join(folder, 'results.json');
  const times = join(folder, 'times.jsonl');
  await writeFile(times, '');
  const child = startJest({
    ...options,
    args: ['--json', `--outputFile=${results}`, ...options.args],
    env: { ...options.env, TEST_TIMES: times },
  });
  const [code]: unknown[] = await once(child, 'close');
  try {
    const result: TimedResult = JSON.parse(await readFile(results, 'utf8'));
    const lines = (await readFile(times, 'utf8')).split('\n').filter((line) => line !== '');
    return { code: String(code), result, ownTimes: new Map<string, number>(lines.map((line) => JSON.parse(line))) };
  } catch {
    return { code: String(code), result: undefined };
  } finally {
    await rm(folder, { recursive: true });
  }
}
