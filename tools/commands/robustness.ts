// The program behind `npm run robustness`.
import { errorMessage } from '../../src/errors.ts';
import { parseRobustnessArguments } from '../../test/robustness/options.ts';
import { robustnessScenario } from '../../test/robustness/scenario.ts';
import { formatSchedule, type Schedule } from '../../test/robustness/schedule.ts';
import { ensureBinaries } from '../build/binaries.ts';
import { runE2e } from '../testing/e2e.ts';
import { formatSummary } from '../testing/tally.ts';

try {
  const { schedules, print } = parseRobustnessArguments(process.argv.slice(2));
  if (print) process.stdout.write(schedules.map(formatSchedule).join('---\n'));
  else await runSchedules(schedules);
} catch (error) {
  console.error(`${errorMessage(error)}\nSee npm run robustness -- --help`);
  process.exitCode = 2;
}

/**
 * Runs each fault schedule of `npm run robustness` as an end-to-end scenario, prints the result, and sets the exit
 * code.
 */
async function runSchedules(schedules: readonly Schedule[]): Promise<void> {
  const scenarios = schedules.map(robustnessScenario);
  const builds = scenarios[0]?.builds ?? [];
  await ensureBinaries(builds, console.log);
  // As with `--all`, a pass on a retry fails: a second run of a seed has another timing.
  const result = await runE2e({ all: true }, { scenarios, builds }, console.log);
  console.log(`${result.details}\n${formatSummary(result)}`);
  process.exitCode = result.failed > 0 ? 1 : 0;
}
