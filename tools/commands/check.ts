// The program behind `npm run check`: every step, also after one that failed, each with its time.
import { staticSteps, unitSteps } from '../testing/check.ts';
import { rerunCommand } from '../testing/options.ts';
import { runSteps } from '../testing/stage.ts';
import { formatSummary } from '../testing/tally.ts';
import { recordTimes } from '../testing/times.ts';
import { filesOfCheck, unitTests } from '../testing/unit.ts';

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
const files = unitTests.map(({ file }) => file);
const chosen = write ? files : filesOfCheck(files);
const [generated, ...others] = staticSteps(write);
const steps = write ? [generated, ...others, unitSteps(chosen, write)] : [[...unitSteps(chosen), ...others, generated]];
/** The numbers of passed and failed checks over all steps of `npm run check`. */
const total = await runSteps(steps, (line) => console.log(line));
recordTimes(total.times);
if (!write) console.log(`left out ${files.length - chosen.length} slow files, which npm test -- --core runs`);
if (total.rerun.length > 0) console.log(`To repeat only the failures:\n${rerunCommand({}, total.rerun)}`);
console.log(formatSummary(total));
process.exitCode = total.failed === 0 ? 0 : 1;
