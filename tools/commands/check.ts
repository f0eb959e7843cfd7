// The program behind `npm run check`: every step, also after one that failed, each with its time.
import { checkSteps } from '../testing/check.ts';
import { runSteps } from '../testing/stage.ts';
import { formatSummary } from '../testing/tally.ts';

/** The command-line arguments of `npm run check`. */
const args = process.argv.slice(2);
/** The arguments that `npm run check` does not accept. */
const unknownArgs = args.filter((arg) => arg !== '--write');
if (unknownArgs.length > 0) {
  console.error(`check takes no ${unknownArgs.join(' ')}: see npm run check -- --help`);
  process.exit(2);
}

/** Slow tests have snapshots and golden files too, so a rewrite runs them. */
const write = args.includes('--write');
/** The numbers of passed and failed checks over all steps of `npm run check`. */
const total = await runSteps(checkSteps({ write, extended: write }), (line) => console.log(line));
console.log(formatSummary(total));
process.exitCode = total.failed === 0 ? 0 : 1;
