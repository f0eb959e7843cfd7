// The steps that need neither root nor a cluster.
import { outdatedFiles, rewriteOutdatedFiles } from '../generate/outdated.ts';
import { jestSteps, runProgram, type JestOptions } from './programs.ts';
import type { Step, StepResult } from './stage.ts';
import { unitTests } from './unit.ts';

/** The advice that is printed when the formatting is wrong. */
const rewriteHint = 'To rewrite it: npx oxfmt --write';

/** The steps of `npm run check` that run no tests. With `write`, they rewrite bad formatting and outdated files. */
export function staticSteps(write = false): readonly [generated: Step, ...others: Step[]] {
  const program = (name: string, script: string, args: readonly string[], advice = ''): Step => ({
    name,
    run: () => runProgram(`node_modules/${script}`, args, { advice }),
  });
  return [
    { name: 'generated', run: () => checkGenerated(write) },
    program('format', 'oxfmt/bin/oxfmt', [write ? '--write' : '--check'], rewriteHint),
    program('lint', 'oxlint/bin/oxlint', ['--deny-warnings'], 'No comment may silence a rule.'),
    program('types', 'typescript/bin/tsc', tscArgs),
  ];
}

/** The steps that run these files of unit tests and simulations. */
export function unitSteps(files: readonly string[], write = false): readonly Step[] {
  const chosen = unitTests.filter(({ file }) => files.includes(file));
  return (['unit', 'controllers'] as const).flatMap((name) => {
    const own = chosen.filter(({ step }) => step === name).map(({ file }) => file);
    const background = name === 'controllers';
    const steps = jestSteps(name, 'unit', own, { ...jestOptions(write), lowPriority: background });
    return steps.map((step) => ({ ...step, background }));
  });
}

/** With `write`, Jest updates snapshots and the golden files in test/fixtures, which only a test run can produce. */
const jestOptions = (write: boolean): JestOptions =>
  write ? { args: ['--updateSnapshot'], env: { UPDATE_GOLDEN: '1' } } : { args: ['--ci'] };

/** Only what has changed is checked again. One checker, because each further one resolves the same types again. */
const tscArgs = [
  '--project',
  '.',
  '--checkers',
  '1',
  '--incremental',
  '--tsBuildInfoFile',
  'node_modules/.cache/types.tsbuildinfo',
];

/** Fails if a generated file differs from what its sources give. With `write`, rewrites it first. */
async function checkGenerated(write: boolean): Promise<StepResult> {
  if (write) await rewriteOutdatedFiles();
  const outdated = [...(await outdatedFiles()).keys()];
  if (outdated.length === 0) return { passed: 1, failed: 0, details: '' };
  return { passed: 0, failed: 1, details: `out of date: ${outdated.join(', ')}\nTo rewrite them: npm run generate` };
}
