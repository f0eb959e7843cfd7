// The program behind `npm run bench`.
import { errorMessage } from '../../src/errors.ts';
import { runBenchmarks } from '../bench/bench.ts';
import { parseBenchArguments, type BenchOptions } from '../bench/options.ts';

/** The parsed command line of `npm run bench`. */
const options = parseArgsOrExit(process.argv.slice(2));
try {
  await runBenchmarks(options, (line) => console.log(line));
} catch (error) {
  console.error(errorMessage(error));
  process.exitCode = 1;
}

/** Parses the arguments of `npm run bench`. Prints the error and exits with 2 if one is invalid. */
function parseArgsOrExit(args: readonly string[]): BenchOptions {
  try {
    return parseBenchArguments(args);
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm run bench -- --help`);
    return process.exit(2);
  }
}
