// The program behind `npm run mutants`.
import { parseArgs } from 'node:util';
import { errorMessage } from '../../src/errors.ts';
import { runMutants, type MutantOptions } from '../testing/mutants.ts';
import { runSteps } from '../testing/stage.ts';
import { formatSummary } from '../testing/tally.ts';

const printLine = (line: string) => console.log(line);
/** The parsed command line of `npm run mutants`. */
const options = parseArgsOrExit(process.argv.slice(2));
/** The numbers of passed and failed mutation tests. */
const total = await runSteps([{ name: 'mutants', run: () => runMutants(options, printLine) }], printLine);
if (total.passed + total.failed === 0) console.error(`no mutant has "${options.only ?? ''}" in its name`);
printLine(formatSummary(total));
process.exitCode = total.failed > 0 || total.passed === 0 ? 1 : 0;

/** Parses the arguments of `npm run mutants`. Prints the error and exits with 2 if one is invalid. */
function parseArgsOrExit(args: readonly string[]): MutantOptions {
  try {
    return parseArgs({ args: [...args], options: { only: { type: 'string' } } }).values;
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm run mutants -- --help`);
    return process.exit(2);
  }
}
