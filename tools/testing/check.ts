// The steps that need neither root nor a cluster.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { checkout } from '../build/catalog.mjs';
import { generatedFiles } from '../generate/crds.ts';
import { runJest, runProgram } from './programs.ts';
import type { Step, StepResult, Steps } from './stage.ts';

const rewriteHint = 'To rewrite what can be: npm run check -- --write';

/**
 * The steps of `npm run check`. With `write`, bad formatting and outdated files are rewritten first. Else nothing waits for the formatter, which takes
 * one core.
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

/** The screens in test/fixtures are what tests print, so only a run of the tests can write them. */
function runUnit(write: boolean): Promise<StepResult> {
  const tests = ['test/unit/', 'test/simulation/'];
  return write ? runJest(tests, ['--updateSnapshot'], { UPDATE_GOLDEN: '1' }) : runJest(tests, ['--ci']);
}

/** Incremental: only what has changed is checked again. */
const tscArgs = ['--project', '.', '--incremental', '--tsBuildInfoFile', 'node_modules/.cache/types.tsbuildinfo'];

function prettierArgs(write: boolean): readonly string[] {
  const known = ['--cache', '--cache-strategy=content', '--log-level=warn'];
  return write ? ['--write', ...known] : ['--check', ...known];
}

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
