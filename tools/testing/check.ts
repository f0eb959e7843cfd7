// The steps that need neither root nor a cluster.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { checkout } from '../build/catalog.mjs';
import { generatedFiles } from '../generate/crds.ts';
import { runJest, runProgram } from './programs.ts';
import type { Step, StepResult, Steps } from './stage.ts';

/** The advice that is printed when formatting or generated files are out of date. */
const rewriteHint = 'To rewrite what can be: npm run check -- --write';

/**
 * The steps of `npm run check`. With `write`, bad formatting and outdated files are rewritten first. Else nothing waits
 * for the formatter, which takes one core.
 */
export function checkSteps(write: boolean): Steps {
  const generated: Step = { name: 'generated', run: () => checkGenerated(write) };
  const others: readonly Step[] = [
    { name: 'format', run: () => runProgram('prettier/bin/prettier.cjs', [...prettierArgs(write), '.'], rewriteHint) },
    { name: 'lint', run: () => runProgram('oxlint/bin/oxlint', ['--deny-warnings'], 'No comment may silence a rule.') },
    { name: 'types', run: () => runProgram('typescript/bin/tsc', tscArgs, '') },
    { name: 'unit', run: () => runUnit(write) },
  ];
  return write ? [generated, ...others] : [generated, others];
}

/**
 * Runs the unit and simulation tests. With `write`, it updates snapshots and the golden files in test/fixtures, which
 * only a test run can produce.
 */
function runUnit(write: boolean): Promise<StepResult> {
  const tests = ['test/unit/', 'test/simulation/'];
  return write ? runJest(tests, ['--updateSnapshot'], { UPDATE_GOLDEN: '1' }) : runJest(tests, ['--ci']);
}

/** The arguments of tsc for an incremental type check: only what has changed is checked again. */
const tscArgs = ['--project', '.', '--incremental', '--tsBuildInfoFile', 'node_modules/.cache/types.tsbuildinfo'];

/** The arguments of Prettier to check the formatting, or with `write` to fix it. */
function prettierArgs(write: boolean): readonly string[] {
  const known = ['--cache', '--cache-strategy=content', '--log-level=warn'];
  return write ? ['--write', ...known] : ['--check', ...known];
}

/** Fails if a generated file differs from what its sources give. With `write`, rewrites it instead. */
async function checkGenerated(write: boolean): Promise<StepResult> {
  const outdated: string[] = [];
  for (const [path, wanted] of generatedFiles()) {
    const file = join(checkout, path);
    if ((await readFile(file, 'utf8').catch(() => undefined)) === wanted) continue;
    if (write) {
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, wanted);
    } else {
      outdated.push(path);
    }
  }
  if (outdated.length === 0) return { passed: 1, failed: 0, details: '' };
  return { passed: 0, failed: 1, details: `out of date: ${outdated.join(', ')}\n${rewriteHint}` };
}
