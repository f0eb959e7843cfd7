// The steps that need neither root nor a cluster.
import { outdatedFiles, rewriteOutdatedFiles } from '../generate/outdated.ts';
import { runJest, runProgram, type JestOptions } from './programs.ts';
import type { Step, StepResult, Steps } from './stage.ts';
import { unitTests, type UnitTest } from './unit.ts';

/** The advice that is printed when the formatting is wrong. */
const rewriteHint = 'To rewrite what can be: npm run check -- --write';

export interface CheckOptions {
  /** Bad formatting and outdated files are rewritten first. */
  readonly write?: boolean;
  /** Also the unit tests of the level `extended`. */
  readonly extended?: boolean;
}

/** The steps of `npm run check`. */
export function checkSteps({ write = false, extended = false }: CheckOptions = {}): Steps {
  const filesOf = (name: UnitTest['step']) =>
    unitTests().flatMap(({ file, step, isExtended }) => (step === name && (extended || !isExtended) ? file : []));
  const generated: Step = { name: 'generated', run: () => checkGenerated(write) };
  const others: readonly Step[] = [
    { name: 'format', run: () => runProgram('oxfmt/bin/oxfmt', [write ? '--write' : '--check'], rewriteHint) },
    { name: 'lint', run: () => runProgram('oxlint/bin/oxlint', ['--deny-warnings'], 'No comment may silence a rule.') },
    { name: 'types', run: () => runProgram('typescript/bin/tsc', tscArgs, '') },
    { name: 'unit', run: () => runJest(filesOf('unit'), jestOptions(write)) },
    {
      name: 'controllers',
      background: true,
      run: () => runJest(filesOf('controllers'), { ...jestOptions(write), lowPriority: true }),
    },
  ];
  return write ? [generated, ...others] : [generated, others];
}

/** With `write`, Jest updates snapshots and the golden files in test/fixtures, which only a test run can produce. */
const jestOptions = (write: boolean): JestOptions =>
  write
    ? { args: ['--updateSnapshot', '--runTestsByPath'], env: { UPDATE_GOLDEN: '1' } }
    : { args: ['--ci', '--runTestsByPath'] };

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
